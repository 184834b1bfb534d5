//! Finds how a key or a scalar is written in its YAML file.
//!
//! Readers of YAML disagree on `no` and `0755`, so only the original text means the same to each of
//! them. A value has just its origin. This module takes the text that starts there, and checks that it
//! means that value. So it need not parse the file again.

use std::ops::Range;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_codec::yaml::{self, Spelling, is_core_form_of};
use strata_diagnostics::{SourceFile, SourceMap};
use strata_value::{Entry, KeyName, Origin, Value, json};

use super::{Format, yaml_value};

/// No plain scalar starts with these. Spring reads `@version@` only after Maven has replaced it.
const INDICATORS: [char; 14] =
    ['|', '>', '@', '`', '%', '!', '&', '*', '#', ',', '[', ']', '{', '}'];

/// The text of keys and scalars, with their quotes.
///
/// It has none for a scalar with a tag or on several lines, or from a file in another format. It
/// also has none for a value that differs from its text, such as the placeholder of a secret.
pub struct AsWritten<'s> {
    sources: &'s SourceMap,
    /// The file of the last origin, and whether it is YAML. The next origin is mostly in the same one.
    current: Option<(Arc<SourceFile>, bool)>,
    /// For the files that were asked, by their first address: the offset of each root key.
    root_keys: HashMap<u32, HashMap<String, usize>>,
}

impl<'s> AsWritten<'s> {
    /// `sources` has the files that the values come from.
    pub fn new(sources: &'s SourceMap) -> Self {
        Self { sources, current: None, root_keys: HashMap::new() }
    }

    /// Moves to the file of an origin, and returns the offset in it.
    fn enter(&mut self, origin: Origin) -> Option<usize> {
        let address = origin.address()?;
        let offset_in = |file: &SourceFile| {
            let offset = address.checked_sub(file.base())? as usize;
            (offset < file.text().len()).then_some(offset)
        };
        if self.current.as_ref().is_none_or(|(file, _)| offset_in(file).is_none()) {
            let file = self.sources.file_at(address)?;
            let is_yaml = Format::of(&file) == Format::Yaml;
            self.current = Some((file, is_yaml));
        }
        let (file, is_yaml) = self.current.as_ref()?;
        if *is_yaml { offset_in(file) } else { None }
    }

    /// Returns the text of the current file before an offset, and after it.
    fn around(&self, offset: usize) -> Option<(&str, &str)> {
        let (file, _) = self.current.as_ref()?;
        file.text().split_at_checked(offset)
    }

    fn offset_of_root_key(&mut self, name: &str) -> Option<usize> {
        let (file, _) = self.current.as_ref()?;
        let offsets = self.root_keys.entry(file.base()).or_insert_with(|| {
            let nodes = yaml::layout(file.text()).unwrap_or_default().into_iter();
            let keys = nodes.filter(|node| node.parent == Some(0)).filter_map(|node| node.key);
            keys.map(|(name, Range { start, .. })| (name, start)).collect()
        });
        offsets.get(name).copied()
    }
}

impl Spelling for AsWritten<'_> {
    fn of_key(&mut self, entry: &Entry) -> Option<&str> {
        let offset = if entry.key_origin == Origin::NONE {
            // A lookup answers with the value alone, so its root key is found by name.
            self.enter(entry.value.origin())?;
            self.offset_of_root_key(entry.key.as_str()?)?
        } else {
            self.enter(entry.key_origin)?
        };
        let (before, rest) = self.around(offset)?;
        // A tag on an earlier line belongs to the map.
        let is_first_of_line = before.trim_end_matches(' ').ends_with('\n');
        if !is_first_of_line && has_tag_or_header(before) {
            return None;
        }
        let text = match entry.key.name() {
            _ if rest.starts_with(['"', '\'']) => quoted(rest, &entry.key.to_value())?,
            KeyName::Text(key) => {
                let after = rest.strip_prefix(key)?.trim_start_matches([' ', '\t']);
                after.starts_with([':', ',', '}']).then(|| &rest[..key.len()])?
            }
            KeyName::Other(key) => plain(rest, key)?,
        };
        is_movable(text).then_some(text)
    }

    fn of_scalar(&mut self, value: &Value) -> Option<&str> {
        let offset = self.enter(value.origin())?;
        let (before, rest) = self.around(offset)?;
        let text =
            if rest.starts_with(['"', '\'']) { quoted(rest, value)? } else { plain(rest, value)? };
        (is_movable(text) && !has_tag_or_header(before)).then_some(text)
    }
}

/// Returns the quoted scalar at the start of a text, if it ends on that line and means the value.
fn quoted<'t>(text: &'t str, value: &Value) -> Option<&'t str> {
    let bytes = text.as_bytes();
    let quote = bytes[0];
    let mut has_escape = false;
    let mut end = 1;
    loop {
        let is_escape = match *bytes.get(end)? {
            b'\n' => return None,
            b'\\' => quote == b'"',
            b'\'' if quote == b'\'' && bytes.get(end + 1) == Some(&quote) => true,
            byte if byte == quote => break,
            _ => false,
        };
        has_escape |= is_escape;
        end += if is_escape { 2 } else { 1 };
    }
    let written = &text[..=end];
    let is_same = if has_escape {
        yaml_value(written).as_ref() == Some(value)
    } else {
        value.marks().is_empty() && value.as_str() == Some(&text[1..end])
    };
    is_same.then_some(written)
}

/// Returns the plain scalar at the start of a text, if it ends on that line and means the value.
fn plain<'t>(text: &'t str, value: &Value) -> Option<&'t str> {
    let bytes = text.as_bytes();
    let is_blank = |at: usize| bytes.get(at).is_none_or(u8::is_ascii_whitespace);
    for end in 1..=bytes.len() {
        let is_last = match bytes.get(end) {
            None | Some(b'\n' | b'\r') => true,
            Some(b'#') => is_blank(end - 1),
            Some(b':') => is_blank(end + 1),
            // These end a scalar only inside brackets, so try the text up to here.
            Some(b',' | b']' | b'}') => false,
            Some(_) => continue,
        };
        if !is_last && matches!(bytes[end], b'#' | b':') {
            continue;
        }
        let written = text[..end].trim_end_matches([' ', '\t']);
        if is_core_form_of(written, value) {
            return Some(written);
        } else if is_last || written.len() >= value.as_str().map_or(0, str::len) {
            break;
        }
    }
    None
}

/// Whether the node after a text has a tag, or is a block scalar. Anchors and comments may come between.
fn has_tag_or_header(before: &str) -> bool {
    let mut rest = before;
    loop {
        let (earlier, word) = match rest.trim_end_matches([' ', '\t']) {
            "" => return false,
            text => {
                text.split_at(text.rfind([' ', '\t', '\n', '[', '{', ',']).map_or(0, |at| at + 1))
            }
        };
        if word.is_empty() && earlier.ends_with('\n') {
            rest = without_last_comment(earlier.trim_end());
        } else if word.starts_with('&') {
            rest = earlier;
        } else {
            return word.starts_with(['!', '|', '>']) && !word.ends_with(':');
        }
    }
}

fn without_last_comment(text: &str) -> &str {
    let line_start = text.rfind('\n').map_or(0, |end| end + 1);
    let line = &text[line_start..];
    let comment = if line.starts_with('#') { Some(0) } else { line.find(" #") };
    &text[..line_start + comment.unwrap_or(line.len())]
}

/// Whether the text of a scalar means the same in any block map or list.
fn is_movable(text: &str) -> bool {
    // These are plain scalars only between brackets, or only if they are indented.
    let is_syntax = matches!(text, "" | "-" | "?")
        || text.ends_with(':')
        || text.starts_with(INDICATORS)
        || text.starts_with("--- ")
        || text.starts_with("... ");
    !is_syntax && text.chars().all(|c| c != '\n' && json::is_printable(c))
}
