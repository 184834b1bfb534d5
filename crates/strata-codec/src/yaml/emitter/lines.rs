//! Line breaking and quoting that match libyaml's output.

use super::styles::{is_break, is_printable};

#[derive(Debug)]
pub(super) struct Lines {
    out: String,
    column: usize,
    /// Scalars wrap at the first space after this column.
    pub(super) width: usize,
    /// The indentation of one level.
    pub(super) step: usize,
    /// Whether the line so far has only indentation and entry indicators.
    pub(super) indention: bool,
    /// Whether the line is empty or ends in a space.
    whitespace: bool,
    /// Whether the document needs an explicit end marker.
    pub(super) open_ended: bool,
}

impl Lines {
    pub(super) const fn new() -> Self {
        Self {
            out: String::new(),
            column: 0,
            width: 80,
            step: 2,
            indention: true,
            whitespace: true,
            open_ended: false,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.out.len()
    }

    pub(super) fn finish(mut self) -> String {
        self.start_line(0);
        if self.open_ended {
            self.out.push_str("...\n");
        }
        self.out
    }

    fn put(&mut self, c: char) {
        self.out.push(c);
        self.column += 1;
    }

    fn end_line(&mut self) {
        self.out.push('\n');
        self.column = 0;
    }

    fn put_break(&mut self, c: char) {
        self.out.push(c);
        self.column = 0;
        self.indention = true;
    }

    /// Pads to `indent`, starting a new line if necessary.
    pub(super) fn start_line(&mut self, indent: usize) {
        let past_indent = self.column > indent || (self.column == indent && !self.whitespace);
        if !self.indention || past_indent {
            self.end_line();
        }
        while self.column < indent {
            self.put(' ');
        }
        self.whitespace = true;
        self.indention = true;
    }

    /// Writes an entry indicator: `-`, `?`, or a `:` that starts a line.
    pub(super) fn entry(&mut self, sign: char) {
        let indention = self.indention;
        self.sign(sign, true);
        self.indention = indention;
    }

    pub(super) fn sign(&mut self, sign: char, spaced: bool) {
        if spaced && !self.whitespace {
            self.put(' ');
        }
        self.put(sign);
        self.whitespace = false;
        self.indention = false;
    }

    pub(super) fn plain(&mut self, text: &str, indent: usize, key: bool) {
        if !self.whitespace && !text.is_empty() {
            self.put(' ');
        }
        self.words(text, indent, key);
    }

    pub(super) fn single_quoted(&mut self, text: &str, indent: usize, key: bool) {
        self.sign('\'', true);
        self.words(&text.replace('\'', "''"), indent, key);
        self.sign('\'', false);
    }

    /// Writes text without escapes. It can wrap only at a single space between two words.
    fn words(&mut self, text: &str, indent: usize, key: bool) {
        for (at, c) in text.char_indices() {
            let is_between_words = c == ' '
                && text[..at].ends_with(|before| before != ' ')
                && text[at + 1..].starts_with(|after| after != ' ');
            if is_between_words && !key && self.column > self.width {
                self.start_line(indent);
            } else if is_break(c) {
                // A reader would take a single line feed for a space.
                if c == '\n' && !text[..at].ends_with(is_break) {
                    self.end_line();
                }
                self.put_break(c);
                if !text[at + c.len_utf8()..].starts_with(is_break) {
                    self.start_line(indent);
                }
            } else {
                self.put(c);
                self.indention = false;
            }
        }
        self.whitespace = false;
        self.indention = false;
    }

    /// Writes a double-quoted scalar. Keys never wrap.
    pub(super) fn double_quoted(&mut self, text: &str, indent: usize, key: bool) {
        self.sign('"', true);
        let mut chars = text.char_indices().peekable();
        let mut after_space = false;
        while let Some((at, c)) = chars.next() {
            if c == ' ' {
                let inside = at > 0 && at + 1 < text.len();
                if !key && !after_space && self.column > self.width && inside {
                    self.start_line(indent);
                    // A leading space would be read as indentation.
                    if chars.peek().is_some_and(|(_, next)| *next == ' ') {
                        self.put('\\');
                    }
                } else {
                    self.put(' ');
                }
                after_space = true;
                continue;
            }
            after_space = false;
            if is_printable(c) && !is_break(c) && c != '"' && c != '\\' {
                self.put(c);
            } else {
                self.escape(c);
            }
        }
        self.sign('"', false);
    }

    fn escape(&mut self, c: char) {
        self.put('\\');
        let code = u32::from(c);
        let short = match c {
            '\0' => '0',
            '\x07' => 'a',
            '\x08' => 'b',
            '\t' => 't',
            '\n' => 'n',
            '\x0b' => 'v',
            '\x0c' => 'f',
            '\r' => 'r',
            '\x1b' => 'e',
            '"' | '\\' => c,
            '\u{85}' => 'N',
            '\u{a0}' => '_',
            '\u{2028}' => 'L',
            '\u{2029}' => 'P',
            _ => {
                let digits = match code {
                    0..=0xff => format!("x{code:02X}"),
                    0x100..=0xffff => format!("u{code:04X}"),
                    _ => format!("U{code:08X}"),
                };
                return digits.chars().for_each(|c| self.put(c));
            }
        };
        self.put(short);
    }

    /// Writes a `|` or `>` block scalar. Returns whether it keeps empty lines at its end.
    pub(super) fn block(&mut self, text: &str, indent: usize, folds: bool) -> bool {
        self.sign(if folds { '>' } else { '|' }, true);
        if text.starts_with(|c| c == ' ' || is_break(c)) {
            self.sign(char::from(b'0' + self.step as u8), false);
        }
        let content = text.strip_suffix(is_break);
        let keeps = content.is_some_and(|it| it.is_empty() || it.ends_with(is_break));
        if keeps {
            self.sign('+', false);
        } else if content.is_none() {
            self.sign('-', false);
        }
        self.put_break('\n');
        self.whitespace = true;
        for (at, c) in text.char_indices() {
            if is_break(c) {
                self.put_break(c);
                continue;
            }
            if self.indention {
                self.start_line(indent);
                self.put(c);
            } else if folds && c == ' ' && self.column > self.width && !text[at..].starts_with("  ")
            {
                self.start_line(indent);
            } else {
                self.put(c);
            }
            self.indention = false;
        }
        keeps
    }
}
