//! Reading, setting and removing an item's comments.

use strata_syntax::SyntaxKind::{BlockComment, LineComment, Newline, Whitespace};
use strata_syntax::{NodeRef, SyntaxKind, ast, lex};

use super::Document;
use super::change::TextEdit;
use super::error::EditError;
use super::expression::{ends_in_heredoc, expression_of};
use super::extent::{Extent, indentation, leaves_after};
use super::path::{BlockPath, ItemName, ResolvedBody};

impl Document {
    /// Returns the comments directly before an item, verbatim, or `None` if the item does not
    /// exist.
    ///
    /// These are the line comments immediately above it and any `/* */` comments before it on its
    /// line. A blank line ends the run, as does a `/* */` comment on its own line.
    pub fn lead_comments(&self, path: &BlockPath, item: &ItemName) -> Option<Vec<&str>> {
        let node = ResolvedBody::find(self.tree(), path)?.item(item)?;
        Some(Extent::of(node).leads.into_iter().map(NodeRef::text).collect())
    }

    /// Returns the comments after an item on its last line, verbatim, or `None` if the item does
    /// not exist.
    pub fn trailing_comments(&self, path: &BlockPath, item: &ItemName) -> Option<Vec<&str>> {
        let node = ResolvedBody::find(self.tree(), path)?.item(item)?;
        Some(Extent::of(node).trails.into_iter().map(NodeRef::text).collect())
    }

    /// Replaces the comments directly before an item. An empty list removes them.
    ///
    /// Each line comment gets its own line. A `/* */` comment shares a line with whatever follows
    /// it.
    pub fn set_lead_comments(
        &mut self,
        path: &BlockPath,
        item: &ItemName,
        comments: &[&str],
    ) -> Result<bool, EditError> {
        let kinds = checked(comments)?;
        self.transaction(|draft| {
            if kinds.contains(&LineComment) {
                draft.expand(path)?;
            }
            let Some(node) = find(draft, path, item) else { return Ok(false) };
            let extent = Extent::of(node);
            let first = extent.content().start;
            let indent = indentation(draft.tree(), first);
            let mut text = String::new();
            for (comment, kind) in comments.iter().zip(&kinds) {
                text.push_str(&draft.adapt_line_ends(comment));
                if *kind == LineComment {
                    text.extend([draft.line_end(), indent]);
                } else {
                    text.push(' ');
                }
            }
            let edit = TextEdit::replace(first..node.start() as usize, text);
            draft.commit(&[edit])?;
            Ok(true)
        })
    }

    /// Replaces the comments after an item on its last line. An empty list removes them.
    ///
    /// Only the last may be a line comment. Nothing can follow a heredoc marker, so an expression
    /// that ends in one is parenthesized.
    pub fn set_trailing_comments(
        &mut self,
        path: &BlockPath,
        item: &ItemName,
        comments: &[&str],
    ) -> Result<bool, EditError> {
        let kinds = checked(comments)?;
        if let Some(at) = kinds.iter().rev().skip(1).rposition(|kind| *kind == LineComment) {
            return Err(EditError::CommentOrder(
                comments.get(at).copied().unwrap_or("").to_owned(),
            ));
        }
        self.transaction(|draft| {
            if kinds.contains(&LineComment) {
                draft.expand(path)?;
            }
            let Some(node) = find(draft, path, item) else { return Ok(false) };
            let extent = Extent::of(node);
            let end = node.end() as usize;
            let old = extent.trails.first().zip(extent.trails.last());
            let text = draft.adapt_line_ends(&comments.join(" "));
            // Trailing spaces would become part of a line comment.
            let until = |node: NodeRef<'_>| {
                let spaces = leaves_after(node).take_while(|leaf| leaf.kind() == Whitespace);
                let last = spaces.last().filter(|_| kinds.contains(&LineComment));
                last.unwrap_or(node).end() as usize
            };
            let edits = match old {
                _ if comments.is_empty() => vec![TextEdit::remove(end..extent.content().end)],
                Some((first, last)) => {
                    vec![TextEdit::replace(first.start() as usize..until(*last), text)]
                }
                None => match heredoc(node) {
                    Some(start) => {
                        let indent = indentation(draft.tree(), node.start() as usize);
                        let close = format!("{}{indent}) {text}", draft.line_end());
                        vec![TextEdit::insert(start, "("), TextEdit::insert(end, close)]
                    }
                    None => vec![TextEdit::replace(end..until(node), format!(" {text}"))],
                },
            };
            draft.commit(&edits)?;
            Ok(true)
        })
    }
}

fn find<'t>(document: &'t Document, path: &BlockPath, item: &ItemName) -> Option<NodeRef<'t>> {
    ResolvedBody::find(document.tree(), path)?.item(item)
}

/// Returns the start of an attribute's expression if it ends in a heredoc.
fn heredoc(item: NodeRef<'_>) -> Option<usize> {
    let expression = ast::Attribute::cast(item).and_then(expression_of)?;
    ends_in_heredoc(expression).then(|| expression.start() as usize)
}

/// Checks that each string is exactly one comment, and returns their kinds.
fn checked(comments: &[&str]) -> Result<Vec<SyntaxKind>, EditError> {
    let kind = |comment: &&str| match lex(comment).as_slice() {
        [token] if token.kind.is_comment() => Ok(token.kind),
        _ => Err(EditError::Comment((*comment).to_owned())),
    };
    comments.iter().map(kind).collect()
}

/// Checks that `text` contains comments and otherwise only whitespace.
pub(super) fn checked_lines(text: &str) -> Result<(), EditError> {
    let tokens = lex(text);
    let good = tokens
        .iter()
        .all(|token| matches!(token.kind, LineComment | BlockComment | Whitespace | Newline));
    if good && tokens.iter().any(|token| token.kind.is_comment()) {
        Ok(())
    } else {
        Err(EditError::Comment(text.trim_end().to_owned()))
    }
}
