//! Finds where Ruby code calls Puppet functions or reads Puppet variables ("Calling Puppet functions
//! from templates" and "Accessing Puppet variables" in Puppet's manual for ERB).
//!
//! The result is the tree of the equivalent Puppet code. Ruby's syntax is not checked.

mod erb;
mod lexer;

use std::borrow::Cow;

use crate::Language;
use crate::error::Result;
use crate::functions::clues::may_look_up;
use crate::tree::{Expr, Kind, group_pairs};
pub(crate) use lexer::tokenize;

/// The name of the call that stands for a token of Hiera in a string.
pub(crate) const INTERPOLATION: &str = "%{}";

/// How many tokens are read as the arguments of a call without parentheses.
const MAX_BARE_TOKENS: usize = 64;

pub(crate) fn parse(text: &str, language: Language) -> Result<Expr<'static>> {
    let mut found = Vec::new();
    let clues = ["lookupvar", "scope[", "scope()", "%{alias("];
    if may_look_up(text) || clues.iter().any(|clue| text.contains(clue)) {
        search(&tokenize(&code_of(text, language))?, &mut found);
    }
    Ok(Expr::node(Kind::Block, 0..text.len(), found))
}

/// Returns the Ruby of a file, at the offsets that it has there.
pub(crate) fn code_of(text: &str, language: Language) -> Cow<'_, str> {
    if language == Language::Erb { erb::code(text).into() } else { text.into() }
}

fn search(tokens: &[Expr<'_>], found: &mut Vec<Expr<'static>>) {
    for (index, token) in tokens.iter().enumerate() {
        let defines = tokens[..index].last().is_some_and(|before| before.is(Kind::Name, "def"));
        match token.kind {
            Kind::Name if !defines => found.extend(method(token, &tokens[index + 1..])),
            Kind::String => found.extend(token.text.split("%{").skip(1).filter_map(|rest| {
                let key = Expr::leaf(Kind::String, hiera_key(rest)?.to_owned(), 0..0);
                Some(call(token, INTERPOLATION, vec![key]))
            })),
            _ => {}
        }
        search(&token.children, found);
    }
}

/// Reads the key from the text after `%{`. Backends pass such strings to `context.interpolate`.
fn hiera_key(text: &str) -> Option<&str> {
    let (function, rest) = text.split_once(")}")?.0.split_once('(')?;
    let key = rest.strip_prefix(['\'', '"'])?.strip_suffix(['\'', '"'])?;
    matches!(function, "lookup" | "alias" | "hiera").then_some(key)
}

fn method(name: &Expr<'_>, after: &[Expr<'_>]) -> Option<Expr<'static>> {
    let variable = |arguments: Vec<Expr<'static>>| {
        let first = arguments.into_iter().next().filter(|first| first.kind == Kind::String)?;
        Some(Expr { kind: Kind::Variable, ..first })
    };
    match &*name.text {
        "lookupvar" => variable(arguments(after)),
        "scope" | "closure_scope" => {
            let next = after.iter().take(2).find(|next| next.kind != Kind::Parentheses)?;
            (next.kind == Kind::List).then(|| variable(values(&next.children)))?
        }
        "call_function" => {
            let mut arguments = arguments(after).into_iter();
            Some(call(name, arguments.next()?.string()?, arguments.collect()))
        }
        other => Some(call(name, other.strip_prefix("function_")?, arguments(after))),
    }
}

fn call(at: &Expr<'_>, function: &str, mut arguments: Vec<Expr<'static>>) -> Expr<'static> {
    // A scope takes the arguments as one array.
    if matches!(&arguments[..], [only] if only.kind == Kind::List) {
        arguments = arguments.remove(0).children;
    }
    arguments.insert(0, Expr::leaf(Kind::Name, function.to_owned(), at.range.clone()));
    Expr::node(Kind::Call, at.range.clone(), arguments)
}

fn arguments(after: &[Expr<'_>]) -> Vec<Expr<'static>> {
    values(argument_tokens(after))
}

/// Takes the tokens after the name of a method, and returns those of its arguments.
pub(crate) fn argument_tokens<'t>(after: &'t [Expr<'t>]) -> &'t [Expr<'t>] {
    let continues = |token: &&Expr<'_>| match token.kind {
        Kind::Name => !matches!(
            &*token.text,
            "if" | "unless" | "do" | "and" | "or" | "end" | "then" | "rescue"
        ),
        _ => token.symbol() != ";",
    };
    match after.first().map(|first| first.kind) {
        Some(Kind::Parentheses) => &after[0].children,
        Some(Kind::Symbol) => &[],
        _ => &after[..after.iter().take(MAX_BARE_TOKENS).take_while(continues).count()],
    }
}

fn values(tokens: &[Expr<'_>]) -> Vec<Expr<'static>> {
    let items = tokens.split(|token| token.symbol() == ",").filter(|item| !item.is_empty());
    let items = items.map(|item| match item {
        [key, arrow, rest @ ..] if matches!(arrow.symbol(), "=>" | ":") => {
            Expr::node(Kind::Pair, 0..0, vec![value(std::slice::from_ref(key)), value(rest)])
        }
        _ => value(item),
    });
    group_pairs(items.collect())
}

/// Anything but a literal becomes `Absent`, which counts as computed.
fn value(tokens: &[Expr<'_>]) -> Expr<'static> {
    let [first, rest @ ..] = tokens else { return Expr::ABSENT };
    let leaf = |kind, text: &str| Expr::leaf(kind, text.to_owned(), first.range.clone());
    match (first.kind, &*first.text, rest) {
        _ if tokens.iter().all(|token| token.kind == Kind::String) => {
            leaf(Kind::String, &tokens.iter().map(|token| &*token.text).collect::<String>())
        }
        (Kind::Symbol, "*", _) => leaf(Kind::Unary, "*"),
        (Kind::Name, "nil", []) => leaf(Kind::Keyword, "undef"),
        (Kind::Name, text @ ("true" | "false"), []) => leaf(Kind::Boolean, text),
        (Kind::Parentheses, _, []) => value(&first.children),
        (Kind::List, _, []) => Expr::node(Kind::List, 0..0, values(&first.children)),
        (Kind::Hash, _, []) => match <[_; 1]>::try_from(values(&first.children)) {
            Ok([hash]) if hash.kind == Kind::Hash => hash,
            _ => Expr::ABSENT,
        },
        _ => Expr::ABSENT,
    }
}
