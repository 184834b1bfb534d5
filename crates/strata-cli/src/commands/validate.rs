//! `strata validate`: compiles without writing bundles.

use std::fmt::Write as _;
use std::sync::Arc;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_hiera::{PlaceRow, Standing};
use strata_kind_project::compile::ProjectCompiler;
use strata_manifest as manifest;
use strata_manifest::Explanation;
use strata_repository::Settings;
use strata_repository::hosts::is_fleet;

use crate::compiling::{HostArgs, HostBatch, ProjectArgs, show};
use crate::global::Global;
use crate::output::brief::painted;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status, one_line};
use crate::{interrupt, terminal};

/// Check a configuration and its layers for one or more hosts
///
/// Checks each layer that the facts select against the variable types. Then merges and evaluates as
/// `compile` does, but writes nothing. It fails for resources that `apply` would refuse.
///
/// `--explain` shows where each value comes from, without showing the value.
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are switches")]
pub(crate) struct Args {
    #[command(flatten)]
    pub(crate) project: ProjectArgs,
    #[command(flatten)]
    host: HostArgs,
    /// Do not check the resources, because another program applies them
    #[arg(long)]
    skip_unknown: bool,
    /// Show which source supplies each input; also those that it shadows
    #[arg(long, group = "explanation", conflicts_with = "hosts", help_heading = "Explanation")]
    explain: bool,
    /// Like `--explain`, with one line for each input, for scripts
    #[arg(long, group = "explanation", conflicts_with = "hosts", help_heading = "Explanation")]
    explain_inputs: bool,
    /// Also list the optional layers that are missing
    #[arg(long, requires = "explanation", help_heading = "Explanation")]
    explain_skipped_layers: bool,
    /// Output format of the explanation
    #[arg(long, value_enum, default_value_t = Form::Text, help_heading = "Explanation")]
    format: Form,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// Text
    Text,
    /// JSON
    Json,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    interrupt::catch()?;
    let status = args.run(&sources, report);
    report.list_read(&sources);
    status
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        self.project.skips_resource_checks = self.skip_unknown;
        let one = self.explains().then_some("--explain");
        let is_selected = self.host.is_selected();
        let site = &self.project.find_in(site, &self.host);
        self.project.identity().check()?;
        if !self.host.has_only_given_facts(site)? {
            self.host = self.host.in_site(site, one, |facts| !is_selected && is_fleet(facts))?;
        }
        Ok(self)
    }

    const fn explains(&self) -> bool {
        self.explain || self.explain_inputs
    }

    fn run(&self, sources: &Arc<SourceMap>, report: &Report) -> Result<Status, Failure> {
        let failed = |failure| show(failure, report, sources);
        let servers = strata_sources::Options::default();
        let project = self.project.open(&self.host, servers, sources, report).map_err(failed)?;
        let Some(directory) = &self.host.from.hosts else {
            let done = self.validate(&project, sources, report.global)?;
            report.show(&project.warnings(), sources);
            return Ok(done.map_or_else(failed, |()| Status::Success));
        };
        let hosts = self.host.all(directory, sources).map_err(failed)?;
        let batch = HostBatch { project: &project, hosts: &hosts, sources };
        let outcome =
            batch.run(report, |host, facts| project.validate(&host.name, facts).map(drop));
        Ok(outcome.report("validated", Vec::new(), report, sources))
    }

    /// The outer error is a failure to write the explanation.
    fn validate(
        &self,
        project: &ProjectCompiler<'_>,
        sources: &SourceMap,
        global: Global,
    ) -> Result<Result<(), manifest::Failure>, Failure> {
        let facts = match self.host.one(sources).and_then(|host| host.facts(sources)) {
            Ok(facts) => facts,
            Err(failure) => return Ok(Err(failure)),
        };
        if !self.explains() {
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
            Form::Text if self.explain => terminal::show_text(&table(explanation, global), global),
            Form::Text => terminal::show_text(&explanation.to_text(), global),
            Form::Json => output::print(&explanation.to_json(), Format::Json, global),
        }
    }
}

/// Lays out the sources as every `--explain` does.
fn table(explanation: &Explanation, global: Global) -> String {
    let color = global.colors(&std::io::stdout());
    let row = |standing, outcome: &str, source: &str| {
        PlaceRow::new(standing, outcome.to_owned(), source.to_owned(), String::new())
    };
    let mut text = String::new();
    let mut write = |heading: &str, rows: &[PlaceRow]| {
        let _ = writeln!(text, "{}", painted(&one_line(heading), "1", color));
        for line in PlaceRow::lines(rows, color) {
            let _ = writeln!(text, "  {line}");
        }
    };
    for input in explanation.paths() {
        let mut rows = Vec::new();
        rows.extend(input.selected.map(|source| row(Standing::Counts, "won", source)));
        rows.extend(input.removed_by.map(|source| row(Standing::Counts, "removed by", source)));
        rows.extend(input.shadowed.iter().map(|source| row(Standing::Lost, "shadowed", source)));
        if rows.is_empty() {
            rows.push(row(Standing::Absent, "(sensitive)", ""));
        }
        write(&input.path.to_string(), &rows);
    }
    let missing = |layer| row(Standing::Absent, "file missing", layer);
    let skipped: Vec<_> = explanation.skipped_layers().map(missing).collect();
    if !skipped.is_empty() {
        write("optional layers", &skipped);
    }
    text
}
