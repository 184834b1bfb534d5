//! Reads the tests of a site, and runs them for its hosts.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_files::path::PathExt as _;
use strata_hiera::{Facts, UnknownFact};
use strata_site::secrets::{Audience, PublishingFilter};
use strata_site::test::{self, Test, Verdict};
use strata_site::{AnyFleet, Fleet, HostId};

use crate::hosts::SiteHosts;
use crate::test_files::files_in;
use crate::{Options, Repository, Workspace, input, layout};

/// The directory of the tests, next to the site file.
const DIRECTORY: &str = "tests";

/// The arguments of `strata test`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct TestOptions {
    /// Files of tests, or directories of them. Without any, the site's own directory is read.
    pub files: Vec<PathBuf>,
    /// Whether a directory may have no tests.
    pub allow_empty: bool,
    /// Who reads the results.
    pub audience: Audience,
}

/// The result of [`Workspace::test`].
#[non_exhaustive]
pub struct Tested<F = Fleet> {
    /// The tests, in the order of their files.
    pub tests: Vec<Test>,
    /// For each test.
    pub verdicts: Vec<Verdict>,
    /// It has all hosts, because the `where` of a test must match one of them.
    pub fleet: F,
    /// The number of hosts that were tested.
    pub selected: usize,
    /// Notes about the files that did not run, and about what the tests could not see.
    pub unchecked: Diagnostics,
    /// What reports are relative to.
    pub repository: Repository,
}

impl Workspace {
    /// Runs tests for the selected hosts of a Hiera tree.
    pub fn test(&self, options: &TestOptions) -> Result<Tested, Diagnostics> {
        self.tested(options, |hosts| self.checked_fleet(hosts), |fleet| fleet)
    }

    /// Like [`Self::test`], for any kind of site.
    pub fn run_tests(
        &self,
        options: &TestOptions,
    ) -> Result<Tested<Box<dyn AnyFleet>>, Diagnostics> {
        self.tested(options, |hosts| self.kind().fleet(self, hosts), |fleet| &**fleet)
    }

    fn tested<F>(
        &self,
        options: &TestOptions,
        open: impl FnOnce(&Arc<[Facts]>) -> Result<F, Diagnostics>,
        as_any: impl Fn(&F) -> &dyn AnyFleet,
    ) -> Result<Tested<F>, Diagnostics> {
        let home = self.home()?;
        let (tests, mut unchecked) = self.read_tests(options)?;

        let SiteHosts { all, samples, new, missing_environments, .. } = self.hosts()?.clone();
        let (hosts, selected) = match new {
            Some(new) if new.is_sample() => ([new].into(), vec![0]),
            Some(new) => (all.iter().cloned().chain([new]).collect(), vec![all.len()]),
            None if all.is_empty() && self.project().is_some() => {
                return Err(self.no_hosts()?.into());
            }
            None => {
                let hosts = if all.is_empty() { self.hosts_of_samples(&samples)? } else { all };
                let selected = self.selection()?.of(&hosts, self.environment())?;
                (hosts, selected)
            }
        };
        let selected: Vec<_> = selected.into_iter().map(|at| at as HostId).collect();
        let fleet = open(&hosts)?;
        let mut verdicts = as_any(&fleet).test(&tests, &selected);
        if options.audience == Audience::Published
            && verdicts.iter().any(|it| !it.failures.is_empty())
        {
            let mut filter = PublishingFilter::new(self.settings.secret_names());
            filter.add_any_fleet(as_any(&fleet));
            filter.hide_in_verdicts(&mut verdicts);
        }

        unchecked.extend(unfetched_facts(&tests, &hosts[0]));
        for name in &missing_environments {
            unchecked.push(not_checked("the hosts of the environment", name));
        }
        if let Some(fleet) = as_any(&fleet).hiera() {
            self.note_samples(fleet)?;
            let modules = fleet.missing_modules(tests.iter().flat_map(Test::keys));
            unchecked.extend(strata_site::missing_modules_warning(&modules));
            for name in fleet.files_without_keys() {
                unchecked.push(not_checked("the data in", name));
            }
        }
        let repository = self.repository()?;
        unchecked.extend(repository.sparse_notice(&[home]));
        Ok(Tested { tests, verdicts, fleet, selected: selected.len(), unchecked, repository })
    }

    /// Returns the path and the text of a first test for the site in `directory`, unless it has tests.
    ///
    /// A broken site gets one too. Its errors are left to the commands that use it.
    pub fn first_test(directory: &Path) -> Option<(PathBuf, String)> {
        let tests = directory.join(DIRECTORY);
        if !files_in(&tests).ok()?.tests.is_empty() {
            return None;
        }
        let workspace = Self::open(directory, Options::default()).ok();
        let fleet = workspace.and_then(|workspace| workspace.any_fleet().ok());
        Some((tests.join("site.yaml"), test::first_of_any(fleet.as_deref())))
    }

    /// Returns the tests, and notes about the files that are left out.
    fn read_tests(&self, options: &TestOptions) -> Result<(Vec<Test>, Diagnostics), Diagnostics> {
        let default = [match self.settings.file().and_then(Path::parent) {
            Some(base) => base.join(DIRECTORY),
            None => layout::beside_tree(&self.options.tree, DIRECTORY)?,
        }];
        let is_default = options.files.is_empty();
        let mut tests = Vec::new();
        let mut notes = Diagnostics::new();
        let mut errors = Diagnostics::new();
        for given in if is_default { &default[..] } else { &options.files } {
            let mut paths = vec![given.clone()];
            if is_default || given.is_dir() {
                let found = files_in(given)?;
                notes.extend(left_out(&found.others));
                paths = found.tests;
            }
            if paths.is_empty() && !options.allow_empty {
                errors.push(no_tests(given));
            }
            for path in paths {
                let file = input::source(&path, self.sources());
                let read = file.and_then(|file| match self.project() {
                    Some(project) => test::read_for_project(&file, project),
                    None => test::read(&file, self.options.tree.dialect()),
                });
                match read {
                    Ok(more) => tests.extend(more),
                    Err(more) => errors.extend(more),
                }
            }
        }
        if errors.is_empty() { Ok((tests, notes)) } else { Err(errors) }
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

fn not_checked(what: &str, name: &str) -> Diagnostic {
    Diagnostic::info("test-not-checked", format!("not checked: {what} `{}`", one_line(name)))
}

fn left_out(files: &[PathBuf]) -> Option<Diagnostic> {
    let (first, others) = files.split_first()?;
    let more =
        if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    let message = format!("not run, because it is a map: `{}`{more}", one_line(&first.slashed()));
    Some(
        Diagnostic::info("test-left-out", message)
            .hint("a file of tests is a list; start each test with `- `"),
    )
}

fn no_tests(directory: &Path) -> Diagnostic {
    Diagnostic::error("test-none", format!("there are no tests in `{}`", directory.slashed()))
        .hint("add a `.yaml` file there; `strata test --help` shows an example")
}
