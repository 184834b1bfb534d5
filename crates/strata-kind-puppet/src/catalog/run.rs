//! What the agent of a host would refuse. `lint`, `test` and `diff` all ask here.

use strata_hiera::Scope as _;
use strata_puppet::{Machine, RunReport};
use strata_site::model::HostId;
use strata_site::secrets::suggests_secret;
use strata_value::Value;

use super::HostCatalog;
use crate::Fleet;

impl Fleet {
    pub(crate) fn check_run(&self, host: HostId, compiled: &HostCatalog) -> RunReport {
        let (part, local) = self.place(host);
        let facts = &part.site.hosts[local];
        // The family tells Windows from the others too.
        let system = facts.lookup("facts.kernel").or_else(|| facts.lookup("facts.os.family"));
        // The system of a sample is a guess, so its paths may be those of any system.
        let system = system.filter(|_| !self.has_samples());
        let machine = Machine::new(
            system.as_ref().and_then(Value::as_str),
            self.has_samples(),
            suggests_secret,
        );
        part.site.code.environment().check_run(&compiled.catalog, machine)
    }
}
