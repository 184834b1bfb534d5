//! Source files and locations in them.
//!
//! Every byte of every file has a 32-bit address, which determines its file, line and column.
//! Recording a value's origin therefore takes four bytes and no side table. Lines and columns are
//! computed only on request.
//!
//! Each file also records how much of it diagnostics may show. Code is shown in full. The YAML,
//! JSON and HOCON readers mark their input as data, which masks its values. Private files, such as
//! layers, variable files and facts, are never quoted.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock};

use unicode_segmentation::UnicodeSegmentation;

use crate::data_line::{DataLine, has_data_extension};

/// A set of source files in one 32-bit address space.
///
/// Each added file takes the next free range, up to 4 GiB in total. A file that does not fit gets
/// no addresses (its `base` is 0), and its diagnostics have no location.
#[derive(Debug, Default)]
pub struct SourceMap {
    files: RwLock<Vec<Arc<SourceFile>>>,
    /// Files that were read without keeping their text.
    names_only: Mutex<BTreeSet<String>>,
}

/// A file's name, text and address range.
#[derive(Debug)]
pub struct SourceFile {
    name: String,
    text: Arc<str>,
    base: u32,
    is_private: bool,
    is_data: AtomicBool,
    line_starts: OnceLock<Vec<u32>>,
}

/// A file, line and column.
#[derive(Clone, Debug)]
pub struct Location {
    /// The file that contains the location.
    pub file: Arc<SourceFile>,
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based column, in grapheme clusters (user-perceived characters).
    pub column: usize,
}

/// A half-open byte range in the address space of a [`SourceMap`].
///
/// Address 0 belongs to no file, so a span that starts there has no location.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Span {
    /// The address of the first byte.
    pub start: u32,
    /// The address just past the last byte.
    pub end: u32,
}

impl Span {
    /// The span that has no location.
    pub const NONE: Self = Self { start: 0, end: 0 };

    /// Creates the span `start..end`.
    pub const fn new(start: u32, end: u32) -> Self {
        Self { start, end }
    }

    /// Creates an empty span, for when only the start is known.
    pub const fn at(start: u32) -> Self {
        Self { start, end: start }
    }

    /// Returns whether the span has no location.
    pub const fn is_none(self) -> bool {
        self.start == 0
    }
}

impl SourceMap {
    /// Builds a map from files that already have addresses in another map.
    pub(crate) fn from_files(mut files: Vec<Arc<SourceFile>>) -> Self {
        files.retain(|file| file.base != 0);
        files.sort_by_key(|file| file.base);
        files.dedup_by_key(|file| file.base);
        Self { files: RwLock::new(files), names_only: Mutex::default() }
    }

    /// Adds a file. Messages refer to it as `name`.
    pub fn add(&self, name: impl Into<String>, text: Arc<str>) -> Arc<SourceFile> {
        self.add_file(name.into(), text, false)
    }

    /// Adds a file in which even keys may be secret. Diagnostics report locations in it but never
    /// quote it.
    pub fn add_private(&self, name: impl Into<String>, text: Arc<str>) -> Arc<SourceFile> {
        self.add_file(name.into(), text, true)
    }

    fn add_file(&self, name: String, text: Arc<str>, is_private: bool) -> Arc<SourceFile> {
        crate::Work::File.add();
        let mut files = self.files.write().unwrap_or_else(PoisonError::into_inner);
        // Skip one address, so that the end of a file differs from the start of the next.
        let next = files.last().map_or(1, |f| f.end() + 1);
        let fits = u32::try_from(text.len())
            .ok()
            .and_then(|len| next.checked_add(len))
            .is_some_and(|end| end < u32::MAX);
        let file = Arc::new(SourceFile {
            name,
            text,
            base: if fits { next } else { 0 },
            is_private,
            is_data: AtomicBool::new(is_private),
            line_starts: OnceLock::new(),
        });
        if fits {
            files.push(Arc::clone(&file));
        }
        file
    }

    /// Adds the name of a file that was read without keeping its text.
    pub fn add_name(&self, name: impl Into<String>) {
        self.names_only.lock().unwrap_or_else(PoisonError::into_inner).insert(name.into());
    }

    /// Returns the distinct names of all files read. Files with text come first, in insertion
    /// order, followed by the rest, sorted.
    pub fn names(&self) -> Vec<String> {
        let files = self.files.read().unwrap_or_else(PoisonError::into_inner);
        let names_only = self.names_only.lock().unwrap_or_else(PoisonError::into_inner);
        let mut known = HashSet::new();
        let kept = files.iter().map(|file| &file.name);
        kept.chain(&*names_only).filter(|name| known.insert(*name)).cloned().collect()
    }

    /// Returns the total length of the texts, in bytes.
    pub fn size(&self) -> usize {
        let files = self.files.read().unwrap_or_else(PoisonError::into_inner);
        files.iter().map(|file| file.text.len() + 1).sum()
    }

    /// Drops the files with an `is_old` name that nothing else holds, and returns their length. Their addresses stay taken.
    pub fn drop_unused(&self, is_old: impl Fn(&str) -> bool) -> usize {
        let mut files = self.files.write().unwrap_or_else(PoisonError::into_inner);
        // The last file tells the next address.
        let last = files.last().map(|file| file.base);
        let is_unused = |file: &mut Arc<SourceFile>| {
            Arc::strong_count(file) == 1 && Some(file.base) != last && is_old(&file.name)
        };
        files.extract_if(.., is_unused).map(|file| file.text.len()).sum()
    }

    /// Returns the file that contains an address.
    pub fn file_at(&self, address: u32) -> Option<Arc<SourceFile>> {
        let files = self.files.read().unwrap_or_else(PoisonError::into_inner);
        let at = files.partition_point(|f| f.base <= address);
        let file = files[..at].last()?;
        (address <= file.end()).then(|| Arc::clone(file))
    }

    /// Resolves an address to a file, line and column.
    pub fn locate(&self, address: u32) -> Option<Location> {
        let file = self.file_at(address)?;
        let (line, column) = file.line_column(address - file.base);
        Some(Location { file, line, column })
    }

    /// Resolves a span to its file and byte range.
    ///
    /// The range is always safe to slice with. Offsets are clamped to the file and rounded down to
    /// character boundaries, and a reversed span becomes empty.
    pub fn resolve(&self, span: Span) -> Option<(Arc<SourceFile>, Range<usize>)> {
        let file = self.file_at(span.start)?;
        let start = file.boundary(span.start - file.base);
        let end = file.boundary(span.end.saturating_sub(file.base)).max(start);
        Some((file, start..end))
    }

    /// Formats the start of a span as `file:line:column`.
    pub fn describe(&self, span: Span) -> Option<String> {
        let location = self.locate(span.start)?;
        Some(format!("{}:{}:{}", location.file.name, location.line, location.column))
    }
}

impl SourceFile {
    /// Creates a standalone file with its own address space.
    ///
    /// Report its diagnostics with [`Report::for_file`](crate::Report::for_file). To report on
    /// several files together, use [`SourceMap::add`] instead.
    pub fn new(name: impl Into<String>, text: impl Into<Arc<str>>) -> Arc<Self> {
        SourceMap::default().add(name, text.into())
    }

    /// Creates a file without addresses. Its diagnostics have no location.
    pub fn without_place(name: impl Into<String>, text: Arc<str>) -> Self {
        Self {
            name: name.into(),
            text,
            base: 0,
            is_private: false,
            is_data: AtomicBool::new(false),
            line_starts: OnceLock::new(),
        }
    }

    /// Returns a part of the file as a file of its own, whose spans point into the whole file.
    ///
    /// `text` stands for the bytes from the offset `start` on.
    #[must_use]
    pub fn part(&self, start: usize, text: &str) -> Self {
        let base = self.span(start..start).start;
        Self { base, is_private: self.is_private, ..Self::without_place(&self.name, text.into()) }
    }

    /// Returns the name used in messages.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns whether diagnostics must never quote this file.
    pub fn is_private(&self) -> bool {
        self.is_private
    }

    /// Marks the file as data, whose values may be secret.
    ///
    /// Excerpts then show only keys and expressions, and messages quote no values. Every data
    /// reader calls this before parsing, so a file passed by accident is protected too.
    pub fn hide_values(&self) {
        self.is_data.store(true, Ordering::Relaxed);
    }

    /// Undoes [`SourceFile::hide_values`] for a file that turned out to be configuration.
    pub fn show_values(&self) {
        self.is_data.store(self.is_private, Ordering::Relaxed);
    }

    /// Calls [`SourceFile::hide_values`] if the file has a data extension. Use this before reading
    /// a file as code.
    pub fn hide_values_of_data(&self) {
        if has_data_extension(&self.name) {
            self.hide_values();
        }
    }

    /// Returns whether the file's values may be secret.
    pub fn hides_values(&self) -> bool {
        self.is_data.load(Ordering::Relaxed)
    }

    /// Prepares a line for quoting in a help message. In a data file, this masks all values except
    /// short numbers.
    pub fn quotable<'t>(&self, line: &'t str) -> Cow<'t, str> {
        if self.hides_values() { DataLine::in_help(line).text.into() } else { line.into() }
    }

    /// Returns a 1-based line with its values masked, whatever the file is. A private file has none to show.
    pub fn masked_line(&self, number: usize) -> Option<String> {
        Some(DataLine::of(self.line(number).filter(|_| !self.is_private())?).text)
    }

    /// Returns the file's contents.
    pub fn text(&self) -> &Arc<str> {
        &self.text
    }

    /// Returns the text after the byte order mark, for a file that was read with it.
    pub fn content(&self) -> &str {
        without_bom(&self.text)
    }

    /// Returns the offset of the [content](Self::content) in the text.
    pub fn content_start(&self) -> usize {
        self.text.len() - self.content().len()
    }

    /// Returns the address of the first byte, or 0 if the file has no addresses.
    pub fn base(&self) -> u32 {
        self.base
    }

    fn end(&self) -> u32 {
        self.base + self.text.len() as u32
    }

    /// Converts a byte range to a span.
    pub fn span(&self, range: Range<usize>) -> Span {
        if self.base == 0 {
            return Span::NONE;
        }
        // Clamp, so that the span cannot point into the next file.
        let address = |offset: usize| self.base + offset.min(self.text.len()) as u32;
        Span::new(address(range.start), address(range.end))
    }

    /// Returns the 1-based line and column of a byte offset.
    ///
    /// The offset is clamped to the file. An offset inside a character or a `\r\n` pair maps to its
    /// start. A byte order mark takes no column.
    pub fn line_column(&self, offset: u32) -> (usize, usize) {
        let end = self.boundary(offset);
        let line = self.line_at(offset);
        let start = self.line_starts()[line - 1] as usize;
        let before = &self.text[start..end];
        let before = if start == 0 { without_bom(before) } else { before };
        let at_line_feed = self.text.as_bytes().get(end) == Some(&b'\n');
        let before = before.strip_suffix('\r').filter(|_| at_line_feed).unwrap_or(before);
        let column = if before.is_ascii() { before.len() } else { before.graphemes(true).count() };
        (line, column + 1)
    }

    /// Returns the 1-based line of a byte offset. Unlike a column, it is quick to find in a long line.
    pub fn line_at(&self, offset: u32) -> usize {
        self.line_starts().partition_point(|start| *start <= offset)
    }

    /// Rounds an offset down to a character boundary.
    fn boundary(&self, offset: u32) -> usize {
        self.text.floor_char_boundary(offset as usize)
    }

    /// Returns the number of the last line.
    pub fn line_count(&self) -> usize {
        self.line_starts().len()
    }

    /// Returns the byte offset at which a 1-based line starts.
    pub fn line_start(&self, number: usize) -> Option<usize> {
        self.line_starts().get(number.checked_sub(1)?).map(|start| *start as usize)
    }

    /// Returns a 1-based line without its line break.
    pub fn line(&self, number: usize) -> Option<&str> {
        let starts = self.line_starts();
        let start = *starts.get(number.checked_sub(1)?)? as usize;
        let Some(next) = starts.get(number) else { return Some(&self.text[start..]) };
        let line = &self.text[start..*next as usize - 1];
        Some(line.trim_suffix('\r'))
    }

    fn line_starts(&self) -> &[u32] {
        self.line_starts.get_or_init(|| {
            // A lone CR breaks a line in YAML 1.2 (section 5.4), but not in code.
            let has_cr_lines = !self.text.contains('\n') && has_data_extension(&self.name);
            let end = if has_cr_lines { b'\r' } else { b'\n' };
            let ends = self.text.bytes().enumerate().filter(|(_, b)| *b == end);
            std::iter::once(0).chain(ends.map(|(at, _)| at as u32 + 1)).collect()
        })
    }
}

/// Drops a leading byte order mark, for text that did not come from a decoder which drops it.
pub fn without_bom(text: &str) -> &str {
    text.trim_prefix('\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(text: &str) -> Arc<SourceFile> {
        SourceMap::default().add("f", text.into())
    }

    #[test]
    fn columns_count_grapheme_clusters() {
        let rows = [
            ("", 0, (1, 1)),
            ("", 9, (1, 1)),
            ("ab", 2, (1, 3)),
            ("ab\n", 2, (1, 3)),
            ("ab\n", 3, (2, 1)),
            ("a\r\nb", 1, (1, 2)),
            ("a\r\nb", 2, (1, 2)),
            ("a\r\nb", 3, (2, 1)),
            ("\tx: 1", 1, (1, 2)),
            ("é: x", 2, (1, 2)),
            ("é: x", 1, (1, 1)),
            ("e\u{301}: x", 3, (1, 2)),
            ("👩‍👩‍👧: x", 18, (1, 2)),
            ("\u{feff}a", 3, (1, 1)),
            ("\u{feff}a", 4, (1, 2)),
            ("漢字 x", 7, (1, 4)),
        ];
        for (text, offset, expected) in rows {
            assert_eq!(file(text).line_column(offset), expected, "{text:?} at {offset}");
        }
    }

    #[test]
    fn lines_exclude_line_endings() {
        let file = file("a\r\n\nlast");
        let lines: Vec<_> = (0..5).map(|n| file.line(n)).collect();
        assert_eq!(lines, [None, Some("a"), Some(""), Some("last"), None]);
        assert_eq!(file.line_count(), 3);
        assert_eq!((file.line_start(3), file.line_start(4)), (Some(4), None));
    }

    #[test]
    fn addresses_resolve_to_their_files() {
        let sources = SourceMap::default();
        let one = sources.add("one", "abc".into());
        let empty = sources.add("empty", "".into());
        let two = sources.add("two", "é".into());
        let name = |address| sources.file_at(address).map(|f| f.name().to_owned());
        assert_eq!(name(0), None);
        assert_eq!(name(one.base()).as_deref(), Some("one"));
        assert_eq!(name(one.base() + 3).as_deref(), Some("one"));
        assert_eq!(name(empty.base()).as_deref(), Some("empty"));
        assert_eq!(name(two.base() + 2).as_deref(), Some("two"));
        assert_eq!(name(two.base() + 3), None);
        assert_eq!(sources.describe(one.span(3..3)).as_deref(), Some("one:1:4"));
        assert_eq!(sources.describe(Span::NONE), None);
    }

    #[test]
    fn resolved_spans_are_safe_to_slice() {
        let sources = SourceMap::default();
        let file = sources.add("f", "aé".into());
        let other = sources.add("g", "x".into());
        let resolve = |span| sources.resolve(span).map(|(_, range)| range);
        assert_eq!(resolve(file.span(0..3)), Some(0..3));
        assert_eq!(resolve(file.span(2..99)), Some(1..3));
        assert_eq!(resolve(file.span(99..99)), Some(3..3));
        let base = file.base();
        assert_eq!(resolve(Span::new(base + 3, base)), Some(3..3));
        assert_eq!(resolve(Span::new(base, other.base() + 1)), Some(0..3));
        assert_eq!(resolve(Span::new(u32::MAX, u32::MAX)), None);
    }
}
