//! Checks that diagnostics render.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Format, SourceFile, SourceMap};

/// Rendering more diagnostics per input costs time and finds nothing new.
const SHOWN: usize = 5;

/// Renders the diagnostics for `text` and returns their count.
pub fn check(text: &Arc<str>, find: impl Fn(&SourceFile) -> Diagnostics) -> usize {
    let sources = SourceMap::default();
    let findings = find(&sources.add("any", Arc::clone(text)));
    let mut shown = Diagnostics::new();
    for (at, finding) in findings.iter().enumerate() {
        assert!(finding.primary.is_some() && finding.hint.is_some(), "{finding:?}");
        if at < SHOWN {
            shown.push(finding.clone());
        }
    }
    let mut out = String::new();
    shown.render(&sources, Format::Terminal, false, &mut out);
    shown.render(&sources, Format::Json, false, &mut out);
    findings.len()
}
