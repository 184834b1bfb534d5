//! `unknown-parameter`, `unused-key` and `unknown-module`, and `syntax` for Puppet code.

mod notices;
mod parameters;
mod uses;

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_hiera::Layer;
use strata_value::Entry;

use super::{Report, Rule, Settings, fix, span};
use crate::Site;
use crate::code::{CLASSES, Precision, is_module_name};
use crate::data_file::DataFile;
use uses::References;

const REMOVE: &str =
    "remove it; if something outside the site reads it, add `# strata: allow(unused-key)`";

type Written<'s> = Vec<(&'s DataFile, &'s Entry)>;

/// A finding without its location, and how to fix it.
type Verdict = (Diagnostic, Remedy);

enum Remedy {
    Manual,
    Remove,
    Rename(String),
}

struct Checker<'s> {
    site: &'s Site,
    settings: &'s Settings,
    references: References<'s>,
    named_classes: BTreeSet<String>,
    unknown_modules: BTreeMap<&'s str, Written<'s>>,
    /// The calls with wholly computed keys that kept `unused-key` silent.
    silencers: Vec<Span>,
}

pub(super) fn check(site: &Site, settings: &Settings, report: &mut Report) {
    notices::unreadable_code(site, report);
    let mut checker = Checker {
        site,
        settings,
        references: References::new(site),
        named_classes: site.named_classes(),
        unknown_modules: BTreeMap::new(),
        silencers: Vec::new(),
    };
    let keys = without_parameter(site, report);
    for (key, written) in &keys {
        if let Some(verdict) = checker.judge(key, written) {
            report
                .findings
                .extend(written.iter().map(|(file, entry)| place(&verdict, file, entry)));
        }
    }
    let modules = checker.unknown_modules.iter();
    report.findings.extend(modules.map(|(module, written)| unknown_module(site, module, written)));
    report.notices.extend(notices::computed_keys(&checker.silencers));
    report.notices.extend((site.code.files.is_empty() && !keys.is_empty()).then(notices::no_code));
}

/// Collects the keys that no class parameter reads, and reports those that nothing can read.
fn without_parameter<'s>(site: &'s Site, report: &mut Report) -> BTreeMap<&'s str, Written<'s>> {
    let mut keys: BTreeMap<_, Written<'_>> = BTreeMap::new();
    let is_checked = |path| !site.is_third_party(path) && !site.code.loads(path);
    for file in site.hierarchy.files_in_use().filter(|it| is_checked(it.text.name())) {
        let aliased = uses::aliased(file);
        for (_, key, entry) in file.entries().filter(|(_, key, _)| !aliased.contains(key)) {
            if let Layer::Module(module) = &file.layer
                && namespace(key) != Some(module)
            {
                let verdict =
                    parameters::misspelled(site, key).unwrap_or_else(|| foreign(module, key));
                report.findings.push(place(&verdict, file, entry));
            } else if site.code.parameter(key).is_none() {
                keys.entry(key).or_default().push((file, entry));
            }
        }
    }
    keys
}

impl<'s> Checker<'s> {
    fn judge(&mut self, key: &'s str, written: &Written<'s>) -> Option<Verdict> {
        let (site, code) = (self.site, &self.site.code);
        let blind = code.blind_calls(key);
        let is_read = self.references.contains(key)
            || code.calls.of(key).any(|(_, precision)| precision < Precision::Nothing)
            || !blind.is_empty() && (code.quotes(key) || self.references.values.contains_key(key));
        if is_read || key == CLASSES || code.may_hide_name(key) {
            return None;
        }
        if let Some(verdict) = parameters::check(site, key, &self.named_classes) {
            return Some(verdict);
        }
        if let Some(module) = self.unknown_module_of(key) {
            if !self.is_read_elsewhere(key) {
                self.unknown_modules.entry(module).or_default().extend(written);
            }
            return None;
        }
        if !blind.is_empty() {
            self.silencers = blind;
            return None;
        }
        let is_passed_on = self.references.values.get(key) == Some(&true);
        (!code.files.is_empty() && code.errors.is_empty() && !is_passed_on)
            .then(|| unused(site, key, self.references.meant.contains(key)))
    }

    /// Whether the site file says that a key is for another program, so that it needs no module.
    fn is_read_elsewhere(&self, key: &str) -> bool {
        self.settings.allow.iter().any(|(rule, glob)| {
            matches!(rule, Rule::UnusedKey | Rule::UnknownModule) && glob.is_match(key)
        })
    }

    fn unknown_module_of(&self, key: &'s str) -> Option<&'s str> {
        let code = &self.site.code;
        // Some modules read a plain key with their own name.
        let name = namespace(key).unwrap_or(key);
        // A prefix that is read by name, or may be, is only a way to group keys.
        let is_group = code.calls.read_in(name)
            || self.references.read_in(name)
            || !code.blind_calls(key).is_empty();
        let looks_like_one = name != key && is_module_name(name) && !is_group;
        let is_absent = !code.files.is_empty() && !code.modules.installed.contains(name);
        (self.site.lacks_module(name) || looks_like_one && is_absent).then_some(name)
    }
}

fn unused(site: &Site, key: &str, is_meant: bool) -> Verdict {
    let finding = |message| Rule::UnusedKey.finding(message).hint(REMOVE);
    let is_installed =
        namespace(key).is_some_and(|name| site.code.modules.installed.contains(name));
    let (finding, remedy) = match (key.rsplit_once("::"), notices::missing_modules(site)) {
        (Some((class, _)), _) if is_installed => {
            (finding(format!("nothing reads `{key}`: there is no class `{class}`")), Remedy::Remove)
        }
        (_, Some(missing)) => {
            let finding = finding(format!("no installed code reads `{key}`"))
                .note(format!("a module that is not in the module path could read it: {missing}"))
                .hint("install the modules to be sure, then remove the key");
            (finding, Remedy::Manual)
        }
        _ => (finding(format!("nothing reads `{key}`")), Remedy::Remove),
    };
    match intended(site, key) {
        Some(hint) => (finding.hint(hint), Remedy::Manual),
        None if is_meant => {
            (finding.hint("a token looks up a similar name; correct one of them"), Remedy::Manual)
        }
        None => (finding, remedy),
    }
}

/// Says how to make the code read a key that it was probably meant to read.
fn intended(site: &Site, key: &str) -> Option<String> {
    let is_read = |key| site.code.lookups(key).iter().any(|(_, is_exact)| *is_exact);
    if let Some((root, _)) = key.split_once('.').filter(|(root, _)| is_read(root)) {
        return Some(format!(
            "a dot in a lookup selects part of a value: nest this under `{root}`"
        ));
    }
    let (prefix, last) = key.split_at(key.rfind("::").map_or(0, |at| at + 2));
    if let Some(outer) = prefix
        .strip_suffix("::")
        .filter(|it| site.code.parameter(it).is_some() && site.code.class(it).is_none())
    {
        return Some(format!("`::` does not select part of a value: nest this under `{outer}`"));
    }
    let siblings = site.code.calls.keys(prefix).map(|other| &other[prefix.len()..]);
    let (close, _) = parameters::closest(last, siblings.filter(|it| !it.contains("::")))?;
    let close = format!("{prefix}{close}");
    let is_set = site.key(close.as_str().into()).values.iter().any(|link| link.entry.is_some());
    (!is_set).then(|| format!("did you mean `{close}`?"))
}

fn foreign(module: &str, key: &str) -> Verdict {
    let finding = Rule::UnusedKey
        .finding(format!("nothing reads `{key}` from the data of the module `{module}`"))
        .note(format!("a module can only set keys that start with `{module}::`"))
        .hint("move it to the environment's data, or remove it");
    (finding, Remedy::Manual)
}

fn unknown_module(site: &Site, module: &str, written: &Written<'_>) -> Diagnostic {
    let first = written.iter().min_by_key(|(file, it)| (file.text.name(), span(it.key_origin)));
    let (file, entry) = first.expect("a module is listed for its keys");
    let modules = &site.code.modules;
    let known = modules.installed.iter().chain(&modules.expected).map(String::as_str);
    let hint = match did_you_mean(module, known) {
        _ if module == "puppet_enterprise" || module.starts_with("pe_") => {
            "it comes with Puppet Enterprise; point to a copy with `--basemodulepath`".to_owned()
        }
        _ if site.lacks_module(module) => {
            "install it, for example with `r10k puppetfile install`, or set `--modulepath`"
                .to_owned()
        }
        Some(close) => format!("did you mean `{close}`?"),
        None => "install it, or remove its keys if the site no longer uses it".to_owned(),
    };
    let finding = Rule::UnknownModule
        .finding(format!("the module `{module}` is not in the module path"))
        .note(match written.len() {
            1 => "this value cannot be checked".to_owned(),
            count => format!("{count} values for it cannot be checked"),
        });
    place(&(finding.hint(hint), Remedy::Manual), file, entry)
}

fn place((finding, remedy): &Verdict, file: &DataFile, entry: &Entry) -> Diagnostic {
    let fix = match remedy {
        Remedy::Manual => None,
        Remedy::Remove => fix::remove(file, entry),
        Remedy::Rename(name) => fix::rename(file, entry, name),
    };
    let key = parameters::as_written(&entry.key.to_string());
    Diagnostic { fix, ..finding.clone() }.at(span(entry.key_origin), "").path(key)
}

fn namespace(key: &str) -> Option<&str> {
    key.split_once("::").map(|(module, _)| module)
}
