//! HTTP addresses that keep their credentials out of messages.

use std::fmt;

use base64ct::{Base64, Encoding as _};
use strata_diagnostics::redact;

use super::error::AddressError;
use super::url::{Url, encode};

/// An `http` or `https` address.
///
/// User info and queries can contain secrets, so `Display` and `Debug` print them as `REDACTED`.
#[derive(Clone, PartialEq, Eq)]
pub struct HttpAddress {
    request: String,
    /// The offset of the `?` in `request`.
    query: Option<usize>,
    /// User and password, decoded.
    credentials: Option<(String, String)>,
}

impl HttpAddress {
    pub(super) fn new(text: &str, url: &Url<'_>) -> Result<HttpAddress, AddressError> {
        if url.host.is_empty() {
            return Err(AddressError::NoHost { address: redact(text) });
        }
        let mut request = format!("{}://{}", url.scheme, encode(url.host));
        match url.path {
            "" => request.push('/'),
            path => request.push_str(&encode(path)),
        }
        let query = url.query.map(|query| {
            let start = request.len();
            request.push('?');
            request.push_str(&encode(query));
            start
        });
        Ok(HttpAddress { request, query, credentials: url.user_info.clone() })
    }

    /// Returns the absolute URL to request, in ASCII and without user info.
    pub fn request_url(&self) -> &str {
        &self.request
    }

    /// Returns the `Authorization` header, which is a secret, if the address has user info. The
    /// password defaults to the empty string.
    pub fn authorization(&self) -> Option<String> {
        let (user, password) = self.credentials.as_ref()?;
        Some(format!("Basic {}", Base64::encode_string(format!("{user}:{password}").as_bytes())))
    }

    /// Replaces the user info. Neither part is percent-encoded.
    pub fn set_credentials(&mut self, user: &str, password: &str) {
        self.credentials = Some((user.to_owned(), password.to_owned()));
    }

    /// Returns the strings that must not appear in a message: user info and query values.
    pub fn secrets(&self) -> impl Iterator<Item = String> {
        let (user, password) = self.credentials.clone().unwrap_or_default();
        let encoded =
            self.authorization().and_then(|header| header.split(' ').nth(1).map(str::to_owned));
        let query = self.query.map_or("", |start| &self.request[start + 1..]);
        let values =
            query.split('&').map(|pair| pair.split_once('=').map_or(pair, |(_, value)| value));
        let values = values.flat_map(|value| [Some(value.to_owned()), super::url::decode(value)]);
        // Very short values are not secrets, and would suppress server messages by coincidence.
        let values = values.flatten().filter(|value| value.len() > 3);
        let parts = [user, password].into_iter().filter(|part| !part.is_empty());
        parts.chain(encoded).chain(values)
    }

    #[cfg(feature = "http")]
    pub(crate) fn user(&self) -> Option<&str> {
        self.credentials.as_ref().map(|(user, _)| user.as_str())
    }
}

impl fmt::Display for HttpAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = &self.request[..self.query.unwrap_or(self.request.len())];
        let (scheme, rest) = shown.split_once("://").expect("`request` starts with a scheme");
        let user = if self.credentials.is_some() { "REDACTED@" } else { "" };
        let query = if self.query.is_some() { "?REDACTED" } else { "" };
        write!(f, "{scheme}://{user}{rest}{query}")
    }
}

impl fmt::Debug for HttpAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "HttpAddress({self})")
    }
}
