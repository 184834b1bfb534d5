//! Classifies console entries and detects incomplete ones.

use strata_syntax::{ErrorKind, SyntaxKind, lex, parse_expression};

/// An entry, which may span several lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Line<'t> {
    /// Only white space and comments.
    Empty,
    /// `:name argument`, with the offset of the argument.
    Command {
        name: &'t str,
        argument: usize,
    },
    /// `name = expression`, with the offset of the expression.
    Assignment {
        name: &'t str,
        value: usize,
    },
    Expression,
}

impl<'t> Line<'t> {
    pub(super) fn of(text: &'t str) -> Self {
        let indent = text.len() - text.trim_start().len();
        if let Some(command) = text[indent..].strip_prefix(':') {
            let len = command.find(char::is_whitespace).unwrap_or(command.len());
            return Self::Command { name: &command[..len], argument: indent + 1 + len };
        }
        let mut start = 0;
        let tokens = lex(text).into_iter().map(|token| {
            let range = start..token.end as usize;
            start = range.end;
            (token.kind, range)
        });
        let is_space = |kind: SyntaxKind| kind.is_trivia() || kind == SyntaxKind::Newline;
        let mut tokens = tokens.filter(|(kind, _)| !is_space(*kind));
        match (tokens.next(), tokens.next()) {
            (None, _) => Self::Empty,
            (Some((SyntaxKind::Ident, name)), Some((SyntaxKind::Equal, equal))) => {
                Self::Assignment { name: &text[name], value: equal.end }
            }
            _ => Self::Expression,
        }
    }
}

/// Blanks the text before `offset`, so that locations after it stay the same.
pub(super) fn from(text: &str, offset: usize) -> String {
    let blank = |byte: u8| if byte == b'\n' { '\n' } else { ' ' };
    let mut code: String = text.bytes().take(offset).map(blank).collect();
    code.push_str(text.get(offset..).unwrap_or_default());
    code
}

/// Whether the parser ran out of input.
pub(super) fn needs_more_lines(text: &str) -> bool {
    match Line::of(text) {
        Line::Empty => false,
        Line::Command { name, argument } => {
            let has_argument = !text[argument..].trim().is_empty();
            name == super::command::TYPE && has_argument && is_unfinished(&from(text, argument))
        }
        Line::Assignment { value, .. } => is_unfinished(&from(text, value)),
        Line::Expression => is_unfinished(text),
    }
}

fn is_unfinished(expression: &str) -> bool {
    // Add the newline that Enter would. A quoted string cannot continue past it.
    let text = format!("{expression}\n");
    let tree = parse_expression(text.as_str());
    let end = text.len() as u32;
    tree.errors().first().is_some_and(|error| {
        let at_end = error.start == end || error.other == Some((end, end));
        at_end
            || matches!(error.kind, ErrorKind::UnclosedComment | ErrorKind::UnclosedInterpolation)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_a_command_an_assignment_or_an_expression() {
        for (text, expected) in [
            ("", Line::Empty),
            ("  # a comment\n", Line::Empty),
            (":type x", Line::Command { name: "type", argument: 5 }),
            ("  :q", Line::Command { name: "q", argument: 4 }),
            (":", Line::Command { name: "", argument: 1 }),
            ("a = 1", Line::Assignment { name: "a", value: 3 }),
            ("a\n/* b */ = 1", Line::Assignment { name: "a", value: 11 }),
            ("a == 1", Line::Expression),
            ("a.b = 1", Line::Expression),
            ("{ a = 1 }", Line::Expression),
        ] {
            assert_eq!(Line::of(text), expected, "{text:?}");
        }
    }

    #[test]
    fn incomplete_entries_need_more_lines() {
        for text in [
            "[1,",
            "[1",
            "{",
            "{ a = 1",
            "f(",
            "f(1",
            "1 +",
            "a ?",
            "a ? 1",
            "a ? 1 :",
            "(1",
            "a[",
            "a.",
            "\"${",
            "\"a ${x",
            "<<EOT",
            "<<EOT\na",
            "f(<<EOT\na\nEOT",
            "[for",
            "[for x in y : x",
            "/* a",
            "1 /* a",
            "x =",
            "x = [",
            ":type [1",
            "\"%{ if a",
            "!",
        ] {
            assert!(needs_more_lines(text), "{text:?}");
        }
        for text in [
            "",
            "1",
            "[1]",
            "# [",
            "\"[\"",
            "\"a",
            "\"a ${x}",
            "]",
            "[1 2",
            "{ a =",
            "'",
            "<<EOT\na\nEOT",
            "x = 1",
            ":type",
            ":type 1",
            ":help [",
            ":vars",
            "/* [ */",
            "1 2",
            "f(1))",
        ] {
            assert!(!needs_more_lines(text), "{text:?}");
        }
    }

    #[test]
    fn blanking_preserves_locations() {
        assert_eq!(from("é = x", 4), "     x");
        assert_eq!(from("a\n= x", 3), " \n  x");
    }
}
