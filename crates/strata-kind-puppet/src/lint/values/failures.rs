//! Decides which key and which rule report a lookup that fails in a [`Trial`].
//!
//! A *trail* lists the keys that tokens have led through, up to the error, each with the place of its token.

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_hiera::index::{AnyHost, Index as _, OptionsEntry, Outcome, Section};
use strata_hiera::{Kind, Scope, code};
use strata_site::lint::{Rule, location};
use strata_site::model::HostId;
use strata_value::{Key, Origin};

use super::Trial;

/// Errors of these kinds are reported where they are written, whether or not a host gets them. So a trial skips them.
const REPORTED_ELSEWHERE: [Kind; 4] =
    [Kind::Data, Kind::LookupOptions, Kind::MergeOptions, Kind::UndefinedVariable];

impl Trial<'_> {
    /// Reports an error of the key's lookup, unless another key or rule does.
    ///
    /// If `a` refers to `b`, and `b` cannot be merged, both lookups fail. Only `b` gets the finding.
    pub(super) fn failed(
        &self,
        error: Diagnostic,
        trail: &[(Key, Origin)],
        host: Option<HostId>,
    ) -> Option<Diagnostic> {
        if REPORTED_ELSEWHERE.map(code).contains(&error.code) {
            return None;
        }
        let Some(&(target, token)) = trail.first() else { return self.own_failure(error) };
        if self.is_to_blame(target, trail.len(), host) {
            return None;
        }
        let written = self.tokens().find(|used| used.origin == token && used.name.root() == target);
        let at = written.map_or(span(token), |used| used.span);
        let cause = location(&error);
        Some(Rule::MissingReference.adopt(error).at(at, "").label(cause, "the lookup fails here"))
    }

    /// Whether the lookup of another key fails too, and is in a loop or has a trail shorter than `distance`.
    fn is_to_blame(&self, key: Key, distance: usize, host: Option<HostId>) -> bool {
        let view = self.cohort.view(self.cohort.hosts[0], Some(self.chain));
        let scope = host.map_or(&AnyHost as &dyn Scope, |host| &self.site.hosts[host]);
        let own = self.site.tree.resolve(&self.site.key(key).name, None, scope, &view);
        matches!(own.outcome, Outcome::Failed(_))
            && (own.trail.len() < distance || own.trail.iter().any(|(next, _)| *next == key))
    }

    /// Reports an error that is in the key's own values or options.
    fn own_failure(&self, mut error: Diagnostic) -> Option<Diagnostic> {
        let view = self.cohort.view(self.cohort.hosts[0], Some(self.chain));
        let options = view.options(self.key.into(), Section::Main).ok().flatten();
        let at = self.locate(Origin::at(location(&error).start));
        match error.code {
            "merge-knockout-prefix" => {
                let prefix = options.and_then(knockout_prefix).map_or(at, span);
                Some(Rule::Syntax.adopt(error).at(prefix, ""))
            }
            name if name.starts_with("merge-") => Some(self.cannot_merge(error, at)),
            name if name == code(Kind::Convert) => {
                // An invalid `convert_to` is reported where it is written.
                if options?.check(&self.site.code.aliases).has_errors() {
                    return None;
                }
                let finding = Rule::TypeMismatch.adopt(error).at(at, "");
                Some(finding.hint("change the value, or its `convert_to`"))
            }
            // `undefined-fact` already reports a variable whose path leads nowhere.
            name if name == code(Kind::Dig) => None,
            // A malformed token has its own finding.
            _ if self.definitions().any(|written| !written.tokens.errors.is_empty()) => None,
            _ => {
                if self.definitions().any(|written| self.site.secrets().has_token(written.entry)) {
                    error.message = format!("the secret `{}` cannot be interpolated", self.key);
                }
                Some(Rule::Syntax.adopt(error).at(at, ""))
            }
        }
    }
}

fn knockout_prefix(options: &OptionsEntry) -> Option<Origin> {
    let merge = options.written().value.as_map()?.get("merge".into())?;
    Some(merge.as_map()?.get("knockout_prefix".into())?.origin())
}
