//! `missing-reference`: a token such as `%{lookup('db::port')}` finds no key, or leads back to its own key.
//!
//! A finding belongs to the key that has the token, not to keys that refer to it.

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_hiera::index::Use;
use strata_hiera::{LookupKey, Reference};
use strata_site::lint::{Rule, did_you_mean_or};
use strata_value::{Key, Origin};

use super::Trial;

impl Trial<'_> {
    pub(super) fn missing(&self, reference: &Reference) -> Option<Diagnostic> {
        if reference.found_at.is_some() || self.site.lacks_module_of(&reference.key) {
            return None;
        }
        let token = self.tokens().find(|token| {
            token.origin == reference.asked_at && token.name.as_str() == reference.key
        })?;
        let message = format!("`{}` refers to `{}`, which is not found", self.key, reference.key);
        let finding = Rule::MissingReference.finding(message);
        Some(finding.at(token.span, "this expands to nothing").hint(self.advice(&token.name)))
    }

    fn advice(&self, wanted: &LookupKey) -> String {
        let root = self.site.key(wanted.root());
        let name = root.name.as_str();
        if let Some(elsewhere) = self.site.definitions(&root).last() {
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
        let close = self.site.similar_key(name).filter(|close| *close != self.key);
        did_you_mean_or(close, "correct the name, or set the key")
    }

    /// Reports a loop that the key is part of.
    ///
    /// All members report it at the one whose name comes first, so their findings become one. The lookup
    /// of `b` has the trail `c, a, b`. Rotated to end at `a`, that is `b, c, a`, as in the lookup of `a`.
    pub(super) fn in_loop(&self, trail: &[(Key, Origin)]) -> Option<Diagnostic> {
        let own = Key::new(self.key);
        let back_at_own = trail.iter().position(|(key, _)| *key == own)?;
        let mut steps = trail[..=back_at_own].to_vec();
        let (to_first, &(first, _)) =
            steps.iter().enumerate().min_by_key(|(_, (key, _))| key.as_str())?;
        steps.rotate_left(to_first + 1);
        let hint = match steps.len() {
            1 => {
                "move the shared part to its own key; a token looks up the whole key, from the highest level"
            }
            _ => "break the loop by removing one of these references",
        };
        let mut labels = steps.iter().map(|(key, at)| (span(*at), format!("refers to `{key}`")));
        let (at, label) = labels.next()?;
        let finding = Rule::MissingReference.finding(format!("`{first}` refers to itself"));
        let mut finding = finding.path(first.to_string()).at(at, label).hint(hint);
        for (at, label) in labels {
            finding = finding.label(at, label);
        }
        Some(finding)
    }

    /// Lists the tokens in the chain that look up a key.
    pub(super) fn tokens(&self) -> impl Iterator<Item = &Use<LookupKey>> {
        self.definitions().flat_map(|definition| &definition.tokens.keys)
    }
}
