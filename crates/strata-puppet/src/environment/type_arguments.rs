//! How many arguments Puppet's own types take, by its `AccessOperator`.

use crate::Language;
use crate::tree::Kind;

/// Describes the first type with too few or too many arguments in a text such as `Array[Hash[String]]`.
pub(super) fn wrong_count(text: &str) -> Option<String> {
    let root = crate::parse(text, Language::Manifest).ok()?;
    for access in root.descendants().filter(|it| it.kind == Kind::Access) {
        let Some(name) = access.type_name() else { continue };
        let (counts, wanted) = match name {
            "Boolean" | "Iterable" | "Iterator" | "NotUndef" | "Optional" | "Regexp"
            | "Sensitive" | "Struct" | "Type" => (1..=1, "1 argument"),
            "Collection" | "Float" | "Integer" | "String" | "Timespan" | "Timestamp" => {
                (1..=2, "1 or 2 arguments")
            }
            "Array" => (1..=3, "1 to 3 arguments"),
            "Hash" => (2..=4, "2 to 4 arguments"),
            _ => continue,
        };
        let arguments = &access.children[1..];
        // Puppet flattens the arguments first.
        if !counts.contains(&arguments.len()) && arguments.iter().all(|it| it.kind != Kind::List) {
            return Some(format!("`{name}` takes {wanted}, not {}", arguments.len()));
        }
    }
    None
}
