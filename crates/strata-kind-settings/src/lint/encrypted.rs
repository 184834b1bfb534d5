//! Checks the files of `sops` that no environment reads, such as the secrets of Kubernetes.

use std::collections::BTreeSet;

use strata_diagnostics::SourceMap;
use strata_files::path::{self, PathExt as _};
use strata_repository::Listing;
use strata_site::diff::FileClass;
use strata_site::layers::LayeredFleet;
use strata_site::lint::{Report, Rule};

use crate::refusals::sops;

const FORMATS: [&str; 5] = ["env", "ini", "json", "yaml", "yml"];

/// Lists the encrypted files at and below a directory, apart from those of tests and examples.
pub(crate) fn files_in(top: &str) -> Vec<String> {
    let listing = Listing::default();
    let mut found = Vec::new();
    for (directory, names) in listing.walk(top.as_ref()).directories {
        let inside = directory.strip_prefix(top).unwrap_or(&directory);
        if FileClass::is_among_samples(&inside.slashed()) {
            continue;
        }
        for name in &names.files {
            let file = path::clean(&directory.join(name).slashed());
            if has_format(name)
                && sops::read_encrypted(&file, &file, &listing, &SourceMap::default()).is_some()
            {
                found.push(file);
            }
        }
    }
    found
}

/// Whether a name has an extension that `sops` knows. It need not be the last, as in `.env.live` and `db.yaml.enc`.
fn has_format(name: &str) -> bool {
    name.split('.').skip(1).any(|extension| FORMATS.contains(&extension))
}

/// Adds the findings of the `files` that are not layers. Returns the number that it has checked.
pub(super) fn check(files: &[String], fleet: &LayeredFleet, report: &mut Report) -> usize {
    if files.is_empty() {
        return 0;
    }
    let layers: BTreeSet<_> = fleet.by_file.keys().map(|file| fleet.files.identity(file)).collect();
    let mut checked = 0;
    for file in files {
        if !layers.contains(&fleet.files.identity(file))
            && let Some(source) = sops::read_encrypted(file, file, &*fleet.files, &fleet.sources)
        {
            checked += 1;
            for error in sops::errors_in(&source) {
                report.findings.push(Rule::DamagedSecret.adopt(error));
            }
        }
    }
    checked
}
