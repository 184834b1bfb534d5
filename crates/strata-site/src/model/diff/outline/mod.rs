//! The order in which people read a diff. The text format, Markdown and the explorer all draw an [`Outline`].
//!
//! Suppose that `port` changes for three hosts. One starts failing, one gets another file, and one passes it to
//! a missing module. That gives three sections, in this order. The second has one entry: the key, with the file under it.
//! The [notes](Diff::closing_notes) come after all sections.

mod doubts;
mod notes;
mod sections;

use std::borrow::Cow;

pub use doubts::SharedDoubt;
pub use notes::{FittedNotes, Note, Topic};

use super::{Change, Diff, Kind, Remainder, ResourceFate};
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

/// How much a change tells a reviewer, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Failure,
    Lines,
    Resource,
    Key,
    /// A class, or the order of resources.
    Structure,
    /// It says that something may change, but not how.
    Vague,
}

impl Diff {
    /// Arranges the changes for people. A verbose outline keeps each doubt with its change, and has the
    /// class parameters that only repeat their keys.
    pub fn outline(&self, is_verbose: bool) -> Outline<'_> {
        let mut idle_keys = Vec::new();
        for group in &self.no_effect {
            let keys =
                group.changes.iter().map(|change| Item { change, shares_doubt: false }).collect();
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

    /// Among the sections with resources, the number of hosts matters more than the kind of change.
    fn weight(&self) -> Weight {
        match self.entries.iter().map(Entry::weight).min() {
            Some(Weight::Lines) => Weight::Resource,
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

impl Item<'_> {
    /// Says why the change is not certain and what would settle it, unless a [`SharedDoubt`] does.
    pub fn doubt(&self) -> Option<String> {
        (self.change.edit.doubt.is_some() && !self.shares_doubt)
            .then(|| doubts::explanation(&[self.change]))
    }
}

impl Weight {
    fn of(Change { edit, may_break, .. }: &Change) -> Self {
        match edit.kind {
            _ if *may_break || edit.fate == Some(ResourceFate::Destroyed) => Self::Failure,
            _ if edit.is_vague() => Self::Vague,
            _ if !edit.is_of_resource() => Self::Key,
            Kind::Fails | Kind::Recovers => Self::Failure,
            _ if edit.class().is_some() || edit.is_of_metaparameter() => Self::Structure,
            _ if edit.key.starts_with("Anchor[") => Self::Structure,
            _ if edit.has_lines() => Self::Lines,
            _ => Self::Resource,
        }
    }
}
