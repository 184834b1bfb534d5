//! Reads a format string, and picks the argument for each of its directives.

use super::{Layout, Plus};

/// The greatest width or precision. A greater one is unsupported, so the result is opaque.
const MAX_WIDTH: usize = 10_000;

/// Why a format string has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Ruby raises an `ArgumentError`.
    Malformed,
    /// A width or a precision is too great, or the releases of Ruby differ.
    Unsupported,
}

/// The arguments and the output of one call of `format`.
pub trait Formatter {
    /// An argument.
    type Value;
    /// Ends the call.
    type Error;

    /// Returns an argument by its position, from 0.
    fn argument(&self, at: usize) -> Result<Self::Value, Self::Error>;
    /// Returns the entry of a hash. The name has its brackets: `{port}` or `<port>`.
    fn entry(&self, bracketed: &str) -> Result<Self::Value, Self::Error>;
    /// Reads the argument for a `*`.
    fn width(&self, value: Self::Value) -> Result<i64, Self::Error>;
    /// Appends a part of the format string.
    fn copy(&mut self, text: &str) -> Result<(), Self::Error>;
    /// Appends an argument. The letter is one of `cspdxXobBfeEgGaA`.
    fn write(&mut self, layout: &Layout, value: Self::Value) -> Result<(), Self::Error>;
    /// Converts a fault.
    fn fail(&self, fault: Fault) -> Self::Error;
}

/// Writes a whole format string.
pub fn render<F: Formatter>(template: &str, formatter: &mut F) -> Result<(), F::Error> {
    let mut reader = Reader { rest: template, formatter, style: None, taken: 0 };
    while let Some((before, after)) = reader.rest.split_once('%') {
        reader.formatter.copy(before)?;
        reader.rest = after;
        if reader.eat('%') || after.starts_with(['\n', '\0']) {
            reader.formatter.copy("%")?;
        } else {
            reader.directive()?;
        }
    }
    reader.formatter.copy(reader.rest)
}

/// One format string must pick all its arguments in the same way.
#[derive(Clone, Copy, PartialEq)]
enum Style {
    InOrder,
    Numbered,
    Named,
}

struct Reader<'a, F> {
    rest: &'a str,
    formatter: &'a mut F,
    style: Option<Style>,
    taken: usize,
}

impl<F: Formatter> Reader<'_, F> {
    fn directive(&mut self) -> Result<(), F::Error> {
        let mut layout = Layout::default();
        let mut value = None;
        // Flags come before the width, and that comes before the precision.
        let mut has_point = false;
        layout.letter = loop {
            let next = self.rest.chars().next().unwrap_or_default();
            if let Some(picked) = self.numbered()? {
                self.require(value.replace(picked).is_none())?;
                continue;
            }
            match next {
                '<' | '{' => {
                    let picked = self.named(if next == '<' { '>' } else { '}' })?;
                    self.require(value.replace(picked).is_none())?;
                    if next == '{' {
                        break 's';
                    }
                }
                ' ' | '#' | '+' | '-' | '0' => {
                    self.require(layout.width.is_none() && !has_point)?;
                    self.eat(next);
                    set_flag(&mut layout, next);
                }
                '1'..='9' | '*' => {
                    self.require(layout.width.is_none() && !has_point)?;
                    let width = self.size()?;
                    layout.left |= width < 0;
                    layout.width = Some(width.unsigned_abs() as usize);
                }
                '.' => {
                    self.require(!has_point)?;
                    has_point = self.eat('.');
                    layout.precision = usize::try_from(self.size()?).ok();
                }
                '%' | '\n' | '\0' if value.is_some() => {
                    return Err(self.formatter.fail(Fault::Unsupported));
                }
                _ => {
                    self.require("cspdiuxXobBfeEgGaA".contains(next))?;
                    self.eat(next);
                    break if matches!(next, 'i' | 'u') { 'd' } else { next };
                }
            }
        };
        let value = value.map_or_else(|| self.next_in_order(), Ok)?;
        self.formatter.write(&layout, value)
    }

    /// Reads `12`, `*` or `*1$`. Without any of them, the size is 0.
    fn size(&mut self) -> Result<i64, F::Error> {
        let size = if self.eat('*') {
            let value = self.numbered()?.map_or_else(|| self.next_in_order(), Ok)?;
            self.formatter.width(value)?
        } else {
            let (digits, rest) = split_digits(self.rest);
            self.rest = rest;
            if digits.is_empty() { 0 } else { digits.parse().unwrap_or(i64::MAX) }
        };
        if size.unsigned_abs() > MAX_WIDTH as u64 {
            return Err(self.formatter.fail(Fault::Unsupported));
        }
        Ok(size)
    }

    fn next_in_order(&mut self) -> Result<F::Value, F::Error> {
        self.keep_to(Style::InOrder)?;
        self.taken += 1;
        self.formatter.argument(self.taken - 1)
    }

    /// Reads `2$`, if that comes next.
    fn numbered(&mut self) -> Result<Option<F::Value>, F::Error> {
        if !matches!(self.rest.as_bytes(), [b'1'..=b'9', ..]) {
            return Ok(None);
        }
        let (digits, rest) = split_digits(self.rest);
        let Some(rest) = rest.strip_prefix('$') else { return Ok(None) };
        self.rest = rest;
        self.keep_to(Style::Numbered)?;
        let number: u32 = digits.parse().map_err(|_| self.formatter.fail(Fault::Malformed))?;
        self.formatter.argument(number as usize - 1).map(Some)
    }

    fn named(&mut self, bracket: char) -> Result<F::Value, F::Error> {
        let end = self.rest.find(bracket).ok_or_else(|| self.formatter.fail(Fault::Malformed))?;
        let (bracketed, rest) = self.rest.split_at(end + 1);
        self.rest = rest;
        self.keep_to(Style::Named)?;
        self.formatter.entry(bracketed)
    }

    fn keep_to(&mut self, style: Style) -> Result<(), F::Error> {
        let first = *self.style.get_or_insert(style);
        self.require(first == style)
    }

    fn require(&self, holds: bool) -> Result<(), F::Error> {
        if holds { Ok(()) } else { Err(self.formatter.fail(Fault::Malformed)) }
    }

    fn eat(&mut self, prefix: char) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }
}

fn set_flag(layout: &mut Layout, flag: char) {
    match flag {
        '#' => layout.alt = true,
        '-' => layout.left = true,
        '0' => layout.zero = true,
        ' ' if layout.plus != Plus::Sign => layout.plus = Plus::Space,
        _ => layout.plus = Plus::Sign,
    }
}

fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}
