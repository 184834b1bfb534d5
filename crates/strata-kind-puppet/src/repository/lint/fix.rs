//! Makes the fixes of a Hiera tree in memory, in [rounds](strata_repository::lint::fix).

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::lint::Fixes;
use strata_repository::lint::fix::{Drafts, MAX_ROUNDS, withhold_refused};
use strata_repository::real;
use strata_site::lint::Rule;

use super::{Checked, Linter};
use crate::repository::Version;

/// Fixes a Hiera tree in memory until nothing changes, and returns the findings that remain.
pub(super) fn plan(linter: &Linter<'_>) -> Result<(Fixes, Checked), Diagnostics> {
    let drafts = Drafts::of(Arc::clone(&linter.site.version.files));
    let mut version = Version::of(drafts.clone());
    let mut checked = linter.check(&version)?;
    let is_shown =
        |finding: &&Diagnostic| finding.code == Rule::DuplicateKey.code() && !finding.hide_source;
    let duplicates = checked.report.findings.iter().filter(is_shown);
    let with_duplicates = duplicates.filter_map(|finding| finding.path.clone()).collect();
    let mut findings = 0;
    for _ in 0..MAX_ROUNDS {
        let changes = crate::lint::changes(&checked.site, &checked.report.findings);
        if changes.is_empty() {
            withhold_refused(&mut checked.report);
            break;
        }
        let mut paths = BTreeSet::new();
        for change in &changes {
            findings += change.fixed;
            paths.insert(real(&change.path));
            drafts.apply(change);
        }
        // Only the changed files are parsed again.
        version.store = Arc::new(version.store.without(|path| paths.contains(&real(path))));
        checked = linter.check(&version)?;
    }
    Ok((Fixes { files: drafts.changed(), findings, with_duplicates, has_hcl: false }, checked))
}
