//! Builds the agent's graph of relationships, and explains its cycles.
//!
//! A container has two vertices, its start and its end, with its contents between them. So with
//! `class web { file { '/a': require => Class['web'] } }`, the file comes both before and after the end of `web`.

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Origin, Value};

use super::{Run, cycles, entry_of, has_secret};
use crate::catalog::Resource;
use crate::eval::resource_types::RELATIONSHIPS;
use crate::opaque;
use crate::value::text::shown;
use crate::value::{View, flat, view};

/// The most steps of one cycle that an error shows. It counts the rest.
const MAX_SHOWN: usize = 24;

/// A relationship that a type adds by itself, if the catalog has the other resource.
pub(super) struct Requirement {
    pub owner: usize,
    pub other: Wanted,
    /// Whether the owner comes first, as with `autobefore`.
    pub is_before: bool,
}

pub(super) enum Wanted {
    /// A capitalized type, and a name.
    Named(&'static str, String),
    /// The nearest managed directory above a path.
    Parent(String),
}

/// Says that one resource comes before another, or contains it.
#[derive(Clone, Copy)]
struct Link {
    first: usize,
    second: usize,
    kind: LinkKind,
    origin: Origin,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LinkKind {
    Written,
    Automatic,
    Contains,
}

impl Run<'_> {
    pub(super) fn check_order(&mut self) {
        let mut links = Vec::new();
        for at in 0..self.index.all.len() {
            if self.index.is_applied(at) {
                self.add_written(at, &mut links);
                self.add_containers(at, &mut links);
            }
        }
        self.add_automatic(&mut links);
        links.retain(|it| self.index.is_applied(it.first) && self.index.is_applied(it.second));

        let start = |at: usize| 2 * at;
        let end = |at: usize| 2 * at + usize::from(self.containers[at]);
        let mut edges = Vec::new();
        // For each edge, its link. The edges from a start to its own end come last, and have none.
        let mut causes = Vec::new();
        for link in &links {
            if link.kind == LinkKind::Contains {
                edges.push([start(link.first), start(link.second)]);
                edges.push([end(link.second), end(link.first)]);
            } else {
                edges.push([end(link.first), start(link.second)]);
            }
            causes.resize(edges.len(), link);
        }
        let count = self.containers.len();
        edges.extend((0..count).filter(|at| self.containers[*at]).map(|at| [start(at), end(at)]));

        for cycle in cycles::shortest(2 * count, &edges) {
            let step = |at: &usize| Some((edges[*at][0] / 2, **causes.get(*at)?));
            let error = self.explain_cycle(cycle.iter().filter_map(step).collect());
            self.report.errors.push(error);
        }
    }

    fn add_written(&mut self, at: usize, links: &mut Vec<Link>) {
        let resource = self.index.all[at];
        let relationships = &*RELATIONSHIPS;
        for entry in resource.parameters.iter().filter(|it| relationships.contains(&it.key)) {
            for target in flat(&entry.value).iter() {
                let View::Reference(text) = view(target) else { continue };
                let Some(other) = self.index.resolve(text) else {
                    if self.catalog.unrealized.contains(text) && !self.catalog.may_have(text) {
                        let problem =
                            format!("refers to `{}`, which is not realized", shown(target));
                        self.refuse(at, entry.key.as_str(), &problem).hint =
                            Some("realize it, or collect it".to_owned());
                    }
                    continue;
                };
                let is_before = matches!(entry.key.as_str(), Some("before" | "notify"));
                let (first, second) = if is_before { (at, other) } else { (other, at) };
                let origin = if target.origin() == Origin::NONE {
                    entry.key_origin
                } else {
                    target.origin()
                };
                links.push(Link { first, second, kind: LinkKind::Written, origin });
            }
        }
    }

    fn add_containers(&self, at: usize, links: &mut Vec<Link>) {
        let resource = self.index.all[at];
        let mut add = |container: Option<usize>, origin| {
            links.extend(container.map(|first| Link {
                first,
                second: at,
                kind: LinkKind::Contains,
                origin,
            }));
        };
        let find = |container: &Value| match view(container) {
            View::Reference(text) => self.index.resolve(text),
            View::String(name) => self.index.find("Stage", name),
            _ => None,
        };
        match resource.ty {
            "Stage" => {}
            "Class" => {
                match entry_of(resource, "stage") {
                    Some(stage) => add(find(&stage.value), stage.key_origin),
                    None if resource.has_opaque_attributes => {}
                    None => add(Some(self.index.main_stage()), origin_of(resource)),
                }
                for container in &resource.contained_in {
                    add(find(container), container.origin());
                }
            }
            _ => add(Some(self.index.declarer_of(resource)), origin_of(resource)),
        }
    }

    /// The agent leaves one out if the two resources already have a direct relationship, in either direction.
    fn add_automatic(&mut self, links: &mut Vec<Link>) {
        let pair = |a: usize, b: usize| (a.min(b), a.max(b));
        let written = links.iter().filter(|it| it.kind == LinkKind::Written);
        let mut related: HashSet<_> = written.map(|it| pair(it.first, it.second)).collect();
        self.requirements.sort_by_key(|it| (it.owner, it.is_before));
        for &Requirement { owner, ref other, is_before } in &self.requirements {
            let other = match other {
                Wanted::Named(ty, name) => self.index.find(ty, name),
                Wanted::Parent(path) => path
                    .rmatch_indices('/')
                    .find_map(|(end, _)| self.index.find("File", &path[..end.max(1)])),
            };
            // A type may name a class or a defined type, but the agent ignores that.
            let Some(other) = other.filter(|it| *it != owner && !self.containers[*it]) else {
                continue;
            };
            let may_be_related =
                [owner, other].iter().any(|it| has_opaque_order(self.index.all[*it]));
            if !may_be_related && related.insert(pair(owner, other)) {
                let (first, second) = if is_before { (owner, other) } else { (other, owner) };
                let origin = origin_of(self.index.all[owner]);
                links.push(Link { first, second, kind: LinkKind::Automatic, origin });
            }
        }
    }

    /// Each step is a resource, and the link that leads on from it.
    fn explain_cycle(&self, mut steps: Vec<(usize, Link)>) -> Diagnostic {
        let name = |at: usize| self.index.all[at].reference();
        // The start must not depend on the order of the code, or an old cycle would look new.
        let start = (0..steps.len()).min_by_key(|at| (steps[*at].1.kind, name(steps[*at].0)));
        steps.rotate_left(start.unwrap_or_default());
        let mut names: Vec<_> = steps.iter().take(MAX_SHOWN).map(|(at, _)| name(*at)).collect();
        if steps.len() > MAX_SHOWN {
            names.push(format!("({} more)", steps.len() - MAX_SHOWN));
        }
        names.extend(names.first().cloned());
        let message = format!("dependency cycle: {}", names.join(" -> "));

        let mut error = Diagnostic::error("puppet-agent", message);
        let mut lines = Vec::new();
        for (number, (at, link)) in (1..).zip(steps.into_iter().take(MAX_SHOWN)) {
            let verb = match link.kind {
                LinkKind::Written => "comes before",
                LinkKind::Automatic => "automatically comes before",
                LinkKind::Contains => "contains",
            };
            let label = format!("{number}. {} {verb} {}", name(link.first), name(link.second));
            let place = self.place_of(link.origin).unwrap_or(Span::NONE);
            error = match self.line_of(place) {
                None => error.note(label),
                Some(line) => {
                    lines.push(line);
                    if error.primary.is_none() {
                        error.at(place, label)
                    } else {
                        error.label(place, label)
                    }
                }
            };
            error.hide_source |= has_secret(self.index.all[at]);
        }
        lines.dedup();
        error.hint(format!("remove one of its steps, at {}", lines.join(", ")))
    }
}

fn origin_of(resource: &Resource) -> Origin {
    if resource.span.is_none() { Origin::NONE } else { Origin::at(resource.span.start) }
}

fn has_opaque_order(resource: &Resource) -> bool {
    resource.has_opaque_attributes
        || resource
            .parameters
            .iter()
            .any(|it| opaque::is_in(&it.value) && RELATIONSHIPS.contains(&it.key))
}
