//! Formatter properties that hold for any input. Shared by a test and a fuzz target.

use strata_edit::format::{edits, format, format_file};
use strata_syntax::{SyntaxKind, lex, parse_body};

/// Formatting is idempotent, changes only spaces, preserves tokens and agrees with `edits`.
pub(crate) fn any_text_has_a_layout(text: &str) {
    let formatted = format(text);
    assert_eq!(format(&formatted), formatted, "a second run changes it");
    assert_eq!(without_spaces(&formatted), without_spaces(text), "more than spaces changed");
    // After a missing quote, literal text is lexed as code.
    if literals_are_clear(text) {
        assert_eq!(tokens(&formatted), tokens(text), "the tokens changed");
        assert!(literals_are_clear(&formatted), "a literal is no longer closed");
    }
    let mut edited = String::new();
    let mut at = 0;
    for edit in edits(text, 0) {
        let (start, end) = (edit.span.start as usize, edit.span.end as usize);
        assert!(at <= start, "edits overlap or are not in order");
        assert!(without_spaces(&text[start..end]).is_empty(), "an edit removes more than spaces");
        assert_ne!(text[start..end], edit.text, "an edit changes nothing");
        edited.extend([&text[at..start], &edit.text]);
        at = end;
    }
    edited.push_str(&text[at..]);
    assert_eq!(edited, formatted, "the edits disagree with the formatted text");
}

/// `format_file` rejects invalid files. Valid files still parse afterwards, with the same tokens.
pub(crate) fn only_sound_files_change(text: &str) {
    let tree = parse_body(text);
    let layout = format_file(&tree);
    assert_eq!(layout.is_some(), tree.errors().is_empty());
    if let Some(layout) = layout {
        assert!(parse_body(&*layout).errors().is_empty(), "it no longer parses");
        assert_eq!(tokens(&layout), tokens(text), "the tokens changed");
    }
}

/// Returns all tokens except whitespace and the byte order mark.
fn tokens(text: &str) -> Vec<(SyntaxKind, &str)> {
    let mut start = 0;
    let mut tokens = Vec::new();
    for token in lex(text) {
        let end = token.end as usize;
        if !matches!(token.kind, SyntaxKind::Whitespace | SyntaxKind::ByteOrderMark) {
            tokens.push((token.kind, &text[start..end]));
        }
        start = end;
    }
    tokens
}

fn without_spaces(text: &str) -> String {
    text.chars().filter(|c| !matches!(c, ' ' | '\t' | '\u{feff}')).collect()
}

/// Returns whether all quotes, heredocs and template sequences are properly closed.
pub(crate) fn literals_are_clear(text: &str) -> bool {
    let (mut quotes, mut heredocs, mut sequences) = (0_i64, 0_i64, 0_i64);
    let mut after_less = false;
    for token in lex(text) {
        let is_less = token.kind == SyntaxKind::Less;
        match token.kind {
            SyntaxKind::QuotedNewline => return false,
            // A malformed heredoc opener, such as `<<EOT ` with a trailing space.
            SyntaxKind::Less if after_less => return false,
            SyntaxKind::QuoteOpen => quotes += 1,
            SyntaxKind::QuoteClose => quotes -= 1,
            SyntaxKind::HeredocOpen => heredocs += 1,
            SyntaxKind::HeredocClose => heredocs -= 1,
            SyntaxKind::InterpolationOpen | SyntaxKind::DirectiveOpen => sequences += 1,
            // `~}` lexes as `SequenceClose` even outside a sequence.
            SyntaxKind::SequenceClose => sequences -= 1,
            _ => {}
        }
        after_less = is_less;
    }
    (quotes, heredocs, sequences) == (0, 0, 0)
}
