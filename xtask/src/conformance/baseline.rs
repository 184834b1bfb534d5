//! Reads `conformance.toml`: the required pass counts and the known differences.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use super::Suite;

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Baseline {
    /// The required pass rate of each suite.
    #[serde(default)]
    suite: BTreeMap<String, Figure>,
    /// Cases in which Strata is known to differ.
    #[serde(default)]
    difference: Vec<Difference>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Figure {
    passed: usize,
    total: usize,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Difference {
    suite: String,
    case: String,
    reason: String,
}

impl Baseline {
    pub(super) fn read(path: &Path) -> Result<Self, String> {
        let text = fs::read_to_string(path).map_err(|e| format!("{}: {e}", path.display()))?;
        toml::from_str(&text).map_err(|e| format!("{}: {e}", path.display()))
    }

    /// Returns the reason for a known difference.
    pub(super) fn reason(&self, suite: &str, case: &str) -> Option<&str> {
        let found = self.difference.iter().find(|d| d.suite == suite && d.case == case);
        found.map(|difference| difference.reason.as_str())
    }

    /// Returns a message if the suite is below its baseline. Comparing rates instead of counts lets
    /// the baseline apply to another set of vectors.
    pub(super) fn below(&self, suite: &Suite) -> Option<String> {
        let Some(figure) = self.suite.get(&suite.name) else {
            return Some("conformance.toml has no baseline for this suite".to_owned());
        };
        let passed = suite.total - suite.failures.len();
        let enough = if suite.left_out.is_empty() {
            passed * figure.total >= figure.passed * suite.total
        } else {
            // In a part of the suite, the same known differences give a lower rate.
            suite.failures.len() <= figure.total - figure.passed
        };
        (!enough).then(|| format!("below the baseline of {}/{}", figure.passed, figure.total))
    }
}
