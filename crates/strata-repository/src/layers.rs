//! Opens the fleet of any site but a Hiera tree.

use std::sync::{Arc, LazyLock};
use std::time::{SystemTime, UNIX_EPOCH};

use crate::OpenSite;
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::{DecryptSops, Files};
use strata_lookup::Facts;
use strata_site::layers::{LayeredFleet, Reading};

/// The time of the first use, in nanoseconds. It is fixed, because `now()` must be the same on both sides of a diff.
static START: LazyLock<Option<i128>> = LazyLock::new(|| {
    i128::try_from(SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_nanos()).ok()
});

impl OpenSite {
    /// Resolves the layers of one host. Without `sops`, encrypted values are opaque.
    pub fn layers_of_one(
        &self,
        host: Facts,
        sops: Option<Arc<dyn DecryptSops>>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let mut reading = self.reading();
        reading.wants_all_files = false;
        reading.sops = sops;
        self.checked_layers(&reading, &[host].into())
    }

    /// Returns the selected hosts. It fails if the site has no hosts, instead of falling back to samples.
    pub fn real_hosts(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        let site = self.hosts()?;
        if site.all.is_empty() && site.new.is_none() {
            return Err(self.no_hosts()?.into());
        }
        self.selected_hosts()
    }

    /// Reads the layers of some hosts, and keeps their warnings. Fails if the site cannot be read at all.
    pub(crate) fn checked_layers(
        &self,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let fleet = self.kind().layers(self, reading, hosts)?;
        let mut messages = fleet.table.warnings.clone();
        messages.extend(fleet.table.notes.clone());
        self.warn(messages);
        match fleet.errors() {
            Some(errors) => Err(errors.clone()),
            None => Ok(fleet),
        }
    }

    /// Returns the settings for reading the working tree into [`Self::sources`].
    pub fn reading(&self) -> Reading {
        let mut reading = reading(&self.working_tree(), self.sources());
        reading.secrets = Some(self.settings.secrets().clone());
        reading.site_hosts = self.hosts_for_sops().unwrap_or_default();
        reading
    }
}

pub fn reading(files: &Arc<dyn Files>, sources: &Arc<SourceMap>) -> Reading {
    let mut reading = Reading::new(Arc::clone(files), Arc::clone(sources));
    reading.now = *START;
    reading
}
