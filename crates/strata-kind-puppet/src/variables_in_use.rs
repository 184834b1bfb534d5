//! Finds the variables of a host that a site may read, so that `strata fetch` can leave out the others.
//!
//! A miss gives no wrong result: a fact that was not fetched is unknown, and says so.

use std::collections::BTreeSet;

use strata_puppet::clues;
use strata_site::model::hosts::short_name;

use super::Site;

/// What stands before the name of a fact in Puppet, EPP, ERB or Ruby. Blanks, brackets and quotes may follow.
const BEFORE_FACTS: [&str; 12] = [
    "$::",
    "${::",
    "'::",
    "\"::",
    "facts[",
    "facts.dig(",
    "facts.get(",
    "facts,",
    "'facts.",
    "\"facts.",
    "lookupvar(",
    "scope[",
];

impl Site {
    /// Lists the top-level facts and the variables from a classifier that the levels, the data or the code may read.
    pub(crate) fn variables_in_use(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for variable in self.hierarchy.all_variables() {
            names.extend(root_of_reference(&variable.name));
        }
        for text in self.code.texts() {
            add_named_facts(text, &mut names);
        }
        names.extend(self.code.environment().unset_variables(self.code.definitions()));
        names.extend(self.code.variables_read_by_ruby());
        for own in ["facts", "trusted"] {
            names.remove(own);
        }
        names
    }
}

/// Returns the top-level name: `role` for `::role`, `os` for `facts.os.family`, and `a.b` for `facts.'a.b'`.
fn root_of_reference(reference: &str) -> Option<String> {
    let name = short_name(reference);
    let root = match name.strip_prefix(['\'', '"']) {
        Some(quoted) => quoted.split(['\'', '"']).next()?,
        None => name.split('.').next()?,
    };
    (!root.is_empty() && !root.contains("::")).then(|| root.to_owned())
}

fn add_named_facts(text: &str, names: &mut BTreeSet<String>) {
    for start in BEFORE_FACTS {
        for (at, _) in text.match_indices(start) {
            names.extend(name_at(&text[at + start.len()..]).map(str::to_owned));
        }
    }
    for function in clues::fact_readers() {
        for (at, _) in text.match_indices(function) {
            let arguments = text[at + function.len()..].strip_prefix('(');
            names.extend(arguments.and_then(name_at).map(str::to_owned));
        }
    }
    names.extend(clues::facts_of_functions(text).into_iter().map(str::to_owned));
}

/// Reads the name of a fact at the start of a text: `os` in `'os']['family']`.
fn name_at(text: &str) -> Option<&str> {
    let text = text.trim_start();
    let is_quoted = text.starts_with(['\'', '"']);
    let text = text.trim_start_matches(['\'', '"', ':']);
    let is_in_name = |character: char| {
        character.is_ascii_alphanumeric() || character == '_' || character == '-' && is_quoted
    };
    let (name, after) =
        text.split_at(text.find(|character| !is_in_name(character)).unwrap_or(text.len()));
    // With `::` after it, it is the name of a class.
    let is_fact = name
        .starts_with(|character: char| character.is_ascii_alphabetic() || character == '_')
        && !after.starts_with("::");
    is_fact.then_some(name)
}
