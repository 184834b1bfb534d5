//! A store below a prefix of an S3 bucket.

use strata_sources::{Options, S3, S3Failure};

use super::{
    Attempt, Backend, INDEX, MAX_INDEX_BYTES, MAX_REPORT_BYTES, MAX_REPORTS, REPORTS,
    REQUESTS_AT_ONCE, StoreFailure, Versioned,
};
use crate::workers;

struct Prefix {
    bucket: S3,
    /// Empty, or with a final `/`.
    prefix: String,
}

pub(super) fn open(address: &str, options: &Options) -> Attempt<Box<dyn Backend>> {
    let malformed = || StoreFailure::new("it names no bucket", "write `s3://BUCKET/PREFIX`");
    let (bucket, prefix) = S3::split(address).ok_or_else(malformed)?;
    let steps = prefix.split('/').filter(|step| !step.is_empty());
    let prefix = steps.flat_map(|step| [step, "/"]).collect();
    Ok(Box::new(Prefix { bucket: S3::open(bucket, options)?, prefix }))
}

impl Prefix {
    fn key(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }
}

impl Backend for Prefix {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        Ok(self.bucket.get(&self.key(name), limit)?.map(|object| object.content))
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()> {
        Ok(self.bucket.put(&self.key(name), bytes)?)
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        let object = self.bucket.get(&self.key(INDEX), MAX_INDEX_BYTES)?;
        Ok(object.map(|object| Versioned { bytes: object.content, version: object.version }))
    }

    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool> {
        Ok(self.bucket.replace(&self.key(INDEX), bytes, version)?)
    }

    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>> {
        let start = self.key(&format!("{REPORTS}/"));
        let keys = self.bucket.list(&start, MAX_REPORTS)?;
        if keys.len() > MAX_REPORTS {
            return Err(StoreFailure::too_many_reports());
        }
        let hosts: Vec<_> =
            keys.iter().filter_map(|key| key.strip_prefix(&start)?.strip_suffix(".json")).collect();
        workers::try_map(&hosts, REQUESTS_AT_ONCE, |host| {
            let bytes = self.get(&format!("{REPORTS}/{host}.json"), MAX_REPORT_BYTES)?;
            let bytes = bytes.filter(|bytes| bytes.len() as u64 <= MAX_REPORT_BYTES);
            Ok(((*host).to_owned(), bytes.unwrap_or_default()))
        })
    }
}

impl From<S3Failure> for StoreFailure {
    fn from(failure: S3Failure) -> Self {
        Self::new(failure.message(), failure.help())
    }
}
