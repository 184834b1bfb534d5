//! Runs each test for the hosts of the sites that it is about.

mod files;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, one_line};
use strata_files::DecryptSops;
use strata_lookup::{Facts, UnknownFact};
use strata_repository::Repository;
use strata_repository::hosts::SiteHosts;
use strata_site::secrets::{Audience, PublishingFilter};
use strata_site::test::{self, Test, Verdict};
use strata_site::{AnyFleet, HostId};

use crate::{Options, Sites, Workspace};
use files::{DIRECTORY, Suite, files_in, id};

/// The arguments of `strata test`.
#[derive(Clone, Default)]
pub struct TestOptions {
    /// Files of tests, or directories of them. Without any, the site's own directory is read.
    pub files: Vec<PathBuf>,
    /// Whether a directory may have no tests.
    pub allow_empty: bool,
    /// Who reads the results.
    pub audience: Audience,
    /// With it, tests see the plain text of encrypted values, also of those of eyaml.
    pub sops: Option<Arc<dyn DecryptSops>>,
}

/// The result of [`Sites::test`], for one site.
pub struct Tested {
    /// The tests, in the order of their files.
    pub tests: Vec<Test>,
    /// For each test.
    pub verdicts: Vec<Verdict>,
    /// It has all hosts, because the `where` of a test must match one of them.
    pub fleet: Arc<dyn AnyFleet>,
    /// The number of hosts that were tested.
    pub selected: usize,
    /// Notes about the files that did not run, and about what the tests could not see.
    pub unchecked: Diagnostics,
    /// What reports are relative to.
    pub repository: Repository,
}

/// A site with the tests that may be for it.
struct Run<'s> {
    site: &'s Workspace,
    selected: Vec<HostId>,
    tested: Tested,
}

/// Each site with its results.
type Results<'s> = Vec<(&'s Workspace, Tested)>;

impl Sites {
    /// Runs each test for the sites that it is about. The result has each site with a test, or else the first.
    pub fn test(&self, options: &TestOptions) -> Result<Results<'_>, Report> {
        let sites: Vec<_> = self.selected.iter().chain(&self.left_out).collect();
        run(&sites, self.selected.len(), options)
    }
}

/// Only the first `selected` sites have selected hosts. The tests of the others are skipped.
fn run<'s>(
    sites: &[&'s Workspace],
    selected: usize,
    options: &TestOptions,
) -> Result<Results<'s>, Report> {
    let Suite { by_site, owners, mut notes } = Suite::read(sites, options)?;
    let mut runs: Vec<Run<'s>> = Vec::new();
    for (at, (site, tests)) in sites.iter().zip(by_site).enumerate() {
        if tests.is_empty() && (at > 0 || !owners.is_empty()) {
            continue;
        }
        // The tests beside a site file may be for any site that it lists.
        let is_spare = at > 0
            && !site.is_listed_in_site_file()
            && tests.iter().all(|test| runs.iter().any(|run| run.has(test)));
        match Run::open(site, at < selected, tests, options) {
            Ok(run) => runs.push(run),
            Err(_) if is_spare => {
                notes.push(not_checked(
                    "the errors in",
                    site.label.as_deref().unwrap_or(site.kind_name()),
                ));
            }
            Err(errors) => return Err(Report::new(errors, site.sources())),
        }
    }

    for run in &mut runs {
        run.tested.verdicts = run.tested.fleet.test(&run.tested.tests, &run.selected);
    }
    // A test is for the sites with most of its keys and facts, then with its hosts, and then with its site file.
    keep_best(&mut runs, |run, at| {
        let test = &run.tested.tests[at];
        let fleet = &*run.tested.fleet;
        let owner = owners[&id(test)];
        let is_own = owner.label == run.site.label;
        let met = test.needs_met_by(fleet);
        let is_preferred = match met {
            Some(0) => std::ptr::eq(owner, run.site),
            Some(_) => is_own,
            None => is_own || test.keys().any(|key| fleet.has_root_of(key)),
        };
        (met, met != Some(0) && !run.tested.verdicts[at].misses_the_site(), is_preferred)
    });
    for run in &mut runs {
        run.finish(options.audience);
    }

    runs.retain(|run| !run.tested.tests.is_empty() || owners.is_empty());
    notes.extend(std::mem::take(&mut runs[0].tested.unchecked));
    runs[0].tested.unchecked = notes;
    Ok(runs.into_iter().map(|run| (run.site, run.tested)).collect())
}

/// Leaves each test only to the runs that rank highest for it.
fn keep_best<R: Ord + Copy>(runs: &mut [Run<'_>], rank: impl Fn(&Run<'_>, usize) -> R) {
    if runs.len() == 1 {
        return;
    }
    let mut best = BTreeMap::new();
    for run in &*runs {
        for (at, test) in run.tested.tests.iter().enumerate() {
            let highest = best.entry(id(test)).or_insert(None);
            *highest = Some(rank(run, at)).max(*highest);
        }
    }
    for run in runs {
        for at in (0..run.tested.tests.len()).rev() {
            if Some(rank(run, at)) < best[&id(&run.tested.tests[at])] {
                run.tested.tests.remove(at);
                run.tested.verdicts.remove(at);
            }
        }
    }
}

impl<'s> Run<'s> {
    fn open(
        site: &'s Workspace,
        is_selected: bool,
        tests: Vec<Test>,
        options: &TestOptions,
    ) -> Result<Self, Diagnostics> {
        let SiteHosts { all, samples, new, missing_environments, .. } = site.hosts()?.clone();
        let (hosts, selected) = match new {
            Some(new) if new.is_sample() => ([new].into(), vec![0]),
            Some(new) => (all.iter().cloned().chain([new]).collect(), vec![all.len()]),
            None => {
                let hosts = if all.is_empty() {
                    site.kind().hosts_of_samples(site, &samples)?.all
                } else {
                    all
                };
                let selected = if is_selected {
                    site.selection()?.of(&hosts, site.default_environment())?
                } else {
                    Vec::new()
                };
                (hosts, selected)
            }
        };
        let mut unchecked = Diagnostics::new();
        for name in &missing_environments {
            unchecked.push(not_checked("the hosts of the environment", name));
        }
        let repository = site.repository()?;
        unchecked.extend(repository.sparse_notice(&[site.home()?]));
        let fleet = site.kind().fleet(site, Some(&hosts), options.sops.as_ref())?;
        let tested = Tested {
            tests,
            verdicts: Vec::new(),
            fleet,
            selected: selected.len(),
            unchecked,
            repository,
        };
        Ok(Self { site, selected: selected.into_iter().map(|at| at as HostId).collect(), tested })
    }

    fn has(&self, test: &Test) -> bool {
        self.tested.tests.iter().any(|own| id(own) == id(test))
    }

    /// Hides the secrets in the verdicts, and notes what the tests could not see.
    fn finish(&mut self, audience: Audience) {
        let Tested { tests, verdicts, fleet, unchecked, .. } = &mut self.tested;
        let fleet = &**fleet;
        if audience == Audience::Published
            && verdicts.iter().any(|verdict| !verdict.failures.is_empty())
        {
            let mut filter = PublishingFilter::new(Some(self.site.settings.secrets()));
            fleet.add_secrets(&mut filter);
            filter.hide_in_verdicts(verdicts);
        }
        unchecked.extend(unfetched_facts(tests, &fleet.hosts()[0]));
        let keys: Vec<_> = tests.iter().flat_map(Test::keys).cloned().collect();
        let caveats = fleet.caveats(&keys);
        unchecked.extend(caveats.missing_modules);
        for file in caveats.files_without_keys {
            unchecked.push(not_checked("the data in", file));
        }
    }
}

impl Workspace {
    /// Returns the path and the text of a first test for the site in `directory`, unless it has tests.
    ///
    /// A broken site gets one too. Its errors are left to the commands that use it.
    pub fn first_test(directory: &Path) -> Option<(PathBuf, String)> {
        let tests = directory.join(DIRECTORY);
        if !files_in(&tests).ok()?.tests.is_empty() {
            return None;
        }
        let workspace = Self::open(directory, Options::default()).ok();
        let fleet = workspace.and_then(|workspace| workspace.fleet().ok());
        let about = match &fleet {
            Some(fleet) => fleet.about(),
            // These examples need no hosts.
            None => strata_kind_puppet::Fleet::ABOUT,
        };
        Some((tests.join("site.yaml"), test::first(about, fleet.as_deref())))
    }
}

/// Names the facts of conditions that `strata fetch` has not asked for. They are the same for all hosts.
fn unfetched_facts(tests: &[Test], host: &Facts) -> Vec<Diagnostic> {
    let unfetched = UnknownFact::not_fetched();
    let paths = tests.iter().flat_map(Test::fact_paths);
    let missing =
        paths.filter(|path| host.along(std::slice::from_ref(path)).err() == Some(unfetched));
    let names: BTreeSet<_> =
        missing.map(|path| path.first().map_or("*".to_owned(), ToString::to_string)).collect();
    let hint = "add it to `facts` under `[puppetdb]`, and run `strata fetch hosts`";
    names.iter().map(|name| not_checked("the unfetched fact", name).hint(hint)).collect()
}

pub(crate) fn not_checked(what: &str, name: &str) -> Diagnostic {
    Diagnostic::info("test-not-checked", format!("not checked: {what} `{}`", one_line(name)))
}
