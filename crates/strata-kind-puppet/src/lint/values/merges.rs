//! `merge-conflict`: merges that fail or drop data.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Span};
use strata_merge::Decision;
use strata_site::lint::Rule;
use strata_value::{Kind, Path, Value};

use super::Trial;

impl Trial<'_> {
    /// Reports a decision in which a value replaces one of another type, as a string does a list.
    pub(super) fn dropped(&self, path: &Path, decision: Decision) -> Option<Diagnostic> {
        let Decision::Replaced { kept, lost } = decision else { return None };
        let (kept_at, kept) = self.part(kept)?;
        let (lost_at, lost) = self.part(lost)?;
        // Inside a map, `false` is the usual way to switch a part off.
        let is_switched_off = !path.is_empty() && kept.as_bool() == Some(false);
        if is_switched_off || is_placeholder(lost) {
            return None;
        }
        let message = format!(
            "{} replaces {} in `{}` instead of merging with it",
            kept.kind_phrase(),
            lost.kind_phrase(),
            self.key
        );
        let finding = Rule::MergeConflict
            .finding(message)
            .at(kept_at, "")
            .label(lost_at, "this is dropped")
            .note(format!(
                "the key is merged with `{}`, which only combines two maps or two lists",
                self.strategy.name()
            ))
            .hint("use the same type on both levels");
        Some(finding)
    }

    /// Reports a merge that fails at a value, with a label at a value in another file.
    pub(super) fn cannot_merge(&self, error: Diagnostic, at: Span) -> Diagnostic {
        let file = self.site.sources().file_at(at.start).map(|file| file.base());
        let mut others = self.definitions().filter(|other| Some(other.file.text.base()) != file);
        let other = others.next().map_or_default(|other| span(other.entry.key_origin));
        let finding = Rule::MergeConflict.adopt(error).at(at, "").label(other, "merged with this");
        finding.note(format!("Puppet fails to look up `{}`", self.key))
    }
}

/// Whether a value holds no data, so that nothing is lost with it.
fn is_placeholder(value: &Value) -> bool {
    match value.kind() {
        Kind::Null | Kind::Bool(_) => true,
        Kind::String(text) => text.is_empty(),
        Kind::List(list) => list.is_empty(),
        Kind::Map(map) => map.is_empty(),
        _ => false,
    }
}
