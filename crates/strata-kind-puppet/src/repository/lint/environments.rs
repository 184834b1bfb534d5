//! Confirms findings in the other environments.
//!
//! The global layer serves all environments, and a `datadir` or a module can too. Data in such a file is
//! dead only if each environment that reads the file finds it dead.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, Fix, count, one_line};
use strata_repository::real;
use strata_site::lint::{Rule, file_and_offset, has_rule, withhold};

use super::Checked;
use crate::Site;
use crate::repository::TreeSetup;

/// The rules that say that nothing needs some data. One environment is not enough to prove that.
const DEAD: [Rule; 6] = [
    Rule::UnusedKey,
    Rule::UnknownParameter,
    Rule::UnusedOption,
    Rule::Redundant,
    Rule::NeverWins,
    Rule::UnreachableFile,
];

/// Says that the `others` are not checked, unless the user chose an environment. Fails if one of the
/// `paths` to check lies in one of them.
pub(super) fn unchecked_notice(
    options: &TreeSetup,
    others: &[String],
    paths: &[PathBuf],
) -> Result<Option<Diagnostic>, Diagnostics> {
    let Some(base) = options.environments() else { return Ok(None) };
    let Some(first) = others.first() else { return Ok(None) };
    for name in others {
        if paths.iter().any(|path| path.starts_with(real(&base).join(name))) {
            let name = one_line(name);
            let error =
                Diagnostic::error("usage", format!("a path is in the environment `{name}`"));
            return Err(error.hint(format!("to check it, pass `--environment {name}`")).into());
        }
    }
    if options.environment.is_some() {
        return Ok(None);
    }
    let others = count(others.len(), "other environment");
    let message = format!("not checked: {others}, such as `{}`", one_line(first));
    let notice = Diagnostic::info("site-other-environments", message);
    Ok(Some(notice.hint("run once for each, with `--environment`")))
}

/// Returns the file and the offset of a finding about dead data.
fn dead_place(finding: &Diagnostic, site: &Site) -> Option<(PathBuf, usize)> {
    if !has_rule(finding, &DEAD) {
        return None;
    }
    let (file, offset) = file_and_offset(finding, site.sources())?;
    Some((real(file), offset))
}

pub(super) fn files_with_dead_data(Checked { site, report, .. }: &Checked) -> HashSet<PathBuf> {
    let places = report.findings.iter().filter_map(|finding| dead_place(finding, site));
    places.map(|(file, _)| file).collect()
}

/// Drops the findings that do not hold in the `other` environment, and the fixes that it does not share.
pub(super) fn confirm_in(checked: &mut Checked, other: &Checked, environment: &str) {
    let read_there = files_of(&other.site);
    // The dead data of the other environment, each with its fix there.
    let mut dead_there = HashMap::new();
    for finding in &other.report.findings {
        if let Some(place) = dead_place(finding, &other.site) {
            dead_there.insert(place, finding.fix.as_ref());
        }
    }
    checked.report.findings.retain_mut(|finding| {
        let Some((file, offset)) = dead_place(finding, &checked.site) else { return true };
        if !read_there.contains(&file) {
            return true;
        }
        let Some(fix_there) = dead_there.get(&(file, offset)) else { return false };
        if fix_there.map(new_texts) != finding.fix.as_ref().map(new_texts) {
            let reason = format!("it is not proved safe for the environment `{environment}`");
            withhold(finding, &reason);
        }
        true
    });
}

/// Lists the texts that a fix inserts. Two fixes of one key are the same if these are equal.
fn new_texts(fix: &Fix) -> Vec<&str> {
    fix.edits.iter().map(|edit| edit.text.as_str()).collect()
}

pub(super) fn files_of(site: &Site) -> HashSet<PathBuf> {
    site.files().map(real).collect()
}
