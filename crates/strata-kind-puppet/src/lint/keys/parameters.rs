//! `unknown-parameter`: nothing reads a key, and it looks like a class parameter, as `web::prot` does.
//!
//! The verdict says what was probably meant, and renames the key if there is only one candidate.

use std::iter::successors;

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_puppet::Definition;
use strata_site::lint::Rule;

use super::{Remedy, Verdict, intended, namespace};
use crate::Site;
use crate::code::Code;

/// How many parent classes are searched. They can form a loop.
const MAX_PARENTS: usize = 16;

pub(super) fn check(
    site: &Site,
    key: &str,
    is_named_class: impl Fn(&str) -> bool,
) -> Option<Verdict> {
    if let Some(verdict) = misspelled(site, key) {
        return Some(verdict);
    }
    let (owner, name) = key.rsplit_once("::")?;
    if let Some(class) = site.code.class(owner) {
        Some(not_in_class(site, class, key, name))
    } else if let Some(definition) = site.code.defined_type(owner) {
        Some(of_defined_type(definition, key))
    } else if is_named_class(owner) {
        of_absent_class(&site.code, owner)
    } else {
        of_close_class(&site.code, owner, name)
    }
}

/// Recognizes a key that is written wrongly for `a::b`, such as `::a::b`, `a:b` and `A::b`.
pub(super) fn misspelled(site: &Site, key: &str) -> Option<Verdict> {
    let segments: Vec<_> = key.split(':').filter(|segment| !segment.is_empty()).collect();
    let (name, class) = segments.split_last()?;
    let proper = format!("{}::{name}", class.join("::").to_lowercase());
    if class.is_empty() || proper == key || key.contains('[') {
        return None;
    }
    let code = &site.code;
    let module = namespace(&proper)?;
    let is_read = code.parameter(&proper).is_some() || code.calls.spell_out(&proper);
    let is_module = code.modules.installed.contains(module) || site.lacks_module(module);
    let reason = if key.starts_with(':') {
        "a key must not start with `::`"
    } else if !is_read && !is_module {
        // A key such as `host:port` is not meant as a parameter.
        return None;
    } else if key.eq_ignore_ascii_case(&proper) {
        "class names in keys are lower case"
    } else {
        "the parts of a key are separated by two colons"
    };
    let finding = finding(format!("Puppet never looks up `{}`", as_written(key)))
        .note(reason)
        .hint(format!("did you mean `{proper}`?"));
    Some((finding, if is_read { Remedy::Rename(proper) } else { Remedy::Manual }))
}

/// Restores the first colon of `::a::b`, which YAML reads as the symbol `:a::b`.
pub(super) fn as_written(key: &str) -> String {
    let is_symbol = key.starts_with(':') && !key.starts_with("::");
    if is_symbol { format!(":{key}") } else { key.to_owned() }
}

fn not_in_class(site: &Site, class: &Definition, key: &str, name: &str) -> Verdict {
    let finding = finding(format!("the class `{}` has no parameter `{name}`", class.name))
        .label(class.span, "the class is defined here");
    let parent = |child: &&Definition| site.code.class(child.inherits.as_ref()?);
    let mut parents = successors(Some(class), parent).take(MAX_PARENTS);
    if let Some(parent) = parents.find(|parent| names(parent).any(|other| other == name)) {
        let finding = finding
            .note("Puppet looks up an inherited parameter only under the class that declares it")
            .hint(format!("did you mean `{}::{name}`?", parent.name));
        return (finding, Remedy::Manual);
    }
    let hint = if let Some(hint) = intended(site, key) {
        hint
    } else if let Some((close, is_only)) = closest(name, names(class)) {
        return suggest(finding, format!("{}::{close}", class.name), is_only);
    } else if site.code.class(key).is_some() {
        format!("set each parameter as `{key}::NAME`")
    } else {
        "remove the key, or use one of the class's parameters".to_owned()
    };
    (finding.hint(hint), Remedy::Manual)
}

fn of_defined_type(definition: &Definition, key: &str) -> Verdict {
    let name = &definition.name;
    let finding = finding(format!("`{name}` is a defined type, so Puppet never looks up `{key}`"))
        .label(definition.span, "only classes get their parameters from Hiera")
        .hint("pass the value where the resource is declared, or read it with `lookup`");
    (finding, Remedy::Manual)
}

/// Judges a key of a class that does not exist. The site still declares the class, so the key is not a leftover.
fn of_absent_class(code: &Code, class: &str) -> Option<Verdict> {
    let module = namespace(class).unwrap_or(class);
    let finding =
        no_class(module, class).hint("add the class, or stop declaring it and remove its keys");
    code.modules.installed.contains(module).then_some((finding, Remedy::Manual))
}

/// Looks for a class with a typo in one segment. Whole names would be close by their prefix alone.
///
/// For `web::vhsot::tls`, it compares `vhsot` with the `X` of each class `web::X::tls`. Then it compares
/// `tls` with the `X` of each `web::vhsot::X`.
fn of_close_class(code: &Code, class: &str, name: &str) -> Option<Verdict> {
    let module = namespace(class)?;
    let mut candidates = Vec::new();
    for (at, separator) in class.match_indices("::") {
        let (before, rest) = class.split_at(at + separator.len());
        let (segment, after) = rest.split_at(rest.find("::").unwrap_or(rest.len()));
        let others =
            code.classes(before).filter_map(|class| class[before.len()..].strip_suffix(after));
        if let Some((close, is_only)) = closest(segment, others) {
            candidates.push((format!("{before}{close}{after}"), is_only));
        }
    }
    let (close, is_only) = candidates.first()?;
    let finding = no_class(module, class);
    let key = format!("{close}::{name}");
    if code.parameter(&key).is_some() {
        return Some(suggest(finding, key, *is_only && candidates.len() == 1));
    }
    let hint = format!("remove the key, or use a parameter of `{close}`");
    Some((finding.hint(hint), Remedy::Manual))
}

/// Returns the closest name, and whether no other is close.
pub(super) fn closest<'a>(
    name: &str,
    others: impl Iterator<Item = &'a str>,
) -> Option<(&'a str, bool)> {
    let close: Vec<_> = others.filter(|other| is_typo(name, other)).collect();
    Some((did_you_mean(name, close.iter().copied())?, close.len() == 1))
}

/// Whether two names are close even without the words that they share. `github_token` is no typo of `github_login`.
fn is_typo(name: &str, other: &str) -> bool {
    let is_close = |a: &str, b: &str| a == b || did_you_mean(a, [b]).is_some();
    is_close(name, other) && is_close(&without_words(name, other), &without_words(other, name))
}

/// Removes from a name the words that another name has too.
fn without_words(name: &str, other: &str) -> String {
    let is_shared = |word: &str| other.split('_').any(|shared| shared == word);
    let words: Vec<_> = name.split('_').filter(|word| !is_shared(word)).collect();
    words.join("_")
}

fn suggest(finding: Diagnostic, key: String, is_only: bool) -> Verdict {
    let finding = finding.hint(format!("did you mean `{key}`?"));
    (finding, if is_only { Remedy::Rename(key) } else { Remedy::Manual })
}

fn names(class: &Definition) -> impl Iterator<Item = &str> {
    class.parameters.iter().map(|parameter| parameter.name.as_str())
}

fn no_class(module: &str, class: &str) -> Diagnostic {
    finding(format!("the module `{module}` has no class `{class}`"))
}

fn finding(message: String) -> Diagnostic {
    Rule::UnknownParameter.finding(message)
}
