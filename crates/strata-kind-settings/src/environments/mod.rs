//! Finds the environments of plain settings.
//!
//! A *base*, such as `config/default.yaml`, has the shared values. Each *environment* adds a file on top of it,
//! such as `config/live.yaml`. The rest of Strata sees an environment as a host, and its files as layers.
//!
//! The site file [lists](listed) the environments, or else Strata [guesses](guess) them from the names of files.

pub(crate) mod base_alone;
mod bindings;
mod conventions;
mod draft;
mod encrypted;
pub(crate) mod guess;
pub(crate) mod helmfile;
pub(crate) mod ignored;
mod incomplete;
mod listed;
mod pattern;
mod services;
mod site_files;
mod stacked;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, count, one_line};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_lookup::Facts;
use strata_repository::{Search, real};
use strata_site::Selection;
use strata_value::{Key, Value};

use crate::refusals::schema;
use crate::{Convention, host_of_environment, stacking};
pub use draft::table_of_patterns;
use guess::Base;
pub(crate) use listed::{EnvironmentTable, WrittenTable};
pub(crate) use pattern::ValueLists;
pub(crate) use site_files::SiteFiles;

/// The word for a host of this kind in messages.
pub(crate) const NOUN: &str = "environment";

/// A site of plain settings. It knows how to find the environments.
#[derive(Clone, Debug, Default)]
pub(crate) struct PlainSite {
    pub(crate) directory: String,
    /// The `[[settings]]` tables of the site file. Without any, the environments are guessed.
    pub(crate) tables: Vec<EnvironmentTable>,
    /// The directories of the bases that another site reads. They start at this site's directory.
    pub(crate) foreign_bases: BTreeSet<String>,
    /// The directories that have a site file of their own.
    pub(crate) inner_sites: Vec<PathBuf>,
    /// Whether the user says that the files which a guess [cannot place](stacking) are layers below others.
    pub(crate) is_stacked: bool,
}

#[derive(Default)]
struct Environment {
    name: String,
    /// The files, lowest first. Their paths start at the directory of the site.
    files: Vec<String>,
    /// The variables of its patterns with their values, in the order of their first use.
    variables: Vec<(String, String)>,
    convention: Option<Convention>,
    /// The JSON Schema that its table names.
    schema: Option<String>,
}

impl PlainSite {
    pub(crate) fn new(directory: &Path, tables: Vec<EnvironmentTable>) -> Self {
        Self { directory: path::join(".", &directory.slashed()), tables, ..Self::default() }
    }

    /// Returns the directory of the site file, or else the directory where the guess starts.
    pub(crate) fn directory(&self) -> &str {
        &self.directory
    }

    /// Guesses the bases, without the ones that belong to an earlier or an inner site.
    ///
    /// It remembers what it has left out, so that [`Self::bases`] leaves out the same.
    pub(crate) fn claim_bases(&mut self, search: &Search<'_>) -> Result<Vec<Base>, Diagnostics> {
        let inner_sites = search.listing.walk(self.directory().as_ref()).inner_sites;
        self.inner_sites =
            inner_sites.iter().map(|site| path::clean(&site.slashed()).into()).collect();
        let bases = self.bases(search.listing)?;
        if bases.is_empty() || search.earlier.is_empty() {
            return Ok(bases);
        }
        let all_files: Vec<_> = bases.iter().flat_map(|base| self.real_paths(base)).collect();
        let mut read_by_others = BTreeSet::new();
        for earlier in search.earlier {
            read_by_others.extend(earlier.kind().reads(earlier, &all_files));
        }
        let is_foreign =
            |base: &Base| self.real_paths(base).iter().any(|file| read_by_others.contains(file));
        let (foreign, own): (Vec<_>, Vec<_>) = bases.into_iter().partition(is_foreign);
        self.foreign_bases = foreign.into_iter().map(|base| base.directory).collect();
        Ok(own)
    }

    /// Lists the files of a base and of its environments, with links resolved.
    fn real_paths(&self, base: &Base) -> Vec<PathBuf> {
        base.all_files().map(|file| real(self.locate(file))).collect()
    }

    /// Returns the environments as hosts, and the messages about the guess or the patterns.
    pub(crate) fn hosts(
        &self,
        files: &dyn Files,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        if !self.tables.is_empty() {
            let (environments, notes) = listed::environments(&self.tables, self.files_in(files))?;
            return Ok((self.hosts_for(&environments), notes));
        }
        let bases = self.bases(files)?;
        Ok((self.hosts_on(&bases), self.notes_on(&bases)))
    }

    /// Returns the messages about a guess.
    pub(crate) fn notes_on(&self, bases: &[Base]) -> Diagnostics {
        let mut notes = self.note(bases).map_or_default(Diagnostics::from);
        notes.extend(bases.iter().flat_map(|base| base.warnings.clone()));
        notes
    }

    /// Returns the environments of guessed bases as hosts.
    pub(crate) fn hosts_on(&self, bases: &[Base]) -> Vec<Facts> {
        self.hosts_for(&guess::environments(bases))
    }

    fn hosts_for(&self, environments: &[Environment]) -> Vec<Facts> {
        environments.iter().map(|environment| self.host(environment)).collect()
    }

    /// Like [`Self::hosts`], but fails if a table of the site file matches nothing.
    pub(crate) fn current_hosts(
        &self,
        files: &dyn Files,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (hosts, messages) = self.hosts(files)?;
        if messages.has_errors() { Err(messages) } else { Ok((hosts, messages)) }
    }

    /// Guesses the bases of this site. A site file lists all environments, and so gives none.
    pub(crate) fn bases(&self, files: &dyn Files) -> Result<Vec<Base>, Diagnostics> {
        if !self.tables.is_empty() {
            return Ok(Vec::new());
        }
        let mut bases = guess::bases(files, self.directory())?;
        bases.retain(|base| {
            let directory = PathBuf::from(path::clean(&self.locate(&base.directory)));
            !self.foreign_bases.contains(&base.directory)
                && !self.inner_sites.iter().any(|site| directory.starts_with(site))
        });
        if self.is_stacked {
            bases.iter_mut().for_each(Base::stack);
        }
        Ok(bases)
    }

    /// Tells the user what was guessed, and how to save it.
    fn note(&self, bases: &[Base]) -> Option<Diagnostic> {
        let guess = self.description(bases)?;
        let message = match bases.iter().find_map(Base::unplaced_file) {
            Some(file) => format!(
                "guessed {guess}, but cannot place `{}`; {}",
                one_line(&self.locate(file)),
                stacking::SETTLING
            ),
            None => format!("guessed {guess}; `strata init` saves them"),
        };
        Some(Diagnostic::info("site-found", message))
    }

    /// Describes a guess, for example as "2 environments on top of `config/default.yaml`".
    pub(crate) fn description(&self, bases: &[Base]) -> Option<String> {
        let environments = count(bases.iter().map(|base| base.environments.len()).sum(), NOUN);
        let with_files: Vec<_> = bases.iter().filter_map(|base| base.files.first()).collect();
        let Some(first) = with_files.first() else {
            let example = one_line(&self.locate(bases.first()?.all_files().next()?));
            return Some(format!("{environments} without a base, such as `{example}`"));
        };
        let first = one_line(&self.locate(first));
        let some = if with_files.len() < bases.len() { ", some" } else { "" };
        Some(match with_files.len() {
            1 => format!("{environments}{some} on top of `{first}`"),
            all => format!("{environments}{some} on top of {all} files such as `{first}`"),
        })
    }

    /// Turns an environment into a host. Its facts are its variables, its schema, its files and its convention.
    fn host(&self, environment: &Environment) -> Facts {
        let files: Vec<_> = environment.files.iter().map(|file| self.locate(file)).collect();
        let mut host = host_of_environment(&environment.name, &files);
        let mut facts = Vec::new();
        for (variable, value) in &environment.variables {
            facts.push((Key::new(variable), Value::string(value)));
            // By default, a host's environment is the end of its name. That is wrong for `{environment}:{region}`.
            if variable == "environment" && environment.variables.len() > 1 {
                host.environment = Some(value.clone());
            }
        }
        if let Some(file) = &environment.schema {
            let schemas = Value::list(vec![Value::string(self.locate(file))]);
            facts.push((Key::new(schema::FACT), schemas));
        }
        facts.extend(host.values.iter().map(|entry| (entry.key, entry.value.clone())));
        host.values = facts.into_iter().collect();
        if let Some(convention) = environment.convention {
            convention.apply_to(&mut host);
        }
        host
    }

    fn files_in<'f>(&'f self, files: &'f dyn Files) -> SiteFiles<'f> {
        SiteFiles { files, top: &self.directory }
    }

    /// Turns a path from the site's directory into a path from the working directory.
    fn locate(&self, file: &str) -> String {
        path::join(self.directory(), file)
    }
}

/// Keeps the hosts that `--environment` names. With several bases, a short name may match one host of each.
pub(crate) fn in_environment(
    mut hosts: Vec<Facts>,
    name: Option<&str>,
) -> Result<Vec<Facts>, Diagnostics> {
    let Some(name) = name else { return Ok(hosts) };
    let has_name = |host: &Facts| {
        host.environment.as_deref() == Some(name) || host.name.as_deref() == Some(name)
    };
    if !hosts.iter().any(has_name) {
        let names: Vec<_> = hosts.iter().filter_map(|host| host.environment.as_deref()).collect();
        return Err(Selection::default().with_noun(NOUN).unmatched(name, &names).into());
    }
    hosts.retain(has_name);
    Ok(hosts)
}
