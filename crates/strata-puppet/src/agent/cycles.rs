//! Finds the shortest cycle in each tangle of a directed graph.
//!
//! One wrong edge can close thousands of cycles, which all lie in one strongly connected component.
//! With the edges 0→1, 1→2, 2→0, 2→1 and 2→3, that component is {0, 1, 2}. A breadth-first search from
//! each of its vertices finds the shortest way back to it, and 1→2→1 wins.

use std::collections::VecDeque;

use hashbrown::HashMap;

/// After so many edges, the search in a component settles for the shortest cycle so far.
const MAX_STEPS: usize = 1_000_000;

/// For each vertex, the positions of the edges that start there, or of those that end there.
struct Adjacency {
    first: Vec<Option<usize>>,
    next: Vec<Option<usize>>,
}

impl Adjacency {
    fn new(vertices: usize, edges: &[[usize; 2]], end: usize) -> Self {
        let mut all = Self { first: vec![None; vertices], next: vec![None; edges.len()] };
        for (at, edge) in edges.iter().enumerate().rev() {
            all.next[at] = all.first[edge[end]].replace(at);
        }
        all
    }

    fn of(&self, vertex: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.first[vertex], |at| self.next[*at])
    }
}

/// Returns each cycle as the positions of its edges, in their order.
pub(super) fn shortest(vertices: usize, edges: &[[usize; 2]]) -> Vec<Vec<usize>> {
    let outgoing = Adjacency::new(vertices, edges, 0);
    let incoming = Adjacency::new(vertices, edges, 1);
    let mut cycles = Vec::new();
    // Kosaraju's algorithm: in this order, a walk against the edges stays in one component.
    let mut component_of = vec![None; vertices];
    let mut members = Vec::new();
    for root in postorder(edges, &outgoing).into_iter().rev() {
        if component_of[root].is_some() {
            continue;
        }
        component_of[root] = Some(root);
        members.clear();
        members.push(root);
        let mut has_cycle = false;
        let mut visited = 0;
        while let Some(&vertex) = members.get(visited) {
            visited += 1;
            for from in incoming.of(vertex).map(|at| edges[at][0]) {
                has_cycle |= from == root;
                if component_of[from].is_none() {
                    component_of[from] = Some(root);
                    members.push(from);
                }
            }
        }
        if has_cycle {
            members.sort_unstable();
            cycles.extend(shortest_among(&members, edges, &outgoing));
        }
    }
    cycles
}

fn postorder(edges: &[[usize; 2]], outgoing: &Adjacency) -> Vec<usize> {
    let mut is_seen = vec![false; outgoing.first.len()];
    let mut order = Vec::with_capacity(is_seen.len());
    let mut path = Vec::new();
    for root in 0..is_seen.len() {
        if !std::mem::replace(&mut is_seen[root], true) {
            path.push((root, outgoing.of(root)));
        }
        while let Some((vertex, rest)) = path.last_mut() {
            if let Some(next) = rest.map(|at| edges[at][1]).find(|it| !is_seen[*it]) {
                is_seen[next] = true;
                path.push((next, outgoing.of(next)));
            } else {
                order.push(*vertex);
                path.pop();
            }
        }
    }
    order
}

/// `members` are sorted. A search leaves out the earlier ones, whose cycles are known.
fn shortest_among(
    members: &[usize],
    edges: &[[usize; 2]],
    outgoing: &Adjacency,
) -> Option<Vec<usize>> {
    let mut best: Option<Vec<usize>> = None;
    let mut steps = 0;
    for &start in members {
        let mut reached_by = HashMap::new();
        let mut queue = VecDeque::from([(start, 1)]);
        while let Some((vertex, length)) = queue.pop_front() {
            if best.as_ref().is_some_and(|it| length >= it.len() || steps > MAX_STEPS) {
                break;
            }
            for at in outgoing.of(vertex) {
                steps += 1;
                let to = edges[at][1];
                if to == start {
                    let before = |at: &usize| reached_by.get(&edges[*at][0]).copied();
                    best.insert(std::iter::successors(Some(at), before).collect()).reverse();
                    break;
                }
                if to > start && !reached_by.contains_key(&to) && members.binary_search(&to).is_ok()
                {
                    reached_by.insert(to, at);
                    queue.push_back((to, length + 1));
                }
            }
        }
    }
    best
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::shortest;

    proptest! {
        #[test]
        fn each_component_gives_its_shortest_cycle(
            edges in prop::collection::vec([0..8_usize, 0..8_usize], 0..14),
        ) {
            const FAR: usize = 100;
            let mut distance = [[FAR; 8]; 8];
            for _ in 0..8 {
                for &[from, to] in &edges {
                    distance[from][to] = 1;
                    for row in &mut distance {
                        row[to] = row[to].min(row[from] + 1);
                    }
                }
            }
            let cycles = shortest(8, &edges);
            for vertex in 0..8 {
                let is_joined = |it: &usize| distance[vertex][*it] + distance[*it][vertex] < FAR;
                let expected = (0..8).filter(is_joined).map(|it| distance[it][it]).min();
                let found = cycles.iter().filter(|it| is_joined(&edges[it[0]][0])).map(Vec::len);
                prop_assert_eq!(found.collect::<Vec<_>>(), Vec::from_iter(expected));
            }
            for cycle in cycles {
                for (at, edge) in cycle.iter().enumerate() {
                    prop_assert_eq!(edges[*edge][1], edges[cycle[(at + 1) % cycle.len()]][0]);
                }
            }
        }
    }
}
