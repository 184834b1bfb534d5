//! Gathers this host's facts, or reads saved ones.

use std::path::{Path, PathBuf};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_facts::{Gathered, Manager, Options, SshKeys};
use strata_files::path::PathExt as _;
use strata_value::Map;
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
    /// The host to use, if the facts describe several
    #[arg(short, long, alias = "host", value_name = "NAME", help_heading = "Facts", add = candidates::hosts())]
    node: Option<String>,
}

impl HostArgs {
    /// Returns `--facts`, or the site's facts if they describe one host or `--node` chooses one.
    pub(in crate::commands) fn facts_in_site(
        &self,
        facts: Option<PathBuf>,
        site: &Settings,
    ) -> Result<Option<PathBuf>, Diagnostics> {
        if facts.is_some() || self.is_given() {
            return Ok(facts);
        }
        Ok(site.existing_facts()?.filter(|facts| self.node.is_some() || !is_fleet(facts)))
    }

    pub(super) const fn options(&self) -> [(&'static str, bool); 2] {
        [("--host-facts", self.is_given()), ("--node", self.node.is_some())]
    }

    pub(in crate::commands) const fn is_given(&self) -> bool {
        self.host_facts.is_some()
    }

    pub(in crate::commands) fn load(
        &self,
        sources: &SourceMap,
    ) -> Result<(Map, Diagnostics), Diagnostics> {
        if let Some(path) = self.saved_facts() {
            let mut warnings = Diagnostics::new();
            return Ok((self.file(&path, sources, &mut warnings)?, warnings));
        }
        let manager =
            Manager::new(Options::default()).with_provider(SshKeys::below(Path::new("/")));
        let Gathered { facts, warnings } = manager.cached();
        for path in manager.files() {
            // Lets `--verbose` list the file.
            sources.add_private(path.slashed().into_owned(), "".into());
        }
        Ok((facts.as_map().cloned().unwrap_or_default(), warnings))
    }

    /// Reads the file of `--facts`, if there is one. Warns if `--node` has no file to choose from.
    pub(in crate::commands) fn given_file(
        &self,
        path: Option<&Path>,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Map, Diagnostics> {
        if let Some(path) = path {
            return self.file(path, sources, warnings);
        }
        if let (Some(node), None) = (&self.node, self.saved_facts()) {
            let message = format!("`--node {node}` has no effect without a facts file");
            warnings.push(Diagnostic::warning("facts-host", message).hint("pass `--facts PATH`"));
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
