//! Plain settings as a site: a base file, and a file for each environment.
//!
//! The site file [lists](listed) the environments, or else Strata [guesses](guess) them from the names of files.

mod draft;
mod guess;
mod listed;
mod revisions;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, count, one_line};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_site::Selection;
use strata_site::layered::host_of_environment;

use crate::layout::disk;
use crate::repository::real;
use crate::{Settings, Workspace};
use guess::Base;
pub(crate) use listed::EnvironmentTable;
pub(crate) use revisions::Chosen;

/// What a message calls a host of this kind.
pub(crate) const NOUN: &str = "environment";

/// Where the environments are.
#[derive(Clone, Debug)]
pub(crate) struct PlainSite {
    /// That of the site file, or else where the guess starts.
    pub directory: String,
    /// Those of the site file. Without any, the environments are guessed.
    tables: Vec<EnvironmentTable>,
    /// The directories of the bases that another site reads, from `directory`.
    foreign: BTreeSet<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Environment {
    name: String,
    /// Lowest first. Their paths start at the directory of the site.
    files: Vec<String>,
}

impl PlainSite {
    /// Takes the environments of the site file, or else finds the nearest directory that has some.
    ///
    /// The search starts where the user is, and goes up to `top`. It looks `depth` directories down.
    pub(crate) fn find(settings: &Settings, top: Option<&Path>, depth: usize) -> Option<Self> {
        let home = settings.file().and_then(Path::parent);
        let mut site = Self {
            directory: path::join(".", &home.unwrap_or(&settings.directory).slashed()),
            tables: settings.environments.clone(),
            foreign: BTreeSet::new(),
        };
        if !site.tables.is_empty() {
            return Some(site);
        }
        let here = real(&site.directory);
        let below_top =
            top.filter(|_| home.is_none()).and_then(|it| here.strip_prefix(real(it)).ok());
        for _ in 0..=below_top.map_or(0, |it| it.iter().count()) {
            if guess::has_base(&*disk(), &site.directory, depth) {
                return Some(site);
            }
            site.directory = path::join(&site.directory, "..");
        }
        None
    }

    /// Leaves out each guessed base of which another site reads some file. Returns `None` if nothing is left.
    pub(crate) fn apart_from(mut self, others: &[&Workspace]) -> Option<Self> {
        if !self.tables.is_empty() {
            return Some(self);
        }
        // The error comes again when a command asks for the environments.
        let Ok(bases) = guess::bases(&*disk(), &self.directory) else { return Some(self) };
        let files_of = |base: &Base| -> Vec<PathBuf> {
            base.all_files().map(|file| real(self.locate(file))).collect()
        };
        let all: Vec<_> = bases.iter().flat_map(files_of).collect();
        let read: BTreeSet<_> = others.iter().flat_map(|it| it.kind().reads(it, &all)).collect();
        let is_read = |base: &&Base| files_of(base).iter().any(|file| read.contains(file));
        self.foreign = bases.iter().filter(is_read).map(|it| it.directory.clone()).collect();
        (self.foreign.len() < bases.len()).then_some(self)
    }

    /// Returns the environments as hosts, and a note about what was guessed.
    pub(crate) fn hosts(
        &self,
        files: &dyn Files,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (environments, note) = if self.tables.is_empty() {
            let bases = self.bases(files)?;
            (guess::environments(&bases), self.note(&bases))
        } else {
            (listed::environments(&self.tables, files, &self.directory)?, None)
        };
        let hosts = environments.iter().map(|it| self.host(&it.name, &it.files));
        Ok((hosts.collect(), note.map(Diagnostics::from).unwrap_or_default()))
    }

    fn bases(&self, files: &dyn Files) -> Result<Vec<Base>, Diagnostics> {
        let mut bases = guess::bases(files, &self.directory)?;
        bases.retain(|base| !self.foreign.contains(&base.directory));
        Ok(bases)
    }

    fn note(&self, bases: &[Base]) -> Option<Diagnostic> {
        let message = format!("guessed {}", self.description(bases)?);
        let hint = "`strata hosts` lists them, and `strata init` saves them for you to correct";
        Some(Diagnostic::info("site-found", message).hint(hint))
    }

    /// For example "2 environments on top of `config/default.yaml`".
    fn description(&self, bases: &[Base]) -> Option<String> {
        let first = one_line(&self.locate(&bases.first()?.files[0]));
        let environments = count(bases.iter().map(|it| it.environments.len()).sum(), NOUN);
        Some(match bases.len() {
            1 => format!("{environments} on top of `{first}`"),
            all => format!("{environments} on top of {all} files such as `{first}`"),
        })
    }

    fn host(&self, name: &str, files: &[String]) -> Facts {
        host_of_environment(name, &files.iter().map(|it| self.locate(it)).collect::<Vec<_>>())
    }

    fn locate(&self, file: &str) -> String {
        path::join(&self.directory, file)
    }
}

/// Keeps the hosts that `--environment` names. With several bases, each may have one.
pub(crate) fn in_environment(
    mut hosts: Vec<Facts>,
    name: Option<&str>,
) -> Result<Vec<Facts>, Diagnostics> {
    let Some(name) = name else { return Ok(hosts) };
    let is_meant =
        |host: &Facts| [&host.environment, &host.name].iter().any(|it| it.as_deref() == Some(name));
    if !hosts.iter().any(is_meant) {
        let names: Vec<_> = hosts.iter().filter_map(|it| it.environment.as_deref()).collect();
        return Err(Selection::default().with_noun(NOUN).unmatched(name, &names).into());
    }
    hosts.retain(is_meant);
    Ok(hosts)
}

/// Whether a file has the name of one that can be a layer.
pub(crate) fn is_data_file(name: &str) -> bool {
    guess::stem(name, &guess::ANY_FORMAT).is_some()
}
