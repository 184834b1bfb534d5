//! Checks the resources of a catalog without a host, for `validate`, `compile`, `publish`, `deploy` and `lint`.

use std::collections::{HashMap, HashSet};

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_manifest::{Catalog, Configuration, InstanceKey, Resource};
use strata_value::Key;

use super::{Loader, in_pieces};
use crate::schema::TYPES;
use crate::source::relations::Relations;
use crate::source::resource::unknown_type;

/// No contradiction depends on these properties. If another one is unknown, so are the resource's claims.
const PAYLOAD: [&str; 7] =
    ["command", "content", "environment", "headers", "line", "password", "username"];

/// The errors that a run would find in a catalog before it looks at its host, with their locations.
///
/// An unknown value causes no error. No message quotes a source line, because that may hold a secret.
#[non_exhaustive]
pub struct CatalogCheck<'c> {
    loader: Loader<'c>,
    configuration: &'c Configuration,
    /// The index of each invalid resource, with errors that only tell one from another.
    ///
    /// Suggestions cost more than compiling the host, so only the errors that are shown get them.
    pub(super) invalid: Vec<(usize, Diagnostics)>,
    pub(super) conflicts: Vec<Diagnostic>,
    pub(super) overlaps: Vec<Diagnostic>,
}

impl<'c> CatalogCheck<'c> {
    /// Checks a catalog that `configuration` gave.
    pub fn new(catalog: &'c Catalog, configuration: &'c Configuration) -> Self {
        let locate = |resource: &Resource| configuration.locate(resource).unwrap_or(Span::NONE);
        let loader = Loader::new(catalog);
        let mut valid = Vec::new();
        let mut invalid = Vec::new();
        for (at, declared) in catalog.resources.iter().enumerate() {
            match loader.read(at, locate(declared), true) {
                Some(Ok(_)) if has_unknown_claims(declared) => {}
                Some(Ok(mut resource)) => {
                    // Their indices would be wrong without the invalid ones, and order does not matter here.
                    resource.requires.clear();
                    resource.subscribes.clear();
                    valid.push(resource);
                }
                Some(Err(brief)) => invalid.push((at, brief)),
                None => {
                    let brief = Diagnostic::error("resource-type", declared.ty.to_string());
                    invalid.push((at, brief.at(locate(declared), "").into()));
                }
            }
        }
        let (list, _) = in_pieces(valid);
        let mut conflicts = Vec::new();
        for contradiction in Relations::of(&list).contradictions() {
            conflicts.push(contradiction.diagnostic(&list));
        }
        #[cfg(unix)]
        conflicts.extend(crate::source::resource::not_admitted(&list));
        let overlaps = overlaps(catalog, locate).collect();
        Self { loader, configuration, invalid, conflicts, overlaps }
    }

    /// Lists the errors for which every host refuses the catalog.
    pub fn refusals(&self) -> Diagnostics {
        let of_resources = self.invalid.iter().flat_map(|(at, _)| self.errors_of(*at));
        once_per_block(of_resources.chain(self.conflicts.iter().cloned()))
    }

    /// Lists the warnings about resources that manage the same thing. A run accepts those.
    pub fn overlaps(&self) -> Diagnostics {
        once_per_block(self.overlaps.iter().cloned())
    }

    /// Returns the full errors of an invalid resource.
    pub(super) fn errors_of(&self, at: usize) -> Diagnostics {
        let declared = &self.loader.catalog.resources[at];
        let span = self.configuration.locate(declared).unwrap_or(Span::NONE);
        if let Some(read) = self.loader.read(at, span, false) {
            return read.err().unwrap_or_default();
        }
        let error = unknown_type(&declared.ty.to_string(), &TYPES.map(|(name, _)| name));
        error.at(span, "").path(&*declared.id).into()
    }
}

fn has_unknown_claims(resource: &Resource) -> bool {
    let mut unknown = resource.attributes.iter().filter(|entry| entry.value.contains_unknown());
    unknown.any(|entry| !PAYLOAD.contains(&entry.key.as_str().unwrap_or_default()))
}

/// The instances of a block tend to repeat its errors.
fn once_per_block(all: impl Iterator<Item = Diagnostic>) -> Diagnostics {
    let mut seen = HashSet::new();
    let mut kept = Diagnostics::new();
    for found in all {
        if seen.insert((found.primary.as_ref().map(|label| label.span), found.message.clone())) {
            kept.push(found.hide_source());
        }
    }
    kept
}

fn is_known(resource: &Resource) -> bool {
    !resource.attributes.iter().any(|entry| entry.value.contains_unknown())
}

/// A run accepts these, but they are rarely intended.
fn overlaps(
    catalog: &Catalog,
    locate: impl Fn(&Resource) -> Span,
) -> impl Iterator<Item = Diagnostic> {
    let [name, path] = ["name", "path"].map(Key::new);
    let mut paths = HashMap::new();
    catalog.resources.iter().filter_map(move |resource| {
        let warning = |message| {
            Diagnostic::warning("resource-value", message)
                .at(locate(resource), "")
                .path(&*resource.id)
        };
        match resource.ty.as_str()? {
            "group" | "package" | "service" | "user" => {
                // A `count` of 0 or 1 is only a condition.
                resource.key.filter(|key| *key != InstanceKey::Index(0))?;
                resource.attributes.get(name).is_none().then(|| {
                    warning("all instances use the label as their name")
                        .hint("set `name`, for example to `each.key`")
                })
            }
            "archive" | "directory" | "file" | "symlink" => {
                let other = paths.insert(resource.attributes.get(path)?.as_str()?, resource)?;
                let differs = is_known(resource)
                    && is_known(other)
                    && other.attributes != resource.attributes;
                (other.ty != resource.ty || differs).then(|| {
                    warning("two resources manage this path differently")
                        .label(locate(other), "the other resource")
                        .hint("merge them, or each run may change the path back and forth")
                })
            }
            _ => None,
        }
    })
}
