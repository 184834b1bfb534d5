//! Searches the Puppet code for the places that make the value of a key secret, whichever host may get there.
//!
//! ```puppet
//! class agent (String $licence) { keys::file { 'agent': text => $licence } }
//! define keys::file (String $text) { file { $title: content => $text, show_diff => false } }
//! ```
//!
//! The search marks the names that have the value: the key `agent::licence`, the variable of that name, and then the
//! parameter `text` of `keys::file`. Each new mark queues the files that may read it. A [walk](strata_puppet::follow) of such a file
//! marks more names, or finds a place that conceals the value.
//!
//! When no file is left, it goes on with code that may have the value without naming it. A place that it finds from
//! then on only calls for an evaluation. There are two such stages:
//!
//! | stage | follows | a mere sign of concealing is |
//! | --- | --- | --- |
//! | indirect | `getvar("${module}::licence")`, `Class['agent']['licence']`, calls in templates | [possible](Reach::possibly) |
//! | blind | `lookup($key)`, `getvar($name)`, and other keys and literals that have some of its text | [remote](Reach::remotely) |

mod diff_settings;
mod directory;
mod search;

use std::collections::BTreeSet;
use std::ops::Range;

use hashbrown::HashSet;
use strata_files::path::clean;
use strata_puppet::follow::Share;
use strata_value::Value;

use super::marks::has_leaf;
use super::{is_distinctive, scalar_text};
use crate::Site;
use directory::Directory;
use search::Search;

/// How much of a value gets to the places that may conceal it.
#[derive(Clone, Copy, Default)]
pub(super) struct Reach {
    /// Such a place conceals all that it gets, as `Sensitive(…)` does.
    pub concealed: Share,
    /// Only a catalog can tell, for example because a resource default sets `show_diff`.
    pub possibly: Share,
    /// Nothing rules it out, as with any template that prints the value.
    pub remotely: Share,
    /// A syntax error may hide such a place.
    pub lost: Share,
}

impl Reach {
    /// `values` are those of the root key.
    pub(super) fn of(site: &Site, key: &str, values: &[&Value]) -> Self {
        let directory = Directory::of(site);
        let copies = Copies::of(site, values);

        let mut search = Search::new(site, &directory);
        search.mark_key(key, Share::Whole);
        for key in copies.aliases {
            search.mark_key(key, Share::Whole);
        }
        search.run();

        search.go_indirect();
        search.run();

        search.go_blind();
        search.mark_blind_lookups(key);
        for key in copies.parts {
            search.mark_key(key, Share::Part);
        }
        for value in values {
            search.mark_literals(value);
        }
        search.run()
    }

    /// Follows the literals in a part of a file, such as the default of a parameter.
    pub(super) fn of_code(site: &Site, path: &str, range: Range<usize>, literals: &Value) -> Self {
        let Some(file) = site.code.files.iter().position(|it| clean(&it.place.path) == path) else {
            return Self::default();
        };
        let directory = Directory::of(site);
        let mut search = Search::new(site, &directory);
        search.mark_source(file, range);
        search.run();
        search.go_indirect();
        search.run();
        search.go_blind();
        search.mark_literals(literals);
        search.run()
    }
}

/// The root keys that have a piece of some values.
#[derive(Default)]
struct Copies {
    /// They share a leaf, through an anchor or a token.
    aliases: BTreeSet<&'static str>,
    /// One of their strings is in the values.
    parts: BTreeSet<&'static str>,
}

impl Copies {
    fn of(site: &Site, values: &[&Value]) -> Self {
        let mut origins = HashSet::new();
        let mut all = String::new();
        for (_, leaf) in values.iter().flat_map(|it| it.leaves()) {
            if let Some(text) = scalar_text(leaf) {
                origins.extend(leaf.origin().address());
                all.extend([&*text, "\0"]);
            }
        }
        let is_shared =
            |leaf: &Value| leaf.origin().address().is_some_and(|it| origins.contains(&it));
        let is_part = |leaf: &Value| {
            leaf.as_str().map(str::trim).is_some_and(|it| all.contains(it) && is_distinctive(it))
        };
        let mut copies = Self::default();
        for entry in site.hierarchy.files.iter().flat_map(|file| &file.map) {
            if has_leaf(&entry.value, &is_shared) {
                copies.aliases.extend(entry.key.as_str());
            } else if has_leaf(&entry.value, &is_part) {
                copies.parts.extend(entry.key.as_str());
            }
        }
        copies
    }
}
