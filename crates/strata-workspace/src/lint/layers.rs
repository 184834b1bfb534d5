//! Lints any site but a Hiera tree.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::Files;
use strata_hiera::Facts;
use strata_site::layered::files_of_environment;
use strata_site::lint::Report;
use strata_sources::{Revision, Version as GitVersion};

use super::filter::{Filter, confirm};
use super::refusals::Refusals;
use super::since::Baseline;
use super::{Fixes, LintOptions, Linted, LintedSite};
use crate::Workspace;
use crate::repository::{real, revision_error};

/// `of_listing` are the errors in the list of a project's hosts.
pub(crate) fn lint(
    workspace: &Workspace,
    options: &LintOptions,
    of_listing: &Diagnostics,
) -> Result<Linted<LintedSite>, Diagnostics> {
    if options.upgrade {
        return Err(Diagnostic::error("usage", "`--upgrade` needs a Puppet environment").into());
    }
    let mut inputs = workspace.kind().inputs();
    inputs.push(workspace.home()?);
    let config = real(&inputs[0]);
    let mut filter = Filter::new(workspace, options, vec![config.clone()])?;
    let settings = filter.settings(workspace, options);
    let repository = workspace.repository()?;
    let (hosts, selected) = super::hosts(workspace, None, options.catalogs)?;

    let lint = |files: Arc<dyn Files>| -> Result<(Report, Arc<SourceMap>), Diagnostics> {
        let reading = workspace.reading_of(&files);
        let refusals = Refusals { reading: &reading, of_listing };
        // An older revision or the index may lack an environment of the working tree.
        let is_there = |host: &&Facts| {
            let own = files_of_environment(host).pop().filter(|_| workspace.about().is_plain());
            own.is_none_or(|it| files.exists(it) || !workspace.files().exists(it))
        };
        let report_for = |hosts: &[Facts]| {
            let hosts = hosts.iter().filter(is_there).cloned().collect();
            let fleet = workspace.kind().layers(&reading, &hosts)?;
            Ok::<_, Diagnostics>(if options.catalogs {
                fleet.lint_for_run(&settings, &refusals)
            } else {
                fleet.lint(&settings, false)
            })
        };
        let mut report = report_for(&hosts)?;
        if let Some(selected) = &selected {
            let whole = std::mem::replace(&mut report, report_for(selected)?);
            confirm(&mut report, &reading.sources, &whole, &reading.sources);
        }
        Ok((report, reading.sources))
    };
    if let Some(name) = &options.since {
        filter.baseline = Some(Baseline::read(name, &repository.root, &[], lint)?);
    }
    let (mut report, sources) = if options.staged {
        let staged = Revision::at(&repository.root, GitVersion::Staged, &[]);
        let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
        let linted = lint(staged.clone())?;
        staged.failure().map_or(Ok(linted), |error| Err(revision_error(error)))?
    } else {
        let (mut report, sources) = lint(Arc::clone(&workspace.version.files))?;
        report.notices.extend(repository.sparse_notice(&inputs));
        (report, sources)
    };
    Ok(Linted {
        older: filter.apply(&mut report, &sources),
        site: LintedSite { sources, hiera: None, about: workspace.about() },
        report,
        hosts: selected.as_ref().unwrap_or(&hosts).len(),
        config: Some(config),
        repository,
        fixes: Fixes::default(),
    })
}
