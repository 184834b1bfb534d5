//! Finds how a key or a scalar is written in its YAML file.
//!
//! Readers of YAML disagree on `no` and `0755`, so only the original text means the same to each of
//! them. A value has just its origin. This module parses the file again, once, and finds the scalar
//! that starts there.

use std::ops::Range;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_codec::yaml::{self, Spelling, WrittenForm};
use strata_diagnostics::{SourceFile, SourceMap};
use strata_value::{Entry, KeyName, Origin, Value, json};

use super::{Format, yaml_value};

/// The text of keys and scalars, with their quotes.
///
/// It has none for a scalar with a tag or on several lines, or from a file in another format. It
/// also has none for a value that differs from its text, such as the placeholder of a secret.
pub struct AsWritten<'s> {
    sources: &'s SourceMap,
    /// The files that were needed so far, by their first address.
    files: HashMap<u32, ParsedFile>,
}

struct ParsedFile {
    source: Arc<SourceFile>,
    /// The scalars, in the order of the file.
    scalars: Vec<(Range<usize>, Value)>,
    /// The keys without their quotes, in the order of the file.
    keys: Vec<(Range<usize>, String)>,
    /// The range of each root key, by its name.
    root_keys: HashMap<String, Range<usize>>,
}

impl<'s> AsWritten<'s> {
    /// `sources` has the files that the values come from.
    pub fn new(sources: &'s SourceMap) -> Self {
        Self { sources, files: HashMap::new() }
    }

    /// Returns the file of an origin, and the offset in it.
    fn locate(&mut self, origin: Origin) -> Option<(&ParsedFile, usize)> {
        let address = origin.address()?;
        let source = self.sources.file_at(address)?;
        let offset = (address - source.base()) as usize;
        Some((self.files.entry(source.base()).or_insert_with(|| ParsedFile::new(source)), offset))
    }
}

impl Spelling for AsWritten<'_> {
    fn of_key(&mut self, entry: &Entry) -> Option<&str> {
        if entry.key_origin == Origin::NONE {
            // A lookup answers with the value alone, so its root key is found by name.
            let (file, _) = self.locate(entry.value.origin())?;
            return file.movable_text(file.root_keys.get(entry.key.as_str()?)?);
        }
        let (file, offset) = self.locate(entry.key_origin)?;
        let (range, name) = starting_at(&file.keys, offset)?;
        let text = file.movable_text(range)?;
        let is_same = match entry.key.name() {
            KeyName::Text(key) => key == name,
            KeyName::Other(key) => yaml_value(text).as_ref() == Some(key),
        };
        is_same.then_some(text)
    }

    fn of_scalar(&mut self, value: &Value) -> Option<&str> {
        let (file, offset) = self.locate(value.origin())?;
        let (range, written) = starting_at(&file.scalars, offset)?;
        if written == value { file.movable_text(range) } else { None }
    }
}

impl ParsedFile {
    fn new(source: Arc<SourceFile>) -> Self {
        let is_yaml = Format::of(&source) == Format::Yaml;
        let nodes = if is_yaml { yaml::layout(source.text()) } else { None };
        let mut file =
            Self { source, scalars: Vec::new(), keys: Vec::new(), root_keys: HashMap::new() };
        for node in nodes.unwrap_or_default() {
            if let Some((name, range)) = node.key {
                let before_key = file.source.text().get(node.head.start..range.start);
                let has_tag = before_key.is_some_and(|text| text.contains('!'));
                if !has_tag && node.key_alias_of.is_none() {
                    if node.parent == Some(0) {
                        file.root_keys.insert(name.clone(), range.clone());
                    }
                    file.keys.push((range, name));
                }
            }
            if let (WrittenForm::Scalar(value), None) = (node.form, node.tag) {
                file.scalars.push((node.value, value));
            }
        }
        file
    }

    /// Returns the text in a range, if it means the same in any block map or list.
    fn movable_text(&self, range: &Range<usize>) -> Option<&str> {
        let text = self.source.text().get(range.clone())?;
        let is_one_line = text.chars().all(|c| c != '\n' && json::is_printable(c));
        // These are plain scalars only between brackets, or only if they are indented.
        let is_syntax = matches!(text, "" | "-" | "?")
            || text.ends_with(':')
            || text.starts_with(['|', '>'])
            || text.starts_with("--- ")
            || text.starts_with("... ");
        (is_one_line && !is_syntax).then_some(text)
    }
}

fn starting_at<T>(sorted: &[(Range<usize>, T)], offset: usize) -> Option<&(Range<usize>, T)> {
    let position = sorted.binary_search_by_key(&offset, |(range, _)| range.start).ok()?;
    Some(&sorted[position])
}
