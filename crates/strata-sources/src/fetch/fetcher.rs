//! Dispatches on the address's scheme and remembers the results.

use std::collections::HashMap;
#[cfg(any(feature = "http", feature = "nats"))]
use std::sync::Arc;
use std::sync::{Mutex, PoisonError};

use strata_files::Disk;

use super::Options;
use super::archive::Archive;
#[cfg(any(feature = "http", feature = "nats"))]
use super::cache::{Cache, Entry};
use super::document::{Document, Fetched, Freshness};
use super::error::FetchError;
#[cfg(feature = "http")]
use crate::address::HttpAddress;
use crate::address::{self, Address};
#[cfg(feature = "http")]
use crate::http::{self, Outcome};
#[cfg(feature = "nats")]
use crate::nats::Client;

/// Fetches documents, each at most once. Failed fetches are not remembered.
///
/// Calls block, and concurrent fetches run one at a time. From async code, use a blocking thread.
pub struct Fetcher {
    options: Options,
    files: Disk,
    #[cfg(feature = "nats")]
    nats: Client,
    /// Keyed by the unparsed address.
    seen: Mutex<HashMap<String, Document>>,
    server_message: Mutex<Option<String>>,
}

impl Fetcher {
    /// Creates a fetcher. It does not connect until it is used.
    pub fn new(options: Options) -> Fetcher {
        Fetcher {
            files: Disk::unconfined().with_max_file_bytes(options.max_bytes),
            #[cfg(feature = "nats")]
            nats: Client::new(&options),
            seen: Mutex::default(),
            server_message: Mutex::default(),
            options,
        }
    }

    /// Fetches a document. See [`Address`] for the syntax.
    pub fn fetch(&self, address: &str) -> Result<Document, FetchError> {
        // Held while fetching, so that nothing is fetched twice.
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(document) = seen.get(address) {
            return Ok(document.clone());
        }
        let document = self.fetch_bytes(&Address::parse(address)?)?.document()?;
        seen.insert(address.to_owned(), document.clone());
        Ok(document)
    }

    /// Fetches the bytes at an address, again on every call. See [`Address`] for the syntax.
    pub fn bytes(&self, address: &str) -> Result<Vec<u8>, FetchError> {
        Ok(self.fetch_bytes(&Address::parse(address)?)?.content)
    }

    /// Reads a key from a NATS bucket. Unlike `kv://BUCKET/KEY`, this needs no URL escaping and
    /// reads the key again on every call.
    pub fn key_value(&self, bucket: &str, key: &str) -> Result<Document, FetchError> {
        let address = Address::KeyValue { bucket: bucket.to_owned(), key: key.to_owned() };
        self.fetch_bytes(&address)?.document()
    }

    /// Fetches and unpacks an archive. A plain document becomes an archive of one file.
    ///
    /// Also accepts `obj://BUCKET/NAME` for a NATS object, which is never cached.
    pub fn archive(&self, address: &str) -> Result<Archive, FetchError> {
        let fetched = match address::object(address)? {
            Some((bucket, object)) => self.fetch_object(&bucket, &object)?,
            None => self.fetch_bytes(&Address::parse(address)?)?,
        };
        Archive::unpack(fetched, self.options.max_bytes)
    }

    /// Returns the last message on each subject of a NATS stream that matches a filter, such as
    /// `a.*.c` or `a.>`. The result is sorted by subject, omits delete markers and is never cached.
    pub fn latest_messages(&self, stream: &str, filter: &str) -> Result<Vec<Vec<u8>>, FetchError> {
        let name = format!("nats stream {stream}");
        #[cfg(feature = "nats")]
        if self.options.offline {
            Err(FetchError::NotCached { name })
        } else {
            self.nats.latest(stream, filter).map_err(|failure| FetchError::Nats { name, failure })
        }
        #[cfg(not(feature = "nats"))]
        {
            let _ = filter;
            Err(FetchError::NotBuilt { name, feature: "nats" })
        }
    }

    /// Returns the first line of the response body if the last HTTP request failed with an error
    /// status.
    pub fn server_message(&self) -> Option<String> {
        self.server_message.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set_server_message(&self, server_message: Option<String>) {
        *self.server_message.lock().unwrap_or_else(PoisonError::into_inner) = server_message;
    }

    #[cfg_attr(not(feature = "nats"), expect(clippy::unused_self, reason = "only NATS needs it"))]
    fn fetch_object(&self, bucket: &str, object: &str) -> Result<Fetched, FetchError> {
        let name = format!("obj://{bucket}/{object}");
        #[cfg(feature = "nats")]
        if self.options.offline {
            Err(FetchError::NotCached { name })
        } else {
            match self.nats.object(bucket, object, self.options.max_bytes) {
                Ok(content) => self.within_limits(name, content),
                Err(failure) => Err(FetchError::Nats { name, failure }),
            }
        }
        #[cfg(not(feature = "nats"))]
        Err(FetchError::NotBuilt { name, feature: "nats" })
    }

    fn fetch_bytes(&self, address: &Address) -> Result<Fetched, FetchError> {
        self.set_server_message(None);
        let name = address.to_string();
        match address {
            Address::File(path) => self.read_file(path),
            #[cfg(feature = "http")]
            Address::Http(address) => self.fetch_http(name, address),
            #[cfg(not(feature = "http"))]
            Address::Http(_) => Err(FetchError::NotBuilt { name, feature: "http" }),
            #[cfg(feature = "nats")]
            Address::KeyValue { bucket, key } => self.fetch_key_value(name, bucket, key),
            #[cfg(not(feature = "nats"))]
            Address::KeyValue { .. } => Err(FetchError::NotBuilt { name, feature: "nats" }),
        }
    }

    fn read_file(&self, path: &str) -> Result<Fetched, FetchError> {
        let no_file = || FetchError::NoFile { path: path.to_owned() };
        let bytes = self.files.read(path)?.ok_or_else(no_file)?;
        Ok(Fetched::new(path.to_owned(), bytes, Freshness::Fresh))
    }

    #[cfg(feature = "http")]
    fn fetch_http(&self, name: String, address: &HttpAddress) -> Result<Fetched, FetchError> {
        let user = address.user().unwrap_or_default();
        let key = format!("{user}@{}", address.request_url());
        if self.options.offline {
            return self.cached(name, &key);
        }
        let cached = match self.cache() {
            Some(cache) => cache.load(&key, self.options.max_bytes)?,
            None => None,
        };
        match http::get(&name, address, cached, &self.options)? {
            Outcome::New { entry, cacheable } => Ok(self.store(name, &key, entry, cacheable)),
            Outcome::Refused { failure, server_message } => {
                self.set_server_message(server_message);
                Err(FetchError::Http { name, failure })
            }
            Outcome::NotModified(entry) => {
                Ok(Fetched::new(name, entry.content, Freshness::Confirmed))
            }
        }
    }

    #[cfg(feature = "nats")]
    fn fetch_key_value(
        &self,
        name: String,
        bucket: &str,
        key: &str,
    ) -> Result<Fetched, FetchError> {
        let server = self
            .nats
            .server()
            .map_err(|failure| FetchError::Nats { name: name.clone(), failure })?;
        let cache_key = format!("{server} {name}");
        if self.options.offline {
            return self.cached(name, &cache_key);
        }
        let content = match self.nats.get(bucket, key) {
            Ok(content) => content,
            Err(failure) => return Err(FetchError::Nats { name, failure }),
        };
        let Fetched { name, content, .. } = self.within_limits(name, content)?;
        Ok(self.store(name, &cache_key, Entry { etag: None, content }, true))
    }

    #[cfg(feature = "nats")]
    fn within_limits(&self, name: String, content: Vec<u8>) -> Result<Fetched, FetchError> {
        if content.is_empty() {
            return Err(FetchError::Empty { name });
        }
        if content.len() as u64 > self.options.max_bytes {
            return Err(FetchError::TooLarge { name, limit: self.options.max_bytes });
        }
        Ok(Fetched::new(name, content, Freshness::Fresh))
    }

    #[cfg(any(feature = "http", feature = "nats"))]
    fn cache(&self) -> Option<Cache<'_>> {
        self.options.cache.as_deref().map(Cache::new)
    }

    #[cfg(any(feature = "http", feature = "nats"))]
    fn cached(&self, name: String, key: &str) -> Result<Fetched, FetchError> {
        let Some(cache) = self.cache() else {
            return Err(FetchError::NoCache { name });
        };
        match cache.load(key, self.options.max_bytes)? {
            Some(entry) => Ok(Fetched::new(name, entry.content, Freshness::Offline)),
            None => Err(FetchError::NotCached { name }),
        }
    }

    /// A failure to write the cache does not fail the fetch.
    #[cfg(any(feature = "http", feature = "nats"))]
    fn store(&self, name: String, key: &str, entry: Entry, cacheable: bool) -> Fetched {
        let cache = self.cache().filter(|_| cacheable);
        let not_kept = cache.and_then(|cache| cache.store(key, &entry).err()).map(Arc::new);
        Fetched { name, content: entry.content, freshness: Freshness::Fresh, not_kept }
    }
}
