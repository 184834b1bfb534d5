//! `unreachable-file`: data files that no host reads, or that no path can name.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_hiera::index::{Level, Section};
use strata_site::lint::{Report, Rule};

use super::{Focus, strings};
use crate::Site;
use crate::hierarchy::EXTENSIONS;
use crate::hierarchy::variable_names;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let hierarchy = &site.hierarchy;
    // By name, because levels with different formats each have their own copy of a file.
    let read: HashSet<&str> =
        focus.files(site).filter(|file| file.is_read).map(|file| file.text.name()).collect();
    for (file, level) in hierarchy.files.iter().zip(hierarchy.named_by.iter()) {
        if !focus.has_file(file) {
            continue;
        }
        let level = &hierarchy.levels[*level];
        // A module also has data for systems that this site does not run, so its unread files are not reported.
        let is_for_hosts = !level.layer().is_module()
            && level.section() == Section::Main
            && !level.is_assumed_missing();
        if is_for_hosts && !read.contains(file.text.name()) && !site.code.loads(file.text.name()) {
            report.findings.push(for_no_host(level).at(file.text.span(0..0), "").hide_source());
        }
    }
    if focus != Focus::Site {
        return;
    }
    let others = site.unnamed_files();
    report.findings.extend(others.errors.iter().map(|error| Rule::Syntax.adopt(error.clone())));
    for path in &others.unread {
        // `wrong-token` reports the cause, and the file is right as it is.
        if !strings::is_behind_wrong_token(site, path) {
            report.findings.push(unnamed(site, path));
        }
    }
}

fn for_no_host(level: &Level) -> Diagnostic {
    let variables: BTreeSet<&str> = variable_names(level.tokens()).collect();
    let variables = Vec::from_iter(variables).join("`, `");
    Rule::UnreachableFile
        .finding("no host reads this file")
        .note(format!(
            "the level `{}` chooses files by `{variables}`, and no host gives this name",
            level.name()
        ))
        .hint("rename or remove the file, or add the facts of a host that reads it")
}

/// Reports a file that no path of any level matches, and suggests a name that one does.
fn unnamed(site: &Site, path: &str) -> Diagnostic {
    let mut candidates = Vec::new();
    for level in site.hierarchy.levels.iter() {
        let (datadir, _) = level.datadir();
        let Some(relative) = path.strip_prefix(datadir).and_then(|rest| rest.strip_prefix('/'))
        else {
            continue;
        };
        for (template, _) in level.paths() {
            if let Some(fitted) = fit(relative, template) {
                candidates.push((format!("{datadir}/{fitted}"), template));
            }
        }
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
///
/// For the template `roles/%{role}.yaml`, the path `role/old/web.yml` gives `roles/web.yaml`.
fn fit(path: &str, template: &str) -> Option<String> {
    let (path, _) = path.rsplit_once('.')?;
    let (template, extension) = template.rsplit_once('.')?;
    let mut names: Vec<&str> = path.split('/').collect();
    let wanted: Vec<&str> = template.split('/').collect();
    // A template without a directory would fit nearly every file.
    let is_too_general = wanted.len() == 1 && names.len() > 1;
    if names.len() < wanted.len() || is_too_general || !EXTENSIONS.contains(&extension) {
        return None;
    }
    // The innermost directories are the extra ones.
    names.drain(wanted.len() - 1..names.len() - 1);

    let mut fitted = Vec::new();
    for (name, wanted) in names.into_iter().zip(wanted) {
        let is_one_token = wanted.starts_with("%{") && wanted.find('}') == Some(wanted.len() - 1);
        if name == wanted || wanted == "*" || is_one_token {
            fitted.push(name);
        } else {
            fitted.push(did_you_mean(name, [wanted])?);
        }
    }
    Some(format!("{}.{extension}", fitted.join("/")))
}
