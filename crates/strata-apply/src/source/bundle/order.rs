//! Puts the resources of a bundle in an order that can work.
//!
//! The catalog is sorted by explicit dependencies, and otherwise by id. This adds the dependencies that
//! follow from the resources' claims, unless one would close a cycle, so explicit ones win. Then each
//! resource keeps its place, but pulls in front of it whatever it waits for:
//!
//! ```text
//! catalog:  directory.data (owner = "shop"), file.motd, group.shop, user.shop
//! run:      group.shop, user.shop, directory.data, file.motd
//! ```

use std::ops::Range;

use crate::source::relations::{Relations, Wait, dependency_order};
use crate::source::resource::Resource;

struct Graph<'l, 'a> {
    list: &'l mut [Resource<'a>],
    /// For each resource, the number of the last search that reached it.
    reached: Vec<usize>,
    searches: usize,
}

/// `split` has the pieces of each resource that takes several turns. Others refer to the first piece.
pub(super) fn sort<'a>(
    mut list: Vec<Resource<'a>>,
    relations: &Relations,
    split: &[Range<usize>],
) -> Vec<Resource<'a>> {
    let mut graph = Graph { reached: vec![0; list.len()], list: &mut list, searches: 0 };
    for wait in relations.waits() {
        graph.add(wait);
    }
    for pieces in split {
        let sweep = pieces.end - 1;
        for earlier in relations.inside_swept(sweep) {
            graph.add(Wait { later: sweep, earlier });
        }
    }
    for pieces in split {
        graph.wait_for_all(pieces);
    }
    for resource in &mut list {
        resource.requires.sort_unstable();
        resource.requires.dedup();
    }
    let order = dependency_order(list.len(), |at| &list[at].requires);
    rearranged(list, &order)
}

impl Graph<'_, '_> {
    fn add(&mut self, Wait { later, earlier }: Wait) {
        self.search_from(earlier);
        if !self.is_reached(later) {
            self.list[later].requires.push(earlier);
        }
    }

    /// Makes the dependents of a first piece wait for the last one too, unless that waits for them.
    fn wait_for_all(&mut self, pieces: &Range<usize>) {
        let last = pieces.end - 1;
        self.search_from(last);
        for at in 0..self.list.len() {
            if !self.is_reached(at) && self.list[at].requires.contains(&pieces.start) {
                self.list[at].requires.push(last);
            }
            if self.list[at].subscribes.contains(&pieces.start) {
                self.list[at].subscribes.extend(pieces.clone().skip(1));
            }
        }
    }

    /// Marks a resource and everything that it waits for.
    fn search_from(&mut self, start: usize) {
        self.searches += 1;
        let mut pending = vec![start];
        while let Some(at) = pending.pop() {
            if !self.is_reached(at) {
                self.reached[at] = self.searches;
                pending.extend(&self.list[at].requires);
            }
        }
    }

    fn is_reached(&self, at: usize) -> bool {
        self.reached[at] == self.searches
    }
}

fn rearranged<'a>(list: Vec<Resource<'a>>, order: &[usize]) -> Vec<Resource<'a>> {
    let mut places = vec![0; order.len()];
    for (place, at) in order.iter().enumerate() {
        places[*at] = place;
    }
    let mut pairs: Vec<_> = places.iter().zip(list).collect();
    pairs.sort_unstable_by_key(|(place, _)| **place);
    let mut list: Vec<_> = pairs.into_iter().map(|(_, resource)| resource).collect();
    for resource in &mut list {
        for other in resource.requires.iter_mut().chain(&mut resource.subscribes) {
            *other = places[*other];
        }
    }
    list
}
