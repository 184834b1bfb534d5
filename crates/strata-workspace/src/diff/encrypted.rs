//! Checks each changed file of `sops`, whether or not a site reads it. A damaged one fails whoever decrypts it.

use std::cell::LazyCell;
use std::path::Path;

use strata_diagnostics::SourceMap;
use strata_files::path::PathExt as _;
use strata_kind_settings::{new_sops_errors, read_encrypted};
use strata_repository::{DiffRequest, Sides, real};
use strata_site::diff::change::host_fails;
use strata_site::diff::ledger::from_root;
use strata_site::diff::{FileClass, Remainder, RemainderKind};

use super::Review;
use crate::Sites;

impl Sites {
    /// Adds an error for each file that the change damages, unless a host has failed for it.
    pub(super) fn check_encrypted_files(&self, review: &mut Review<'_>, request: &DiffRequest<'_>) {
        // Each site has reported revisions that do not open.
        let Ok(sides) = Sides::open(&self.selected[0], request) else { return };
        let root = Path::new(&sides.changes.root);
        let files = sides.files();
        let sources = SourceMap::default();
        let renames = LazyCell::new(|| sides.renames());
        for path in &sides.changes.changed {
            let name = from_root(path, &sides.changes).slashed().into_owned();
            if !Path::new(path).starts_with(&self.scope) || FileClass::is_among_samples(&name) {
                continue;
            }
            let Some(new) = read_encrypted(path, &name, &*files.new, &sources) else { continue };
            let old = read_encrypted(path, &name, &*files.old, &sources).or_else(|| {
                let (earlier, _) = renames.iter().find(|(_, new)| **new == name)?;
                read_encrypted(&root.join(earlier).slashed(), earlier, &*files.old, &sources)
            });
            let errors = new_sops_errors(old.as_deref(), &new);
            if !errors.is_empty()
                && !review.has_error_in(Path::new(path))
                && let Some((site, first)) = review.diffs.first_mut()
            {
                first.diff.remainders.push(Remainder {
                    kind: RemainderKind::Error,
                    subject: name,
                    readers: Vec::new(),
                    changes: errors.into_iter().map(|error| host_fails(error, &sources)).collect(),
                });
                first.hide_for(request.audience, &site.settings);
            }
        }
    }
}

impl Review<'_> {
    fn has_error_in(&self, path: &Path) -> bool {
        let groups = self.results().flat_map(|result| &result.diff.groups);
        let failing = groups.flat_map(|group| &group.changes).filter(|change| change.fails());
        let mut locations = failing.filter_map(|change| change.edit.new.error()?.location.as_ref());
        locations.any(|location| real(&location.file) == path)
    }
}
