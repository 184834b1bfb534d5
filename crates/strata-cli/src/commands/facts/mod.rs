//! `strata facts`: prints or queries this host's facts.

mod given;
mod host;
mod query;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_facts::with_facter_names;
use strata_repository::Settings;
use strata_value::Value;

use crate::hosts::FactOptions;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};
pub(super) use given::{FactArgs, FactSources, Gathering, HostFacts};
pub(super) use host::HostArgs;
use query::{found, sorted};

/// Show this host's facts
///
/// Merges the gathered facts with the fact files in `/etc/choria/ccm` and
/// `$XDG_CONFIG_HOME/choria/ccm`. Then `--env-facts`, `--facts` and facts on the command line
/// replace facts of the same name, in that order.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// A GJSON path, for example `os.family`, and extra facts, for example `role=db`
    #[arg(value_name = "QUERY|NAME=VALUE")]
    words: Vec<String>,
    /// A GJSON path, even one that looks like a fact or starts with `@`; prints null if nothing
    /// matches
    #[arg(long, value_name = "QUERY")]
    query: Option<String>,
    #[command(flatten)]
    given: FactArgs,
    #[command(flatten)]
    single: FactOptions,
    /// Output format [default: json, pretty on a terminal]
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// Like `--format yaml`, but prints null if nothing matches
    #[arg(long, conflicts_with = "format")]
    yaml: bool,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let (query, words) = args.split();
    let sources = SourceMap::default();
    let mut warnings = Diagnostics::new();
    let loaded = args.given.sources().replaced(words, &sources, &mut warnings);
    let facts = loaded.and_then(|facts| args.single.over(facts.values));
    let facts = Value::map(facts.map_err(|errors| report.errors(&errors, &sources))?);
    report.show(&warnings, &sources);
    report.list_read(&sources);
    let shown = match query {
        None => Some(sorted(&facts)?),
        Some(path) => match (found(&facts, path)?, facts.as_map()) {
            (None, Some(facts)) => found(&Value::map(with_facter_names(facts)), path)?,
            (found, _) => found,
        },
    };
    if shown.is_none() {
        let is_optional = args.query.is_some() || args.yaml;
        let error = query::nothing(query.unwrap_or_default(), &facts, is_optional);
        report.show(&error.into(), &sources);
        if !is_optional {
            return Ok(Status::NotFound);
        }
    }
    let form = if args.yaml { Format::Yaml } else { args.format.unwrap_or(Format::Json) };
    output::print(&shown.unwrap_or(Value::NULL), form, report.global)?;
    Ok(Status::Success)
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        let has_own_facts = self.single.is_given() || !self.split().1.is_empty();
        self.given.find_in(site, has_own_facts)?;
        Ok(self)
    }

    /// The first word is the query, unless it is a fact.
    fn split(&self) -> (Option<&str>, &[String]) {
        match (&self.query, self.words.split_first()) {
            (None, Some((first, rest))) if !given::is_fact(first) => (Some(first), rest),
            (query, _) => (query.as_deref(), &self.words),
        }
    }
}
