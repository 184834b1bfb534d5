//! Goes on after a syntax error. Only a file that has failed once is parsed in this way.
//!
//! Statements, attributes, parameters and the members of lists are *items*. After an error, the parser skips to
//! the next one. The brackets of half-typed code often do not match, so the indentation decides where that is:
//!
//! ```puppet
//! file { '/etc/motd':
//!   ens                  # it has no `=>`, and is skipped
//!   owner => 'root',     # it is indented, so it is the next attribute
//! service { 'sshd': }    # it is not, so the `}` of the file is missing
//! ```
//!
//! The names among the skipped tokens become statements, so an editor can still follow them.

use std::ops::Range;

use super::Parser;
use super::statements::is_statement_function;
use crate::error::{Error, MAX_ERRORS, Result};
use crate::tree::{Expr, Kind};
use crate::{Language, lexer};

/// All that could be read from a file.
pub(crate) struct Recovered<'a> {
    pub root: Expr<'a>,
    /// In source order, and without those that only follow from another.
    pub errors: Vec<Error>,
    /// The parts of the text that the tree may lack or misread.
    pub skipped: Vec<Range<usize>>,
}

#[derive(Default)]
pub(super) struct Recovery<'a> {
    text: &'a str,
    /// Each with the end of the last token before it.
    errors: Vec<(Error, usize)>,
    /// Counts the errors that were taken back too, because each of those has cost time.
    failures: usize,
    strays: Vec<Expr<'a>>,
    skipped: Vec<Range<usize>>,
}

/// The result of [`Parser::item`].
pub(super) enum Item<T> {
    Read(T),
    Skipped,
    /// It comes after the place where the closing bracket is missing. Nothing was consumed.
    Outside,
}

/// Never fails. The first error is that of [`parse`](super::parse), unless its cause is on an earlier line.
pub(crate) fn parse_leniently(text: &str, language: Language) -> Recovered<'_> {
    let first = match super::parse(text, language) {
        Ok(root) => return Recovered { root, errors: Vec::new(), skipped: Vec::new() },
        Err(error) => error,
    };
    let (tokens, of_lexer) = lexer::tokenize_leniently(text, language);
    let recovery = Some(Recovery { text, ..Recovery::default() });
    let mut parser = Parser { tokens, recovery, ..Parser::default() };
    let root = parser.file(language).unwrap_or_else(|_| Expr::node(Kind::Block, 0..0, Vec::new()));
    let Recovery { errors: of_parser, mut skipped, failures, .. } =
        parser.recovery.unwrap_or_default();
    let has_given_up = of_lexer.len() >= MAX_ERRORS || failures >= MAX_ERRORS;

    let mut all: Vec<_> = of_lexer.into_iter().map(|error| (error.start(), error)).collect();
    all.extend(of_parser.into_iter().map(|(error, previous)| (previous, error)));
    all.sort_by_key(|(_, error)| error.start());
    for (previous, error) in &all {
        let end = line_of(text, error.start()).end;
        skipped.push(line_of(text, *previous.min(&error.start())).start..end);
    }
    let mut errors = independent(text, first, all);
    if has_given_up && let Some(last) = errors.pop() {
        errors.push(last.noting_limit());
    }
    Recovered { root, errors, skipped }
}

/// Keeps one error for each line. Each of `all` comes with the end of the token before it.
fn independent(text: &str, first: Error, all: Vec<(usize, Error)>) -> Vec<Error> {
    let line = |offset| line_of(text, offset).start;
    let mut kept = Vec::new();
    let mut lines = Vec::new();
    let mut latest_start = None;
    if all.first().is_none_or(|(_, error)| line(error.start()) >= line(first.start())) {
        latest_start = Some(line(first.start()));
        kept.push(first);
    }
    for (previous, error) in all {
        let is_new = latest_start < Some(line(error.start())) && !lines.contains(&line(previous));
        lines.push(line(previous));
        latest_start = latest_start.max(Some(line(error.start())));
        // Skipping may have upset the count of brackets, and code cannot be told from the rest of a heredoc.
        let is_doubtful = kept.iter().any(|earlier| error.is_of_balance || earlier.hides_rest);
        if is_new && !is_doubtful {
            kept.push(error);
        }
    }
    kept
}

fn line_of(text: &str, offset: usize) -> Range<usize> {
    let (before, after) = text.as_bytes().split_at(offset.min(text.len()));
    let start = memchr::memrchr(b'\n', before).map_or(0, |at| at + 1);
    start..before.len() + memchr::memchr(b'\n', after).unwrap_or(after.len())
}

impl<'a> Parser<'a> {
    /// Records an error so that the caller can go on, or else returns it.
    pub(super) fn tolerate(&mut self, mut error: Error) -> Result<()> {
        error.is_of_balance |= self.peek().kind == Kind::Absent;
        match &mut self.recovery {
            Some(recovery) if recovery.failures < MAX_ERRORS && !error.is_limit() => {
                recovery.failures += 1;
                recovery.errors.push((error, self.end));
                Ok(())
            }
            _ => Err(error),
        }
    }

    /// Reads an item, or skips it. `opening` is the offset of the bracket around it, unless it is a statement.
    #[inline]
    pub(super) fn item<T>(
        &mut self,
        opening: Option<usize>,
        rule: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<Item<T>> {
        let Some(recovery) = &self.recovery else { return rule(self).map(Item::Read) };
        let counts = [recovery.errors.len(), recovery.strays.len()];
        let Self { index: first, end, .. } = *self;
        let namespace = self.namespace.clone();
        let is_outside = opening.is_some_and(|it| self.is_outside(it));
        match rule(self) {
            Ok(item) => return Ok(Item::Read(item)),
            Err(error) => self.tolerate(error)?,
        }
        self.namespace = namespace;
        let recovery = self.recovery.get_or_insert_default();
        recovery.strays.truncate(counts[1]);
        if is_outside {
            recovery.errors.truncate(counts[0]);
            self.index = first;
            self.end = end;
            return Ok(Item::Outside);
        }
        self.skip_item(first, opening.is_some());
        Ok(Item::Skipped)
    }

    /// Moves to the next item where a comma is missing. Returns `false` if the closing bracket is.
    pub(super) fn resume(&mut self, opening: usize) -> bool {
        if self.is_outside(opening) || matches!(self.peek().symbol(), ")" | "]" | "}") {
            return false;
        }
        if !self.starts_line() {
            self.skip_item(self.index, true);
            self.eat(",");
        }
        true
    }

    pub(super) fn take_strays(&mut self) -> Vec<Expr<'a>> {
        self.recovery.as_mut().map_or_default(|it| std::mem::take(&mut it.strays))
    }

    /// Skips the rest of the item that starts with the token at `first`.
    fn skip_item(&mut self, first: usize, is_in_list: bool) {
        let start = self.tokens[first].range.start;
        let indent = self.indent_at(start);
        let nested = |depth: usize, token: &Expr<'_>| match token.symbol() {
            "(" | "[" | "{" => depth + 1,
            ")" | "]" | "}" => depth.saturating_sub(1),
            _ => depth,
        };
        let mut depth = self.tokens[first..self.index].iter().fold(0, nested);
        while self.peek().kind != Kind::Absent {
            let token = self.peek();
            let has_moved = self.index > first;
            let ends_item = match token.symbol() {
                "}" => true,
                ")" | "]" | "," => is_in_list,
                ";" => has_moved,
                _ => token.kind == Kind::TemplateText && has_moved,
            };
            // A closing bracket is indented like the line that opens it.
            let is_own_bracket = nested(depth, token) < depth;
            let is_outer = self.starts_line()
                && self.indent_at(token.range.start) + usize::from(is_own_bracket) <= indent;
            if depth == 0 && ends_item || has_moved && is_outer {
                break;
            }
            depth = nested(depth, token);
            self.skip();
        }
        let recovery = self.recovery.get_or_insert_default();
        recovery.skipped.push(start..self.end.max(start));
        let names = self.tokens[first..self.index].iter().filter(|token| {
            matches!(token.kind, Kind::Variable | Kind::Type | Kind::Name)
                && !is_statement_function(token)
        });
        recovery.strays.extend(names.cloned());
    }

    /// Whether the next token is too far left to be between the bracket at `opening` and its partner.
    fn is_outside(&self, opening: usize) -> bool {
        matches!(self.peek().kind, Kind::Absent | Kind::TemplateText)
            || self.starts_line()
                && self.indent_at(self.start()) <= self.indent_at(opening)
                && !self.is_unindented_attribute(opening)
    }

    /// An editor that does not know Puppet leaves a new line at the indentation of the one above.
    fn is_unindented_attribute(&self, opening: usize) -> bool {
        let symbol = |ahead: usize| self.tokens.get(self.index + ahead).map(Expr::symbol);
        let closes_opening =
            || self.indent_at(self.tokens[self.index + 1].range.start) == self.indent_at(opening);
        self.peek().kind == Kind::Name
            && ([symbol(1), symbol(2)].contains(&Some("=>"))
                || symbol(1) == Some("}") && closes_opening())
    }

    fn starts_line(&self) -> bool {
        let start = self.start();
        line_of(self.text(), start).start + self.indent_at(start) == start
    }

    fn indent_at(&self, offset: usize) -> usize {
        let line = &self.text().as_bytes()[line_of(self.text(), offset)];
        lexer::run(line, |byte| matches!(byte, b' ' | b'\t'))
    }

    fn text(&self) -> &'a str {
        self.recovery.as_ref().map_or("", |it| it.text)
    }
}
