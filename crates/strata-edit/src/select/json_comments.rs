//! The comments and trailing commas that the JSON of ASP.NET may have. No edit moves or loses a comment of another entry.

use std::ops::Range;

use jsonc_parser::tokens::Token;
use jsonc_parser::{Scanner, ScannerOptions};

use super::apply::{Entry, Operation, Refusal};
use super::json::indented;
use super::outline::{Node, Outline};
use crate::edit::TextEdit;

/// The commas and comments that follow a place, up to the next other token.
#[derive(Default)]
struct Trivia {
    comma: Option<usize>,
    /// The end of the last comma or comment on the line of that place.
    end_on_line: usize,
    has_comment: bool,
}

/// Lists the tokens of a text. It ends at the first error, which the parser reports.
fn tokens(text: &str) -> impl Iterator<Item = (Token<'_>, Range<usize>)> {
    let mut scanner = Scanner::new(text, &ScannerOptions::default());
    std::iter::from_fn(move || {
        Some((scanner.scan().ok()??, scanner.token_start()..scanner.token_end()))
    })
}

fn is_comment(token: &Token<'_>) -> bool {
    matches!(token, Token::CommentLine(_) | Token::CommentBlock(_))
}

/// Replaces the comments and trailing commas with spaces, so that all offsets stay.
pub(super) fn without_extras(text: &str) -> String {
    let mut plain = text.to_owned();
    let mut blank =
        |range: Range<usize>| plain.replace_range(range.clone(), &" ".repeat(range.len()));
    let mut comma = None;
    for (token, range) in tokens(text) {
        match token {
            _ if is_comment(&token) => blank(range),
            Token::Comma => comma = Some(range),
            Token::CloseBrace | Token::CloseBracket if let Some(trailing) = comma.take() => {
                blank(trailing);
            }
            _ => comma = None,
        }
    }
    plain
}

impl Outline {
    /// Returns `None` if no comment is near, so that the edit for plain JSON does.
    pub(super) fn edits_among_comments(
        &self,
        id: usize,
        operation: &Operation,
    ) -> Result<Option<Vec<TextEdit>>, Refusal> {
        match operation {
            Operation::Add(entry) => self.addition_among_comments(&self.nodes[id], entry),
            Operation::Remove(_) if id != 0 => Ok(self.removal_among_comments(id)),
            _ => Ok(None),
        }
    }

    fn trivia_after(&self, start: usize) -> Trivia {
        let rest = &self.text()[start..];
        let mut trivia = Trivia { end_on_line: start, ..Trivia::default() };
        for (token, range) in
            tokens(rest).take_while(|(token, _)| *token == Token::Comma || is_comment(token))
        {
            if token == Token::Comma {
                trivia.comma = Some(start + range.start);
            }
            trivia.has_comment |= is_comment(&token);
            if !self.text()[trivia.end_on_line..start + range.start].contains('\n') {
                trivia.end_on_line = start + range.end;
            }
        }
        trivia
    }

    /// The new entry goes on a line of its own, after the comment at the end of the last one's.
    fn addition_among_comments(
        &self,
        node: &Node,
        entry: &Entry,
    ) -> Result<Option<Vec<TextEdit>>, Refusal> {
        let last = node.children.last().map(|id| &self.nodes[*id]);
        if last.is_none() && !self.text()[node.value.clone()].starts_with(['{', '[']) {
            return Ok(None);
        }
        let end = last.map_or(node.value.start + 1, |last| last.range.end);
        let trivia = self.trivia_after(end);
        if !trivia.has_comment {
            return Ok(None);
        }
        let indent = match last {
            Some(last) => self.indentation(last.range.start).to_owned(),
            None => self.deeper(self.indentation(node.range.start)),
        };
        let comma = if last.is_some() && trivia.comma.is_none() { "," } else { "" };
        let trailing =
            if trivia.comma.is_some_and(|at| at < trivia.end_on_line) { "," } else { "" };
        let line = indented(&format!("\n{}{trailing}", self.json_entry(entry, true)?), &indent);
        let at = trivia.end_on_line;
        Ok(Some(if at == end {
            vec![self.edit(end..end, &format!("{comma}{line}"))]
        } else {
            vec![self.edit(end..end, comma), self.edit(at..at, &line)]
        }))
    }

    /// An entry goes with its comma, and with the comment at the end of its line.
    fn removal_among_comments(&self, id: usize) -> Option<Vec<TextEdit>> {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        let at = parent.children.partition_point(|sibling| *sibling < id);
        let previous = parent.children[..at].last().map(|id| self.nodes[*id].range.end);
        let before = self.trivia_after(previous.unwrap_or(parent.value.start + 1));
        let after = self.trivia_after(node.range.end);
        if !before.has_comment && !after.has_comment {
            return None;
        }
        let mut range = node.range.start..after.end_on_line;
        let rest_of_line =
            self.text()[range.end..].split_inclusive('\n').next().unwrap_or_default();
        if self.starts_line(range.start) && rest_of_line.trim().is_empty() {
            range =
                range.start - self.indentation(range.start).len()..range.end + rest_of_line.len();
        }
        let mut edits = Vec::new();
        if let Some(comma) = after.comma.or(before.comma).filter(|comma| !range.contains(comma)) {
            edits.push(self.edit(comma..comma + 1, ""));
        }
        edits.push(self.edit(range, ""));
        Some(edits)
    }
}
