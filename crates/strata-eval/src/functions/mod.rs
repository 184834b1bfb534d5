//! The built-in functions.
//!
//! Each function is a [`Builtin`], which provides the data for calls, help and completion.
//!
//! Without the `hashes`, `regex` or `yaml` feature, the tables keep that feature's function names.
//! Calling one reports `hcl-function-disabled`, which `try` and `can` do not catch.

mod access;
mod aggregate;
mod argument;
mod bytes;
mod case;
mod charset;
mod choice;
#[cfg(test)]
mod collection_laws;
mod comparison;
mod conversion;
mod csv;
mod date;
#[cfg(any(test, not(all(feature = "hashes", feature = "regex", feature = "yaml"))))]
mod disabled;
mod elements;
mod encoding;
mod flatten;
mod format;
#[cfg(feature = "hashes")]
mod hash;
mod join;
mod json;
mod lookup;
mod map;
mod matching;
mod merge;
mod network;
mod number;
mod parse_int;
mod prefix;
mod range;
#[cfg(feature = "regex")]
mod regex;
mod selection;
mod sequence;
mod set;
mod set_product;
mod slice;
mod string;
mod terraform;
mod trim;
#[cfg(feature = "yaml")]
mod yaml;
mod zipmap;

use std::sync::OnceLock;

#[cfg(not(feature = "hashes"))]
use self::disabled::hash;
#[cfg(not(feature = "regex"))]
use self::disabled::regex;
#[cfg(not(feature = "yaml"))]
use self::disabled::yaml;
#[cfg(feature = "hashes")]
pub use self::hash::hash_of_bytes;
use crate::{Builtin, Functions};

/// Returns go-cty's standard library, plus HCL's `try`, `can` and `convert` extensions.
pub fn reference() -> &'static Functions {
    static TABLE: OnceLock<Functions> = OnceLock::new();
    TABLE.get_or_init(|| REFERENCE.iter().copied().flatten().collect())
}

/// Returns the [`reference()`] functions, plus Terraform's pure functions with other names.
pub fn standard() -> &'static Functions {
    static TABLE: OnceLock<Functions> = OnceLock::new();
    TABLE.get_or_init(|| REFERENCE.iter().chain(TERRAFORM).copied().flatten().collect())
}

/// Returns the [`standard`] functions, but with Terraform's versions of `coalesce`, `convert`,
/// `index`, `length`, `lookup` and `replace`.
pub fn terraform() -> &'static Functions {
    static TABLE: OnceLock<Functions> = OnceLock::new();
    TABLE.get_or_init(|| {
        // Later entries override earlier ones.
        let tables = REFERENCE.iter().chain(TERRAFORM).chain([&terraform::TABLE]);
        tables.copied().flatten().collect()
    })
}

const REFERENCE: &[&[Builtin]] = &[
    access::TABLE,
    bytes::TABLE,
    case::TABLE,
    choice::TABLE,
    comparison::TABLE,
    conversion::TABLE,
    csv::TABLE,
    date::TABLE,
    flatten::TABLE,
    format::TABLE,
    join::TABLE,
    json::TABLE,
    lookup::TABLE,
    map::TABLE,
    merge::TABLE,
    number::TABLE,
    parse_int::TABLE,
    range::TABLE,
    regex::TABLE,
    selection::TABLE,
    sequence::TABLE,
    set::TABLE,
    set_product::TABLE,
    slice::TABLE,
    choice::REFERENCE,
    string::TABLE,
    trim::TABLE,
    zipmap::TABLE,
];

/// The functions that Terraform adds.
const TERRAFORM: &[&[Builtin]] = &[
    aggregate::TERRAFORM,
    date::TERRAFORM,
    encoding::TERRAFORM,
    hash::TERRAFORM,
    matching::TERRAFORM,
    network::TERRAFORM,
    trim::TERRAFORM,
    string::TERRAFORM,
    conversion::TERRAFORM,
    choice::TERRAFORM,
    yaml::TERRAFORM,
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn functions_are_documented_and_uniquely_named() {
        let mut rows: Vec<&Builtin> =
            REFERENCE.iter().chain(TERRAFORM).copied().flatten().collect();
        let mut names: Vec<&str> = rows.iter().map(|row| row.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), rows.len());
        assert!(terraform::TABLE.iter().all(|row| names.contains(&row.name)));
        rows.extend(terraform::TABLE);
        for row in rows {
            let parameters = row.parameters.iter().chain(&row.variadic);
            let described = parameters.map(|p| (p.name, p.description));
            for (name, text) in std::iter::once((row.name, row.description)).chain(described) {
                assert!(!name.is_empty() && text.ends_with('.'), "{} {name}: {text}", row.name);
            }
        }
    }
}
