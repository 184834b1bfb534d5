//! A rough line-by-line view of block YAML, for diagnostics.

use std::iter;

/// A line split into indentation, list dashes, key and value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row<'t> {
    source: &'t str,
    /// The offset of the line.
    start: usize,
    pub(super) indent: usize,
    /// The line without surrounding whitespace.
    pub(super) text: &'t str,
    /// How many bytes of `text` are dashes.
    dashes: usize,
    /// The position in `text` of the colon after the key.
    colon: Option<usize>,
}

impl<'t> Row<'t> {
    /// Returns the line that contains an offset.
    pub(super) fn at(source: &'t str, offset: usize) -> Self {
        // CRLF is one line break, and so is a lone CR (YAML 1.2.2, section 5.4).
        let (before, after) = source.split_at(offset);
        let before =
            before.strip_suffix('\r').filter(|_| after.starts_with('\n')).unwrap_or(before);
        let start = before.rfind(['\n', '\r']).map_or(0, |end| end + 1);
        let line = source[start..].split(['\n', '\r']).next().unwrap_or_default();
        let text = line.trim_start_matches(' ');
        let indent = line.len() - text.len();
        let text = text.trim_ascii_end();
        let dashes = dashes(text);
        let colon = separator(&text[dashes..]).map(|colon| dashes + colon);
        Self { source, start, indent, text, dashes, colon }
    }

    /// Iterates over the lines above, nearest first.
    fn before(self) -> impl Iterator<Item = Self> {
        let previous = |row: &Self| Some(Self::at(row.source, row.start.checked_sub(1)?));
        iter::successors(previous(&self), previous)
    }

    /// Like [`Row::before`], skipping blank lines and comments.
    pub(super) fn above(self) -> impl Iterator<Item = Self> {
        self.before().filter(|row| !row.text.is_empty() && !row.text.starts_with('#'))
    }

    /// The blank lines directly above.
    pub(super) fn blank_above(self) -> impl Iterator<Item = Self> {
        self.before().take_while(|row| row.text.is_empty())
    }

    /// Returns the offset of the first character after the indentation.
    pub(super) fn offset(&self) -> usize {
        self.start + self.indent
    }

    pub(super) fn range(&self) -> std::ops::Range<usize> {
        self.offset()..self.offset() + self.text.len()
    }

    /// Returns the offset of the key, or of a list entry's value.
    pub(super) fn content(&self) -> usize {
        self.offset() + self.dashes
    }

    /// The offset of the colon after the key.
    pub(super) fn colon(&self) -> Option<usize> {
        self.colon.map(|colon| self.offset() + colon)
    }

    pub(super) fn is_entry(&self) -> bool {
        self.dashes > 0
    }

    pub(super) fn key(&self) -> Option<&'t str> {
        Some(self.text[self.dashes..self.colon?].trim_ascii_end())
    }

    /// Returns the part after the key or dashes, without a comment.
    pub(super) fn value(&self) -> &'t str {
        let value = &self.text[self.colon.map_or(self.dashes, |colon| colon + 1)..];
        let end =
            if value.trim_ascii_start().starts_with('#') { Some(0) } else { value.find(" #") };
        value[..end.unwrap_or(value.len())].trim_ascii()
    }

    /// Returns the 0-based column of [`Row::content`].
    pub(super) fn column(&self) -> usize {
        self.indent + self.dashes
    }

    pub(super) fn with_value(&self, value: &str) -> String {
        let end = self.colon.map_or(self.dashes, |colon| colon + 1);
        format!("{} {value}", self.text[..end].trim_ascii_end())
    }

    /// Diagnoses a line without a key. Returns the message, the advice and the corrected line.
    pub(super) fn typo(&self) -> Option<(&'static str, &'static str, String)> {
        let (dashes, text) = self.text.split_at(self.dashes);
        if self.colon.is_some() {
            return None;
        }
        if let Some(entry) = text.strip_prefix('-').filter(|entry| !entry.starts_with('-')) {
            return Some(("missing space after `-`", "add a space", format!("{dashes}- {entry}")));
        }
        if let Some(comment) = text.strip_prefix("//").or_else(|| text.strip_prefix(';')) {
            return Some((
                "this is not a YAML comment",
                "start it with `#`",
                format!("#{comment}"),
            ));
        }
        let is_key = |key: &str| {
            key.starts_with(|c: char| c.is_alphanumeric() || matches!(c, '_' | '"' | '\''))
                && !key.contains([' ', '<', '{'])
        };
        let pair =
            |at: usize| Some((text[..at].trim_ascii_end(), text[at + 1..].trim_ascii_start()));
        if let Some((key, value)) = single_colon(text).and_then(pair)
            && is_key(key)
            && !value.starts_with("//")
        {
            let line = format!("{dashes}{key}: {value}");
            return Some(("missing space after the colon", "add a space", line));
        }
        let (key, value) = text.find('=').and_then(pair)?;
        let line = format!("{dashes}{key}: {value}");
        is_key(key).then_some(("expected `:` after the key, found `=`", "use a colon", line))
    }

    /// Returns the 0-based columns of the line's list entries and key, innermost first.
    pub(super) fn columns(&self) -> impl Iterator<Item = (usize, bool)> {
        let content = (self.dashes < self.text.len()).then_some((self.indent + self.dashes, false));
        let entries = self.text[..self.dashes].rmatch_indices('-');
        let (indent, is_key) = (self.indent, self.colon.is_some());
        content
            .filter(move |_| is_key)
            .into_iter()
            .chain(entries.map(move |(at, _)| (indent + at, true)))
    }
}

/// Returns the length of the leading list dashes and their spaces.
fn dashes(text: &str) -> usize {
    let mut rest = text;
    while let Some(after) = rest.strip_prefix('-')
        && (after.is_empty() || after.starts_with(' '))
    {
        rest = after.trim_start_matches(' ');
    }
    text.len() - rest.len()
}

/// Finds the first colon that ends a key.
fn separator(text: &str) -> Option<usize> {
    let quoted = match text.chars().next()? {
        quote @ ('"' | '\'') => 2 + text[1..].find(quote)?,
        '#' => return None,
        _ => 0,
    };
    let ends_key = |after: &str| after.is_empty() || after.starts_with([' ', '\t']);
    let colons = text[quoted..].match_indices(':').map(|(at, _)| quoted + at);
    let colon = colons.into_iter().find(|at| ends_key(&text[at + 1..]))?;
    (!text[..colon].contains(" #")).then_some(colon)
}

/// Finds the first colon that is not part of `::`, which Hiera keys contain.
pub(in crate::yaml) fn single_colon(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    memchr::memchr_iter(b':', bytes).find(|at| {
        bytes.get(at + 1) != Some(&b':')
            && at.checked_sub(1).map(|before| bytes[before]) != Some(b':')
    })
}
