//! Finds the files of tests, and reads them for each site.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fs, io};

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, one_line};
use strata_files::path::PathExt as _;
use strata_repository::input::{self, CHECK_PATH, ReadError};
use strata_repository::{real, unlocated};
use strata_site::Location;
use strata_site::test::{self, Test};

use super::not_checked;
use crate::{TestOptions, Workspace};

/// The directory of the tests, next to the site file.
pub(crate) const DIRECTORY: &str = "tests";

/// The tests of a repository. Each site reads them by its own rules.
pub(crate) struct Suite<'s> {
    /// For each site, the tests that fit its kind.
    pub by_site: Vec<Vec<Test>>,
    /// For the [id] of each test, the first site that has it in its directory.
    pub owners: BTreeMap<(Location, String), &'s Workspace>,
    /// They name the files that are left out.
    pub notes: Diagnostics,
}

pub(crate) fn id(test: &Test) -> (Location, String) {
    (test.location().clone(), test.name().to_owned())
}

/// A file of tests, or a directory of them.
struct Place {
    path: PathBuf,
    /// The position of the first site that has it.
    owner: usize,
    /// Whether it is for Strata. A directory `tests` without a site file may be that of any tool.
    is_certain: bool,
}

/// Lists the given paths, or else the directory beside each site file and in each site.
fn places(sites: &[&Workspace], options: &TestOptions) -> Result<Vec<Place>, Diagnostics> {
    let of_first = |path| Place { path, owner: 0, is_certain: true };
    if !options.files.is_empty() {
        return Ok(options.files.iter().cloned().map(of_first).collect());
    }
    let mut places = vec![of_first(sites[0].tests_directory()?)];
    for (owner, site) in sites.iter().enumerate() {
        let in_home = site.kind().beside(DIRECTORY);
        for (path, is_certain) in [(site.tests_directory(), site.label.is_some()), (in_home, false)]
        {
            if let Ok(path) = path
                && !places.iter().any(|place| real(&path).starts_with(real(&place.path)))
            {
                places.push(Place { path, owner, is_certain });
            }
        }
    }
    Ok(places)
}

impl<'s> Suite<'s> {
    pub(crate) fn read(sites: &[&'s Workspace], options: &TestOptions) -> Result<Self, Report> {
        let by_site = sites.iter().map(|_| Vec::new()).collect();
        let mut suite = Self { by_site, owners: BTreeMap::new(), notes: Diagnostics::new() };
        let places = places(sites, options).map_err(unlocated)?;
        for Place { path: place, owner, is_certain } in &places {
            let mut paths = vec![place.clone()];
            if options.files.is_empty() || place.is_dir() {
                let found = files_in(place).map_err(unlocated)?;
                suite.notes.extend(left_out(&found.others));
                paths = found.tests;
            }
            let mut errors = Diagnostics::new();
            if paths.is_empty() && !options.files.is_empty() && !options.allow_empty {
                errors.push(no_tests(place));
            }
            for path in &paths {
                match suite.add(path, sites, *owner) {
                    Ok(()) => {}
                    Err(_) if !is_certain && !is_meant_as_tests(path) => {
                        suite.notes.push(not_checked("the file", &path.slashed()));
                    }
                    Err(more) => errors.extend(more),
                }
            }
            if !errors.is_empty() {
                return Err(Report::new(errors, sites[*owner].sources()));
            }
        }
        if suite.owners.is_empty() && !options.allow_empty {
            return Err(unlocated(no_tests(&places[0].path).into()));
        }
        Ok(suite)
    }

    /// Gives the tests of a file to the sites that they fit. Those of an inner site file stay with its sites.
    fn add(
        &mut self,
        path: &Path,
        sites: &[&'s Workspace],
        owner: usize,
    ) -> Result<(), Diagnostics> {
        let owner = sites[owner];
        let mut misfits: BTreeMap<_, _> =
            owner.read_tests(path)?.iter().map(|test| (id(test), test.misfits().clone())).collect();
        for (site, own) in sites.iter().zip(&mut self.by_site) {
            if owner.label.is_some() && owner.label != site.label {
                continue;
            }
            match site.read_tests(path) {
                Ok(tests) => {
                    for test in tests.into_iter().filter(|test| test.misfits().is_empty()) {
                        misfits.remove(&id(&test));
                        self.owners.insert(id(&test), owner);
                        own.push(test);
                    }
                }
                Err(_) => self
                    .notes
                    .push(not_checked(&format!("{} with", site.about().title), &path.slashed())),
            }
        }
        let mut errors = Diagnostics::new();
        errors.extend(misfits.into_values().flatten());
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }
}

impl Workspace {
    fn tests_directory(&self) -> Result<PathBuf, Diagnostics> {
        match self.settings.file().and_then(Path::parent) {
            Some(base) => Ok(base.join(DIRECTORY)),
            None => self.kind().beside(DIRECTORY),
        }
    }

    fn read_tests(&self, path: &Path) -> Result<Vec<Test>, Diagnostics> {
        test::read(&*input::source(path, self.sources())?, self.about(), self.kind().dialect())
    }
}

#[derive(Default)]
pub(crate) struct TestFiles {
    pub tests: Vec<PathBuf>,
    /// The YAML files in subdirectories that are maps, as fixtures are, and have nothing of a test.
    pub others: Vec<PathBuf>,
}

/// Lists the YAML files in a directory, which need not exist, and in those below it.
pub(crate) fn files_in(directory: &Path) -> Result<TestFiles, Diagnostics> {
    let mut found = TestFiles::default();
    // Symbolic links can form loops.
    let mut visited = BTreeSet::new();
    let mut pending = vec![directory.to_owned()];
    while let Some(next) = pending.pop() {
        let (files, directories) = match list(&next, &mut visited) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            Err(error) => {
                let name = input::name(&next);
                return Err(ReadError::from(error).diagnostic(&name, "io", CHECK_PATH).into());
            }
        };
        for file in files {
            if next != directory && is_map(&file) && !is_meant_as_tests(&file) {
                found.others.push(file);
            } else {
                found.tests.push(file);
            }
        }
        pending.extend(directories.into_iter().rev());
    }
    Ok(found)
}

/// Returns the YAML files and the visible directories in a directory, unless it was visited.
fn list(
    directory: &Path,
    visited: &mut BTreeSet<PathBuf>,
) -> io::Result<(Vec<PathBuf>, Vec<PathBuf>)> {
    if !visited.insert(directory.canonicalize()?) {
        return Ok(Default::default());
    }
    let mut directories = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        if entry.path().is_dir() && !entry.file_name().as_encoded_bytes().starts_with(b".") {
            directories.push(entry.path());
        }
    }
    directories.sort_unstable();
    let mut files = input::files_in(directory, &["yaml", "yml"])?;
    files.retain(|file| !file.is_dir());
    Ok((files, directories))
}

/// A broken file counts as one of tests, so that its error is reported.
fn is_map(path: &Path) -> bool {
    let file = input::source(path, &SourceMap::default());
    let document = file.and_then(|file| yaml::read(&file, Flavor::Psych, &Limits::default()));
    document.is_ok_and(|document| document.value.as_map().is_some())
}

fn is_meant_as_tests(path: &Path) -> bool {
    input::source(path, &SourceMap::default()).is_ok_and(|file| test::is_meant_as_tests(&file))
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
