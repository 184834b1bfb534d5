//! Lints a workspace, and keeps the findings that the options ask for.

mod environments;
mod fix;
mod since;

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_files::path::PathExt as _;
use strata_hiera::{Facts, Tree};
use strata_secrets::HieraEyaml;
use strata_site::Site;
use strata_site::lint::{self, Rule, Settings};
use strata_sources::{Revision, Version as GitVersion};

use crate::repository::{Repository, existing, real, revision_error};
use crate::version::Version;
use crate::{TreeOptions, Workspace, layout};
use environments::{files_of, unchecked_notice};
pub use fix::{Fixed, Fixes};
use since::Baseline;

/// Each field is the argument of `strata lint` with the same name.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the manual describes the options")]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct LintOptions {
    pub paths: Vec<PathBuf>,
    pub select: Vec<Rule>,
    pub ignore: Vec<Rule>,
    pub since: Option<String>,
    pub staged: bool,
    pub catalogs: bool,
    /// Makes fixes in memory, for the caller to write.
    pub fix: bool,
    /// Makes fixes in memory, only to show them.
    pub diff: bool,
}

/// The result of [`Workspace::lint`].
#[non_exhaustive]
pub struct Linted {
    /// The site after the fixes. Locations refer to its sources.
    pub site: Site,
    /// The findings that remain.
    pub report: lint::Report,
    /// The number of findings that `since` hides.
    pub older: usize,
    /// The number of hosts that were checked.
    pub hosts: usize,
    /// The `hiera.yaml` of the environment, or else of the global layer.
    pub config: Option<PathBuf>,
    /// What reports are relative to.
    pub repository: Repository,
    /// Empty unless they were asked for.
    pub fixes: Fixes,
}

struct Linter<'a> {
    workspace: &'a Workspace,
    options: &'a LintOptions,
    /// The rules that the options or the site file leave out.
    ignored: Vec<Rule>,
    hosts: Arc<[Facts]>,
    /// The hosts of `--node` and `--where`.
    selected: Option<Arc<[Facts]>>,
    repository: Repository,
    settings: Settings,
    /// The PATH arguments, resolved.
    paths: Vec<PathBuf>,
    /// The hiera.yaml of the environment and of the global layer.
    configs: Vec<PathBuf>,
    module_path: Vec<String>,
    /// The directory of the environment.
    home: PathBuf,
    /// The other environments. Their hosts are read on first use.
    others: Vec<(String, OnceLock<Vec<Facts>>)>,
    baseline: Option<Baseline>,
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
    pub fn lint(&self, options: &LintOptions) -> Result<Linted, Diagnostics> {
        let linter = Linter::new(self, options)?;
        let (fixes, Checked { site, report, older }) = if linter.is_fixing() {
            fix::plan(&linter)?
        } else {
            (Fixes::default(), linter.check_chosen_files()?)
        };
        let hosts = linter.selected.as_ref().unwrap_or(&linter.hosts).len();
        let config = linter.configs.first().cloned();
        Ok(Linted { site, report, older, hosts, config, repository: linter.repository, fixes })
    }

    /// Returns the findings in one data file. After an [edit](Self::apply), this is much faster than `lint`.
    ///
    /// Locations refer to [`Self::sources`].
    pub fn findings_in(&self, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        let site = if let Some(site) = self.site.get() {
            site
        } else {
            let tree = self.version.tree(&self.options.tree, None)?;
            let environment = tree.environment().filter(|_| self.options.tree.has_environments());
            let (hosts, _) = self.read_hosts_quietly(environment)?;
            self.site.get_or_init(|| self.version.builder.site(tree, &hosts))
        };
        let identity = self.version.files.identity(&path.slashed());
        let Some(name) = site.paths_of(&identity).first().copied() else { return Ok(Vec::new()) };
        Ok(site.lint_file(name, &self.settings.lint))
    }
}

impl<'a> Linter<'a> {
    fn new(workspace: &'a Workspace, options: &'a LintOptions) -> Result<Self, Diagnostics> {
        let trees = &workspace.options.tree;
        let tree = workspace.version.tree(trees, None)?;
        layout::check_assumed(trees, [&tree])?;
        let paths =
            options.paths.iter().map(|path| existing(path)).collect::<Result<Vec<_>, _>>()?;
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
        let (hosts, selected) = hosts(workspace, &tree, options.catalogs)?;

        let layout = tree.layout();
        let mut directories: Vec<_> = layout.module_path.iter().map(PathBuf::from).collect();
        directories.push(home.clone());
        let sparse = repository.sparse_notice(&directories).filter(|_| !options.staged);
        let ignored = ignored_rules(workspace, options);
        let mut settings = settings(workspace, options, &ignored);
        settings.is_sparse = sparse.is_some();

        let mut others = layout::environments(trees)?;
        others.retain(|name| Some(name.as_str()) != tree.environment());
        let mut notices = Vec::from_iter(sparse);
        notices.extend(unchecked_notice(trees, &others, &paths)?);
        let linter = Self {
            workspace,
            options,
            ignored,
            hosts,
            selected,
            repository,
            settings,
            paths,
            configs: layout.environment.iter().chain(&layout.global).map(real).collect(),
            module_path: layout.module_path.clone(),
            home: real(home),
            others: others.into_iter().map(|name| (name, OnceLock::new())).collect(),
            baseline: None,
            notices,
        };
        let baseline = options.since.as_ref().map(|name| Baseline::read(name, &linter));
        Ok(Self { baseline: baseline.transpose()?, ..linter })
    }

    fn unfiltered(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let trees = &self.workspace.options.tree;
        let mut whole = self.lint_hosts(trees, &self.hosts, version)?;
        self.confirm_in_others(&mut whole, version)?;
        let Some(selected) = &self.selected else { return Ok(whole) };
        let mut checked = self.lint_hosts(trees, selected, version)?;
        checked.confirm(&whole);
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
        let fleet = version.builder.fleet(version.tree(trees, None)?, hosts);
        Ok(Checked { report: site.lint_with_catalogs(&fleet, &self.settings), site, older: 0 })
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
        let Checked { site, mut report, mut older } = self.unfiltered(version)?;
        let mut baseline = self.baseline.clone();
        report.findings.retain_mut(|finding| {
            let file = file_of(finding, &site);
            if finding.fix.is_some() && !real(&file).starts_with(&self.repository.root) {
                lint::withhold(finding, "the file is outside the repository");
            }
            let is_old = baseline.as_mut().is_some_and(|baseline| baseline.take(finding, &file));
            // A broken hiera.yaml hides other findings, so no filter may hide it.
            let is_fatal = finding.severity == Severity::Error
                && (report.files == 0 || self.configs.contains(&real(&file)));
            let is_wanted = self.is_wanted(finding, &file);
            older += usize::from(is_old && is_wanted && !is_fatal);
            is_fatal || !is_old && is_wanted
        });
        lint::join_variables(&mut report.findings);
        report.notices.extend(self.notices.iter().cloned());
        report.notices.extend(site.unfetched_facts());
        report.notices.extend(self.baseline.iter().filter_map(Baseline::notice));
        Ok(Checked { site, report, older })
    }

    fn is_wanted(&self, finding: &Diagnostic, file: &str) -> bool {
        // A link counts both where it is and where it leads.
        let is_named = || {
            let places =
                Path::new(file).ancestors().take_while(|place| place.file_name().is_some());
            places.map(real).any(|place| self.paths.iter().any(|path| place.starts_with(path)))
        };
        !self.ignored.iter().any(|rule| rule.code() == finding.code)
            && (self.paths.is_empty() || file.is_empty() || is_named())
    }
}

impl Checked {
    /// Drops the findings that hold only because hosts are left out, such as that of an unread file.
    fn confirm(&mut self, whole: &Self) {
        let identity = |finding: &Diagnostic, site: &Site| {
            let place = finding.primary.as_ref().and_then(|it| site.sources().resolve(it.span));
            (finding.code, place.map(|(file, range)| (file.name().to_owned(), range.start)))
        };
        let findings = whole.report.findings.iter();
        let has_fix: HashMap<_, _> =
            findings.map(|it| (identity(it, &whole.site), it.fix.is_some())).collect();
        self.report.findings.retain_mut(|finding| {
            let has_fix = has_fix.get(&identity(finding, &self.site));
            if has_fix != Some(&true) {
                lint::withhold(finding, "it is not proved safe for the other hosts");
            }
            // An error needs only one host.
            has_fix.is_some() || finding.severity == Severity::Error
        });
    }
}

type Hosts = Arc<[Facts]>;

/// Returns all hosts, and the selected ones. Samples prove nothing, so they are not among the first.
fn hosts(
    workspace: &Workspace,
    tree: &Tree,
    needs_hosts: bool,
) -> Result<(Hosts, Option<Hosts>), Diagnostics> {
    let environment = tree.environment().filter(|_| workspace.options.tree.has_environments());
    let hosts: Hosts = workspace.read_hosts(environment)?.into();
    let is_selected = workspace.options.select.is_given() || workspace.options.like.is_some();
    if hosts.is_empty() && needs_hosts {
        return Err(workspace.no_hosts()?.into());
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

/// `select` wins over the site file.
fn ignored_rules(workspace: &Workspace, options: &LintOptions) -> Vec<Rule> {
    let mut ignored = options.ignore.clone();
    if options.select.is_empty() {
        ignored.extend(&workspace.settings.lint.ignore);
    } else {
        ignored.extend(Rule::ALL.iter().filter(|rule| !options.select.contains(rule)));
    }
    ignored
}

/// Some ignored rules still run: `syntax` for hiera.yaml, and all that `unused-allow` asks about.
fn settings(workspace: &Workspace, options: &LintOptions, ignored: &[Rule]) -> Settings {
    let mut settings = workspace.settings.lint.clone();
    settings.has_all_environments = workspace.options.tree.has_environments();
    settings.ignore.clear();
    if !options.select.contains(&Rule::UnusedAllow) {
        settings.ignore.extend(ignored.iter().filter(|rule| **rule != Rule::Syntax));
    }
    settings
}

/// Returns the name of a finding's file, which is empty if it has no location.
fn file_of(finding: &Diagnostic, site: &Site) -> String {
    let file = finding.primary.as_ref().and_then(|label| site.sources().file_at(label.span.start));
    file.map(|file| file.name().to_owned()).unwrap_or_default()
}
