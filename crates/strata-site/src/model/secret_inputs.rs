//! What a diff carries for the layer `secrets`, which finds and hides these values.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use strata_value::Origin;

/// Values that are secrets for what becomes of them. It holds them in plain text, which `Debug` leaves out.
#[derive(Default)]
pub(crate) struct SecretInputs {
    /// For each text, where it is written.
    pub origins: BTreeMap<String, BTreeSet<Origin>>,
    /// The names from a root key on, joined with dots.
    pub places: BTreeSet<String>,
    /// The concealed strings of one line that come from no input, such as literals.
    pub literals: BTreeSet<String>,
}

impl fmt::Debug for SecretInputs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SecretInputs").finish_non_exhaustive()
    }
}
