//! `strata fetch modules` in a layered project.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Severity, SourceMap, count};
use strata_fetch::modules::{Servers, usual_revisions};
use strata_kind_project::{ModuleLocker, Project};
use strata_manifest::{Lock, outline};
use strata_puppet::dependencies::FILES;
use strata_repository::Settings;

use super::{Context, Part};
use crate::compiling::show;
use crate::report::{Failure, Status, one_line, usage};

/// Returns the configuration of the site file, or else the working directory if it has HCL and lists no Puppet modules.
pub(super) fn root_module(site: &Settings) -> Option<PathBuf> {
    let mut entries = fs::read_dir(".").into_iter().flatten().flatten();
    let has_code = entries.any(|it| outline::is_module_file(&it.file_name().to_string_lossy()));
    let is_puppet = ["hiera.yaml"].iter().chain(&FILES).any(|it| Path::new(it).exists());
    match Project::named_in(site) {
        Some(Project::Manifest { configuration, .. }) => Some(configuration.into()),
        _ => (has_code && !is_puppet).then(|| ".".into()),
    }
}

pub(super) fn fetch(context: &Context<'_>, root_module: &Path) -> Result<Status, Failure> {
    let Context { args, report, .. } = context;
    if args.part == Some(Part::Hosts) {
        let hint = "to gather facts, use `strata deploy --save-facts`";
        return Err(usage("`strata fetch hosts` is only for a Hiera tree", hint).into());
    }
    if context.out().is_some() {
        return Err(strata_repository::only_for_hiera("`--out-dir`").into());
    }
    let servers = Servers { http: context.http(), ..Servers::default() };
    let mut locker = ModuleLocker::new(root_module, &context.cache, &servers);
    locker.updates = args.modules.update;
    locker.may_write = !args.modules.locked;
    let sources = Arc::new(SourceMap::default());
    let update = match report.during(|| "fetching modules".to_owned(), || locker.update(&sources)) {
        Ok(update) => update,
        Err(failure) => return Ok(show(failure, report, &sources)),
    };
    report.show(&update.messages, &sources);
    let has_revisions = fetch_revisions(context, &locker, root_module);
    if update.messages.has_errors() {
        return Ok(Status::Operational);
    }

    let mut fetched = 0;
    for (source, (commit, is_new)) in &update.commits {
        fetched += usize::from(*is_new);
        if *is_new || context.report.global.verbose {
            context.say(&format!("{} {commit:.7}", one_line(&source.to_string())))?;
        }
    }
    let unchanged = update.commits.len() - fetched;
    context.say(&format!("fetched {}, {unchanged} up to date", count(fetched, "commit")))?;
    if update.has_written {
        let verb = if update.commits.is_empty() { "removed" } else { "wrote" };
        context.say(&format!("{verb} {}; commit that", Lock::FILE_NAME))?;
    }
    Ok(if has_revisions { Status::Success } else { Status::Operational })
}

/// Returns whether it has fetched those that the user has named.
fn fetch_revisions(context: &Context<'_>, locker: &ModuleLocker<'_>, home: &Path) -> bool {
    let named = &context.args.modules.revision;
    let mut is_complete = true;
    for revision in if named.is_empty() { usual_revisions(home) } else { named.clone() } {
        if let Err(error) = locker.fetch_revision(&revision) {
            let severity = if named.is_empty() { Severity::Warning } else { Severity::Error };
            let note = format!("for the revision `{}`", one_line(&revision));
            context.show(Diagnostic { severity, ..error.note(note) });
            is_complete &= named.is_empty();
        }
    }
    is_complete
}
