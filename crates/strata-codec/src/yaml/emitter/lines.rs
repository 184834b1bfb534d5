//! Line breaking and quoting that match libyaml's output.

/// Scalars wrap at the first space after this column.
const WIDTH: usize = 80;

#[derive(Debug)]
pub(super) struct Lines {
    out: String,
    column: usize,
    /// Whether the line so far has only indentation and entry indicators.
    pub(super) indention: bool,
    /// Whether the line is empty or ends in a space.
    whitespace: bool,
    /// Whether the document needs an explicit end marker.
    pub(super) open_ended: bool,
}

impl Lines {
    pub(super) const fn new() -> Self {
        Self { out: String::new(), column: 0, indention: true, whitespace: true, open_ended: false }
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
        self.open_ended = false;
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
            if is_between_words && !key && self.column > WIDTH {
                self.start_line(indent);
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
                if !key && !after_space && self.column > WIDTH && inside {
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

    /// Writes a `|` block scalar.
    pub(super) fn literal(&mut self, text: &str, indent: usize) {
        self.sign('|', true);
        if text.starts_with(|c| c == ' ' || is_break(c)) {
            self.sign('2', false);
        }
        let mut from_end = text.chars().rev();
        match (from_end.next().is_some_and(is_break), from_end.next()) {
            (false, _) => self.sign('-', false),
            (true, before) if before.is_none_or(is_break) => self.sign('+', false),
            _ => {}
        }
        self.end_line();
        self.indention = true;
        self.whitespace = true;
        let mut at_start = true;
        for c in text.chars() {
            if c == '\n' {
                self.end_line();
            } else if is_break(c) {
                self.out.push(c);
                self.column = 0;
            } else {
                if at_start {
                    self.start_line(indent);
                }
                self.put(c);
            }
            at_start = is_break(c);
            self.indention = at_start;
        }
    }
}

/// A block scalar cannot contain escapes or trailing spaces.
pub(super) fn can_be_literal(text: &str) -> bool {
    let mut before = None;
    for c in text.chars() {
        if !is_printable(c) || (is_break(c) && before == Some(' ')) {
            return false;
        }
        before = Some(c);
    }
    before.is_some_and(|last| last != ' ')
}

pub(super) const fn is_break(c: char) -> bool {
    matches!(c, '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

/// libyaml escapes tabs and everything outside the Basic Multilingual Plane.
const fn is_printable(c: char) -> bool {
    matches!(c, '\n' | ' '..='~' | '\u{a0}'..='\u{d7ff}' | '\u{e000}'..='\u{fefe}' | '\u{ff00}'..='\u{fffd}')
}
