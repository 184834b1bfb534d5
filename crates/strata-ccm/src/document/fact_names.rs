//! Finds misspelled facts in `hierarchy.order` and in `control`, where CCM takes them for missing ones.
//!
//! A fact that only some hosts have is fine, so a missing fact needs a sign that it is misspelled:
//!
//! | the host lacks | sign |
//! | --- | --- |
//! | `host.info.distro` | the built-in family never has that name |
//! | `rolle` | the host has `role`, and the expression has no default |
//! | `rack` | none, so it is not reported |

use strata_diagnostics::{Code, Diagnostic, Diagnostics, did_you_mean, is_near_miss, one_line};
use strata_expr::{FieldReads, FieldSource};
use strata_value::{Key, Map, Value};

use crate::message::Locator;

/// `docs/messages/documents.md` explains it.
const MISSPELLED: Code = "document-fact";

/// The names that an expression may have meant.
#[derive(Clone, Copy)]
pub struct FactNames<'f> {
    /// The facts of the host.
    pub present: &'f Map,
    /// All names that the built-in families can have, as nested maps.
    pub built_in: &'f Map,
}

/// A string with expressions, and what they read from the facts or the data.
pub(crate) struct Use<'d> {
    pub(crate) written: &'d Value,
    pub(crate) reads: FieldReads,
}

/// Returns the ways to name a fact: `Facts.role` and `lookup('facts.role')`.
pub(crate) fn source() -> FieldSource {
    FieldSource { variable: Key::new("Facts"), lookup_prefix: Some("facts.") }
}

impl FactNames<'_> {
    /// Returns an error for each misspelled fact. A test for a fact in one of the strings makes it optional in all.
    pub(crate) fn check(&self, uses: &[Use<'_>], locator: &Locator) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for Use { written, reads } in uses {
            let required = reads.required.iter().map(|read| (read, false));
            let tested = reads.tested.iter().map(|read| (read, true));
            let mut reported = Vec::new();
            for (read, has_default) in required.chain(tested) {
                let Some(depth) = first_missing(self.present, &read.path) else { continue };
                let missing = &read.path[..=depth];
                let is_optional =
                    has_default || uses.iter().any(|used| used.reads.tests_for(missing));
                let mut error = self.unknown_to_family(&read.path, is_optional);
                if error.is_none() && !is_optional {
                    error = self.near_miss(&read.path, depth);
                }
                if let Some(error) = error
                    && !reported.contains(&missing)
                {
                    reported.push(missing);
                    let text = written.as_str().unwrap_or_default();
                    errors.push(error.at(locator.within(written.origin(), text, &read.range), ""));
                }
            }
        }
        errors
    }

    /// Reports a path into a built-in family that the family never has.
    fn unknown_to_family(&self, path: &[Key], is_optional: bool) -> Option<Diagnostic> {
        let depth = first_missing(self.built_in, path).filter(|depth| *depth > 0)?;
        let (parent, name) = (&path[..depth], path[depth]);
        let known = map_at(self.built_in, parent)?;
        // A facts file has added names of its own here, and may add more on other hosts.
        let mut present = map_at(self.present, parent).into_iter().flatten();
        if present.any(|entry| known.get(entry.key).is_none()) {
            return None;
        }
        let meant = match did_you_mean(name.as_str()?, names(known)) {
            Some(close) => Some(format!("{}.{close}", dotted(parent))),
            None => find_below(self.built_in.get(path[0])?, name)
                .map(|rest| format!("{}.{rest}", path[0])),
        };
        let hint = match meant {
            Some(meant) => format!("did you mean `{meant}`?"),
            // A fact such as `network.zone` may come from a file that this host lacks.
            None if depth == 1 && is_optional => return None,
            None if depth == 1 => {
                "if only some hosts have it in a facts file, give it a default".to_owned()
            }
            None => format!("`strata facts {}` lists the names", dotted(parent)),
        };
        let message = format!("there is no built-in fact `{}`", dotted(&path[..=depth]));
        Some(Diagnostic::error(MISSPELLED, message).hint(hint))
    }

    /// Reports a path that leads to a fact once the key at `depth` is corrected.
    fn near_miss(&self, path: &[Key], depth: usize) -> Option<Diagnostic> {
        let name = path[depth].as_str()?;
        // A command may not have gathered the built-in facts, but the host has them.
        for facts in [self.present, self.built_in] {
            for entry in map_at(facts, &path[..depth]).into_iter().flatten() {
                if !entry.key.as_str().is_some_and(|known| is_near_miss(name, known)) {
                    continue;
                }
                // Nobody means a whole family, so `gpu` is not a misspelled `cpu`.
                let is_family = path.len() == 1
                    && entry.value.as_map().is_some()
                    && self.built_in.get(entry.key).is_some();
                let mut meant = path.to_vec();
                meant[depth] = entry.key;
                if !is_family && first_missing(facts, &meant).is_none() {
                    let message = format!("the host has no fact `{}`", dotted(path));
                    let error = Diagnostic::error(MISSPELLED, message).note(
                        "a fact with such a similar name is optional only if it has a default",
                    );
                    return Some(error.hint(format!("did you mean `{}`?", dotted(&meant))));
                }
            }
        }
        None
    }
}

/// Returns the position of the first key that the facts lack.
///
/// It follows the path through maps only. A query of a list that is there may well find nothing.
pub(super) fn first_missing(facts: &Map, path: &[Key]) -> Option<usize> {
    let mut map = facts;
    for (depth, key) in path.iter().enumerate() {
        match map.get(*key) {
            Some(member) => map = member.as_map()?,
            None => return Some(depth),
        }
    }
    None
}

pub(super) fn dotted(path: &[Key]) -> String {
    let names: Vec<String> = path.iter().map(Key::to_string).collect();
    one_line(&names.join("."))
}

fn map_at<'m>(facts: &'m Map, path: &[Key]) -> Option<&'m Map> {
    path.iter().try_fold(facts, |map, key| map.get(*key)?.as_map())
}

fn names(map: &Map) -> impl Iterator<Item = &str> {
    map.iter().filter_map(|entry| entry.key.as_str())
}

/// Returns the path to a key at any depth, such as `info.os` for `os` in the family `host`.
fn find_below(value: &Value, name: Key) -> Option<String> {
    let map = value.as_map()?;
    if map.get(name).is_some() {
        return Some(name.to_string());
    }
    map.iter().find_map(|entry| Some(format!("{}.{}", entry.key, find_below(&entry.value, name)?)))
}
