//! Opens a connection and logs in (client protocol, "INFO" and "CONNECT").

use std::io::{self, BufReader};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use rustls::ClientConfig;
use serde_json::{Value, json};
use url::Url;

use super::credentials::Credentials;
use super::failure::NatsFailure;
use super::options::{NatsOptions, redact_servers};
use super::wire::{Frame, malformed, read_frame};
use crate::net::{Deadline, Stream, host, resolve};
use crate::tls;

const DEFAULT_PORT: u16 = 4222;

const RECONNECT_DELAY: Duration = Duration::from_millis(500);

/// Reads the credentials only once, because they may come from a pipe.
pub(super) struct Connector {
    configured: Vec<Url>,
    /// The cluster members that the last server announced.
    discovered: Vec<Url>,
    credentials: Credentials,
    tls: Arc<ClientConfig>,
    tls_first: bool,
    /// Applies to each address.
    timeout: Duration,
}

impl Connector {
    pub(super) fn new(options: &NatsOptions, timeout: Duration) -> Result<Self, NatsFailure> {
        let servers = options.server.as_deref().ok_or(NatsFailure::NoServer)?.split(',');
        let servers = servers.map(str::trim).filter(|server| !server.is_empty());
        let mut configured = servers.map(parse_server).collect::<Result<Vec<_>, _>>()?;
        let credentials = Credentials::load(options, &configured)?;
        // A list shared with other clients may include WebSocket URLs.
        configured.retain(|server| matches!(server.scheme(), "nats" | "tls"));
        if configured.is_empty() {
            return Err(NatsFailure::BadServer { server: options.redacted_server() });
        }
        let (tls, tls_first) = (Arc::new(client_tls(options)?), options.tls_first);
        Ok(Self { configured, discovered: Vec::new(), credentials, tls, tls_first, timeout })
    }

    /// Tries the servers in order, until one accepts or rejects the credentials.
    pub(super) fn connect(&mut self, limit: Deadline) -> Result<BufReader<Stream>, NatsFailure> {
        let mut failure = NatsFailure::NoServer;
        for server in [&self.configured[..], &self.discovered].concat() {
            let port = server.port().unwrap_or(DEFAULT_PORT);
            let addresses = resolve(host(&server), port, Deadline::after(self.timeout).min(limit));
            failure = match addresses.and_then(|found| self.try_addresses(&server, &found, limit)) {
                Ok(stream) => return stream.ok_or(NatsFailure::CredentialsRefused),
                Err(error) => {
                    NatsFailure::from_io(&error, NatsFailure::ConnectTimedOut(self.timeout))
                }
            };
        }
        Err(failure)
    }

    /// Keeps trying until the deadline, because a server that worked earlier is probably restarting.
    pub(super) fn reconnect(&mut self, limit: Deadline) -> Result<BufReader<Stream>, NatsFailure> {
        loop {
            let result = self.connect(limit);
            let has_time = limit.remaining().is_ok_and(|time| time > 2 * RECONNECT_DELAY);
            if !has_time || matches!(result, Ok(_) | Err(NatsFailure::CredentialsRefused)) {
                return result;
            }
            thread::sleep(RECONNECT_DELAY);
        }
    }

    /// One name often covers a whole cluster, and a full or hung member still accepts TCP connections.
    fn try_addresses(
        &mut self,
        server: &Url,
        addresses: &[SocketAddr],
        limit: Deadline,
    ) -> io::Result<Option<BufReader<Stream>>> {
        let mut result = Err(io::ErrorKind::AddrNotAvailable.into());
        for &address in addresses {
            let stream = Stream::connect(&[address], Deadline::after(self.timeout).min(limit));
            result = stream.and_then(|stream| self.handshake(server, stream));
            if result.is_ok() {
                break;
            }
        }
        result
    }

    /// Returns `None` if the server rejects the credentials.
    fn handshake(&mut self, server: &Url, stream: Stream) -> io::Result<Option<BufReader<Stream>>> {
        let secure = |stream: Stream| stream.start_tls(host(server), &self.tls);
        let mut stream = BufReader::new(if self.tls_first { secure(stream)? } else { stream });
        let Frame::Info(info) = read_frame(&mut stream)? else { return Err(malformed()) };
        let uses_tls = self.tls_first || server.scheme() == "tls" || info["tls_required"] == true;
        if uses_tls && !self.tls_first {
            // Dropping the buffer keeps unauthenticated bytes out of the TLS session.
            stream = BufReader::new(secure(stream.into_inner())?);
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
        self.credentials.add_to(&mut connect, info["nonce"].as_str().unwrap_or_default());
        stream.get_mut().send(format!("CONNECT {connect}\r\nPING\r\n").as_bytes())?;
        loop {
            match read_frame(&mut stream)? {
                Frame::Pong => break,
                Frame::AuthorizationViolation => return Ok(None),
                Frame::Ping => stream.get_mut().send(b"PONG\r\n")?,
                _ => {}
            }
        }
        self.discovered = cluster_members(&info, if uses_tls { "tls" } else { "nats" });
        Ok(Some(stream))
    }
}

fn parse_server(server: &str) -> Result<Url, NatsFailure> {
    let scheme = if server.contains("://") { "" } else { "nats://" };
    Url::parse(&format!("{scheme}{server}"))
        .ok()
        .filter(|url| matches!(url.scheme(), "nats" | "tls" | "ws" | "wss") && url.has_host())
        .ok_or_else(|| NatsFailure::BadServer { server: redact_servers(server) })
}

fn cluster_members(info: &Value, scheme: &str) -> Vec<Url> {
    let members = info["connect_urls"].as_array().into_iter().flatten().filter_map(Value::as_str);
    members.filter_map(|member| parse_server(&format!("{scheme}://{member}")).ok()).collect()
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

#[cfg(test)]
mod tests {
    use std::io::Write as _;
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn tries_the_next_address_after_a_failed_handshake() {
        let addresses = ["", "-ERR 'Maximum Connections Exceeded'\r\n", "PONG\r\n"].map(|reply| {
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            let address = listener.local_addr().unwrap();
            thread::spawn(move || {
                let mut socket = listener.accept()?.0;
                write!(socket, "INFO {{}}\r\n{reply}")?;
                io::copy(&mut socket, &mut io::sink())
            });
            address
        });
        let options = NatsOptions { server: Some(addresses[0].to_string()), ..Default::default() };
        let mut connector = Connector::new(&options, Duration::from_secs(2)).unwrap();
        let (server, never) = (connector.configured[0].clone(), Deadline::after(Duration::MAX));
        assert!(connector.try_addresses(&server, &addresses, never).unwrap().is_some());
    }
}
