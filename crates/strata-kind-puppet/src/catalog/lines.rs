//! Explains a rendered file line by line: which line of a template wrote each, and which keys and facts went into it.
//!
//! A line consists of *pieces*, such as the fixed text of a template and the result of a tag. Each has its origins.

use std::sync::OnceLock;

use hashbrown::{HashMap, HashSet};
use strata_puppet::catalog::{Cause, Line};
use strata_value::{Key, Origin, Value};

use super::{Content, HostCatalog, Reason};
use strata_site::model::{ExplainedLine, Location};

/// How many lines of comments a template may have inside one text, before the search for the next line gives up.
const MAX_SKIPPED_LINES: usize = 50;

pub(crate) fn has_lines(value: &Value) -> bool {
    let has_break =
        |value: &Value| value.as_str().is_some_and(|text| text.trim_end().contains('\n'));
    if value.marks().is_empty() { has_break(value) } else { has_break(&value.unmark().0) }
}

/// Finds the key for a location in the data. An element that code moves to another collection keeps only its location.
#[derive(Default)]
pub(super) struct WrittenKeys {
    found: Vec<(Key, Value)>,
    by_origin: OnceLock<HashMap<Origin, Key>>,
}

impl WrittenKeys {
    pub(super) const fn new(found: Vec<(Key, Value)>) -> Self {
        Self { found, by_origin: OnceLock::new() }
    }

    /// Turns a bare location into a [`Cause::Data`], if it is in the value of a key that was looked up.
    fn with_key(&self, cause: Cause) -> Cause {
        let Cause::Code(origin) = cause else { return cause };
        let keys = self.by_origin.get_or_init(|| {
            let mut keys = HashMap::new();
            for (key, value) in &self.found {
                value.visit(&mut |_, part| {
                    let names = part.as_map().into_iter().flatten().map(|entry| entry.key_origin);
                    keys.extend(names.chain([part.origin()]).map(|origin| (origin, *key)));
                });
            }
            keys
        });
        keys.get(&origin).map_or(cause, |key| Cause::Data(*key, origin))
    }
}

impl HostCatalog {
    /// Returns the lines of a string that shows several.
    pub fn lines_of(&self, value: &Value) -> Option<Content> {
        if !has_lines(value) {
            return None;
        }
        self.catalog.content(value).filter(|content| content.lines.len() > 1)
    }

    /// Adds the origins to each line. The catalog must be [explained](crate::Fleet::explained_catalog).
    pub fn explain_lines(&self, content: &Content) -> Vec<ExplainedLine> {
        let mut all: Vec<ExplainedLine> = Vec::with_capacity(content.lines.len());
        for line in &content.lines {
            let previous = all.last().and_then(|earlier| earlier.location.as_ref());
            let (location, is_verbatim) = self.writer_of(line, previous).unzip();
            all.push(ExplainedLine {
                text: line.shown.clone(),
                location,
                is_verbatim: is_verbatim == Some(true),
                reasons: self.inputs_of(line),
            });
        }
        all
    }

    /// Lists the keys, the defaults and the facts that a line depends on.
    fn inputs_of(&self, line: &Line) -> Vec<Reason> {
        // The last piece is usually the line break, which has only the conditions that all pieces share. So list its origins last.
        let (others, last) = line.origins.split_at(line.last_piece);
        let own = others.iter().filter(|origin| !last.contains(origin));
        let mut seen = HashSet::new();
        let mut reasons = Vec::new();
        for cause in own.chain(last).flat_map(|origin| self.catalog.causes(*origin)) {
            let cause = self.written_keys.with_key(cause);
            if !matches!(cause, Cause::Code(_)) && seen.insert(cause) {
                reasons.extend(self.reason(cause));
            }
        }
        reasons.dedup();
        reasons
    }

    /// Finds the place that writes the end of a line, and whether the line is verbatim there.
    ///
    /// A piece of several lines has only the place of its start, so the search goes on from the previous line.
    fn writer_of(&self, line: &Line, previous: Option<&Location>) -> Option<(Location, bool)> {
        if let Some((path, line)) = line.copied_from {
            return Some((Location { file: path.to_string(), line }, true));
        }
        let in_code = |origin: &Origin| {
            let cause = self.written_keys.with_key(*self.catalog.causes(*origin).first()?);
            if let Cause::Code(place) = cause { place.address() } else { None }
        };
        let address = line.origins[line.last_piece..].iter().find_map(in_code)?;
        let file = self.sources.file_at(address)?;
        let mut location = Location::at(address, &self.sources)?;
        let mut first = location.line;
        if line.continues
            && let Some(previous) = previous
            && previous.file == location.file
        {
            location.line = previous.line;
            first = previous.line + 1;
        }
        // A line of one piece may be fixed text of the template, so search the next lines of the template for it.
        if line.last_piece == 0 {
            for number in first..first + MAX_SKIPPED_LINES {
                if file.line(number).is_some_and(|written| written.trim() == line.shown.trim()) {
                    return Some((Location { line: number, ..location }, true));
                }
            }
        }
        Some((location, false))
    }
}
