//! Divides a value into the parts that have a path of their own, such as `db.port` or `users[name=ann]`.
//!
//! The entries of a map are parts, and so are the members of a list of maps. Any other list is one value.

use strata_value::written_path::{MemberNames, append_key, append_member};
use strata_value::{Key, Value};

/// The step from a map or a list to one of its parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PartName<'v> {
    /// An entry of a map.
    Key(Key),
    /// A member that has this name under this key.
    Member(Key, &'v str),
    /// A member without a name.
    Position(usize),
}

impl PartName<'_> {
    /// Returns the path of the part, given that of the value around it.
    pub fn after(self, outer: &str) -> String {
        let mut path = outer.to_owned();
        match self {
            Self::Key(key) => append_key(&mut path, key),
            Self::Member(key, name) => append_member(&mut path, key, name),
            Self::Position(position) => path = format!("{outer}.{position}"),
        }
        path
    }
}

/// Lists the parts of a value. A scalar, a secret and a list that has other members than maps have none.
pub fn parts_of(value: &Value) -> Vec<(PartName<'_>, &Value)> {
    if let Some(map) = value.as_map() {
        return map.iter().map(|entry| (PartName::Key(entry.key), &entry.value)).collect();
    }
    match value.as_seq() {
        Some(list) if is_list_of_maps(list) => members_of(list),
        _ => Vec::new(),
    }
}

pub(crate) fn is_list_of_maps(list: &[Value]) -> bool {
    list.iter().all(|member| member.as_map().is_some())
}

/// Lists all members of a list, by their names where they have one.
pub(crate) fn members_of(list: &[Value]) -> Vec<(PartName<'_>, &Value)> {
    let names = MemberNames::of(list);
    let mut members = Vec::new();
    for (position, member) in list.iter().enumerate() {
        let name = match names.selecting(position).next() {
            Some(entry) => PartName::Member(entry.key, entry.value.as_str().unwrap_or_default()),
            None => PartName::Position(position),
        };
        members.push((name, member));
    }
    members
}
