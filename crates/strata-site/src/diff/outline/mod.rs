//! Arranges a diff in the order in which people read it. A [layout](crate::diff::layout) puts an [`Outline`] into words.
//!
//! An outline is a list of [sections](Section). A section holds the changes that reach the same hosts and
//! have the same [`Outlook`], such as "breaks" or "may change". Each of its [entries](Entry) puts changed
//! resources under the key that causes them.
//!
//! Suppose that `port` changes for three hosts. One starts failing, one gets another file, and one passes it to
//! a missing module. That gives three sections, in this order. The second has one entry: the key, with the file under it.
//! The [notes](Diff::closing_notes) come after all sections.

mod doubts;
mod listing;
mod notes;
mod sections;
mod weight;

use std::borrow::Cow;

pub use doubts::SharedDoubt;
pub use notes::{FittedNotes, Note, Topic};
pub(crate) use weight::Weight;

use super::{Change, Diff, Kind, Remainder};
use crate::model::HostId;

/// The changes of a diff, the most important first.
#[derive(Debug)]
pub struct Outline<'d> {
    /// The sections, sorted by their outlook.
    pub sections: Vec<Section<'d>>,
    /// The sections for [`Diff::no_effect`]. A short form has only a note about them.
    pub idle_keys: Vec<Section<'d>>,
}

/// The changes that reach the same hosts, with the same outlook.
#[derive(Debug)]
pub struct Section<'d> {
    pub outlook: Outlook,
    /// The remainder, if no compared host shows the changes. `hosts` then has the samples that read the changed text.
    pub remainder: Option<&'d Remainder>,
    /// The hosts, in ascending order.
    pub hosts: Cow<'d, [HostId]>,
    /// The entries, the most important first.
    pub entries: Vec<Entry<'d>>,
    /// The causes that put several changes in doubt, for exactly these hosts.
    pub doubts: Vec<SharedDoubt<'d>>,
}

/// The expected result for the hosts of a section. This is also the order of the sections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outlook {
    /// A catalog or a lookup starts failing.
    Breaks,
    /// A host starts failing, unless an assumption is wrong or unseen code prevents it.
    MayBreak,
    /// The hosts change.
    Changes,
    /// The hosts may change.
    MayChange,
    /// A key or a class parameter changes, but no resource does.
    NoEffect,
}

/// Some changes of keys, and the changes of resources that follow from them. Either list may be empty.
#[derive(Debug, Default)]
pub struct Entry<'d> {
    /// The root key that makes the resources change. If `keys` is empty, another section has its values.
    pub cause: Option<&'d str>,
    /// The changes of keys, in the order of the diff.
    pub keys: Vec<Item<'d>>,
    /// The changes of resources, the most important first.
    pub resources: Vec<Item<'d>>,
}

/// One change in an entry.
#[derive(Clone, Copy, Debug)]
pub struct Item<'d> {
    pub change: &'d Change,
    /// Whether a [`SharedDoubt`] gives the reason for its doubt.
    shares_doubt: bool,
}

impl Diff {
    /// Arranges the changes for people.
    ///
    /// A verbose outline keeps each doubt with its change. It also has the changes that only repeat
    /// others, that have no effect, or that belong to new and retired hosts.
    pub fn outline(&self, is_verbose: bool) -> Outline<'_> {
        let mut idle_keys = Vec::new();
        for group in &self.no_effect {
            let keys = group.changes.iter().map(Item::new).collect();
            let mut section = Section::new(Outlook::NoEffect, Cow::Borrowed(&group.hosts));
            section.entries.push(Entry { keys, ..Entry::default() });
            idle_keys.push(section);
        }
        Outline { sections: sections::build(self, is_verbose), idle_keys }
    }

    /// Whether only the new side has these hosts.
    pub(crate) fn are_new(&self, hosts: &[HostId]) -> bool {
        let is_arrival =
            |change: &Change| change.edit.is_of_presence() && change.edit.kind == Kind::Added;
        let arrivals = self.resources.iter().filter(|group| group.changes.iter().any(is_arrival));
        hosts.iter().all(|&host| arrivals.clone().any(|group| group.has_host(host)))
    }
}

impl Outlook {
    /// The words after the hosts in a heading.
    pub const fn remark(self) -> Option<&'static str> {
        match self {
            Self::Breaks | Self::Changes => None,
            Self::MayBreak => Some("may fail"),
            Self::MayChange => Some("may change"),
            Self::NoEffect => Some("without effect"),
        }
    }
}

impl<'d> Section<'d> {
    const fn new(outlook: Outlook, hosts: Cow<'d, [HostId]>) -> Self {
        Self { outlook, remainder: None, hosts, entries: Vec::new(), doubts: Vec::new() }
    }
}

impl<'d> Item<'d> {
    pub(crate) const fn new(change: &'d Change) -> Self {
        Self { change, shares_doubt: false }
    }

    /// Says why the change is not certain and what would settle it, unless a [`SharedDoubt`] does.
    pub fn doubt(&self) -> Option<String> {
        if self.change.edit.doubt.is_none() || self.shares_doubt {
            return None;
        }
        Some(doubts::explanation(&[self.change]))
    }
}
