//! [`Weight`]: how much a change matters to a reviewer. An outline shows the weightiest changes first.

use super::{Entry, Section};
use crate::diff::subject::{block_of_setting, type_of};
use crate::diff::{Change, Effect, Kind, ResourceFate};

/// How much a change matters to a reviewer. The most important weight is first, so it is the *minimum*.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Weight {
    /// A host or a lookup starts, stops or keeps failing.
    Failure,
    /// Something is taken off a host, or destroyed.
    Removal,
    /// A resource leaves the configuration, and stays on the host.
    Unmanaged,
    /// A variable of a stack, or a class parameter. It explains the changes after it.
    Input,
    /// A resource changes for certain.
    Change,
    /// A resource is new.
    Addition,
    /// A change with values, but not a certain one.
    Doubt,
    /// A new resource is to be absent. Usually the host never had it, so a layout shows it last.
    AbsentAddition,
    /// A key of the data changes.
    Key,
    /// A class, a defined type, an output, a data source, or the order of resources.
    Structure,
    /// Something may change, but the edit does not say how.
    Vague,
}

impl Weight {
    /// Whether it is a failure, or may take something off a host. A cut keeps all such changes.
    pub(crate) const fn is_alarming(self) -> bool {
        matches!(self, Self::Failure | Self::Removal | Self::AbsentAddition)
    }

    /// Weighs a change whose edit says whether it is about a resource.
    pub(super) fn of(change: &Change) -> Self {
        Self::as_resource(change, change.edit.is_of_resource)
    }

    /// Weighs a change as one of a resource, or as one of a key.
    ///
    /// The caller decides, because the edits of a bundle or of one Terraform module do not say which they are.
    pub(crate) fn as_resource(change: &Change, is_resource: bool) -> Self {
        let edit = &change.edit;
        if change.is_possible_failure()
            || matches!(edit.kind, Kind::Fails | Kind::Recovers | Kind::StillFails)
        {
            return Self::Failure;
        }
        let is_retired_host = edit.kind == Kind::Removed && edit.is_of_presence();
        if is_retired_host
            || matches!(edit.fate, Some(ResourceFate::Destroyed | ResourceFate::Purged(_)))
        {
            return Self::Removal;
        }
        if edit.is_vague() {
            return Self::Vague;
        }
        if !is_resource {
            return Self::Key;
        }
        if is_structural(change) {
            return Self::Structure;
        }
        match edit.kind {
            Kind::Added if edit.is_one_sided() && edit.makes_absent() => Self::AbsentAddition,
            _ if edit.makes_absent() => Self::Removal,
            Kind::Removed if edit.is_one_sided() => Self::Unmanaged,
            Kind::Added if edit.is_one_sided() => Self::Addition,
            _ if edit.doubt.is_some() => Self::Doubt,
            _ => Self::Change,
        }
    }
}

impl Section<'_> {
    /// Returns the weight of the most important entry.
    ///
    /// Among the sections with resources, the number of hosts matters more than the kind of change,
    /// unless that is a removal. So the other kinds all count as [`Weight::Change`].
    pub(super) fn weight(&self) -> Weight {
        let mut keys = self.entries.iter().flat_map(|entry| &entry.keys);
        let has_value_of_stack = keys.any(|item| {
            item.change.edit.is_of_input() || item.change.edit.key.starts_with("local.")
        });
        match self.entries.iter().map(Entry::weight).min() {
            // A value of many stacks explains the resources of a few, so it must not sort after them.
            Some(Weight::Key) if has_value_of_stack => Weight::Change,
            Some(Weight::Unmanaged | Weight::Addition | Weight::Doubt | Weight::AbsentAddition) => {
                Weight::Change
            }
            Some(weight) => weight,
            None => Weight::Vague,
        }
    }
}

impl Entry<'_> {
    /// Returns the weight of the most important change.
    pub(super) fn weight(&self) -> Weight {
        let items = self.resources.iter().chain(&self.keys);
        items.map(|item| Weight::of(item.change)).min().unwrap_or(Weight::Vague)
    }
}

/// Whether the change of a resource is about how the configuration is organized, and not about a thing on a host.
fn is_structural(change: &Change) -> bool {
    const STRUCTURAL_TYPES: [&str; 6] = ["Anchor", "data", "output", "import", "moved", "removed"];
    let edit = &change.edit;
    change.effect != Effect::Direct
        || change.is_of_container
        || edit.is_of_metaparameter()
        || block_of_setting(&edit.key).is_some()
        || STRUCTURAL_TYPES.contains(&type_of(&edit.key))
}
