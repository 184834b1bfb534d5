//! Decides which host a command is about, and gathers or reads its facts.
//!
//! This machine's facts are not those of another host. So with `--node`, they count only on that host.

use std::path::{Path, PathBuf};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap, full_name, one_line};
use strata_facts::{Gathered, Image, Manager, Options};
use strata_files::path::PathExt as _;
use strata_kind_project::find_facts;
use strata_repository::Settings;
use strata_repository::hosts::{Reader, host_names, is_fleet, new_host_note};
use strata_value::{Map, Value};

use crate::commands::completions::candidates;

#[cfg(unix)]
use strata_apply::is_same_host;

const VARIABLE: &str = "STRATA_HOST_FACTS";

#[derive(clap::Args, Clone, Debug)]
pub(in crate::commands) struct HostArgs {
    /// Read saved output of `strata facts` instead of gathering facts and reading fact files [env:
    /// `STRATA_HOST_FACTS`]
    #[arg(long, value_name = "FILE", help_heading = "Facts")]
    host_facts: Option<PathBuf>,
    /// Use the facts of this host, from `--facts` or from the site; gather facts only on that host
    #[arg(short, long, alias = "host", value_name = "NAME", help_heading = "Facts", add = candidates::hosts())]
    node: Option<String>,
    /// The image of `--root`, which stands in for this machine.
    #[arg(skip)]
    pub(super) image: Option<Image>,
    #[arg(skip)]
    pub(super) subject: Subject,
    #[arg(skip)]
    pub(super) file: FactsFile,
}

/// The host that a command is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Subject {
    /// There is no `--node`.
    #[default]
    Unnamed,
    /// `--node` names this machine, or the one whose saved facts replace it.
    ThisMachine,
    AnotherHost,
}

/// The file whose facts override the gathered ones.
#[derive(Clone, Debug, Default)]
pub(super) enum FactsFile {
    #[default]
    None,
    /// From `--facts`.
    Given(PathBuf),
    OfSite(PathBuf),
    /// The fleet lacks the host, and single facts describe it. The note says so.
    NewHost(Box<Diagnostic>),
}

/// The facts of the machine, or the saved ones that replace them.
pub(super) struct MachineFacts {
    pub gathered: Gathered,
    /// The families that could not be gathered.
    pub failed_families: Vec<&'static str>,
}

impl HostArgs {
    /// Finds the host's file, and fails if nothing describes the host of `--node`.
    ///
    /// `given` is the path of `--facts`. `has_own_facts` says whether the command line sets single facts.
    pub(in crate::commands) fn find_in(
        &mut self,
        site: &Settings,
        given: Option<&Path>,
        has_own_facts: bool,
    ) -> Result<(), Diagnostics> {
        self.file = match given {
            Some(path) => FactsFile::Given(path.to_owned()),
            None => self.site_facts(site)?.map_or(FactsFile::None, FactsFile::OfSite),
        };
        let Some(node) = self.node.as_deref() else { return Ok(()) };
        let has_file = self.file.path().is_some();
        let is_saved = self.is_given() || !has_file && self.saved_facts().is_some();
        let is_own = is_saved || self.is_this_machine(node);
        if !has_file && !is_own && !has_own_facts {
            return Err(unknown_host(node).into());
        }
        self.subject = if is_own { Subject::ThisMachine } else { Subject::AnotherHost };
        if has_own_facts
            && let Some(note) = self.file.path().and_then(|path| new_host_note(path, node))
        {
            self.file = FactsFile::NewHost(Box::new(note));
        }
        Ok(())
    }

    /// Returns the site's facts if they describe one host, or if `--node` chooses one.
    fn site_facts(&self, site: &Settings) -> Result<Option<PathBuf>, Diagnostics> {
        if self.is_given() {
            Ok(None)
        } else if self.node.is_some() {
            find_facts(site)
        } else {
            Ok(site.existing_facts()?.filter(|facts| !is_fleet(facts)))
        }
    }

    fn is_this_machine(&self, node: &str) -> bool {
        let Some(own) = strata_facts::host_name(self.image.clone()) else { return false };
        if !is_same_host(&own, node) {
            return false;
        }
        // On `web1.example.org`, `--node web1` may stand for the site's `web1.example.com`.
        let names = self.file.path().and_then(host_names).unwrap_or_default();
        full_name(node, names.iter().map(String::as_str))
            .is_none_or(|full| is_same_host(&own, full))
    }

    pub(super) fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }

    pub(super) const fn options(&self) -> [(&'static str, bool); 2] {
        [("--host-facts", self.is_given()), ("--node", self.node.is_some())]
    }

    pub(super) const fn is_given(&self) -> bool {
        self.host_facts.is_some()
    }

    pub(super) fn machine_facts(&self, sources: &SourceMap) -> Result<MachineFacts, Diagnostics> {
        if let Some(path) = self.saved_facts() {
            let mut warnings = Diagnostics::new();
            let facts = Value::map(self.read(&path, sources, &mut warnings)?);
            let gathered = Gathered { facts, warnings };
            return Ok(MachineFacts { gathered, failed_families: Vec::new() });
        }
        let manager = Manager::of_host(Options::default().in_image(self.image.clone()));
        let gathered = manager.cached();
        for path in manager.files() {
            // Lets `--verbose` list the file.
            sources.add_private(path.slashed().into_owned(), "".into());
        }
        Ok(MachineFacts { gathered, failed_families: manager.failed_families() })
    }

    pub(super) fn file_facts(
        &self,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Map, Diagnostics> {
        match &self.file {
            FactsFile::Given(path) | FactsFile::OfSite(path) => {
                return self.read(path, sources, warnings);
            }
            // The name changes nothing here, so it is more likely to be misspelled than new.
            FactsFile::NewHost(note) => {
                warnings.push(Diagnostic { severity: Severity::Warning, ..*note.clone() });
            }
            FactsFile::None => {}
        }
        Ok(Map::default())
    }

    fn saved_facts(&self) -> Option<PathBuf> {
        let named = || std::env::var_os(VARIABLE).filter(|name| !name.is_empty());
        self.host_facts.clone().or_else(|| named().map(PathBuf::from))
    }

    fn read(
        &self,
        path: &Path,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Map, Diagnostics> {
        Ok(Reader::new(Flavor::Goccy, sources).one(path, self.node(), warnings)?.facts)
    }
}

impl FactsFile {
    fn path(&self) -> Option<&Path> {
        match self {
            Self::Given(path) | Self::OfSite(path) => Some(path),
            Self::None | Self::NewHost(_) => None,
        }
    }
}

/// Windows reports its name without a domain.
#[cfg(windows)]
fn is_same_host(own: &str, other: &str) -> bool {
    other.split('.').next().is_some_and(|first| first.eq_ignore_ascii_case(own))
}

fn unknown_host(node: &str) -> Diagnostic {
    Diagnostic::error("facts-host", format!("there are no facts for the host `{}`", one_line(node)))
        .hint("pass `--facts PATH` or `--fact NAME=VALUE`, or set `facts` in strata.toml")
}
