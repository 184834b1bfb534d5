//! Accounts for each changed file in a diff of plain settings.
//!
//! The [`Ledger`] starts with every changed file open. This module closes a file if the diff has
//! compared it, or if it is not an input of any environment. A file that may have an effect which
//! the diff does not show stays open, as a *gap*. An example is a template of a Helm chart.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_files::path::{self, PathExt as _};
use strata_files::{Changes, DiffSide, Files, OldAndNew};
use strata_repository::{Settings, real};
use strata_site::diff::{Evidence, Gap, Ledger, is_document};
use strata_site::layers::LayeredFleet;

use super::pairing::EnvironmentPair;
use crate::conventions::helm::{self, values::Subchart};
use crate::diff::gaps;
use crate::environments::PlainSite;
use crate::fleet::doubts_of;
use crate::probe::file_name;
use crate::refusals::schema::schema_of;

/// The changed files, with the facts needed to classify them. All paths are identities, as in [`Changes`].
pub(super) struct ChangedFiles<'a> {
    files: &'a OldAndNew<Arc<dyn Files>>,
    changes: &'a Changes,
    /// The files and schemas of all environments, selected or not, and of the subcharts and possible layers of the
    /// selected ones. For a link, this has both its own path and its target.
    layers: BTreeSet<String>,
}

impl<'a> ChangedFiles<'a> {
    pub(super) fn new(
        pairs: &[EnvironmentPair],
        fleets: OldAndNew<&LayeredFleet>,
        files: &'a OldAndNew<Arc<dyn Files>>,
        changes: &'a Changes,
    ) -> Self {
        let mut layers = BTreeSet::new();
        for side in DiffSide::BOTH {
            let revision = &files[side];
            let mut paths = BTreeSet::new();
            for pair in pairs {
                paths.extend(pair.layers[side].iter().flatten().cloned());
                paths.extend(schema_of(&pair.host, &**revision));
            }
            let fleet = fleets[side];
            for host in fleet.all_hosts() {
                paths.extend(fleet.alternatives(host).iter().flat_map(|it| it.files.clone()));
                for chart in doubts_of(fleet, host).subcharts.iter().filter_map(Subchart::chart) {
                    let sources = chart.file.iter().chain(&chart.schema);
                    paths.extend(sources.map(|source| source.name().to_owned()));
                }
            }
            paths.retain(|path| !helm::is_in_archive(path));
            for layer in &paths {
                // Add both the path of a link itself, for which only its directory is resolved, and the path of its target.
                layers
                    .insert(path::join(&revision.identity(path::parent(layer)), file_name(layer)));
                layers.insert(revision.identity(layer));
            }
        }
        Self { files, changes, layers }
    }

    /// Closes each open file in the ledger, or says why it stays open.
    pub(super) fn account_for_all(
        &self,
        site: &PlainSite,
        settings: &Settings,
        ledger: &mut Ledger<'_>,
    ) {
        let site_file = settings.file().map(real);
        let site_directory = real(site.directory());
        for name in ledger.open_paths() {
            let path = Path::new(name);
            if self.layers.contains(name) || site_file.as_deref() == Some(path) {
                ledger.close(name, Evidence::Compared);
            } else if !is_document(path) && self.is_in_chart(path, &site_directory) {
                ledger.leave_open(name, gaps::CHART);
            } else {
                ledger.close(name, Evidence::NoInput);
            }
        }

        // Git does not know whether a layer outside the repository has changed.
        for layer in &self.layers {
            if !Path::new(layer).starts_with(&self.changes.root) {
                ledger.add_gap(Gap::UNTRACKED, layer);
            }
        }
        // Without its files, nothing shows whether a submodule has settings.
        for submodule in &self.changes.absent {
            if self.changes.changed.contains(submodule)
                && Path::new(submodule).starts_with(&site_directory)
            {
                ledger.leave_open(submodule, Gap::SUBMODULE);
            }
        }
    }

    /// Whether a file is in a Helm chart that is inside the site or around it.
    ///
    /// A chart without environments counts too, because other charts may depend on it.
    fn is_in_chart(&self, path: &Path, site_directory: &Path) -> bool {
        for directory in path.ancestors().skip(1) {
            if !directory.starts_with(&self.changes.root) {
                break;
            }
            let overlaps_site =
                directory.starts_with(site_directory) || site_directory.starts_with(directory);
            if overlaps_site && self.is_chart(directory) {
                return true;
            }
        }
        false
    }

    fn is_chart(&self, directory: &Path) -> bool {
        let chart_file = directory.join(helm::CHART_FILE);
        let chart_file = chart_file.slashed();
        self.files.old.exists(&chart_file) || self.files.new.exists(&chart_file)
    }
}
