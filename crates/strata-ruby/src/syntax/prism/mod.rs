//! Calls Prism, and lowers its tree.

/// A `match` on the type of a Prism node, whose enum has only raw pointers.
/// Each arm names its casts, and sees the result as `$it`.
macro_rules! by_type {
    ($node:ident as $it:ident { $($($cast:ident)|+ => $arm:expr,)+ } else $otherwise:block) => {
        $($(if let Some($it) = $node.$cast() { $arm } else)+)+ $otherwise
    };
}

mod calls;
mod control;
mod definitions;
mod erb;
mod literals;
mod lowering;
mod magic;
mod paths;
mod scopes;
mod variables;

use std::sync::Arc;

use ruby_prism::{Diagnostic, Options, Scope, Version};

use self::erb::SourceMap;
use self::lowering::Lowering;
use super::{Code, Form, Kind, Node, ParseError, Span};
use crate::limits::MAX_SOURCE_BYTES;

const OTHER_ENCODING: &str = "a source encoding other than UTF-8";

/// Parses a file. The value of a template's code is its output.
pub fn parse(text: &str, form: Form) -> Result<Arc<Code>, ParseError> {
    if text.len() > MAX_SOURCE_BYTES {
        return Err(ParseError::Unsupported("a file of this size"));
    }
    let Form::Erb { trims } = form else {
        return parse_script(text, None, magic::is_utf8_script(text));
    };
    let comment = magic::template_comment(text);
    let (script, map) = erb::translate(text, trims, magic::frozen_setting(comment));
    parse_script(&script, Some(&map), magic::keeps_utf8(comment))
}

/// `map` is there if the script comes from a template.
fn parse_script(
    script: &str,
    map: Option<&SourceMap>,
    is_utf8: bool,
) -> Result<Arc<Code>, ParseError> {
    // This is the oldest grammar that Prism has.
    let mut options = Options::default().version(Version::CRuby3_3).line(1);
    if map.is_some() {
        // ERB calls `eval`, and does not count its own first line.
        options = options.scope(Scope::default()).line(0);
    }
    let options = options.build();
    let stack = stack_for(script.len());
    let parsed = stacker::maybe_grow(stack, stack, || {
        ruby_prism::parse_with_options(script.as_bytes(), &options)
    });

    let mut lowering = Lowering::new(map, parsed.frozen_string_literals());
    match parsed.errors().next() {
        Some(_) if !is_utf8 => return Err(ParseError::Unsupported(OTHER_ENCODING)),
        Some(error) => return Err(refusal(&error, lowering.span(&error.location()))),
        None => {}
    }
    let root = parsed.node();
    let mut code = lowering.body(lowering.span(&root.location()), Some(root));
    if let Some(span) = lowering.too_deep {
        return Err(ParseError::TooDeep(span));
    }
    if !is_utf8 {
        code.body = unsupported_around(OTHER_ENCODING, code.body);
    }
    Ok(Arc::new(code))
}

/// Returns the most stack that Prism can need for so much code. Only the pages that it touches take memory.
///
/// Each byte may open an expression, until Prism gives up at 10,000 levels. Its smaller recursions,
/// such as that over the `&&`s of a condition, have no such end.
fn stack_for(code_bytes: usize) -> usize {
    (128 << 10) + code_bytes.min(10_000) * 4096 + code_bytes * 256
}

fn refusal(error: &Diagnostic<'_>, span: Span) -> ParseError {
    let message = String::from_utf8_lossy(error.message());
    // Prism's Rust API does not give the type of an error.
    if message == "nesting too deep" {
        return ParseError::TooDeep(span);
    }
    // Prism quotes parts of a literal after these, and a literal may be a secret.
    let quotes = [": ", " {", " <", " - ", "; can't find"];
    let end = quotes.iter().filter_map(|it| message.find(it)).min().unwrap_or(message.len());
    ParseError::Syntax { message: message[..end].to_owned(), span }
}

fn unsupported(construct: &'static str) -> Kind {
    Kind::Unsupported { construct, children: Vec::new() }
}

fn unsupported_around(construct: &'static str, node: Node) -> Node {
    Node { span: node.span, kind: Kind::Unsupported { construct, children: vec![node] } }
}

impl Kind {
    const fn at(self, span: Span) -> Node {
        Node { kind: self, span }
    }
}
