//! A minimal blocking NATS client that reads key-value buckets, object stores and streams.
//!
//! Strata makes a few read-only requests, one at a time. The official client, `async-nats`, would add an
//! async runtime and dozens of crates to every build. The tests use it to write the data that this client
//! reads back from a real server.
//!
//! ADR numbers refer to nats-io/nats-architecture-and-design, and "client protocol" to
//! <https://docs.nats.io/reference/reference-protocols/nats-protocol>.

mod connect;
mod connection;
mod context;
mod credentials;
mod failure;
mod jetstream;
mod nkey;
mod object;
mod options;
mod reference;
mod wire;

use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use jiff::SignedDuration;

use crate::fetch::Options;
use crate::net::Deadline;

use connect::Connector;
use connection::Connection;
pub use failure::NatsFailure;
pub use options::NatsOptions;
use options::redact_servers;

/// Values of `NATS_SOCKS_PROXY` that disable the proxy (`WithSocksProxy` in nats-io/jsm.go).
const NO_PROXY: [&str; 3] = ["none", "NONE", "-"];

/// How often a read starts over after losing its connection.
const MAX_RETRIES: u32 = 3;

/// Connects on first use and reuses the connection.
pub(crate) struct Client {
    options: NatsOptions,
    connect_limit: Duration,
    whole_limit: Duration,
    /// The options merged with the context.
    complete: OnceLock<NatsOptions>,
    /// Set once a server has accepted a connection.
    session: Mutex<Option<Session>>,
}

struct Session {
    connector: Connector,
    idle: Option<Connection>,
}

impl Client {
    pub(crate) fn new(options: &Options) -> Client {
        let mut nats = options.nats.clone();
        nats.tls_ca = nats.tls_ca.or_else(|| options.ca_file.clone());
        Client {
            options: nats,
            connect_limit: options.connect_limit,
            whole_limit: options.whole_limit,
            complete: OnceLock::new(),
            session: Mutex::new(None),
        }
    }

    /// Returns the redacted server list without connecting.
    pub(crate) fn server(&self) -> Result<String, NatsFailure> {
        let server = self.complete()?.server.as_deref().ok_or(NatsFailure::NoServer)?;
        Ok(redact_servers(server))
    }

    pub(crate) fn get(&self, bucket: &str, key: &str) -> Result<Vec<u8>, NatsFailure> {
        self.run(|connection| connection.value(bucket, key))
    }

    pub(crate) fn object(
        &self,
        bucket: &str,
        name: &str,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        self.run(|connection| connection.object(bucket, name, limit))
    }

    pub(crate) fn latest(&self, stream: &str, filter: &str) -> Result<Vec<Vec<u8>>, NatsFailure> {
        self.run(|connection| connection.latest(stream, filter))
    }

    fn run<T>(
        &self,
        operation: impl Fn(&mut Connection) -> Result<T, NatsFailure>,
    ) -> Result<T, NatsFailure> {
        let options = self.complete()?;
        let timeout = self.timeout(options)?;
        let mut session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let Session { connector, idle } = match &mut *session {
            Some(session) => session,
            none => {
                let mut connector = Connector::new(options, self.connect_limit)?;
                let stream = connector.connect(Deadline::after(Duration::MAX))?;
                none.insert(Session {
                    connector,
                    idle: Some(Connection::new(stream, options, timeout)?),
                })
            }
        };
        let deadline = Deadline::after(timeout);
        let mut retries = 0..MAX_RETRIES;
        loop {
            let mut connection = match idle.take() {
                Some(connection) => connection,
                None => Connection::new(connector.reconnect(deadline)?, options, timeout)?,
            };
            connection.set_deadline(deadline);
            let result = operation(&mut connection);
            match result {
                // Servers restart, and drop idle clients that miss their pings. Reads are safe to repeat.
                Err(NatsFailure::Connection(_)) if retries.next().is_some() => continue,
                Ok(_) | Err(NatsFailure::NoKey | NatsFailure::Deleted) => *idle = Some(connection),
                // The connection may have stopped in the middle of a frame.
                Err(_) => {}
            }
            return result;
        }
    }

    fn timeout(&self, options: &NatsOptions) -> Result<Duration, NatsFailure> {
        let Some(text) = &options.timeout else { return Ok(self.whole_limit) };
        let limit = text.parse::<SignedDuration>().ok().and_then(|limit| limit.try_into().ok());
        limit.filter(|limit| *limit > Duration::ZERO).ok_or(NatsFailure::BadTimeout)
    }

    fn complete(&self) -> Result<&NatsOptions, NatsFailure> {
        if let Some(options) = self.complete.get() {
            return Ok(options);
        }
        if self.options.socks_proxy.as_deref().is_some_and(|proxy| !NO_PROXY.contains(&proxy)) {
            return Err(NatsFailure::SocksProxy);
        }
        let options = context::complete(&self.options)?;
        Ok(self.complete.get_or_init(|| options))
    }
}
