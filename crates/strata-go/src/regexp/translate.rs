//! The translator's main loop.
//!
//! The two syntaxes are nearly identical. The translator hex-escapes literal punctuation, restricts
//! `\d`, `\s`, `\w` and `\b` to ASCII, and strips group names. It rejects syntax that only one side
//! supports.

use std::fmt::Write;

use crate::regexp::PatternError;
use crate::regexp::repeat::{self, RepeatState};

/// The result of [`translate`].
#[derive(Debug)]
pub struct Translated {
    /// The pattern in the syntax of the `regex` crate.
    pub pattern: String,
    /// The names of the capture groups, starting with group 1.
    pub groups: Vec<Option<String>>,
}

/// Translates a Go pattern in linear time.
pub fn translate(text: &str) -> Result<Translated, PatternError> {
    let mut translator = Translator {
        rest: text,
        out: String::with_capacity(text.len() + 16),
        groups: Vec::new(),
        flags: String::new(),
        open: vec![RepeatState::nothing()],
    };
    while !translator.rest.is_empty() {
        translator.item()?;
    }
    if translator.open.len() > 1 {
        return Err(PatternError::new("missing closing `)`"));
    }
    Ok(Translated { pattern: translator.out, groups: translator.groups })
}

pub(crate) struct Translator<'t> {
    pub(crate) rest: &'t str,
    pub(crate) out: String,
    pub(crate) groups: Vec<Option<String>>,
    /// Pending flags. They are delayed because a repetition after them applies to the item before
    /// them.
    pub(crate) flags: String,
    /// One entry per open group.
    pub(crate) open: Vec<RepeatState>,
}

impl<'t> Translator<'t> {
    /// Translates one character, class, assertion, repetition or parenthesis.
    fn item(&mut self) -> Result<(), PatternError> {
        let Some(c) = self.rest.chars().next() else { return Ok(()) };
        let repeats = matches!(c, '*' | '+' | '?') || repeat::braces(self.rest).is_some();
        if repeats && self.flags.contains('U') {
            return Err(PatternError::new("the `U` flag cannot directly precede a repetition"));
        }
        if !repeats && c != '(' {
            self.flush_flags();
        }
        match c {
            '(' => self.open_group(),
            ')' => self.close_group(),
            '[' => {
                self.bracket_class()?;
                self.atom();
                Ok(())
            }
            '\\' => self.escape(),
            '*' | '+' | '?' => self.repetition(c, 0),
            '{' => {
                if let Some(braces) = repeat::braces(self.rest) {
                    return self.counted(&braces);
                }
                self.plain('{');
                Ok(())
            }
            '|' => {
                self.take(1);
                self.out.push('|');
                self.nothing();
                Ok(())
            }
            '^' | '$' | '.' => {
                self.take(1);
                self.out.push(c);
                self.atom();
                Ok(())
            }
            _ => {
                self.plain(c);
                Ok(())
            }
        }
    }

    /// `bytes` must be a character boundary.
    pub(crate) fn take(&mut self, bytes: usize) -> &'t str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest;
        taken
    }

    /// Records that a repeatable item was written.
    fn atom(&mut self) {
        if let Some(innermost) = self.open.last_mut() {
            innermost.atom(1);
        }
    }

    pub(crate) fn flush_flags(&mut self) {
        self.out.push_str(&std::mem::take(&mut self.flags));
    }

    pub(crate) fn nothing(&mut self) {
        if let Some(innermost) = self.open.last_mut() {
            innermost.clear();
        }
    }

    fn plain(&mut self, c: char) {
        self.take(c.len_utf8());
        self.literal(c);
        self.atom();
    }

    /// Writes a literal character in a form that is valid inside and outside a class.
    pub(crate) fn literal(&mut self, c: char) {
        if c.is_ascii_alphanumeric() || !c.is_ascii() {
            self.out.push(c);
        } else {
            let _never_fails = write!(self.out, "\\x{:02x}", u32::from(c));
        }
    }

    fn repetition(&mut self, sign: char, times: u32) -> Result<(), PatternError> {
        self.take(1);
        self.repeat(times)?;
        self.out.push(sign);
        self.lazy();
        Ok(())
    }

    fn counted(&mut self, braces: &repeat::Braces<'_>) -> Result<(), PatternError> {
        let times = braces.times()?;
        self.take(braces.text.len());
        self.repeat(times)?;
        self.out.push_str(braces.text);
        self.lazy();
        Ok(())
    }

    fn repeat(&mut self, times: u32) -> Result<(), PatternError> {
        self.open.last_mut().map_or(Ok(()), |innermost| innermost.repeat(times))
    }

    /// Copies the `?` that makes a repetition non-greedy.
    fn lazy(&mut self) {
        if self.rest.starts_with('?') {
            self.take(1);
            self.out.push('?');
        }
    }

    /// Translates an escape outside a class.
    fn escape(&mut self) -> Result<(), PatternError> {
        let mut chars = self.rest.chars().skip(1);
        match chars.next() {
            Some(anchor @ ('A' | 'z')) => {
                self.take(2);
                self.out.push('\\');
                self.out.push(anchor);
            }
            Some(boundary @ ('b' | 'B')) => {
                self.take(2);
                self.out.push_str(if boundary == 'b' { r"(?-u:\b)" } else { r"(?-u:\B)" });
            }
            Some('Q') => {
                self.quoted();
                return Ok(());
            }
            Some('d' | 'D' | 's' | 'S' | 'w' | 'W') => self.perl_class(),
            Some('p' | 'P') => self.unicode_class()?,
            _ => {
                let c = self.escaped_char()?;
                self.literal(c);
            }
        }
        self.atom();
        Ok(())
    }

    /// Translates literal text from `\Q` to `\E` or the end of the pattern.
    fn quoted(&mut self) {
        self.take(2);
        let (text, after) = self.rest.split_once(r"\E").unwrap_or((self.rest, ""));
        for c in text.chars() {
            self.literal(c);
            self.atom();
        }
        self.rest = after;
    }
}
