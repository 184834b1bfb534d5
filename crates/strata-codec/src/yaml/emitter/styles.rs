//! The styles in which libyaml can write a scalar.

/// How a scalar is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScalarStyle {
    /// Without quotes. The style must [fit](Self::fitted) the text.
    Plain,
    /// In single quotes. The style must [fit](Self::fitted) the text.
    SingleQuoted,
    /// In double quotes, with escapes.
    DoubleQuoted,
    /// As a `|` block, or in double quotes if a block cannot hold the text.
    Literal,
    /// Like [`Self::Literal`], as a `>` block. The text may have line feeds only at its end.
    Folded,
}

impl ScalarStyle {
    /// Returns this style, or the quotes that the syntax needs instead. It ignores the type that a reader would infer.
    #[must_use]
    pub fn fitted(self, text: &str) -> Self {
        let has_pair =
            |is_pair: fn((char, char)) -> bool| text.chars().zip(text.chars().skip(1)).any(is_pair);
        if !text.chars().all(is_printable) || has_pair(|(c, next)| c == ' ' && is_break(next)) {
            return Self::DoubleQuoted;
        }
        match self {
            Self::Literal | Self::Folded if text.ends_with(|c| c != ' ') => self,
            Self::Plain if can_be_plain(text) => self,
            Self::Plain | Self::SingleQuoted
                if !has_pair(|(c, next)| is_break(c) && next == ' ') =>
            {
                Self::SingleQuoted
            }
            _ => Self::DoubleQuoted,
        }
    }
}

fn can_be_plain(text: &str) -> bool {
    let starts_with_syntax = text.starts_with(|c| " #,[]{}&*!|>'\"%@`".contains(c))
        || matches!(text.split(' ').next(), Some("-" | "?"))
        || matches!(text.get(..3), Some("---" | "..."));
    let ends_early = text.contains(": ") || text.contains(" #") || text.ends_with([':', ' ']);
    !starts_with_syntax && !ends_early && !text.contains(is_break)
}

pub(super) const fn is_break(c: char) -> bool {
    matches!(c, '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

/// libyaml escapes tabs and everything outside the Basic Multilingual Plane.
pub(super) const fn is_printable(c: char) -> bool {
    matches!(c, '\n' | ' '..='~' | '\u{a0}'..='\u{d7ff}' | '\u{e000}'..='\u{fefe}' | '\u{ff00}'..='\u{fffd}')
}
