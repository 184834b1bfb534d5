//! Sends one request, directly or through a proxy.

use std::sync::Arc;
use std::time::{Duration, Instant};

use reqwest::header::{self, HeaderMap, HeaderName, HeaderValue};
use reqwest::{Method, StatusCode, redirect};
use rustls::ClientConfig;
use url::Url;

use super::body;
use super::failure::HttpFailure;
use super::proxy::{Proxy, proxy};
use super::response::Response;
use super::tunnel::TunnelFailure;
use crate::fetch::Options;
use crate::net;
use crate::runtime::Runtime;
use crate::tls::{self, BadFile};

/// The headers of a response. More are an error.
///
/// Go limits only the size of the headers, so hyper's default of 100 would refuse more than `ccm`.
/// That size is limited by hyper's buffer, to about 400 KiB.
const MAX_HEADERS: usize = 1000;

/// The time to spend on finding out why a proxy refused a tunnel.
const DIAGNOSIS_TIME: Duration = Duration::from_secs(2);

/// The state that all requests of one fetch share.
pub(super) struct Client<'a> {
    options: &'a Options,
    /// Needed for `http` too, which may redirect to `https`.
    tls: ClientConfig,
    runtime: Arc<Runtime>,
    start: Instant,
}

impl<'a> Client<'a> {
    pub(super) fn new(options: &'a Options) -> Result<Self, HttpFailure> {
        let tls = client_tls(options)?;
        let runtime = Arc::new(Runtime::start().map_err(HttpFailure::Connection)?);
        Ok(Self { options, tls, runtime, start: Instant::now() })
    }

    /// Sends a request on a new connection and waits for the response headers. With `content`, it
    /// is a POST. Each of `headers` replaces a default or an earlier one with the same name.
    pub(super) fn send(
        &self,
        url: &Url,
        headers: &[(&str, &str)],
        content: Option<&str>,
    ) -> Result<Response, HttpFailure> {
        let Options { whole_limit, proxy_from_environment, .. } = *self.options;
        let proxy = if proxy_from_environment {
            proxy(url, |name| std::env::var(name).ok())?
        } else {
            None
        };
        let time_left = self.time_left();
        let method = if content.is_some() { Method::POST } else { Method::GET };
        let attempt = async |proxy: Option<&Proxy>| {
            // This turns the user info that a redirect brings into a header.
            let mut request =
                self.connector(proxy, time_left)?.request(method.clone(), url.clone());
            if let Some(content) = content {
                request = request.body(content.to_owned());
            }
            request.headers(header_map(headers)).send().await
        };
        let exchange = async {
            match (attempt(proxy.as_ref()).await, proxy.as_ref().and_then(Proxy::anonymous)) {
                // curl offers a SOCKS proxy both methods at once, and hyper only one.
                (Err(error), Some(anonymous))
                    if TunnelFailure::of(&error) == TunnelFailure::LoginMethod =>
                {
                    attempt(Some(&anonymous)).await
                }
                (result, _) => result,
            }
        };
        match self.runtime.block_on(async { tokio::time::timeout(time_left, exchange).await }) {
            Ok(Ok(response)) => {
                Ok(Response::new(response, Arc::clone(&self.runtime), self.start, whole_limit))
            }
            Ok(Err(error)) => Err(self.failure(&error, url, proxy.as_ref())),
            Err(_elapsed) => Err(HttpFailure::TimedOut(whole_limit)),
        }
    }

    /// Strata chooses proxies and follows redirects itself, by the rules of curl and Go.
    fn connector(
        &self,
        proxy: Option<&Proxy>,
        time_left: Duration,
    ) -> reqwest::Result<reqwest::Client> {
        let mut builder = builder(self.tls.clone());
        if self.options.connect_limit < time_left {
            builder = builder.connect_timeout(self.options.connect_limit);
        }
        if let Some(proxy) = proxy {
            builder = builder.proxy(reqwest::Proxy::all(proxy.url.clone())?);
        }
        builder.build()
    }

    fn failure(&self, error: &reqwest::Error, url: &Url, proxy: Option<&Proxy>) -> HttpFailure {
        if error.is_connect() && error.is_timeout() {
            return HttpFailure::ConnectTimedOut(self.options.connect_limit);
        }
        // In TLS 1.3, a server rejects a client after the handshake. If that happens before the
        // request is written, hyper drops the alert.
        let was_unsent = net::find::<hyper::Error>(error).is_some_and(hyper::Error::is_canceled);
        if was_unsent && url.scheme() == "https" {
            return HttpFailure::Tls(tls::CLOSED.to_owned());
        }
        let failure = HttpFailure::of(error);
        // The proxy is to blame for a connection that it did not make.
        let Some(proxy) = proxy else { return failure };
        if !error.is_connect() || matches!(failure, HttpFailure::Tls(_)) {
            return failure;
        }
        let why = match TunnelFailure::of(error) {
            TunnelFailure::Unauthorized => {
                format!("it refused the tunnel ({})", StatusCode::PROXY_AUTHENTICATION_REQUIRED)
            }
            TunnelFailure::Refused => match self.tunnel_status(url, proxy) {
                Some(status) => format!("it refused the tunnel ({status})"),
                None => "it refused the tunnel".to_owned(),
            },
            TunnelFailure::LoginMethod => "it requires authentication".to_owned(),
            TunnelFailure::Password => "it rejected the user name or password".to_owned(),
            TunnelFailure::Other(_) if error.is_dns() => failure.message(),
            TunnelFailure::Other(reason) => reason,
        };
        HttpFailure::NoProxyConnection { proxy: proxy.redacted(), variable: proxy.variable, why }
    }

    /// Asks for a tunnel again, to learn the status of the refusal: 403 for a rule of the proxy, or
    /// 502 to 504 for a server that is down.
    fn tunnel_status(&self, url: &Url, proxy: &Proxy) -> Option<StatusCode> {
        // With `http`, the request goes to the proxy as it is.
        let target = format!("http://{}:{}", url.host_str()?, url.port_or_known_default()?);
        let time = self.time_left().min(DIAGNOSIS_TIME);
        let response = self.runtime.block_on(async {
            let request = self.connector(Some(proxy), time)?.request(Method::CONNECT, target);
            request.timeout(time).send().await
        });
        Some(response.ok()?.status()).filter(|status| !status.is_success())
    }

    fn time_left(&self) -> Duration {
        self.options.whole_limit.saturating_sub(self.start.elapsed())
    }
}

/// The settings of every request. There is no proxy yet.
pub(super) fn builder(tls: ClientConfig) -> reqwest::ClientBuilder {
    reqwest::Client::builder()
        .user_agent(concat!("strata/", env!("CARGO_PKG_VERSION")))
        .tls_backend_preconfigured(tls)
        .redirect(redirect::Policy::none())
        .no_proxy()
        // Another crate of the program may enable reqwest's own decoders.
        .no_gzip()
        .no_deflate()
        .no_brotli()
        .no_zstd()
        .http1_max_headers(MAX_HEADERS)
        // RFC 9112, sections 5.1 and 5.2.
        .http1_allow_spaces_after_header_name_in_responses(true)
        .http1_allow_obsolete_multiline_headers_in_responses(true)
}

pub(super) fn client_tls(options: &Options) -> Result<ClientConfig, HttpFailure> {
    let bad_ca = |BadFile { path, source }| HttpFailure::CaFile { path, why: source.to_string() };
    let bad_identity =
        |BadFile { path, source }| HttpFailure::ClientCertificate { path, why: source.to_string() };
    let trusted = tls::trusted(options.ca_file.as_deref()).map_err(bad_ca)?;
    let mut identity = None;
    if let Some(cert_file) = &options.cert_file {
        let key_file = options.key_file.as_ref().unwrap_or(cert_file);
        identity = Some(tls::identity(cert_file, key_file).map_err(bad_identity)?);
    }
    tls::client(trusted, identity).map_err(|error| HttpFailure::Tls(tls::reason(&error)))
}

/// Skips invalid values, so a corrupt entity tag in the cache only costs a download.
fn header_map(headers: &[(&str, &str)]) -> HeaderMap {
    let mut map = HeaderMap::new();
    map.insert(header::ACCEPT_ENCODING, HeaderValue::from_static(body::ACCEPTED));
    for &(name, value) in headers {
        if let (Ok(name), Ok(mut value)) =
            (HeaderName::try_from(name), HeaderValue::from_str(value))
        {
            value.set_sensitive(true);
            map.insert(name, value);
        }
    }
    map
}
