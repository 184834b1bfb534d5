//! `unreachable-file`: data files that no host reads, or that no path can name.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_hiera::index::{Level, Section};

use super::{Report, Rule};
use crate::Site;
use crate::hierarchy::EXTENSIONS;

pub(super) fn check(site: &Site, report: &mut Report) {
    let hierarchy = &site.hierarchy;
    let read: HashSet<&str> =
        hierarchy.files.iter().filter(|file| file.is_read).map(|file| file.text.name()).collect();
    for (file, level) in hierarchy.files.iter().zip(hierarchy.named_by.iter()) {
        let level = &hierarchy.levels[*level];
        // A module also has data for systems that this site does not run.
        let is_for_hosts = !level.layer().is_module()
            && level.section() == Section::Main
            && !level.is_assumed_missing();
        if is_for_hosts && !read.contains(file.text.name()) && !site.code.loads(file.text.name()) {
            report.findings.push(for_no_host(level).at(file.text.span(0..0), "").hide_source());
        }
    }
    let others = site.unnamed_files();
    report.findings.extend(others.errors.iter().map(|error| Rule::Syntax.adopt(error.clone())));
    report.findings.extend(others.unread.iter().map(|path| unnamed(site, path)));
}

fn for_no_host(level: &Level) -> Diagnostic {
    let variables: BTreeSet<&str> =
        level.tokens().variables.iter().map(|used| used.name.as_str()).collect();
    let variables = Vec::from_iter(variables).join("`, `");
    Rule::UnreachableFile
        .finding("no host reads this file")
        .note(format!(
            "the level `{}` chooses files by `{variables}`, and no host gives this name",
            level.name()
        ))
        .hint("rename or remove the file, or add the facts of a host that reads it")
}

fn unnamed(site: &Site, path: &str) -> Diagnostic {
    let mut candidates = Vec::new();
    for level in site.hierarchy.levels.iter() {
        let (datadir, _) = level.datadir();
        let Some(relative) = path.strip_prefix(datadir).and_then(|rest| rest.strip_prefix('/'))
        else {
            continue;
        };
        let fitted = level.paths().filter_map(|(template, _)| {
            Some((format!("{datadir}/{}", fit(relative, template)?), template))
        });
        candidates.extend(fitted);
    }
    let close = did_you_mean(path, candidates.iter().map(|(path, _)| path.as_str()));
    let hint = match candidates.iter().find(|(path, _)| Some(path.as_str()) == close) {
        Some((close, _)) if site.tree.files().exists(close) => {
            format!("move its keys to `{close}`, or remove it")
        }
        Some((close, template)) => format!("rename it to `{close}`, which matches `{template}`"),
        None => "move or remove it, add a level for it, or start it with `# strata: allow(unreachable-file)`".to_owned(),
    };
    let start = site.sources().add_private(path, "".into()).span(0..0);
    Rule::UnreachableFile
        .finding("no path in the hierarchy matches this file")
        .at(start, "")
        .hint(hint)
}

/// Returns the path that matches a template and differs from `path` only by typos, the extension
/// or extra directories.
fn fit(path: &str, template: &str) -> Option<String> {
    let ((path, _), (template, extension)) = (path.rsplit_once('.')?, template.rsplit_once('.')?);
    let (mut have, want): (Vec<&str>, Vec<&str>) =
        (path.split('/').collect(), template.split('/').collect());
    if have.len() < want.len()
        || want.len() == 1 && have.len() > 1
        || !EXTENSIONS.contains(&extension)
    {
        return None;
    }
    have.drain(want.len() - 1..have.len() - 1);
    let fitted = have.into_iter().zip(want).map(|(have, want)| {
        let is_any =
            want == "*" || want.starts_with("%{") && want.find('}') == Some(want.len() - 1);
        if is_any || have == want { Some(have) } else { did_you_mean(have, [want]) }
    });
    Some(format!("{}.{extension}", fitted.collect::<Option<Vec<_>>>()?.join("/")))
}
