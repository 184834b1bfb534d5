//! Gathers the facts of the host that a run works on.

use std::path::{Path, PathBuf};

use strata_apply::Options;
use strata_facts::{Gathered, Manager, SshKeys};
use strata_value::{Key, Map, Value, json};

/// The code of the warning for a facts file that was not read whole.
const BROKEN_FILE: &str = "facts-syntax";

pub(crate) struct Gatherer {
    manager: Manager,
    /// The name in an image, which replaces that of the running system.
    image_name: Option<String>,
}

impl Gatherer {
    /// An image has its own name, facts files and SSH keys. Its other facts are those of the running system.
    pub(crate) fn new(options: &Options) -> Self {
        let mut wanted = strata_facts::Options::default();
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

    /// Returns the facts with the warnings about them.
    ///
    /// A broken facts file is an error: without its `role`, the host would get another configuration.
    pub(crate) fn gather(&self) -> Result<(Map, Vec<String>), String> {
        let Gathered { mut facts, warnings } = self.manager.fresh();
        if let Some(warning) = warnings.iter().find(|it| it.code == BROKEN_FILE) {
            return Err(warning.message.clone());
        }
        if let Some(name) = &self.image_name {
            let nest = |value, key| Value::map(Map::from_iter([(Key::new(key), value)]));
            let own =
                ["hostname", "info", "host"].into_iter().fold(Value::string(name.as_str()), nest);
            facts = strata_facts::merged(&facts, &own).map_err(|error| error.to_string())?;
        }
        let facts = facts.as_map().cloned().unwrap_or_default();
        Ok((facts, warnings.into_iter().map(|warning| warning.message).collect()))
    }
}

pub(crate) fn to_json(facts: &Map) -> Result<String, String> {
    let json = json::write(&Value::map(facts.clone()), &json::Options::default());
    json.map_err(|error| format!("the facts cannot be written as JSON: {error}"))
}

pub(crate) fn from_json(json: &str) -> Option<Map> {
    json::parse(json).ok()?.as_map().cloned()
}
