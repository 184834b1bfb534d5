//! Opens a connection and logs in.

use std::io::{self, BufReader};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use rustls::ClientConfig;
use serde_json::json;
use url::Url;

use super::credentials::Credentials;
use super::failure::NatsFailure;
use super::options::{NatsOptions, redact_servers};
use super::wire::{Frame, malformed, read_frame};
use crate::net::{Deadline, Stream, host};
use crate::tls;

const DEFAULT_PORT: u16 = 4222;

/// Tries the servers in order, allowing `timeout` for each. If all fail, returns the last error.
pub(super) fn connect(
    options: &NatsOptions,
    timeout: Duration,
) -> Result<BufReader<Stream>, NatsFailure> {
    let servers = options.server.as_deref().ok_or(NatsFailure::NoServer)?.split(',');
    let servers = servers.map(str::trim).filter(|server| !server.is_empty());
    let servers = servers.map(parse_server).collect::<Result<Vec<_>, _>>()?;
    let credentials = Credentials::load(options, &servers)?;
    let tls = Arc::new(client_tls(options)?);
    let mut failure = NatsFailure::NoServer;
    for server in &servers {
        failure = match handshake(server, &credentials, &tls, options.tls_first, timeout) {
            Ok(Some(stream)) => return Ok(stream),
            Ok(None) => NatsFailure::CredentialsRefused,
            Err(error) => NatsFailure::from_io(&error, NatsFailure::ConnectTimedOut(timeout)),
        };
    }
    Err(failure)
}

fn parse_server(server: &str) -> Result<Url, NatsFailure> {
    let scheme = if server.contains("://") { "" } else { "nats://" };
    Url::parse(&format!("{scheme}{server}"))
        .ok()
        .filter(|url| matches!(url.scheme(), "nats" | "tls") && url.has_host())
        .ok_or_else(|| NatsFailure::BadServer { server: redact_servers(server) })
}

/// Returns `None` if the server rejects the credentials.
fn handshake(
    server: &Url,
    credentials: &Credentials,
    tls: &Arc<ClientConfig>,
    tls_first: bool,
    timeout: Duration,
) -> io::Result<Option<BufReader<Stream>>> {
    let (host, port) = (host(server), server.port().unwrap_or(DEFAULT_PORT));
    let stream = Stream::connect(host, port, Deadline::after(timeout))?;
    let mut stream = BufReader::new(if tls_first { stream.start_tls(host, tls)? } else { stream });
    let Frame::Info(info) = read_frame(&mut stream)? else { return Err(malformed()) };
    let uses_tls = tls_first || server.scheme() == "tls" || info["tls_required"] == true;
    if uses_tls && !tls_first {
        // Dropping the buffer keeps unauthenticated bytes out of the TLS session.
        stream = BufReader::new(stream.into_inner().start_tls(host, tls)?);
    }
    let mut connect = json!({
        "name": "strata",
        "lang": "rust",
        "version": env!("CARGO_PKG_VERSION"),
        "protocol": 1,
        "verbose": false,
        "pedantic": false,
        "tls_required": uses_tls,
        "headers": true,
        "no_responders": true,
    });
    credentials.add_to(&mut connect, info["nonce"].as_str().unwrap_or_default());
    stream.get_mut().send(format!("CONNECT {connect}\r\nPING\r\n").as_bytes())?;
    loop {
        match read_frame(&mut stream)? {
            Frame::Pong => return Ok(Some(stream)),
            Frame::AuthorizationViolation => return Ok(None),
            Frame::Ping => stream.get_mut().send(b"PONG\r\n")?,
            _ => {}
        }
    }
}

fn client_tls(options: &NatsOptions) -> Result<ClientConfig, NatsFailure> {
    let file = |name, path: &Path| options.setting(name, &path.to_string_lossy()).path();
    let unusable = |path| |source| NatsFailure::File { path, source };
    let trusted = match &options.tls_ca {
        Some(path) => {
            let path = file("ca", path)?;
            tls::certificates(&path).map_err(unusable(path))?
        }
        None => tls::system_certificates(),
    };
    let identity = match (&options.tls_cert, &options.tls_key) {
        (Some(chain), Some(key)) => {
            let (chain, key) = (file("cert", chain)?, file("key", key)?);
            let certificates = tls::certificates(&chain).map_err(unusable(chain))?;
            Some((certificates, tls::private_key(&key).map_err(unusable(key))?))
        }
        _ => None,
    };
    tls::client(trusted, identity).map_err(|error| NatsFailure::Tls(tls::reason(&error)))
}
