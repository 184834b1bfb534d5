//! The lines of a file. Those that no edit touches keep every byte.

use std::ops::Range;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

pub(crate) struct Lines {
    has_mark: bool,
    /// The content of the file, and after it the text of each line that an edit has made.
    buffer: Vec<u8>,
    spans: Vec<Line>,
    /// If this is `false`, the lines are those that were parsed.
    pub(super) may_be_edited: bool,
}

struct Line {
    /// In the buffer.
    text: Range<usize>,
    /// Empty for a last line without a newline.
    ending: &'static [u8],
}

impl Lines {
    pub(super) fn parse(bytes: &[u8]) -> Self {
        let unmarked = bytes.strip_prefix(BYTE_ORDER_MARK);
        let buffer = unmarked.unwrap_or(bytes).to_vec();
        let mut lines = Vec::with_capacity(memchr::memchr_iter(b'\n', &buffer).count() + 2);
        let mut start = 0;
        for newline in memchr::memchr_iter(b'\n', &buffer) {
            let is_crlf = buffer[start..newline].last() == Some(&b'\r');
            let ending: &[u8] = if is_crlf { b"\r\n" } else { b"\n" };
            lines.push(Line { text: start..newline + 1 - ending.len(), ending });
            start = newline + 1;
        }
        if start < buffer.len() {
            lines.push(Line { text: start..buffer.len(), ending: b"" });
        }
        Self { has_mark: unmarked.is_some(), buffer, spans: lines, may_be_edited: false }
    }

    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.buffer.len());
        if self.has_mark {
            bytes.extend_from_slice(BYTE_ORDER_MARK);
        }
        // Lines that still follow each other in the buffer are copied at once.
        let mut run = 0..0;
        for line in &self.spans {
            if line.text.start != run.end {
                bytes.extend_from_slice(&self.buffer[run]);
                run = line.text.start..line.text.start;
            }
            run.end = line.text.end;
            if line.ending.len() == 1 && self.buffer.get(run.end) == Some(&b'\n') {
                run.end += 1;
            } else {
                bytes.extend_from_slice(&self.buffer[run.clone()]);
                bytes.extend_from_slice(line.ending);
                run.start = run.end;
            }
        }
        bytes.extend_from_slice(&self.buffer[run]);
        bytes
    }

    fn text(&self, line: &Line) -> &[u8] {
        &self.buffer[line.text.clone()]
    }

    fn store(&mut self, text: impl Into<Vec<u8>>) -> Range<usize> {
        self.may_be_edited = true;
        let start = self.buffer.len();
        self.buffer.append(&mut text.into());
        start..self.buffer.len()
    }

    /// Makes a line a part of the last one.
    fn append_to_last(&mut self, next: Line) {
        let Some(last) = self.spans.pop() else { return self.spans.push(next) };
        let is_adjacent = self.buffer.get(last.text.end..next.text.start) == Some(last.ending);
        let text = if is_adjacent {
            last.text.start..next.text.end
        } else {
            self.store([self.text(&last), last.ending, self.text(&next)].concat())
        };
        self.spans.push(Line { text, ending: next.ending });
    }

    /// Treats a line and the next as one if `continues` holds for them.
    pub(super) fn join(&mut self, continues: impl Fn(&[u8], &[u8]) -> bool) {
        for line in std::mem::take(&mut self.spans) {
            match self.spans.last() {
                Some(last) if continues(self.text(last), self.text(&line)) => {
                    self.append_to_last(line);
                }
                _ => self.spans.push(line),
            }
        }
    }

    /// Treats a line and those after it as one, if `last_of` returns the index of the last for that of the first.
    pub(super) fn join_ranges(&mut self, last_of: impl Fn(&Self, usize) -> Option<usize>) {
        let mut continues = vec![false; self.len()];
        for at in 0..self.len() {
            if !continues[at]
                && let Some(last) = last_of(self, at)
            {
                continues[at + 1..=last].fill(true);
            }
        }
        for (line, continues) in std::mem::take(&mut self.spans).into_iter().zip(continues) {
            if continues {
                self.append_to_last(line);
            } else {
                self.spans.push(line);
            }
        }
    }

    /// Counts the lines of the file at some indices. A joined line counts as several.
    pub(super) fn count_in_file(&self, indices: impl IntoIterator<Item = usize>) -> usize {
        indices.into_iter().map(|at| self.get(at).split(|byte| *byte == b'\n').count()).sum()
    }

    /// Returns the number that a line has in the file.
    pub(super) fn number(&self, at: usize) -> usize {
        self.count_in_file(0..at) + 1
    }

    pub(crate) fn len(&self) -> usize {
        self.spans.len()
    }

    /// Returns a line without its ending.
    pub(crate) fn get(&self, at: usize) -> &[u8] {
        self.text(&self.spans[at])
    }

    /// Whether a line exists, and starts with white space.
    pub(super) fn is_indented(&self, at: usize) -> bool {
        self.spans.get(at).is_some_and(|line| indentation(self.text(line)) > 0)
    }

    /// Returns the indices of the wanted lines, in order.
    pub(crate) fn find(&self, is_wanted: impl Fn(&[u8]) -> bool) -> Vec<usize> {
        (0..self.len()).filter(|at| is_wanted(self.get(*at))).collect()
    }

    /// Adds a line, which ends as the first one does.
    pub(crate) fn insert(&mut self, at: usize, text: impl Into<Vec<u8>>) {
        let is_crlf = self.spans.first().is_some_and(|first| first.ending == b"\r\n");
        let ending: &[u8] = if is_crlf { b"\r\n" } else { b"\n" };
        if let Some(previous) = self.spans[..at].last_mut()
            && previous.ending.is_empty()
        {
            previous.ending = ending;
        }
        let text = self.store(text);
        self.spans.insert(at, Line { text, ending });
    }

    pub(crate) fn push(&mut self, text: impl Into<Vec<u8>>) {
        self.insert(self.len(), text);
    }

    /// Replaces adjacent lines.
    pub(super) fn splice(&mut self, range: Range<usize>, texts: impl IntoIterator<Item = Vec<u8>>) {
        let lacks_ending = self.spans[range.clone()].last().is_some_and(|it| it.ending.is_empty());
        // Inserting first lets the new lines end as the old ones do.
        for (at, text) in (range.end..).zip(texts) {
            self.insert(at, text);
        }
        self.spans.drain(range);
        self.may_be_edited = true;
        if lacks_ending {
            self.remove_last_ending();
        }
    }

    pub(super) fn remove_last_ending(&mut self) {
        if let Some(last) = self.spans.last_mut() {
            last.ending = b"";
            self.may_be_edited = true;
        }
    }

    pub(super) fn texts(&self) -> Vec<&[u8]> {
        self.spans.iter().map(|line| self.text(line)).collect()
    }

    /// Removes the lines at these ascending indices.
    pub(crate) fn remove(&mut self, found: &[usize]) {
        if found.is_empty() {
            return;
        }
        self.may_be_edited = true;
        let lines = std::mem::take(&mut self.spans).into_iter().enumerate();
        let kept = lines.filter(|(at, _)| found.binary_search(at).is_err());
        self.spans = kept.map(|(_, line)| line).collect();
    }

    /// Removes the `found` lines that are not current. If none is current, `text` replaces the
    /// first, or goes to the end if nothing was found. Returns whether anything changed.
    pub(crate) fn replace(
        &mut self,
        found: &[usize],
        is_current: impl Fn(&[u8]) -> bool,
        text: impl Into<Vec<u8>>,
    ) -> bool {
        let stale: Vec<_> = found.iter().copied().filter(|at| !is_current(self.get(*at))).collect();
        if stale.len() < found.len() {
            self.remove(&stale);
            return !stale.is_empty();
        }
        match stale.split_first() {
            Some((first, others)) => {
                self.spans[*first].text = self.store(text);
                self.remove(others);
            }
            None => self.push(text),
        }
        true
    }
}

pub(super) fn indentation(line: &[u8]) -> usize {
    line.len() - line.trim_ascii_start().len()
}

/// `#` and `;` start a comment only at the start of a line.
pub(super) fn is_comment(line: &[u8]) -> bool {
    matches!(line.trim_ascii_start(), [b'#' | b';', ..])
}

pub(super) fn is_content(line: &[u8]) -> bool {
    !line.trim_ascii().is_empty() && !is_comment(line)
}

/// Splits a line as OpenSSH does, which allows `=` in place of a space.
pub(super) fn words(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    line.split(|byte| byte.is_ascii_whitespace() || *byte == b'=').filter(|word| !word.is_empty())
}
