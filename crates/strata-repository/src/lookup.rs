//! Looks up keys for one host of any kind of site, as `strata lookup` does.

use std::any::Any;
use std::sync::Arc;

use crate::{OpenSite, only_for_hiera};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::DecryptSops;
use strata_lookup::{Answer, Dialect, Explanation, Facts, FoundIn, LookupKey, Query, UnknownLevel};
use strata_site::AnyFleet;
use strata_site::layers::LayeredFleet;
use strata_value::Value;

/// The arguments of `strata lookup` that say how to open a host.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct LookupOptions {
    /// The keys that will be asked for.
    pub keys: Vec<String>,
    /// The merge that replaces that of the data.
    pub merge: Option<Value>,
    /// Whether to merge as the code does that reads the first key.
    pub follows_code: bool,
    /// Whether the answers will be explained, which hides all secrets.
    pub is_explained: bool,
    /// Whether they will be shown with their locations, which hides them too.
    pub is_blamed: bool,
    /// Whether to leave eyaml encrypted.
    pub keeps_ciphertext: bool,
    /// Whether to sum up in one warning what a host without facts lacks.
    pub sums_up_warnings: bool,
    /// A server that only one kind can ask, such as Vault for Hiera. Without it, its levels are unknown.
    pub server: Option<Box<dyn Any>>,
    /// Without it, the encrypted values of layers are opaque.
    pub sops: Option<Arc<dyn DecryptSops>>,
}

impl OpenSite {
    /// Opens one host, and passes it to `ask`.
    pub fn look_up<T>(
        &self,
        host: &Facts,
        options: LookupOptions,
        mut ask: impl FnMut(&dyn HostLookup) -> T,
    ) -> Result<T, Diagnostics> {
        let mut answer = None;
        self.kind().look_up(self, host, options, &mut |host| answer = Some(ask(host)))?;
        Ok(answer.expect("each kind asks once"))
    }
}

/// One host of any kind of site. The methods with a default are for what only Hiera has.
pub trait HostLookup {
    /// The files that origins refer to.
    fn sources(&self) -> &SourceMap;

    /// The rules for keys.
    fn dialect(&self) -> Dialect {
        Dialect::Hiera
    }

    /// The merge that the options ask for.
    fn merge(&self) -> Option<&Value> {
        None
    }

    /// The fleet whose only host this is. A plain lookup in a Hiera tree needs none.
    fn fleet(&self) -> Option<&dyn AnyFleet>;

    /// Reads a key or a path that a user has typed.
    fn typed_key(&self, text: &str) -> Result<LookupKey, Diagnostics> {
        let query = Query { merge: self.merge(), ..Query::default() };
        let has_value = |key: &LookupKey| matches!(self.query_key(key, &query), Ok(Some(_)));
        Ok(LookupKey::parse_typed(text, self.dialect(), has_value).map_err(|error| *error)?)
    }

    /// Returns the value of the first key that exists.
    fn query(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        let Some((last, others)) = keys.split_last() else { return Ok(None) };
        let without_default = Query { default: None, ..*query };
        for key in others {
            if let Some(answer) = self.query_key(&self.typed_key(key)?, &without_default)? {
                return Ok(Some(answer));
            }
        }
        let mut answer = self.query_key(&self.typed_key(last)?, query)?;
        if let Some(Answer { key, found_in: FoundIn::Default, .. }) = &mut answer {
            keys[0].clone_into(key);
        }
        Ok(answer)
    }

    /// Returns the value of one key.
    fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Diagnostics>;

    /// Says why the real value of a key may not be the one that was returned.
    fn doubts(&self, _key: &LookupKey) -> Diagnostics {
        Diagnostics::new()
    }

    /// Whether the value of a key is only a stand-in, or is in doubt.
    fn is_unknown(&self, _key: &LookupKey, _value: &Value) -> bool {
        false
    }

    /// Returns the part of a value that is not [unknown](Self::is_unknown).
    fn known_part(&self, _key: &LookupKey, value: &Value) -> Option<Value> {
        Some(value.clone())
    }

    /// Returns an error if [`Self::keys`] misses the keys of an encrypted file.
    fn unlisted_keys(&self) -> Option<Diagnostic> {
        None
    }

    /// Returns an error for the data that the lookups so far had to go past, such as an absent `datadir`.
    fn unread_levels(&self) -> Diagnostics {
        Diagnostics::new()
    }

    /// The explanation has its secrets marked.
    fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation;

    /// Lists all root keys, and the levels that may have more.
    fn keys(&self) -> Result<(Vec<LookupKey>, Vec<UnknownLevel>), Diagnostics>;

    /// Lists the root keys that a missing one may be meant as.
    fn sibling_keys(&self, key: &LookupKey) -> Vec<LookupKey>;

    /// Also marks the secrets that a plain lookup prints.
    fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value;

    /// Returns `--explain-options` as text and as data.
    fn explain_options(&self, _key: Option<&LookupKey>) -> Result<(String, Value), Diagnostics> {
        Err(only_for_hiera("`--explain-options`"))
    }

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

/// The fleet must have one host.
impl HostLookup for LayeredFleet {
    fn sources(&self) -> &SourceMap {
        self.source_map()
    }

    fn fleet(&self) -> Option<&dyn AnyFleet> {
        Some(self)
    }

    fn typed_key(&self, text: &str) -> Result<LookupKey, Diagnostics> {
        Ok((self as &dyn AnyFleet).typed_key(text).map_err(|error| *error)?)
    }

    fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        let answer = |value, found_in| Answer { key: key.as_str().to_owned(), value, found_in };
        Ok(match self.value(0, key)? {
            Some(value) => Some(answer(value, FoundIn::Data)),
            None => query.default.map(|value| answer(value.clone(), FoundIn::Default)),
        })
    }

    fn doubts(&self, key: &LookupKey) -> Diagnostics {
        self.reasons_for_doubt(0, key)
    }

    fn is_unknown(&self, key: &LookupKey, value: &Value) -> bool {
        !self.errors_of_doubts(0, key).is_empty() || self.has_placeholder(value)
    }

    fn known_part(&self, key: &LookupKey, value: &Value) -> Option<Value> {
        if self.has_placeholder(value) { None } else { self.certain_part(0, key, value) }
    }

    fn unlisted_keys(&self) -> Option<Diagnostic> {
        self.error_of_unlisted_keys(0)
    }

    fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation {
        AnyFleet::explain(self, 0, key, query)
    }

    fn keys(&self) -> Result<(Vec<LookupKey>, Vec<UnknownLevel>), Diagnostics> {
        // A host that fails may seem to have no keys.
        self.value(0, &LookupKey::root_only(""))?;
        Ok((self.keys_to_print(0).into_iter().cloned().collect(), Vec::new()))
    }

    fn sibling_keys(&self, _: &LookupKey) -> Vec<LookupKey> {
        self.keys_of(0).into_iter().cloned().collect()
    }

    fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        Self::with_secrets_marked(self, key, value)
    }
}
