//! Chooses a server, and decides whether the connection must use TLS.

use std::error::Error as _;
use std::future::ready;
use std::net::IpAddr;
use std::time::Duration;

use async_nats::{ConnectError, ConnectErrorKind, ConnectOptions, ServerAddr};

use super::connection::{Connection, checked};
use super::credentials::Credentials;
use super::failure::NatsFailure;
use super::options::{NatsOptions, parse_server, redact_servers};
use super::trust::Trust;
use crate::net::{self, ErrorClass};
use crate::tls;

/// The pause between two attempts, once each server has had one.
const RECONNECT_DELAY: Duration = Duration::from_millis(500);

/// Reads the credentials only once, because they may come from a pipe.
pub(super) struct Connector {
    servers: Vec<Server>,
    trust: Trust,
    requires_tls: bool,
    /// Applies to each address.
    timeout: Duration,
}

struct Server {
    address: ServerAddr,
    credentials: Credentials,
}

impl Connector {
    pub(super) fn new(options: &NatsOptions, timeout: Duration) -> Result<Self, NatsFailure> {
        let list = options.server.as_deref().ok_or(NatsFailure::NoServer)?;
        let mut addresses = Vec::new();
        for text in list.split(',').map(str::trim).filter(|text| !text.is_empty()) {
            addresses.push(parse_server(text).ok_or_else(|| bad_server(list))?);
        }
        // As in nats.go, one setting that mentions TLS rules out plain text for all servers.
        let requires_tls = options.tls_first
            || options.tls_ca.is_some()
            || options.tls_cert.is_some()
            || addresses.iter().any(|address| matches!(address.scheme(), "tls" | "wss"));
        // A list shared with other clients may include WebSocket URLs.
        addresses.retain(|address| !address.is_websocket());
        if addresses.is_empty() {
            return Err(bad_server(list));
        }
        let configured = Credentials::load(options)?;
        let mut servers = Vec::new();
        for address in addresses {
            let (address, credentials) =
                configured.for_server(address).ok_or_else(|| bad_server(list))?;
            servers.push(Server { address, credentials });
        }
        Ok(Self { servers, trust: Trust::load(options)?, requires_tls, timeout })
    }

    /// Tries the servers in order, until one accepts.
    ///
    /// An `async-nats` client has one set of credentials, and gives up when they are rejected.
    /// nats.go takes them from each server's URL, and goes on. So each attempt here covers the
    /// remaining servers that share the credentials of the first. For `a:1@one,b:2@two,a:1@three`,
    /// that is `one` and `three`, and then `two`.
    pub(super) async fn connect(
        &self,
        options: &NatsOptions,
        request_limit: Duration,
    ) -> Result<Connection, NatsFailure> {
        let mut remaining: Vec<&Server> = self.servers.iter().collect();
        let mut failure = NatsFailure::NoServer;
        while let Some(&Server { credentials, .. }) = remaining.first().as_ref() {
            let peers = remaining.iter().filter(|server| server.credentials == *credentials);
            let pool: Vec<ServerAddr> = peers.map(|server| server.address.clone()).collect();
            let attempt = self.connect_to(pool, credentials, options, request_limit);
            match Box::pin(attempt).await {
                Ok(connection) => return Ok(connection),
                Err(NatsFailure::CredentialsRefused) => {
                    failure = NatsFailure::CredentialsRefused;
                    remaining.remove(0);
                }
                Err(other) => {
                    // A server that is down must not hide wrong credentials.
                    if !matches!(failure, NatsFailure::CredentialsRefused) {
                        failure = other;
                    }
                    remaining.retain(|server| server.credentials != *credentials);
                }
            }
        }
        Err(failure)
    }

    async fn connect_to(
        &self,
        pool: Vec<ServerAddr>,
        credentials: &Credentials,
        options: &NatsOptions,
        request_limit: Duration,
    ) -> Result<Connection, NatsFailure> {
        let credentials = credentials.clone();
        let count = pool.len();
        let mut settings =
            ConnectOptions::with_auth_callback(move |nonce| ready(credentials.answer(&nonce)))
                .name("strata")
                .retain_servers_order()
                .reconnect_delay_callback(move |attempt| {
                    if attempt <= count { Duration::ZERO } else { RECONNECT_DELAY }
                })
                .connection_timeout(self.timeout)
                .request_timeout(None);
        settings = self.trust.add_to(settings);
        settings =
            if self.requires_tls { settings.require_tls(true) } else { settings.tls_optional() };
        if options.tls_first {
            settings = settings.tls_first();
        }
        // Without a configured name to expect, nats.go checks a cluster member's own address.
        if pool.iter().all(|address| address.host().parse::<IpAddr>().is_ok()) {
            settings = settings.verify_discovered_servers_by_ip();
        }
        if let Some(prefix) = &options.inbox_prefix {
            settings = settings.custom_inbox_prefix(checked(prefix)?);
        }
        // The timeout for each address does not cover resolving a name.
        let limit = self.timeout.saturating_mul(count as u32).saturating_add(request_limit);
        match tokio::time::timeout(limit, Connection::open(settings, pool, options)).await {
            Ok(result) => result.map_err(|error| self.failure(&error)),
            Err(_elapsed) => Err(NatsFailure::ConnectTimedOut(self.timeout)),
        }
    }

    fn failure(&self, error: &ConnectError) -> NatsFailure {
        let has_io_cause =
            error.source().is_some_and(<dyn std::error::Error>::is::<std::io::Error>);
        match (error.kind(), net::classify(error)) {
            (ConnectErrorKind::Dns, _) => NatsFailure::Dns,
            (ConnectErrorKind::TimedOut, _) => NatsFailure::ConnectTimedOut(self.timeout),
            (ConnectErrorKind::AuthorizationViolation, _) => NatsFailure::CredentialsRefused,
            (ConnectErrorKind::Authentication, _) => NatsFailure::BadCredentials,
            (_, ErrorClass::Refused) => NatsFailure::Refused,
            (_, ErrorClass::Tls(reason)) => NatsFailure::Tls(reason),
            // The library's own text for this names its options.
            (ConnectErrorKind::Tls, _) if !has_io_cause => {
                NatsFailure::Tls(tls::NOT_OFFERED.to_owned())
            }
            (ConnectErrorKind::Tls, _) => NatsFailure::Tls(net::root_cause(error)),
            (_, ErrorClass::Other) => NatsFailure::Connection(net::root_cause(error)),
        }
    }
}

fn bad_server(servers: &str) -> NatsFailure {
    NatsFailure::BadServer { server: redact_servers(servers) }
}
