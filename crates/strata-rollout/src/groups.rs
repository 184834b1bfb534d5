//! Shows what many hosts have in common once.
//!
//! Each host has a list of items, such as the changes of its plan. Equal items are joined, and those that
//! reach the same hosts form a group:
//!
//! ```text
//! web1: a, b, "ssh web1"        web1, web2, db1:  a
//! web2: a, b, "ssh web2"   =>   web1, web2:       b, "ssh HOST"
//! db1:  a
//! ```
//!
//! An item that only one host has gets a second chance, with that host's name taken out.

use std::collections::BTreeMap;

/// Stands for each host's own name.
const ANY_HOST: &str = "HOST";

/// Some lines that belong together, each with a style of the caller's choice.
pub type Item<S> = Vec<(S, String)>;

/// The items that exactly these hosts have.
#[derive(Debug, PartialEq, Eq)]
pub struct Group<'h, S> {
    /// In the order in which they were given.
    pub hosts: Vec<&'h str>,
    /// In the order of the first host.
    pub items: Vec<Item<S>>,
}

/// A host's position, and that of an item in its list.
type Place = (usize, usize);

/// Returns the groups with the most hosts first.
pub fn of<'h, S: Ord + Clone>(hosts: &[(&'h str, Vec<Item<S>>)]) -> Vec<Group<'h, S>> {
    let mut equal: BTreeMap<&Item<S>, Vec<Place>> = BTreeMap::new();
    for (host, (_, items)) in hosts.iter().enumerate() {
        for (at, item) in items.iter().enumerate() {
            let places = equal.entry(item).or_default();
            if places.last().is_none_or(|last| last.0 != host) {
                places.push((host, at));
            }
        }
    }
    let mut joined = Vec::new();
    let mut alike: BTreeMap<Item<S>, Vec<Place>> = BTreeMap::new();
    for (item, places) in equal {
        match places[..] {
            [only] => alike.entry(without_name(item, hosts[only.0].0)).or_default().push(only),
            _ => joined.push((item.clone(), places)),
        }
    }
    for (item, mut places) in alike {
        places.sort_unstable();
        let item = if let [(host, at)] = places[..] { hosts[host].1[at].clone() } else { item };
        joined.push((item, places));
    }
    joined.sort_by_key(|(_, places)| places[0]);

    let mut by_hosts: BTreeMap<Vec<usize>, Vec<Item<S>>> = BTreeMap::new();
    for (item, places) in joined {
        by_hosts.entry(places.iter().map(|place| place.0).collect()).or_default().push(item);
    }
    let mut groups = Vec::new();
    for (positions, items) in by_hosts {
        groups.push(Group { hosts: positions.iter().map(|at| hosts[*at].0).collect(), items });
    }
    groups.sort_by_key(|group| std::cmp::Reverse(group.hosts.len()));
    groups
}

fn without_name<S: Clone>(item: &Item<S>, name: &str) -> Item<S> {
    let is_in_word = |it: char| it.is_ascii_alphanumeric();
    let replace = |text: &str| {
        let mut result = String::new();
        let mut done = 0;
        for (at, _) in text.match_indices(name).filter(|_| !name.is_empty()) {
            let end = at + name.len();
            if !text[..at].ends_with(is_in_word) && !text[end..].starts_with(is_in_word) {
                result.extend([&text[done..at], ANY_HOST]);
                done = end;
            }
        }
        result + &text[done..]
    };
    item.iter().map(|(style, text)| (style.clone(), replace(text))).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn each_host_finds_exactly_its_own_items(
            lists in prop::collection::vec(prop::collection::btree_set("(a|b|h0|h1|h2)( h1| h10| x)?", 0..5), 1..4),
        ) {
            let names = ["h0", "h1", "h2"];
            let items = |list: &std::collections::BTreeSet<String>| list.iter().map(|it| vec![((), it.clone())]).collect();
            let hosts: Vec<_> = names.into_iter().zip(lists.iter().map(items)).collect();
            let groups = of(&hosts);
            for (name, list) in names.into_iter().zip(&lists) {
                let shown = groups.iter().filter(|it| it.hosts.contains(&name)).flat_map(|it| &it.items);
                let mut shown: Vec<_> = shown.map(|item| item[0].1.replace(ANY_HOST, name)).collect();
                shown.sort();
                prop_assert!(shown.iter().eq(list));
            }
        }
    }
}
