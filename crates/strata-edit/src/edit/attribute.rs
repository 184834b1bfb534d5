//! Setting, removing, renaming and moving attributes.

use strata_syntax::SyntaxKind::{LBrace, RBrace};
use strata_syntax::is_identifier;

use super::change::TextEdit;
use super::error::EditError;
use super::expression::{expression_of, parenthesize_heredoc};
use super::extent::{Extent, ends_its_line, indentation, reindented};
use super::path::{BlockPath, ItemName, ResolvedBody};
use super::{Document, Expr, Position};

pub(super) fn checked_name(name: &str) -> Result<(), EditError> {
    if is_identifier(name) { Ok(()) } else { Err(EditError::Name(name.to_owned())) }
}

impl Document {
    /// Replaces an attribute's expression, or appends the attribute if it does not exist.
    ///
    /// Appending to a single-line block expands it to multiple lines.
    pub fn set_attribute(
        &mut self,
        path: &BlockPath,
        name: &str,
        to: &Expr,
    ) -> Result<bool, EditError> {
        checked_name(name)?;
        let Some(resolved) = ResolvedBody::find(self.tree(), path) else { return Ok(false) };
        let Some(old) = resolved.attribute(name).and_then(expression_of) else {
            return self.transaction(|draft| draft.append_attribute(path, name, to));
        };
        let mut text = to.write(self, indentation(self.tree(), old.start() as usize))?;
        if !ends_its_line(old) {
            text = parenthesize_heredoc(text, self);
        }
        let edit = TextEdit::replace(old.range(), text);
        self.commit(&[edit])?;
        Ok(true)
    }

    fn append_attribute(
        &mut self,
        path: &BlockPath,
        name: &str,
        to: &Expr,
    ) -> Result<bool, EditError> {
        self.expand(path)?;
        let Some(resolved) = ResolvedBody::find(self.tree(), path) else { return Ok(false) };
        let Some(slot) = self.slot(path, &Position::End) else { return Ok(false) };
        let text = to.write(self, &slot.indent)?;
        let columns = crate::format::columns(name);
        let one_line = !text.contains('\n');
        let width = one_line.then(|| self.aligned_width(resolved, &slot, columns)).flatten();
        let pad = " ".repeat(width.unwrap_or(columns) - columns);
        let line = format!("{}{name}{pad} = {text}{}", slot.indent, self.line_end());
        self.commit(&[slot.fill(&line)])?;
        Ok(true)
    }

    /// Removes an attribute, including its comments and line. Returns whether it existed.
    pub fn remove_attribute(&mut self, path: &BlockPath, name: &str) -> Result<bool, EditError> {
        self.remove_item(path, &ItemName::attribute(name))
    }

    /// Removes an attribute or block, including its comments and lines. Returns whether it existed.
    pub fn remove_item(&mut self, path: &BlockPath, name: &ItemName) -> Result<bool, EditError> {
        let Some(resolved) = ResolvedBody::find(self.tree(), path) else { return Ok(false) };
        let Some(node) = resolved.item(name) else { return Ok(false) };
        let extent = Extent::of(node);
        let mut range = extent.lines.clone();
        let alone = resolved.body.node().significant().count() == 1;
        if !extent.owns_line && alone {
            // Removing the only attribute of a single-line block leaves `b {}`.
            let brace = |kind| resolved.block.and_then(|block| block.node().child(kind));
            if let (Some(open), Some(close)) = (brace(LBrace), brace(RBrace)) {
                range = open.end() as usize..close.start() as usize;
            }
        }
        self.commit(&[TextEdit::remove(range)])?;
        Ok(true)
    }

    /// Renames an attribute. Returns `false` if it does not exist or the new name is taken.
    pub fn rename_attribute(
        &mut self,
        path: &BlockPath,
        name: &str,
        to: &str,
    ) -> Result<bool, EditError> {
        checked_name(to)?;
        let Some(resolved) = ResolvedBody::find(self.tree(), path) else { return Ok(false) };
        let Some(attribute) = resolved.attribute(name) else { return Ok(false) };
        if resolved.attribute(to).is_some() {
            return Ok(false);
        }
        let edit = TextEdit::replace(attribute.name_range(), to);
        self.commit(&[edit])?;
        Ok(true)
    }

    /// Moves an item and its comments within a body or to another one. Everything except heredoc
    /// contents is reindented.
    ///
    /// Returns `false` if the item, body or position does not exist, or if the target already has
    /// an attribute of that name.
    pub fn move_item(
        &mut self,
        from: &BlockPath,
        name: &ItemName,
        to: &BlockPath,
        position: &Position,
    ) -> Result<bool, EditError> {
        let Some(node) =
            ResolvedBody::find(self.tree(), from).and_then(|resolved| resolved.item(name))
        else {
            return Ok(false);
        };
        let Some(target) = ResolvedBody::find(self.tree(), to) else { return Ok(false) };
        let target_at = target.body.node().index();
        if node.descendants().any(|inner| inner.index() == target_at) {
            return Err(EditError::IntoItself);
        }
        if let ItemName::Attribute(name) = name
            && target.attribute(name).is_some_and(|there| there.node() != node)
        {
            return Ok(false);
        }
        if let Position::Before(other) | Position::After(other) = position {
            match target.item(other) {
                None => return Ok(false),
                Some(other) if other == node => return Ok(true),
                Some(_) => {}
            }
        }
        let content = Extent::of(node).content();
        let old_indent = indentation(self.tree(), content.start).to_owned();
        let before = self.tree().clone();
        self.transaction(|draft| {
            draft.remove_item(from, name)?;
            draft.expand(to)?;
            let Some(slot) = draft.slot(to, position) else { return Ok(false) };
            let text = reindented(&before, content, &old_indent, &slot.indent);
            let lines = format!("{}{text}{}", slot.indent, draft.line_end());
            draft.commit(&[slot.fill(&lines)])?;
            Ok(true)
        })
    }
}
