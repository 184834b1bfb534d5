//! Compares two hosts, for `--between`.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::OldAndNew;
use strata_lookup::Facts;
use strata_site::diff::{Diff, DiffPaths};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::WantedKeys;
use strata_site::{DEFAULT_ENVIRONMENT, Selection, host_label, host_name};

use crate::hosts::environment_of;
use crate::{DiffRequest, OpenSite, SiteDiff};

impl OpenSite {
    /// Reads two hosts into a table of layers, and passes that to `compare`.
    pub fn compare_pair_with(
        &self,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
        compare: fn(&LayeredFleet, WantedKeys<'_>, DiffPaths<'_>) -> Diff,
    ) -> Result<SiteDiff, Diagnostics> {
        let pair = match request.pair {
            Some(pair) => Arc::clone(pair),
            None => self.pair_among_all(names)?,
        };
        let fleet = self.checked_layers(&self.reading(), &pair)?;
        let diff = compare(&fleet, request.wanted_keys(), request.paths);
        Ok(SiteDiff::of_pair(diff, Arc::new(fleet), names))
    }

    fn pair_among_all(&self, names: OldAndNew<&str>) -> Result<Arc<[Facts]>, Diagnostics> {
        let site = self.hosts()?;
        if site.all.is_empty() {
            return Err(self.no_hosts()?.into());
        }
        let hosts: Vec<_> = site.new.iter().chain(&*site.all).cloned().collect();
        self.pair(names, &hosts, site.new.is_some())
    }

    /// Picks the two hosts that the user has named. A selection is an error, unless it names a new host (`has_new_host`).
    pub fn pair(
        &self,
        names: OldAndNew<&str>,
        hosts: &[Facts],
        has_new_host: bool,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        let pair = [self.host_named(names.old, hosts)?, self.host_named(names.new, hosts)?].into();
        if self.options.select.is_given() && !has_new_host {
            let message = format!(
                "`--between` with two {}s takes no `--node` or `--where`",
                self.about().noun
            );
            return Err(Diagnostic::error("usage", message).hint("remove the selection").into());
        }
        Ok(pair)
    }

    fn host_named(&self, name: &str, hosts: &[Facts]) -> Result<Facts, Diagnostics> {
        // A host may have facts in several environments. Take those of `--environment`, or else of the default one.
        let preferred = self.environment().unwrap_or(DEFAULT_ENVIRONMENT);
        let label = label_among(hosts, name);
        let found = hosts.iter().filter(|host| Some(host_label(host_name(host))) == label);
        found.min_by_key(|host| environment_of(host) != preferred).cloned().ok_or_else(|| {
            let names: Vec<_> = hosts.iter().map(host_name).collect();
            let error = self.with_noun(Selection::default()).unmatched(name, &names);
            match self.about().between_note {
                Some(note) => error.note(note).into(),
                None => error.into(),
            }
        })
    }
}

/// Returns the whole name of the host that a user means.
pub fn label_among<'h>(hosts: &'h [Facts], name: &str) -> Option<&'h str> {
    let labels = hosts.iter().map(|host| host_label(host_name(host)));
    strata_diagnostics::full_name(host_label(name), labels)
}
