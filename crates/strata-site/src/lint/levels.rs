//! `syntax` for `hiera.yaml` and whole data files, and notices about levels that cannot be checked.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_hiera::index::{Level, Section};
use strata_hiera::{Kind, UnknownLevel, code};

use super::documents::{of_error, of_notice};
use super::{Report, Rule, location};
use crate::Site;
use crate::hierarchy::absent;

pub(super) fn check(site: &Site, report: &mut Report) {
    let hierarchy = &site.hierarchy;
    let failures = hierarchy.failures.iter().flat_map(|failure| &failure.errors);
    let tokens = hierarchy.levels.iter().flat_map(|level| &level.tokens().errors);
    report.findings.extend(failures.chain(tokens).flat_map(|error| of_error(site, error)));

    let readable = hierarchy.files_in_use().filter(|file| !file.diagnostics.has_errors());
    let own = readable.map(|file| (file.is_one_string(), &file.diagnostics));
    let warnings = [(false, &hierarchy.warnings)].into_iter().chain(own);
    for (is_one_string, warning) in
        warnings.flat_map(|(flag, all)| all.iter().map(move |it| (flag, it)))
    {
        let file = site.sources().file_at(location(warning).start);
        match of_notice(site, warning) {
            Some(finding) => report.findings.push(finding),
            None if file.is_some_and(|file| site.is_third_party(file.name())) => {}
            // It was meant to have keys, and lacks the spaces after its colons.
            None if is_one_string && warning.code == code(Kind::Data) => {
                report.findings.push(Rule::Syntax.adopt(warning.clone()));
            }
            None => report.notices.push(warning.clone()),
        }
    }
    check_unknown(site, report);
}

fn check_unknown(site: &Site, report: &mut Report) {
    let has_data = site.hierarchy.files.iter().any(|file| !file.layer.is_module());
    let mut reported = BTreeSet::new();
    for level in site
        .hierarchy
        .levels
        .iter()
        .filter(|level| level.section() != Section::Plan && !level.is_assumed_missing())
    {
        if level.reader().is_none() {
            match level.function_error() {
                Some(typo) => {
                    report.findings.extend(typo.into_iter().map(|error| Rule::Syntax.adopt(error)));
                }
                None if reported.insert(level.function().0.to_owned()) => {
                    report.notices.push(cannot_run(level));
                }
                None => {}
            }
            continue;
        }
        for absent in absent(&site.tree, level)
            .into_iter()
            .filter(|absent| reported.insert(absent.path.clone()))
        {
            let notice = Diagnostic::info(
                "site-absent-data",
                format!("there is no data at `{}`", absent.path),
            )
            .at(absent.span, "");
            if has_data || absent.position.is_some() || site.tree.files().exists(&absent.path) {
                let hint = "check it out or generate it; if Puppet has no such data either, remove the path";
                report.notices.push(notice.note(SILENT).hint(hint));
            } else {
                report.findings.push(
                    Rule::Syntax
                        .adopt(notice)
                        .hint("correct `datadir`, or point to the data with `--datadir DIR`"),
                );
            }
        }
    }
}

const SILENT: &str = "findings that its data could change are not reported";

fn cannot_run(level: &Level) -> Diagnostic {
    let (function, span) = level.function();
    Diagnostic::info(UnknownLevel::CODE, format!("the level `{}` is not checked", level.name()))
        .at(span, format!("Strata cannot run `{function}`"))
        .note(SILENT)
        .hint(format!("to treat it as empty, pass `{}`", level.flag()))
}
