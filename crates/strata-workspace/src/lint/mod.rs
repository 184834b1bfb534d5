//! Lints a workspace, and keeps the findings that the options ask for.

mod ccm;
mod environments;
mod filter;
mod fix;
pub(crate) mod layers;
mod refusals;
mod since;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::{Dialect, Facts};
use strata_kind_puppet::{Fleet, Site, samples};
use strata_secrets::HieraEyaml;
use strata_site::About;
use strata_site::lint::{self, Rule, Settings};
use strata_site::secrets::Names;
use strata_sources::{Revision, Version as GitVersion};

use crate::repository::{Repository, real, revision_error};
use crate::version::Version;
use crate::{TreeOptions, Workspace, layout};
use environments::{files_of, unchecked_notice};
use filter::{Filter, confirm};
pub use fix::{Fixed, Fixes};
pub(crate) use refusals::listing_errors;
use since::Baseline;

/// Each field is the argument of `strata lint` with the same name.
#[derive(Clone, Debug, Default)]
#[expect(missing_docs, reason = "the manual describes the options")]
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

/// The result of [`Workspace::lint`].
pub struct Linted<S = Site> {
    /// The site after the fixes. Locations refer to its sources.
    pub site: S,
    /// The findings that remain.
    pub report: lint::Report,
    /// The number of findings that `since` hides.
    pub older: usize,
    /// The number of hosts that were checked.
    pub hosts: usize,
    /// The `hiera.yaml` of the environment, or else of the global layer. For a project, its manifest or document.
    pub config: Option<PathBuf>,
    /// What reports are relative to.
    pub repository: Repository,
    /// Empty unless they were asked for.
    pub fixes: Fixes,
}

/// Any kind of site, as far as the output of `lint` needs it.
pub struct LintedSite {
    sources: Arc<SourceMap>,
    hiera: Option<Site>,
    about: &'static About,
}

impl Linted {
    pub(crate) fn into_any(self) -> Linted<LintedSite> {
        let Self { site, report, older, hosts, config, repository, fixes } = self;
        let site = LintedSite {
            sources: Arc::clone(site.sources()),
            hiera: Some(site),
            about: Fleet::ABOUT,
        };
        Linted { site, report, older, hosts, config, repository, fixes }
    }
}

impl LintedSite {
    /// The files that locations refer to.
    pub const fn sources(&self) -> &Arc<SourceMap> {
        &self.sources
    }

    /// Describes its kind.
    pub const fn about(&self) -> &'static About {
        self.about
    }

    /// Whether it is a Terraform repository.
    pub const fn has_stacks(&self) -> bool {
        self.about.has_plans
    }

    /// See [`Workspace::noun`].
    pub const fn noun(&self) -> &'static str {
        self.about.noun
    }

    /// See [`Site::has_ordinary_values`]. The layers of a project are never quoted.
    pub fn has_ordinary_values(&self, finding: &Diagnostic, names: &Names) -> bool {
        self.hiera.as_ref().is_some_and(|site| site.has_ordinary_values(finding, names))
    }
}

struct Linter<'a> {
    workspace: &'a Workspace,
    options: &'a LintOptions,
    filter: Filter,
    hosts: Arc<[Facts]>,
    /// The hosts of `--node` and `--where`.
    selected: Option<Arc<[Facts]>>,
    repository: Repository,
    settings: Settings,
    module_path: Vec<String>,
    /// The directory of the environment.
    home: PathBuf,
    /// The other environments. Their hosts are read on first use.
    others: Vec<(String, OnceLock<Vec<Facts>>)>,
    /// What no check of this run can see.
    notices: Vec<Diagnostic>,
}

/// The findings in one version of the files.
struct Checked {
    site: Site,
    report: lint::Report,
    /// The number of findings that `--since` hides.
    older: usize,
}

impl Workspace {
    /// Checks one environment against its Puppet code and its hosts.
    pub(crate) fn lint_tree(&self, options: &LintOptions) -> Result<Linted, Diagnostics> {
        let linter = Linter::new(self, options)?;
        let (fixes, Checked { site, report, older }) = if linter.is_fixing() {
            fix::plan(&linter)?
        } else {
            (Fixes::default(), linter.check_chosen_files()?)
        };
        let hosts = linter.selected.as_ref().unwrap_or(&linter.hosts).len();
        let config = linter.filter.configs.first().cloned();
        Ok(Linted { site, report, older, hosts, config, repository: linter.repository, fixes })
    }
}

impl<'a> Linter<'a> {
    fn new(workspace: &'a Workspace, options: &'a LintOptions) -> Result<Self, Diagnostics> {
        let trees = &workspace.options.tree;
        let tree = workspace.version.tree(trees, None)?;
        layout::check_assumed(trees, [&tree])?;
        let layout = tree.layout();
        let configs = layout.environment.iter().chain(&layout.global).map(real).collect();
        let filter = Filter::new(workspace, options, configs)?;
        let home = workspace.home()?;
        let repository = workspace.repository()?;
        if options.fix && !options.diff {
            repository.check_site_file(&home, &workspace.settings)?;
            if matches!(&trees.search, Some(Ok(found)) if found.is_a_guess()) {
                let error = Diagnostic::error(
                    "usage",
                    "`--fix` needs to know which hierarchy the hosts read",
                );
                return Err(error
                    .hint("if it is this one, run `strata init`; otherwise pass `--config`")
                    .into());
            }
        }
        let environment = tree.environment().filter(|_| trees.has_environments());
        let (hosts, selected) = hosts(workspace, environment, options.catalogs || options.upgrade)?;

        let mut directories: Vec<_> = layout.module_path.iter().map(PathBuf::from).collect();
        directories.push(home.clone());
        let sparse = repository.sparse_notice(&directories).filter(|_| !options.staged);
        let mut settings = filter.settings(workspace, options);
        settings.is_sparse = sparse.is_some();
        settings.is_fixing = options.fix || options.diff;

        let mut others = layout::environments(trees)?;
        others.retain(|name| Some(name.as_str()) != tree.environment());
        let mut notices = Vec::from_iter(sparse);
        notices.extend(unchecked_notice(trees, &others, &filter.paths)?);
        let mut linter = Self {
            workspace,
            options,
            filter,
            hosts,
            selected,
            repository,
            settings,
            module_path: layout.module_path.clone(),
            home: real(home),
            others: others.into_iter().map(|name| (name, OnceLock::new())).collect(),
            notices,
        };
        if let Some(name) = &options.since {
            let lint = |files| {
                let Checked { site, report, .. } =
                    linter.unfiltered(&Version::of(workspace.modules().beside(files)))?;
                Ok((report, Arc::clone(site.sources())))
            };
            linter.filter.baseline =
                Some(Baseline::read(name, &linter.repository.root, &linter.module_path, lint)?);
        }
        Ok(linter)
    }

    fn unfiltered(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let trees = &self.workspace.options.tree;
        if self.options.upgrade {
            return self.preview_upgrade(version);
        }
        let mut whole = if self.hosts.is_empty() && self.selected.is_some() {
            self.lint(self.open(trees, &[], version)?)
        } else {
            self.lint_hosts(trees, &self.hosts, version)?
        };
        self.confirm_in_others(&mut whole, version)?;
        let Some(selected) = &self.selected else { return Ok(whole) };
        let mut checked = self.lint_hosts(trees, selected, version)?;
        confirm(&mut checked.report, checked.site.sources(), &whole.report, whole.site.sources());
        Ok(checked)
    }

    fn open(
        &self,
        options: &TreeOptions,
        hosts: &[Facts],
        version: &Version,
    ) -> Result<Site, Diagnostics> {
        let mut tree = version.tree(options, None)?;
        if self.is_fixing() {
            // An encrypted value can look up the key that is about to be removed.
            tree = tree.with_decrypt(Arc::new(HieraEyaml::new()));
        }
        Ok(version.builder.site(tree, hosts))
    }

    fn lint_hosts(
        &self,
        trees: &TreeOptions,
        hosts: &Arc<[Facts]>,
        version: &Version,
    ) -> Result<Checked, Diagnostics> {
        let site = self.open(trees, hosts, version)?;
        if !self.options.catalogs {
            return Ok(self.lint(site));
        }
        let fleet = self.fleet(trees, hosts, version)?;
        Ok(Checked { report: site.lint_with_catalogs(&fleet, &self.settings), site, older: 0 })
    }

    fn preview_upgrade(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let hosts = self.selected.as_ref().unwrap_or(&self.hosts);
        let mut trees = self.workspace.options.tree.clone();
        trees.dialect = Some(Dialect::Puppet8);
        let new = self.fleet(&trees, hosts, version)?;
        trees.dialect = Some(Dialect::Puppet7);
        let old = self.fleet(&trees, hosts, version)?;
        let site = self.open(&trees, hosts, version)?;
        Ok(Checked { report: site.lint_upgrade([&old, &new], &self.settings), site, older: 0 })
    }

    /// Without hosts, it has those of the working tree's list, or else the samples of that version.
    fn fleet(
        &self,
        trees: &TreeOptions,
        hosts: &Hosts,
        version: &Version,
    ) -> Result<Fleet, Diagnostics> {
        let tree = version.tree(trees, None)?;
        let hosts = if !hosts.is_empty() {
            hosts
        } else if self.workspace.has_host_list() {
            &self.workspace.hosts_of_samples(&self.workspace.samples()?)?
        } else {
            &self.workspace.hosts_of_samples(&samples::of_trees(std::slice::from_ref(&tree)))?
        };
        Ok(version.builder.fleet(tree, hosts).with_systems(&trees.systems))
    }

    fn lint(&self, site: Site) -> Checked {
        Checked { report: site.lint(&self.settings), site, older: 0 }
    }

    const fn is_fixing(&self) -> bool {
        self.options.fix || self.options.diff
    }

    /// Checks the working tree, or the staged files.
    fn check_chosen_files(&self) -> Result<Checked, Diagnostics> {
        if !self.options.staged {
            return self.check(&self.workspace.version);
        }
        let staged = Revision::at(&self.repository.root, GitVersion::Staged, &self.module_path);
        let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
        let checked = self.check(&Version::of(self.workspace.modules().beside(staged.clone())))?;
        staged.failure().map_or(Ok(checked), |error| Err(revision_error(error)))
    }

    /// Opening every environment takes long. So unless data is about to be removed, this takes the files
    /// inside the environment's directory as its own.
    fn confirm_in_others(
        &self,
        checked: &mut Checked,
        version: &Version,
    ) -> Result<(), Diagnostics> {
        for (name, hosts) in &self.others {
            let mut dead = checked.files_with_dead_data();
            dead.retain(|file| self.is_fixing() || !file.starts_with(&self.home));
            if dead.is_empty() {
                break;
            }
            // Without hosts, a finding must hold for any host.
            let hosts = hosts.get_or_init(|| {
                self.workspace.read_hosts_quietly(Some(name)).unwrap_or_default().0
            });
            let mut options = self.workspace.options.tree.clone();
            options.environment = Some(name.clone());
            let site = self.open(&options, hosts, version)?;
            if !files_of(&site).is_disjoint(&dead) {
                checked.confirm_in(&self.lint(site), name);
            }
        }
        Ok(())
    }

    fn check(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let Checked { site, mut report, .. } = self.unfiltered(version)?;
        fix::withhold_outside(&mut report, site.sources(), &self.repository);
        report.notices.extend(self.notices.iter().cloned());
        report.notices.extend(site.unfetched_facts());
        let older = self.filter.apply(&mut report, site.sources());
        strata_kind_puppet::lint::join_variables(&mut report.findings);
        Ok(Checked { site, report, older })
    }
}

type Hosts = Arc<[Facts]>;

/// Returns all hosts, and the selected ones. Samples prove nothing, so they are not among the first.
fn hosts(
    workspace: &Workspace,
    environment: Option<&str>,
    takes_samples: bool,
) -> Result<(Hosts, Option<Hosts>), Diagnostics> {
    let hosts: Hosts = workspace.read_hosts(environment)?.into();
    let is_selected = workspace.options.select.is_given() || workspace.options.like.is_some();
    // Report an invalid list, even if this run does not need its hosts.
    workspace.host_list(&workspace.version)?;
    if hosts.is_empty() && takes_samples {
        let message = "there are no facts, so the catalogs are those of samples";
        workspace.warn(workspace.samples_note(message)?.into());
    } else if hosts.is_empty() && !is_selected && workspace.has_host_list() {
        let message = "the listed hosts have only some facts, so checks per host are skipped";
        let note = workspace.no_facts_note(message.to_owned())?;
        workspace.warn(note.hint("`strata lint --catalogs` compiles them").into());
    } else if hosts.is_empty() && !is_selected {
        let of = environment.map(|name| format!(" for `{name}`")).unwrap_or_default();
        let note =
            workspace.no_facts_note(format!("no facts{of}, so checks per host are skipped"))?;
        workspace.warn(
            note.note("if a host is left out, the data that only it reads looks unused").into(),
        );
    }
    if !is_selected {
        return Ok((hosts, None));
    }
    let samples = if hosts.is_empty() { workspace.samples()? } else { Vec::new() };
    let selected = match workspace.new_host(&hosts, &samples)? {
        Some(new) => [new].into(),
        None if hosts.is_empty() => workspace.selected_samples(&samples)?,
        None => workspace.selected(&hosts)?,
    };
    Ok((hosts, Some(selected)))
}
