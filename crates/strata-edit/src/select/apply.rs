//! Turns operations into edits, and checks the result.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};

use super::change::NewValue;
use super::lines::Comments;
use super::outline::{Form, Outline};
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
}

/// The reason that an operation has no edits: a code, a message and help.
pub(super) struct Refusal(pub(super) &'static str, pub(super) String, pub(super) &'static str);

impl Refusal {
    pub(super) fn value(reason: impl std::fmt::Display) -> Self {
        let help =
            "for a string, add `--string`; otherwise write the value as it would be in the file";
        Self("edit-value", format!("the new value {reason}"), help)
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
        operations.sort_by_key(|(id, _)| std::cmp::Reverse(*id));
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
                let end = more.iter().map(|edit| edit.range.end).fold(node.range.end, usize::max);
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
            current = Some(outline.edited(&edits, round).map_err(|it| failed(*first, it))?);
        }
        Ok(current)
    }

    fn edits(&self, id: usize, operation: &Operation) -> Result<Vec<TextEdit>, Refusal> {
        if self.tree.is_some() {
            self.hcl_edits(id, operation)
        } else {
            self.yaml_edits(id, operation)
        }
    }

    fn edited(
        &self,
        edits: &[TextEdit],
        operations: &[(usize, Operation)],
    ) -> Result<Self, Refusal> {
        let broken = || Refusal::layout("the file would no longer be valid");
        let file = SourceFile::new(self.file.name(), apply(self.text(), edits).ok_or_else(broken)?);
        if self.tree.is_some() {
            return Self::hcl(file).map_err(|_| broken());
        }
        let after = Self::yaml(file).map_err(|errors| {
            let reason = errors.into_iter().next().map(|error| error.message).unwrap_or_default();
            Refusal::layout(&format!("the file would no longer be valid: {reason}"))
        })?;
        // YAML has many forms, so the data decides whether the edits were right for this one.
        if after.data(0, &[]) == self.data(0, operations) {
            Ok(after)
        } else {
            Err(Refusal::layout(
                "the change would not have the intended effect in this form of YAML",
            ))
        }
    }

    /// Returns what a YAML node holds after operations, which are in descending order.
    fn data(&self, id: usize, operations: &[(usize, Operation)]) -> Data {
        let operation = |id: usize| {
            operations.binary_search_by(|it| id.cmp(&it.0)).ok().map(|at| &operations[at].1)
        };
        let new =
            |value| Self::yaml_value(value).map_or(Data::Leaf(String::new()), |it| it.data(0, &[]));
        let node = &self.nodes[id];
        let children = node.children.iter().filter_map(|child| match operation(*child) {
            Some(Operation::Remove(_)) => None,
            Some(Operation::Rename(names)) => Some((names.clone(), self.data(*child, operations))),
            _ => Some((self.nodes[*child].names.clone(), self.data(*child, operations))),
        });
        match (operation(id), &node.form) {
            (Some(Operation::Replace(value)), _) => new(value),
            (Some(Operation::Add(Entry { names, value, .. })), _) => {
                let nested = names.iter().skip(1).rev().fold(new(value), |inner, name| {
                    Data::Entries(vec![(vec![name.clone()], inner)])
                });
                Data::Entries(
                    children.chain([(names.iter().take(1).cloned().collect(), nested)]).collect(),
                )
            }
            (_, Form::Scalar(value)) => Data::Leaf(format!("{value:?}")),
            (_, Form::Opaque) => Data::Leaf(self.text()[node.value.clone()].to_owned()),
            _ => Data::Entries(children.collect()),
        }
    }
}

#[derive(PartialEq)]
enum Data {
    Leaf(String),
    Entries(Vec<(Vec<String>, Data)>),
}
