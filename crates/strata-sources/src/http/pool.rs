//! Many small requests that share their connections.

use std::net::IpAddr;
use std::time::Duration;

use hyper::body::Bytes;
use hyper::http::{Request, Response};
use url::Url;

use super::client::{builder, client_tls};
use super::failure::HttpFailure;
use super::proxy::proxy;
use crate::fetch::Options;

/// A cloud's metadata service answers at once, and elsewhere nothing does.
const METADATA_TIME: Duration = Duration::from_secs(2);

/// It follows no redirect, and decodes no body. Use it within one runtime.
#[derive(Clone, Debug)]
pub(crate) struct Pool {
    client: reqwest::Client,
    /// The longest wait for a response, and then for more data.
    patience: Duration,
    connect_limit: Duration,
}

impl Pool {
    pub(crate) fn new(options: &Options) -> Result<Self, HttpFailure> {
        let mut builder = builder(client_tls(options)?).connect_timeout(options.connect_limit);
        if options.proxy_from_environment {
            let variable = |name: &str| std::env::var(name).ok();
            // A malformed variable is reported now, because the choice below cannot fail.
            for scheme in ["http://example.com", "https://example.com"] {
                proxy(&Url::parse(scheme).map_err(|_| HttpFailure::BadUrl)?, variable)?;
            }
            let choose = move |url: &Url| Some(proxy(url, variable).ok()??.url);
            builder = builder.proxy(reqwest::Proxy::custom(choose));
        }
        let client = builder.build().map_err(|error| HttpFailure::of(&error))?;
        Ok(Self { client, patience: options.whole_limit, connect_limit: options.connect_limit })
    }

    /// Returns the response whatever its status. A body that is longer than `limit` is cut off after that.
    pub(crate) async fn send(
        &self,
        request: Request<Bytes>,
        limit: u64,
    ) -> Result<Response<Bytes>, HttpFailure> {
        // An upload gets another second for each 100 KB.
        let upload_time = Duration::from_secs(request.body().len() as u64 / 100_000);
        let request = reqwest::Request::try_from(request).map_err(|_| HttpFailure::BadUrl)?;
        let patience = if is_link_local(request.url()) { METADATA_TIME } else { self.patience };
        let mut response =
            self.within(patience + upload_time, self.client.execute(request)).await?;
        let mut body = Vec::new();
        while body.len() as u64 <= limit
            && let Some(chunk) = self.within(patience, response.chunk()).await?
        {
            body.extend_from_slice(&chunk);
        }
        let mut whole = Response::new(body.into());
        *whole.status_mut() = response.status();
        *whole.headers_mut() = std::mem::take(response.headers_mut());
        Ok(whole)
    }

    async fn within<T>(
        &self,
        limit: Duration,
        step: impl Future<Output = reqwest::Result<T>>,
    ) -> Result<T, HttpFailure> {
        match tokio::time::timeout(limit, step).await {
            Ok(Err(error)) if error.is_connect() && error.is_timeout() => {
                Err(HttpFailure::ConnectTimedOut(self.connect_limit))
            }
            Ok(result) => result.map_err(|error| HttpFailure::of(&error)),
            Err(_elapsed) => Err(HttpFailure::TimedOut(limit)),
        }
    }
}

fn is_link_local(url: &Url) -> bool {
    let address = url.host_str().and_then(|host| host.parse().ok());
    matches!(address, Some(IpAddr::V4(address)) if address.is_link_local())
}
