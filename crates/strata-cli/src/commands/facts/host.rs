//! Gathers this host's facts, or reads saved ones.

use std::path::{Path, PathBuf};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap, one_line};
use strata_facts::{Gathered, Manager, Options, SshKeys};
use strata_files::path::PathExt as _;
use strata_value::{Map, Value};
use strata_workspace::Settings;
use strata_workspace::hosts::{Reader, is_fleet};

use crate::commands::completions::candidates;

const VARIABLE: &str = "STRATA_HOST_FACTS";

#[derive(clap::Args, Clone, Debug)]
pub(in crate::commands) struct HostArgs {
    /// Read saved output of `strata facts` instead of gathering facts and reading fact files [env:
    /// `STRATA_HOST_FACTS`]
    #[arg(long, value_name = "FILE", help_heading = "Facts")]
    host_facts: Option<PathBuf>,
    /// Use the facts of this host, from `--facts` or from the site
    #[arg(short, long, alias = "host", value_name = "NAME", help_heading = "Facts", add = candidates::hosts())]
    node: Option<String>,
    /// The site's facts, which replace a missing `--facts`.
    #[arg(skip)]
    site_facts: Option<PathBuf>,
    /// Whether the command line sets single facts, and so can describe a new host.
    #[arg(skip)]
    has_own_facts: bool,
    /// Is set if `--node` names a new host of the site.
    #[arg(skip)]
    new_host: Option<Diagnostic>,
}

impl HostArgs {
    /// Takes the site's facts if they describe one host, or `--node` chooses one. Call it only without `--facts`.
    pub(in crate::commands) fn find_in(
        &mut self,
        site: &Settings,
        has_own_facts: bool,
    ) -> Result<(), Diagnostics> {
        if self.is_given() {
            return Ok(());
        }
        let Some(node) = &self.node else {
            self.site_facts = site.existing_facts()?.filter(|facts| !is_fleet(facts));
            return Ok(());
        };
        if has_own_facts {
            self.new_host = site.new_host_note(node)?;
        }
        if self.new_host.is_none() {
            self.site_facts = site.find_facts()?;
        }
        self.has_own_facts = has_own_facts;
        Ok(())
    }

    pub(super) fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }

    /// Fails if `--node` has no facts, unless it names a new host or the one that the command works on.
    #[cfg(unix)]
    pub(super) fn require_node(&self, options: &strata_apply::Options) -> Result<(), Diagnostics> {
        let Some(node) = self.node_without_facts() else { return Ok(()) };
        let is_own = options.host_name().is_some_and(|own| strata_apply::is_same_host(&own, node));
        if self.has_own_facts || is_own {
            return Ok(());
        }
        let mut errors = Diagnostics::from(no_facts(node));
        errors.deny_warnings();
        Err(errors)
    }

    /// Returns the name of `--node` if no file has facts for it. Call it only without `--facts`.
    fn node_without_facts(&self) -> Option<&str> {
        if self.site_facts.is_some() || self.saved_facts().is_some() {
            return None;
        }
        self.node()
    }

    pub(super) const fn options(&self) -> [(&'static str, bool); 2] {
        [("--host-facts", self.is_given()), ("--node", self.node.is_some())]
    }

    pub(in crate::commands) const fn is_given(&self) -> bool {
        self.host_facts.is_some()
    }

    pub(in crate::commands) fn load(&self, sources: &SourceMap) -> Result<Gathered, Diagnostics> {
        if let Some(path) = self.saved_facts() {
            let mut warnings = Diagnostics::new();
            let facts = Value::map(self.file(&path, sources, &mut warnings)?);
            return Ok(Gathered { facts, warnings });
        }
        let manager =
            Manager::new(Options::default()).with_provider(SshKeys::below(Path::new("/")));
        let gathered = manager.cached();
        for path in manager.files() {
            // Lets `--verbose` list the file.
            sources.add_private(path.slashed().into_owned(), "".into());
        }
        Ok(gathered)
    }

    /// Reads the file of `--facts`, or else the host's facts in the site. Warns if `--node` has none.
    pub(in crate::commands) fn given_file(
        &self,
        path: Option<&Path>,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Map, Diagnostics> {
        if let Some(path) = path.or(self.site_facts.as_deref()) {
            return self.file(path, sources, warnings);
        }
        match self.new_host.clone() {
            // The name changes nothing here, so it is more likely to be misspelled than new.
            Some(note) => warnings.push(Diagnostic { severity: Severity::Warning, ..note }),
            None => warnings.extend(self.node_without_facts().map(no_facts)),
        }
        Ok(Map::default())
    }

    fn saved_facts(&self) -> Option<PathBuf> {
        let named = || std::env::var_os(VARIABLE).filter(|name| !name.is_empty());
        self.host_facts.clone().or_else(|| named().map(PathBuf::from))
    }

    fn file(
        &self,
        path: &Path,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Map, Diagnostics> {
        Ok(Reader::new(Flavor::Goccy, sources).one(path, self.node.as_deref(), warnings)?.facts)
    }
}

fn no_facts(node: &str) -> Diagnostic {
    let message = format!("`--node {}` has no effect without a facts file", one_line(node));
    Diagnostic::warning("facts-host", message)
        .hint("pass `--facts PATH`, or set `facts` in strata.toml")
}
