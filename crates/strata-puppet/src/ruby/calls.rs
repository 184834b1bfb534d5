//! Finds where Ruby code calls Puppet functions or reads Puppet variables ("Calling Puppet functions
//! from templates" and "Accessing Puppet variables" in Puppet's manual for ERB).
//!
//! The result is the tree of the equivalent Puppet code.

use std::ops::Range;

use strata_ruby::limits::MAX_SYNTAX_DEPTH;
use strata_ruby::syntax::{Call, Kind as Ruby, Node, ParseError, Span};

use super::nodes::{called_function, literal, name_of, word};
use super::{Parsed, start_of};
use crate::error::{Error, Result};
use crate::functions::clues::may_look_up;
use crate::pattern::HOLE;
use crate::tree::{Expr, Kind};

/// The name of the call that stands for a token of Hiera in a string.
pub(crate) const INTERPOLATION: &str = "%{}";

/// Calls `parse` only if the text may look up a key or read a variable.
pub(crate) fn as_puppet(text: &str, parse: impl FnOnce() -> Parsed) -> Result<Expr<'static>> {
    let mut found = Vec::new();
    let clues = ["lookupvar", "scope[", "scope()", "%{alias("];
    if may_look_up(text) || clues.iter().any(|clue| text.contains(clue)) {
        let program = parse().map_err(error)?;
        let translator = Translator { shift: start_of(&program, text) };
        // The pieces of an interpolation are read with it.
        let mut pieces = hashbrown::HashSet::new();
        for node in program.code.body.descendants() {
            match &node.kind {
                _ if pieces.remove(&std::ptr::from_ref(node)) => {}
                Ruby::Call(call) => found.extend(translator.method(call)),
                Ruby::String { text, .. } => found.extend(translator.tokens(node, text)),
                Ruby::Interpolation(parts) => {
                    let strings = parts.iter().filter(|it| literal(it).is_some());
                    pieces.extend(strings.map(std::ptr::from_ref));
                    found.extend(translator.tokens(node, &with_holes(node)));
                }
                _ => {}
            }
        }
        found.sort_by_key(|it| it.range.start);
    }
    Ok(Expr::node(Kind::Block, 0..text.len(), found))
}

fn error(error: ParseError) -> Error {
    let range = |span: Span| span.start as usize..span.end as usize;
    match error {
        ParseError::Syntax { message, span } => Error::new(range(span), message),
        ParseError::TooDeep(span) => Error::limit(
            range(span),
            format!("the code is nested more than {MAX_SYNTAX_DEPTH} levels deep"),
        ),
        ParseError::Unsupported(construct) => {
            Error::limit(0..0, format!("Strata does not support {construct}"))
        }
    }
}

struct Translator {
    /// The [start](start_of) of the program in the text.
    shift: usize,
}

impl Translator {
    const fn range(&self, node: &Node) -> Range<usize> {
        self.shift + node.span.start as usize..self.shift + node.span.end as usize
    }

    /// Finds the tokens of Hiera in a string. Backends pass such strings to `context.interpolate`.
    fn tokens(&self, node: &Node, text: &str) -> Vec<Expr<'static>> {
        let mut calls = Vec::new();
        for key in text.split("%{").skip(1).filter_map(hiera_key) {
            let key = Expr::leaf(Kind::String, key.to_owned(), 0..0);
            calls.push(puppet_call(self.range(node), INTERPOLATION, vec![key]));
        }
        calls
    }

    fn method(&self, call: &Call) -> Option<Expr<'static>> {
        let method = word(call.name);
        let (function, arguments) = match (method, &call.arguments.values[..]) {
            ("lookupvar", [name, ..]) => return self.variable(name),
            ("[]", [name]) if name_of(call.receiver.as_ref()?).ends_with("scope") => {
                return self.variable(name);
            }
            ("call_function", [name, rest @ ..])
            | ("call_function_with_scope", [_, name, rest @ ..]) => (literal(name)?, rest),
            (_, all) => (called_function(method)?, all),
        };
        let arguments = match arguments {
            // A scope takes the arguments as one array.
            [Node { kind: Ruby::Array(packed), .. }] => packed,
            _ => arguments,
        };
        let start = self.shift + call.name_at as usize;
        Some(puppet_call(start..start + method.len(), function, self.values(arguments)))
    }

    fn variable(&self, name: &Node) -> Option<Expr<'static>> {
        let name = self.value(name);
        (name.kind == Kind::String).then_some(Expr { kind: Kind::Variable, ..name })
    }

    fn values(&self, nodes: &[Node]) -> Vec<Expr<'static>> {
        nodes.iter().map(|it| self.value(it)).collect()
    }

    /// Anything but a literal becomes `Absent`, which counts as computed.
    fn value(&self, node: &Node) -> Expr<'static> {
        let leaf = |kind, text: &str| Expr::leaf(kind, text.to_owned(), self.range(node));
        match &node.kind {
            Ruby::String { .. } | Ruby::Symbol(_) | Ruby::Interpolation(_) => {
                leaf(Kind::String, &with_holes(node))
            }
            Ruby::Splat(_) => leaf(Kind::Unary, "*"),
            Ruby::Nil => leaf(Kind::Keyword, "undef"),
            Ruby::Bool(value) => leaf(Kind::Boolean, &value.to_string()),
            Ruby::Array(elements) => Expr::node(Kind::List, 0..0, self.values(elements)),
            Ruby::Hash(pairs) => {
                let mut entries = Vec::new();
                for pair in pairs {
                    let key = pair.key.as_ref().map_or(Expr::ABSENT, |it| self.value(it));
                    entries.push(Expr::node(Kind::Pair, 0..0, vec![key, self.value(&pair.value)]));
                }
                Expr::node(Kind::Hash, 0..0, entries)
            }
            _ => Expr::ABSENT,
        }
    }
}

/// Returns a string with a [`HOLE`] for each computed part.
pub(crate) fn with_holes(node: &Node) -> String {
    match &node.kind {
        Ruby::Interpolation(parts) => parts.iter().map(with_holes).collect(),
        _ => literal(node).unwrap_or(HOLE).to_owned(),
    }
}

/// Reads the key from the text after `%{`.
fn hiera_key(text: &str) -> Option<&str> {
    let (function, rest) = text.split_once(")}")?.0.split_once('(')?;
    let key = rest.strip_prefix(['\'', '"'])?.strip_suffix(['\'', '"'])?;
    matches!(function, "lookup" | "alias" | "hiera").then_some(key)
}

fn puppet_call(at: Range<usize>, function: &str, mut parts: Vec<Expr<'static>>) -> Expr<'static> {
    parts.insert(0, Expr::leaf(Kind::Name, function.to_owned(), at.clone()));
    Expr::node(Kind::Call, at, parts)
}
