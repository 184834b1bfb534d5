//! Renames and moves entries.
//!
//! First every moved entry is copied to its new place. The old paths stay valid meanwhile, because a
//! copy is always the last child of its parent. Then all originals are removed or renamed at once.

use std::collections::{HashMap, HashSet};

use strata_diagnostics::{Diagnostic, Diagnostics};

use super::apply::{Entry, Operation, Origin};
use super::change::NewValue;
use super::outline::{Form, Outline};
use super::search::Match;
use super::selector::{Segment, Selector};

struct Move {
    /// The entry in the original file.
    node: usize,
    from: Selector,
    to: Selector,
}

/// The first step of a move.
enum Plan {
    /// It stays where it is, with these names.
    Rename(Vec<String>),
    /// It is added to this node.
    Copy(usize, Box<Entry>),
}

impl Outline {
    /// Returns the new file, or `None` if there is nothing to move.
    pub(super) fn moved(
        &self,
        found: &[Match<'_>],
        paths: [&Selector; 2],
    ) -> Result<Option<Self>, Diagnostics> {
        let moves = self.moves(found, paths)?;
        let Some(first) = moves.first() else { return Ok(None) };
        let mut current: Option<Self> = None;
        let mut last_steps = Vec::new();
        let mut pending = &moves[..];
        while let Some(next) = pending.first() {
            let outline = current.as_ref().unwrap_or(self);
            let mut copies = Vec::new();
            let mut targets = HashMap::new();
            for item in pending {
                match outline.plan(item).map_err(|why| self.cannot_move(item, why))? {
                    Plan::Rename(names) => last_steps.push((item, Operation::Rename(names))),
                    Plan::Copy(target, entry) => {
                        // A copy that makes a map on its way changes what the next one must do.
                        let is_plain = entry.names.len() <= 1 && outline.takes_several(target);
                        if targets.insert(target, is_plain).is_some_and(|was| !was || !is_plain) {
                            break;
                        }
                        copies.push((target, Operation::Add(*entry)));
                        last_steps.push((item, Operation::Remove(true)));
                    }
                }
                pending = &pending[1..];
            }
            let added = outline.apply(copies).map_err(|errors| self.refused(next, errors))?;
            current = added.or(current);
        }
        let outline = current.as_ref().unwrap_or(self);
        let mut operations = Vec::new();
        for (item, operation) in last_steps {
            let id = outline.node_at(&item.from);
            let id = id.ok_or_else(|| self.cannot_move(item, "another move has changed it"))?;
            operations.push((id, operation));
        }
        outline.apply(operations).map_err(|errors| self.refused(first, errors))
    }

    /// Fills the wildcards of the new path for each match.
    fn moves(&self, found: &[Match<'_>], paths: [&Selector; 2]) -> Result<Vec<Move>, Diagnostics> {
        let mut moves: Vec<Move> = Vec::new();
        let mut destinations = HashSet::new();
        for source in found {
            let Some(to) = filled(paths, &source.choices) else {
                let message = "the new path has a wildcard that the old one lacks";
                let error = self.error("edit-move", source.node, message);
                return Err(error.hint("write the name instead").into());
            };
            let from = self.path(source.node).parse().unwrap_or(Selector(Vec::new()));
            let item = Move { node: source.node, from, to };
            // Each document of a file has its own paths.
            let document = self.document_of(source.node);
            if !item.to.0.contains(&Segment::Append)
                && !destinations.insert((document, item.to.to_string()))
            {
                return Err(self.cannot_move(&item, "another entry moves there too"));
            }
            let start = self.nodes[item.node].range.start;
            if moves.last().is_some_and(|outer| self.nodes[outer.node].range.contains(&start)) {
                return Err(self.cannot_move(&item, "it is inside another entry that moves"));
            }
            moves.push(item);
        }
        Ok(moves)
    }

    fn plan(&self, Move { from, to, .. }: &Move) -> Result<Plan, &'static str> {
        let id = self.node_at(from).ok_or("another move has changed it")?;
        let node = &self.nodes[id];
        let mut matches = self.search_from(0, &to.0, None);
        if matches.iter().any(|it| it.missing.is_empty()) {
            return Err("that exists already");
        }
        // Among repeated blocks or documents, a new name stays in the same one.
        let least = matches.iter().map(|it| it.missing.len()).min();
        matches.retain(|it| Some(it.missing.len()) == least);
        let own = matches.iter().find(|it| it.node == node.parent);
        let target = own.or(matches.first().filter(|_| matches.len() == 1));
        let target =
            target.ok_or("it is unclear which block or document is meant; add an index")?;

        let is_block = node.form == Form::Body;
        let source = self.dedented(node, node.value.clone());
        let value = if is_block { NewValue::block(source) } else { NewValue::source(source) };
        let entry =
            self.entry(target, &value).map_err(|_| "its block, map or list does not exist")?;
        if entry.names.first().is_some_and(|name| {
            self.is_merged_into(target.node, name) || self.would_hide_elsewhere(target.node, name)
        }) {
            return Err("that would hide a key that `<<` brings");
        } else if own.is_some() && !node.names.is_empty() && (is_block || entry.names.len() == 1) {
            return Ok(Plan::Rename(entry.names));
        } else if node.range.contains(&self.nodes[target.node].range.start) && target.node >= id {
            return Err("that is inside it");
        }
        let origin = Origin {
            path: from.clone(),
            key: (entry.names.last() == node.names.last()).then(|| self.key_to_move(id)),
            text: self.after_sign(id, entry.names.is_empty()),
        };
        let entry = Entry { comments: self.comments(id).0, origin: Some(origin), ..entry };
        Ok(Plan::Copy(target.node, Box::new(entry)))
    }

    fn key_to_move(&self, id: usize) -> String {
        // In YAML 1.2, a `:` right after an alias is part of its name.
        let space = if self.has_alias_as_key(id) { " " } else { "" };
        format!("{}{space}", self.written_key(id))
    }

    /// Returns all that follows the `:` or `-` of a YAML entry: its anchor, tag, value and comments.
    ///
    /// That text fits another place if the entry has its own lines, and keeps its sign.
    fn after_sign(&self, id: usize, becomes_element: bool) -> Option<String> {
        let node = &self.nodes[id];
        let fits = self.is_yaml()
            && !self.nodes[node.parent].is_bracketed()
            && node.names.is_empty() == becomes_element;
        let range = node.head_end..self.line_end(node.range.end);
        fits.then(|| self.shifted_left(range, self.column(node.range.start)))
    }

    pub(super) fn document_of(&self, mut id: usize) -> usize {
        while id != 0 && self.nodes[self.nodes[id].parent].form != Form::Documents {
            id = self.nodes[id].parent;
        }
        id
    }

    fn refused(&self, item: &Move, errors: Diagnostics) -> Diagnostics {
        let reason = errors.into_iter().next().map_or_default(|error| error.message);
        self.cannot_move(item, &reason)
    }

    fn cannot_move(&self, Move { node, from, to }: &Move, why: &str) -> Diagnostics {
        let error: Diagnostic =
            self.error("edit-move", *node, format!("cannot move `{from}` to `{to}`: {why}"));
        error.into()
    }
}

/// Replaces each wildcard with what the one in the old path stood for.
///
/// A step such as `[name=web]` is the same element as in the old path, or else it is searched for.
fn filled([from, to]: [&Selector; 2], choices: &[Segment]) -> Option<Selector> {
    let wildcards = from.0.iter().filter(|it| it.is_wildcard()).zip(choices);
    let (by_content, others): (Vec<_>, Vec<_>) =
        wildcards.partition(|(it, _)| matches!(it, Segment::Having(..)));
    let mut choices = others.into_iter().map(|(_, choice)| choice);
    let segments = to.0.iter().map(|segment| match segment {
        Segment::Having(..) => {
            let same = by_content.iter().find(|(it, _)| *it == segment);
            Some(same.map_or(segment, |(_, choice)| choice).clone())
        }
        Segment::Pattern(pattern) => match choices.next()? {
            Segment::Name(name) => Some(Segment::Name(pattern.replacen('*', name, 1))),
            index => Some(index.clone()),
        },
        Segment::EachIndex => choices.next().cloned(),
        Segment::Deep => None,
        _ => Some(segment.clone()),
    });
    segments.collect::<Option<_>>().map(Selector)
}
