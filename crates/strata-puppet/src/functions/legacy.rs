//! The arguments of functions that are written for Puppet 3, which had fewer kinds of value.

use std::convert::Infallible;
use std::sync::LazyLock;

use hashbrown::HashSet;
use strata_value::Value;

use crate::value::text::Text;
use crate::value::{View, is_undef, reference, view};

const NAMES: &str = "any2array any2bool base64 basename bool2num bool2str clamp concat convert_base count \
    create_resources deep_merge delete delete_at delete_regex delete_undef_values \
    delete_values difference dirname dos2unix enclose_ipv6 fqdn_uuid grep intersection \
    is_string join_keys_to_values load_module_metadata member num2bool parsejson parseyaml \
    pick pick_default prefix range regexpescape reject reverse shell_join shell_split squeeze \
    str2bool suffix swapcase to_bytes union unix2dos uriescape values_at zip";

pub(super) fn is_legacy(name: &str) -> bool {
    static SET: LazyLock<HashSet<&str>> = LazyLock::new(|| NAMES.split(' ').collect());
    SET.contains(name)
}

/// Undef becomes an empty string, unless it is inside a collection. A regular expression becomes its text.
pub(super) fn argument(value: &Value) -> Value {
    if is_undef(value) {
        return Value::string("").at(value.origin());
    }
    if !value.contains_capsule() {
        return value.clone();
    }
    let Ok(converted) = value.replace_leaves::<Infallible>(&mut |_, leaf| {
        Ok(match view(leaf) {
            View::Regexp(_) => Some(Text::of(leaf).into_value().at(leaf.origin())),
            View::Reference(_) => Some(reference::as_passed(leaf)),
            _ => None,
        })
    });
    converted
}
