//! Bridges the differences between the syntax of Ansible's Jinja and that of `minijinja`.

use std::ops::RangeInclusive;

use minijinja::machinery::{Token, tokenize};
use minijinja::syntax::SyntaxConfig;

use super::Escapes;
use super::lower::{RARE_SYNTAX, TOO_DEEP};

/// The parser recurses for each bracket, block and `elif`, and its tree is as deep as a chain of operators is long.
const MAX_BRACKETS: usize = 12;
const MAX_BLOCK_DEPTH: usize = 48;
const MAX_OPERATORS: usize = 200;

/// Statements of Jinja and its extensions, on which the two parsers may disagree.
const RARE_STATEMENTS: [&str; 17] = [
    "autoescape",
    "block",
    "break",
    "call",
    "continue",
    "debug",
    "do",
    "extends",
    "filter",
    "from",
    "import",
    "include",
    "macro",
    "print",
    "raw",
    "trans",
    "with",
];

/// Rewrites a text so that `minijinja` reads the strings and the data that Ansible would.
pub(super) fn translate(text: &str, escapes: Escapes) -> Option<String> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    // Only Python takes these for spaces.
    if text.contains(|c| matches!(c, '\x0b' | '\x1c'..='\x1f')) {
        return None;
    }
    let mut out = String::with_capacity(text.len());
    let mut rest = text.as_str();
    while let Some(start) = rest.find('{') {
        out.push_str(&rest[..start]);
        rest = &rest[start..];
        let verbatim = if let Some(comment) = rest.strip_prefix("{#") {
            // Jinja accepts a comment that starts at the very end.
            if matches!(comment.trim(), "" | "-" | "+")
                || comment.starts_with("-#}")
                || comment.starts_with("+#}")
            {
                return None;
            }
            comment.find("#}").map_or(rest.len(), |end| end + 4)
        } else if let Some(length) = tag_length(rest, "raw") {
            let (tag, data) = rest.split_at(length);
            if tag.ends_with("+%}") || data.trim().is_empty() {
                return None;
            }
            // Jinja keeps a newline after `{% raw %}`.
            out.push_str(&tag[..length - 2]);
            out.push_str(if tag.ends_with("-%}") { "%}" } else { "+%}" });
            rest = data;
            raw_length(data)
        } else if rest.starts_with("{{") || rest.starts_with("{%") {
            let has_escapes = escapes == Escapes::Everywhere || rest.starts_with("{%");
            rest = translate_tag(rest, has_escapes, &mut out)?;
            0
        } else {
            1
        };
        out.push_str(&rest[..verbatim]);
        rest = &rest[verbatim..];
    }
    out.push_str(rest);
    Some(out)
}

/// Measures the data of a raw block, with its end tag.
fn raw_length(data: &str) -> usize {
    for (start, _) in data.match_indices("{%") {
        if let Some(length) = tag_length(&data[start..], "endraw") {
            return start + length;
        }
    }
    data.len()
}

/// Measures a tag at the start of a text that has only this name.
fn tag_length(text: &str, name: &str) -> Option<usize> {
    let inside = text.strip_prefix("{%")?;
    let after = inside.trim_prefix(['-', '+']).trim_start().strip_prefix(name)?.trim_start();
    let rest = after.trim_prefix(['-', '+']).strip_prefix("%}")?;
    Some(text.len() - rest.len())
}

/// Copies one tag, and returns the text after it.
fn translate_tag<'t>(tag: &'t str, has_escapes: bool, out: &mut String) -> Option<&'t str> {
    let end = if tag.starts_with("{{") { "}}" } else { "%}" };
    out.push_str(&tag[..2]);
    let mut chars = tag[2..].chars();
    let mut quote = None;
    let mut depth = 0_isize;
    loop {
        if quote.is_none()
            && depth == 0
            && let Some(rest) = chars.as_str().strip_prefix(end)
        {
            if end == "}}" && out.ends_with('+') {
                return None;
            }
            out.push_str(end);
            return Some(rest);
        }
        let Some(c) = chars.next() else { return Some("") };
        out.push(c);
        match (quote, c) {
            (None, '\'' | '"') => quote = Some(c),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth -= 1,
            (None, _) if !c.is_ascii() => return None,
            (Some(_), '\\') => {
                let Some(next) = chars.next() else { return Some("") };
                match next {
                    '\\' | '\'' | '"' if !has_escapes => out.push_str("\\\\"),
                    _ if !has_escapes || next == '/' => out.push('\\'),
                    'u' | 'x' if chars.as_str().starts_with(['d', 'D', '+']) => return None,
                    'a' | 'v' | 'U' | 'N' | '\n' | '4'..='7' | '\u{80}'.. => return None,
                    _ => {}
                }
                out.push(next);
            }
            (Some(open), _) if open == c => quote = None,
            _ => {}
        }
    }
}

/// Refuses what `minijinja` would misread or could not hold on the stack.
/// Returns the lines of each tag with a form that Jinja may accept although `minijinja` does not.
pub(super) fn survey(
    source: &str,
    syntax: SyntaxConfig,
) -> Result<Vec<RangeInclusive<usize>>, &'static str> {
    let mut rare_tags = Vec::new();
    let mut first_line = 0;
    let mut may_be_valid = false;
    let mut is_in_targets = false;
    // For each open bracket, whether it is a subscript.
    let mut brackets: Vec<bool> = Vec::new();
    // For each open block, the depth outside of it.
    let mut blocks: Vec<usize> = Vec::new();
    let mut block_depth = 0;
    let mut is_in_set = false;
    let mut operators = 0;
    let mut previous = Token::BlockEnd;
    let mut end_of_previous = 0;
    let mut test_name = TestName::Outside;
    for item in tokenize(source, false, syntax) {
        let Ok((token, span)) = item else {
            // Only Jinja reads a huge integer, or the `1else` in `0 if 1else 2`.
            let unread = source.get(end_of_previous..).unwrap_or_default().trim_start();
            may_be_valid |= unread.starts_with(|c: char| c.is_ascii_digit());
            break;
        };
        end_of_previous = span.end_offset as usize;
        let follows_operand = ends_operand(&previous);
        match (&previous, &token) {
            (_, Token::VariableStart | Token::BlockStart) => {
                operators = 0;
                first_line = usize::from(span.start_line);
            }
            (Token::BlockStart, Token::Ident(name)) => {
                is_in_set = *name == "set";
                is_in_targets = *name == "for";
                may_be_valid |= RARE_STATEMENTS.contains(name);
                if matches!(*name, "endif" | "endfor" | "endset" | "endmacro") {
                    block_depth = blocks.pop().unwrap_or(0);
                } else if matches!(*name, "if" | "for" | "set" | "macro") {
                    blocks.push(block_depth);
                    block_depth += 1;
                } else if *name == "elif"
                    || RARE_STATEMENTS.contains(name)
                        && !matches!(*name, "do" | "from" | "import" | "include")
                {
                    block_depth += 1;
                }
            }
            (_, Token::Int(_) | Token::Int128(_) | Token::Float(_)) => {
                let written = source.get(span.start_offset as usize..span.end_offset as usize);
                if !written.is_some_and(is_usual_number) {
                    return Err(RARE_SYNTAX);
                }
            }
            // In `x is odd + 1`, only `minijinja` takes `+ 1` for an argument. Jinja refuses `x is a is b`.
            (_, Token::Plus | Token::Minus | Token::Ident("is"))
                if test_name == TestName::Complete =>
            {
                return Err(RARE_SYNTAX);
            }
            (Token::ParenClose, Token::ParenOpen)
            | (Token::Colon, Token::BlockEnd)
            | (Token::Ident("set" | "for") | Token::Comma, Token::Ident("loop" | "self")) => {
                may_be_valid = true;
            }
            (Token::BracketOpen, Token::BracketClose) => {
                may_be_valid |= brackets.last() == Some(&true);
            }
            // A `set` with a value opens no block.
            (_, Token::Assign) if is_in_set && brackets.is_empty() => {
                is_in_set = false;
                block_depth = blocks.pop().unwrap_or(0);
            }
            (_, Token::Plus) => may_be_valid |= !follows_operand,
            (_, Token::Ident("in")) => is_in_targets = false,
            (_, Token::Comma) => may_be_valid |= !is_in_targets && brackets.last() != Some(&false),
            _ => {}
        }
        if matches!(token, Token::VariableEnd | Token::BlockEnd)
            && std::mem::take(&mut may_be_valid)
        {
            rare_tags.push(first_line..=usize::from(span.end_line));
        }
        match token {
            Token::ParenOpen | Token::BraceOpen => brackets.push(false),
            Token::BracketOpen => brackets.push(follows_operand),
            Token::ParenClose | Token::BraceClose | Token::BracketClose => drop(brackets.pop()),
            _ => {}
        }
        if !ends_operand(&token) && !matches!(token, Token::Comma | Token::Colon | Token::BraceOpen)
        {
            operators += 1;
        }
        if brackets.len() > MAX_BRACKETS
            || block_depth > MAX_BLOCK_DEPTH
            || operators > MAX_OPERATORS
        {
            return Err(TOO_DEEP);
        }
        test_name = test_name.after(&token);
        previous = token;
    }
    rare_tags.extend(may_be_valid.then_some(first_line..=usize::MAX));
    Ok(rare_tags)
}

/// The progress through `is not a.b`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TestName {
    Outside,
    Expected,
    Complete,
}

impl TestName {
    fn after(self, token: &Token<'_>) -> Self {
        match (self, token) {
            (_, Token::Ident("is"))
            | (Self::Expected, Token::Ident("not"))
            | (Self::Complete, Token::Dot) => Self::Expected,
            (Self::Expected, Token::Ident(_)) => Self::Complete,
            _ => Self::Outside,
        }
    }
}

fn ends_operand(token: &Token<'_>) -> bool {
    match token {
        Token::Ident(name) => {
            !matches!(*name, "and" | "or" | "not" | "in" | "is" | "if" | "elif" | "else")
        }
        Token::Str(_)
        | Token::String(_)
        | Token::Int(_)
        | Token::Int128(_)
        | Token::Float(_)
        | Token::ParenClose
        | Token::BracketClose
        | Token::BraceClose => true,
        _ => false,
    }
}

/// Jinja refuses `007`, `1.` and `1__0`.
fn is_usual_number(written: &str) -> bool {
    let has_leading_zero = written
        .strip_prefix('0')
        .is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit() || c == '_'));
    let mut after_separators = written.split(['.', '_']).skip(1);
    !has_leading_zero
        && !written.contains("_.")
        && after_separators.all(|part| part.starts_with(|c: char| c.is_ascii_digit()))
}
