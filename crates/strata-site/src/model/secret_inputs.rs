//! [`SecretInputs`]: plain values that must be hidden because code turns them into secrets.
//!
//! A diff only carries them. The module `secrets` finds and hides them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use strata_value::{Origin, SecretLine};

/// Values that are not marked as secrets, but end up in one. They are in plain text, which `Debug` leaves out.
#[derive(Default)]
pub struct SecretInputs {
    /// For each text, where it is written.
    pub origins: BTreeMap<String, BTreeSet<Origin>>,
    /// The paths of the values: the names from a root key on, joined with dots.
    pub places: BTreeSet<String>,
    /// The secret strings of one line that come from no input, such as literals in code.
    pub literals: BTreeSet<String>,
    /// The lines that are computed from guessed secrets. Only a publication hides them.
    pub guessed: BTreeSet<SecretLine>,
}

impl fmt::Debug for SecretInputs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SecretInputs").finish_non_exhaustive()
    }
}
