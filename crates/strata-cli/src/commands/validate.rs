//! `strata validate`: compiles without writing bundles.

use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_manifest::{self as manifest, Explanation};
use strata_workspace::Settings;
use strata_workspace::hosts::is_fleet;

use crate::configuration::{Fleet, HostArgs, Project, ProjectArgs, show};
use crate::global::Global;
use crate::interrupt;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};

/// Check a configuration and its layers for one or more hosts
///
/// Checks each layer that the facts select against the variable types. Then merges and evaluates as
/// `compile` does, but writes nothing. Warns about properties that `apply` would refuse.
///
/// `--explain-inputs` shows where each value comes from, without showing the value.
#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    #[command(flatten)]
    project: ProjectArgs,
    #[command(flatten)]
    host: HostArgs,
    /// Show which source supplies each input, and which sources it shadows
    #[arg(long, conflicts_with = "hosts", help_heading = "Explanation")]
    explain_inputs: bool,
    /// Also list the optional layers that are missing
    #[arg(long, requires = "explain_inputs", help_heading = "Explanation")]
    explain_skipped_layers: bool,
    /// Output format of the explanation
    #[arg(long, value_enum, default_value_t = Form::Text, help_heading = "Explanation")]
    format: Form,
}

const EXAMPLES: &str = "\
Examples:
  strata validate . --facts facts/web1.json --data-hierarchy layers/hierarchy.yaml
  strata validate . --facts facts/web1.json --data-hierarchy layers/hierarchy.yaml --explain-inputs
  strata validate . --hosts facts --data-hierarchy layers/hierarchy.yaml";

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// One line per path
    Text,
    /// JSON
    Json,
}

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    interrupt::catch()?;
    let status = args.run(&sources, global, report);
    report.list_files(global.verbose, &sources);
    status
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        let (one, is_selected) =
            (self.explain_inputs.then_some("--explain-inputs"), self.host.is_selected());
        self.project.take_from(site);
        self.host = self.host.in_site(site, one, |facts| !is_selected && is_fleet(facts))?;
        Ok(self)
    }

    fn run(
        &self,
        sources: &Arc<SourceMap>,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        let project = match Project::load(
            &self.project,
            strata_sources::Options::default(),
            sources,
            interrupt::flag(),
        ) {
            Ok(project) => project,
            Err(failure) => return Ok(show(failure, report, sources)),
        };
        match (&self.host.from.facts, &self.host.from.hosts) {
            (Some(facts), _) => {
                let done = self.validate(facts, &project, sources, global)?;
                report.show(&project.warnings(), sources);
                Ok(done.map_or_else(|failure| show(failure, report, sources), |()| Status::Success))
            }
            (None, Some(directory)) => {
                let hosts = match self.host.all(directory, sources) {
                    Ok(hosts) => hosts,
                    Err(failure) => return Ok(show(failure, report, sources)),
                };
                let fleet = Fleet { project: &project, hosts: &hosts, sources };
                let outcome =
                    fleet.run(global, |host, facts| project.validate(&host.name, facts).map(drop));
                Ok(outcome.report("validated", Vec::new(), report, sources))
            }
            (None, None) => unreachable!("one of them is required"),
        }
    }

    /// The outer error is a failure to write the explanation.
    fn validate(
        &self,
        facts: &Path,
        project: &Project<'_>,
        sources: &SourceMap,
        global: Global,
    ) -> Result<Result<(), manifest::Failure>, Failure> {
        let facts = match self.host.one(facts, sources).and_then(|host| host.facts(sources)) {
            Ok(facts) => facts,
            Err(failure) => return Ok(Err(failure)),
        };
        if !self.explain_inputs {
            return Ok(project.validate("", &facts).map(drop));
        }
        let (explanation, compiled) = project.explain(&facts, self.explain_skipped_layers);
        if let Some(explanation) = explanation {
            self.print(&explanation, global)?;
        }
        Ok(compiled.map(drop))
    }

    fn print(&self, explanation: &Explanation, global: Global) -> Result<(), Failure> {
        match self.format {
            Form::Text => {
                let mut out = io::stdout().lock();
                out.write_all(explanation.to_text().as_bytes())?;
                out.flush()?;
                Ok(())
            }
            Form::Json => output::print(&explanation.to_json(), Format::Json, global),
        }
    }
}
