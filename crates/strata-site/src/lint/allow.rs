//! `# strata: allow(…)` comments and `[lint.allow]`.

use strata_diagnostics::Diagnostic;

use super::Settings;
use super::overlap::Joined;
use crate::Site;

pub(super) fn apply(_site: &Site, _settings: &Settings, findings: Vec<Joined>) -> Vec<Diagnostic> {
    findings.into_iter().map(|joined| joined.finding).collect()
}
