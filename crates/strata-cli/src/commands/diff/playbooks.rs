//! `strata diff --to-plan` for Ansible: the runs of playbooks that show a change, as commands or as JSON.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, first_of, shell};
use strata_files::path::from_directory;
use strata_kind_ansible::{ABOUT, PlaybookRun};
use strata_site::records::{list as list_of, record};
use strata_value::Value;
use strata_workspace::{Options, Settings, Sites};

use super::Args;
use super::to_plan::change_to;
use crate::global::Global;
use crate::report::{Failure, Report, Status, one_line};
use crate::{output, terminal};

/// Returns the sites of Ansible if they are meant. Beside stacks they need `--ansible`, because scripts read that list.
pub(super) fn sites(settings: &Settings, options: &Options) -> Option<Sites> {
    let mut of_kind = options.clone();
    if options.tree.kind != Some(ABOUT.name) {
        of_kind.tree.stacks = true;
        if options.tree.stacks || Sites::find(settings, &of_kind).is_ok() {
            return None;
        }
    }
    of_kind.tree.stacks = false;
    of_kind.tree.kind = Some(ABOUT.name);
    Sites::find(settings, &of_kind).ok()
}

pub(super) fn list(
    args: &Args,
    sites: &Sites,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let mut request = args.request();
    request.wants_runs = true;
    let mut results = Vec::new();
    for site in &sites.selected {
        match report.with_progress(site, "comparing", || site.review(&request)) {
            Ok(result) => results.push(result),
            Err(errors) => return Ok(report.errors(&errors, site.sources())),
        }
    }
    sites.join_accounts(results.iter_mut().map(|result| &mut result.diff), &request);
    let runs: Vec<_> = results.iter().flat_map(|result| &result.runs).collect();

    // CI takes an empty list for "no changes".
    let mut unplanned = BTreeSet::new();
    for result in results.iter().filter(|_| runs.is_empty()) {
        unplanned.extend(result.diff.gaps.values().flatten().cloned());
        if result.diff.has_new_errors() {
            unplanned.insert("a broken file".to_owned());
        }
        unplanned.extend(result.diff.unread_data.iter().cloned());
    }
    if !unplanned.is_empty() {
        let message = format!("cannot name the hosts that {} may change", first_of(&unplanned));
        let error = Diagnostic::error("diff-not-compared", message).hint("`strata diff` says why");
        report.show(&error.into(), &SourceMap::default());
        return Ok(Status::Operational);
    }
    if args.format.is_json() {
        output::print(
            &list_of(runs.iter().map(|run| record_of(run))),
            output::Format::Json,
            global,
        )?;
    } else {
        let mut text = String::new();
        for run in runs {
            let _ = writeln!(text, "{}", one_line(&command_of(run)));
        }
        terminal::show_text(&text, global)?;
    }
    for result in &results {
        let mut notes = Diagnostics::new();
        notes.extend(result.diff.notes());
        notes.extend(
            result
                .diff
                .not_read_in_words(global.verbose)
                .map(|words| Diagnostic::info("diff-unread", words)),
        );
        report.show(&notes, &SourceMap::default());
    }
    Ok(Status::Success)
}

fn command_of(run: &PlaybookRun) -> String {
    let mut command = format!("ansible-playbook {}", shell::word(&path_in(run, &run.playbook)));
    for source in &run.inventory {
        let _ = write!(command, " -i {}", shell::word(&path_in(run, source)));
    }
    if let Some(variable) = &run.extra_variable {
        let _ = write!(command, " -e {}", shell::word(variable));
    }
    let limit: Vec<_> = run.limit.iter().map(|name| shell::word(name)).collect();
    let _ = write!(command, " --check --diff --limit {}", limit.join(","));
    if run.directory == "." {
        command
    } else {
        format!("({} && {command})", change_to(&run.directory))
    }
}

/// Writes a path as Ansible finds it from its directory, and so that it is no option.
fn path_in(run: &PlaybookRun, path: &str) -> String {
    let path = from_directory(&run.directory, path);
    if path.starts_with('-') { format!("./{path}") } else { path }
}

fn record_of(run: &PlaybookRun) -> Value {
    record([
        ("directory", Value::string(&run.directory)),
        ("playbook", Value::string(path_in(run, &run.playbook))),
        (
            "inventory",
            list_of(run.inventory.iter().map(|source| Value::string(path_in(run, source)))),
        ),
        ("extra_variable", run.extra_variable.as_ref().map_or(Value::NULL, Value::string)),
        ("limit", list_of(run.limit.iter().map(Value::string))),
    ])
}
