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

/// Another value for one of these makes a run change the resource. Others, such as `backup`, may only say how.
const PROPERTIES: [&str; 10] =
    ["content", "enable", "ensure", "group", "line", "mode", "owner", "source", "target", "value"];

/// The resources that a change refreshes, such as `Service[nginx]`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Refreshes {
    /// Those that it refreshes on all of its hosts.
    pub certain: BTreeSet<String>,
    /// Those that it refreshes only on some hosts, or under a condition that Strata cannot decide.
    pub possible: BTreeSet<String>,
}

/// The subscriptions in one catalog. A resource is known by its position.
pub(crate) struct RefreshGraph(pub Vec<RefreshNode>);

#[derive(Default)]
pub(crate) struct RefreshNode {
    pub reaction: Reaction,
    /// Whether the host may lack it, or it may ignore an event.
    pub is_uncertain: bool,
    pub subscribers: Vec<usize>,
    pub containers: Vec<usize>,
    pub members: Vec<usize>,
}

/// What a resource does with an event, besides passing it to its members.
#[derive(Default)]
pub(crate) enum Reaction {
    #[default]
    Ignores,
    /// It only sends its own.
    Relays,
    /// It restarts or runs, and has this name.
    Refreshes(String),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Event {
    From(usize),
    To(usize),
}

impl RefreshGraph {
    /// `attribute` is `None` for a new resource. A command may have conditions that keep it from running.
    pub(crate) fn refreshes(
        &self,
        source: usize,
        attribute: Option<&str>,
        is_command: bool,
    ) -> Refreshes {
        let mut certain = BTreeSet::new();
        if !is_command && attribute.is_none_or(|it| PROPERTIES.contains(&it)) {
            certain = self.reached(source, |node| !node.is_uncertain);
        }
        Refreshes { possible: &self.reached(source, |_| true) - &certain, certain }
    }

    fn reached(&self, source: usize, may_enter: fn(&RefreshNode) -> bool) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        let mut seen = HashSet::new();
        let mut pending = vec![Event::From(source)];
        while let Some(event) = pending.pop() {
            if !seen.insert(event) {
                continue;
            }
            match event {
                Event::From(at) => {
                    pending.extend(self.0[at].subscribers.iter().copied().map(Event::To));
                    pending.extend(self.0[at].containers.iter().copied().map(Event::From));
                }
                Event::To(at) if may_enter(&self.0[at]) => {
                    let node = &self.0[at];
                    pending.extend(node.members.iter().copied().map(Event::To));
                    if !matches!(node.reaction, Reaction::Ignores) {
                        pending.push(Event::From(at));
                    }
                    if let Reaction::Refreshes(name) = &node.reaction {
                        names.insert(name.clone());
                    }
                }
                Event::To(_) => {}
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
