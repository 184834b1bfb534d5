//! Turns operations into edits, and checks the result.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};

use super::change::NewValue;
use super::lines::Comments;
use super::outline::{Form, Language, Outline};
use super::selector::Selector;
use crate::edit::{TextEdit, apply};

#[derive(Clone, Debug)]
pub(super) enum Operation {
    Replace(NewValue),
    /// Adds a child.
    Add(Entry),
    /// Removes it, with the comments above it if the flag is set.
    Remove(bool),
    Rename(Vec<String>),
}

#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// A block's type and labels, or the keys of nested maps. An element has none.
    pub(super) names: Vec<String>,
    pub(super) value: NewValue,
    pub(super) comments: Comments,
    /// Set if it is the copy of an entry that moves.
    pub(super) origin: Option<Origin>,
}

#[derive(Clone, Debug)]
pub(super) struct Origin {
    pub(super) path: Selector,
    /// The key as it is written, if the entry keeps its name.
    pub(super) key: Option<String>,
    /// What follows the `:` or `-` in YAML, as if the entry were not indented.
    pub(super) text: Option<String>,
}

/// The reason that an operation has no edits: a code, a message and help.
pub(super) struct Refusal(pub(super) &'static str, pub(super) String, pub(super) &'static str);

impl Refusal {
    pub(super) fn value(reason: impl std::fmt::Display) -> Self {
        let help =
            "for a string, add `--string`; otherwise write the value as it would be in the file";
        Self("edit-value", format!("the new value {reason}"), help)
    }

    /// `--string` would escape a `${…}`, and quote a list as a whole, so the help names the quotes first.
    pub(super) fn expression(text: &str) -> Self {
        let refusal = Self::value("is not an HCL expression");
        let help = if text.contains("${") {
            "put a template in double quotes; `--string` keeps `${…}` as plain text"
        } else if text.starts_with(['[', '{']) {
            "quote each string in the list or map; `--string` makes one string of it all"
        } else {
            refusal.2
        };
        Self(refusal.0, refusal.1, help)
    }

    pub(super) fn layout(reason: &str) -> Self {
        Self("edit-refused", reason.to_owned(), "make this change by hand")
    }
}

impl Outline {
    /// Applies operations to their nodes. Returns `None` if there are none.
    ///
    /// It works from the end of the file, so the nodes that remain to be changed keep their positions.
    /// Operations that do not touch each other share one round of reading the file again.
    pub(super) fn apply(
        &self,
        mut operations: Vec<(usize, Operation)>,
    ) -> Result<Option<Self>, Diagnostics> {
        operations.sort_by_key(|(id, _)| *id);
        operations.reverse();
        let failed = |id, Refusal(code, message, help)| -> Diagnostic {
            self.error(code, id, message).hint(help)
        };
        if !operations.is_empty() {
            self.check_line_endings()?;
        }
        let (mut current, mut rest): (Option<Self>, _) = (None, &operations[..]);
        while let Some((first, _)) = rest.first() {
            let outline = current.as_ref().unwrap_or(self);
            let (mut edits, mut count): (Vec<TextEdit>, _) = (Vec::new(), 0);
            for (id, operation) in rest {
                let mut more = outline.edits(*id, operation).map_err(|it| failed(*id, it))?;
                let node = &outline.nodes[*id];
                // Entries that are added to one node all go to the same offset.
                let is_same_node = count > 0 && rest[count - 1].0 == *id;
                let node_end = if is_same_node { 0 } else { node.range.end };
                let end = more.iter().map(|edit| edit.range.end).fold(node_end, usize::max);
                // Removing a first child depends on whether others are left.
                let siblings = &outline.nodes[node.parent].children;
                let depends = matches!(operation, Operation::Remove(_))
                    && siblings.first() == Some(id)
                    && count > 0
                    && siblings.contains(&rest[count - 1].0);
                if depends || edits.last().is_some_and(|next| end > next.range.start) {
                    break;
                }
                more.reverse();
                edits.append(&mut more);
                count += 1;
            }
            edits.reverse();
            let round;
            (round, rest) = rest.split_at(count);
            let round: Vec<_> = round.iter().rev().cloned().collect();
            current = Some(outline.edited(&edits, &round).map_err(|it| failed(*first, it))?);
        }
        Ok(current)
    }

    fn edits(&self, id: usize, operation: &Operation) -> Result<Vec<TextEdit>, Refusal> {
        match self.language {
            Language::Hcl => self.hcl_edits(id, operation),
            Language::Yaml => self.yaml_edits(id, operation),
            Language::Json => self.json_edits(id, operation),
        }
    }

    fn edited(
        &self,
        edits: &[TextEdit],
        operations: &[(usize, Operation)],
    ) -> Result<Self, Refusal> {
        let broken = || Refusal::layout("the file would no longer be valid");
        let file = SourceFile::new(self.file.name(), apply(self.text(), edits).ok_or_else(broken)?);
        let after = match self.language {
            Language::Hcl => Self::hcl(file).map_err(|_| broken())?,
            Language::Json => Self::json(file).map_err(|_| broken())?,
            Language::Yaml => Self::yaml(file).map_err(|errors| {
                let reason = errors.into_iter().next().map_or_default(|error| error.message);
                Refusal::layout(&format!("the file would no longer be valid: {reason}"))
            })?,
        };
        if after.unresolved_keys().count() > self.unresolved_keys().count() {
            return Err(Refusal::layout("an alias in a key would have no anchor"));
        }
        if after.repeated_aliased_keys() > self.repeated_aliased_keys() {
            return Err(Refusal::layout("a map would have a key twice, once as an alias"));
        }
        if self.becomes(&after, operations) {
            Ok(after)
        } else {
            Err(Refusal::layout(
                "in this form of the file, the change would alter a value that was not named",
            ))
        }
    }

    /// Whether several entries can be added to a node in one round, because each only adds lines.
    pub(super) fn takes_several(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        let mut attributes = node.children.iter().filter(|it| self.nodes[**it].form != Form::Body);
        match node.form {
            Form::Map(false) | Form::List(false) => {
                self.line_end(node.range.end) < self.text().len()
            }
            Form::Body => {
                attributes.next_back().is_some_and(|it| self.owns_lines(&self.nodes[*it]))
            }
            _ => false,
        }
    }
}
