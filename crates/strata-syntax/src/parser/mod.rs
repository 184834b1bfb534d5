//! The native syntax parser.
//!
//! This is a recursive descent parser that lexes on demand, with one function per production. The
//! first error and its location match Go HCL. After an error, the parser skips to the end of the
//! item's line and continues.

#![expect(clippy::inline_always, reason = "calls would be a third of the instructions")]

mod block;
mod body;
mod builder;
mod bytes;
mod call;
mod collection;
mod duplicates;
mod expression;
mod for_expression;
mod recover;
mod template;
mod term;
mod text;
mod traversal;

use std::sync::Arc;

use crate::SyntaxKind::{self, *};
use crate::error::{ErrorKind, SyntaxError};
use crate::lexer::{Lexer, MAX_TEXT, Spaced};
use crate::tree::Tree;
use builder::{Builder, Mark};
pub use bytes::{parse_body_bytes, parse_expression_bytes, parse_template_bytes};

/// The maximum nesting of blocks, brackets, templates and unary operators.
///
/// Go HCL has no limit and eventually overflows its stack. Here, deeper nesting is an ordinary
/// syntax error.
pub const MAX_DEPTH: u32 = 256;

/// The maximum number of errors kept per input. Further ones are dropped.
pub const MAX_ERRORS: usize = 1000;

/// Parses a file of attributes and blocks. The root is a [`Body`](SyntaxKind::Body).
///
/// Input longer than [`MAX_TEXT`] produces an empty tree with one error.
pub fn parse_body(text: impl Into<Arc<str>>) -> Tree {
    parse(text.into(), Entry::File)
}

/// Parses a single expression, ignoring newlines.
///
/// The root is an [`ExpressionRoot`](SyntaxKind::ExpressionRoot) that contains the expression.
pub fn parse_expression(text: impl Into<Arc<str>>) -> Tree {
    parse(text.into(), Entry::Expression)
}

/// Parses a template without quotes around it. The root is a
/// [`BareTemplate`](SyntaxKind::BareTemplate).
pub fn parse_template(text: impl Into<Arc<str>>) -> Tree {
    parse(text.into(), Entry::Template)
}

/// Parses an absolute traversal: a name, then attributes and literal indexes.
///
/// The root is a [`TraversalRoot`](SyntaxKind::TraversalRoot) with a
/// [`Variable`](SyntaxKind::Variable) and the steps as children.
pub fn parse_traversal_abs(text: impl Into<Arc<str>>) -> Tree {
    parse(text.into(), Entry::Traversal { splats: false })
}

/// Parses a traversal that may use `[*]` as a wildcard index.
pub fn parse_traversal_partial(text: impl Into<Arc<str>>) -> Tree {
    parse(text.into(), Entry::Traversal { splats: true })
}

#[derive(Clone, Copy)]
enum Entry {
    File,
    Expression,
    Template,
    Traversal { splats: bool },
}

fn parse(text: Arc<str>, entry: Entry) -> Tree {
    let (root, newlines) = match entry {
        Entry::File => (Body, true),
        Entry::Expression => (ExpressionRoot, false),
        Entry::Template => (BareTemplate, true),
        Entry::Traversal { .. } => (TraversalRoot, false),
    };
    if text.len() > MAX_TEXT {
        let error = SyntaxError::new(ErrorKind::TooLarge, 0, 0);
        let mut nodes = Builder::default();
        nodes.open();
        return Tree { text: "".into(), nodes: nodes.finish(root), errors: vec![error] };
    }
    let lexer = if root == BareTemplate { Lexer::template(&text) } else { Lexer::new(&text) };
    let mut parser = Parser::new(&text, lexer, newlines);
    parser.build.open();
    parser.advance();
    match entry {
        Entry::File => parser.file(),
        Entry::Expression => parser.whole_expression(),
        Entry::Template => parser.whole_template(),
        Entry::Traversal { splats } => parser.whole_traversal(splats),
    }
    parser.skip_rest();
    let errors = parser.sorted_errors();
    let nodes = parser.build.finish(root);
    Tree { text, nodes, errors }
}

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
struct Parser<'t> {
    text: &'t str,
    lexer: Lexer<'t>,
    build: Builder,
    /// The lookahead token, which is never trivia.
    current: SyntaxKind,
    start: u32,
    end: u32,
    /// Whether newlines are significant rather than trivia.
    newlines: bool,
    depth: u32,
    /// The current item has an error, so follow-on errors are suppressed.
    recovery: bool,
    /// An earlier error exists, so later ones must not point before it and sort first.
    recovered: bool,
    /// An unclosed construct has already been reported at the end of input.
    unclosed: bool,
    /// Errors from the lexer.
    lexical: Vec<SyntaxError>,
    /// Errors from the parser.
    errors: Vec<SyntaxError>,
    /// The number of parser errors, including those dropped over the limit.
    error_count: usize,
    /// An opening single quote was reported, so its closing quote is not.
    apostrophe: bool,
    names: Vec<duplicates::Name>,
}

impl<'t> Parser<'t> {
    fn new(text: &'t str, lexer: Lexer<'t>, newlines: bool) -> Self {
        let mut build = Builder::default();
        build.reserve_for(text.len());
        Self {
            text,
            lexer,
            build,
            current: EndOfFile,
            start: 0,
            end: 0,
            newlines,
            depth: 0,
            recovery: false,
            recovered: false,
            unclosed: false,
            lexical: Vec::new(),
            errors: Vec::new(),
            error_count: 0,
            apostrophe: false,
            names: Vec::new(),
        }
    }

    #[inline]
    fn at(&self, kind: SyntaxKind) -> bool {
        self.current == kind
    }

    #[inline]
    fn at_word(&self, word: &str) -> bool {
        self.current == Ident && self.current_bytes() == word.as_bytes()
    }

    #[inline]
    fn current_bytes(&self) -> &'t [u8] {
        &self.text.as_bytes()[self.start as usize..self.end as usize]
    }

    fn current_text(&self) -> &'t str {
        &self.text[self.start as usize..self.end as usize]
    }

    #[inline]
    fn bump(&mut self) {
        self.bump_as(self.current);
    }

    // This is the parser's hottest function, so the lexer must be inlined into it.
    #[inline(never)]
    fn bump_as(&mut self, kind: SyntaxKind) {
        if self.current != EndOfFile {
            self.build.token(kind, self.start);
            self.next_significant();
        }
    }

    #[inline]
    fn eat(&mut self, kind: SyntaxKind) -> bool {
        let found = self.at(kind);
        if found {
            self.bump();
        }
        found
    }

    /// Moves on from a lookahead token that is already in the tree.
    #[inline(never)]
    fn advance(&mut self) {
        self.next_significant();
    }

    /// Moves to the next significant token, adding any trivia to the tree.
    #[inline(always)]
    fn next_significant(&mut self) {
        if !self.next_token() {
            self.skip_trivia();
        }
    }

    /// Returns whether the new lookahead is an ordinary token.
    #[inline(always)]
    fn next_token(&mut self) -> bool {
        let Spaced { gap, start, end, kind } = self.lexer.next_token();
        (self.current, self.start, self.end) = (kind, start, end);
        if gap != start {
            self.build.trivia(Whitespace, gap);
        }
        // Kinds are ordered: trivia, newline, ordinary tokens, error tokens.
        (Ident..QuotedNewline).contains(&kind) || kind == Newline && self.newlines
    }

    #[inline(never)]
    fn skip_trivia(&mut self) {
        while self.current <= Newline {
            self.build.trivia(self.current, self.start);
            if self.next_token() {
                return;
            }
        }
        if self.current != EndOfFile {
            self.invalid_token(self.current);
        }
    }

    /// Sets whether newlines are significant, and returns the previous setting.
    #[inline]
    fn set_newlines(&mut self, newlines: bool) -> bool {
        let before = std::mem::replace(&mut self.newlines, newlines);
        if !newlines && self.at(Newline) {
            self.build.trivia(Newline, self.start);
            self.advance();
        }
        before
    }

    /// Consumes a closing token and restores the outer newline setting.
    #[inline]
    fn bump_closing(&mut self, newlines: bool) {
        self.newlines = newlines;
        self.bump();
    }

    #[inline]
    fn mark(&self) -> Mark {
        self.build.mark()
    }

    #[inline]
    fn open(&mut self) -> Mark {
        self.build.open()
    }

    #[inline]
    fn close(&mut self, mark: Mark, kind: SyntaxKind) {
        self.build.close(mark, kind);
    }

    /// Peeks past the lookahead token, returning 0 at the end of input.
    #[inline]
    fn byte_after(&self, distance: usize) -> u8 {
        self.text.as_bytes().get(self.end as usize + distance).copied().unwrap_or(0)
    }
}
