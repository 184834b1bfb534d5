//! Tells whether the host has the download that a resource declares.

use serde_json::{Value as Json, json};

use crate::diff::sha256_of;
use crate::schema::download::Remote;
use crate::secret::Text;

/// Identifies a download by SHA-256 digests.
pub(in crate::types) struct Version {
    /// It is unknown until the download, unless the resource has a checksum.
    content: Option<String>,
    /// Of the URL without its query. An asset has neither.
    url: Option<String>,
    query: Option<String>,
}

impl Version {
    pub(in crate::types) fn declared(remote: Option<&Remote>, checksum: Option<&Text>) -> Self {
        let parts = remote.map(Remote::split_url);
        Self {
            content: checksum.map(|checksum| checksum.reveal().to_owned()),
            url: parts.map(|(url, _)| sha256_of(url)),
            query: parts.map(|(_, query)| sha256_of(query)),
        }
    }

    pub(in crate::types) fn with_content(self, sha256: String) -> Self {
        Self { content: Some(sha256), ..self }
    }

    /// Whether this version on the host is the declared one. A checksum decides, and otherwise the address.
    pub(in crate::types) fn satisfies(&self, declared: &Self) -> bool {
        match (&self.content, &declared.content) {
            (Some(content), Some(checksum)) => content == checksum,
            _ => self.has_address_of(declared),
        }
    }

    /// Whether this version says all that `declared` does.
    pub(super) fn covers(&self, declared: &Self) -> bool {
        self.has_address_of(declared)
            && (declared.content.is_none() || self.content == declared.content)
    }

    fn has_address_of(&self, other: &Self) -> bool {
        self.url == other.url && self.query == other.query
    }

    pub(in crate::types) fn to_json(&self) -> Json {
        json!({"sha256": self.content, "url": self.url, "query": self.query})
    }

    /// Returns `None` for null.
    pub(in crate::types) fn from_json(json: &Json) -> Option<Self> {
        let members = json.as_object()?;
        let text = |name: &str| members.get(name)?.as_str().map(str::to_owned);
        Some(Self { content: text("sha256"), url: text("url"), query: text("query") })
    }
}
