//! Checks the entries of `lookup_options`. An invalid one is `syntax`, one with a setting that has no effect is
//! `merge-conflict`, and one that matches no key is `unused-option`.

use std::cell::LazyCell;

use hashbrown::HashSet;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Severity};
use strata_hiera::index::{LOOKUP_OPTIONS, OptionsEntry};
use strata_site::lint::{Report, Rule, did_you_mean_or};
use strata_value::Key;

use super::Focus;
use crate::Site;
use crate::hierarchy::SourceId;

/// Tells which entries match a key in the data. A file that no host reads counts too: it has a finding of its own.
struct Matches<'s> {
    site: &'s Site,
    /// The keys that are written somewhere, but are not in the index.
    unread_keys: HashSet<Key>,
    /// The patterns that match some key.
    patterns: HashSet<Key>,
}

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let matches = LazyCell::new(|| Matches::new(site));
    for file in focus.files_in_use(site) {
        // A module declares options for the data of its users, so its entries are not unused if they match no key here.
        let is_of_module = file.layer.is_module() || site.code.modules.own.is_some();
        for entry in file.options.iter() {
            let problems = entry.check(&site.code.aliases);
            if problems.is_empty() && !is_of_module && !matches.may_use(entry) {
                report.findings.push(unused(site, entry, &matches));
            }
            for problem in problems {
                let rule = match problem.severity {
                    Severity::Error => Rule::Syntax,
                    _ => Rule::MergeConflict,
                };
                report.findings.push(rule.adopt(problem).path(LOOKUP_OPTIONS));
            }
        }
    }
}

impl<'s> Matches<'s> {
    fn new(site: &'s Site) -> Self {
        let mut links = Vec::new();
        for key in &site.keys.all {
            links.extend(&key.options);
        }
        let mut unread_keys = HashSet::new();
        for file in &site.hierarchy.files {
            for (_, name, entry) in file.entries() {
                if !site.keys.positions.contains_key(&entry.key) && unread_keys.insert(entry.key) {
                    links.extend(site.keys.patterns_matching(&site.hierarchy, name));
                }
            }
        }
        let entries = links.into_iter().filter_map(|link| site.options_entry(link));
        let patterns = entries.map(|entry| entry.written().key).collect();
        Self { site, unread_keys, patterns }
    }

    fn has_key(&self, key: Key) -> bool {
        self.site.keys.positions.contains_key(&key) || self.unread_keys.contains(&key)
    }

    /// Whether an entry matches a key in the data, or may match one in unknown data.
    fn may_use(&self, entry: &OptionsEntry) -> bool {
        let site = self.site;
        let name = entry.written().key;
        if site.lacks_module_of(name.to_string().trim_start_matches('^')) {
            return true;
        }
        if entry.exact_key().is_some() {
            return self.has_key(name) || !site.key(name).values.is_empty();
        }
        self.patterns.contains(&name)
            || site.keys.opaque.iter().any(|source| may_hide_match(site, *source, entry))
    }
}

/// Whether a source whose keys are unknown may have one that a pattern matches.
fn may_hide_match(site: &Site, source: SourceId, pattern: &OptionsEntry) -> bool {
    let hierarchy = &site.hierarchy;
    let Some(file) = hierarchy.file_of_source(source) else {
        return !hierarchy.level_of(source).layer().is_module();
    };
    file.words.is_empty() || file.words.iter().any(|word| pattern.matches(word))
}

fn unused(site: &Site, entry: &OptionsEntry, matches: &Matches<'_>) -> Diagnostic {
    let name = entry.written().key.to_string();
    let is_read = site.code.parameter(&name).is_some() || site.code.calls.spell_out(&name);
    let hint = if entry.exact_key().is_none() {
        "correct the pattern, or remove the entry".to_owned()
    } else if name.contains(['*', '$', '(', '[']) {
        "start it with `^` to make it a regular expression".to_owned()
    } else if let Some((root, _)) = name.split_once('.')
        && matches.has_key(Key::new(root))
    {
        format!("options apply to whole keys: use `{root}`")
    } else if is_read {
        "remove the entry, or keep it for later with `# strata: allow(unused-option)`".to_owned()
    } else {
        did_you_mean_or(site.similar_key(&name), "correct the name, or remove the entry")
    };
    Rule::UnusedOption
        .finding(format!("the options for `{name}` match no key in the data"))
        .at(span(entry.written().key_origin), "")
        .path(name)
        .hint(hint)
}
