//! A store below a prefix of an S3 bucket.

use strata_sources::{Options, S3, S3Failure};

use super::{
    Attempt, Backend, INDEX, MAX_INDEX_BYTES, MAX_REPORT_BYTES, MAX_REPORTS, REPORTS,
    REQUESTS_AT_ONCE, StoreFailure, Versioned,
};
use crate::workers;

/// The object on which conditional writes are tried. Every publisher may write to this directory.
const WRITE_CHECK: &str = "objects/write-check";
/// The objects that one listing takes, as for `--keep`. More are an error.
const MAX_OBJECTS: usize = 10_000_000;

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

    /// Returns the names directly in a directory, or `None` if it has more than `limit` keys.
    fn names(&self, directory: &str, limit: usize) -> Attempt<Option<Vec<String>>> {
        let start = self.key(&format!("{directory}/"));
        let keys = self.bucket.list(&start, limit).map_err(needs("s3:ListBucket"))?;
        if keys.len() > limit {
            return Ok(None);
        }
        let mut names = Vec::new();
        for key in keys {
            // Consoles create an empty object for the directory itself.
            if let Some(name) = key.strip_prefix(&start)
                && !name.is_empty()
                && !name.contains('/')
            {
                names.push(name.to_owned());
            }
        }
        Ok(Some(names))
    }
}

impl Backend for Prefix {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        Ok(self.bucket.get(&self.key(name), limit)?.map(|object| object.content))
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()> {
        self.bucket.put(&self.key(name), bytes).map_err(needs("s3:PutObject"))
    }

    fn list(&self, directory: &str) -> Attempt<Vec<String>> {
        self.names(directory, MAX_OBJECTS)?.ok_or_else(|| {
            let message = format!("`{directory}` has more than {MAX_OBJECTS} objects");
            StoreFailure::new(message, "publish to a new store with `--sequence`")
        })
    }

    fn delete(&self, name: &str) -> Attempt<()> {
        self.bucket.delete(&self.key(name)).map_err(needs("s3:DeleteObject"))
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        let object = self.bucket.get(&self.key(INDEX), MAX_INDEX_BYTES)?;
        Ok(object.map(|object| Versioned { bytes: object.content, version: object.version }))
    }

    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool> {
        let checked = self.bucket.check_conditional_writes(&self.key(WRITE_CHECK));
        checked.map_err(needs("s3:PutObject"))?;
        // The check does not cover `If-None-Match`, which only a first release needs. If the server
        // ignores that, this still notices a publisher who has finished during the uploads.
        if version.is_none() && self.index()?.is_some() {
            return Ok(false);
        }
        self.bucket.replace(&self.key(INDEX), bytes, version).map_err(needs("s3:PutObject"))
    }

    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>> {
        let names = self.names(REPORTS, MAX_REPORTS)?.ok_or_else(StoreFailure::too_many_reports)?;
        let hosts: Vec<_> = names.iter().filter_map(|name| name.strip_suffix(".json")).collect();
        workers::try_map(&hosts, REQUESTS_AT_ONCE, |host| {
            let bytes = self.get(&format!("{REPORTS}/{host}.json"), MAX_REPORT_BYTES)?;
            let bytes = bytes.filter(|bytes| bytes.len() as u64 <= MAX_REPORT_BYTES);
            Ok(((*host).to_owned(), bytes.unwrap_or_default()))
        })
    }
}

/// Converts an error, and names the permission if access is denied.
fn needs(permission: &'static str) -> impl Fn(S3Failure) -> StoreFailure {
    move |failure| match &failure {
        S3Failure::Refused { code, .. } if code == "AccessDenied" => {
            let help = format!("check that the credentials have the permission `{permission}`");
            StoreFailure::new(failure.message(), help)
        }
        _ => failure.into(),
    }
}

impl From<S3Failure> for StoreFailure {
    fn from(failure: S3Failure) -> Self {
        Self::new(failure.message(), failure.help())
    }
}
