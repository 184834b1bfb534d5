//! Lints one state of the files, and keeps the findings that the arguments ask for.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap};
use strata_files::{Disk, Files};
use strata_hiera::{Facts, Tree};
use strata_secrets::HieraEyaml;
use strata_site::Site;
use strata_site::lint::{self, Rule, Settings};
use strata_sources::{Revision, Version};

use super::Args;
use super::environments::{files_of, unchecked_notice};
use super::since::Baseline;
use crate::fleet::{NO_FACTS, disk};
use crate::report::Report;
use crate::repository::{Repository, existing, real, revision_error};
use crate::site;
use crate::tree::{self, TreeOptions};

pub(super) struct Linter<'a> {
    pub(super) args: &'a Args,
    pub(super) hosts: Vec<Facts>,
    /// The hosts of `--node` and `--where`.
    pub(super) selected: Option<Vec<Facts>>,
    pub(super) repository: Repository,
    settings: Settings,
    /// The PATH arguments, resolved.
    paths: Vec<PathBuf>,
    /// The hiera.yaml of the environment and of the global layer.
    pub(super) configs: Vec<PathBuf>,
    module_path: Vec<String>,
    /// The directory of the environment.
    home: PathBuf,
    /// The other environments. Their hosts are read on first use.
    others: Vec<(String, OnceLock<Vec<Facts>>)>,
    baseline: Option<Baseline>,
    /// What no check of this run can see.
    notices: Vec<Diagnostic>,
}

pub(super) struct Checked {
    pub(super) site: Site,
    pub(super) report: lint::Report,
    /// The number of findings that `--since` hides.
    pub(super) older: usize,
}

impl<'a> Linter<'a> {
    pub(super) fn new(
        args: &'a Args,
        site: &site::Site,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let tree = tree::open(&args.fleet.tree, None, Arc::new(Disk::unconfined()))?;
        tree::check_assumed(&args.fleet.tree, [&tree])?;
        let paths = args.paths.iter().map(|path| existing(path)).collect::<Result<Vec<_>, _>>()?;
        let layout = tree.layout();
        let configs: Vec<_> = layout.environment.iter().chain(&layout.global).cloned().collect();
        let home = &tree::home(&args.fleet.tree)?;
        let repository = Repository::around(home, site)?;
        if args.fix && !args.diff {
            repository.check_site_file(home, site)?;
        }
        let hosts = hosts(args, &tree, report, sources)?;
        let selected =
            args.fleet.select.is_given().then(|| args.fleet.selected(hosts.clone(), sources));
        let mut directories: Vec<_> = layout.module_path.iter().map(real).collect();
        directories.push(real(home));
        let sparse = repository.sparse_notice(&directories).filter(|_| !args.staged);
        let mut settings = settings(args, site);
        settings.is_sparse = sparse.is_some();
        let mut others = tree::environments(&args.fleet.tree)?;
        others.retain(|name| Some(name.as_str()) != tree.environment());
        let mut notices = Vec::from_iter(sparse);
        notices.extend(unchecked_notice(&args.fleet.tree, &others, &paths)?);
        let linter = Self {
            notices,
            module_path: layout.module_path.clone(),
            home: real(home),
            others: others.into_iter().map(|name| (name, OnceLock::new())).collect(),
            args,
            hosts,
            selected: selected.transpose()?,
            repository,
            settings,
            paths,
            configs: configs.iter().map(real).collect(),
            baseline: None,
        };
        let baseline =
            args.since.as_ref().map(|name| Baseline::read(name, &linter, &layout.module_path));
        Ok(Self { baseline: baseline.transpose()?, ..linter })
    }

    pub(super) fn unfiltered(&self, files: Arc<dyn Files>) -> Result<Checked, Diagnostics> {
        let lint = |hosts: &[Facts], files| {
            Ok::<_, Diagnostics>(self.lint(self.open(&self.args.fleet.tree, hosts, files)?))
        };
        let mut whole = lint(&self.hosts, Arc::clone(&files))?;
        self.confirm_in_others(&mut whole, &files)?;
        let Some(selected) = &self.selected else { return Ok(whole) };
        let mut checked = lint(selected, files)?;
        checked.confirm(&whole);
        Ok(checked)
    }

    fn open(
        &self,
        options: &TreeOptions,
        hosts: &[Facts],
        files: Arc<dyn Files>,
    ) -> Result<Site, Diagnostics> {
        let mut tree = tree::open(options, None, files)?;
        if self.is_fixing() {
            // An encrypted value can look up the key that is about to be removed.
            tree = tree.with_decrypt(Arc::new(HieraEyaml::new()));
        }
        Ok(Site::new(tree, hosts))
    }

    fn lint(&self, site: Site) -> Checked {
        Checked { report: site.lint(&self.settings), site, older: 0 }
    }

    pub(super) const fn is_fixing(&self) -> bool {
        self.args.fix || self.args.diff
    }

    /// Checks the working tree, or the staged files.
    pub(super) fn check_chosen_files(&self) -> Result<Checked, Diagnostics> {
        if !self.args.staged {
            return self.check(disk());
        }
        let staged = Revision::at(&self.repository.root, Version::Staged, &self.module_path);
        let staged = Arc::new(staged.map_err(|error| revision_error(&error))?);
        let checked = self.check(staged.clone())?;
        staged.failure().map_or(Ok(checked), |error| Err(revision_error(error)))
    }

    /// Opening every environment takes long. So unless data is about to be removed, this takes the files
    /// inside the environment's directory as its own.
    fn confirm_in_others(
        &self,
        checked: &mut Checked,
        files: &Arc<dyn Files>,
    ) -> Result<(), Diagnostics> {
        for (name, hosts) in &self.others {
            let mut dead = checked.files_with_dead_data();
            dead.retain(|file| self.is_fixing() || !file.starts_with(&self.home));
            if dead.is_empty() {
                break;
            }
            // Without hosts, a finding must hold for any host.
            let hosts = hosts.get_or_init(|| {
                let (report, sources) = (Report::quiet(), SourceMap::default());
                self.args.fleet.read_hosts(Some(name), &report, &sources).unwrap_or_default()
            });
            let mut options = self.args.fleet.tree.clone();
            options.environment = Some(name.clone());
            let site = self.open(&options, hosts, Arc::clone(files))?;
            if !files_of(&site).is_disjoint(&dead) {
                checked.confirm_in(&self.lint(site), name);
            }
        }
        Ok(())
    }

    pub(super) fn check(&self, files: Arc<dyn Files>) -> Result<Checked, Diagnostics> {
        let Checked { site, mut report, mut older } = self.unfiltered(files)?;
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
        report.notices.extend(self.notices.iter().cloned());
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
        !self.args.ignore.iter().any(|rule| rule.code() == finding.code)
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

fn hosts(
    args: &Args,
    tree: &Tree,
    report: &Report,
    sources: &SourceMap,
) -> Result<Vec<Facts>, Diagnostics> {
    let environment = tree.environment().filter(|_| args.fleet.tree.has_environments());
    let hosts = args.fleet.read_hosts(environment, report, sources)?;
    if hosts.is_empty() && args.fleet.select.is_given() {
        return Err(args.fleet.no_hosts()?.into());
    } else if hosts.is_empty() {
        let of = environment.map(|name| format!(" for `{name}`")).unwrap_or_default();
        let note =
            Diagnostic::info(NO_FACTS, format!("no facts{of}, so checks per host are skipped"))
                .note("if a host is left out, the data that only it reads looks unused")
                .hint(args.fleet.facts_hint()?);
        report.show(&note.into(), sources);
    }
    Ok(hosts)
}

/// Some ignored rules still run: `syntax` for hiera.yaml, and all that `unused-allow` asks about.
fn settings(args: &Args, site: &site::Site) -> Settings {
    let mut settings = site.lint.clone();
    settings.has_all_environments = args.fleet.tree.has_environments();
    settings.ignore.clear();
    if !args.select.contains(&Rule::UnusedAllow) {
        settings.ignore.extend(args.ignore.iter().filter(|rule| **rule != Rule::Syntax));
    }
    settings
}

/// Returns the name of a finding's file, which is empty if it has no location.
pub(super) fn file_of(finding: &Diagnostic, site: &Site) -> String {
    let file = finding.primary.as_ref().and_then(|label| site.sources().file_at(label.span.start));
    file.map(|file| file.name().to_owned()).unwrap_or_default()
}
