//! Interned names, and the formatting of instance keys.

use std::fmt::{self, Write};
use std::sync::LazyLock;

use strata_value::Key;

use crate::InstanceKey;

/// Names that every run needs, interned once.
pub(super) struct Keys {
    pub(super) count: Key,
    pub(super) each: Key,
    pub(super) facts: Key,
    pub(super) id: Key,
    pub(super) index: Key,
    pub(super) key: Key,
    pub(super) labels: Key,
    pub(super) local: Key,
    pub(super) module: Key,
    pub(super) name: Key,
    pub(super) path: Key,
    pub(super) resource: Key,
    pub(super) subscribe: Key,
    pub(super) ty: Key,
    pub(super) value: Key,
    pub(super) var: Key,
}

pub(super) static KEYS: LazyLock<Keys> = LazyLock::new(|| Keys {
    count: Key::new("count"),
    each: Key::new("each"),
    facts: Key::new("facts"),
    id: Key::new("id"),
    index: Key::new("index"),
    key: Key::new("key"),
    labels: Key::new("labels"),
    local: Key::new("local"),
    module: Key::new("module"),
    name: Key::new("name"),
    path: Key::new("path"),
    resource: Key::new("resource"),
    subscribe: Key::new("subscribe"),
    ty: Key::new("type"),
    value: Key::new("value"),
    var: Key::new("var"),
});

impl fmt::Display for InstanceKey {
    /// Writes `[0]` or `["name"]`, in reference syntax.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self {
            Self::Index(index) => return write!(f, "[{index}]"),
            Self::Name(name) => name.to_string(),
        };
        f.write_str("[\"")?;
        let mut rest = name.chars().peekable();
        while let Some(c) = rest.next() {
            match c {
                '"' | '\\' => write!(f, "\\{c}")?,
                '\n' => f.write_str("\\n")?,
                '\r' => f.write_str("\\r")?,
                '\t' => f.write_str("\\t")?,
                '$' | '%' if rest.peek() == Some(&'{') => write!(f, "{c}{c}")?,
                c if c.is_control() => write!(f, "\\u{:04x}", u32::from(c))?,
                c => f.write_char(c)?,
            }
        }
        f.write_str("\"]")
    }
}

pub(super) fn suffix(key: Option<InstanceKey>) -> String {
    key.map_or_else(String::new, |key| key.to_string())
}

#[cfg(test)]
mod tests {
    use strata_value::Key;

    use crate::InstanceKey;

    #[test]
    fn keys_are_written_as_in_references() {
        for (name, expected) in [
            ("blog", r#"["blog"]"#),
            ("a\"b\\c", r#"["a\"b\\c"]"#),
            ("${x} $y", r#"["$${x} $y"]"#),
            ("1\n2\u{1}", r#"["1\n2\u0001"]"#),
        ] {
            assert_eq!(InstanceKey::Name(Key::new(name)).to_string(), expected);
        }
        assert_eq!(InstanceKey::Index(12).to_string(), "[12]");
    }
}
