//! Warns of changes whose effect is probably not the intended one.

use strata_codec::Limits;
use strata_codec::yaml::{Flavor, read};
use strata_diagnostics::{Diagnostic, Severity, SourceFile};
use strata_syntax::parse_traversal_abs;

use super::change::{Kind, NewValue};
use super::outline::{Form, Outline};

/// The names that a reference in Terraform can start with, besides the types of resources.
const ROOTS: [&str; 9] =
    ["var", "local", "data", "module", "each", "count", "self", "path", "terraform"];

impl Outline {
    /// Warns if Puppet does not get the value of a node. Most other readers of YAML do.
    pub(super) fn overridden(&self, id: usize) -> Option<Diagnostic> {
        let entry = self.overridden_around(id)?;
        let warning = self
            .error("edit-overridden", entry, "for Puppet, a later `<<` replaces this key")
            .hint("move the `<<` above it, so that all readers of YAML agree");
        Some(Diagnostic { severity: Severity::Warning, ..warning })
    }

    /// Warns if a new value has something like the version `1.30`, which as a number is `1.3`.
    pub(super) fn lost_zero(&self, id: usize, value: &NewValue) -> Option<Diagnostic> {
        let is_number = |word: &str| word.parse::<f64>().is_ok();
        let is_version = |word: &str| {
            word.split_once('.').is_some_and(|(_, rest)| rest.len() > 1 && rest.ends_with('0'))
                && is_number(word)
        };
        let has_version = value.kind == Kind::Source
            && !value.text.contains(['"', '\''])
            && value
                .text
                .split([',', '[', ']', '{', '}', ':', '=', '\n'])
                .map(str::trim)
                .any(is_version);
        if !has_version || is_number(&self.text()[self.nodes[id].value.clone()]) {
            return None;
        }
        let warning = self
            .error("edit-type", id, "the new value has a number whose last zero will be lost")
            .hint("if it is a version, quote it or add `--string`");
        Some(Diagnostic { severity: Severity::Warning, ..warning })
    }

    /// Warns if a string is replaced with something that was probably meant as a string too.
    pub(super) fn surprise(&self, id: usize, value: &NewValue) -> Option<Diagnostic> {
        let node = &self.nodes[id];
        let old = &self.text()[node.value.clone()];
        let new = value.text.trim();
        let kind = match &node.form {
            _ if value.kind != Kind::Source => None,
            Form::Opaque if self.tree.is_some() && old.starts_with('"') => unintended_in_hcl(new),
            // `yes` and `0644` are strings only in YAML 1.2.
            Form::Scalar(scalar) if scalar.as_str().is_some() && other_kind(old).is_none() => {
                other_kind(new)
            }
            _ => None,
        };
        let warning = self
            .error("edit-type", id, format!("a string becomes {}", kind?))
            .hint("if the new value is a string too, add `--string`");
        Some(Diagnostic { severity: Severity::Warning, ..warning })
    }
}

/// Recognizes `t3.micro`, which is a reference, and `1.30`, which Terraform turns into `"1.3"`.
fn unintended_in_hcl(new: &str) -> Option<String> {
    let is_arithmetic = |c: char| c.is_ascii_digit() || "+-./eE".contains(c);
    if new.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit())
        && new.chars().all(is_arithmetic)
    {
        return Some("a number".to_owned());
    }
    let root =
        new.split(['.', '[']).next().filter(|_| parse_traversal_abs(new).errors().is_empty())?;
    // The type of a resource has a `_`.
    let is_meant = ROOTS.contains(&root)
        || matches!(new, "true" | "false" | "null")
        || root.contains('_') && root != new;
    (!is_meant).then(|| "a reference".to_owned())
}

/// Says what a line of YAML is if not a string, in either version. Nulls and collections in brackets
/// are written on purpose.
fn other_kind(text: &str) -> Option<String> {
    if text.contains('\n') || text.starts_with(['[', '{']) {
        return None;
    }
    [Flavor::Core, Flavor::Psych].into_iter().find_map(|flavor| {
        let value = read(&SourceFile::new("value", text), flavor, &Limits::default()).ok()?.value;
        (value.as_str().is_none() && !value.is_null()).then(|| value.kind_phrase())
    })
}
