//! Block maps and lists.

use strata_value::{Entry, Key, Seq, Value};

use super::scalar::Plain;
use super::{Line, Reader};
use crate::yaml::scalar::Scalar;

/// Longer keys are left to the event parser, which limits their length in characters.
pub(super) const LONGEST_KEY: usize = 1000;

impl Reader<'_> {
    pub(super) fn block(&mut self, column: usize) -> Option<Value> {
        self.depth = self.depth.checked_sub(1)?;
        let value = if self.is_entry() { self.list(column) } else { self.map(column, None) };
        self.depth += 1;
        value
    }

    /// Whether the cursor is at a list entry's `-`.
    #[inline]
    fn is_entry(&self) -> bool {
        self.byte(self.at) == b'-' && matches!(self.byte(self.at + 1), b' ' | b'\n')
    }

    /// `first` is the first key, if it has already been read.
    fn map(&mut self, column: usize, mut first: Option<(Key, usize)>) -> Option<Value> {
        self.count();
        let start = first.map_or(self.at, |(_, at)| at);
        let from = self.entries.len();
        loop {
            let (key, key_at) = match first.take() {
                Some(first) => first,
                None => self.key()?,
            };
            let value = self.value(column, Some(key_at))?;
            self.entries.push(Entry { key, key_origin: self.source.origin(key_at), value });
            let line = self.next_line()?;
            if line.is_end || line.indent < column {
                self.rewind(line);
                break;
            }
            if line.indent > column || self.is_entry() {
                return None;
            }
        }
        let map = self.maps.take(&mut self.entries, from);
        Some(Value::map(map).at(self.source.origin(start)))
    }

    /// Moves back to the start of a line, so that the enclosing collection can read it.
    fn rewind(&mut self, line: Line) {
        if !line.is_end {
            self.at -= line.indent;
        }
    }

    /// Reads a key and its colon.
    fn key(&mut self) -> Option<(Key, usize)> {
        let at = self.at;
        match self.byte(at) {
            b'"' | b'\'' => {
                let text = self.quoted()?;
                self.skip_spaces();
                if self.byte(self.at) != b':' || !matches!(self.byte(self.at + 1), b' ' | b'\n') {
                    return None;
                }
                let key = self.quoted_key(&text, at)?;
                self.at += 1;
                Some((key, at))
            }
            _ => match self.plain()? {
                Plain::Key(text) => Some((self.plain_key(text, at)?, at)),
                Plain::Value(_) => None,
            },
        }
    }

    fn quoted_key(&mut self, text: &str, at: usize) -> Option<Key> {
        if text == "<<" || self.at - at > LONGEST_KEY {
            return None;
        }
        self.count();
        Some(Key::new(text))
    }

    fn plain_key(&mut self, text: &str, at: usize) -> Option<Key> {
        if text == "<<" || self.at - at > LONGEST_KEY {
            return None;
        }
        self.count();
        self.key_of(Scalar::plain(text, self.flavor).ok()?)
    }

    /// Reads the value after a colon or `-`, and stops at the start of a line. `column` is the
    /// parent's column, and `key_at` the offset of the key, if any.
    fn value(&mut self, column: usize, key_at: Option<usize>) -> Option<Value> {
        let sign = self.at - 1;
        self.skip_spaces();
        let start = self.at;
        let value = match self.byte(start) {
            b'\n' | b'#' => return self.value_below(column, key_at, sign),
            b'"' | b'\'' => {
                let text = self.quoted()?;
                if key_at.is_none() {
                    let end = self.at;
                    self.skip_spaces();
                    if self.byte(self.at) == b':' {
                        let is_key = matches!(self.byte(self.at + 1), b' ' | b'\n');
                        let key = is_key.then(|| self.quoted_key(&text, start)).flatten()?;
                        self.at += 1;
                        return self.map_in_entry(column, sign, key, start);
                    }
                    self.at = end;
                }
                self.count();
                Value::string(&*text)
            }
            b'[' | b'{' => self.flow()?,
            b'|' | b'>' => return self.literal(column),
            b'-' if key_at.is_none() && self.is_entry() => {
                let inner = column + (start - sign);
                return self.block(inner);
            }
            _ => match self.plain()? {
                Plain::Key(text) if key_at.is_none() => {
                    let key = self.plain_key(text, start)?;
                    return self.map_in_entry(column, sign, key, start);
                }
                Plain::Key(_) => return None,
                Plain::Value(text) => {
                    self.count();
                    let value = Scalar::plain(text, self.flavor).ok()?.into_value();
                    self.line_end()?;
                    // A more indented line would continue the scalar.
                    self.is_complete(column)?;
                    return Some(value.at(self.source.origin(start)));
                }
            },
        };
        self.line_end()?;
        Some(value.at(self.source.origin(start)))
    }

    /// Reads a map that starts on the same line as a `-`.
    fn map_in_entry(&mut self, column: usize, sign: usize, key: Key, at: usize) -> Option<Value> {
        self.depth = self.depth.checked_sub(1)?;
        let map = self.map(column + (at - sign), Some((key, at)));
        self.depth += 1;
        map
    }

    /// Checks that the next line with content is not indented past `column`.
    #[inline]
    fn is_complete(&mut self, column: usize) -> Option<()> {
        let (at, comments) = (self.at, self.comments.len());
        let line = self.next_line()?;
        if comments == self.comments.len() {
            self.rewind(line);
        } else {
            // The caller reads these comments again.
            self.comments.truncate(comments);
            self.at = at;
        }
        (line.is_end || line.indent <= column).then_some(())
    }

    /// Reads the value on the lines below a key or `-`, or null if there is none.
    fn value_below(&mut self, column: usize, key_at: Option<usize>, sign: usize) -> Option<Value> {
        if self.byte(self.at) == b'#' && self.at == sign + 1 {
            return None;
        }
        if self.byte(self.at) == b'#' {
            self.comment();
        } else {
            self.at = (self.at + 1).min(self.bytes.len());
        }
        let line = self.next_line()?;
        let is_inner = !line.is_end
            && (line.indent > column
                || line.indent == column && key_at.is_some() && self.is_entry());
        if is_inner {
            return self.block(line.indent);
        }
        self.rewind(line);
        self.count();
        Some(Value::NULL.at(self.source.origin(key_at.unwrap_or(sign))))
    }

    fn list(&mut self, column: usize) -> Option<Value> {
        self.count();
        let start = self.at;
        let from = self.elements.len();
        loop {
            self.at += 1;
            let value = self.value(column, None)?;
            self.elements.push(value);
            let line = self.next_line()?;
            if line.is_end || line.indent < column || line.indent == column && !self.is_entry() {
                self.rewind(line);
                break;
            }
            if line.indent > column {
                return None;
            }
        }
        let elements = Seq::of_exact(self.elements.drain(from..));
        Some(Value::list(elements).at(self.source.origin(start)))
    }
}
