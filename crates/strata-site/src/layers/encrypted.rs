//! Applies [the rule for `sops`](EncryptedKeys) to a layered fleet.

use strata_diagnostics::Diagnostics;
use strata_lookup::{Dialect, LookupKey};
use strata_value::Value;

use super::{Layer, LayeredFleet};
use crate::model::HostId;
use crate::model::marks::hidden_if;
use crate::secrets::EncryptedKeys;

const HIDDEN_NOTE: &str = "the reason is not shown, because it may quote a secret";

impl LayeredFleet {
    /// Returns the keys that `sops` encrypts for any host of the site, and those that have copies of their values.
    ///
    /// Finding them reads the files of other hosts, so that happens only on first use.
    pub(crate) fn encrypted_keys(&self) -> &EncryptedKeys {
        self.encrypted.get_or_init(|| self.table.form.encrypted_keys(self))
    }

    /// Whether a layer has a value for an encrypted key.
    pub fn has_encrypted_key(&self, layer: &Layer) -> bool {
        !self.encrypted_keys().among(&layer.values).is_empty()
    }

    /// Lists the values of a host that have an encrypted key, with those keys marked.
    pub(super) fn encrypted_values(&self, host: HostId) -> Vec<Value> {
        self.result(host).as_ref().map_or_default(|values| self.encrypted_keys().among(values))
    }

    /// Like [`Self::with_secrets_marked`], for a value that a host has.
    ///
    /// A path such as `users[name=ann]` does not say which keys it passes. So this follows it again in the marked whole.
    pub(super) fn marked_for(&self, host: HostId, key: &LookupKey, value: &Value) -> Value {
        let key = self.own_key(key);
        if !key.is_path() || !self.encrypted_keys().reaches_into(key.root()) {
            return self.marked_by_key(&key, value);
        }
        let whole = self.result(host).as_ref().ok().and_then(|values| values.get(key.root()));
        let whole = whole.map(|whole| self.mark(key.root(), &[], &self.as_data(whole)));
        match whole.and_then(|whole| key.dig(&whole, Dialect::Hiera).ok()?) {
            Some(part) if part.unmark_deep().0 == value.unmark_deep().0 => part,
            // The value is not that of the key, so any part of it may be a secret.
            _ => hidden_if(true, value),
        }
    }

    /// Removes the notes and the quoted source from the errors of each host that sets an encrypted key.
    ///
    /// The message of a failed validation may quote the plain value of such a key.
    pub(super) fn hide_encrypted_keys_in_errors(&mut self) {
        if !self.table.rules.has_values_in_errors {
            return;
        }
        for host in self.all_hosts() {
            let Err(errors) = self.result(host) else { continue };
            if !self.table.layers_of(host).any(|layer| self.has_encrypted_key(layer)) {
                continue;
            }
            let mut hidden = Diagnostics::new();
            for mut error in errors.clone() {
                if !error.notes.is_empty() {
                    error.notes = vec![HIDDEN_NOTE.to_owned()];
                }
                hidden.push(error.hide_source());
            }
            self.table.results[self.table.result_of[host as usize] as usize] = Err(hidden);
        }
    }
}
