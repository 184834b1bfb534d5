//! Gathers the facts of the host that a run works on.

use std::path::{Path, PathBuf};
use std::time::Duration;

use strata_apply::Options;
use strata_facts::{Gathered, Manager, SshKeys};
use strata_value::{Key, Map, Value, json};

use crate::deploy::MachineIdentity;

pub(crate) struct Gatherer {
    manager: Manager,
    /// The name in an image, which replaces that of the running system.
    image_name: Option<String>,
}

impl Gatherer {
    /// An image has its own name, facts files and SSH keys. Its other facts are those of the running system.
    pub(crate) fn new(options: &Options) -> Self {
        Self::of_families(strata_facts::Options::default(), options)
    }

    fn of_families(mut wanted: strata_facts::Options, options: &Options) -> Self {
        let root = options.root.as_deref().and_then(|root| root.canonicalize().ok());
        if let Some(root) = &root {
            wanted.system_config_directory = root.join("etc/choria/ccm");
            wanted.user_config_directory = PathBuf::new();
        }
        let keys = SshKeys::below(root.as_deref().unwrap_or(Path::new("/")));
        Self {
            manager: Manager::new(wanted).with_provider(keys),
            image_name: root.and_then(|_| options.host_name()),
        }
    }

    /// Returns the facts with the warnings about them. A facts file that cannot be read whole is an error.
    pub(crate) fn gather(&self) -> Result<(Map, Vec<String>), String> {
        let gathered = self.manager.fresh();
        gathered.require_whole_files().map_err(|errors| crate::summary(&errors))?;
        let Gathered { facts, warnings } = gathered;
        Ok((self.named(facts)?, warnings.into_iter().map(|warning| warning.message).collect()))
    }

    fn named(&self, mut facts: Value) -> Result<Map, String> {
        if let Some(name) = &self.image_name {
            let nest = |value, key| Value::map(Map::from_iter([(Key::new(key), value)]));
            let own =
                ["hostname", "info", "host"].into_iter().fold(Value::string(name.as_str()), nest);
            facts = strata_facts::merged(&facts, &own).map_err(|error| error.to_string())?;
        }
        Ok(facts.as_map().cloned().unwrap_or_default())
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
    let gatherer = Gatherer::of_families(wanted, options);
    MachineIdentity::of(&gatherer.named(gatherer.manager.fresh().facts).unwrap_or_default())
}

pub(crate) fn to_json(facts: &Map) -> Result<String, String> {
    let json = json::write(&Value::map(facts.clone()), &json::Options::default());
    json.map_err(|error| format!("the facts cannot be written as JSON: {error}"))
}

pub(crate) fn from_json(json: &str) -> Option<Map> {
    json::parse(json).ok()?.as_map().cloned()
}
