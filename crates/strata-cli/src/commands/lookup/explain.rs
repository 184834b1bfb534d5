//! The text of `--explain`.

use std::io;

use strata_diagnostics::SourceMap;
use strata_hiera::{Detail, Explanation, LookupKey, TextOptions};
use strata_site::{AnyFleet, HostId};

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
        let written = |origin| self.fleet?.written_part(self.host, self.key, origin, explanation);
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
}
