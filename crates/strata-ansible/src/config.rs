//! `ansible.cfg`.

use strata_diagnostics::Diagnostics;

use crate::store::Store;

/// The settings that matter to values. Paths start where those of the store do, and those outside of it are left out.
#[derive(Default)]
pub(crate) struct Config {
    /// `None` if there is no file.
    pub path: Option<String>,
    pub inventory: Vec<String>,
    pub roles_path: Vec<String>,
    pub collections_path: Vec<String>,
    /// The directories of plug-ins for filters, tests, lookups and variables.
    pub plugins_path: Vec<String>,
    pub playbook_dir: Option<String>,
    /// `hash_behaviour = merge`
    pub merges_maps: bool,
    /// `private_role_vars`
    pub has_private_role_variables: bool,
    /// The settings that change values in a way that Strata does not follow, such as `precedence`.
    pub warnings: Diagnostics,
}

impl Config {
    pub(crate) fn read(_store: &Store, _directory: &str) -> Result<Self, Diagnostics> {
        Ok(Self::default())
    }
}
