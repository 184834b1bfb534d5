//! Checks the resources of a catalog without a host, for `validate`, `compile`, `publish`, `deploy` and `lint`.

use std::collections::{HashMap, HashSet};

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_manifest::{Catalog, Configuration, IN_ARGUMENTS, InstanceKey, Resource};
use strata_value::Key;

use super::modes::ModeCheck;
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
pub struct CatalogCheck {
    refusals: Vec<Diagnostic>,
    overlaps: Vec<Diagnostic>,
}

impl CatalogCheck {
    /// Checks a catalog that `configuration` gave.
    pub fn new(catalog: &Catalog, configuration: &Configuration) -> Self {
        let locate = |resource: &Resource| configuration.locate(resource).unwrap_or(Span::NONE);
        let loader = Loader::new(catalog);
        let modes = ModeCheck::new(catalog, configuration);
        let mut valid = Vec::new();
        let mut refusals = Vec::new();
        for (at, declared) in catalog.resources.iter().enumerate() {
            for error in secret_argument(declared).into_iter().chain(modes.missing_mode(declared)) {
                refusals.push(error.at(locate(declared), ""));
            }
            match loader.read(at, locate(declared)) {
                Some(Ok(_)) if has_unknown_claims(declared) => {}
                Some(Ok(mut resource)) => {
                    // Their indices would be wrong without the invalid ones, and order does not matter here.
                    resource.requires.clear();
                    resource.subscribes.clear();
                    valid.push(resource);
                }
                Some(Err(errors)) => refusals.extend(errors),
                None => {
                    let known = TYPES.map(|(name, _)| name);
                    let error = unknown_type(&declared.ty.to_string(), &known);
                    refusals.push(error.at(locate(declared), "").path(&*declared.id));
                }
            }
        }
        let (list, _) = in_pieces(valid);
        for contradiction in Relations::of(&list).contradictions() {
            refusals.push(contradiction.diagnostic(&list));
        }
        #[cfg(unix)]
        refusals.extend(crate::source::resource::not_admitted(&list));
        let overlaps = overlaps(catalog, locate).collect();
        Self { refusals, overlaps }
    }

    /// Lists the errors for which every host refuses the catalog.
    pub fn refusals(&self) -> Diagnostics {
        once_per_block(self.refusals.iter().cloned())
    }

    /// Lists the warnings about resources that manage the same thing. A run accepts those.
    pub fn overlaps(&self) -> Diagnostics {
        once_per_block(self.overlaps.iter().cloned())
    }
}

/// Returns an error if a command of a resource has a secret in its arguments.
fn secret_argument(resource: &Resource) -> Option<Diagnostic> {
    let mut attributes = resource.attributes.iter();
    let name = attributes.find(|entry| entry.value.all_marks().contains(IN_ARGUMENTS))?.key;
    let message =
        format!("`{name}` has a secret in its arguments, where every user of the host can read it");
    let hint = "pass it in the `environment` of an `exec`, or wrap it in `nonsensitive(…)` if it is no secret";
    Some(Diagnostic::error("resource-secret", message).path(&*resource.id).hint(hint))
}

fn has_unknown_claims(resource: &Resource) -> bool {
    let mut unknown = resource.attributes.iter().filter(|entry| entry.value.contains_unknown());
    unknown.any(|entry| !PAYLOAD.contains(&entry.key.as_str().unwrap_or_default()))
}

/// The instances of a block tend to repeat its errors.
fn once_per_block(all: impl Iterator<Item = Diagnostic>) -> Diagnostics {
    let mut seen = HashSet::new();
    let is_new = |found: &Diagnostic| {
        seen.insert((found.primary.as_ref().map(|label| label.span), found.message.clone()))
    };
    all.filter(is_new).map(Diagnostic::hide_source).collect()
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
