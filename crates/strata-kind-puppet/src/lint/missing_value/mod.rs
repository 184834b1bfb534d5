//! `missing-value`: a host declares a class, and nothing sets one of its required parameters.
//!
//! Take `class db ($password)`, where only `roles/db.yaml` sets `db::password`. The parameter is
//! *required*, because it has no default, no declaration passes it, and some host may lack it. If a web
//! server's role lists `db` under `classes`, that line is the *cause*, and gets the finding.

mod answers;
mod calls;
pub(super) mod declared;
mod resources;

use std::collections::BTreeSet;

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_puppet::{Declaration, Parameter};
use strata_site::lint::{Report, Rule};
use strata_site::model::HostId;

use super::Focus;
use crate::Site;
use crate::code::{Code, Wildcard};
use crate::data_file::words;
use crate::keys::{IndexedKey, Inputs};
use declared::{Cause, SOME_HOST};
pub(super) use resources::in_declaration;

/// A parameter that only the data can set, and that some host may lack.
struct Required<'s> {
    class: &'s str,
    parameter: &'s Parameter,
    key: IndexedKey,
}

/// The declarations that pass parameters, by the name of their class if it is literal.
type Passing<'c> = HashMap<Option<&'c str>, Vec<&'c Declaration>>;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    // Following all declarations takes long, so first find the parameters that could need it.
    let classes = match focus {
        Focus::Site => site.code.classes("").collect(),
        Focus::File(_) => classes_named_in(site, focus),
    };
    // A key that only test data sets probably has a private value on the server, so it does not count as required.
    let elsewhere: HashSet<_> =
        site.unnamed_files().read_otherwise.iter().flat_map(|text| words(text)).collect();
    calls::check(site, focus, report);
    let required = required(site, &classes, &elsewhere);
    if required.is_empty() {
        return;
    }
    let declared = declared::classes(site);
    for parameter in &required {
        if let Some(causes) = declared.get(parameter.class) {
            report.findings.extend(parameter.check(site, causes));
        }
    }
}

/// Lists the classes that some string or code in focus names. With a token, `role::%{x}` names every `role::…`.
fn classes_named_in<'s>(site: &'s Site, focus: Focus<'_>) -> BTreeSet<&'s str> {
    let mut names = HashSet::new();
    let mut prefixes = BTreeSet::new();
    for entry in focus.files_in_use(site).flat_map(|file| &file.map) {
        for (_, leaf) in entry.value.leaves() {
            let Some(text) = leaf.as_str() else { continue };
            let name = text.trim_start_matches(':').to_lowercase();
            match name.split_once("%{") {
                Some((prefix, _)) => prefixes.insert(prefix.to_owned()),
                None => names.insert(name),
            };
        }
    }
    for found in focus.own_code(site).map(|file| &file.found) {
        names.extend(found.classes.iter().filter_map(|class| class.inherits.clone()));
        for Declaration { class, .. } in &found.declarations {
            match class.as_literal() {
                Some(name) => names.insert(name.to_owned()),
                None => prefixes.insert(Wildcard::new(class).prefix().to_owned()),
            };
        }
    }
    let known = names
        .iter()
        .filter_map(|name| site.code.classes(name).next().filter(|class| class == name));
    let mut classes: BTreeSet<_> = known.collect();
    for prefix in &prefixes {
        classes.extend(site.code.classes(prefix));
    }
    classes
}

/// Lists the required parameters of some classes. `elsewhere` has the words of files that only other tools read.
fn required<'s>(
    site: &'s Site,
    classes: &BTreeSet<&'s str>,
    elsewhere: &HashSet<&str>,
) -> Vec<Required<'s>> {
    let passing = passing(&site.code);
    let mut all = Vec::new();
    for &class in classes {
        let Some(found) = site.code.class(class) else { continue };
        if site.code.may_hide_class(class) {
            continue;
        }
        // Only a default makes a parameter optional. Puppet requires a value even if the type is `Optional`.
        for parameter in found.parameters.iter().filter(|parameter| parameter.default.is_none()) {
            let name = format!("{class}::{}", parameter.name);
            let key = site.key(name.as_str().into());
            let is_set_for_all = key.values.iter().any(|link| site.is_read_by_all(*link));
            let is_private = key.values.is_empty() && elsewhere.contains(name.as_str());
            if !is_set_for_all
                && !is_private
                && !may_pass(&passing, class, parameter)
                && !site.lacks_module_of(&name)
            {
                all.push(Required { class, parameter, key: key.into_owned() });
            }
        }
    }
    all
}

/// Whether anything may set a parameter of a class, for any host.
pub(super) fn may_be_set(site: &Site, class: &str, parameter: &Parameter) -> bool {
    may_be_in_data(site, &format!("{class}::{}", parameter.name))
        || may_pass(&passing(&site.code), class, parameter)
}

fn may_be_in_data(site: &Site, key: &str) -> bool {
    let unnamed = || site.unnamed_files().texts.iter().map(|(_, text)| &**text);
    let named = site.hierarchy.files.iter().map(|file| &**file.text.text());
    site.lacks_module_of(key)
        || site.has_absent_data()
        || site.hierarchy.levels.iter().any(|level| level.reader().is_none())
        || named.chain(unnamed()).any(|text| text.contains(key))
}

fn passing(code: &Code) -> Passing<'_> {
    let mut passing = Passing::new();
    for declaration in code.files.iter().flat_map(|file| &file.found.declarations) {
        if declaration.splat || !declaration.parameters.is_empty() {
            passing.entry(declaration.class.as_literal()).or_default().push(declaration);
        }
    }
    passing
}

/// Whether some declaration of the class, or of a computed name that may be it, sets the parameter.
fn may_pass(passing: &Passing<'_>, class: &str, parameter: &Parameter) -> bool {
    let by_name = passing.get(&Some(class));
    let computed = passing.get(&None);
    by_name.into_iter().chain(computed).flatten().any(|declaration| {
        (declaration.splat || declaration.parameters.contains(&parameter.name))
            && Wildcard::new(&declaration.class).matches(class)
    })
}

impl Required<'_> {
    /// Reports the parameter if one of the `causes` declares its class for a host that has no value.
    fn check(&self, site: &Site, causes: &[Cause]) -> Option<Diagnostic> {
        let sources = self.key.values.iter().map(|link| link.source).collect();
        let inputs = Inputs { sources, ..Inputs::default() };
        let cohorts = site.cohorts(&self.key, &inputs, []);
        let without = &cohorts.iter().find(|cohort| cohort.chain.is_empty())?.hosts;
        // `without` has only known hosts, so `SOME_HOST` lacks the key only if no file has it.
        let lacks =
            |host: &HostId| self.key.values.is_empty() || without.binary_search(host).is_ok();
        let affected = causes.iter().filter(|cause| cause.hosts.iter().any(lacks));
        // A cause in the data is closer to the hosts than one in the code.
        let cause = affected.min_by_key(|cause| !cause.is_in_data)?;
        let mut hosts: Vec<_> = causes.iter().flat_map(|cause| &cause.hosts).copied().collect();
        hosts.retain(|host| *host != SOME_HOST && lacks(host));
        hosts.sort_unstable();
        hosts.dedup();
        Some(self.finding(site, cause, &hosts))
    }

    fn finding(&self, site: &Site, cause: &Cause, hosts: &[HostId]) -> Diagnostic {
        let key = self.key.name.as_str();
        let mut finding = Rule::MissingValue
            .finding(format!("the required parameter `{key}` gets no value"))
            .at(cause.span, format!("this declares `{}`", self.class))
            .label(self.parameter.span, "it has no default")
            .path(key)
            .hint("set it in the data; if a node classifier or private data provides it, add `# strata: allow(missing-value)`");
        finding.notes.extend(site.hosts.affected(hosts));
        if self.parameter.ty.as_ref().is_some_and(|ty| ty.text.starts_with("Optional")) {
            finding =
                finding.note("an `Optional` parameter is still required unless it has `= undef`");
        }
        if let Some(close) = site.similar_key(key)
            && site.code.parameter(&close).is_none()
            && let Some(typo) = site.definitions(&site.key(close.as_str().into())).next()
        {
            let note = format!("`{}` may be a misspelling of it", typo.entry.key);
            finding = finding.label(span(typo.entry.key_origin), "").note(note);
        }
        finding
    }
}
