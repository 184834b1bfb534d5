//! Says where the inputs of a unit come from, for the search for those that `sops` sets.

use strata_value::{Key, Map, Value};

use super::{Unit, resolved};
use crate::Cause;

impl Unit {
    /// Returns the inputs whose names are known, and whether there may be others. A unit that fails has none.
    pub(crate) fn inputs(&self) -> Option<(&Map, bool)> {
        let inputs = &self.config.as_ref().ok()?.inputs;
        Some((&inputs.known, inputs.unknown_rest.is_some()))
    }

    /// Whether an input is written in plain text, and unknown only because other inputs have unknown names.
    pub(crate) fn is_overridable(&self, name: Key) -> bool {
        self.config.as_ref().is_ok_and(|config| config.inputs.overridable.contains(&name))
    }

    /// Lists what an unknown input depends on.
    pub(crate) fn causes_of(&self, unknown: &Value) -> Vec<Cause> {
        self.traces.of(unknown).causes
    }

    /// Lists the absolute paths of the variable files in JSON that `extra_arguments` may pass.
    pub(crate) fn variable_files(&self) -> Vec<String> {
        let Ok(config) = &self.config else { return Vec::new() };
        let Some(blocks) = config.in_terraform_block("extra_arguments") else { return Vec::new() };
        let mut files = Vec::new();
        for (_, leaf) in blocks.leaves() {
            if let Some(argument) = leaf.as_str()
                && argument.rsplit('.').next() == Some("json")
            {
                let file = argument.trim_prefix("-var-file=");
                files.push(resolved(&self.footprint.directory, file));
            }
        }
        files
    }
}
