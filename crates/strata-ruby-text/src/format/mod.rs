//! Ruby's `format`.

mod decimal;
mod float;
mod integer;
mod template;

pub use float::{float, integer_as_float};
pub use integer::integer;
pub use template::{Fault, Formatter, render};

/// How to write one value: `%[flags][width][.precision]letter`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// `#`: use the alternate form.
    pub alt: bool,
    /// `+` or a space.
    pub plus: Plus,
    /// `-`: align left.
    pub left: bool,
    /// `0`: pad with zeros.
    pub zero: bool,
    /// The least number of characters.
    pub width: Option<usize>,
    /// The digits of a number, or the most characters of a string.
    pub precision: Option<usize>,
    /// Such as `d`.
    pub letter: char,
}

/// The prefix of a non-negative number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Plus {
    /// None.
    #[default]
    Nothing,
    /// `+`
    Sign,
    /// A space.
    Space,
}

impl Layout {
    /// Whether the letter is one for [`integer()`].
    pub const fn takes_integer(&self) -> bool {
        matches!(self.letter, 'd' | 'x' | 'X' | 'o' | 'b' | 'B')
    }

    /// Truncates to the precision and pads to the width.
    pub fn pad(&self, text: &str) -> String {
        let end = self.precision.and_then(|most| text.char_indices().nth(most));
        self.widen(end.map_or(text, |(end, _)| &text[..end]))
    }

    /// Pads to the width.
    pub fn widen(&self, text: &str) -> String {
        let missing = self.width.unwrap_or(0).saturating_sub(text.chars().count());
        let spaces = " ".repeat(missing);
        if self.left { format!("{text}{spaces}") } else { format!("{spaces}{text}") }
    }
}
