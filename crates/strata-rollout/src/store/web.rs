//! A directory behind a web server, which agents can only read.

use strata_sources::{Address, Download, DownloadError, HttpFailure, Options};

use super::{Attempt, Backend, INDEX, MAX_INDEX_BYTES, StoreFailure, Versioned};

struct Web {
    /// Without a final `/`.
    base: String,
    /// With its `?`. It may be a token, which each request needs.
    query: String,
    options: Options,
}

pub(super) fn open(address: &str, options: &Options) -> Attempt<Box<dyn Backend>> {
    let (base, query) = address.split_at(address.find('?').unwrap_or(address.len()));
    let web = Web {
        base: base.trim_end_matches('/').to_owned(),
        query: query.to_owned(),
        options: options.clone(),
    };
    web.download(INDEX)?;
    Ok(Box::new(web))
}

impl Web {
    fn download(&self, name: &str) -> Attempt<Download> {
        match Address::parse(&format!("{}/{name}{}", self.base, self.query)) {
            Ok(Address::Http(address)) => Ok(Download::new(address)),
            _ => Err(DownloadError::Address.into()),
        }
    }
}

impl Backend for Web {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        let mut download = self.download(name)?;
        if name == INDEX {
            download.set_header("cache-control", "no-cache")?;
        }
        match download.read(limit, &self.options) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(DownloadError::Http(HttpFailure::NotFound)) => Ok(None),
            Err(DownloadError::TooLarge(_)) => Err(StoreFailure::too_large(name, limit)),
            Err(error) => Err(error.into()),
        }
    }

    fn put(&self, _: &str, _: &[u8]) -> Attempt<()> {
        Err(StoreFailure::read_only())
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        Ok(self
            .get(INDEX, MAX_INDEX_BYTES)?
            .map(|bytes| Versioned { bytes, version: String::new() }))
    }

    fn replace_index(&self, _: &[u8], _: Option<&str>) -> Attempt<bool> {
        Err(StoreFailure::read_only())
    }

    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>> {
        let help = "run `strata status` on the hosts, or use a store that they can write to";
        Err(StoreFailure::new("agents cannot report to a web server", help))
    }

    fn prepare(&self) -> Attempt<()> {
        Err(StoreFailure::read_only())
    }

    /// Drops the report, so that an agent can follow a web server without errors.
    fn put_report(&self, _: &str, _: &[u8]) -> Attempt<()> {
        Ok(())
    }
}

impl From<DownloadError> for StoreFailure {
    fn from(error: DownloadError) -> Self {
        Self::new(error.message(), error.help())
    }
}
