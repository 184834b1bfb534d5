//! `missing-reference`. A finding belongs to the key that has the token, not to keys that refer to it.

use strata_diagnostics::Diagnostic;
use strata_hiera::index::Use;
use strata_hiera::{LookupKey, Reference};

use super::Trial;
use crate::lint::{Rule, location, span};

impl Trial<'_> {
    pub(super) fn missing(&self, reference: &Reference) -> Option<Diagnostic> {
        if reference.found_at.is_some() || self.site.lacks_module_of(&reference.key) {
            return None;
        }
        let token = self.tokens().find(|token| {
            token.origin == reference.asked_at && token.name.as_str() == reference.key
        })?;
        let message = format!("`{}` refers to `{}`, which is not found", self.key, reference.key);
        Some(
            Rule::MissingReference
                .finding(message)
                .at(token.span, "this expands to nothing")
                .hint(self.advice(&token.name)),
        )
    }

    fn advice(&self, wanted: &LookupKey) -> String {
        let root = self.site.key(wanted.root());
        let name = root.name.as_str();
        if let Some(elsewhere) =
            root.values.iter().rev().find_map(|link| self.site.definition(*link))
        {
            let file = elsewhere.file.text.name();
            return match wanted.segments() {
                [] => format!(
                    "it is set for other hosts in `{file}`; give it a default in the lowest level"
                ),
                _ => format!("correct the path, or add it to `{name}`, as in `{file}`"),
            };
        }
        if self.site.code.parameter(name).is_some() {
            return "set it in the data; tokens do not see the defaults of class parameters"
                .to_owned();
        }
        match self.site.similar_key(name).filter(|close| *close != self.key) {
            Some(close) => format!("did you mean `{close}`?"),
            None => "correct the name, or set the key".to_owned(),
        }
    }

    /// Reports a loop once, at the key in it whose name comes first.
    pub(super) fn in_loop(&self, mut error: Diagnostic) -> Option<Diagnostic> {
        let referrer = |at| {
            self.inputs
                .referrers
                .iter()
                .find(|written| written.tokens.keys.iter().any(|token| span(token.origin) == at))
        };
        let last = referrer(location(&error))?;
        if error.labels.is_empty() && last.entry.key.as_str() != Some(self.key) {
            // The chain is too long rather than a loop.
            return Some(Rule::MissingReference.adopt(error).at(self.top(), ""));
        }
        let mut steps: Vec<_> = error.labels.drain(..).chain(error.primary.take()).collect();
        let keys = steps.iter().filter_map(|step| referrer(step.span)?.entry.key.as_str());
        let (own, first) = keys.enumerate().min_by_key(|(_, key)| *key)?;
        let comes_back =
            last.tokens.keys.iter().any(|token| token.name.root().as_str() == Some(self.key))
                || self
                    .tokens()
                    .any(|token| steps[1..].iter().any(|step| step.span == span(token.origin)));
        (first == self.key && comes_back).then(|| Diagnostic {
            message: format!("`{}` refers to itself", self.key),
            primary: Some(steps.remove(own)),
            labels: steps,
            ..Rule::MissingReference.adopt(error)
        })
    }

    /// Reports a dotted key or variable that leads into a scalar.
    pub(super) fn bad_segment(&self, error: Diagnostic) -> Option<Diagnostic> {
        let at = location(&error);
        if self
            .definitions()
            .any(|written| written.tokens.variables.iter().any(|token| token.span == at))
        {
            return (!self.site.is_secret(self.key.into())).then(|| Rule::Syntax.adopt(error));
        }
        let host = self.cohort.hosts[0];
        let view = self.cohort.view(host, Some(self.chain));
        let fails = |key: &LookupKey| {
            matches!(
                self.site.tree.resolve(key, None, &self.site.hosts[host], &view).outcome,
                crate::Outcome::Failed(_)
            )
        };
        let token = self
            .tokens()
            .find(|token| fails(&token.name) && !fails(&self.site.key(token.name.root()).name))?;
        Some(
            Rule::MissingReference
                .adopt(error)
                .at(token.span, "")
                .label(at, "the value is set here"),
        )
    }

    fn tokens(&self) -> impl Iterator<Item = &Use<LookupKey>> {
        self.definitions().flat_map(|definition| &definition.tokens.keys)
    }
}
