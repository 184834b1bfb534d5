//! [`Subject`]: the host that a lookup is about.

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_hiera::{Answer, Dialect, Explanation, LookupKey, Query, UnknownLevel};
use strata_site::AnyFleet;
use strata_value::Value;

/// One host of any kind of site. The methods with a default are for what only Hiera has.
pub(super) trait Subject {
    fn sources(&self) -> &SourceMap;

    fn dialect(&self) -> Dialect;

    /// The fleet whose only host this is. A plain lookup in a Hiera tree needs none.
    fn fleet(&self) -> Option<&dyn AnyFleet>;

    /// Returns the value of the first key that exists.
    fn query(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Diagnostics>;

    fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Diagnostics>;

    /// The explanation has its secrets marked.
    fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation;

    /// Lists all root keys, and the levels that may have more.
    fn keys(&self) -> Result<(Vec<LookupKey>, Vec<UnknownLevel>), Diagnostics>;

    /// Lists the root keys that a missing one may be meant as.
    fn sibling_keys(&self, key: &LookupKey) -> Vec<LookupKey>;

    /// Also marks the secrets that a plain lookup prints.
    fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value;

    /// Returns `--explain-options` as text and as data.
    fn explain_options(&self, key: Option<&LookupKey>) -> Result<(String, Value), Diagnostics>;

    /// Returns the lines that follow an explanation.
    fn after_explanation(&self) -> String {
        String::new()
    }

    /// Hides the parts of messages that may be from a secret.
    fn safe_to_show(&self, messages: Diagnostics) -> Diagnostics {
        messages
    }

    /// Takes the warnings of the lookups so far.
    fn take_warnings(&self) -> Diagnostics {
        Diagnostics::new()
    }

    /// Lists the reasons why the real host may get something else. `found` is the only key, if it has a value.
    fn notes(&self, _found: Option<&str>) -> Vec<Diagnostics> {
        Vec::new()
    }
}
