//! Names the members of a list.
//!
//! In `[{name: web}, {role: db}]`, the first member has the *name* `web`, and the second the *label* `db`.
//! Both tell people which member a map is. Only a name also says that two maps stand for the same thing.

use hashbrown::HashMap;

use crate::{Entry, Key, Value};

/// The keys whose value is the name of a map, the most usual first.
const NAME_KEYS: [&str; 7] = ["name", "Name", "id", "sid", "Sid", "title", "key"];

/// The keys whose value is a label.
const LABEL_KEYS: [&str; 5] = ["role", "type", "path", "host", "domain"];

/// The most bytes in a name or a label. A longer string is something else, such as an SSH `key`.
const MAX_LENGTH: usize = 60;

/// The positions of the members of one list, by their names and their labels.
pub struct MemberNames<'v> {
    list: &'v [Value],
    by_name: HashMap<&'v str, Vec<usize>>,
    by_label: HashMap<&'v str, Vec<usize>>,
}

impl<'v> MemberNames<'v> {
    /// Reads each member once.
    pub fn of(list: &'v [Value]) -> Self {
        let mut names = Self { list, by_name: HashMap::new(), by_label: HashMap::new() };
        for (position, member) in list.iter().enumerate() {
            if let Some(name) = name_of(member) {
                names.by_name.entry(text_of(name)).or_default().push(position);
            }
            for label in labels_of(member) {
                let positions = names.by_label.entry(text_of(label)).or_default();
                if positions.last() != Some(&position) {
                    positions.push(position);
                }
            }
        }
        names
    }

    /// Lists the members that have a name, or else those that have it as a label.
    pub fn positions(&self, name: &str) -> &[usize] {
        let found = self.by_name.get(name).or_else(|| self.by_label.get(name));
        found.map_or(&[], Vec::as_slice)
    }

    /// Lists the entries whose value selects this member and no other: its name, and then its labels.
    pub fn selecting(&self, position: usize) -> impl Iterator<Item = &'v Entry> {
        let member = &self.list[position];
        let entries = name_of(member).into_iter().chain(labels_of(member));
        entries.filter(move |entry| self.positions(text_of(entry)) == [position])
    }
}

/// Returns the entry with the name of a member, if it is a map with a short string under a key such as `name` or `id`.
pub fn name_of(member: &Value) -> Option<&Entry> {
    let map = member.as_map()?;
    let entry = NAME_KEYS.iter().find_map(|key| map.entry(Key::known(key)?))?;
    is_short_string(entry).then_some(entry)
}

/// Whether a member has this string under a key such as `role` or `path`.
pub fn has_label(member: &Value, text: &str) -> bool {
    labels_of(member).any(|label| text_of(label) == text)
}

fn labels_of(member: &Value) -> impl Iterator<Item = &Entry> {
    let is_label = |entry: &&Entry| {
        entry.key.as_str().is_some_and(|key| LABEL_KEYS.contains(&key)) && is_short_string(entry)
    };
    member.as_map().into_iter().flatten().filter(is_label)
}

fn is_short_string(entry: &Entry) -> bool {
    (1..=MAX_LENGTH).contains(&text_of(entry).len())
}

fn text_of(entry: &Entry) -> &str {
    entry.value.as_str().unwrap_or_default()
}
