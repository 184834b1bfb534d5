//! String literals.

use std::fmt::Write as _;

use strata_go::unicode::is_print;

/// Quotes a string as an HCL literal (specification, "Template Literals").
///
/// This escapes `"`, `\`, `${` and `%{`. Unprintable characters become `\n`, `\r`, `\t`, `\uXXXX`
/// or `\UXXXXXXXX`.
pub fn quote(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    quote_into(text, &mut out);
    out
}

pub(crate) fn quote_into(text: &str, out: &mut String) {
    out.push('"');
    escape_into(text, out);
    out.push('"');
}

pub(crate) fn escape_into(text: &str, out: &mut String) {
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '$' | '%' if chars.peek() == Some(&'{') => out.extend([c, c]),
            c if is_print(c) => out.push(c),
            c => escape_number(c as u32, out),
        }
    }
}

fn escape_number(number: u32, out: &mut String) {
    // Writing to a `String` cannot fail.
    let _ = if number < 0x1_0000 {
        write!(out, "\\u{number:04x}")
    } else {
        write!(out, "\\U{number:08x}")
    };
}

#[cfg(test)]
mod tests {
    use super::quote;

    #[test]
    fn unprintable_characters_are_escaped() {
        let rows = [
            ("a\"b\\c\nd\te\r", r#""a\"b\\c\nd\te\r""#),
            ("${x}%{y}$z%", "\"$${x}%%{y}$z%\""),
            ("$${x} $$$ %%{", "\"$$${x} $$$ %%%{\""),
            ("é\u{301}\u{1}😀\u{200b}\u{a0}", "\"é\u{301}\\u0001😀\\u200b\\u00a0\""),
            ("\u{e0001}", r#""\U000e0001""#),
            ("'", "\"'\""),
        ];
        for (text, expected) in rows {
            assert_eq!(quote(text), expected);
        }
    }
}
