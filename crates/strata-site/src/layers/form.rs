//! [`Form`]: what only one kind of site has, and the rules in which the kinds differ.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::{Changes, OldAndNew};
use strata_lookup::{LevelReport, LookupKey};
use strata_merge::Lists;
use strata_value::{Key, Map, SecretLine, Value};

use super::diff::{LayerComparison, WantedKeys};
use super::lint::fix::LayerEntry;
use super::lint::fix::doubt::Doubts;
use super::{Evaluated, Layer, LayerId, LayeredFleet, Level, NamedValue, Uncertain};
use crate::diff::tally::Tally;
use crate::diff::{Diff, DiffPaths, Edit, Group, Ledger};
use crate::model::hosts::Column;
use crate::model::{HostId, Location, SecretInputs, State, WrittenFile};
use crate::secrets::EncryptedKeys;
use crate::test::catalog::{BlankCatalog, TestedCatalog};

/// The part of a [`LayeredFleet`] that its kind provides. The defaults fit files that merge with nothing to declare.
pub trait Form: Any + Send + Sync {
    // Values.

    /// Gives a value the kinds that YAML and JSON have.
    fn as_data(&self, value: &Value) -> Value {
        value.clone()
    }

    /// Rewrites a key as users write it, if the layers have it under another name.
    fn key_for(&self, _written: &str) -> Option<String> {
        None
    }

    /// Returns a key as the result or a layer of a host spells it, if that differs.
    fn key_in(
        &self,
        _fleet: &LayeredFleet,
        _host: HostId,
        _values: &Map,
        _key: &LookupKey,
    ) -> Option<LookupKey> {
        None
    }

    /// Whether a host takes a root key from its layers.
    fn declares(&self, _host: HostId, _key: Key) -> bool {
        true
    }

    /// How a deep merge treats lists.
    fn lists(&self) -> Lists {
        Lists::Replace
    }

    /// Whether a framework merges the values of a host, by rules of its own.
    fn has_own_merge(&self, _fleet: &LayeredFleet, _host: HostId) -> bool {
        false
    }

    /// Whether the framework of a host merges lists by the positions of their members.
    fn merges_lists_by_position(&self, _fleet: &LayeredFleet, _host: HostId) -> bool {
        false
    }

    /// Reports on each level, highest first, if the table does not tell what they do.
    fn reports(
        &self,
        _fleet: &LayeredFleet,
        _host: HostId,
        _key: &LookupKey,
    ) -> Option<Vec<LevelReport>> {
        None
    }

    /// Returns the kind's own answers, if it has any.
    fn evaluated(&self) -> Option<&dyn Evaluated> {
        None
    }

    /// Returns the kind's doubts about the table, if it has any.
    fn uncertain(&self) -> Option<&dyn Uncertain> {
        None
    }

    /// Evaluates a variable or a local, for each instance of its module.
    fn evaluate_name(&self, _name: &NamedValue<'_>) -> Vec<State> {
        Vec::new()
    }

    /// Whether a host has a value for a root key, but only a run can tell it.
    fn is_unknown_in_code(&self, _host: HostId, _key: Key) -> bool {
        false
    }

    /// Names what only a run can tell about a key that is unknown, or that has a placeholder.
    fn why_unknown(
        &self,
        _fleet: &LayeredFleet,
        _host: HostId,
        _key: &LookupKey,
    ) -> Option<Diagnostic> {
        None
    }

    /// Whether a run may read a further layer that has a root key, by a fact that the host's saved ones lack.
    fn may_read_more(&self, _fleet: &LayeredFleet, _host: HostId, _key: Key) -> bool {
        false
    }

    /// Whether a part of a value only stands for what a run will give.
    fn has_placeholder(&self, _value: &Value) -> bool {
        false
    }

    /// Lists the lines of code, of templates and of values that read some root keys, if the kind can tell.
    fn readers_of<'k>(&self, _keys: &[&'k str]) -> Vec<(&'k str, Location)> {
        Vec::new()
    }

    /// Renders the files of a host, if the kind has those instead of a catalog.
    fn written_files(&self, _fleet: &LayeredFleet, _host: HostId) -> Option<Vec<WrittenFile>> {
        None
    }

    // Files.

    /// The file that lists the layers or has them, such as a manifest.
    fn main_file(&self) -> Option<&Arc<SourceFile>> {
        None
    }

    /// Lists the data files among the layers that no level can name, if the kind looks for such files.
    fn strays(&self) -> Option<&[String]> {
        None
    }

    /// Whether the layers of a level are code, so that lint leaves their values alone.
    fn is_code(&self, _level: &Level) -> bool {
        false
    }

    /// Whether the layers are written in HCL, and not in YAML or JSON.
    fn has_hcl_layers(&self) -> bool {
        false
    }

    /// Whether a layer is all of its file. The rest of a playbook is code.
    fn is_whole_file(&self, _fleet: &LayeredFleet, _layer: LayerId) -> bool {
        true
    }

    /// The root key that is no data, and whose lines a listing leaves out.
    fn hidden_section(&self) -> &'static str {
        "sops"
    }

    /// The warnings about the main file.
    fn warnings(&self) -> Diagnostics {
        Diagnostics::new()
    }

    /// Says what the reader could not read, and what it assumes instead.
    fn notes(&self) -> Vec<Diagnostic> {
        Vec::new()
    }

    // Resources.

    /// Whether hosts have a catalog besides their keys.
    fn has_catalogs(&self) -> bool {
        false
    }

    /// Gives the same number to hosts that get the same resources.
    fn catalog_column(&self, fleet: &LayeredFleet) -> Column {
        fleet.table.result_of.clone()
    }

    /// Evaluates a host whose values resolve, for the tests of its resources.
    fn tested_catalog<'f>(
        &self,
        _fleet: &'f LayeredFleet,
        _host: HostId,
    ) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> {
        Ok(Box::new(BlankCatalog::Empty))
    }

    // Secrets.

    /// Finds the keys that `sops` encrypts.
    fn encrypted_keys(&self, _fleet: &LayeredFleet) -> EncryptedKeys {
        EncryptedKeys::default()
    }

    /// Adds the values of both sides that the code of this side uses as secrets.
    fn add_used_secrets(&self, _fleets: OldAndNew<&LayeredFleet>, _used: &mut SecretInputs) {}

    /// Lists the lines that its evaluations so far have computed from guessed secrets.
    fn guessed_lines(&self) -> BTreeSet<SecretLine> {
        BTreeSet::new()
    }

    // Diffs.

    /// Compares two hosts, if the table does not show all that differs.
    fn diff_hosts(
        &self,
        _fleet: &LayeredFleet,
        _hosts: OldAndNew<HostId>,
        _is_wanted: WantedKeys<'_>,
        _paths: DiffPaths<'_>,
    ) -> Option<Diff> {
        None
    }

    /// Whether the program of a host sees no difference in an edit.
    fn is_blind_to(&self, _fleet: &LayeredFleet, _host: HostId, _edit: &Edit) -> bool {
        false
    }

    /// Returns the edits that the values do not show. Each group has the hosts that read the same layers.
    fn further_edits(
        &self,
        _comparison: &LayerComparison<'_>,
        _groups: &[Vec<HostId>],
        _is_wanted: WantedKeys<'_>,
        _paths: DiffPaths<'_>,
    ) -> Tally {
        Tally::default()
    }

    /// If it [has catalogs](Self::has_catalogs), returns the changes of all resources. `keys_by_host` has the changed root keys of each host.
    fn compare_catalogs(
        &self,
        _comparison: &LayerComparison<'_>,
        _keys_by_host: &[&[Key]],
        _ledger: &mut Ledger<'_>,
    ) -> Vec<Group> {
        Vec::new()
    }

    /// Adds a gap for each input that git does not have, other than the files that were read.
    fn add_untracked(&self, _fleet: &LayeredFleet, _changes: &Changes, _ledger: &mut Ledger<'_>) {}

    /// Whether a file that was read is installed by a tool, so that git need not have it.
    fn is_installed(&self, _fleet: &LayeredFleet, _file: &str) -> bool {
        false
    }

    // Lint.

    /// Reports a layer without hosts, unless a host whose search has failed may be one.
    fn unread_layer(&self, fleet: &LayeredFleet, layer: &Layer) -> Option<Diagnostic> {
        super::lint::unread_file(fleet, layer)
    }

    /// Whether a layer that loses its last key no longer applies, so that another one does.
    fn needs_a_key_in_each_layer(&self) -> bool {
        false
    }

    /// Returns the reason why `--fix` may remove nothing from a layer.
    fn forbids_fixes(&self, _fleet: &LayeredFleet, _layer: LayerId) -> Option<&'static str> {
        None
    }

    /// Returns the reason why another reader of the files may need an entry that is redundant for Strata.
    fn doubts_fix(&self, _doubts: &Doubts<'_>, _entry: &LayerEntry<'_>) -> Option<&'static str> {
        None
    }
}
