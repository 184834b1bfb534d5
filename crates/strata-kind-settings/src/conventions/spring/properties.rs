//! Reads a `.properties` file as Spring Boot does: Java's format, with `#---` between documents and `name[]=a,b`.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Origin, Value};

use crate::Convention;
use crate::conventions::Section;
use crate::conventions::tree::{NamePart, Property, split_key};

const BLANKS: [char; 3] = [' ', '\t', '\x0c'];

struct Scanner<'s> {
    file: &'s SourceFile,
    rest: &'s str,
    /// Whether the text was decoded as ISO 8859-1 already, and not as UTF-8.
    is_latin_1: bool,
}

/// Returns a section for each document that has properties.
pub(super) fn parse(file: &SourceFile, is_latin_1: bool) -> Result<Vec<Section>, Diagnostics> {
    let mut scanner = Scanner { file, rest: file.text(), is_latin_1 };
    let mut sections = Vec::new();
    let mut section = Section::default();
    // The `#` or `!` of the previous line, if that is a comment.
    let mut comment_sign = None;
    while !scanner.rest.is_empty() {
        let line = scanner.rest.split(['\n', '\r']).next().unwrap_or_default();
        let content = line.trim_start_matches(BLANKS);
        if let Some(sign @ ('#' | '!')) = content.chars().next() {
            // `#---` separates documents, unless the line before or after it is a comment.
            if line.trim_end_matches(BLANKS).get(1..) == Some("---") && comment_sign != Some(sign) {
                if !section.properties.is_empty() {
                    sections.push(std::mem::take(&mut section));
                }
            } else {
                // A separator does not count if a comment follows it. If this comment follows one, continue the previous section.
                if section.properties.is_empty() {
                    section = sections.pop().unwrap_or_default();
                }
                comment_sign = Some(sign);
            }
            scanner.rest = &scanner.rest[line.len()..];
        } else {
            comment_sign = None;
            scanner.skip_blanks();
            section.properties.extend(scanner.entry()?);
        }
        scanner.skip_line_end();
    }
    if !section.properties.is_empty() {
        sections.push(section);
    }
    Ok(sections)
}

/// A number or a boolean gets the type that it has in YAML, so that a move between the formats changes nothing.
pub(super) fn typed(text: &str) -> Value {
    match (text.parse::<i64>(), text.parse::<bool>()) {
        (Ok(number), _) if number.to_string() == text => Value::int(number),
        (_, Ok(flag)) => Value::bool(flag),
        _ => Value::string(text),
    }
}

impl Scanner<'_> {
    /// Reads one line with its continuations.
    fn entry(&mut self) -> Result<Vec<Property>, Diagnostics> {
        let key_origin = self.origin();
        let key = self.text_until(&['=', ':', ' ', '\t', '\x0c'])?;
        self.skip_blanks();
        self.rest = self.rest.trim_prefix(['=', ':']);
        let Some(name) = key.trim().strip_suffix("[]") else {
            let value = self.value(&[])?;
            let path = split_key(key.trim(), key_origin, Convention::Spring);
            return Ok(if key.is_empty() { Vec::new() } else { vec![Property { path, value }] });
        };
        let mut elements = Vec::new();
        loop {
            let value = self.value(&[','])?;
            let mut path = split_key(name, key_origin, Convention::Spring);
            let index = elements.len().to_string();
            path.push(NamePart { name: index, is_index: true, origin: key_origin });
            elements.push(Property { path, value });
            let Some(rest) = self.rest.strip_prefix(',') else { return Ok(elements) };
            self.rest = rest;
            if self.rest.is_empty() || self.rest.starts_with(['\n', '\r']) {
                return Ok(elements);
            }
        }
    }

    fn value(&mut self, ends: &[char]) -> Result<Value, Diagnostics> {
        self.skip_blanks();
        let origin = self.origin();
        Ok(typed(&self.text_until(ends)?).at(origin))
    }

    /// Reads up to the end of the line, or to one of some characters without a backslash.
    fn text_until(&mut self, ends: &[char]) -> Result<String, Diagnostics> {
        // Java's escapes are units of UTF-16.
        let mut units = Vec::new();
        while let Some(next) = self.rest.chars().next() {
            if next == '\n' || next == '\r' || ends.contains(&next) {
                break;
            }
            self.rest = &self.rest[next.len_utf8()..];
            if next == '\\' {
                self.escape(&mut units)?;
            } else {
                self.push(next, &mut units);
            }
        }
        Ok(String::from_utf16_lossy(&units))
    }

    fn escape(&mut self, units: &mut Vec<u16>) -> Result<(), Diagnostics> {
        let Some(next) = self.rest.chars().next() else { return Ok(()) };
        if next == '\n' || next == '\r' {
            self.skip_line_end();
            self.rest = self.rest.trim_start_matches(BLANKS);
            return Ok(());
        }
        self.rest = &self.rest[next.len_utf8()..];
        match next {
            't' => self.push('\t', units),
            'r' => self.push('\r', units),
            'n' => self.push('\n', units),
            'f' => self.push('\x0c', units),
            'u' => {
                let digits = self.rest.get(..4).filter(|digits| !digits.starts_with('+'));
                let Some(Ok(unit)) = digits.map(|digits| u16::from_str_radix(digits, 16)) else {
                    let at = self.offset();
                    let message = "expected four hexadecimal digits after `\\u`";
                    let error = Diagnostic::error("settings-properties", message)
                        .at(self.file.span(at..at), "");
                    return Err(error.hint("write `\\\\` for a backslash").into());
                };
                units.push(unit);
                self.rest = &self.rest[4..];
            }
            other => self.push(other, units),
        }
        Ok(())
    }

    /// Appends a character as Spring reads it. Spring takes each byte for a character, even in a file that is UTF-8.
    fn push(&self, character: char, units: &mut Vec<u16>) {
        if self.is_latin_1 {
            units.push(character as u16);
        } else {
            units.extend(character.encode_utf8(&mut [0; 4]).bytes().map(u16::from));
        }
    }

    /// Skips blanks, and the ends of lines that a backslash continues.
    fn skip_blanks(&mut self) {
        self.rest = self.rest.trim_start_matches(BLANKS);
        while self.rest.starts_with("\\\n") || self.rest.starts_with("\\\r") {
            self.rest = &self.rest[1..];
            self.skip_line_end();
            self.rest = self.rest.trim_start_matches(BLANKS);
        }
    }

    fn skip_line_end(&mut self) {
        self.rest = self.rest.trim_prefix('\r').trim_prefix('\n');
    }

    fn offset(&self) -> usize {
        self.file.text().len() - self.rest.len()
    }

    fn origin(&self) -> Origin {
        Origin::at(self.file.span(self.offset()..self.offset()).start)
    }
}
