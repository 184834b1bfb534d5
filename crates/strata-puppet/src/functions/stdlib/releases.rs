//! Which releases of stdlib have each built-in function, for a module whose files are not there.

use super::removed::replacement;
use crate::dependencies::{self, Dependencies, Reference, Source};

/// The major and the minor version.
type Release = (u32, u32);

impl Dependencies {
    /// Returns the major and minor version of stdlib, if a release or a tag such as `v9.7.0` pins it.
    pub fn stdlib_version(&self) -> Option<(u32, u32)> {
        let (Source::Forge { release: dependencies::Release::Exact(pin), .. }
        | Source::Git { reference: Reference::Named(pin), .. }) = &self.module("stdlib")?.source
        else {
            return None;
        };
        let mut numbers = pin.trim_start_matches('v').split('.');
        Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
    }
}

/// Whether a release has a function by this exact name. Without a release, any one counts.
pub(super) fn has(release: Option<Release>, name: &str) -> bool {
    let Some(first) = first_with(name) else { return false };
    let Some(release) = release else { return true };
    let is_removed = release >= (9, 0) && replacement(name).is_some();
    release >= first && !is_removed
}

fn first_with(name: &str) -> Option<Release> {
    if let Some(short) = name.strip_prefix("stdlib::") {
        return first_with_prefix(short);
    }
    Some(match name {
        // These have had the prefix from the start.
        "end_with" | "extname" | "has_function" | "nested_values" | "sort_by" | "start_with" => {
            return None;
        }
        "dirname" => (4, 1),
        "base64"
        | "deep_merge"
        | "delete_undef_values"
        | "delete_values"
        | "difference"
        | "intersection"
        | "is_bool"
        | "pick_default"
        | "union" => (4, 2),
        "bool2str" => (4, 3),
        "assert_private" | "basename" | "fqdn_rand_string" | "type_of" | "validate_integer"
        | "validate_numeric" => (4, 6),
        "load_module_metadata" => (4, 8),
        "convert_base" | "dos2unix" | "unix2dos" => (4, 9),
        "is_a" | "seeded_rand" | "validate_ip_address" => (4, 10),
        "is_absolute_path" => (4, 11),
        "clamp" | "enclose_ipv6" | "ensure_resources" => (4, 12),
        "any2bool" | "delete_regex" | "deprecation" | "regexpescape" | "shell_escape"
        | "shell_join" | "shell_split" | "validate_legacy" => (4, 13),
        "fqdn_uuid" => (4, 15),
        "fact" => (4, 19),
        "to_json" | "to_json_pretty" | "to_yaml" => (4, 20),
        _ => (0, 0),
    })
}

fn first_with_prefix(name: &str) -> Option<Release> {
    Some(match name {
        "extname" => (5, 2),
        "end_with" | "start_with" => (6, 3),
        "ensure_packages" | "fqdn_rand_string" | "has_interface_with" | "merge" | "seeded_rand"
        | "shell_escape" | "to_json" | "to_json_pretty" | "to_yaml" | "type_of" => (9, 0),
        "nested_values" => (9, 1),
        "has_function" => (9, 3),
        "fqdn_rotate" => (9, 4),
        "sort_by" => (9, 5),
        _ => return None,
    })
}
