//! The text of `--explain`.

use std::io;

use strata_diagnostics::SourceMap;
use strata_hiera::{Detail, Explanation, LookupKey, TextOptions};
use strata_site::{AnyFleet, HostId};
use strata_value::{Marks, Origin, Value};

use crate::global::Global;
use crate::output::brief::width;

/// Explains the values of one host.
pub(super) struct Explainer<'e> {
    /// It knows the kind of site, and which of the values that lost are secrets.
    pub fleet: Option<&'e dyn AnyFleet>,
    pub host: HostId,
    pub key: &'e LookupKey,
    pub sources: &'e SourceMap,
    pub global: Global,
}

impl Explainer<'_> {
    pub(super) fn text(&self, explanation: &Explanation, detail: Detail) -> String {
        let written = |origin| self.written(explanation, origin);
        let options = TextOptions {
            terms: self.fleet.map_or_default(<dyn AnyFleet>::terms),
            detail,
            is_full: self.global.verbose,
            color: self.global.colors(&io::stdout()),
            is_for_terminal: crate::terminal::columns().is_some(),
            width: width(),
            written: Some(&written),
        };
        explanation.text_with(&options, self.sources)
    }

    /// Returns what one level has for the key.
    fn written(&self, explanation: &Explanation, origin: Origin) -> Option<Value> {
        let fleet = self.fleet?;
        let root = fleet.own_key(self.key).root().to_string();
        let (_, whole) = fleet.written(self.host, &root, origin)?;
        let part = fleet.part_of(&whole?, self.key)?;
        // A value that loses against a secret is often a real password too, although it is not encrypted.
        let answer = explanation.result.as_ref().ok()?.as_ref()?;
        Some(if answer.value.contains_marks() { part.marked(Marks::SENSITIVE) } else { part })
    }
}
