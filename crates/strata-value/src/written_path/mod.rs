//! Paths as people read and type them, such as `apps[web].labels.'k8s.io/role'`.
//!
//! A [`Path`] has the keys and positions of one value. A [`WrittenPath`] may name a member of a list
//! instead, so it leads to the same thing in values whose lists differ.

mod members;
mod parse;
mod write;

use std::fmt;

use crate::{Key, Map, Marks, Path, Step, Value};
pub use members::{MemberNames, has_label, name_of};
pub use write::{append_key, append_member};

/// A parsed path, which displays as it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenPath {
    text: String,
    steps: Vec<WrittenStep>,
    /// For each step, the offset in `text` of its end.
    ends: Vec<usize>,
}

/// One step of a [`WrittenPath`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WrittenStep {
    /// `port` or `0`: a key, or a position in a list.
    Word(String),
    /// `'a.b'` or `"a.b"`: a key.
    Quoted(String),
    /// `["7.4"]`: a key with this text, which need not be a string.
    Bracketed(String),
    /// `[0]`: a position in a list.
    Index(usize),
    /// `[web]`: the member with this [name](name_of), or else with this [label](has_label).
    Member(String),
    /// `[meta.name=web]`: the member that has this text under these keys.
    Having(Vec<String>, String),
    /// `[*]` or `[]`: all members.
    Each,
    /// `[+]`: a new last member.
    Append,
}

/// The reason why a text is not a path, or why a path does not lead to one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PathError(&'static str);

impl PathError {
    /// The reason, in lower case.
    pub const fn message(self) -> &'static str {
        self.0
    }
}

impl fmt::Display for PathError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl std::error::Error for PathError {}

impl fmt::Display for WrittenPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl WrittenPath {
    /// Parses a path that leads to at most one value. A last `[]` stands for the list itself.
    pub fn to_one_value(text: &str) -> Result<Self, PathError> {
        let mut path: Self = text.parse()?;
        if path.steps.last() == Some(&WrittenStep::Each) {
            path.steps.pop();
            path.ends.pop();
        }
        if path.steps.first().and_then(WrittenStep::key).is_none() {
            return Err(PathError("it must start with a key"));
        }
        if path.steps.contains(&WrittenStep::Each) || path.steps.contains(&WrittenStep::Append) {
            return Err(PathError("only `edit` and `query` take `[*]` and `[+]`"));
        }
        Ok(path)
    }

    /// The path as it was written.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// The steps, outermost first. There is at least one.
    pub fn steps(&self) -> &[WrittenStep] {
        &self.steps
    }

    /// Returns the steps after a root key, if the path starts with it.
    ///
    /// The dots of the key need no quotes, as in Terraform's `local.tags`.
    pub fn below(&self, root: &str) -> Option<&[WrittenStep]> {
        if self.steps[0].key() == Some(root) {
            return Some(&self.steps[1..]);
        }
        let last = self.ends.iter().position(|end| self.text[..*end] == *root)?;
        Some(&self.steps[last + 1..])
    }
}

/// Follows steps into a value, and returns the keys and positions on the way with the part that they lead to.
///
/// A part of a marked value keeps those marks. It is an error if several members fit a step.
pub fn follow(steps: &[WrittenStep], value: &Value) -> Result<Option<(Path, Value)>, PathError> {
    let mut path = Path::ROOT;
    let mut marks = Marks::NONE;
    let mut part = value.clone();
    for written in steps {
        marks |= part.marks();
        let outer = part.reveal(part.marks());
        // In `apps.3[web]`, the name only confirms which member that is.
        if outer.as_map().is_some() && written.describes(&outer) {
            continue;
        }
        let Some(step) = written.step_in(&outer)? else { return Ok(None) };
        let Some(inner) = outer.step(step) else { return Ok(None) };
        part = inner.clone();
        path.push(step);
    }
    Ok(Some((path, part.marked(marks))))
}

impl WrittenStep {
    /// The text of the key, unless the step is only for lists.
    pub fn key(&self) -> Option<&str> {
        match self {
            Self::Word(key) | Self::Quoted(key) | Self::Bracketed(key) => Some(key),
            _ => None,
        }
    }

    /// Finds the key or the position that the step stands for in a value.
    fn step_in(&self, value: &Value) -> Result<Option<Step>, PathError> {
        if let Some(map) = value.as_map() {
            return Ok(self.key().and_then(|text| key_with_text(map, text)).map(Step::Key));
        }
        let Some(list) = value.as_seq() else { return Ok(None) };
        let positions = match self {
            Self::Word(digits) => return Ok(digits.parse().ok().map(Step::Index)),
            Self::Index(position) => return Ok(Some(Step::Index(*position))),
            Self::Member(name) => MemberNames::of(list).positions(name).to_vec(),
            _ => (0..list.len()).filter(|position| self.describes(&list[*position])).collect(),
        };
        match positions[..] {
            [] => Ok(None),
            [only] => Ok(Some(Step::Index(only))),
            _ => Err(PathError("several members of the list fit")),
        }
    }

    /// Whether a member has the name, the label or the entry that the step asks for.
    fn describes(&self, member: &Value) -> bool {
        match self {
            Self::Member(text) => {
                name_of(member).is_some_and(|name| name.value.as_str() == Some(text))
                    || has_label(member, text)
            }
            Self::Having(keys, text) => has_text_under(member, keys, text),
            _ => false,
        }
    }
}

/// Finds a string key, or else another one that reads the same, such as `443` or `true`.
fn key_with_text(map: &Map, text: &str) -> Option<Key> {
    let string = Key::known(text).filter(|key| map.get(*key).is_some());
    let mut others = map.iter().map(|entry| entry.key).filter(|key| !key.is_text());
    string.or_else(|| others.find(|key| key.to_string() == text))
}

fn has_text_under(mut value: &Value, keys: &[String], text: &str) -> bool {
    for name in keys {
        let inner = value.as_map().and_then(|map| map.get(key_with_text(map, name)?));
        let Some(inner) = inner else { return false };
        value = inner;
    }
    match (value.as_str(), value.as_bool()) {
        (Some(string), _) => string == text,
        (_, Some(switch)) => switch.to_string() == text,
        _ => value.number_text().is_some_and(|number| number == text),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::json;

    fn value_at(text: &str, value: &Value) -> Option<Value> {
        let path = WrittenPath::to_one_value(text).unwrap();
        follow(path.steps(), value).unwrap().map(|(_, part)| part)
    }

    #[test]
    fn a_member_has_several_spellings() {
        let value =
            json::parse(r#"{"apps": [{"name": "db"}, {"name": "web", "port": 80}]}"#).unwrap();
        for text in ["apps[web].port", "apps[port=80].port", "apps[1].port", "apps.1[web].'port'"] {
            assert_eq!(value_at(text, &value), Some(Value::int(80)), "{text}");
        }
        assert_eq!(value_at("apps.0[web]", &value), None);
    }

    #[test]
    fn a_part_of_a_secret_is_one() {
        let secret = json::parse(r#"{"a": 1}"#).unwrap().marked(Marks::SENSITIVE);
        assert_eq!(value_at("a", &secret), Some(Value::int(1).marked(Marks::SENSITIVE)));
    }

    proptest! {
        #[test]
        fn a_written_path_leads_back(key in "[a1.'\"\\\\\\[\\]*=+ \n\u{1b}é]{0,5}", name in "[a1.'\"\\\\\\[\\]*=+ \né]{1,5}") {
            let member = Value::map(Map::from_iter([(Key::new("name"), Value::string(&name))]));
            let list = Value::list(vec![Value::NULL, member.clone()]);
            let value = Value::map(Map::from_iter([(Key::new(&key), list)]));
            let mut text = String::new();
            append_key(&mut text, Key::new(&key));
            append_member(&mut text, Key::new("name"), &name);
            prop_assert_eq!(value_at(&text, &value), Some(member), "{}", text);
        }
    }
}
