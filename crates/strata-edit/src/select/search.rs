//! Follows a selector through an outline.

use strata_value::written_path::{has_label, name_of};

use super::Found;
use super::outline::{Form, Outline};
use super::selector::{Segment, Selector};
use super::spelling::Spelling;

/// Where a selector led.
#[derive(Clone, Debug)]
pub(super) struct Match<'s> {
    pub(super) node: usize,
    /// The steps that lead to nothing from there. It is empty if the node itself is selected.
    pub(super) missing: &'s [Segment],
    /// What each wildcard stood for. Two matches with the same choices have the same path.
    pub(super) choices: Vec<Segment>,
    /// The node that the last wildcard selected. Without one, it is the document.
    pub(super) chosen: usize,
    /// Whether the selector ended before the block's last label.
    pub(super) is_partial: bool,
}

impl Outline {
    /// Returns the matches in the order of the file, also those whose keys have [another spelling](Spelling).
    pub(super) fn search<'s>(&self, segments: &'s [Segment]) -> Vec<Match<'s>> {
        self.search_from(0, segments, Some(Spelling::of_file(self.file.name())))
    }

    /// Returns the node of a path that [`Found::path`] has written.
    pub(super) fn node_at(&self, path: &Selector) -> Option<usize> {
        let matches = self.search_from(0, &path.0, None);
        matches.iter().find(|found| found.missing.is_empty()).map(|found| found.node)
    }

    /// Searches below a node. Without a spelling, each step is one key as it is written.
    pub(super) fn search_from<'s>(
        &self,
        start: usize,
        segments: &'s [Segment],
        spelling: Option<Spelling>,
    ) -> Vec<Match<'s>> {
        let mut search = Search {
            outline: self,
            spelling,
            choices: Vec::new(),
            chosen: None,
            matches: Vec::new(),
        };
        search.visit(start, segments);
        let mut matches = search.matches;
        if let Some(deep) = segments.iter().position(|step| *step == Segment::Deep) {
            // `**` tries every node. An incomplete match counts only where a name has led to a hidden value.
            let steps_after = segments.len() - deep - 1;
            let is_blocked = |found: &Match<'_>| {
                found.missing.len() < steps_after && self.nodes[found.node].form == Form::Opaque
            };
            matches
                .retain(|found| found.node != 0 && (found.missing.is_empty() || is_blocked(found)));
        }
        matches.sort_by_key(|found| found.node);
        matches.dedup_by_key(|found| (found.node, found.missing.len()));
        matches
    }

    /// Splits the flat names of a path, if the file's framework allows that and only then the file has the path.
    pub(super) fn respelled(&self, selector: &Selector) -> Selector {
        let split = Spelling::of_file(self.file.name()).split(&selector.0);
        let is_found = |steps| self.search(steps).iter().any(|found| found.missing.is_empty());
        if split != selector.0 && !is_found(&selector.0) && is_found(&split) {
            Selector(split)
        } else {
            selector.clone()
        }
    }

    /// Whether an element has this name, or has it as a label while no other element has it as a name.
    fn is_member(&self, id: usize, text: &str) -> bool {
        let value_of = |id| Found { outline: self, id: self.resolved(id) }.value();
        let has_name =
            |id| name_of(&value_of(id)).is_some_and(|name| name.value.as_str() == Some(text));
        let node = &self.nodes[id];
        let mut elements = self.nodes[node.parent].children.iter().copied();
        let is_rival = |other: usize| self.nodes[other].names == node.names && has_name(other);
        has_name(id) || has_label(&value_of(id), text) && !elements.any(is_rival)
    }

    /// Whether a node has a value with this text, or written as this text, under these names.
    fn has_value(&self, id: usize, names: &[String], text: &str) -> bool {
        let id = self.resolved(id);
        let Some((name, rest)) = names.split_first() else {
            let found = Found { outline: self, id };
            let is_single = matches!(self.nodes[id].form, Form::Scalar(_) | Form::Opaque);
            return is_single && (found.source() == text || found.value().as_str() == Some(text));
        };
        self.nodes[id].children.iter().any(|child| match &self.nodes[*child].names[..] {
            [own, labels @ ..] if own == name && rest.starts_with(labels) => {
                self.has_value(*child, &rest[labels.len()..], text)
            }
            _ => false,
        })
    }
}

/// Stands for whichever node the search ends at.
const MATCH: usize = usize::MAX;

struct Search<'o, 's> {
    outline: &'o Outline,
    spelling: Option<Spelling>,
    choices: Vec<Segment>,
    /// The node of the last choice, which is [`MATCH`] for `**`.
    chosen: Option<usize>,
    matches: Vec<Match<'s>>,
}

impl<'s> Search<'_, 's> {
    fn visit(&mut self, id: usize, segments: &'s [Segment]) {
        let node = &self.outline.nodes[id];
        match segments {
            [Segment::Deep, rest @ ..] => {
                self.choosing(Segment::Index(id), MATCH, |it| it.visit(id, rest));
                node.children.iter().for_each(|child| self.visit(*child, segments));
            }
            // Without an index, a path is looked for in every document.
            [Segment::Name(_) | Segment::Digit(_) | Segment::Pattern(_), ..]
                if node.form == Form::Documents =>
            {
                node.children.iter().for_each(|child| self.visit(*child, segments));
            }
            [step @ Segment::Having(names, text), rest @ ..]
                if matches!(node.form, Form::Map(_) | Form::Body) =>
            {
                if self.outline.has_value(id, names, text) {
                    self.choosing(step.clone(), id, |it| it.visit(id, rest));
                }
            }
            [Segment::Member(text), rest @ ..]
                if matches!(node.form, Form::Map(_) | Form::Body) =>
            {
                if self.outline.is_member(id, text) {
                    self.visit(id, rest);
                }
            }
            [] => self.add(id, segments, false),
            _ => {
                // A move searches once for each entry, which must not scan all the others.
                let is_large =
                    node.children.len() > 64 && matches!(node.form, Form::Map(_) | Form::Body);
                let children = match segments {
                    [Segment::Name(name) | Segment::Digit(name), ..] if is_large => {
                        self.outline.children_named(id, name)
                    }
                    _ => &node.children,
                };
                let known = self.matches.len();
                let mut is_entered = false;
                for child in children {
                    is_entered |= self.enter(*child, segments);
                }
                let is_found = self.matches[known..].iter().any(|found| found.missing.is_empty());
                is_entered |= self.enter_other_spellings(id, segments, is_found);
                if !is_entered {
                    self.add(id, segments, false);
                }
            }
        }
    }

    /// Visits the keys of a map that spell the next steps in another way, and returns whether there are any.
    ///
    /// A path that `is_found` as it is written means that place, unless a framework merges the flat key into it.
    fn enter_other_spellings(
        &mut self,
        id: usize,
        segments: &'s [Segment],
        is_found: bool,
    ) -> bool {
        let outline = self.outline;
        let Some(spelling) = self.spelling else { return false };
        if outline.nodes[id].form == Form::Body || is_found && spelling == Spelling::Plain {
            return false;
        }
        let mut is_entered = false;
        for &child in &outline.nodes[id].children {
            let node = &outline.nodes[child];
            let [key] = &node.names[..] else { continue };
            let Some(steps) = spelling.steps_of(key, segments) else { continue };
            if steps == 1 && (is_found || segments[0].matches(key)) {
                continue;
            }
            // `level.org: INFO` can have `level.org.acme` beside it.
            let is_dead_end = matches!(node.form, Form::Scalar(_)) && steps < segments.len();
            if !is_dead_end {
                self.visit(child, &segments[steps..]);
                is_entered = true;
            }
        }
        is_entered
    }

    fn add(&mut self, node: usize, missing: &'s [Segment], is_partial: bool) {
        let chosen = match self.chosen {
            Some(MATCH) => node,
            Some(chosen) => chosen,
            None => self.outline.document_of(node),
        };
        let choices = self.choices.clone();
        self.matches.push(Match { node, missing, choices, chosen, is_partial });
    }

    fn choosing<T>(&mut self, choice: Segment, id: usize, then: impl FnOnce(&mut Self) -> T) -> T {
        self.choices.push(choice);
        let outer = self.chosen.replace(id);
        let result = then(self);
        self.chosen = outer;
        self.choices.pop();
        result
    }

    /// Visits a child if the segments start with its names or its index, and returns whether they do.
    fn enter(&mut self, id: usize, segments: &'s [Segment]) -> bool {
        let node = &self.outline.nodes[id];
        if !node.names.is_empty() {
            return self.names(id, &node.names, segments);
        }
        match segments {
            // Terraform and Hiera also write an index as `.0`.
            [Segment::Name(name) | Segment::Digit(name), rest @ ..]
                if name.parse() == Ok(node.repeat.0) =>
            {
                self.visit(id, rest);
            }
            [Segment::Pattern(all), rest @ ..] if all == "*" => {
                self.choosing(Segment::Index(node.repeat.0), id, |it| it.visit(id, rest));
            }
            _ => return self.index(id, segments),
        }
        true
    }

    fn names(&mut self, id: usize, names: &[String], segments: &'s [Segment]) -> bool {
        match (names, segments) {
            (
                [],
                [
                    Segment::Index(_)
                    | Segment::EachIndex
                    | Segment::Member(_)
                    | Segment::Having(..),
                    ..,
                ],
            ) if self.outline.nodes[id].form == Form::Body => {
                return self.index(id, segments);
            }
            ([], _) | (_, [Segment::Deep, ..]) => self.visit(id, segments),
            (_, []) => self.add(id, segments, true),
            ([name, names @ ..], [segment, rest @ ..]) => {
                return segment.matches(name)
                    && match segment {
                        Segment::Pattern(_) => {
                            self.choosing(Segment::Name(name.clone()), id, |it| {
                                it.names(id, names, rest)
                            })
                        }
                        _ => self.names(id, names, rest),
                    };
            }
        }
        true
    }

    fn index(&mut self, id: usize, segments: &'s [Segment]) -> bool {
        let position = self.outline.nodes[id].repeat.0;
        match segments {
            [Segment::Index(index), rest @ ..] if *index == position => self.visit(id, rest),
            [Segment::Member(text), rest @ ..] if self.outline.is_member(id, text) => {
                self.visit(id, rest);
            }
            [Segment::EachIndex, rest @ ..] => {
                self.choosing(Segment::Index(position), id, |it| it.visit(id, rest));
            }
            [Segment::Having(names, text), rest @ ..]
                if self.outline.has_value(id, names, text) =>
            {
                self.choosing(Segment::Index(position), id, |it| it.visit(id, rest));
            }
            _ => return false,
        }
        true
    }
}
