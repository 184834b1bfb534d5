//! The order in which people read a diff. A [layout](crate::diff::layout) puts an [`Outline`] into words.
//!
//! Suppose that `port` changes for three hosts. One starts failing, one gets another file, and one passes it to
//! a missing module. That gives three sections, in this order. The second has one entry: the key, with the file under it.
//! The [notes](Diff::closing_notes) come after all sections.

mod doubts;
mod listing;
mod notes;
mod sections;

use std::borrow::Cow;

pub use doubts::SharedDoubt;
pub use notes::{FittedNotes, Note, Topic};

use super::subject::{block_of_setting, type_of};
use super::{Change, Diff, Effect, Kind, Remainder, ResourceFate};
use crate::model::HostId;

/// The changes of a diff, the most important first.
#[derive(Debug)]
#[non_exhaustive]
pub struct Outline<'d> {
    /// Sorted by their outlook.
    pub sections: Vec<Section<'d>>,
    /// Those of [`Diff::no_effect`]. A short form has only a note about them.
    pub idle_keys: Vec<Section<'d>>,
}

/// The changes that reach the same hosts, with the same outlook.
#[derive(Debug)]
#[non_exhaustive]
pub struct Section<'d> {
    /// What happens to the hosts.
    pub outlook: Outlook,
    /// If it is set, the section has its changes, and its readers as hosts.
    pub remainder: Option<&'d Remainder>,
    /// In ascending order.
    pub hosts: Cow<'d, [HostId]>,
    /// The most telling first.
    pub entries: Vec<Entry<'d>>,
    /// The causes that put several changes in doubt, for exactly these hosts.
    pub doubts: Vec<SharedDoubt<'d>>,
}

/// What happens to the hosts of a section. This is also the order of the sections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Outlook {
    /// A catalog or a lookup starts failing.
    Breaks,
    /// A typical host starts failing, perhaps only because of its assumptions.
    MayBreak,
    /// They change.
    Changes,
    /// They may change.
    MayChange,
    /// A key or a class parameter changes, but no resource does.
    NoEffect,
}

/// Some changes of keys, and the changes of resources that follow from them. Either list may be empty.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Entry<'d> {
    /// The root key that makes the resources change. If `keys` is empty, another section has its values.
    pub cause: Option<&'d str>,
    /// In the order of the diff.
    pub keys: Vec<Item<'d>>,
    /// The most telling first.
    pub resources: Vec<Item<'d>>,
}

/// One change in an entry.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Item<'d> {
    /// The change.
    pub change: &'d Change,
    /// Whether a [`SharedDoubt`] gives the reason for its doubt.
    shares_doubt: bool,
}

/// How much a change matters to a reviewer, the most first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Weight {
    Failure,
    /// Something is taken off a host, or destroyed.
    Removal,
    /// A resource leaves the configuration, and stays on the host.
    Unmanaged,
    /// A variable of a stack, or a class parameter. It explains the changes after it.
    Input,
    Change,
    Addition,
    /// A change with values, but not a certain one.
    Doubt,
    Key,
    /// A class, a defined type, an output, a data source, or the order of resources.
    Structure,
    /// It says that something may change, but not how.
    Vague,
}

impl Diff {
    /// Arranges the changes for people. A verbose outline keeps each doubt with its change, and has the
    /// changes that only repeat others, those without effect, and those of new and retired hosts.
    pub fn outline(&self, is_verbose: bool) -> Outline<'_> {
        let mut idle_keys = Vec::new();
        for group in &self.no_effect {
            let keys = group.changes.iter().map(Item::new).collect();
            let mut section = Section::new(Outlook::NoEffect, Cow::Borrowed(&group.hosts));
            section.entries.push(Entry { keys, ..Entry::default() });
            idle_keys.push(section);
        }
        Outline { sections: sections::of(self, is_verbose), idle_keys }
    }

    /// Counts the hosts that change, and the further ones that may, for a headline.
    ///
    /// Unlike [`Self::changed`] and [`Self::may_change`], it leaves out a class parameter that changes no resource.
    pub fn affected_hosts(&self) -> [usize; 2] {
        [true, false]
            .map(|is_certain| self.certainty.iter().filter(|it| **it == Some(is_certain)).count())
    }
}

impl Outlook {
    /// The words after the hosts in a heading.
    pub const fn remark(self) -> Option<&'static str> {
        match self {
            Self::Breaks | Self::Changes => None,
            Self::MayBreak => Some("may break"),
            Self::MayChange => Some("may change"),
            Self::NoEffect => Some("without effect"),
        }
    }
}

impl<'d> Section<'d> {
    const fn new(outlook: Outlook, hosts: Cow<'d, [HostId]>) -> Self {
        Self { outlook, remainder: None, hosts, entries: Vec::new(), doubts: Vec::new() }
    }

    /// Among the sections with resources, the number of hosts matters more than the kind of change, unless that is a removal.
    fn weight(&self) -> Weight {
        match self.entries.iter().map(Entry::weight).min() {
            Some(Weight::Unmanaged | Weight::Addition | Weight::Doubt) => Weight::Change,
            other => other.unwrap_or(Weight::Vague),
        }
    }
}

impl Entry<'_> {
    fn weight(&self) -> Weight {
        let items = self.resources.iter().chain(&self.keys);
        items.map(|it| Weight::of(it.change)).min().unwrap_or(Weight::Vague)
    }
}

impl<'d> Item<'d> {
    pub(crate) const fn new(change: &'d Change) -> Self {
        Self { change, shares_doubt: false }
    }

    /// Says why the change is not certain and what would settle it, unless a [`SharedDoubt`] does.
    pub fn doubt(&self) -> Option<String> {
        (self.change.edit.doubt.is_some() && !self.shares_doubt)
            .then(|| doubts::explanation(&[self.change]))
    }
}

impl Weight {
    fn of(change: &Change) -> Self {
        Self::as_resource(change, change.edit.is_of_resource())
    }

    /// The edits of a bundle or of one Terraform module do not say whether they are those of resources.
    pub(crate) fn as_resource(change: &Change, is_resource: bool) -> Self {
        let edit = &change.edit;
        match edit.kind {
            _ if change.may_break => Self::Failure,
            Kind::Fails | Kind::Recovers | Kind::StillFails => Self::Failure,
            _ if edit.fate == Some(ResourceFate::Destroyed) => Self::Removal,
            Kind::Removed if edit.is_of_presence() => Self::Removal,
            _ if edit.is_vague() => Self::Vague,
            _ if !is_resource => Self::Key,
            _ if change.effect != Effect::Direct
                || change.is_of_container
                || edit.is_of_metaparameter()
                || is_structure(&edit.key) =>
            {
                Self::Structure
            }
            _ if edit.makes_absent() => Self::Removal,
            Kind::Removed if edit.is_one_sided() => Self::Unmanaged,
            Kind::Added if edit.is_one_sided() => Self::Addition,
            _ if edit.doubt.is_some() => Self::Doubt,
            _ => Self::Change,
        }
    }
}

fn is_structure(resource: &str) -> bool {
    block_of_setting(resource).is_some()
        || matches!(
            type_of(resource),
            "Anchor" | "data" | "output" | "import" | "moved" | "removed"
        )
}
