//! Lints a layered manifest or a CCM document.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_hiera::Facts;
use strata_site::layered::{LayeredFleet, Project, files_of_environment};
use strata_site::lint::Report;
use strata_sources::{Revision, Version as GitVersion};

use super::filter::{Filter, confirm};
use super::refusals::{Refusals, listing_errors};
use super::since::Baseline;
use super::{Fixes, LintOptions, Linted, LintedSite};
use crate::Workspace;
use crate::project::{paths, reading};
use crate::repository::{real, revision_error};

pub(crate) fn lint(
    workspace: &Workspace,
    project: &Project,
    options: &LintOptions,
) -> Result<Linted<LintedSite>, Diagnostics> {
    let config = real(project.file());
    let mut filter = Filter::new(workspace, options, vec![config.clone()])?;
    let settings = filter.settings(workspace, options);
    let repository = workspace.repository()?;
    let (hosts, selected) = super::hosts(workspace, None, options.catalogs)?;
    let mut of_listing = Diagnostics::new();
    if options.catalogs && selected.is_none() && matches!(project, Project::Manifest { .. }) {
        of_listing = listing_errors(&workspace.facts_path()?, &hosts, &workspace.settings);
    }

    let outside = workspace.outside();
    let lint = |files: Arc<dyn Files>| -> (Report, Arc<SourceMap>) {
        let reading = reading(&files, &outside, &Arc::default());
        let refusals = Refusals { reading: &reading, of_listing: &of_listing };
        // An older revision or the index may lack an environment of the working tree.
        let is_there = |host: &&Facts| {
            let is_of_settings = matches!(project, Project::Settings(_));
            let own = files_of_environment(host).pop().filter(|_| is_of_settings);
            own.is_none_or(|it| files.exists(it) || !workspace.files().exists(it))
        };
        let report_for = |hosts: &[Facts]| {
            let hosts = hosts.iter().filter(is_there).cloned().collect();
            let fleet = LayeredFleet::new(project, &reading, &hosts);
            if options.catalogs {
                fleet.lint_for_run(&settings, &refusals)
            } else {
                fleet.lint(&settings, false)
            }
        };
        let mut report = report_for(&hosts);
        if let Some(selected) = &selected {
            let whole = std::mem::replace(&mut report, report_for(selected));
            confirm(&mut report, &reading.sources, &whole, &reading.sources);
        }
        (report, reading.sources)
    };
    if let Some(name) = &options.since {
        filter.baseline =
            Some(Baseline::read(name, &repository.root, &[], |files| Ok(lint(files)))?);
    }
    let (mut report, sources) = if options.staged {
        let staged = Revision::at(&repository.root, GitVersion::Staged, &[]);
        let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
        let linted = lint(staged.clone());
        staged.failure().map_or(Ok(linted), |error| Err(revision_error(error)))?
    } else {
        let (mut report, sources) = lint(Arc::clone(&workspace.version.files));
        report.notices.extend(repository.sparse_notice(&paths(project)));
        (report, sources)
    };
    Ok(Linted {
        older: filter.apply(&mut report, &sources),
        site: LintedSite {
            sources,
            hiera: None,
            has_stacks: workspace.has_stacks(),
            noun: workspace.noun(),
        },
        report,
        hosts: selected.as_ref().unwrap_or(&hosts).len(),
        config: Some(config),
        repository,
        fixes: Fixes::default(),
    })
}
