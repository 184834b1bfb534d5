//! Document addresses.

mod error;
mod http;
mod url;

use std::fmt;

use strata_diagnostics::redact;

pub use error::AddressError;
pub use http::HttpAddress;
#[cfg(feature = "nats")]
pub(crate) use url::decode;

/// The address of a document. The scheme is case-insensitive.
///
/// | syntax | meaning |
/// | --- | --- |
/// | no scheme | a file path, taken literally |
/// | `http://…`, `https://…` | a GET request, with the user info as basic authentication |
/// | `kv://BUCKET/KEY` | a key in a NATS bucket; the query and fragment are ignored |
///
/// `Display` prints user info and queries as `REDACTED`. The rules follow Choria CCM, which parses
/// addresses with Go's `net/url`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Address {
    /// A file, relative to the working directory or absolute.
    File(String),
    /// A web server.
    Http(HttpAddress),
    /// A value in NATS `JetStream`.
    KeyValue {
        /// The bucket.
        bucket: String,
        /// The key, which may contain slashes.
        key: String,
    },
}

impl Address {
    /// Parses an address. The caller must handle `-` for standard input. Errors never include user
    /// info.
    pub fn parse(text: &str) -> Result<Address, AddressError> {
        if text.is_empty() {
            return Err(AddressError::Empty);
        }
        // A drive letter would read as a scheme.
        if cfg!(windows) && strata_files::path::is_absolute(text) {
            return Ok(Address::File(text.to_owned()));
        }
        let malformed = |why| AddressError::Malformed { address: redact(text), why };
        let url = url::parse(text).map_err(malformed)?;
        match url.scheme.as_str() {
            "" => Ok(Address::File(text.to_owned())),
            "http" | "https" => HttpAddress::new(text, &url).map(Address::Http),
            "kv" => {
                bucket_and_key(text, &url).map(|(bucket, key)| Address::KeyValue { bucket, key })
            }
            _ => Err(AddressError::Scheme { address: redact(text) }),
        }
    }
}

/// Parses `obj://BUCKET/NAME`, or returns `None` for any other address.
///
/// This is not an [`Address`] because NATS objects hold manifest archives rather than documents.
pub fn object(text: &str) -> Result<Option<(String, String)>, AddressError> {
    match url::parse(text) {
        Ok(url) if url.scheme == "obj" => bucket_and_key(text, &url).map(Some),
        _ => Ok(None),
    }
}

fn bucket_and_key(text: &str, url: &url::Url<'_>) -> Result<(String, String), AddressError> {
    if url.host.is_empty() {
        return Err(AddressError::NoBucket { address: redact(text) });
    }
    let key = url::decode(url.path.trim_prefix('/')).ok_or_else(|| AddressError::Malformed {
        address: redact(text),
        why: "the key is not valid UTF-8",
    })?;
    if key.is_empty() {
        return Err(AddressError::NoKey { address: redact(text) });
    }
    Ok((url.host.to_owned(), key))
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Address::File(path) => f.write_str(path),
            Address::Http(address) => address.fmt(f),
            Address::KeyValue { bucket, key } => write!(f, "kv://{bucket}/{key}"),
        }
    }
}
