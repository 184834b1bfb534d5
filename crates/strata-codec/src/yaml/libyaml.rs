//! Input that libyaml rejects although YAML 1.2 and the event parser accept it.
//!
//! These rules come from comparing the two on generated documents; see `tests/it/psych.rs`.

use granit_parser::{ScalarStyle, StructureStyle};
use strata_diagnostics::Diagnostic;

use super::Flavor;
use super::documents::is_marker;
use crate::source::{ReadError, Source};

type Range = std::ops::Range<usize>;

pub(super) const OLD_LINE_BREAKS: [char; 3] = ['\u{85}', '\u{2028}', '\u{2029}'];

/// Checks events against libyaml's rules. Does nothing in the core flavor.
pub(super) struct Rules<'f> {
    source: Source<'f>,
    flavor: Flavor,
    is_active: bool,
    /// The program that messages name.
    program: &'static str,
    has_tabs: bool,
    /// How many flow collections are open.
    flow: usize,
    /// Whether each open collection is a flow collection.
    open: Vec<bool>,
}

impl<'f> Rules<'f> {
    pub(super) fn new(source: Source<'f>, flavor: Flavor) -> Self {
        let is_active = flavor.has_libyaml_errors();
        let has_tabs = is_active && memchr::memchr(b'\t', source.text().as_bytes()).is_some();
        let program = match flavor {
            Flavor::PyYaml => "Ansible",
            Flavor::Helm => "Helm",
            _ => "Puppet",
        };
        Self { source, flavor, is_active, program, has_tabs, flow: 0, open: Vec::new() }
    }

    pub(super) fn begin(&mut self, style: StructureStyle) {
        let is_flow = style == StructureStyle::Flow;
        self.open.push(is_flow);
        self.flow += usize::from(is_flow);
    }

    pub(super) fn end(&mut self) {
        self.flow -= usize::from(self.open.pop().unwrap_or_default());
    }

    #[cold]
    fn reject(&self, at: Range, message: String, hint: impl Into<String>) -> ReadError {
        Diagnostic::error("yaml-syntax", message)
            .at(self.source.span(at), "")
            .note(format!("{}'s YAML parser, libyaml, rejects this", self.program))
            .hint(hint)
            .into()
    }

    /// Rejects unknown directives and `...` before the first document.
    pub(super) fn prologue(&self, end: usize) -> Result<(), ReadError> {
        if !self.is_active {
            return Ok(());
        }
        let mut at = 0;
        for line in self.source.text().split_inclusive('\n') {
            let range = at..at + line.trim_end().len();
            let is_known =
                |name| line.strip_prefix(name).is_some_and(|r| r.starts_with([' ', '\t']));
            if line.starts_with('%') && at < end && !is_known("%YAML") && !is_known("%TAG") {
                let hint = "remove the line; the only directives are `%YAML` and `%TAG`";
                return Err(self.reject(range, "unknown directive".to_owned(), hint));
            }
            if is_marker(line.trim_end_matches('\n'), "...") {
                let message = "the file starts with `...`, which ends a document".to_owned();
                return Err(self.reject(range, message, "remove the line"));
            }
            if !line.starts_with(['%', '#']) && !line.trim().is_empty() {
                break;
            }
            at += line.len();
        }
        Ok(())
    }

    /// Rejects tabs at the start of a line or entry between two nodes.
    pub(super) fn gap(&self, gap: Range, is_after_plain: bool) -> Result<(), ReadError> {
        if !self.has_tabs || self.flow > 0 {
            return Ok(());
        }
        let text = self.source.text().as_bytes();
        let mut is_after_plain = is_after_plain;
        let mut at = gap.start;
        let mut is_begin = at == 0;
        while at < gap.end {
            match text[at] {
                b'\t' if is_begin => {
                    let is_blank_line_start = at > 0 && text[at - 1] == b'\n';
                    if is_blank_line_start || !is_after_plain {
                        return Err(self.tab(at));
                    }
                }
                b'\n' => is_begin = true,
                b'-' | b'?' => (is_begin, is_after_plain) = (true, false),
                b'#' => {
                    at = memchr::memchr(b'\n', &text[at..gap.end]).map_or(gap.end, |i| at + i);
                    continue;
                }
                b' ' | b'\t' => {}
                _ => (is_begin, is_after_plain) = (false, false),
            }
            at += 1;
        }
        Ok(())
    }

    /// Rejects a tab where a block scalar needs a space. `at` starts with its header.
    fn block_scalar(&self, at: &Range) -> Result<(), ReadError> {
        if !self.has_tabs {
            return Ok(());
        }
        let mut lines = self.source.text()[at.start..].split_inclusive('\n');
        let header = lines.next().unwrap_or_default();
        if header.bytes().take(3).any(|it| it.is_ascii_digit()) {
            return Ok(());
        }
        // The first line with text sets the indentation, so it cannot start with a tab.
        let mut indentation = usize::MAX;
        let mut start = at.start + header.len();
        for line in lines {
            if start > at.end {
                break;
            }
            let text = line.trim_start_matches(' ');
            let spaces = line.len() - text.len();
            if spaces < indentation && text.starts_with('\t') {
                return Err(self.tab(start + spaces));
            }
            if indentation == usize::MAX && !text.trim_ascii().is_empty() {
                indentation = spaces;
            }
            start += line.len();
        }
        Ok(())
    }

    /// In YAML 1.1, three more characters end a line, and so a comment.
    pub(super) fn comment(&self, at: &Range) -> Result<(), ReadError> {
        let text = self.source.text().get(at.clone()).unwrap_or_default().trim_end();
        match text.match_indices(OLD_LINE_BREAKS).next() {
            Some((offset, character)) if self.is_active => {
                let start = at.start + offset;
                let message = "an invisible line break ends the comment early".to_owned();
                Err(self.reject(start..start + character.len(), message, "replace it with a space"))
            }
            _ => Ok(()),
        }
    }

    #[cold]
    fn tab(&self, at: usize) -> ReadError {
        Diagnostic::error("yaml-tab", "the line is indented with a tab")
            .at(self.source.span(at..at + 1), "a tab")
            .note("YAML allows only spaces for indentation")
            .hint("replace the tab with spaces")
            .into()
    }

    /// An omitted key, or a multi-line key in a flow collection, needs a `?` in the gap before it.
    pub(super) fn key(&self, gap: Range, at: &Range, is_missing: bool) -> Result<(), ReadError> {
        let bytes = self.source.text().as_bytes();
        let has_line_end = |range: &Range| memchr::memchr(b'\n', &bytes[range.clone()]).is_some();
        let needs_indicator = is_missing || self.flow > 0 && has_line_end(at);
        if !self.is_active
            || !needs_indicator
            || bytes.get(gap).is_some_and(|gap| gap.contains(&b'?'))
        {
            return Ok(());
        }
        if is_missing {
            let hint = "add the key; an empty key is written `\"\"`";
            return Err(self.reject(at.clone(), "missing key before the colon".to_owned(), hint));
        }
        Err(self.reject(
            at.clone(),
            "a key spans several lines".to_owned(),
            "write the key on one line",
        ))
    }

    pub(super) fn anchor_name(&self, at: &Range) -> Result<(), ReadError> {
        let name = self.source.text().get(at.start + 1..at.end).unwrap_or_default();
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
        if !self.is_active || name.bytes().all(is_allowed) {
            return Ok(());
        }
        let hint = "use only ASCII letters, digits, `-` and `_`";
        Err(self.reject(at.clone(), "the anchor name is not valid".to_owned(), hint))
    }

    /// A tag must be followed by whitespace, or by a comma in a flow collection.
    pub(super) fn tag(&self, at: &Range) -> Result<(), ReadError> {
        match self.source.text().as_bytes().get(at.end) {
            Some(b']' | b'}' | b'[' | b'{' | b'"' | b'\'') if self.is_active => {
                let message = "missing space after the tag".to_owned();
                Err(self.reject(at.clone(), message, "add a space between the tag and its value"))
            }
            _ => Ok(()),
        }
    }

    /// `header` is where the `|` or `>` of a block scalar is.
    pub(super) fn scalar(
        &self,
        at: &Range,
        header: Option<usize>,
        style: ScalarStyle,
    ) -> Result<(), ReadError> {
        match style {
            ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. } => {
                header.map_or(Ok(()), |start| self.block_scalar(&(start..at.end)))
            }
            ScalarStyle::Plain { .. } if self.is_active && self.flow > 0 => self.plain_in_flow(at),
            ScalarStyle::DoubleQuoted { .. } if self.is_active => self.double_quoted(at),
            _ => Ok(()),
        }
    }

    fn plain_in_flow(&self, at: &Range) -> Result<(), ReadError> {
        let text = self.source.text().get(at.clone()).unwrap_or_default();
        let hint = || self.source.advise("put it in quotes", format_args!("\"{text}\""));
        if let Some(sign) = text.chars().next().filter(|c| matches!(c, ':' | '?')) {
            let message = format!("an unquoted string in brackets cannot start with `{sign}`");
            return Err(self.reject(at.clone(), message, hint()));
        }
        if self.flavor == Flavor::Helm && text.contains('?') {
            let message = "an unquoted string in brackets cannot have a `?`".to_owned();
            return Err(self.reject(at.clone(), message, hint()));
        }
        let bytes = self.source.text().as_bytes();
        let is_bad = |colon: usize| {
            matches!(bytes.get(colon + 1), Some(b',' | b'?' | b'[' | b']' | b'{' | b'}'))
        };
        // Include a colon that follows the scalar, even after whitespace.
        let space = |b: &&u8| matches!(b, b' ' | b'\t' | b'\n' | b'\r');
        let after = at.end + bytes[at.end..].iter().take_while(space).count();
        let end = if at.is_empty() { at.end } else { (after + 1).min(bytes.len()) };
        match memchr::memchr_iter(b':', &bytes[at.start..end])
            .map(|i| at.start + i)
            .find(|c| is_bad(*c))
        {
            Some(colon) => {
                let message =
                    format!("missing space between `:` and `{}`", char::from(bytes[colon + 1]));
                Err(self.reject(
                    colon..colon + 1,
                    message,
                    "add a space after the colon, or put the string in quotes",
                ))
            }
            None => Ok(()),
        }
    }

    /// Rejects surrogates. Unlike JSON, libyaml does not combine pairs of them.
    fn double_quoted(&self, at: &Range) -> Result<(), ReadError> {
        let raw = self.source.text().as_bytes().get(at.clone()).unwrap_or_default();
        let mut from = 0;
        while let Some(found) = memchr::memchr(b'\\', &raw[from..]) {
            let escape = from + found;
            if matches!(
                raw.get(escape + 1..escape + 4),
                Some([b'u', b'd' | b'D', b'8'..=b'9' | b'a'..=b'f' | b'A'..=b'F'])
            ) {
                let range = at.start + escape..at.start + escape + 6;
                let hint =
                    "write the character itself, or one escape `\\UXXXXXXXX` with eight digits";
                return Err(self.reject(
                    range,
                    "surrogate escapes are not allowed".to_owned(),
                    hint,
                ));
            }
            from = escape + 2;
        }
        Ok(())
    }
}
