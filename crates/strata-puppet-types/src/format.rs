//! Format directives: `%[flags][width][.precision]letter`.

use strata_ruby_text::format::{Layout, Plus};

use super::error::Reason;

#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each field is an independent flag")]
pub(super) struct Format {
    /// `#`: use the alternate form.
    pub(super) alt: bool,
    /// `+` or a space.
    pub(super) plus: Plus,
    /// `-`: align left.
    pub(super) left: bool,
    /// `0`: pad with zeros.
    pub(super) zero: bool,
    pub(super) width: Option<usize>,
    pub(super) precision: Option<usize>,
    /// The opening delimiter of a collection: `[`, `{`, `(`, `<` or `|`.
    pub(super) delimiter: Option<char>,
    /// Whether a flag is present that Puppet accepts but Ruby's `format` does not.
    pub(super) foreign_flag: bool,
    pub(super) letter: char,
}

/// The width or precision in a format. A greater one is an error.
const MAX_WIDTH: usize = 10_000;

const SHAPE: &str = "the format must be `%[flags][width][.precision]letter`, for example `%#x`";

impl Format {
    /// Parses a string that consists of exactly one directive.
    pub(super) fn parse(text: &str) -> Result<Self, Reason> {
        let mut rest = text.strip_prefix('%').ok_or(SHAPE)?;
        let mut format = Self::of('s');
        let mut seen = String::new();
        while let Some(flag) = rest.chars().next().filter(|c| is_flag(*c)) {
            if seen.contains(flag) {
                return Err("the format repeats a flag".into());
            }
            seen.push(flag);
            format.flag(flag)?;
            rest = &rest[flag.len_utf8()..];
        }
        format.width = number(&mut rest)?;
        if let Some(after) = rest.strip_prefix('.') {
            rest = after;
            format.precision = Some(number(&mut rest)?.ok_or(SHAPE)?);
        }
        let mut letters = rest.chars();
        match (letters.next(), letters.next()) {
            (Some(letter), None) if letter.is_ascii_alphabetic() => {
                format.letter = letter;
                Ok(format)
            }
            _ => Err(SHAPE.into()),
        }
    }

    pub(super) const fn of(letter: char) -> Self {
        Self {
            alt: false,
            plus: Plus::Nothing,
            left: false,
            zero: false,
            width: None,
            precision: None,
            delimiter: None,
            foreign_flag: false,
            letter,
        }
    }

    fn flag(&mut self, flag: char) -> Result<(), Reason> {
        match flag {
            '-' => self.left = true,
            '#' => self.alt = true,
            '0' => self.zero = true,
            ' ' => self.plus = Plus::Space,
            '+' if self.plus == Plus::Nothing => self.plus = Plus::Sign,
            '+' => {}
            '[' | '{' | '(' | '<' | '|' => {
                if self.delimiter.replace(flag).is_some() {
                    return Err("the format can have only one of `[`, `{`, `(`, `<` and `|`".into());
                }
                self.foreign_flag = true;
            }
            _ => self.foreign_flag = true,
        }
        Ok(())
    }

    /// Returns a collection's delimiters: those of the flag, none for a space, or the defaults.
    pub(super) const fn enclosure(
        &self,
        default: (&'static str, &'static str),
    ) -> (&'static str, &'static str) {
        match (self.delimiter, self.plus) {
            (Some('['), _) => ("[", "]"),
            (Some('{'), _) => ("{", "}"),
            (Some('('), _) => ("(", ")"),
            (Some('<'), _) => ("<", ">"),
            (Some(_), _) => ("|", "|"),
            (None, Plus::Space) => ("", ""),
            (None, _) => default,
        }
    }

    /// Rejects flags that Ruby's `format` does not support.
    pub(super) fn check_for_ruby(&self) -> Result<(), Reason> {
        if self.foreign_flag {
            return Err("bracket flags only apply to arrays and hashes".into());
        }
        Ok(())
    }

    /// The part that Ruby knows.
    pub(super) fn layout(&self) -> Layout {
        Layout {
            alt: self.alt,
            plus: self.plus,
            left: self.left,
            zero: self.zero,
            width: self.width,
            precision: self.precision,
            letter: self.letter,
        }
    }

    pub(super) fn pad(&self, text: &str) -> String {
        self.layout().pad(text)
    }

    pub(super) fn no_such_letter<T>(&self, type_name: &str, letters: &str) -> Result<T, Reason> {
        let letter = self.letter;
        Err(format!("`{type_name}` has no format `{letter}`; use one of {letters}").into())
    }
}

const fn is_flag(c: char) -> bool {
    matches!(c, '[' | '+' | '#' | '0' | '{' | '<' | '(' | '|' | '-')
        || matches!(c, ' ' | '\t' | '\n' | '\r' | '\u{b}' | '\u{c}')
}

fn number(rest: &mut &str) -> Result<Option<usize>, Reason> {
    let end = rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len());
    let (digits, after) = rest.split_at(end);
    *rest = after;
    if digits.is_empty() {
        return Ok(None);
    }
    let number = digits.parse().ok().filter(|n| *n <= MAX_WIDTH);
    let number = number.ok_or_else(|| format!("the width cannot exceed {MAX_WIDTH}"))?;
    Ok(Some(number))
}
