//! The Puppet code of a site, indexed by name.

use strata_hiera::Tree;
use strata_hiera::types::Aliases;
use strata_puppet::{Lookup, Parameter};

#[derive(Default)]
pub(crate) struct Code {
    pub aliases: Aliases,
}

impl Code {
    pub(crate) fn read(_tree: &Tree) -> Self {
        Self::default()
    }

    /// The class parameter that a root key is for.
    pub(crate) fn parameter(&self, _key: &str) -> Option<&Parameter> {
        None
    }

    /// The calls that read a root key or may do so, each with whether it names the key exactly.
    pub(crate) fn lookups(&self, _key: &str) -> Vec<(&Lookup, bool)> {
        Vec::new()
    }

    /// Whether code that could not be read may look up a root key.
    pub(crate) fn may_hide(&self, _key: &str) -> bool {
        false
    }

    /// Whether the code may set a variable, written as in a token: `role` or `::role`.
    pub(crate) fn sets_variable(&self, _name: &str) -> bool {
        false
    }

    /// Whether the site uses a module that is not in the module path. It may have data and options.
    pub(crate) fn lacks_module(&self, _name: &str) -> bool {
        false
    }

    /// Whether a file belongs to a module that is maintained outside the repository.
    pub(crate) fn is_external(&self, _path: &str) -> bool {
        false
    }
}
