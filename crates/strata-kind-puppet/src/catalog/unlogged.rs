//! The attributes that Puppet keeps out of its logs, although they are not `Sensitive`. Strata hides them too.
//!
//! They are passwords, such as that of a `user`, and the content of files with `show_diff => false`.

use std::sync::LazyLock;

use strata_value::{Key, Value};

use super::{Catalog, Resource, forms};
use strata_site::secrets::places::{CONTENTS, PASSWORDS};

/// The types that build a file from fragments. The defined types count too, because their module may be missing.
const ASSEMBLERS: [&str; 3] = ["Concat", "Concat_file", "Datacat"];
const FRAGMENTS: [&str; 3] = ["Concat::Fragment", "Concat_fragment", "Datacat_fragment"];

/// Tells which attributes of one catalog's resources Puppet keeps out of its logs.
pub(crate) struct Unlogged<'c> {
    /// The files that are built from fragments, and show no diff.
    assemblers: Vec<&'c Resource>,
}

impl<'c> Unlogged<'c> {
    pub(crate) fn new(catalog: &'c Catalog) -> Self {
        let is_wanted =
            |resource: &&Resource| ASSEMBLERS.contains(&resource.ty) && shows_no_diff(resource);
        Self { assemblers: catalog.resources.iter().filter(is_wanted).collect() }
    }

    /// Whether the content that a resource writes is hidden, whether it is in an attribute or in a `source` file.
    pub(crate) fn hides_content(&self, resource: &Resource) -> bool {
        shows_no_diff(resource) || self.assemblers.iter().any(|file| may_be_part_of(resource, file))
    }

    /// Lists the hidden values of a resource.
    pub(super) fn values<'r>(&self, resource: &'r Resource) -> Vec<&'r Value> {
        let mut values = Vec::new();
        for (ty, name) in PASSWORDS {
            if resource.ty == ty {
                values.extend(resource.parameter(name).filter(|value| !locks_account(value)));
            }
        }
        if self.hides_content(resource) {
            let entries = resource.parameters.iter();
            let contents = entries.filter(|entry| entry.key.as_str().is_some_and(is_content));
            values.extend(contents.map(|entry| &entry.value));
        }
        values
    }
}

pub(crate) fn is_content(attribute: &str) -> bool {
    CONTENTS.contains(&attribute) || attribute.ends_with("_content")
}

/// Whether `show_diff` is off. An opaque value may be that too, and `md5` makes `ini_setting` log only a digest.
fn shows_no_diff(resource: &Resource) -> bool {
    static SHOW_DIFF: LazyLock<Key> = LazyLock::new(|| Key::new("show_diff"));
    const TYPES: [&str; 4] = ["File", "Ini_setting", "Ini_subsetting", "Augeas"];
    let Some(value) = resource.parameters.get(*SHOW_DIFF) else {
        return resource.other_parameters.is_some()
            && (TYPES.contains(&resource.ty) || ASSEMBLERS.contains(&resource.ty));
    };
    let plain = value.unmark().0;
    let text = plain.as_str().unwrap_or_default();
    forms::is_opaque(value)
        || plain.as_bool() == Some(false)
        || ["false", "no", "md5"].iter().any(|off| text.eq_ignore_ascii_case(off))
}

/// Whether a fragment may belong to a file. See `fragments` in `lib/puppet/type/concat_file.rb` of puppetlabs-concat.
fn may_be_part_of(fragment: &Resource, file: &Resource) -> bool {
    if !FRAGMENTS.contains(&fragment.ty) {
        return false;
    }
    let target = fragment.parameter("target");
    fragment.other_parameters.is_some()
        || may_overlap(target, Some(&file.title))
        || may_overlap(target, file.parameter("path").or_else(|| file.parameter("name")))
        || may_overlap(fragment.parameter("tag"), file.parameter("tag"))
}

/// Whether two strings, or lists of strings, may have one in common.
fn may_overlap(first: Option<&Value>, second: Option<&Value>) -> bool {
    let (Some(first), Some(second)) = (first, second) else { return false };
    let is_in_second = |one: &Value| {
        second.leaves().any(|(_, other)| strata_puppet::catalog::differs(one, other) != Some(true))
    };
    first.leaves().any(|(_, one)| is_in_second(one))
}

/// Whether a password is one of the placeholders of shadow(5), such as `!!`.
fn locks_account(password: &Value) -> bool {
    password.as_str().is_some_and(|text| text.trim_matches(['!', '*']).is_empty())
}
