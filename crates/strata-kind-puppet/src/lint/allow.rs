//! Applies the [`allow` comments](strata_site::lint::allow) of a Hiera tree.
//!
//! A comment is unused only if its rule had all it needs to reach a verdict. This file says what each rule needs.

use std::sync::Arc;

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::allow::LintedSite;
use strata_site::lint::allow::comment::PREFIX;
use strata_site::lint::{Joined, Rule, Settings};
use strata_value::Key;

use super::focus::Focus;
use crate::Site;
use crate::data_file::outline;

pub(crate) fn apply(
    site: &Site,
    focus: Focus<'_>,
    settings: &Settings,
    findings: Vec<Joined>,
) -> Vec<Diagnostic> {
    let linted = LintedSite {
        sources: site.sources(),
        files: site.tree.files(),
        checked: if site.has_valid_hierarchy() { checked_files(site, focus) } else { Vec::new() },
        is_judged: &|rule, key| is_judged(site, rule, key),
    };
    strata_site::lint::allow::apply(linted, settings, findings)
}

/// Lists the site's own files that have `allow` comments, and that all rules have seen.
fn checked_files(site: &Site, focus: Focus<'_>) -> Vec<(Arc<SourceFile>, Option<Outline>)> {
    let mut files = Vec::new();
    for file in focus.files_in_use(site).filter(|file| !file.diagnostics.has_errors()) {
        if file.text.text().contains(PREFIX) {
            files.push((Arc::clone(&file.text), Some(outline(&file.text, file.reader))));
        }
    }
    if focus == Focus::Site {
        // The paths of a level are written in its `hiera.yaml`.
        for (_, span) in site.hierarchy.levels.iter().filter_map(|level| level.paths().next()) {
            files.extend(site.sources().file_at(span.start).map(|config| (config, None)));
        }
    }
    files.retain(|(file, _)| file.text().contains(PREFIX) && !site.code.is_external(file.name()));
    files
}

/// Whether the run has the code, the data and the facts that a rule needs to judge a root key.
fn is_judged(site: &Site, rule: Rule, key: Option<Key>) -> bool {
    let name = key.and_then(Key::as_str);
    let knows_code =
        name.is_none_or(|name| !site.lacks_module_of(name) && !site.code.may_hide(name));
    let knows_all = knows_code && site.keys.opaque.is_empty();
    match rule {
        Rule::Syntax | Rule::DuplicateKey | Rule::IgnoredData | Rule::PlaintextSecret => true,
        // Even if the module is installed here, the comment is needed on machines that lack it.
        Rule::UnknownModule => name.is_none_or(|name| !name.contains("::")),
        Rule::UndefinedFact | Rule::UnreachableFile => site.hosts.have_facts(),
        Rule::UnknownParameter | Rule::YamlSurprise => knows_code,
        Rule::UnusedKey | Rule::UnusedOption => knows_all,
        Rule::TypeMismatch => knows_code && key.is_none_or(|key| is_type_judged(site, key)),
        _ => knows_all && site.hosts.have_facts(),
    }
}

/// Whether the aliases in a key's type are known, and so is everything that its values depend on.
fn is_type_judged(site: &Site, key: Key) -> bool {
    let key = site.key(key);
    let Some(ty) = site.code.type_of_parameter(key.name.as_str()) else { return true };
    let knows_hosts = site.hosts.have_facts() && site.keys.opaque.is_empty();
    site.definitions(&key).all(|written| {
        let has_tokens = !written.tokens.variables.is_empty() || !written.tokens.keys.is_empty();
        let depends_on_host = has_tokens || !key.options.is_empty();
        (knows_hosts || !depends_on_host)
            && !site.code.aliases.check(&ty.text, &written.entry.value).is_unresolved
    })
}
