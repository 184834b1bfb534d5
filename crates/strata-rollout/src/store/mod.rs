//! The place where releases and reports meet: a directory, a web server, S3 or NATS.
//!
//! | name | content | changes |
//! | --- | --- | --- |
//! | `index` | the signed index of the current release | only if it is still the one that was read |
//! | `releases/SEQUENCE` | an earlier index | never, but a prune deletes it |
//! | `objects/SHA256` | a bundle, or a part of an index | never, but a prune deletes it |
//! | `reports/HOST.json` | what an agent has last said | by that agent |
//!
//! A store is not trusted, so each read has a limit.

mod directory;
#[cfg(feature = "nats")]
mod nats;
#[cfg(feature = "http")]
mod s3;
#[cfg(feature = "http")]
mod web;

use std::sync::Arc;
use std::time::Duration;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, redact_url};
use strata_sources::Options;

use crate::{Result, code};

const INDEX: &str = "index";
const REPORTS: &str = "reports";

/// The size of an index. A larger one is refused.
///
/// That of 1,000,000 hosts has a seventh of this. It also fits one message of NATS.
pub(crate) const MAX_INDEX_BYTES: u64 = 500_000;
/// The size of a report. An agent lists fewer resources to fit, and a larger report counts as
/// unreadable.
pub(crate) const MAX_REPORT_BYTES: u64 = 64 << 10;
/// The reports in a store. With more, reading them fails.
const MAX_REPORTS: usize = 1_000_000;

/// How many requests wait for a server at once.
pub(crate) const REQUESTS_AT_ONCE: usize = 16;

/// Ends the wait of an agent.
pub(crate) type Wake = Arc<dyn Fn() + Send + Sync>;

/// Where releases are published.
pub struct ReleaseStore {
    /// Without credentials.
    name: String,
    backend: Box<dyn Backend>,
}

/// The bytes of the index, and what tells them from later ones.
pub(crate) struct Versioned {
    pub bytes: Vec<u8>,
    pub version: String,
}

/// What went wrong, and what to do.
struct StoreFailure {
    code: Code,
    message: String,
    help: String,
}

type Attempt<T> = Result<T, StoreFailure>;

trait Backend: Send + Sync {
    /// It may stop soon after `limit` bytes.
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>>;

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()>;

    /// Returns the names in `objects` or `releases`, without that directory.
    fn list(&self, _directory: &str) -> Attempt<Vec<String>> {
        Err(StoreFailure::read_only())
    }

    /// A name that is missing already is not an error.
    fn delete(&self, _name: &str) -> Attempt<()> {
        Err(StoreFailure::read_only())
    }

    fn index(&self) -> Attempt<Option<Versioned>>;

    /// Returns false if the index no longer has this version.
    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool>;

    /// Takes a name from [`escaped`].
    fn put_report(&self, host: &str, bytes: &[u8]) -> Attempt<()> {
        self.put(&format!("{REPORTS}/{host}.json"), bytes)
    }

    /// Returns each report with the name that it was put under.
    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>>;

    /// Creates what a first release needs.
    fn prepare(&self) -> Attempt<()> {
        Ok(())
    }

    /// The size of the largest object that earlier agents can read.
    fn limit_of_earlier_agents(&self) -> Attempt<u64> {
        Ok(u64::MAX)
    }

    /// Calls `wake` when there may be a new release, if the store can tell.
    fn listen(&self, _wake: &Wake) -> Attempt<()> {
        Ok(())
    }

    /// How often an agent looks for a new release.
    fn poll_time(&self) -> Duration {
        Duration::from_secs(30)
    }
}

impl ReleaseStore {
    /// Takes a directory, `http(s)://HOST/PATH`, `s3://BUCKET/PREFIX` or `nats://SERVERS/BUCKET`. It does not connect yet.
    #[cfg_attr(
        not(any(feature = "http", feature = "nats")),
        expect(unused_variables, reason = "only servers have options")
    )]
    pub fn open(address: &str, options: &Options) -> Result<Self> {
        let name = redact_url(address);
        let backend: Attempt<Box<dyn Backend>> = match address.split_once("://") {
            // `s3:/fleet` and `web1:/srv` are mistakes.
            None if address.split('/').next().is_some_and(|it| !it.contains(':'))
                && !address.is_empty() =>
            {
                Ok(Box::new(directory::Directory { path: address.into() }))
            }
            Some(("file", path)) if path.starts_with('/') => {
                Ok(Box::new(directory::Directory { path: path.into() }))
            }
            #[cfg(feature = "http")]
            Some(("http" | "https", _)) => web::open(address, options),
            #[cfg(feature = "http")]
            Some(("s3", _)) => s3::open(address, options),
            #[cfg(feature = "nats")]
            Some((scheme @ ("nats" | "tls"), rest)) => nats::open(scheme, rest, options),
            _ => Err(StoreFailure::new(
                "unknown kind of address",
                "name a directory, `https://HOST/PATH`, `s3://BUCKET/PREFIX` or `nats://SERVER/BUCKET`",
            )),
        };
        match backend {
            Ok(backend) => Ok(Self { name, backend }),
            Err(StoreFailure { message, help, .. }) => {
                let message = format!("`{name}` is not a valid store: {message}");
                Err(Diagnostic::error("usage", message).hint(help).into())
            }
        }
    }

    /// The address, without credentials.
    pub fn name(&self) -> &str {
        &self.name
    }

    pub(crate) fn get(&self, name: &str, limit: u64) -> Result<Option<Vec<u8>>> {
        let bytes = self.backend.get(name, limit).map_err(|it| self.cannot("read", it))?;
        if bytes.as_ref().is_some_and(|bytes| bytes.len() as u64 > limit) {
            return Err(self.cannot("read", StoreFailure::too_large(name, limit)));
        }
        Ok(bytes)
    }

    pub(crate) fn put(&self, name: &str, bytes: &[u8]) -> Result<()> {
        self.backend.put(name, bytes).map_err(|it| self.cannot("write to", it))
    }

    pub(crate) fn list(&self, directory: &str) -> Result<Vec<String>> {
        self.backend.list(directory).map_err(|it| self.cannot("list", it))
    }

    pub(crate) fn delete(&self, name: &str) -> Result<()> {
        self.backend.delete(name).map_err(|it| self.cannot("delete from", it))
    }

    pub(crate) fn index(&self) -> Result<Option<Versioned>> {
        let index = self.backend.index().map_err(|it| self.cannot("read", it))?;
        if index.as_ref().is_some_and(|index| index.bytes.len() as u64 > MAX_INDEX_BYTES) {
            return Err(self.cannot("read", StoreFailure::too_large(INDEX, MAX_INDEX_BYTES)));
        }
        Ok(index)
    }

    /// Fails if the index has changed since it had this version.
    pub(crate) fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Result<()> {
        let is_replaced = self.backend.replace_index(bytes, version);
        // A request whose answer was lost is sent again, and then meets its own result.
        if is_replaced.map_err(|it| self.cannot("write to", it))?
            || self.index()?.is_some_and(|it| it.bytes == bytes)
        {
            return Ok(());
        }
        Err(self.overtaken())
    }

    /// Fails if the index is no longer this one.
    pub(crate) fn require_index(&self, known: Option<&Versioned>) -> Result<()> {
        let is_same = self.index()?.as_ref().map(|it| &it.bytes) == known.map(|it| &it.bytes);
        if is_same { Ok(()) } else { Err(self.overtaken()) }
    }

    fn overtaken(&self) -> Diagnostics {
        let failure = StoreFailure::new("another release was published meanwhile", "publish again");
        self.cannot("write to", failure)
    }

    pub(crate) fn prepare(&self) -> Result<()> {
        self.backend.prepare().map_err(|it| self.cannot("write to", it))
    }

    pub(crate) fn limit_of_earlier_agents(&self) -> Result<u64> {
        self.backend.limit_of_earlier_agents().map_err(|it| self.cannot("read", it))
    }

    /// Does nothing for a web server.
    pub(crate) fn put_report(&self, host: &str, bytes: &[u8]) -> Result<()> {
        self.backend.put_report(&escaped(host), bytes).map_err(|it| self.cannot("report to", it))
    }

    /// Returns each report with its host. That comes from its place, which permissions can protect.
    pub(crate) fn reports(&self) -> Result<Vec<(String, Vec<u8>)>> {
        let reports = self.backend.reports().map_err(|it| self.cannot("read", it))?;
        Ok(reports
            .into_iter()
            .filter_map(|(name, bytes)| Some((unescaped(&name)?, bytes)))
            .collect())
    }

    pub(crate) fn listen(&self, wake: &Wake) -> Result<()> {
        self.backend.listen(wake).map_err(|it| self.cannot("read", it))
    }

    pub(crate) fn poll_time(&self) -> Duration {
        self.backend.poll_time()
    }

    fn cannot(
        &self,
        verb: &str,
        StoreFailure { code, message, help }: StoreFailure,
    ) -> Diagnostics {
        Diagnostic::error(code, format!("cannot {verb} `{}`: {message}", self.name))
            .hint(help)
            .into()
    }
}

impl StoreFailure {
    fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self { code: code::STORE, message: message.into(), help: help.into() }
    }

    fn too_large(name: &str, limit: u64) -> Self {
        let message =
            format!("`{name}` is not the one that was published: it has more than {limit} bytes");
        Self { code: code::REFUSED, ..Self::new(message, "find out who else writes to the store") }
    }

    fn read_only() -> Self {
        Self::new("a web server can only be read", "publish to the directory that it serves")
    }

    fn too_many_reports() -> Self {
        Self::new("it has too many reports", "remove those of hosts that are gone")
    }
}

/// Writes a host's name so that it is valid as a file, in S3 and as a key of NATS: `a b` is `a=20b`.
fn escaped(host: &str) -> String {
    let bytes = host.as_bytes();
    let mut name = String::new();
    for (at, byte) in bytes.iter().enumerate() {
        // NATS allows no empty token between dots.
        let is_inner_dot =
            *byte == b'.' && at > 0 && bytes.get(at + 1).is_some_and(|next| *next != b'.');
        if byte.is_ascii_alphanumeric() || b"-_".contains(byte) || is_inner_dot {
            name.push(char::from(*byte));
        } else {
            name.extend(["=", &format!("{byte:02x}")]);
        }
    }
    name
}

fn unescaped(name: &str) -> Option<String> {
    let mut pieces = name.split('=');
    let mut bytes = pieces.next()?.as_bytes().to_vec();
    for piece in pieces {
        let (digits, rest) = piece.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend_from_slice(rest.as_bytes());
    }
    // Another spelling would let a host report for another.
    String::from_utf8(bytes).ok().filter(|host| escaped(host) == name)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn any_host_has_one_safe_name(host in "[a-c./= é*>-]{1,8}") {
            let name = escaped(&host);
            prop_assert!(name.split('.').all(|token| !token.is_empty()));
            prop_assert!(!name.contains(['/', ' ', '*', '>', 'é']));
            prop_assert_eq!(unescaped(&name), Some(host));
        }
    }
}
