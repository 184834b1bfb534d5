//! Reads key-value buckets, object stores and streams from NATS, and writes buckets.
//!
//! `async-nats` connects, logs in, reconnects and carries the messages. Users' permissions and
//! contexts are written for nats.go, which `ccm` and the `nats` CLI use, so nats.go decides where
//! the two differ. That is why `object` makes its few API requests itself:
//! the object store of `async-nats` needs other permissions, and leaves its consumers behind.
//!
//! ADR numbers refer to nats-io/nats-architecture-and-design, and "client protocol" to
//! <https://docs.nats.io/reference/reference-protocols/nats-protocol>.

mod api_error;
mod buckets;
mod connect;
mod connection;
mod context;
mod create;
mod credentials;
mod failure;
mod jetstream;
mod kv;
mod object;
mod options;
mod reference;
mod trust;

use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use jiff::SignedDuration;

use crate::fetch::Options;
use crate::runtime::Runtime;

pub use buckets::{Nats, NatsBucket, NatsEntry};
use connect::Connector;
use connection::Connection;
pub use failure::NatsFailure;
pub use options::NatsOptions;
use options::redact_servers;

/// Values of `NATS_SOCKS_PROXY` that disable the proxy (`WithSocksProxy` in nats-io/jsm.go).
const NO_PROXY: [&str; 3] = ["none", "NONE", "-"];

/// Connects on first use and reuses the connection.
pub(crate) struct Client {
    options: NatsOptions,
    connect_limit: Duration,
    whole_limit: Duration,
    /// The options merged with the context.
    complete: OnceLock<NatsOptions>,
    session: Mutex<Option<Session>>,
}

struct Session {
    connector: Connector,
    open: Option<(Connection, Runtime)>,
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
        self.run(async |connection| connection.value(bucket, key).await)
    }

    pub(crate) fn object(
        &self,
        bucket: &str,
        name: &str,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        self.run(async |connection| connection.object(bucket, name, limit).await)
    }

    pub(crate) fn latest(&self, stream: &str, filter: &str) -> Result<Vec<Vec<u8>>, NatsFailure> {
        self.run(async |connection| connection.latest(stream, filter).await)
    }

    fn run<T>(
        &self,
        read: impl AsyncFn(&mut Connection) -> Result<T, NatsFailure>,
    ) -> Result<T, NatsFailure> {
        let options = self.complete()?;
        let timeout = self.timeout(options)?;
        let mut session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let Session { connector, open } = match &mut *session {
            Some(session) => session,
            none => {
                let connector = Connector::new(options, self.connect_limit)?;
                none.insert(Session { connector, open: None })
            }
        };
        let (connection, runtime) = match &mut *open {
            Some(open) => open,
            closed => {
                let runtime =
                    Runtime::start().map_err(|error| NatsFailure::Connection(error.to_string()))?;
                let connection = runtime.block_on(connector.connect(options, timeout))?;
                closed.insert((connection, runtime))
            }
        };
        let result = runtime.block_on(connection.read_within(timeout, read));
        // The server reports a forbidden inbox only once per connection. Rejected credentials
        // must not be tried again in the background.
        if matches!(result, Err(NatsFailure::NoAnswer | NatsFailure::CredentialsRefused)) {
            *open = None;
        }
        result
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
