//! Answers a lookup: the value of a variable for one host, and what is not known about it.
//!
//! A *scope* is one play, or one use of a role in a play. A host may have another value in each. A *flaw* is a part of a
//! value that Strata does not know, such as `{{ ansible_hostname }}` without facts, or for which Ansible fails.
//!
//! An unknown string stays as it is written. If the scopes of a host disagree, the value is a map from their
//! names to their values. Both come with a [`Doubt`], so that no command takes them for the real value.

use strata_ansible::{Answer, Flaw, ScopeId, Values};
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, shell};
use strata_lookup::{Dialect, LookupKey};
use strata_site::layers::Found;
use strata_site::model::{Cause, Doubt, State, Variant};
use strata_value::{Key, Map, Value};

use super::AnsibleForm;

/// The result that some scopes of a host have for a key, such as `users.0.name`.
struct Part {
    /// `None` if the variable has nothing at the path of the key.
    value: Option<Value>,
    flaws: Vec<Flaw>,
    scopes: Vec<ScopeId>,
}

impl AnsibleForm {
    /// Looks up a key among the `values` of a host. It fails if Ansible would.
    pub(super) fn find_in(&self, values: &Values, key: &LookupKey) -> Result<Found, Diagnostics> {
        // Decrypting is slow, so it waits until a lookup needs a value of Vault.
        let mut parts = if self.project.is_sealed(values, key.root()) {
            parts_at(&self.project.decrypted(values, &[key.root()]), key)
        } else {
            parts_at(values, key)
        };
        let mut found = Found::default();
        for flaw in parts.iter().flat_map(|part| &part.flaws) {
            if flaw.is_error {
                return Err(error_of(flaw, key.root()).into());
            }
            found.doubts.push(doubt_of(flaw, key));
        }
        // A value that is unknown anyway needs no second reason.
        if found.doubts.is_empty()
            && let Some(file) = self.project.file_that_may_replace(values, key.root())
        {
            found.doubts.push(doubt_of_file(file, key));
        }
        if parts.len() > 1 {
            found.doubts.insert(0, self.doubt_of_scopes(&parts, key));
            let entry = |part: &Part| Some((Key::new(&self.label(part)), part.value.clone()?));
            found.value = Some(Value::map(parts.iter().filter_map(entry).collect::<Map>()));
        } else if let Some(only) = parts.pop() {
            found.value = only.value;
        } else if let Some(magic) = self.project.magic(values, &key.root().to_string()) {
            found.value = key.dig(&magic, Dialect::Hiera).ok().flatten();
        } else if let Some(flaw) = self.project.unseen_definition(values, key.root()) {
            found.doubts.push(doubt_of(&flaw, key));
        }
        Ok(found)
    }

    fn doubt_of_scopes(&self, parts: &[Part], key: &LookupKey) -> Doubt {
        let message = format!("`{}` differs between the plays and roles of the host", key.as_str());
        let mut error = Diagnostic::error(Doubt::AMBIGUOUS, message);
        for part in parts.iter().filter(|part| part.value.is_none()) {
            error = error.note(format!("it has nothing at that path for {}", self.label(part)));
        }
        let hint = "choose one with `--role NAME` or `--play FILE[:LINE]`";
        let cause = Cause::Scopes(parts.iter().map(|part| self.variant(part)).collect());
        Doubt { cause, ..Doubt::of_run(Doubt::OF_SCOPE.to_owned(), error.hint(hint)) }
    }

    /// Describes a part with the names of all its scopes.
    fn variant(&self, part: &Part) -> Variant {
        let mut scopes: Vec<_> =
            part.scopes.iter().map(|scope| self.project.describe(*scope, true)).collect();
        if scopes.is_empty() {
            scopes.push(self.label(part));
        }
        Variant { scopes, state: part.value.clone().map_or(State::Missing, State::Value) }
    }

    /// Names the first scope of a part, and counts the others.
    fn label(&self, part: &Part) -> String {
        let Some((first, others)) = part.scopes.split_first() else {
            return "inventory".to_owned();
        };
        let name = self.project.describe(*first, true);
        if others.is_empty() { name } else { format!("{name}, and {} more", others.len()) }
    }
}

/// Lists the different results at a path. Scopes that differ only elsewhere in the variable share one.
fn parts_at(values: &Values, key: &LookupKey) -> Vec<Part> {
    let mut parts: Vec<Part> = Vec::new();
    for variant in values.variants(key.root()) {
        let part = part_of(variant.answer, variant.scopes, key);
        let is_alike = |other: &&mut Part| {
            other.value == part.value && other.flaws.is_empty() && part.flaws.is_empty()
        };
        match parts.iter_mut().find(is_alike) {
            Some(other) => other.scopes.extend(part.scopes),
            None => parts.push(part),
        }
    }
    parts
}

/// Follows the path of a key into a variable.
///
/// If the path leads into an unknown string, the result is the whole variable as it is written.
fn part_of(answer: Answer, scopes: Vec<ScopeId>, key: &LookupKey) -> Part {
    let Answer { value: whole, mut flaws, .. } = answer;
    let Some(value) = key.dig(&whole, Dialect::Hiera).ok().flatten() else {
        return Part { value: if flaws.is_empty() { None } else { Some(whole) }, flaws, scopes };
    };
    // Keep the flaws of the whole variable, and of the strings inside the part. Those are recognized by their origins.
    flaws.retain(|flaw| {
        let Some(written) = flaw.path.get(&whole) else { return true };
        let is_written = |leaf: &Value| leaf.origin() == written.origin() && leaf == written;
        flaw.path.is_empty() || value.leaves().any(|(_, leaf)| is_written(leaf))
    });
    Part { value: Some(value), flaws, scopes }
}

fn doubt_of(flaw: &Flaw, key: &LookupKey) -> Doubt {
    let message = format!("`{}` is unknown: {}", key.as_str(), flaw.reason);
    let error = Diagnostic::error(Doubt::UNKNOWN, message).at(span(flaw.origin), "").hide_source();
    Doubt::of_run(flaw.cause.clone(), error)
}

fn doubt_of_file(file: &str, key: &LookupKey) -> Doubt {
    let message = format!("`{file}` may change `{}`, and Strata cannot read it", key.as_str());
    let hint = format!(
        "pass `--vault-password-file` for a file of Vault, or `--assume-missing {}` to treat it as empty",
        shell::word(file)
    );
    Doubt::of_run(file.to_owned(), Diagnostic::error(Doubt::UNKNOWN, message).hint(hint))
}

pub(crate) fn error_of(flaw: &Flaw, key: Key) -> Diagnostic {
    let error = Diagnostic::error("ansible-jinja", flaw.reason.clone());
    error.at(span(flaw.origin), "").path(key.to_string()).hide_source()
}
