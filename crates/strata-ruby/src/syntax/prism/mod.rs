//! Calls Prism, and lowers its tree.

#![expect(clippy::question_mark, reason = "the last arm of `by_type` is like the others")]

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
use super::{Code, Form, Kind, Node, OTHER_ENCODING, ParseError, Span};
use crate::limits::{MAX_INTEGER_BITS, MAX_SOURCE_BYTES};

/// Parses a file. The value of a template's code is its output.
pub fn parse(text: &str, form: Form) -> Result<Arc<Code>, ParseError> {
    check_size(text)?;
    let Form::Erb { trims } = form else {
        return parse_script(text, None, magic::is_utf8_script(text));
    };
    let comment = magic::template_comment(text);
    let (script, map) = erb::translate(text, trims, magic::frozen_setting(comment));
    parse_script(&script, Some(&map), magic::keeps_utf8(comment))
}

/// Locates the comments of a script and the part from `__END__` on, even if it has errors.
pub fn comments(script: &str) -> Vec<Span> {
    if check_size(script).is_err() {
        return Vec::new();
    }
    let parsed = with_stack(script, || ruby_prism::parse(script.as_bytes()));
    let locations = parsed.comments().map(|it| it.location()).chain(parsed.data_loc());
    locations.map(|it| Span { start: it.start(), end: it.end() }).collect()
}

fn check_size(text: &str) -> Result<(), ParseError> {
    if text.len() > MAX_SOURCE_BYTES {
        return Err(ParseError::Unsupported("a file of this size"));
    }
    // Prism takes seconds to convert a huge number. Each digit has more than three bits.
    let most_digits = MAX_INTEGER_BITS / 3;
    let mut numbers = text.as_bytes().split(|it| !it.is_ascii_digit() && *it != b'_');
    if text.len() > most_digits && numbers.any(|it| it.len() > most_digits) {
        return Err(ParseError::Unsupported("a number of this size"));
    }
    Ok(())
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
    let parsed = with_stack(script, || ruby_prism::parse_with_options(script.as_bytes(), &options));

    let mut lowering = Lowering::new(map, parsed.frozen_string_literals());
    let errors = || parsed.errors().filter(|it| !is_leading_bracket(it, script));
    // The end of a template says nothing. Where Prism only guesses how to go on, a later
    // error names what is open, such as an `if` without `end`.
    let mut causes = errors().filter(|it| {
        map.is_none() || !String::from_utf8_lossy(it.message()).contains(", assuming")
    });
    match causes.next().or(errors().next()) {
        Some(_) if !is_utf8 => return Err(ParseError::Unsupported(OTHER_ENCODING)),
        Some(error) => return Err(refusal(&error, lowering.span(&error.location()))),
        None => {}
    }
    let root = parsed.node();
    let span = lowering.span(&root.location());
    let mut code = lowering.body(Some(root), span);
    if let Some(span) = lowering.too_deep {
        return Err(ParseError::TooDeep(span));
    }
    if !is_utf8 {
        code.body = unsupported_around(OTHER_ENCODING, code.body);
    }
    Ok(Arc::new(code))
}

/// Runs Prism with the most stack that it can need for a script. Only the pages that it touches take memory.
///
/// Each byte may open an expression, until Prism gives up at 10,000 levels or fewer. Its smaller recursions,
/// such as that over the `&&`s of a condition, have no such end.
fn with_stack<T>(script: &str, run: impl FnOnce() -> T) -> T {
    let bytes = (128 << 10) + script.len().min(10_000) * 4096 + script.len() * 256;
    stacker::maybe_grow(bytes, bytes, run)
}

/// Prism takes `/[]a]/` for an empty class. In Ruby, the first `]` is a literal if another follows.
fn is_leading_bracket(error: &Diagnostic<'_>, script: &str) -> bool {
    if !error.message().starts_with(b"empty char-class") {
        return false;
    }
    let rest = script.get(error.location().start() as usize..).unwrap_or_default();
    rest.lines().next().is_some_and(|line| line.matches(']').count() > 1)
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
