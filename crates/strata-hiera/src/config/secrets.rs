//! Decides whether messages may quote the values in a `hiera.yaml`.
//!
//! Messages mask the values of data files. A configuration is quoted in full only if it has nowhere
//! to hold a secret.

use strata_diagnostics::{is_key_material, redact_url};
use strata_value::{Entry, Kind, Value};

use super::{v3, v5};

/// Whether a document is a configuration without secrets.
///
/// A list of levels rules out a data file passed by accident. Credentials can appear in backend
/// options, in URIs, or under a misindented option that became an unknown key.
pub(crate) fn is_quotable(document: &Value) -> bool {
    let levels = document.member("hierarchy");
    levels.is_some_and(|levels| levels.as_seq().is_some()) && is_public(document, is_setting)
}

fn is_public(value: &Value, is_known: fn(&str) -> bool) -> bool {
    let is_public_entry = |entry: &Entry| match entry.key.as_str() {
        Some("options") => {
            entry.value.as_map().is_some() && is_public(&entry.value, is_public_option)
        }
        key => key.is_some_and(is_known) && is_public(&entry.value, is_known),
    };
    match value.kind() {
        Kind::String(text) => !is_key_material(text) && redact_url(text) == **text,
        Kind::List(list) => list.iter().all(|element| is_public(element, is_known)),
        Kind::Map(map) => map.iter().all(is_public_entry),
        _ => true,
    }
}

fn is_setting(key: &str) -> bool {
    [&v5::TOP[..], &v5::LEVEL, &v3::KNOWN, &["backend", "yaml", "json"]]
        .iter()
        .any(|keys| keys.contains(&key))
}

fn is_public_option(key: &str) -> bool {
    key.starts_with("pkcs7_") || key == "confine_to_keys"
}
