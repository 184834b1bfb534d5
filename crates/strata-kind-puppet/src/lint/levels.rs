//! `syntax` for `hiera.yaml` and whole data files, and notices about levels that cannot be checked.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_hiera::index::{Level, Section};
use strata_hiera::{Kind, UnknownLevel, code};
use strata_site::lint::{Report, Rule};

use super::Focus;
use super::documents::{of_error, of_notice};
use crate::Site;
use crate::hierarchy::{Absent, absent};

const SILENT: &str = "findings that its data could change are not reported";

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let hierarchy = &site.hierarchy;
    let of_failures = hierarchy.failures.iter().flat_map(|failure| &failure.errors);
    let of_paths = hierarchy.levels.iter().flat_map(|level| &level.tokens().errors);
    for error in of_failures.chain(of_paths) {
        if focus.has_finding(site, error) {
            report.findings.extend(of_error(site, error));
        }
    }

    for warning in &hierarchy.warnings {
        add_warning(site, warning, false, report);
    }
    for file in focus.files_in_use(site).filter(|file| !file.diagnostics.has_errors()) {
        for warning in &file.diagnostics {
            add_warning(site, warning, file.is_one_string(), report);
        }
    }
    if focus == Focus::Site {
        check_unknown_data(site, report);
    }
}

/// Reports a warning about a whole file as a finding if a rule covers it, and otherwise as a notice.
/// `is_one_string` says that YAML has read the file as a string, not as a map.
fn add_warning(site: &Site, warning: &Diagnostic, is_one_string: bool, report: &mut Report) {
    if let Some(finding) = of_notice(site, warning) {
        report.findings.push(finding);
        return;
    }
    if site.is_in_third_party(warning) {
        return;
    }
    if is_one_string && warning.code == code(Kind::Data) {
        // A data file that is one string was probably meant to have keys, and lacks the spaces after its colons.
        report.findings.push(Rule::Syntax.adopt(warning.clone()));
    } else {
        report.notices.push(warning.clone());
    }
}

/// Reports each function that Strata cannot run, and each path that the checkout lacks, once.
fn check_unknown_data(site: &Site, report: &mut Report) {
    let mut reported = BTreeSet::new();
    for level in site.hierarchy.levels.iter() {
        if level.section() == Section::Plan || level.is_assumed_missing() {
            continue;
        }
        if level.reader().is_some() {
            for absent in absent(&site.tree, level) {
                // Skip a path with `${`, because `wrong-token` already says why it has no data.
                if !absent.path.contains("${") && reported.insert(absent.path.clone()) {
                    add_absent(site, &absent, report);
                }
            }
        } else if let Some(typo) = level.function_error() {
            report.findings.extend(typo.into_iter().map(|error| Rule::Syntax.adopt(error)));
        } else if reported.insert(level.function().0.to_owned()) {
            report.notices.push(cannot_run(level));
        }
    }
}

fn add_absent(site: &Site, absent: &Absent, report: &mut Report) {
    let message = format!("there is no data at `{}`", absent.path);
    let notice = Diagnostic::info("site-absent-data", message).at(absent.span, "");
    let has_data = site.hierarchy.files.iter().any(|file| !file.layer.is_module());
    if has_data || absent.position.is_some() || site.tree.files().exists(&absent.path) {
        let hint =
            "check it out or generate it; if Puppet has no such data either, remove the path";
        report.notices.push(notice.note(SILENT).hint(hint));
    } else {
        // With no data at all, a run without findings would be misleading.
        let hint = "correct `datadir`, or point to the data with `--datadir DIR`";
        report.findings.push(Rule::Syntax.adopt(notice).hint(hint));
    }
}

fn cannot_run(level: &Level) -> Diagnostic {
    let (function, span) = level.function();
    Diagnostic::info(UnknownLevel::CODE, format!("the level `{}` is not checked", level.name()))
        .at(span, format!("Strata cannot run `{function}`"))
        .note(SILENT)
        .hint(format!("to treat it as empty, pass `{}`", level.flag()))
}
