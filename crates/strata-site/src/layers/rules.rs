//! [`Rules`] and [`HostRules`]: the ways in which kinds differ, as data.
//!
//! A kind puts them into its [table of layers](super::Table), so that shared code never asks which kind it has.

use hashbrown::HashSet;
use strata_files::Files;
use strata_merge::Lists;
use strata_value::{Key, Map, Value};

/// The rules of a whole table.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "each kind has its own combination")]
pub struct Rules {
    pub keys: Keys,
    /// Converts a value to the types of YAML and JSON, as [`of_hcl`](super::of_hcl) does.
    pub as_data: fn(&Value) -> Value,
    /// How a deep merge treats lists.
    pub lists: Lists,
    /// Whether a string in a layer may be an expression with facts.
    pub has_expressions: bool,
    /// Whether [`Form::find`](super::Form::find) gives the values. Otherwise they follow from the table.
    pub is_evaluated: bool,
    /// Whether hosts with the same layers may have different doubts, each about a part of a value.
    pub has_doubts_by_path: bool,
    /// Whether hosts have a catalog besides their keys.
    pub has_catalogs: bool,
    /// Whether the layers are written in HCL, and not in YAML or JSON.
    pub has_hcl_layers: bool,
    /// Whether a message about a failed host may quote its values.
    pub has_values_in_errors: bool,
    /// Whether a layer that loses its last key no longer applies, so that another one does.
    pub needs_a_key_in_each_layer: bool,
    /// The root key that is no data, and whose lines a listing leaves out.
    pub hidden_section: &'static str,
    /// Whether a tool has installed a file, so that git need not have it.
    pub is_installed: fn(&str, &dyn Files) -> bool,
}

/// Where the root keys come from, and how they merge.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Keys {
    /// Typed variables. Each host has all of them.
    Declared,
    /// The keys in the layers of a CCM document, which has one merge for all keys.
    OfDocument,
    /// The keys in the layers, which nothing declares. Maps always merge, hosts may disagree on where they have maps, and keys keep their order.
    Free,
}

/// What holds for one host, besides its layers.
#[derive(Default)]
pub struct HostRules {
    /// The only root keys that it takes from its layers.
    pub declared: Option<HashSet<Key>>,
    /// The root keys that have a value, although only a run can tell it.
    pub computed: Vec<Key>,
    /// Whether code that Strata has not read may declare further root keys.
    pub may_declare_more: bool,
    /// Its files that are encrypted as a whole, as by Ansible Vault, so that even their keys are unknown.
    pub sealed_files: Vec<String>,
    /// The values that it would have with further files, which it may or may not read.
    pub alternatives: Vec<Alternative>,
    /// Whether a framework, such as Helm or Spring, merges its values by rules of its own.
    pub has_own_merge: bool,
    /// Whether that framework merges lists by the positions of their members.
    pub merges_lists_by_position: bool,
    /// Tells whether that framework reads two different values alike.
    pub reads_alike: Option<fn(&Value, &Value) -> bool>,
}

/// The values of a host if it also reads some files that the table does not give it.
pub struct Alternative {
    pub files: Vec<String>,
    pub values: Map,
}

impl Rules {
    /// For files that merge with nothing to declare.
    pub const PLAIN: Self = Self {
        keys: Keys::Free,
        as_data: Value::clone,
        lists: Lists::Replace,
        has_expressions: false,
        is_evaluated: false,
        has_doubts_by_path: false,
        has_catalogs: false,
        has_hcl_layers: false,
        has_values_in_errors: false,
        needs_a_key_in_each_layer: false,
        hidden_section: "sops",
        is_installed: |_, _| false,
    };
}

impl HostRules {
    pub(super) const NONE: &Self = &Self {
        declared: None,
        computed: Vec::new(),
        may_declare_more: false,
        sealed_files: Vec::new(),
        alternatives: Vec::new(),
        has_own_merge: false,
        merges_lists_by_position: false,
        reads_alike: None,
    };

    /// Whether only a run can tell the value of a root key, or whether it has one.
    pub fn is_computed(&self, key: Key) -> bool {
        self.computed.contains(&key) || self.may_declare_more && !self.declares(key)
    }

    pub fn declares(&self, key: Key) -> bool {
        self.declared.as_ref().is_none_or(|all| all.contains(&key))
    }
}
