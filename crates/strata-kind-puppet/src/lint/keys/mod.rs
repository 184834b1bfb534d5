//! Finds the keys that nothing reads: `unknown-parameter`, `unused-key` and `unknown-module`.
//!
//! A key that is not a class parameter goes through these questions, and the first "yes" decides:
//!
//! 1. Does a call or a token read it, or may it? Then it is fine.
//! 2. Does it look like a parameter, as `web::prot` does? That is `unknown-parameter`.
//! 3. Is its module missing? All such keys share one `unknown-module`.
//! 4. Could a call such as `lookup($name)` read it? Then a notice points to the call.
//!
//! Otherwise, it is an `unused-key`.

mod notices;
mod parameters;
mod uses;

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Span, did_you_mean, first_of};
use strata_hiera::Layer;
use strata_site::lint::{Report, Rule, Settings};
use strata_value::{Entry, Key};

use super::{Focus, fix};
use crate::Site;
use crate::code::{CLASSES, Precision, is_module_name};
use crate::data_file::DataFile;
use uses::References;
pub(super) use uses::aliased;

const REMOVE: &str =
    "remove it; if something outside the site reads it, add `# strata: allow(unused-key)`";

/// The places where a key is written.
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
    /// This and `classes_in_data` search all files, so they are made on first use.
    references: OnceCell<References<'s>>,
    classes_in_data: OnceCell<BTreeSet<String>>,
    unknown_modules: BTreeMap<&'s str, Written<'s>>,
    /// The calls with wholly computed keys that kept `unused-key` silent.
    silencers: Vec<Span>,
}

pub(super) fn check(site: &Site, focus: Focus<'_>, settings: &Settings, report: &mut Report) {
    notices::unreadable_code(site, report);
    let mut checker = Checker {
        site,
        settings,
        references: OnceCell::new(),
        classes_in_data: OnceCell::new(),
        unknown_modules: BTreeMap::new(),
        silencers: Vec::new(),
    };
    let keys = without_parameter(site, focus.files_in_use(site), report);
    for (key, written) in &keys {
        let Some(verdict) = checker.judge(key, written) else { continue };
        report.findings.extend(written.iter().map(|(file, entry)| place(&verdict, file, entry)));
    }
    if focus != Focus::Site && !checker.unknown_modules.is_empty() {
        checker.complete_unknown_modules(focus);
    }
    for (module, written) in &checker.unknown_modules {
        report.findings.push(unknown_module(site, module, written));
    }
    report.notices.extend(notices::computed_keys(&checker.silencers));
    if site.code.files.is_empty() && !keys.is_empty() {
        report.notices.push(notices::no_code());
    }
}

/// Collects the keys that no class parameter reads, and reports those that nothing can read.
fn without_parameter<'s>(
    site: &Site,
    files: impl Iterator<Item = &'s DataFile>,
    report: &mut Report,
) -> BTreeMap<&'s str, Written<'s>> {
    let mut keys: BTreeMap<_, Written<'_>> = BTreeMap::new();
    for file in files {
        if site.is_third_party(file.text.name()) || site.code.loads(file.text.name()) {
            continue;
        }
        let aliased = aliased(file);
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
    /// Asks the questions of the header about one key. Returns `None` if the key gets no finding of its own.
    fn judge(&mut self, key: &'s str, written: &Written<'s>) -> Option<Verdict> {
        let site = self.site;
        let code = &site.code;
        let is_named_by_call =
            code.calls.of(key).any(|(_, precision)| precision != Precision::Nothing);
        if is_named_by_call || key == CLASSES || code.may_hide_name(key) {
            return None;
        }
        if self.references().contains(key) {
            return None;
        }
        // A call that could read any key probably reads those whose names occur as strings.
        let blind_calls = code.blind_calls(key);
        let as_value = self.references().values.get(key).copied();
        if !blind_calls.is_empty() && (as_value.is_some() || code.quotes(key)) {
            return None;
        }

        if let Some(verdict) = parameters::check(site, key, |class| self.is_named_class(class)) {
            return Some(verdict);
        }
        if let Some(module) = self.unknown_module_of(key) {
            if !self.is_read_elsewhere(key) {
                self.unknown_modules.entry(module).or_default().extend(written);
            }
            return None;
        }
        if !blind_calls.is_empty() {
            self.silencers = blind_calls;
            return None;
        }
        let is_passed_to_missing_module = as_value == Some(true);
        if code.files.is_empty() || !code.errors.is_empty() || is_passed_to_missing_module {
            return None;
        }
        Some(unused(site, key, self.references().meant.contains(key)))
    }

    /// Adds the keys that files out of focus have for the unknown modules that were met.
    ///
    /// The finding counts all of them, and is shown at the first.
    fn complete_unknown_modules(&mut self, focus: Focus<'_>) {
        let site = self.site;
        let modules: BTreeSet<&str> = self.unknown_modules.keys().copied().collect();
        let is_wanted = |key: &str| modules.contains(namespace(key).unwrap_or(key));
        let mut files = Vec::new();
        for file in site.hierarchy.files_in_use() {
            if !focus.has_file(file) && file.entries().any(|(_, key, _)| is_wanted(key)) {
                files.push(file);
            }
        }
        // The findings in these files are out of focus, so they go into a report that is dropped.
        let keys = without_parameter(site, files.into_iter(), &mut Report::default());
        for (key, written) in &keys {
            if is_wanted(key) {
                self.judge(key, written);
            }
        }
    }

    fn references(&self) -> &References<'s> {
        self.references.get_or_init(|| References::new(self.site))
    }

    /// Whether the data or the site's own code names a class, whether or not it exists.
    fn is_named_class(&self, class: &str) -> bool {
        self.site.code.declares(class)
            || self.classes_in_data.get_or_init(|| self.site.classes_in_data()).contains(class)
    }

    /// Whether the site file says that a key is for another program, so that it needs no module.
    fn is_read_elsewhere(&self, key: &str) -> bool {
        self.settings.allow.iter().any(|(rule, glob)| {
            matches!(rule, Rule::UnusedKey | Rule::UnknownModule) && glob.is_match(key)
        })
    }

    /// Returns the module that a key seems to be for, if that is not in the module path.
    fn unknown_module_of(&self, key: &'s str) -> Option<&'s str> {
        let code = &self.site.code;
        // A key without `::` may be the name of a module too, because some modules read a plain key with their own name.
        let name = namespace(key).unwrap_or(key);
        // A prefix that is read by name, or may be, is only a way to group keys.
        let is_group = code.calls.read_in(name)
            || self.references().read_in(name)
            || !code.blind_calls(key).is_empty();
        let looks_like_one = name != key && is_module_name(name) && !is_group;
        let is_absent = !code.files.is_empty() && !code.modules.installed.contains(name);
        let is_unknown = self.site.lacks_module(name) || (looks_like_one && is_absent);
        is_unknown.then_some(name)
    }
}

/// Makes the `unused-key` verdict. With `is_meant`, some token looks up a missing key that has a similar name.
fn unused(site: &Site, key: &str, is_meant: bool) -> Verdict {
    let finding = |message| Rule::UnusedKey.finding(message).hint(REMOVE);
    let is_installed =
        namespace(key).is_some_and(|name| site.code.modules.installed.contains(name));
    let (finding, remedy) = match key.rsplit_once("::") {
        Some((class, _)) if is_installed => {
            (finding(format!("nothing reads `{key}`: there is no class `{class}`")), Remedy::Remove)
        }
        _ if !site.missing_modules().is_empty() => {
            let missing = first_of(site.missing_modules());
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
    if let Some((root, _)) = key.split_once('.')
        && site.code.calls.spell_out(root)
    {
        return Some(format!(
            "a dot in a lookup selects part of a value: nest this under `{root}`"
        ));
    }
    let (prefix, last) = key.split_at(key.rfind("::").map_or(0, |at| at + 2));
    if let Some(outer) = prefix.strip_suffix("::")
        && site.code.parameter(outer).is_some()
        && site.code.class(outer).is_none()
    {
        return Some(format!("`::` does not select part of a value: nest this under `{outer}`"));
    }
    let siblings = site.code.calls.keys(prefix).map(|other| &other[prefix.len()..]);
    let (close, _) = parameters::closest(last, siblings.filter(|sibling| !sibling.contains("::")))?;
    let close = format!("{prefix}{close}");
    // If the similar key is set too, this one is probably not a typo.
    if site.keys.positions.contains_key(&Key::new(&close)) {
        return None;
    }
    Some(format!("did you mean `{close}`?"))
}

/// Makes the verdict for a key in a module's data that lacks the module's prefix.
fn foreign(module: &str, key: &str) -> Verdict {
    let finding = Rule::UnusedKey
        .finding(format!("nothing reads `{key}` from the data of the module `{module}`"))
        .note(format!("a module can only set keys that start with `{module}::`"))
        .hint("move it to the environment's data, or remove it");
    (finding, Remedy::Manual)
}

fn unknown_module(site: &Site, module: &str, written: &Written<'_>) -> Diagnostic {
    let first =
        written.iter().min_by_key(|(file, entry)| (file.text.name(), span(entry.key_origin)));
    let (file, entry) = first.expect("a module is listed for its keys");
    let modules = &site.code.modules;
    let known = modules.installed.iter().chain(&modules.expected).map(String::as_str);
    let hint = if module == "puppet_enterprise" || module.starts_with("pe_") {
        "it comes with Puppet Enterprise; point to a copy with `--basemodulepath`".to_owned()
    } else if site.lacks_module(module) {
        strata_site::diff::gaps::INSTALL.to_owned()
    } else if let Some(close) = did_you_mean(module, known) {
        format!("did you mean `{close}`?")
    } else {
        "install it, or remove its keys if the site no longer uses it".to_owned()
    };
    let finding = Rule::UnknownModule
        .finding(format!("the module `{module}` is not in the module path"))
        .note(match written.len() {
            1 => "this value cannot be checked".to_owned(),
            count => format!("{count} values for it cannot be checked"),
        });
    place(&(finding.hint(hint), Remedy::Manual), file, entry)
}

/// Turns a verdict about a key into the finding for one of its entries.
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
