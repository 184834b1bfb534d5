//! A store in two key-value buckets of NATS `JetStream`: `NAME` for releases, and `NAME-reports`.
//!
//! An object store would need a consumer for each read, and a cluster takes long to agree on thousands of those.
//! Any replica answers for a key. A message has at most 1 MB, so `objects/ab12` is the keys `objects.ab12.0`,
//! `objects.ab12.1` and so on, up to the first that is not full.

use std::thread;
use std::time::Duration;

use strata_sources::{Nats, NatsFailure, Options};

use super::{Attempt, Backend, INDEX, StoreFailure, Versioned, Wake};

const CHUNK_BYTES: usize = 512 << 10;
const MAX_BYTES_OF_REPORTS: u64 = 1 << 30;

/// A cluster that has lost a leader elects another within this many seconds. Until then, nobody answers.
const ELECTION_SECONDS: u32 = 15;

struct Buckets {
    nats: Nats,
    releases: String,
    reports: String,
    /// The subject that tells agents of a release.
    news: String,
}

/// `rest` is `SERVERS/BUCKET`. Without servers, the options name them.
pub(super) fn open(scheme: &str, rest: &str, options: &Options) -> Attempt<Box<dyn Backend>> {
    let is_name = |name: &str| {
        !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it))
    };
    let Some((servers, bucket)) =
        rest.trim_end_matches('/').rsplit_once('/').filter(|it| is_name(it.1))
    else {
        let help = "write `nats://HOST:PORT/BUCKET`, with letters, digits, `-` and `_` in the bucket's name";
        return Err(StoreFailure::new("it names no bucket", help));
    };
    let mut options = options.clone();
    if !servers.is_empty() {
        options.nats.server = Some(format!("{scheme}://{servers}"));
    }
    Ok(Box::new(Buckets {
        nats: Nats::new(&options),
        releases: bucket.to_owned(),
        reports: format!("{bucket}-reports"),
        news: format!("strata.{bucket}.released"),
    }))
}

/// Repeats a request while the cluster has no leader for it.
fn patiently<T>(request: impl Fn() -> Result<T, NatsFailure>) -> Attempt<T> {
    for _ in 0..ELECTION_SECONDS {
        match request() {
            Err(NatsFailure::NoJetStream | NatsFailure::Unavailable) => {
                thread::sleep(Duration::from_secs(1));
            }
            result => return Ok(result?),
        }
    }
    Ok(request()?)
}

fn chunk_key(name: &str, number: usize) -> String {
    format!("{}.{number}", name.replace('/', "."))
}

impl Backend for Buckets {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        let mut bytes = Vec::new();
        for number in 0.. {
            let key = chunk_key(name, number);
            let Some(chunk) = patiently(|| self.nats.constant(&self.releases, &key))? else {
                return Ok(None);
            };
            bytes.extend_from_slice(&chunk);
            if chunk.len() != CHUNK_BYTES || bytes.len() as u64 > limit {
                break;
            }
        }
        Ok(Some(bytes))
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()> {
        for number in 0..=bytes.len() / CHUNK_BYTES {
            let rest = &bytes[number * CHUNK_BYTES..];
            let chunk = &rest[..rest.len().min(CHUNK_BYTES)];
            patiently(|| self.nats.put(&self.releases, &chunk_key(name, number), chunk))?;
        }
        Ok(())
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        let entry = patiently(|| self.nats.latest(&self.releases, INDEX))?;
        Ok(entry.map(|entry| Versioned { bytes: entry.value, version: entry.revision.to_string() }))
    }

    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool> {
        let revision = version.and_then(|it| it.parse().ok());
        let is_replaced = patiently(|| self.nats.replace(&self.releases, INDEX, bytes, revision))?;
        // The release is out. An agent that misses the news finds it when it next looks.
        let _ = self.nats.announce(&self.news, b"");
        Ok(is_replaced)
    }

    fn put_report(&self, host: &str, bytes: &[u8]) -> Attempt<()> {
        self.nats.put(&self.reports, host, bytes).map_err(|failure| match failure {
            NatsFailure::NoJetStream => StoreFailure::new(
                format!("the bucket `{}` does not answer", self.reports),
                "the first release creates it",
            ),
            other => other.into(),
        })
    }

    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>> {
        let reports = patiently(|| self.nats.entries(&self.reports, MAX_BYTES_OF_REPORTS))?;
        let bytes: usize = reports.iter().map(|(host, report)| host.len() + report.len()).sum();
        if bytes as u64 > MAX_BYTES_OF_REPORTS {
            Err(StoreFailure::too_many_reports())
        } else {
            Ok(reports)
        }
    }

    fn prepare(&self) -> Attempt<()> {
        patiently(|| self.nats.create_bucket(&self.releases))?;
        patiently(|| self.nats.create_bucket(&self.reports))
    }

    fn listen(&self, wake: &Wake) -> Attempt<()> {
        Ok(self.nats.listen(&self.news, wake)?)
    }
}

impl From<NatsFailure> for StoreFailure {
    fn from(failure: NatsFailure) -> Self {
        Self::new(failure.message(), failure.help())
    }
}
