//! The diff of a whole repository: each site compares itself, and one account names the files that none has read.

mod encrypted;
mod keys;
mod plans;

use globset::GlobMatcher;
use strata_diagnostics::Diagnostics;
use strata_repository::diff::OpenedRevisions;
use strata_repository::{DiffRequest, Select, SiteDiff};
use strata_site::diff::{Gap, Progress, Verdict};
use strata_value::written_path::WrittenPath;

use crate::{Sites, Workspace};
use keys::KeyFilter;

/// The arguments of `--key` and `--path`. Without any, a diff compares everything.
#[derive(Clone, Copy, Default)]
pub struct Keys<'k> {
    /// They match root keys.
    pub globs: &'k [GlobMatcher],
    /// They lead to single values.
    pub paths: &'k [WrittenPath],
}

/// Gets a site, its progress, and the work that compares it. It must do that work once.
pub type Observer<'o> = &'o dyn Fn(&Workspace, &Progress, &mut dyn FnMut());

/// The result of [`Sites::diff`].
#[derive(Default)]
pub struct Review<'s> {
    /// The sites that have one of the keys, each with its diff.
    pub diffs: Vec<(&'s Workspace, SiteDiff)>,
    /// The sites that could not be compared, unless the change leaves them alone.
    pub failures: Vec<(&'s Workspace, Diagnostics)>,
    /// An error for each key that no site has.
    pub unmatched_keys: Diagnostics,
}

impl Sites {
    /// Compares each selected site.
    pub fn diff(
        &self,
        request: DiffRequest<'_>,
        keys: Keys<'_>,
        observer: Observer<'_>,
    ) -> Review<'_> {
        let opened = OpenedRevisions::default();
        let request = DiffRequest { opened: Some(&opened), ..request };
        let mut review = Review::default();
        let all_keys = KeyFilter::new(keys);
        let mut lacking_keys = Vec::new();
        let takes_data_only = |site: &Workspace| site.usage.takes("--data-only");
        let some_site_takes_data_only = self.selected.iter().any(takes_data_only);
        for (position, site) in self.selected.iter().enumerate() {
            let progress = Progress::default();
            let mut request = DiffRequest { progress: Some(&progress), ..request };
            // The option is then meant for the sites that take it. The others would refuse it.
            if some_site_takes_data_only && !takes_data_only(site) {
                request.is_data_only = false;
            }
            let own_keys = KeyFilter::new(keys);
            let mut result = None;
            observer(site, &progress, &mut || {
                result = Some(self.diff_of(site, request, &own_keys));
            });
            match result.expect("the observer does the work") {
                Ok(mut result) if all_keys.add_matches_of(&own_keys) => {
                    result.notes.extend(all_keys.widened_in(&result));
                    review.diffs.push((site, result));
                }
                Ok(result) => lacking_keys.push(result),
                Err(errors) => {
                    review.failures.push((site, errors));
                    // Without the user's own site, a verdict on the others would mislead.
                    if position == 0 && site.label.is_none() {
                        return review;
                    }
                }
            }
        }

        if keys.globs.is_empty() && keys.paths.is_empty() {
            self.check_encrypted_files(&mut review, &request);
        }
        let not_read = self.join_accounts(&mut review, &lacking_keys, &request);
        if !review.diffs.is_empty() {
            review.failures.retain(|(site, _)| !site.is_untouched_by(&not_read));
        }
        if review.failures.is_empty() {
            let results: Vec<_> = review.results().chain(&lacking_keys).collect();
            review.unmatched_keys = all_keys.errors_of_unmatched(&results);
        }
        review
    }

    /// Compares one site, and notes in `keys` which of them it has.
    fn diff_of(
        &self,
        site: &Workspace,
        request: DiffRequest<'_>,
        keys: &KeyFilter<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let result = keys.diff(request, site)?;
        // A key that only unselected hosts have is not misspelled, so one job can guard it for each environment.
        if keys.has_unmatched()
            && let Some(whole) = self.with_all_hosts(site)
        {
            // An error concerns hosts that the user has not asked about. The key then counts as missing.
            let _ = keys.diff(request, &whole);
        }
        Ok(result)
    }

    /// Opens a site again for all hosts and environments, unless the options are for those already.
    fn with_all_hosts(&self, site: &Workspace) -> Option<Workspace> {
        let mut options = self.narrowing.clone()?;
        if !options.select.is_given() && options.tree.environment.is_none() {
            return None;
        }
        options.select = Select::default();
        options.tree.environment = None;
        let all = Self::find(&site.settings, &options).ok()?.selected;
        all.into_iter().find(|other| other.kind_name() == site.kind_name())
    }
}

impl Review<'_> {
    /// Judges only the errors that a host did not have, for `--fail-on errors`.
    pub fn verdict_of_gate(&self) -> Verdict {
        if self.results().any(|result| result.diff.has_new_errors()) {
            Verdict::Differs
        } else if self.results().any(|result| result.diff.gaps.contains_key(&Gap::LIMIT)) {
            Verdict::Incomplete
        } else {
            Verdict::Clear
        }
    }

    fn results(&self) -> impl Iterator<Item = &SiteDiff> {
        self.diffs.iter().map(|(_, result)| result)
    }
}
