//! The result of a fetch.

use std::sync::Arc;

use super::error::FetchError;

/// A fetched document. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Document {
    /// The redacted address.
    pub name: Arc<str>,
    /// The contents. A remote document is never empty.
    pub text: Arc<str>,
    /// Whether the contents came from the cache.
    pub freshness: Freshness,
    /// The error from writing the cache, if any. Report it as a warning.
    pub not_kept: Option<Arc<FetchError>>,
}

/// Whether a document came from its source or from the cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Freshness {
    /// Read from the file or the server.
    Fresh,
    /// Read from the cache after the server confirmed that it is current.
    Confirmed,
    /// Read from the cache without contacting the server.
    Offline,
}

pub(super) struct Fetched {
    pub name: String,
    pub content: Vec<u8>,
    pub freshness: Freshness,
    pub not_kept: Option<Arc<FetchError>>,
}

impl Fetched {
    pub(super) fn new(name: String, content: Vec<u8>, freshness: Freshness) -> Fetched {
        Fetched { name, content, freshness, not_kept: None }
    }

    pub(super) fn document(self) -> Result<Document, FetchError> {
        let Fetched { name, content, freshness, not_kept } = self;
        match String::from_utf8(content) {
            Ok(text) => Ok(Document { name: name.into(), text: text.into(), freshness, not_kept }),
            Err(error) => {
                Err(FetchError::NotText { name, offset: error.utf8_error().valid_up_to() })
            }
        }
    }
}
