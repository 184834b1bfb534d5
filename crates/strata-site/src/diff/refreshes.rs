//! Finds the services and commands that a change refreshes.
//!
//! A resource that changes sends an event to its subscribers, and to those of each container around it. A container
//! that gets an event passes it to its members. A service or a command that gets one sends its own. Take this code:
//!
//! ```puppet
//! class config { file { '/a': } }
//! class daemon { exec { 'reload': } ~> service { 'web': } }
//! Class['config'] ~> Exec['reload']
//! ```
//!
//! The event of `File[/a]` goes up to `Class[Config]`, over to `Exec[reload]`, and on to `Service[web]`.
//!
//! A refresh is only possible, not certain, if just some hosts have the subscriber or an opaque
//! value decides that. The same holds if the changed resource is a command, which may not run. For
//! a module that is not installed, its class is named.

use std::collections::BTreeSet;

use hashbrown::HashSet;

use crate::model::records::SENSITIVE;

/// The attributes whose change makes a run change the resource. Others, such as `backup`, may only
/// say how to change it.
const PROPERTIES: [&str; 10] =
    ["content", "enable", "ensure", "group", "line", "mode", "owner", "source", "target", "value"];

/// The resources that a change refreshes, such as `Service[nginx]`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Refreshes {
    /// The resources that it refreshes on all of its hosts.
    pub certain: BTreeSet<String>,
    /// The resources that it refreshes only on some hosts, or under a condition that Strata cannot decide.
    pub possible: BTreeSet<String>,
}

/// The subscriptions in one catalog. A resource is known by its position.
pub struct RefreshGraph(pub Vec<RefreshNode>);

/// One resource in a [`RefreshGraph`], with the positions of the resources that it is linked to.
#[derive(Default)]
pub struct RefreshNode {
    pub reaction: Reaction,
    /// Whether the host may lack the resource, or the resource may ignore an event.
    pub is_uncertain: bool,
    pub subscribers: Vec<usize>,
    pub containers: Vec<usize>,
    pub members: Vec<usize>,
}

/// How a resource reacts to an event, besides passing it to its members.
#[derive(Default)]
pub enum Reaction {
    /// It does nothing.
    #[default]
    Ignores,
    /// It sends an event of its own, and does nothing else.
    Relays,
    /// It restarts or runs, and sends an event of its own. A diff lists it by this name.
    Refreshes(String),
}

/// One step on the way of an event, with the position of a resource.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Event {
    SentBy(usize),
    ReceivedBy(usize),
}

/// Says which resources a search follows an event through.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Receivers {
    OnlyCertain,
    All,
}

impl RefreshGraph {
    /// Returns the resources that are refreshed if `attribute` of the resource at `source` changes.
    ///
    /// `attribute` is `None` for a new resource. A command may have conditions that keep it from running.
    pub fn refreshes(&self, source: usize, attribute: Option<&str>, is_command: bool) -> Refreshes {
        let surely_sends_event =
            !is_command && attribute.is_none_or(|name| PROPERTIES.contains(&name));
        let certain = if surely_sends_event {
            self.refreshed_by(source, Receivers::OnlyCertain)
        } else {
            BTreeSet::new()
        };
        let possible = &self.refreshed_by(source, Receivers::All) - &certain;
        Refreshes { certain, possible }
    }

    /// Follows an event from `source`, and returns the names of the resources that it refreshes.
    fn refreshed_by(&self, source: usize, receivers: Receivers) -> BTreeSet<String> {
        let Self(nodes) = self;
        let mut names = BTreeSet::new();
        let mut seen = HashSet::new();
        let mut pending = vec![Event::SentBy(source)];
        while let Some(event) = pending.pop() {
            if !seen.insert(event) {
                continue;
            }
            match event {
                Event::SentBy(position) => {
                    let sender = &nodes[position];
                    pending.extend(sender.subscribers.iter().copied().map(Event::ReceivedBy));
                    pending.extend(sender.containers.iter().copied().map(Event::SentBy));
                }
                Event::ReceivedBy(position) => {
                    let receiver = &nodes[position];
                    if receiver.is_uncertain && receivers == Receivers::OnlyCertain {
                        continue;
                    }
                    pending.extend(receiver.members.iter().copied().map(Event::ReceivedBy));
                    match &receiver.reaction {
                        Reaction::Ignores => {}
                        Reaction::Relays => pending.push(Event::SentBy(position)),
                        Reaction::Refreshes(name) => {
                            pending.push(Event::SentBy(position));
                            names.insert(name.clone());
                        }
                    }
                }
            }
        }
        names
    }
}

impl Refreshes {
    /// Lists the sets that are not empty, each with its verb.
    pub fn by_verb(&self) -> Vec<(&'static str, &BTreeSet<String>)> {
        let mut sets = vec![("refreshes", &self.certain), ("may refresh", &self.possible)];
        sets.retain(|(_, names)| !names.is_empty());
        sets
    }

    /// Adds what the same change refreshes on other hosts.
    pub(crate) fn merge(&mut self, other: Self) {
        // A refresh stays certain only if both have it.
        self.possible.extend(&self.certain ^ &other.certain);
        self.possible.extend(other.possible);
        self.certain.retain(|name| other.certain.contains(name));
    }

    /// Hides the titles in the names that `is_secret` selects.
    pub(crate) fn hide(&mut self, is_secret: impl Fn(&str) -> bool) {
        let hidden = |name: String| match name.split_once('[') {
            Some((ty, _)) if is_secret(&name) => format!("{ty}[{SENSITIVE}]"),
            _ => name,
        };
        for names in [&mut self.certain, &mut self.possible] {
            *names = std::mem::take(names).into_iter().map(hidden).collect();
        }
    }
}
