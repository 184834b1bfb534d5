//! Turns a template into the script that ERB makes of it.
//!
//! ```text
//! a<% if b %><%= c %><% end %>
//! _erbout = +''; _erbout.<< "a".freeze;  if b ; _erbout.<<(( c ).to_s);  end ; _erbout
//! ```
//!
//! The script must be the same byte for byte, because a tag need not hold whole tokens. For example,
//! `<% # note %>` comments out the statements after it, up to the next line break in the script.

use std::ops::Range;

use crate::syntax::Span;

/// Where each part of a script comes from.
#[derive(Default)]
pub(super) struct SourceMap {
    /// In the order of the script. The first starts at 0.
    segments: Vec<Segment>,
}

struct Segment {
    script_start: u32,
    source: Span,
    /// Whether the script has the very bytes of the source.
    is_copy: bool,
}

impl SourceMap {
    fn segment(&self, offset: u32) -> &Segment {
        &self.segments[self.segments.partition_point(|it| it.script_start <= offset) - 1]
    }

    /// Whether ERB has written this byte of the script.
    pub(super) fn is_generated(&self, offset: u32) -> bool {
        !self.segment(offset).is_copy
    }

    /// Converts a span of the script to one of the template.
    pub(super) fn span(&self, span: Span) -> Span {
        let first = self.segment(span.start);
        let start = first.copied(span.start).unwrap_or(first.source.start);
        let last = self.segment(span.end.saturating_sub(1));
        let end = last.copied(span.end).unwrap_or(last.source.end);
        Span { start, end: end.max(start) }
    }
}

impl Segment {
    fn copied(&self, offset: u32) -> Option<u32> {
        self.is_copy.then(|| self.source.start + (offset - self.script_start))
    }
}

/// `frozen` is the value of the magic comment `frozen_string_literal`.
pub(super) fn translate(
    template: &str,
    trims: bool,
    frozen: Option<String>,
) -> (String, SourceMap) {
    let mut translator = Translator { template, trims, ..Translator::default() };
    translator.script.reserve(template.len() * 2);
    translator.generate("#coding:UTF-8\n", 0..0);
    if let Some(value) = frozen {
        translator.script.extend(["#frozen-string-literal:", &value, "\n"]);
    }
    translator.start_statement("_erbout = +''", 0..0);
    while let Some(opener) = translator.read_text() {
        translator.write_text();
        if let Some(closer) = translator.read_code() {
            translator.write_tag(opener, closer);
        }
    }
    // The content of an unclosed tag counts as text.
    translator.write_text();
    // An error at the end of the script belongs to the last line.
    let end = template.trim_suffix('\n').len();
    translator.start_statement("_erbout", end..template.len());
    (translator.script, translator.map)
}

#[derive(Default)]
struct Translator<'t> {
    template: &'t str,
    trims: bool,
    /// The next byte to read.
    at: usize,
    /// What has been read and not yet written. Each `<%%` and `%%>` leaves a gap.
    pending: Vec<Range<usize>>,
    script: String,
    map: SourceMap,
    needs_semicolon: bool,
}

impl Translator<'_> {
    /// Keeps the bytes up to `end`, and goes on at `next`.
    fn advance(&mut self, end: usize, next: usize) {
        if self.at < end {
            self.pending.push(self.at..end);
        }
        self.at = next;
    }

    /// Finds a delimiter, or else keeps the rest of the template.
    fn seek(&mut self, delimiter: &[u8]) -> Option<usize> {
        let found = memchr::memmem::find(&self.template.as_bytes()[self.at..], delimiter);
        if found.is_none() {
            self.advance(self.template.len(), self.template.len());
        }
        Some(self.at + found?)
    }

    /// Returns the opener of the next tag.
    fn read_text(&mut self) -> Option<Range<usize>> {
        loop {
            let start = self.seek(b"<%")?;
            let text = &self.template[self.at..start];
            match self.template.as_bytes().get(start + 2) {
                Some(b'%') => {
                    // ERB ends its statement after a lone line break.
                    if text == "\n" {
                        self.advance(start, start);
                        self.write_text();
                    }
                    self.advance(start + 2, start + 3);
                    continue;
                }
                Some(b'-') if self.trims => {
                    // For ERB, a line also starts after each delimiter.
                    let kept = text.trim_end_matches([' ', '\t']);
                    let starts_line = kept.is_empty() || kept.ends_with('\n');
                    self.advance(if starts_line { self.at + kept.len() } else { start }, start + 3);
                }
                Some(b'=' | b'#') => self.advance(start, start + 3),
                _ => self.advance(start, start + 2),
            }
            return Some(start..self.at);
        }
    }

    /// Returns the closer of the tag.
    fn read_code(&mut self) -> Option<Range<usize>> {
        loop {
            let found = self.seek(b"%>")?;
            let code = &self.template[self.at..found];
            if !code.ends_with('%') {
                let start = found - usize::from(self.trims && code.ends_with('-'));
                self.advance(start, found + 2);
                return Some(start..self.at);
            }
            self.advance(found - 1, found);
            self.advance(found + 2, found + 2);
        }
    }

    fn write_text(&mut self) {
        let (Some(first), Some(last)) = (self.pending.first(), self.pending.last()) else { return };
        self.start_statement("_erbout.<< \"", first.start..last.end);
        let text: String = self.pending.drain(..).map(|it| &self.template[it]).collect();
        escape(text.as_bytes(), &mut self.script);
        self.script.push_str("\".freeze");
        self.script.extend(text.matches('\n'));
    }

    fn write_tag(&mut self, opener: Range<usize>, closer: Range<usize>) {
        match &self.template[opener.clone()] {
            "<%#" => self.pending.clear(),
            "<%=" => {
                self.start_statement("_erbout.<<((", opener);
                self.copy_code();
                self.generate(").to_s)", closer.clone());
            }
            _ => {
                self.start_statement("", opener);
                self.copy_code();
                if self.template[..closer.start].ends_with("\r\n") {
                    self.script.remove(self.script.len() - 2);
                }
                self.generate("", closer.clone());
                self.needs_semicolon = !self.template[..closer.start].ends_with('\n');
            }
        }
        if &self.template[closer] == "-%>" {
            let rest = &self.template[self.at..];
            let line_break = ["\n", "\r\n"].into_iter().find(|it| rest.starts_with(it));
            if line_break.is_some() || rest.is_empty() {
                self.at += line_break.map_or(0, str::len);
                self.script.push('\n');
                self.needs_semicolon = false;
            }
        }
    }

    fn start_statement(&mut self, code: &str, source: Range<usize>) {
        if std::mem::replace(&mut self.needs_semicolon, true) {
            self.script.push_str("; ");
        }
        self.generate(code, source);
    }

    fn generate(&mut self, code: &str, source: Range<usize>) {
        self.start_segment(&source, false);
        self.script.push_str(code);
    }

    fn copy_code(&mut self) {
        for source in std::mem::take(&mut self.pending) {
            self.start_segment(&source, true);
            self.script.push_str(&self.template[source]);
        }
    }

    fn start_segment(&mut self, source: &Range<usize>, is_copy: bool) {
        let source = Span { start: source.start as u32, end: source.end as u32 };
        self.map.segments.push(Segment { script_start: self.script.len() as u32, source, is_copy });
    }
}

/// Writes bytes as `String#dump` does for a binary string, without the quotes.
fn escape(bytes: &[u8], script: &mut String) {
    let digit = |value: u8| char::from(b"0123456789ABCDEF"[usize::from(value)]);
    for (at, &byte) in bytes.iter().enumerate() {
        match byte {
            b'"' | b'\\' => script.extend(['\\', byte.into()]),
            b'#' if matches!(bytes.get(at + 1), Some(b'{' | b'$' | b'@')) => script.push_str("\\#"),
            b' '..=b'~' => script.push(byte.into()),
            7..=13 => script.extend(['\\', b"abtnvfr"[usize::from(byte - 7)].into()]),
            0x1b => script.push_str("\\e"),
            _ => script.extend(['\\', 'x', digit(byte >> 4), digit(byte & 15)]),
        }
    }
}
