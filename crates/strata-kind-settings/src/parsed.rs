//! [`ParsedFiles`]: lets the two revisions of a diff share the files that are equal in them.

use std::collections::BTreeMap;

use strata_diagnostics::Diagnostics;
use strata_site::layers::Layer;

use crate::Convention;
use crate::conventions::SectionsByFile;

/// The files that `table::read` has parsed. Their origins belong to one `SourceMap`, so both revisions must be read with that map.
#[derive(Default)]
pub(crate) struct ParsedFiles {
    /// The files that are one layer each, with their warnings.
    pub layers: BTreeMap<(String, Option<Convention>), (Layer, Diagnostics)>,
    pub spring: SectionsByFile,
    pub aspnet: SectionsByFile,
}

impl ParsedFiles {
    pub(crate) fn retain(&mut self, is_wanted: impl Fn(&str) -> bool) {
        self.layers.retain(|(path, _), _| is_wanted(path));
        self.spring.retain(|path, _| is_wanted(path));
        self.aspnet.retain(|path, _| is_wanted(path));
    }
}
