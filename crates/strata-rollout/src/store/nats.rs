//! A store in two key-value buckets of NATS `JetStream`: `NAME` for releases, and `NAME-reports`.
//!
//! An object store would need a consumer for each read, and a cluster takes long to agree on thousands of those.
//! Any replica answers for a key. A message has at most 1 MB, so `objects/ab12` is the keys `objects.ab12.0`,
//! `objects.ab12.1` and so on, up to the first that is not full.
//!
//! A server or a bucket may refuse chunks of that size. With a limit of 200,000 bytes, the chunks have 100,000 and
//! are `objects.ab12.100000.0` and so on. `objects.ab12.0` is written last, and says `strata-chunks/1 100000`.
//! So a reader need not know the limit, and chunks of different sizes never mix.

use std::thread;
use std::time::Duration;

use strata_sources::{Nats, NatsFailure, Options};

use super::{Attempt, Backend, INDEX, StoreFailure, Versioned, Wake};

const CHUNK_BYTES: usize = 512 << 10;
const MIN_CHUNK_BYTES: usize = 512;

/// No bundle, part or index starts like this.
const SMALL_CHUNKS: &str = "strata-chunks/1 ";

/// The objects that one listing takes, as for `--keep`. More are an error.
const MAX_KEYS: usize = 10_000_000;
/// The size of all reports. With more, reading them fails.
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
fn patiently<T>(request: impl Fn() -> Result<T, NatsFailure>) -> Result<T, NatsFailure> {
    for _ in 0..ELECTION_SECONDS {
        match request() {
            Err(NatsFailure::NoJetStream | NatsFailure::Unavailable) => {
                thread::sleep(Duration::from_secs(1));
            }
            result => return result,
        }
    }
    request()
}

/// A publisher has seen the bucket. So if nobody takes a write, it has no leader.
fn write_patiently<T>(request: impl Fn() -> Result<T, NatsFailure>) -> Result<T, NatsFailure> {
    match patiently(request) {
        Err(NatsFailure::NoJetStream) => Err(NatsFailure::Unavailable),
        result => result,
    }
}

/// Returns what the keys of a name's chunks start with.
fn parent_key(name: &str) -> String {
    name.replace('/', ".")
}

/// Returns the size of the chunks that a value refers to, unless it is the content itself.
fn small_chunk_size(value: &[u8]) -> Option<usize> {
    let digits = value.strip_prefix(SMALL_CHUNKS.as_bytes())?;
    let size = str::from_utf8(digits).ok()?.parse().ok()?;
    (size >= MIN_CHUNK_BYTES).then_some(size)
}

impl Buckets {
    fn read_chunks(&self, parent: &str, size: usize, limit: u64) -> Attempt<Option<Vec<u8>>> {
        let mut bytes = Vec::new();
        for number in 0.. {
            let key = format!("{parent}.{number}");
            let Some(chunk) = patiently(|| self.nats.constant(&self.releases, &key))? else {
                return Ok(None);
            };
            bytes.extend_from_slice(&chunk);
            if chunk.len() != size || bytes.len() as u64 > limit {
                break;
            }
        }
        Ok(Some(bytes))
    }

    fn write_chunks(&self, parent: &str, size: usize, bytes: &[u8]) -> Result<(), NatsFailure> {
        for number in 0..=bytes.len() / size {
            let rest = &bytes[number * size..];
            let chunk = &rest[..rest.len().min(size)];
            write_patiently(|| {
                self.nats.put(&self.releases, &format!("{parent}.{number}"), chunk)
            })?;
        }
        Ok(())
    }

    fn write_small_chunks(&self, parent: &str, bytes: &[u8]) -> Result<(), NatsFailure> {
        let bucket = patiently(|| self.nats.bucket(&self.releases))?;
        // The reply to a read is a message too, with headers or in Base64.
        let size = (bucket.max_value_bytes / 2).max(MIN_CHUNK_BYTES);
        self.write_chunks(&format!("{parent}.{size}"), size, bytes)?;
        self.write_chunks(parent, CHUNK_BYTES, format!("{SMALL_CHUNKS}{size}").as_bytes())
    }

    /// Refuses a bucket that would drop bundles by itself. Reports may expire, because agents repeat them.
    fn require_lasting(&self) -> Attempt<()> {
        let name = &self.releases;
        let bucket = patiently(|| self.nats.bucket(name))?;
        if bucket.expires {
            return Err(StoreFailure::new(
                format!("bucket `{name}` has a TTL, so it would lose bundles that hosts need"),
                format!(
                    "remove the TTL with `nats kv edit {name} --ttl 0`, and free space with `--keep N` instead"
                ),
            ));
        }
        if bucket.discards {
            return Err(StoreFailure::new(
                format!(
                    "bucket `{name}` discards values, so it would lose bundles that hosts need"
                ),
                format!("run `nats stream edit KV_{name} --discard new --retention limits`"),
            ));
        }
        Ok(())
    }
}

impl Backend for Buckets {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        let parent = parent_key(name);
        let bytes = self.read_chunks(&parent, CHUNK_BYTES, limit)?;
        match bytes.as_deref().and_then(small_chunk_size) {
            Some(size) => self.read_chunks(&format!("{parent}.{size}"), size, limit),
            None => Ok(bytes),
        }
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()> {
        let parent = parent_key(name);
        // Earlier agents read only chunks of the full size, so those come first.
        match self.write_chunks(&parent, CHUNK_BYTES, bytes) {
            Err(NatsFailure::TooLarge) => Ok(self.write_small_chunks(&parent, bytes)?),
            result => Ok(result?),
        }
    }

    fn list(&self, directory: &str) -> Attempt<Vec<String>> {
        let keys = patiently(|| self.nats.keys_below(&self.releases, directory, MAX_KEYS))?;
        if keys.len() > MAX_KEYS {
            let message = format!("`{directory}` has more than {MAX_KEYS} keys");
            return Err(StoreFailure::new(message, "publish to a new store with `--sequence N`"));
        }
        let mut names = Vec::new();
        for key in &keys {
            if let Some((name, _chunk)) = key.split_once('.') {
                names.push(name.to_owned());
            }
        }
        names.dedup();
        Ok(names)
    }

    fn delete(&self, name: &str) -> Attempt<()> {
        Ok(patiently(|| self.nats.erase_below(&self.releases, &parent_key(name)))?)
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        let entry = patiently(|| self.nats.latest(&self.releases, INDEX))?;
        Ok(entry.map(|entry| Versioned { bytes: entry.value, version: entry.revision.to_string() }))
    }

    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool> {
        let revision = version.and_then(|it| it.parse().ok());
        let is_replaced =
            write_patiently(|| self.nats.replace(&self.releases, INDEX, bytes, revision))?;
        // The release is out. An agent that misses the news finds it when it next looks.
        let _ = self.nats.announce(&self.news, b"");
        Ok(is_replaced)
    }

    fn put_report(&self, host: &str, bytes: &[u8]) -> Attempt<()> {
        self.nats.put(&self.reports, host, bytes).map_err(|failure| match failure {
            NatsFailure::NoJetStream => StoreFailure::new(
                format!("the bucket `{}` does not answer", self.reports),
                "publish a first release, or check that more than half of the cluster's servers run",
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
        self.require_lasting()?;
        Ok(patiently(|| self.nats.create_bucket(&self.reports))?)
    }

    fn limit_of_earlier_agents(&self) -> Attempt<u64> {
        let limit = patiently(|| self.nats.bucket(&self.releases))?.max_value_bytes;
        Ok(if limit < CHUNK_BYTES { limit as u64 } else { u64::MAX })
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
