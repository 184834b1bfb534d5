//! Puts edits in doubt if a host may read further files, which the table of layers does not give it.
//!
//! Each such set of files is an *alternative*. The host is compared once without any, and once for each alternative.
//! An edit that all comparisons give is certain. Any other gets a doubt, such as "unless it also gets `local.yaml`".

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::first_of;
use strata_files::OldAndNew;
use strata_lookup::LookupKey;
use strata_value::Map;

use super::LayerComparison;
use crate::diff::{DiffPaths, Edit};
use crate::layers::LayeredFleet;
use crate::model::marks::hidden_if;
use crate::model::{HostId, State};

impl<'f> LayerComparison<'f> {
    /// Lists each set of further files that a host may read on some side, with the values that it then has.
    pub(super) fn alternatives(&self, host: HostId) -> Vec<(&'f [String], OldAndNew<&'f Map>)> {
        let alternatives = self.ask_both(host, LayeredFleet::alternatives).into_iter().flatten();
        let sets: BTreeSet<_> = alternatives.map(|alternative| &alternative.files[..]).collect();
        let mut all = Vec::new();
        for files in sets {
            let values = self.ask_both(host, |fleet, host| fleet.values_with(host, files));
            if let OldAndNew { old: Some(old), new: Some(new) } = values {
                all.push((files, OldAndNew { old, new }));
            }
        }
        // A doubt names the first set that its edit depends on, so the smallest sets come first.
        all.sort_by_key(|(files, _)| files.len());
        all
    }

    /// Puts in doubt the edits of a root key that further files would undo, and adds those that they would cause.
    pub(super) fn with_alternatives(
        &self,
        host: HostId,
        key: &LookupKey,
        is_secret: bool,
        paths: DiffPaths<'_>,
        edits: Vec<Edit>,
    ) -> Vec<Edit> {
        let alternatives = self.alternatives(host);
        if alternatives.is_empty() {
            return edits;
        }
        let mut all = edits.clone();
        let mut seen: HashSet<_> = edits.iter().cloned().collect();
        for (files, values) in alternatives {
            let OldAndNew { old, new } = values.map(|values| self.state_in(values, key, is_secret));
            let others = Edit::between_at(key.as_str(), paths, &old, &new);
            let condition = format!("it also gets {}", first_of(files));
            let known: HashSet<_> = others.iter().collect();
            for (edit, shown) in edits.iter().zip(&mut all) {
                if !known.contains(edit) {
                    shown.doubt.get_or_insert_with(|| format!("unless {condition}"));
                }
            }
            for other in &others {
                if seen.insert(other.clone()) {
                    all.push(Edit { doubt: Some(format!("if {condition}")), ..other.clone() });
                }
            }
        }
        all
    }

    /// Returns the state of a key among a host's values, with its secrets marked.
    fn state_in(&self, values: &Map, key: &LookupKey, is_secret: bool) -> State {
        let Some(value) = values.get(key.root()) else { return State::Missing };
        let value = self.fleets.new.marked_by_key(key, value);
        State::Value(hidden_if(is_secret, &self.with_encrypted_keys_marked(key, &value)))
    }
}
