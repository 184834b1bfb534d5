//! Says why some keys cannot be checked against the code.

use strata_diagnostics::{Diagnostic, Severity, Span};
use strata_site::lint::Report;
use strata_site::lint::Rule;

use crate::Site;

/// The number of calls or modules that a message names.
const MAX_SHOWN: usize = 3;

pub(super) fn unreadable_code(site: &Site, report: &mut Report) {
    let explain =
        |error: &Diagnostic| error.clone().note("keys that this code may read are not checked");
    let notice = |error| Diagnostic { severity: Severity::Note, ..explain(error) };
    report.notices.extend(site.code.errors.iter().map(notice));
    if let Some(directory) = &site.code.modules.overlooked {
        report.notices.push(overlooked(site, directory));
    }
    for file in &site.code.files {
        let Some((first, others)) = file.errors.split_first() else { continue };
        // The user cannot correct other people's code.
        if file.place.is_external {
            report.notices.push(notice(first));
        } else {
            report.findings.push(Rule::Syntax.adopt(explain(first)));
            report.findings.extend(others.iter().map(|error| Rule::Syntax.adopt(error.clone())));
        }
    }
}

fn overlooked(site: &Site, directory: &str) -> Diagnostic {
    let others = site
        .tree
        .layout()
        .module_path
        .iter()
        .filter(|directory| site.tree.files().exists(directory));
    let path = others.fold(directory.to_owned(), |path, other| format!("{path}:{other}"));
    Diagnostic::info(
        "puppet-no-code",
        format!("the modules in `{directory}` are not in the module path"),
    )
    .note("the parameters of their classes are not checked")
    .hint(format!("pass `--modulepath {path}`, or set `modulepath` in strata.toml"))
}

pub(super) fn no_code() -> Diagnostic {
    Diagnostic::info(
        "puppet-no-code",
        "found no Puppet code, so key names and types are not checked",
    )
    .hint("point to the modules with `--modulepath DIR`")
}

pub(super) fn computed_keys(calls: &[Span]) -> Option<Diagnostic> {
    let (first, others) = calls.split_first()?;
    let mut notice = Diagnostic::info("puppet-computed-key", "unused keys are not reported")
        .at(*first, "this call could read any key")
        .hint("spell out part of the key, for example `lookup(\"users::${name}\")`");
    for other in others.iter().take(MAX_SHOWN - 1) {
        notice = notice.label(*other, "so could this");
    }
    Some(notice)
}

/// Names the missing modules, if there are any.
pub(super) fn missing_modules(site: &Site) -> Option<String> {
    let missing = site.missing_modules();
    let names: Vec<_> = missing.iter().take(MAX_SHOWN).map(|name| format!("`{name}`")).collect();
    match missing.len() {
        0 => None,
        1..=MAX_SHOWN => Some(names.join(", ")),
        count => Some(format!("{} and {} more", names.join(", "), count - MAX_SHOWN)),
    }
}
