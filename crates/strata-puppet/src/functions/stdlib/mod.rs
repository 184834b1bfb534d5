//! The functions of the module puppetlabs-stdlib. They exist only where that module does.
//!
//! Each works as `NAME` and as `stdlib::NAME`. All others of the module are Ruby, and so opaque.

mod catalog;
mod collections;
mod conversions;
mod json;
mod strings;
mod validation;
mod yaml;

use strata_codec::{Limits, json as codec};
use strata_value::Key;

use super::Builtin;
use crate::eval::Evaluator;

static KEPT: [&[Builtin]; 6] = [
    catalog::ALL,
    collections::ALL,
    conversions::ALL,
    json::ALL,
    strings::ALL,
    super::random::STDLIB,
];

/// The version to assume for a module that is not installed. It has both the old and the new functions.
const USUAL_VERSION: u32 = 8;

impl Evaluator<'_> {
    pub(super) fn stdlib_function(&mut self, name: &str) -> Option<&'static Builtin> {
        let name = name.strip_prefix("stdlib::").unwrap_or(name);
        let is_wanted = |builtin: &&Builtin| builtin.name == name;
        if let Some(builtin) = KEPT.iter().copied().flatten().find(is_wanted) {
            return self.stdlib_version().map(|_| builtin);
        }
        let removed = validation::REMOVED_IN_9.iter().find(is_wanted)?;
        self.stdlib_version().filter(|version| *version < 9).map(|_| removed)
    }

    /// Returns the major version, or `None` if the environment does not have the module.
    fn stdlib_version(&mut self) -> Option<u32> {
        *self.known.stdlib_version.get_or_insert_with(|| {
            let environment = self.environment;
            let Some(directory) = environment.module("stdlib", &mut self.log.reads) else {
                return environment
                    .is_missing("stdlib", &mut self.log.reads)
                    .then_some(USUAL_VERSION);
            };
            let mut declared = || {
                let file = environment
                    .text(&format!("{directory}/metadata.json"), &mut self.log.reads)
                    .ok()??;
                let metadata =
                    codec::read(&file, codec::Mode::Strict, &Limits::default()).ok()?.value;
                metadata
                    .as_map()?
                    .get(Key::new("version"))?
                    .as_str()?
                    .split('.')
                    .next()?
                    .parse()
                    .ok()
            };
            Some(declared().unwrap_or(USUAL_VERSION))
        })
    }
}
