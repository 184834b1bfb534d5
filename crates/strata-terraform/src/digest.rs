//! Digests of code and of values. They hold only within one process.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use strata_syntax::{SyntaxKind, parse_body};
use strata_value::Value;

/// Whether two files in the native syntax are valid, and differ only in layout and comments.
pub fn is_same_code(old: &str, new: &str) -> bool {
    let is_valid = |text: &str| parse_body(text).errors().is_empty();
    is_valid(old) && is_valid(new) && of_code(old) == of_code(new)
}

/// Removes the comments from code in the native syntax.
pub fn without_comments(code: &str) -> String {
    let tree = parse_body(format!("{code}\n"));
    let mut plain = String::new();
    for leaf in tree.leaves() {
        if !leaf.kind().is_trivia() || leaf.text().trim().is_empty() {
            plain.push_str(leaf.text());
        }
    }
    plain.trim_end().to_owned()
}

pub(crate) fn of(parts: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    parts.hash(&mut hasher);
    hasher.finish()
}

/// Digests some HCL or JSON without its layout and comments.
pub(crate) fn of_code(source: &str) -> u64 {
    let tree = parse_body(format!("{source}\n"));
    let mut hasher = DefaultHasher::new();
    for leaf in tree.leaves() {
        if !leaf.kind().is_trivia() && leaf.kind() != SyntaxKind::Newline {
            leaf.text().hash(&mut hasher);
        }
    }
    hasher.finish()
}

/// Like [`of_code`], without the numbers and the text of strings. Those that may name an attribute stay.
pub(crate) fn of_shape(source: &str) -> u64 {
    use SyntaxKind::{Dot, Ident, LBracket, Newline, Number, PlainText, QuoteOpen, QuotedText};
    use SyntaxKind::{RBracket, RParen, Variable};
    if source.contains("lookup") {
        return of_code(source);
    }
    let tree = parse_body(format!("{source}\n"));
    let mut hasher = DefaultHasher::new();
    let mut before = [Newline; 2];
    for leaf in tree.leaves().filter(|it| !it.kind().is_trivia() && it.kind() != Newline) {
        let is_step = matches!(before, [_, Dot] | [Ident | Variable | RBracket | RParen, LBracket]);
        match leaf.kind() {
            Number | QuotedText | PlainText if !is_step => {
                (leaf.kind() == Number).hash(&mut hasher);
            }
            _ => leaf.text().hash(&mut hasher),
        }
        if leaf.kind() != QuoteOpen {
            before = [before[1], leaf.kind()];
        }
    }
    hasher.finish()
}

/// Digests all of a value. Its own hash is meant for tables, and stops after a few levels.
pub(crate) fn of_value(value: &Value) -> u64 {
    let mut hasher = DefaultHasher::new();
    let mut pending = vec![value.clone()];
    while let Some(value) = pending.pop() {
        let (plain, marks) = value.unmark();
        (marks, std::mem::discriminant(&plain.kind())).hash(&mut hasher);
        if let Some(map) = plain.as_map() {
            map.len().hash(&mut hasher);
            for entry in map.sorted() {
                entry.key.hash(&mut hasher);
                pending.push(entry.value.clone());
            }
        } else if let Some(elements) = plain.as_seq() {
            elements.len().hash(&mut hasher);
            pending.extend(elements.iter().cloned());
        } else {
            plain.hash(&mut hasher);
        }
    }
    hasher.finish()
}
