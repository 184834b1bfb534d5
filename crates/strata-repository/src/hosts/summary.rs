//! The text of a host's short facts, which is all of them that stays in memory.
//!
//! Hierarchies read short facts such as `role` and `os`, while packages, interfaces and mount points take
//! the space. So a summary has the JSON of each short fact, and only the name of a long one. Of a long
//! map with few entries, it has the short entries. With `|`, `=` and `/` for its three separators, the
//! summary of a typical host is:
//!
//! ```text
//! |role="web"|packages=|networking=*|networking/fqdn="web1"|networking/interfaces=
//! ```
//!
//! The separators are control characters, which JSON never contains, so one search finds a fact.
//!
//! Legacy facts such as `mtu_veth1a2b3c4` are short too, but there can be thousands. To bound its size, a
//! summary leaves out the facts with the longest names, and remembers the length at which it stopped.

use memchr::memmem;
use strata_codec::json::outline::{Member, Members};

/// The most that a summary takes, in bytes. The facts that do not fit are read from the file when
/// something asks for them.
const MAX_BYTES: usize = 8 << 10;
/// A fact is short up to this size. Facter's `os` is, even with indentation.
const SHORT_FACT: usize = 1 << 10;
/// An entry of a long map is short up to this size.
const SHORT_ENTRY: usize = 128;
/// Facter's `networking` has up to 20 entries.
const FEW_ENTRIES: usize = 24;
/// Facts with a longer name are always left out.
const LONGEST_NAME: usize = 64;

const BEFORE_NAME: &str = "\u{1}";
const BEFORE_VALUE: &str = "\u{2}";
const BEFORE_ENTRY: &str = "\u{3}";
/// In place of a value: the entries of this map follow.
const ENTRIES: &str = "*";

pub(super) struct Summary {
    text: Box<str>,
    /// Each fact with a shorter name is in the text.
    name_limit: usize,
}

/// What a summary knows about a fact.
pub(super) enum Known<'s> {
    /// The JSON of the whole fact.
    Fact(&'s str),
    /// The fact is a map. This is the JSON of the wanted entry, if the map has it.
    Entry(Option<&'s str>),
    /// The host lacks the fact.
    Absent,
    /// Only the file can tell.
    Nothing,
}

impl Summary {
    /// `facts` are two levels of an outline of `json`.
    pub(super) fn new(json: &str, facts: &Members<'_>) -> Self {
        // A name with an escape has several spellings, so a search could miss it. An empty summary sends each search to the file.
        if has_escaped_name(json, facts) {
            return Self { text: Box::default(), name_limit: 0 };
        }
        let name_limit = name_limit(json, facts);
        let mut text = String::with_capacity(MAX_BYTES);
        for fact in facts.clone().filter(|fact| fact.name.len() < name_limit) {
            write_fact(json, &fact, &mut |piece| text.push_str(piece));
        }
        Self { text: text.as_str().into(), name_limit }
    }

    /// Looks for a fact, or for one `entry` of it.
    pub(super) fn find(&self, name: &str, entry: Option<&str>) -> Known<'_> {
        let is_searchable = |name: &str| !name.contains(char::is_control);
        if name.len() >= self.name_limit || !is_searchable(name) {
            return Known::Nothing;
        }
        let Some((value, rest)) = value_of(&self.text, &[BEFORE_NAME, name, BEFORE_VALUE]) else {
            return Known::Absent;
        };
        match (value, entry) {
            (ENTRIES, Some(entry)) if is_searchable(entry) => {
                match value_of(rest, &[BEFORE_NAME, name, BEFORE_ENTRY, entry, BEFORE_VALUE]) {
                    Some(("", _)) => Known::Nothing,
                    found => Known::Entry(found.map(|(json, _)| json)),
                }
            }
            ("" | ENTRIES, _) => Known::Nothing,
            (json, _) => Known::Fact(json),
        }
    }

    /// Lists the facts that were not left out.
    pub(super) fn names(&self) -> Vec<&str> {
        let items = self.text.split(BEFORE_NAME).filter_map(|item| item.split_once(BEFORE_VALUE));
        items.map(|(name, _)| name).filter(|name| !name.contains(BEFORE_ENTRY)).collect()
    }
}

/// Whether the name of any member has a backslash. Backslashes are rare, so one search covers many members.
pub(super) fn has_escaped_name(json: &str, members: &Members<'_>) -> bool {
    let mut backslash = 0;
    for Member { name, .. } in members.clone() {
        if backslash < name.start {
            let Some(distance) = memchr::memchr(b'\\', &json.as_bytes()[name.start..]) else {
                return false;
            };
            backslash = name.start + distance;
        }
        if backslash < name.end {
            return true;
        }
    }
    false
}

/// Returns the shortest length of names whose facts no longer fit.
fn name_limit(json: &str, facts: &Members<'_>) -> usize {
    let mut bytes_by_name_length = [0; LONGEST_NAME];
    for fact in facts.clone() {
        if let Some(bytes) = bytes_by_name_length.get_mut(fact.name.len()) {
            write_fact(json, &fact, &mut |piece| *bytes += piece.len());
        }
    }
    let mut total = 0;
    for (length, bytes) in bytes_by_name_length.into_iter().enumerate() {
        total += bytes;
        if total > MAX_BYTES {
            return length;
        }
    }
    LONGEST_NAME
}

fn write_fact(json: &str, fact: &Member<'_>, write: &mut impl FnMut(&str)) {
    let mut write_all = |pieces: &[&str]| pieces.iter().copied().for_each(&mut *write);
    let name = &json[fact.name.clone()];
    let value = &json[fact.value.clone()];
    write_all(&[BEFORE_NAME, name, BEFORE_VALUE]);
    if value.len() <= SHORT_FACT {
        return write_all(&[value]);
    }
    let is_small_map = value.starts_with('{') && fact.members.clone().nth(FEW_ENTRIES).is_none();
    if !is_small_map || has_escaped_name(&json[..fact.value.end], &fact.members) {
        return;
    }
    write_all(&[ENTRIES]);
    for entry in fact.members.clone() {
        write_all(&[BEFORE_NAME, name, BEFORE_ENTRY, &json[entry.name], BEFORE_VALUE]);
        if entry.value.len() <= SHORT_ENTRY {
            write_all(&[&json[entry.value]]);
        }
    }
}

/// Returns the value after a heading, and the text after that. As in JSON, the last duplicate wins.
fn value_of<'t>(text: &'t str, heading: &[&str]) -> Option<(&'t str, &'t str)> {
    let heading = heading.concat();
    let start = memmem::find_iter(text.as_bytes(), &heading).last()? + heading.len();
    let rest = &text[start..];
    let end = memchr::memchr(BEFORE_NAME.as_bytes()[0], rest.as_bytes());
    Some(rest.split_at(end.unwrap_or(rest.len())))
}
