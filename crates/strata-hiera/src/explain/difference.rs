//! Compares a result with Puppet 8's.
//!
//! Repeating the lookup under Puppet's rules makes the note specific to this result, and keeps it
//! in step with the dialects.

use strata_diagnostics::Diagnostics;
use strata_lookup::explain::brief;
use strata_lookup::{Answer, Dialect, LookupKey, Query};

use crate::host::Host;

/// The maximum number of characters to show of a value.
const WIDTH: usize = 60;

impl Host<'_> {
    fn puppet_answer(
        &self,
        key: &LookupKey,
        query: &Query<'_>,
    ) -> Result<Option<Answer>, Diagnostics> {
        let host = Host::new(self.tree, self.scope(), Dialect::Puppet8);
        // Dialects parse dotted keys differently.
        let key = if key.is_root_only() || key.is_path() {
            key.clone()
        } else {
            LookupKey::parse(key.as_str(), Dialect::Puppet8).map_err(|f| Diagnostics::from(*f))?
        };
        host.find_key(&key, query)
    }

    /// Describes Puppet 8's result, if it differs.
    pub(super) fn difference(
        &self,
        key: &LookupKey,
        query: &Query<'_>,
        own: &Result<Option<Answer>, Diagnostics>,
    ) -> Option<String> {
        if self.dialect() != Dialect::Hiera {
            return None;
        }
        let puppet = self.puppet_answer(key, query);
        let value = |result: &Result<Option<Answer>, Diagnostics>| match result {
            Ok(answer) => Ok(answer.as_ref().map(|answer| answer.value.clone())),
            Err(_) => Err(()),
        };
        if value(own) == value(&puppet) {
            return None;
        }
        Some(match puppet {
            Ok(Some(answer)) => format!("Puppet 8 gives {}", brief(&answer.value, WIDTH)),
            Ok(None) => "Puppet 8 finds nothing".to_owned(),
            Err(diagnostics) => {
                let message = diagnostics.iter().next().map(|f| f.message.as_str());
                format!("Puppet 8 fails: {}", message.unwrap_or_default())
            }
        })
    }
}
