//! Follows a selector through an outline.

use strata_value::written_path::{has_label, name_of};

use super::Found;
use super::outline::{Form, Outline};
use super::selector::Segment;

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
    /// Returns the matches in the order of the file.
    pub(super) fn search<'s>(&self, segments: &'s [Segment]) -> Vec<Match<'s>> {
        let mut search =
            Search { outline: self, choices: Vec::new(), chosen: None, matches: Vec::new() };
        search.visit(0, segments);
        let mut matches = search.matches;
        if segments.contains(&Segment::Deep) {
            matches.retain(|it| it.missing.is_empty() && it.node != 0);
        }
        matches.sort_by_key(|it| it.node);
        matches.dedup_by_key(|it| (it.node, it.missing.len()));
        matches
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
                let mut is_entered = false;
                for child in children {
                    is_entered |= self.enter(*child, segments);
                }
                if !is_entered {
                    self.add(id, segments, false);
                }
            }
        }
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
