//! Makes the fixes of a Hiera tree in memory, in [rounds](strata_repository::lint::fix).

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::lint::Fixes;
use strata_repository::lint::fix::{Drafts, in_rounds};
use strata_repository::lint::mentions::Mentions;
use strata_repository::real;
use strata_site::lint::{Change, Rule};

use super::environments::files_of;
use super::{Checked, Linter};
use crate::Site;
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
    let mentions = mentions(linter, &checked.site, &version);
    let changes_of =
        |checked: &Checked| crate::lint::changes(&checked.site, &checked.report.findings);
    let check_after = |changes: &[Change]| {
        // Only the changed files are parsed again.
        let paths: BTreeSet<_> = changes.iter().map(|change| real(&change.path)).collect();
        version.store = Arc::new(version.store.without(|path| paths.contains(&real(path))));
        linter.check(&version)
    };
    let fixes = in_rounds(&drafts, &mut checked, mentions, changes_of, check_after)?;
    Ok((Fixes { with_duplicates, ..fixes }, checked))
}

/// Prepares the search for other readers of a key. It skips the data of all environments, Puppet code and third-party modules.
///
/// Templates are searched, because a script that one of them makes can read the data too.
fn mentions<'l>(linter: &'l Linter<'_>, site: &Site, version: &Version) -> Mentions<'l> {
    let mut data = files_of(site);
    for (name, _) in &linter.others {
        let setup = linter.site.setup.in_environment(Some(name));
        // An environment that does not open is searched like any other files.
        if let Ok(other) = linter.open(&setup, &[], version) {
            data.extend(files_of(&other));
        }
    }
    let modules = crate::module_directories(&site.tree).into_values();
    let third_party: Vec<_> =
        modules.filter(|path| site.code.is_external(path)).map(real).collect();
    let is_own = |path: &Path| {
        data.contains(path)
            || path.ends_with("hiera.yaml")
            || path.extension().is_some_and(|extension| extension == "pp")
            || third_party.iter().any(|module| path.starts_with(module))
    };
    Mentions::new(&linter.site, &linter.repository, &is_own)
}
