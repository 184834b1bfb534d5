//! Type names and spelling suggestions.

/// The types that data can have, in Puppet's spelling.
pub(super) const DATA_TYPES: &[&str] = &[
    "Any",
    "Array",
    "Binary",
    "Boolean",
    "Collection",
    "Data",
    "Default",
    "Enum",
    "Float",
    "Hash",
    "Init",
    "Integer",
    "Iterable",
    "NotUndef",
    "Numeric",
    "Optional",
    "Pattern",
    "Regexp",
    "RichData",
    "RichDataKey",
    "Scalar",
    "ScalarData",
    "SemVer",
    "SemVerRange",
    "Sensitive",
    "String",
    "Struct",
    "Timespan",
    "Timestamp",
    "Tuple",
    "URI",
    "Undef",
    "Variant",
];

/// Puppet types that data cannot have.
pub(super) const FOREIGN_TYPES: &[&str] = &[
    "Callable",
    "CatalogEntry",
    "Class",
    "Deferred",
    "Error",
    "Iterator",
    "Object",
    "Resource",
    "Runtime",
    "Target",
    "Type",
    "TypeAlias",
    "TypeReference",
    "TypeSet",
];

/// The resource types that come with Puppet. Any other unknown name may be an alias.
const RESOURCE_TYPES: &str =
    "Exec File Filebucket Group Node Notify Package Resources Schedule Service Stage Tidy User";

/// Whether this is a built-in resource type, with or without a title.
pub(super) fn is_resource_type(written: &str) -> bool {
    let name = written.split_once('[').map_or(written, |(name, _)| name);
    RESOURCE_TYPES.split(' ').any(|known| known.eq_ignore_ascii_case(name))
}

/// Suggests a known name for a likely typo.
pub fn nearest(name: &str) -> Option<&'static str> {
    let wanted = name.trim_start_matches("::").to_ascii_lowercase();
    // Allow more typos in longer names, up to a third of the letters.
    let limit = (wanted.len() / 3).clamp(1, 3);
    DATA_TYPES
        .iter()
        .filter(|known| known.len().abs_diff(wanted.len()) <= limit)
        .map(|known| (strsim::levenshtein(&wanted, &known.to_ascii_lowercase()), *known))
        .filter(|(distance, _)| *distance <= limit)
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, known)| known)
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn only_close_names_are_suggested() {
        assert_eq!(nearest("Interger"), Some("Integer"));
        assert_eq!(nearest("integer"), Some("Integer"));
        assert_eq!(nearest("Strng"), Some("String"));
        assert_eq!(nearest("Semver_Range"), Some("SemVerRange"));
        assert_eq!(nearest("NoSuchType"), None);
        assert_eq!(nearest("File"), None);
    }
}
