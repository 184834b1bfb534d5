//! Lints any site but a Hiera tree.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files;
use strata_hiera::Facts;
use strata_kind_project::lint::Depth;
use strata_kind_settings::files_of_environment;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::lint::{Report, Rule, Settings, withhold};
use strata_sources::{Revision, Version as GitVersion};

use super::filter::{Filter, confirm, confirm_fixes};
use super::refusals::Refusals;
use super::since::Baseline;
use super::{Fixes, Hosts, LintOptions, Linted, LintedSite, fix};
use crate::Workspace;
use crate::repository::{Repository, real, revision_error};

pub(super) struct LayerLinter<'a> {
    pub workspace: &'a Workspace,
    options: &'a LintOptions,
    of_listing: &'a Diagnostics,
    filter: Filter,
    settings: Settings,
    repository: Repository,
    hosts: Hosts,
    /// The hosts of `--node` and `--where`.
    selected: Option<Hosts>,
    /// All hosts, if `--environment` keeps some out of `hosts`. A fix must be safe for them too.
    of_all_environments: Option<Vec<Facts>>,
    /// The reason why no finding of this run has a fix.
    doubt: Option<&'static str>,
}

/// The findings in one version of the files.
pub(super) struct CheckedLayers {
    /// If any finding has a fix, it has all hosts, also the unselected ones. Locations refer to its sources.
    pub fleet: LayeredFleet,
    pub report: Report,
    /// The number of findings that `--since` hides.
    older: usize,
}

/// `of_listing` are the errors in the list of a project's hosts.
pub(crate) fn lint(
    workspace: &Workspace,
    options: &LintOptions,
    of_listing: &Diagnostics,
) -> Result<Linted<LintedSite>, Diagnostics> {
    if options.upgrade {
        return Err(Diagnostic::error("usage", "`--upgrade` needs a Puppet environment").into());
    }
    let home = workspace.home()?;
    let mut inputs = workspace.kind().inputs();
    inputs.push(home.clone());
    let config = real(&inputs[0]);
    let filter = Filter::new(workspace, options, vec![config.clone()])?;
    let repository = workspace.repository()?;
    let (hosts, selected) = super::hosts(workspace, None, options.catalogs)?;

    let is_guessed = workspace.options.tree.guess.is_some();
    let sparse = if options.staged { None } else { repository.sparse_notice(&inputs) };
    let doubt = if is_guessed {
        Some("Strata has only guessed which files are read together")
    } else if sparse.is_some() {
        Some("the sparse checkout leaves out files that may need it")
    } else if repository.check_site_file(&home, &workspace.settings).is_err() {
        Some("Strata has not read the site's own `strata.toml`, which may allow it")
    } else {
        None
    };
    let mut linter = LayerLinter {
        workspace,
        options,
        of_listing,
        settings: filter.settings(workspace, options),
        filter,
        repository,
        hosts,
        selected,
        of_all_environments: workspace.kind().hosts_of_all_environments(workspace)?,
        doubt,
    };
    if let Some(name) = &options.since {
        let lint = |files: Arc<dyn Files>| {
            let CheckedLayers { fleet, report, .. } = linter.unfiltered(&files)?;
            Ok((report, Arc::clone(fleet.source_map())))
        };
        linter.filter.baseline = Some(Baseline::read(name, &linter.repository.root, &[], lint)?);
    }

    let is_fixing = options.fix || options.diff;
    let (fixes, CheckedLayers { fleet, mut report, older }) = if is_fixing && !options.staged {
        fix::plan_layers(&linter)?
    } else {
        (Fixes::default(), linter.check_chosen_files()?)
    };
    report.notices.extend(sparse);
    if is_fixing && is_guessed {
        advise_init(&mut report);
    }
    let sources = Arc::clone(fleet.source_map());
    Ok(Linted {
        site: LintedSite { sources, hiera: None, about: workspace.about() },
        report,
        older,
        hosts: linter.selected.as_ref().unwrap_or(&linter.hosts).len(),
        config: Some(config),
        repository: linter.repository,
        fixes,
    })
}

/// Says in the help of each finding how to get its fix, because the concise format has no notes.
fn advise_init(report: &mut Report) {
    for finding in &mut report.findings {
        if finding.code == Rule::Redundant.code() {
            let hint = "`--fix` leaves guessed files alone; run `strata init` to list them";
            finding.hint = Some(hint.to_owned());
        }
    }
}

impl LayerLinter<'_> {
    /// Checks the working tree, or the staged files.
    fn check_chosen_files(&self) -> Result<CheckedLayers, Diagnostics> {
        if !self.options.staged {
            return self.check(&self.workspace.version.files);
        }
        let staged = Revision::at(&self.repository.root, GitVersion::Staged, &[]);
        let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
        let files: Arc<dyn Files> = staged.clone();
        let checked = self.check(&files)?;
        staged.failure().map_or(Ok(checked), |error| Err(revision_error(error)))
    }

    pub(super) fn check(&self, files: &Arc<dyn Files>) -> Result<CheckedLayers, Diagnostics> {
        let CheckedLayers { fleet, mut report, .. } = self.unfiltered(files)?;
        if let Some(reason) = self.doubt {
            for finding in &mut report.findings {
                withhold(finding, reason);
            }
        }
        fix::withhold_outside(&mut report, fleet.source_map(), &self.repository);
        let older = self.filter.apply(&mut report, fleet.source_map());
        Ok(CheckedLayers { fleet, report, older })
    }

    /// Reads the hosts of [`CheckedLayers::fleet`] from other files.
    pub(super) fn read_all_hosts(
        &self,
        files: &Arc<dyn Files>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let hosts = self.of_all_environments.as_deref().unwrap_or(&self.hosts);
        self.read(&crate::layers::reading(files, &Arc::default()), hosts)
    }

    fn unfiltered(&self, files: &Arc<dyn Files>) -> Result<CheckedLayers, Diagnostics> {
        let reading = crate::layers::reading(files, &Arc::default());
        let sources = &reading.sources;
        let mut fleet = self.read(&reading, &self.hosts)?;
        let mut report = self.lint(&reading, &fleet);
        if let Some(selected) = &self.selected {
            let mut of_selected = self.lint(&reading, &self.read(&reading, selected)?);
            confirm(&mut of_selected, sources, &report, sources);
            report = of_selected;
        }
        if let Some(all) = &self.of_all_environments
            && report.findings.iter().any(|finding| finding.fix.is_some())
        {
            fleet = self.read(&reading, all)?;
            confirm_fixes(&mut report, sources, &self.lint(&reading, &fleet), sources);
        }
        Ok(CheckedLayers { fleet, report, older: 0 })
    }

    fn read(&self, reading: &Reading, hosts: &[Facts]) -> Result<LayeredFleet, Diagnostics> {
        let workspace = self.workspace;
        // An older revision or the index may lack an environment of the working tree.
        let is_there = |host: &&Facts| {
            let own = files_of_environment(host).pop().filter(|_| workspace.about().is_plain());
            own.is_none_or(|file| reading.files.exists(file) || !workspace.files().exists(file))
        };
        workspace.kind().layers(
            workspace,
            reading,
            &hosts.iter().filter(is_there).cloned().collect(),
        )
    }

    fn lint(&self, reading: &Reading, fleet: &LayeredFleet) -> Report {
        if self.options.catalogs && self.workspace.project().is_some() {
            let refusals = Refusals { reading, of_listing: self.of_listing };
            strata_kind_project::lint::lint(fleet, &self.settings, Depth::Run(&refusals))
        } else {
            self.workspace.kind().lint_layers(fleet, &self.settings)
        }
    }
}
