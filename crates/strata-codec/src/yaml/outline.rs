//! The layout of a file as written, for tools that edit it.

use std::ops::Range;

use granit_parser::{Event, Parser, StructureStyle};
use hashbrown::HashMap;
use strata_value::Key;

use super::loose::LooseInput;
use super::scalar::ScalarError;
use super::{Flavor, events, psych};
use crate::Limits;

/// The byte ranges of entries, scalars and comments, each in source order.
///
/// Unlike a value, it has both of two duplicate keys, and does not expand aliases or `<<`.
#[derive(Debug, Default)]
pub struct Outline {
    /// The map entries of the first document, at every depth.
    pub entries: Vec<WrittenEntry>,
    /// The keys and values of the first document that have neither quotes nor a tag.
    pub plain: Vec<Range<usize>>,
    /// The comments of all documents.
    pub comments: Vec<Range<usize>>,
    /// The end of the first document's data, or `None` if a syntax error comes before it.
    pub end: Option<usize>,
}

/// A key with its value.
#[derive(Debug)]
pub struct WrittenEntry {
    /// The key as Puppet reads it, or `None` if it is an alias, a collection or invalid.
    pub name: Option<Key>,
    /// The key, including its quotes.
    pub key: Range<usize>,
    /// The end of the value. If that is omitted, the end of its tag or anchor, or else of the key.
    pub end: usize,
    /// Whether the map is written in brackets.
    pub is_flow: bool,
    /// Whether an alias outside the entry refers to an anchor inside it.
    pub is_shared: bool,
    /// The position of the enclosing entry in [`Outline::entries`].
    pub parent: Option<usize>,
    /// The position of the previous entry of the same map.
    pub previous: Option<usize>,
}

impl Outline {
    /// Reads YAML as [`Flavor::Psych`] does, up to the first syntax error.
    pub fn new(text: &str) -> Self {
        let options = events::options(Flavor::Psych, &Limits::default());
        let mut parser = Parser::with_options(LooseInput::new(text), options);
        let mut reader = Reader { text, ..Reader::default() };
        while let Some(Ok((event, span))) = parser.next_event() {
            reader.event(&event, span.byte_range().unwrap_or_default());
        }
        while reader.current.is_some() {
            reader.end_entry();
        }
        reader.outline.comments.sort_unstable_by_key(|comment| comment.start);
        reader.outline
    }

    /// Lists the entries that contain an offset, innermost first.
    pub fn around(&self, at: usize) -> impl Iterator<Item = &WrittenEntry> {
        let before = &self.entries[..self.entries.partition_point(|entry| entry.key.start <= at)];
        std::iter::successors(before.last(), |entry| self.entries.get(entry.parent?))
            .filter(move |entry| at <= entry.end)
    }

    /// Returns the top-level key whose entry contains an offset.
    pub fn root(&self, at: usize) -> Option<Key> {
        self.around(at).last()?.name
    }

    /// Returns the member of [`Self::plain`] that starts at an offset.
    pub fn plain_at(&self, at: usize) -> Option<Range<usize>> {
        let found = self.plain.binary_search_by_key(&at, |range| range.start).ok()?;
        Some(self.plain[found].clone())
    }

    /// Lists the unquoted dates and times in `text`, from which the outline was made.
    pub fn dates(&self, text: &str) -> impl Iterator<Item = Range<usize>> {
        let is_date = |text| psych::scalar(text) == Err(ScalarError::Date);
        self.plain.iter().filter(move |at| text.get(at.start..at.end).is_some_and(is_date)).cloned()
    }
}

#[derive(Default)]
struct Reader<'t> {
    text: &'t str,
    outline: Outline,
    open: Vec<Collection>,
    /// The innermost entry that has not ended.
    current: Option<usize>,
    /// For each anchor, the entry that defines it.
    anchors: HashMap<usize, usize>,
    /// The end of the last scalar, alias or bracket.
    end: usize,
}

#[derive(Default)]
struct Collection {
    is_map: bool,
    is_flow: bool,
    has_key: bool,
    last: Option<usize>,
}

/// The end of an entry that is still being read.
const OPEN: usize = usize::MAX;

impl Reader<'_> {
    fn event(&mut self, event: &Event<'_>, at: Range<usize>) {
        match event {
            Event::Comment { .. } => self.outline.comments.push(at),
            _ if self.outline.end.is_some() => {}
            Event::DocumentEnd { .. } | Event::StreamEnd { .. } => {
                self.outline.end = Some(self.end);
            }
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => {
                let is_plain = style.is_plain() && tag.is_none() && !at.is_empty();
                self.outline.plain.extend(is_plain.then(|| at.clone()));
                self.begin_node(&at, *anchor, || name(text, is_plain));
                if at.is_empty() && (tag.is_some() || *anchor != 0) {
                    // The parser puts an omitted value at the end of its tag or anchor.
                    self.end = at.end;
                }
                self.end_node(self.lone_dash(&at).unwrap_or(at));
            }
            Event::Alias { anchor_id: anchor, .. } => {
                self.share(*anchor);
                self.begin_node(&at, 0, || None);
                self.end_node(at);
            }
            Event::SequenceStart { style, anchor_id: anchor, .. }
            | Event::MappingStart { style, anchor_id: anchor, .. } => {
                self.begin_node(&at, *anchor, || None);
                self.open.push(Collection {
                    is_map: matches!(event, Event::MappingStart { .. }),
                    is_flow: *style != StructureStyle::Block,
                    ..Collection::default()
                });
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                let has_bracket =
                    self.open.pop().is_some_and(|open| open.is_flow) && !at.is_empty();
                self.end_node(at.start..at.start + usize::from(has_bracket));
            }
            _ => {}
        }
    }

    fn begin_node(&mut self, at: &Range<usize>, anchor: usize, name: impl Fn() -> Option<Key>) {
        if let Some(map) = self.open.last_mut().filter(|open| open.is_map && !open.has_key) {
            let position = self.outline.entries.len();
            self.end = at.end;
            self.outline.entries.push(WrittenEntry {
                name: name(),
                key: at.clone(),
                end: OPEN,
                is_flow: map.is_flow,
                is_shared: false,
                parent: self.current.replace(position),
                previous: map.last.replace(position),
            });
        }
        self.anchors.extend(self.current.filter(|_| anchor != 0).map(|entry| (anchor, entry)));
    }

    fn end_node(&mut self, at: Range<usize>) {
        // The range of a block scalar includes the blank lines after it.
        let written = self.text.get(at.clone()).unwrap_or_default().trim_ascii_end();
        if !written.is_empty() {
            self.end = self.end.max(at.start + written.len());
        }
        if let Some(map) = self.open.last_mut().filter(|open| open.is_map) {
            map.has_key = !map.has_key;
            if !map.has_key {
                self.end_entry();
            }
        }
    }

    /// Finds the `-` of a list element that has no value.
    fn lone_dash(&self, value: &Range<usize>) -> Option<Range<usize>> {
        self.open.last().filter(|open| value.is_empty() && !open.is_map)?;
        events::indicator_after(self.text, self.end..value.start, b"-").map(|at| at..at + 1)
    }

    fn end_entry(&mut self) {
        if let Some(entry) = self.current.map(|at| &mut self.outline.entries[at]) {
            entry.end = self.end;
            self.current = entry.parent;
        }
    }

    fn share(&mut self, anchor: usize) {
        let mut next = self.anchors.get(&anchor).copied();
        while let Some(entry) =
            next.map(|at| &mut self.outline.entries[at]).filter(|entry| entry.end != OPEN)
        {
            entry.is_shared = true;
            next = entry.parent;
        }
    }
}

fn name(text: &str, is_plain: bool) -> Option<Key> {
    Some(if is_plain { psych::scalar(text).ok()?.into_key(Flavor::Psych) } else { Key::new(text) })
}
