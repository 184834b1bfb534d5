//! Who is refreshed by whom, under the names that the record of owed refreshes uses.

use std::collections::{BTreeSet, HashMap};

use super::owed::{Debt, Owed};
use crate::source::Resources;
use crate::types::service::UNIT;
use crate::types::{Desired, Subscriber};

/// Lists are indexed by resource.
pub(super) struct Subscriptions<'a> {
    subscribers: Vec<Option<Subscription<'a>>>,
    /// The names of each resource's subscribers, each with the resource's id.
    listeners: Vec<Vec<(String, &'a str)>>,
    by_key: HashMap<String, Vec<usize>>,
    /// The causes that any resource with a name subscribes to.
    claimed: HashMap<String, BTreeSet<&'a str>>,
}

struct Subscription<'a> {
    name: String,
    causes: BTreeSet<&'a str>,
    /// Whether the name means the same in every source. If so, it also pays for causes that were
    /// renamed or removed. Otherwise those belong to another manifest.
    is_global: bool,
}

impl<'a> Subscriptions<'a> {
    pub(super) fn new(resources: &'a Resources<'_>) -> Self {
        let list = &resources.list;
        let mut listeners = vec![Vec::new(); list.len()];
        let mut claimed: HashMap<String, BTreeSet<&str>> = HashMap::new();
        let mut occurrences: HashMap<&str, usize> = HashMap::new();
        let subscribers = list.iter().map(|resource| {
            let (name, is_global) = match resource.desired()?.subscriber()? {
                Subscriber::Unit(unit) => (format!("{UNIT}{unit}"), true),
                Subscriber::Command => {
                    let count =
                        occurrences.entry(&resource.id).and_modify(|n| *n += 1).or_insert(1);
                    let suffix = if *count > 1 { format!(" ({count})") } else { String::new() };
                    (format!("{}{suffix}", resource.id), resources.is_whole_host)
                }
            };
            for &cause in &resource.subscribes {
                listeners[cause].push((name.clone(), &*list[cause].id));
            }
            let causes: BTreeSet<_> = resource.subscribes.iter().map(|&at| &*list[at].id).collect();
            claimed.entry(name.clone()).or_default().extend(&causes);
            Some(Subscription { name, causes, is_global })
        });
        let mut by_key: HashMap<_, Vec<_>> = HashMap::new();
        for (index, resource) in list.iter().enumerate() {
            if let Some(key) = resource.desired().and_then(Desired::key) {
                by_key.entry(key).or_default().push(index);
            }
        }
        Self { subscribers: subscribers.collect(), listeners, by_key, claimed }
    }

    /// Passes the debts of subscribers that are no longer declared to the other subscribers of
    /// the same cause and type. Fixing a typo renames a subscriber, and must not lose its refresh.
    ///
    /// The original stays, in case another manifest declares that subscriber.
    pub(super) fn pass_on_debts(&self, owed: &mut Owed) {
        for (name, cause, debt) in owed.clone().all() {
            if debt.is_passed_on || self.claimed.contains_key(name) {
                continue;
            }
            for heir in self.subscribers.iter().flatten() {
                if heir.causes.contains(cause)
                    && heir.name.starts_with(UNIT) == name.starts_with(UNIT)
                {
                    owed.set(&heir.name, cause, Some(Debt { changed_at: None, ..debt }));
                    owed.set(name, cause, Some(Debt { is_passed_on: true, ..debt }));
                }
            }
        }
    }

    /// Returns a warning for each debt that no resource can pay. It counts as passed on, so that only
    /// one run warns.
    pub(super) fn give_up_debts(&self, owed: &mut Owed) -> Vec<String> {
        let mut warnings = Vec::new();
        for (name, cause, debt) in owed.clone().all() {
            if !debt.is_passed_on && !self.claimed.contains_key(name) {
                owed.set(name, cause, Some(Debt { is_passed_on: true, ..debt }));
                warnings.push(format!(
                    "{name} still owes a refresh for {cause}, but is not declared; refresh it by hand"
                ));
            }
        }
        warnings
    }

    /// The name under which a resource owes refreshes, if its type has them.
    pub(super) fn name(&self, index: usize) -> Option<&str> {
        self.subscribers[index].as_ref().map(|subscription| subscription.name.as_str())
    }

    /// Lists the names of the subscribers of a resource.
    pub(super) fn subscribers_of(&self, index: usize) -> Vec<String> {
        let names: BTreeSet<_> = self.listeners[index].iter().map(|(name, _)| name).collect();
        names.into_iter().cloned().collect()
    }

    /// Whether some resource has this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.claimed.contains_key(name)
    }

    pub(super) fn causes(&self, name: &str) -> &BTreeSet<&'a str> {
        &self.claimed[name]
    }

    /// Returns the refreshes, as subscriber and cause, for a change to a resource and to the
    /// things with the keys in `also`.
    pub(super) fn consequences(&self, index: usize, also: &[String]) -> BTreeSet<(&str, &str)> {
        let changed = also.iter().filter_map(|key| self.by_key.get(key)).flatten().chain([&index]);
        changed
            .flat_map(|&at| &self.listeners[at])
            .map(|(name, cause)| (name.as_str(), *cause))
            .collect()
    }

    /// Returns the debts that a resource has to pay, by cause.
    pub(super) fn debts(&self, index: usize, owed: &Owed) -> Vec<(String, Debt)> {
        let Some(own) = &self.subscribers[index] else { return Vec::new() };
        let is_own = |cause: &str| {
            own.causes.contains(cause) || own.is_global && !self.claimed[&own.name].contains(cause)
        };
        let debts = owed.of(&own.name).filter(|(cause, debt)| debt.is_of_prune || is_own(cause));
        debts.map(|(cause, debt)| (cause.clone(), *debt)).collect()
    }
}
