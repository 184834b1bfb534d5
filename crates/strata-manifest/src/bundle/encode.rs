//! Writes bundles.

use std::fmt;

use strata_value::json::JsonError;

use super::digest::Digest;
use super::tar;
use super::text::{self, MAX_DEPTH};
use crate::Catalog;

pub(super) const CATALOG: &str = "catalog.json";

/// A bundle, ready to be written.
#[derive(Clone, PartialEq, Eq)]
pub struct Encoded {
    /// The file's content, including sensitive values in plain text.
    pub bytes: Vec<u8>,
    /// The digest of the desired state.
    pub digest: Digest,
}

impl fmt::Debug for Encoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { bytes, digest } = self;
        f.debug_struct("Encoded").field("size", &bytes.len()).field("digest", digest).finish()
    }
}

/// The project that a bundle is from. A host keeps one record of its resources for each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Project {
    /// The `project` of its site file, or else a guess from its repository or its directory.
    pub name: String,
    /// Whether the name is such a guess. No run then prunes.
    pub is_name_guessed: bool,
    /// Whether a run removes the files that have left the project.
    pub prunes: bool,
}

/// A catalog cannot be encoded. The error never contains a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EncodeError {
    /// A value cannot be represented in JSON.
    Value {
        /// The output or resource that contains the value.
        of: String,
        /// The cause, with a path relative to the output's value or the resource's attributes.
        reason: JsonError,
    },
    /// Values nest deeper than 512 levels.
    TooDeep {
        /// The output or resource that contains the value.
        of: String,
    },
    /// The catalog or an asset is 8 GiB or larger.
    TooLarge {
        /// The file's name in the archive.
        part: String,
        /// Its size in bytes.
        size: usize,
    },
}

impl EncodeError {
    pub(super) fn subject(&self) -> &str {
        match self {
            Self::Value { of, .. } | Self::TooDeep { of } => of,
            Self::TooLarge { part, .. } => part,
        }
    }
}

impl fmt::Display for EncodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value { of, reason } => write!(f, "{of} cannot be written to a bundle: {reason}"),
            Self::TooDeep { of } => write!(
                f,
                "{of} cannot be written to a bundle: it nests deeper than {MAX_DEPTH} levels"
            ),
            Self::TooLarge { part, size } => {
                write!(f, "{part} is {size} bytes, but files in a bundle must be under 8 GiB")
            }
        }
    }
}

impl std::error::Error for EncodeError {}

/// Encodes a catalog as a bundle. Equal catalogs produce identical bytes, regardless of where their
/// values came from.
pub fn encode(catalog: &Catalog) -> Result<Encoded, EncodeError> {
    encode_for(catalog, None)
}

/// Like [`encode`], but also records the name of the host. The name does not affect the digest.
pub fn encode_for(catalog: &Catalog, host: Option<&str>) -> Result<Encoded, EncodeError> {
    encode_with(catalog, host, None, "")
}

/// Like [`encode_for`], but also records the project and the [guesses](Catalog::guessed). Neither affects the digest.
pub fn encode_in(
    catalog: &Catalog,
    host: Option<&str>,
    project: Option<&Project>,
) -> Result<Encoded, EncodeError> {
    encode_with(catalog, host, project, &text::guessed(catalog))
}

fn encode_with(
    catalog: &Catalog,
    host: Option<&str>,
    project: Option<&Project>,
    guessed: &str,
) -> Result<Encoded, EncodeError> {
    let state = text::state(catalog, true)?;
    let digest = text::digest(&state);
    let document = text::document(digest, host, project, guessed, &state);

    let assets = catalog.assets.values().map(|asset| asset.content.len());
    let mut bytes = Vec::with_capacity(tar::size(assets.chain([document.len()])));
    let mut add = |name: &str, content: &[u8]| {
        let too_large = || EncodeError::TooLarge { part: name.to_owned(), size: content.len() };
        tar::add(&mut bytes, name, content).then_some(()).ok_or_else(too_large)
    };
    add(CATALOG, document.as_bytes())?;
    for (sha256, asset) in &catalog.assets {
        add(&asset_name(sha256), &asset.content)?;
    }
    tar::end(&mut bytes);
    Ok(Encoded { bytes, digest })
}

pub(super) fn asset_name(sha256: &[u8; 32]) -> String {
    format!("assets/{}", hex::encode(sha256))
}
