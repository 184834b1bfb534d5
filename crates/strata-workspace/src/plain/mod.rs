//! Plain settings as a site: a base file, and a file for each environment.
//!
//! The site file [lists](listed) the environments, or else Strata [guesses](guess) them from the names of files.

mod draft;
mod guess;
mod kind;
mod listed;
mod revisions;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, count, one_line};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_site::Selection;
use strata_site::layered::{Project, host_of_environment};

use crate::kinds::Search;
use crate::repository::real;
use guess::Base;
pub(crate) use kind::KIND;
pub(crate) use listed::EnvironmentTable;

/// What a message calls a host of this kind.
pub(crate) const NOUN: &str = "environment";

/// Where the environments are.
#[derive(Clone, Debug)]
pub(crate) struct PlainSite {
    project: Project,
    /// Those of the site file. Without any, the environments are guessed.
    tables: Vec<EnvironmentTable>,
    /// The directories of the bases that another site reads, from that of this site.
    foreign: BTreeSet<String>,
    /// The directories that have a site file of their own.
    inner_sites: Vec<PathBuf>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Environment {
    name: String,
    /// Lowest first. Their paths start at the directory of the site.
    files: Vec<String>,
}

impl PlainSite {
    fn new(directory: &Path, tables: Vec<EnvironmentTable>) -> Self {
        let project = Project::Settings(path::join(".", &directory.slashed()));
        Self { project, tables, foreign: BTreeSet::new(), inner_sites: Vec::new() }
    }

    /// That of the site file, or else where the guess starts.
    fn directory(&self) -> &str {
        self.project.file()
    }

    /// Guesses the bases. From now on, it leaves out those that belong to an earlier or an inner site.
    fn own_bases(&mut self, search: &Search<'_>) -> Result<Vec<Base>, Diagnostics> {
        let inner_sites = search.listing.walk(self.directory().as_ref()).inner_sites;
        self.inner_sites = inner_sites.iter().map(|it| path::clean(&it.slashed()).into()).collect();
        let mut bases = self.bases(search.listing)?;
        if bases.is_empty() {
            return Ok(bases);
        }
        let files_of = |base: &Base| -> Vec<PathBuf> {
            base.all_files().map(|file| real(self.locate(file))).collect()
        };
        let all: Vec<_> = bases.iter().flat_map(files_of).collect();
        let read: BTreeSet<_> =
            search.earlier.iter().flat_map(|it| it.kind().reads(it, &all)).collect();
        let is_read = |base: &mut Base| files_of(base).iter().any(|file| read.contains(file));
        self.foreign = bases.extract_if(.., is_read).map(|it| it.directory).collect();
        Ok(bases)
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
            (listed::environments(&self.tables, files, self.directory())?, None)
        };
        let hosts = environments.iter().map(|it| self.host(&it.name, &it.files));
        Ok((hosts.collect(), note.map(Diagnostics::from).unwrap_or_default()))
    }

    fn bases(&self, files: &dyn Files) -> Result<Vec<Base>, Diagnostics> {
        let mut bases = guess::bases(files, self.directory())?;
        bases.retain(|base| {
            let directory = PathBuf::from(path::clean(&self.locate(&base.directory)));
            !self.foreign.contains(&base.directory)
                && !self.inner_sites.iter().any(|it| directory.starts_with(it))
        });
        Ok(bases)
    }

    fn note(&self, bases: &[Base]) -> Option<Diagnostic> {
        let message = format!("guessed {}; `strata init` saves them", self.description(bases)?);
        Some(Diagnostic::info("site-found", message))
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
        path::join(self.directory(), file)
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
