//! Reads and verifies bundles.

use std::sync::Arc;

use strata_value::Value;
use strata_value::json::Reader;

use super::damage::{Damage, Part};
use super::decode::{self, Decoded};
use super::digest::{Digest, sha256};
use super::encode::{CATALOG, Project, asset_name};
use super::tar::{Archive, ArchiveError};
use super::text::{self, MAX_DEPTH};
use crate::{Asset, Catalog};

/// The levels of nesting that the catalog adds around an attribute's value.
const CATALOG_DEPTH: usize = 4;

/// A verified bundle.
#[derive(Clone, Debug)]
pub struct Bundle {
    catalog: Catalog,
    digest: Digest,
    host: Option<Arc<str>>,
    project: Option<Project>,
}

impl Bundle {
    /// Reads a bundle and verifies the archive, the digest and every asset. Accepts exactly the
    /// output of [`encode_in`](super::encode_in).
    ///
    /// Runs in linear time. Values may nest up to 512 levels.
    pub fn read(bytes: &[u8]) -> Result<Self, Damage> {
        if !bytes.starts_with(CATALOG.as_bytes()) {
            return Err(ArchiveError {
                offset: 0,
                problem: "the file does not start with a bundle header",
            }
            .into());
        }
        let mut archive = Archive::new(bytes);
        let document = std::str::from_utf8(archive.file(CATALOG)?)
            .map_err(|error| Damage::catalog(format!("{error}")))?;
        let Decoded { mut catalog, host, project, assets } = decode::catalog(&value(document)?)?;
        for (sha256, size) in assets {
            let content = asset(&mut archive, sha256, size)?;
            catalog.assets.insert(sha256, Asset { content });
        }
        archive.end()?;
        let digest = check_canonical(&catalog, host.as_deref(), project.as_ref(), document)?;
        Ok(Self { catalog, digest, host, project })
    }

    /// The desired state, with sensitive values marked. A sensitive output is marked as a whole.
    pub const fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    /// The digest of the desired state.
    pub const fn digest(&self) -> Digest {
        self.digest
    }

    /// The name of the host that the bundle was compiled for, if it records one.
    pub fn host(&self) -> Option<&str> {
        self.host.as_deref()
    }

    /// The project that the bundle was compiled from, if it records one.
    pub const fn project(&self) -> Option<&Project> {
        self.project.as_ref()
    }

    /// Returns the text of `catalog.json`. Sensitive values become `"(sensitive)"` unless `reveal`
    /// is set.
    pub fn catalog_json(&self, reveal: bool) -> String {
        let state = text::state(&self.catalog, reveal);
        let state = state.expect("`read` already encoded this catalog");
        let guessed = text::guessed(&self.catalog);
        text::document(self.digest, self.host(), self.project(), &guessed, &state)
    }

    /// Like [`Self::catalog_json`], but returns a value. Preserves member order and exact numbers.
    pub fn catalog_value(&self, reveal: bool) -> Value {
        value(&self.catalog_json(reveal)).expect("an encoded catalog is valid JSON")
    }

    /// Like [`Self::catalog_value`] without `reveal`, but also hides what `mark` marks in the outputs
    /// and attributes. `mark` must only add marks.
    pub fn catalog_value_hiding(&self, mark: impl Fn(&Value) -> Value) -> Value {
        let mut catalog = self.catalog.clone();
        for output in &mut catalog.outputs {
            output.value = mark(&output.value);
        }
        for resource in &mut catalog.resources {
            resource.attributes = resource.attributes.map_values(|_, entry| mark(&entry.value));
        }
        Self {
            catalog,
            digest: self.digest,
            host: self.host.clone(),
            project: self.project.clone(),
        }
        .catalog_value(false)
    }
}

fn value(document: &str) -> Result<Value, Damage> {
    let depth = MAX_DEPTH as usize + CATALOG_DEPTH;
    let read = Reader::default().exact().with_max_depth(depth).read(document);
    read.map(|read| read.value).map_err(|error| Damage::catalog(error.to_string()))
}

fn asset(
    archive: &mut Archive<'_>,
    sha256_wanted: [u8; 32],
    size: usize,
) -> Result<Arc<[u8]>, Damage> {
    let content = archive.file(&asset_name(&sha256_wanted))?;
    let damage = |problem: &str| Damage {
        part: Part::Asset { sha256: sha256_wanted },
        problem: problem.to_owned(),
    };
    if content.len() != size {
        return Err(damage("the size does not match the catalog"));
    }
    if sha256(content) != sha256_wanted {
        return Err(damage("the content does not match the SHA-256"));
    }
    Ok(content.into())
}

/// Checks that `document` is the canonical encoding of `catalog`, and returns the digest.
fn check_canonical(
    catalog: &Catalog,
    host: Option<&str>,
    project: Option<&Project>,
    document: &str,
) -> Result<Digest, Damage> {
    let state = text::state(catalog, true)
        .map_err(|error| Damage::catalog(format!("{} has an invalid value", error.subject())))?;
    let digest = text::digest(&state);
    if text::document(digest, host, project, &text::guessed(catalog), &state) == document {
        return Ok(digest);
    }
    if document.ends_with(&state) {
        return Err(Damage::catalog("the content does not match the digest"));
    }
    Err(Damage::catalog("the JSON is not in canonical form"))
}
