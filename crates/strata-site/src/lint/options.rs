//! The entries of `lookup_options`: invalid ones, those without effect, and `unused-option`.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Severity};
use strata_hiera::index::{LOOKUP_OPTIONS, OptionsEntry};

use super::{Report, Rule, span};
use crate::Site;
use crate::data_file::DataFile;

pub(super) fn check(site: &Site, report: &mut Report) {
    // A file that no host reads counts too. It has a finding of its own.
    let keys: BTreeSet<&str> =
        site.hierarchy.files.iter().flat_map(DataFile::entries).map(|(_, name, _)| name).collect();
    for file in site.hierarchy.files_in_use() {
        for entry in file.options.iter() {
            let problems = entry.check(&site.code.aliases);
            // A module declares options for the data of its users.
            let is_of_module = file.layer.is_module() || site.code.modules.own.is_some();
            if problems.is_empty() && !is_of_module && !may_match(site, entry, &keys) {
                report.findings.push(unused(site, entry, &keys));
            }
            report.findings.extend(problems.into_iter().map(|problem| {
                let rule = if problem.severity == Severity::Error {
                    Rule::Syntax
                } else {
                    Rule::MergeConflict
                };
                rule.adopt(problem).path(LOOKUP_OPTIONS)
            }));
        }
    }
}

fn may_match(site: &Site, entry: &OptionsEntry, keys: &BTreeSet<&str>) -> bool {
    let name = entry.written().key.to_string();
    let may_hide = |source: &_| match site
        .hierarchy
        .source(*source)
        .file
        .map(|file| &site.hierarchy.files[file])
    {
        Some(file) => file.words.is_empty() || file.words.iter().any(|word| entry.matches(word)),
        None => !site.hierarchy.level_of(*source).layer().is_module(),
    };
    site.lacks_module_of(name.trim_start_matches('^'))
        || match entry.exact_key() {
            Some(key) => keys.contains(name.as_str()) || !site.key(key).values.is_empty(),
            None => {
                keys.iter().any(|key| entry.matches(key)) || site.keys.opaque.iter().any(may_hide)
            }
        }
}

fn unused(site: &Site, entry: &OptionsEntry, keys: &BTreeSet<&str>) -> Diagnostic {
    let name = entry.written().key.to_string();
    let is_read = site.code.parameter(&name).is_some()
        || site.code.lookups(&name).iter().any(|(_, is_exact)| *is_exact);
    let hint = if entry.exact_key().is_none() {
        "correct the pattern, or remove the entry".to_owned()
    } else if name.contains(['*', '$', '(', '[']) {
        "start it with `^` to make it a regular expression".to_owned()
    } else if let Some((root, _)) = name.split_once('.').filter(|(root, _)| keys.contains(root)) {
        format!("options apply to whole keys: use `{root}`")
    } else if is_read {
        "remove the entry, or keep it for later with `# strata: allow(unused-option)`".to_owned()
    } else if let Some(close) = site.similar_key(&name) {
        format!("did you mean `{close}`?")
    } else {
        "correct the name, or remove the entry".to_owned()
    };
    Rule::UnusedOption
        .finding(format!("the options for `{name}` match no key in the data"))
        .at(span(entry.written().key_origin), "")
        .path(name)
        .hint(hint)
}
