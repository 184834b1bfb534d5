//! Sums up the facts that a catalog depends on, so that a host can tell an edit from a changed fact.

use std::collections::BTreeMap;

use strata_value::json::{self, Order};
use strata_value::{Key, Value};

use super::Inputs;
use crate::Configuration;
use crate::bundle::Digest;

/// For the dotted path of each fact in use, a short digest of its value.
pub type FactDigests = BTreeMap<String, String>;

impl Inputs<'_> {
    /// Covers the facts that choose the layers, and those that the code can read.
    ///
    /// Returns `None` if the code lists hosts, because it then depends on their facts too.
    pub fn fact_digests(&self, code: &Configuration, facts: &Value) -> Option<FactDigests> {
        const DIGITS: usize = 12;
        if code.inventory().is_some() {
            return None;
        }
        let of_layers = self.manifest.layers.iter().flat_map(|layer| layer.template.facts());
        let options = json::Options { order: Order::Sorted, ..json::Options::default() };
        let mut digests = FactDigests::new();
        for path in of_layers.chain(code.fact_paths().iter().map(Vec::as_slice)) {
            let mut text = String::new();
            if let Some(value) = fact_at(facts, path) {
                json::write_to(value, &options, &mut text).ok()?;
            }
            let digest = Digest::of(&text).to_string();
            let names: Vec<_> = path.iter().map(Key::to_string).collect();
            digests.insert(names.join("."), digest[digest.len() - DIGITS..].to_owned());
        }
        Some(digests)
    }
}

/// A list or a string stands for all paths into it.
fn fact_at<'f>(facts: &'f Value, path: &[Key]) -> Option<&'f Value> {
    match (facts.as_map(), path) {
        (Some(map), [first, rest @ ..]) => fact_at(map.get(*first)?, rest),
        _ => Some(facts),
    }
}
