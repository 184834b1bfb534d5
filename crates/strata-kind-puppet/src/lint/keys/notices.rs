//! Says why some keys cannot be checked against the code.

use strata_diagnostics::{Diagnostic, Severity, Span};
use strata_site::lint::{Report, Rule};

use crate::Site;

/// The number of calls that a notice points to.
const MAX_SHOWN: usize = 3;

/// Reports the errors in code: as `syntax` in the site's own files, and otherwise as notices.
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
        // The user cannot correct other people's code, so an error there is only a notice.
        if file.place.is_external {
            report.notices.push(notice(first));
        } else {
            report.findings.push(Rule::Syntax.adopt(explain(first)));
            report.findings.extend(others.iter().map(|error| Rule::Syntax.adopt(error.clone())));
        }
    }
}

/// Points to a directory that has the site's roles or profiles, but is not in the module path.
fn overlooked(site: &Site, directory: &str) -> Diagnostic {
    let mut path = vec![directory];
    let others = site.tree.layout().module_path.iter().map(String::as_str);
    path.extend(others.filter(|other| site.tree.files().exists(other)));
    let message = format!("the modules in `{directory}` are not in the module path");
    Diagnostic::info("puppet-no-code", message)
        .note("the parameters of their classes are not checked")
        .hint(format!("pass `--modulepath {}`, or set `modulepath` in strata.toml", path.join(":")))
}

pub(super) fn no_code() -> Diagnostic {
    let message = "found no Puppet code, so key names and types are not checked";
    Diagnostic::info("puppet-no-code", message).hint("point to the modules with `--modulepath DIR`")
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
