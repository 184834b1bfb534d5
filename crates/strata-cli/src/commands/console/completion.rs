//! Tab completion and inline hints.

use std::ops::Range;

use strata_syntax::{SyntaxKind, is_identifier, lex};
use strata_value::{Key, Kind, Map, Value};

use super::command::COMMANDS;
use crate::evaluation::all_functions;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Candidate {
    /// The entry in the completion list.
    pub(super) shown: String,
    /// The text to insert.
    pub(super) text: String,
}

impl Candidate {
    fn plain(text: impl Into<String>) -> Self {
        let text = text.into();
        Self { shown: text.clone(), text }
    }
}

/// Returns the offset where the replacement starts, and the candidates for it.
pub(super) fn candidates(before: &str, variables: &Map) -> (usize, Vec<Candidate>) {
    if let Some(found) = command(before) {
        return found;
    }
    let tokens = tokens(before);
    match reference(&tokens, before) {
        Some(Reference::Name(range)) => {
            let names = names(&before[range.clone()], variables);
            (range.start, names)
        }
        Some(Reference::Attribute { steps, dot, prefix }) => {
            let value = steps.split_first().and_then(|(name, steps)| {
                let value = variables.get(Key::new(name))?;
                steps.iter().try_fold(value, |value, step| along(value, step))
            });
            let found = value.map_or_else(Vec::new, |value| attributes(value, prefix));
            (dot, found)
        }
        None => (before.len(), Vec::new()),
    }
}

/// Returns a function's parameters if the cursor directly follows its `(`.
pub(super) fn hint(before: &str) -> Option<String> {
    let name = before.strip_suffix('(')?;
    let tokens = tokens(name);
    let Some(Reference::Name(range)) = reference(&tokens, name) else { return None };
    all_functions().get(Key::new(&name[range])).map(|it| format!("{})", it.parameter_list()))
}

/// Completes command names, and function names after `:help`.
fn command(before: &str) -> Option<(usize, Vec<Candidate>)> {
    let start = before.len() - before.trim_start().len();
    let typed = before[start..].strip_prefix(':')?;
    match typed.split_once(char::is_whitespace) {
        None => {
            let names = COMMANDS.iter().map(|row| row.1).filter(|name| name.starts_with(typed));
            Some((start, names.map(|name| Candidate::plain(format!(":{name}"))).collect()))
        }
        Some(("help", prefix)) => {
            let prefix = prefix.trim_start();
            let names = all_functions().names().into_iter();
            let names = names.filter(|name| name.starts_with(prefix)).map(Candidate::plain);
            Some((before.len() - prefix.len(), names.collect()))
        }
        Some(_) => None,
    }
}

type Token = (SyntaxKind, Range<usize>);

fn tokens(text: &str) -> Vec<Token> {
    // The argument of `:type` is an expression.
    let command = text.trim_start().strip_prefix(':').map_or(0, |rest| {
        let len = rest.find(char::is_whitespace).unwrap_or(rest.len());
        text.len() - rest.len() + len
    });
    let mut start = command;
    let tokens = lex(&text[command..]).into_iter().map(|token| {
        let range = start..command + token.end as usize;
        start = range.end;
        (token.kind, range)
    });
    tokens.collect()
}

/// The reference that ends at the cursor.
enum Reference<'t> {
    /// The start of a name, possibly with a namespace.
    Name(Range<usize>),
    /// `a.b.c` or `a[0].`, split at the last dot.
    Attribute { steps: Vec<&'t str>, dot: usize, prefix: &'t str },
}

fn reference<'t>(tokens: &[Token], text: &'t str) -> Option<Reference<'t>> {
    let kind = |at: Option<usize>| at.and_then(|at| tokens.get(at)).map(|(kind, _)| *kind);
    let mut last = tokens.len().checked_sub(1)?;
    let (prefix, mut start) = match tokens.get(last)? {
        (SyntaxKind::Ident, range) => (&text[range.clone()], range.start),
        (SyntaxKind::Dot, range) => ("", range.end),
        _ => return None,
    };
    if prefix.is_empty() {
        return steps(tokens, text, last).map(|steps| Reference::Attribute {
            steps,
            dot: start - 1,
            prefix,
        });
    }
    if kind(last.checked_sub(1)) == Some(SyntaxKind::Dot) {
        let dot = tokens[last - 1].1.start;
        return steps(tokens, text, last - 1).map(|steps| Reference::Attribute {
            steps,
            dot,
            prefix,
        });
    }
    while kind(last.checked_sub(1)) == Some(SyntaxKind::ColonColon)
        && kind(last.checked_sub(2)) == Some(SyntaxKind::Ident)
    {
        last -= 2;
        start = tokens[last].1.start;
    }
    Some(Reference::Name(start..text.len()))
}

/// Returns the traversal that ends before token `end`: `a`, `.b`, `[0]`, `["c"]`, `[*]`.
fn steps<'t>(tokens: &[Token], text: &'t str, end: usize) -> Option<Vec<&'t str>> {
    let mut steps = Vec::new();
    let mut at = end;
    loop {
        at = at.checked_sub(1)?;
        let (kind, range) = tokens.get(at)?;
        match kind {
            SyntaxKind::RBracket => {
                let close = range.start;
                while !matches!(tokens.get(at)?.0, SyntaxKind::LBracket) {
                    at = at.checked_sub(1)?;
                }
                steps.push(text[tokens[at].1.end..close].trim());
            }
            SyntaxKind::Ident | SyntaxKind::Star => {
                steps.push(&text[range.clone()]);
                if at == 0 || tokens[at - 1].0 != SyntaxKind::Dot {
                    steps.reverse();
                    return Some(steps);
                }
                at -= 1;
            }
            _ => return None,
        }
    }
}

/// Follows one step. For a splat, the first element represents them all.
fn along<'v>(value: &'v Value, step: &str) -> Option<&'v Value> {
    match value.kind() {
        Kind::Map(map) | Kind::Object(map) => map.get(Key::new(step.trim_matches('"'))),
        Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) if step == "*" => seq.first(),
        Kind::List(seq) | Kind::Tuple(seq) => seq.get(step.parse::<usize>().ok()?),
        _ => None,
    }
}

/// Keys that are not identifiers complete in brackets. A sensitive value offers no keys.
fn attributes(value: &Value, prefix: &str) -> Vec<Candidate> {
    let Some(map) = value.as_map() else { return Vec::new() };
    let names = map.sorted().into_iter().filter_map(|entry| entry.key.as_str());
    let names = names.filter(|name| name.starts_with(prefix));
    let candidate = |name: &str| {
        let is_name = is_identifier(name);
        let quoted = || format!("[{}]", strata_edit::convert::quote(name));
        let text = if is_name { format!(".{name}") } else { quoted() };
        Candidate { shown: name.to_owned(), text }
    };
    names.map(candidate).collect()
}

fn names(prefix: &str, variables: &Map) -> Vec<Candidate> {
    let sorted = variables.sorted();
    let known = sorted.iter().filter_map(|entry| entry.key.as_str());
    let known = known.filter(|name| name.starts_with(prefix)).map(Candidate::plain);
    let table = all_functions();
    let callable = table.names().into_iter().filter(|name| name.starts_with(prefix));
    let callable = callable.filter_map(|name| {
        let shown = table.get(Key::new(name))?.signature(name);
        Some(Candidate { shown, text: format!("{name}(") })
    });
    known.chain(callable).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variables() -> Map {
        let json = r#"{"service": {"web": {"port": 1, "a b": 2, "path": 3}, "db": {}},
            "list": [{"name": 1}], "lister": 1}"#;
        let value = strata_eval::of_data(&strata_value::json::parse(json).expect("JSON"));
        value.expect("it has a value").as_map().expect("an object").clone()
    }

    #[track_caller]
    fn check(before: &str, start: usize, expected: &[&str]) {
        let (found, candidates) = candidates(before, &variables());
        let texts: Vec<&str> = candidates.iter().map(|c| c.text.as_str()).collect();
        assert_eq!((found, texts.as_slice()), (start, expected), "{before:?}");
    }

    #[test]
    fn variables_and_functions() {
        check("serv", 0, &["service"]);
        check("1 + list", 4, &["list", "lister"]);
        check("\"a ${uppe", 5, &["upper("]);
        check(":type serv", 6, &["service"]);
        check("x = serv", 4, &["service"]);
        check("[for x in lis", 10, &["list", "lister"]);
    }

    #[test]
    fn attributes_of_a_value() {
        check("service.", 7, &[".db", ".web"]);
        check("service.web.p", 11, &[".path", ".port"]);
        check("service[\"web\"].", 14, &["[\"a b\"]", ".path", ".port"]);
        check("list[0].", 7, &[".name"]);
        check("list.*.n", 6, &[".name"]);
        check("list[*].n", 7, &[".name"]);
        check("nope.", 4, &[]);
        check("upper(service.w", 13, &[".web"]);
    }

    #[test]
    fn nothing_inside_a_string_or_after_a_number() {
        check("\"serv", 5, &[]);
        check("<<E\nserv", 8, &[]);
        check("1.", 2, &[]);
        check("", 0, &[]);
    }

    #[test]
    fn commands_and_their_functions() {
        check(":ty", 0, &[":type"]);
        check(":help trimsp", 6, &["trimspace"]);
    }

    #[test]
    fn a_sensitive_value_offers_no_attributes() {
        let secret = Value::object(variables()).marked(strata_value::Marks::SENSITIVE);
        let secret: Map = [(Key::new("secret"), secret)].into_iter().collect();
        assert_eq!(candidates("secret.", &secret), (6, Vec::new()));
    }

    #[test]
    fn an_open_call_shows_its_arguments() {
        assert!(hint("1 + upper(").is_some_and(|hint| hint.ends_with(": string)")));
        assert_eq!(hint("("), None);
        assert_eq!(hint("upper"), None);
    }
}
