//! Gathers the facts of the host that a run works on.

use std::time::Duration;

use strata_apply::Options;
use strata_facts::{Gathered, Image, Manager};
use strata_value::{Map, Value, json};

use crate::deploy::MachineIdentity;

/// A run fails without its facts, so a busy host gets more time than a command at a terminal does.
const DEADLINE: Duration = Duration::from_secs(10);

/// Returns the image that a run works on, unless that is the running system.
pub fn image_of(options: &Options) -> Option<Image> {
    Image::at(options.root.as_deref()?, options.host_name())
}

/// Gathers the facts that a deployment would get from the host of a run, and the warnings about them.
pub fn gather_facts(options: &Options) -> Result<(Map, Vec<String>), String> {
    Gatherer::new(options).gather()
}

pub(crate) struct Gatherer {
    manager: Manager,
}

impl Gatherer {
    pub(crate) fn new(options: &Options) -> Self {
        let wanted = strata_facts::Options { deadline: DEADLINE, ..Default::default() };
        Self { manager: Manager::of_host(wanted.in_image(image_of(options))) }
    }

    /// Returns the facts with the warnings about them.
    ///
    /// A facts file that cannot be read whole is an error, and so is a family that has never been gathered.
    pub(crate) fn gather(&self) -> Result<(Map, Vec<String>), String> {
        let gathered = self.manager.fresh();
        gathered.require_whole_files().map_err(|errors| crate::summary(&errors))?;
        let Gathered { facts, warnings } = gathered;
        let warnings: Vec<_> = warnings.into_iter().map(|warning| warning.message).collect();
        if !self.manager.failed_families().is_empty() {
            return Err(warnings.join("; "));
        }
        Ok((facts.as_map().cloned().unwrap_or_default(), warnings))
    }
}

/// Gathers only the facts that identify the machine. One that is missing contradicts a saved one.
pub(crate) fn identity(options: &Options) -> MachineIdentity {
    let wanted = strata_facts::Options {
        no_network_facts: true,
        no_partition_facts: true,
        no_cpu_facts: true,
        no_memory_facts: true,
        // A busy machine must not look like another one.
        deadline: Duration::from_secs(30),
        ..strata_facts::Options::default()
    };
    let facts = Manager::of_host(wanted.in_image(image_of(options))).fresh().facts;
    MachineIdentity::of(&facts.as_map().cloned().unwrap_or_default())
}

pub(crate) fn to_json(facts: &Map) -> Result<String, String> {
    let json = json::write(&Value::map(facts.clone()), &json::Options::default());
    json.map_err(|error| format!("the facts cannot be written as JSON: {error}"))
}

pub(crate) fn from_json(json: &str) -> Option<Map> {
    json::parse(json).ok()?.as_map().cloned()
}
