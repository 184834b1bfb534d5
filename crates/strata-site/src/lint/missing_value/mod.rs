//! `missing-value`.

mod declared;
mod nodes;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostic;
use strata_puppet::{Declaration, Parameter};

use super::{Report, Rule, span};
use crate::Site;
use crate::code::{Code, Wildcard};
use crate::data_file::words;
use crate::hosts::HostId;
use crate::keys::{IndexedKey, Inputs};
use declared::{Cause, SOME_HOST};

/// A parameter that only the data can set, and that some host may lack.
struct Required<'s> {
    class: &'s str,
    parameter: &'s Parameter,
    key: IndexedKey,
}

/// The declarations that pass parameters, by the name of their class if it is literal.
type Passing<'c> = HashMap<Option<&'c str>, Vec<&'c Declaration>>;

pub(super) fn check(site: &Site, report: &mut Report) {
    let required = required(site);
    if required.is_empty() {
        return;
    }
    let declared = declared::classes(site);
    report
        .findings
        .extend(required.iter().filter_map(|it| it.check(site, declared.get(it.class)?)));
}

fn required(site: &Site) -> Vec<Required<'_>> {
    let (code, mut all) = (&site.code, Vec::new());
    let passing = passing(code);
    // A value that only test data has stands in for one that the server keeps private.
    let elsewhere: HashSet<_> =
        site.unnamed_files().read_otherwise.iter().flat_map(|text| words(text)).collect();
    let is_for_all = |source| site.hierarchy.source(source).hosts.len() == site.hosts.all.len();
    for class in code.classes("").filter(|class| !code.may_hide_class(class)) {
        let parameters = code.class(class).into_iter().flat_map(|it| &it.definition.parameters);
        // Puppet requires a value even if the type is `Optional`.
        for parameter in parameters.filter(|parameter| parameter.default.is_none()) {
            let name = format!("{class}::{}", parameter.name);
            let key = site.key(name.as_str().into());
            let is_private = key.values.is_empty() && elsewhere.contains(name.as_str());
            if !key.values.iter().any(|link| is_for_all(link.source))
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

fn passing(code: &Code) -> Passing<'_> {
    let mut passing = Passing::new();
    let declarations = code.files.iter().flat_map(|file| &file.found.declarations);
    for declaration in declarations.filter(|it| it.splat || !it.parameters.is_empty()) {
        passing.entry(declaration.class.as_literal()).or_default().push(declaration);
    }
    passing
}

fn may_pass(passing: &Passing<'_>, class: &str, parameter: &Parameter) -> bool {
    [Some(class), None].iter().filter_map(|name| passing.get(name)).flatten().any(|declaration| {
        (declaration.splat || declaration.parameters.contains(&parameter.name))
            && Wildcard::new(&declaration.class).matches(class)
    })
}

impl Required<'_> {
    fn check(&self, site: &Site, causes: &[Cause]) -> Option<Diagnostic> {
        let sources = self.key.values.iter().map(|link| link.source).collect();
        let inputs = Inputs { sources, ..Inputs::default() };
        let cohorts = site.cohorts(&self.key, &inputs, []);
        let without = &cohorts.iter().find(|cohort| cohort.chain.is_empty())?.hosts;
        let lacks =
            |host: &HostId| self.key.values.is_empty() || without.binary_search(host).is_ok();
        let affected = causes.iter().filter(|cause| cause.hosts.iter().any(lacks));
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
        let close = site.similar_key(key).filter(|close| site.code.parameter(close).is_none());
        let close = close.map(|close| site.key(close.as_str().into()));
        match close.and_then(|close| close.values.iter().find_map(|link| site.definition(*link))) {
            Some(typo) => finding
                .label(span(typo.entry.key_origin), "")
                .note(format!("`{}` may be a misspelling of it", typo.entry.key)),
            None => finding,
        }
    }
}
