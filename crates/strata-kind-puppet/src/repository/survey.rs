//! What a site lacks for exact answers: hosts, modules or variables.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostics;
use strata_repository::OpenSite;

use super::PuppetSite;

/// The parts that a site lacks.
#[derive(Debug, Default)]
pub struct Survey {
    /// The number of samples, if the site lacks hosts. It is 0 for other kinds of site, and `None` for a module, which needs no hosts.
    pub samples: Option<usize>,
    /// The modules that the Puppetfile lists, and that are neither installed nor fetched.
    pub missing_modules: BTreeSet<String>,
    /// The variables of levels that neither a host nor the code sets. Without hosts, Facter's own facts do not count.
    pub missing_variables: BTreeSet<String>,
}

impl Survey {
    /// Finds out which hosts, modules and variables are missing. Only a Hiera tree can lack more than hosts.
    pub fn of(site: &OpenSite) -> Result<Self, Diagnostics> {
        let Ok(site) = PuppetSite::of(site) else {
            let samples = site.hosts()?.all.is_empty().then_some(0);
            return Ok(Self { samples, ..Self::default() });
        };
        let fleet = site.fleet()?;
        let mut survey = Self::default();
        if !fleet.is_of_module() {
            if fleet.has_samples() && !site.has_host_list() {
                survey.samples = Some(fleet.hosts().len());
            }
            survey.missing_variables = fleet.missing_variables();
        }
        survey.missing_modules = fleet.trees().flat_map(crate::missing_modules).collect();
        Ok(survey)
    }
}
