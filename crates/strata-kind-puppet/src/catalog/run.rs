//! What the agent of a host would refuse. `lint`, `test` and `diff` all ask here.

use strata_hiera::Scope as _;
use strata_puppet::{Machine, RunReport};
use strata_site::model::HostId;
use strata_site::secrets::suggests_secret;
use strata_value::Value;

use super::HostCatalog;
use crate::Fleet;

impl Fleet {
    /// Checks a host's catalog as its agent would before applying it.
    pub(crate) fn check_run(&self, host: HostId, compiled: &HostCatalog) -> RunReport {
        let facts = self.scope_of(host);
        let is_sample = self.has_samples();
        // Without the fact `kernel`, fall back to `os.family`, which also tells Windows from the other systems.
        let system = facts.lookup("facts.kernel").or_else(|| facts.lookup("facts.os.family"));
        // The system of a sample is a guess, so its paths may be those of any system.
        let system = if is_sample { None } else { system.as_ref().and_then(Value::as_str) };
        let machine = Machine::new(system, is_sample, suggests_secret);
        self.site_of(host).code.environment().check_run(&compiled.catalog, machine)
    }
}
