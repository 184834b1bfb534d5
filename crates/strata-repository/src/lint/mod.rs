//! Lints a site, and keeps the findings that the options ask for. A kind brings the rules.

pub mod filter;
pub mod fix;
pub mod layers;
pub mod mentions;
pub mod since;

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::Files;
use strata_lookup::Facts;
use strata_site::About;
use strata_site::lint::{self, Rule};
use strata_site::secrets::Secrets;
use strata_sources::{Revision, Version as GitVersion};

use crate::{OpenSite, Repository, revision_error};
pub use fix::{Fixed, Fixes};

/// Each field is the argument of `strata lint` with the same name.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct LintOptions {
    pub paths: Vec<PathBuf>,
    pub select: Vec<Rule>,
    pub ignore: Vec<Rule>,
    pub since: Option<String>,
    pub staged: bool,
    pub catalogs: bool,
    /// Previews Puppet 8 instead of running the other rules.
    pub upgrade: bool,
    /// Turns the older errors that `since` must still show into warnings.
    pub excuses_older: bool,
    /// Makes fixes in memory, for the caller to write.
    pub fix: bool,
    /// Makes fixes in memory, only to show them.
    pub diff: bool,
}

impl LintOptions {
    pub const fn makes_fixes(&self) -> bool {
        self.fix || self.diff
    }
}

/// The findings in one version of the files, with the kind's `Site` that was read from those files.
pub struct Checked<Site> {
    pub site: Site,
    /// The locations of the findings refer to these.
    pub sources: Arc<SourceMap>,
    pub report: lint::Report,
    /// The number of findings that `--since` hides.
    pub older: usize,
}

/// Says whether the values in a finding look like no secret, so that a report may quote them.
pub type IsOrdinary = Box<dyn Fn(&Diagnostic, &Secrets) -> bool + Send>;

/// The result of [`OpenSite::lint`].
pub struct Linted {
    pub about: &'static About,
    /// The files after the fixes. Locations refer to them.
    pub sources: Arc<SourceMap>,
    /// The findings that remain.
    pub report: lint::Report,
    /// The number of findings that `since` hides.
    pub older: usize,
    /// The number of hosts that were checked.
    pub hosts: usize,
    /// The file that lists the levels, such as `hiera.yaml` or the manifest of a project.
    pub config: Option<PathBuf>,
    /// The paths in reports are relative to it.
    pub repository: Repository,
    /// Empty unless they were asked for.
    pub fixes: Fixes,
    pub is_ordinary: IsOrdinary,
}

/// The hosts that a run checks.
pub struct LintedHosts {
    /// The real hosts. Made-up samples prove nothing, so they are not among these.
    pub all: Arc<[Facts]>,
    /// The hosts of `--node` and `--where`.
    pub selected: Option<Arc<[Facts]>>,
}

impl LintedHosts {
    /// Applies the selection of a site to all its hosts.
    pub fn among(all: Vec<Facts>, site: &OpenSite) -> Result<Self, Diagnostics> {
        let all: Arc<[Facts]> = all.into();
        if !site.options.selects_hosts() {
            return Ok(Self { all, selected: None });
        }
        let samples = if all.is_empty() { site.kind.samples(site)? } else { Vec::new() };
        let selected = match site.new_host(&all, &samples)? {
            Some(new) => [new].into(),
            None if samples.is_empty() => site.selected(&all)?,
            None => site.selected_samples(&samples)?,
        };
        Ok(Self { all, selected: Some(selected) })
    }

    /// Returns the hosts as an earlier revision has them, so that the errors of a new or moved one are new.
    #[must_use]
    pub fn as_in(&self, files: &dyn Files, site: &OpenSite) -> Self {
        let all: Arc<[Facts]> = site.hosts_as_in(files, &self.all).into();
        let is_saved = |host: &Facts| self.all.iter().any(|saved| saved.name == host.name);
        let selected = self.selected.as_ref().map(|selected| match &selected[..] {
            [first, ..] if is_saved(first) => site.hosts_as_in(files, selected).into(),
            _ => Arc::clone(selected),
        });
        Self { all, selected }
    }

    /// The selected hosts, or else all.
    pub fn checked(&self) -> &Arc<[Facts]> {
        self.selected.as_ref().unwrap_or(&self.all)
    }
}

/// Says that a site has no hosts in an environment, or none at all.
pub fn note_missing_hosts(site: &OpenSite, environment: Option<&str>) -> Result<(), Diagnostics> {
    let of = environment.map_or_default(|name| format!(" for `{name}`"));
    let note = site.no_facts_note(format!("no facts{of}, so checks per host are skipped"))?;
    site.warn(note.note("if a host is left out, the data that only it reads looks unused").into());
    Ok(())
}

/// Runs a check on the staged files. The untracked entries of the `installed` directories count as staged.
pub fn check_staged<T>(
    repository: &Repository,
    installed: &[String],
    check: impl FnOnce(Arc<dyn Files>) -> Result<T, Diagnostics>,
) -> Result<T, Diagnostics> {
    let staged = Revision::at(&repository.root, GitVersion::Staged, installed);
    let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
    let checked = check(staged.clone())?;
    staged.failure().map_or(Ok(checked), |error| Err(revision_error(error)))
}
