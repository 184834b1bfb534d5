//! `type-mismatch`: the result of a [`Trial`] does not fit the type of its class parameter, or that in a call.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Severity, Span};
use strata_hiera::types::{MAX_PROBLEMS, Mismatch, PathStep, Problem};
use strata_merge::Strategy;
use strata_site::lint::Rule;
use strata_value::Value;

use super::{Trial, in_entry};

impl Trial<'_> {
    /// Returns the findings, and whether they are all there are, whatever the unknown strings in the value turn out to be.
    /// With `lacks_reference`, some token found no key.
    pub(super) fn mismatches(
        &self,
        value: &Value,
        lacks_reference: bool,
    ) -> (Vec<Diagnostic>, bool) {
        let Some(super::RequiredType { ty, takes_null }) = self.required else {
            return (Vec::new(), true);
        };
        // A null is no mismatch if it selects the parameter's default, or if it may only mark a key that another file must set.
        if value.is_null() && (takes_null || !self.is_complete) {
            return (Vec::new(), true);
        }
        let verdict = self.site.code.aliases.check(&ty.text, value);
        let has_stopped = verdict.problems.len() >= MAX_PROBLEMS;
        let mut findings = Vec::new();
        for problem in verdict.problems {
            let may_be_consequence = lacks_reference && !self.is_literal(&problem);
            if !may_be_consequence && !self.may_be_cured(&problem) {
                findings.push(self.mismatch(problem, ty.span));
            }
        }
        if has_stopped && let Some(last) = findings.pop() {
            let hint =
                format!("Strata stops at {MAX_PROBLEMS} mismatches, so the value may have more");
            findings.push(last.further_hint(Some(&hint)));
        }
        (findings, !verdict.needs_content)
    }

    /// Whether a problem is in a part that depends on no other key.
    fn is_literal(&self, problem: &Problem) -> bool {
        !problem.is_incomplete
            && self.written(problem.origin).is_some()
            && self.tokens().all(|token| token.origin != problem.origin)
    }

    /// Names a part of the value. `*` replaces steps that are not written in it: they vary by host,
    /// and may reveal a fact or a secret.
    fn subject(&self, path: &[PathStep]) -> String {
        let mut parts: Vec<_> = self.definitions().map(|written| &written.entry.value).collect();
        let mut names = vec![self.key.to_owned()];
        for step in path {
            let name = match step {
                PathStep::Index(at) => {
                    let lists = parts.iter().filter_map(|part| part.as_seq());
                    parts = lists.flat_map(|list| list.iter()).collect();
                    // A merge moves the elements, so an index is shown only if the key is not merged.
                    matches!(self.strategy, Strategy::First).then(|| at.to_string())
                }
                PathStep::Entry(key) | PathStep::Key(key) => {
                    parts = parts.iter().filter_map(|part| part.as_map()?.get(*key)).collect();
                    let is_secret = self.site.secrets().is_secret_leaf(&key.to_value());
                    if parts.is_empty() || is_secret { None } else { Some(key.to_string()) }
                }
            };
            names.push(name.unwrap_or_else(|| "*".to_owned()));
        }
        names.join(".")
    }

    /// Whether merging with other files could solve a problem.
    fn may_be_cured(&self, problem: &Problem) -> bool {
        if self.is_complete || matches!(self.strategy, Strategy::First) {
            return false;
        }
        let may_knock_out =
            matches!(self.strategy, Strategy::Deep(options) if options.knockout_prefix.is_some());
        let is_marker = |text: &str| may_knock_out && !text.starts_with(char::is_alphanumeric);
        if problem.is_incomplete {
            return true;
        }
        // A lower value can replace a null, and use up a knockout.
        let Some((_, part)) = self.written(problem.origin) else { return false };
        part.is_null() || part.as_str().is_some_and(is_marker)
    }

    fn mismatch(&self, problem: Problem, declared: Span) -> Diagnostic {
        let Problem { mismatch: Mismatch { path, expected, found, hint }, origin, .. } = problem;
        let is_secret = self.site.secrets().of_key_or_member(self.key.into());
        let subject = self.subject(if is_secret { &[] } else { &path });
        let finding =
            Rule::TypeMismatch.finding(format!("`{subject}` expects {expected}, found {found}"));
        let written = self.written(origin);
        let mut finding = match written {
            // A map shares its origin with its first key, so `written` may lead to the key above the map. Use the origin itself.
            Some(_) if problem.is_incomplete || matches!(path.last(), Some(PathStep::Key(_))) => {
                finding.at(span(origin), "")
            }
            Some((at, _)) => finding.at(at, ""),
            None => {
                finding.at(self.locate(origin), "").label(span(origin), "the value comes from here")
            }
        };
        let owner = self.definitions().find(|own| in_entry(own.entry, origin).is_some());
        let owner_key = owner.map(|own| span(own.entry.key_origin));
        // A value comes before its key only if it is an anchor, which the key then uses through an alias.
        if let Some(key) = owner_key
            && key.start > span(origin).start
        {
            finding = finding.label(key, "this uses the value through a YAML alias");
        }
        finding.hint =
            hint.or_else(|| Some("change the value, or its type in the code".to_owned()));
        let text = written.and_then(|(_, part)| part.as_str());
        if !is_secret && text.is_some_and(|text| text.contains("%{")) {
            finding = finding.hint("a `%{…}` token always gives a string; check what it expands to, or use `alias` or `convert_to` for another type");
        }
        if problem.is_incomplete && self.chain.len() > 1 && matches!(self.strategy, Strategy::First)
        {
            finding = finding.note("this value replaces those of lower levels; to combine them, set `merge` in `lookup_options`");
        }
        if !problem.is_enforced {
            finding.severity = Severity::Warning;
            finding = finding
                .note("Puppet accepts the value, because it ignores ranges inside `Sensitive`");
        }
        finding.label(declared, "the type is declared here")
    }
}
