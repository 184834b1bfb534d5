//! `strata hosts`: lists the hosts, with the facts that choose their levels.

use std::io;

use clap::ValueEnum;
use strata_repository::Settings;
use strata_site::model::hosts::short_name;
use strata_site::records::{self, list, record};
use strata_site::{AnyFleet, HostId, host_label};
use strata_value::Value;
use strata_workspace::with_site;

use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::{Brief, aligned, painted};
use crate::report::{Failure, Report, Status, one_line};
use crate::{output, terminal};

/// List the hosts, with the facts that choose their levels
///
/// Without facts, it lists the samples that stand in for the hosts. In a Terraform repository, it lists
/// the stacks, and for plain settings the environments with their files. Each name works with `--node`.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// One line for each host, with its facts
    Text,
    /// Only the names
    Names,
    /// A list of objects with `name`, `environment`, `facts` and `site`
    Json,
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let mut sites = &args.fleet.sites(site)?.selected[..];
    // A script passes each name of such a list to commands for one kind of site.
    if args.format == Format::Names {
        sites = fleet::only_first(sites, report);
    }
    let mut status = Status::Success;
    let mut records = None;
    for (position, site) in sites.iter().enumerate() {
        let Some(fleet) = fleet::open(site, position > 0, &mut status, report) else { continue };
        let table = Table {
            fleet,
            site: site.label.as_deref(),
            names: fleet.names(),
            variables: fleet.variables(),
        };
        match args.format {
            Format::Text => terminal::show_text(&table.text(report.global), report.global)?,
            Format::Names => {
                let lines: Vec<_> =
                    table.names.iter().map(|it| one_line(host_label(it)) + "\n").collect();
                terminal::show_text(&lines.concat(), report.global)?;
            }
            Format::Json => {
                let own = table.records().into_iter().map(|host| with_site(&host, site));
                records.get_or_insert_with(Vec::new).extend(own);
            }
        }
        if site.leaves_out_hosts() {
            status = status.joined(Status::Operational);
        }
    }
    if let Some(records) = records {
        output::print(&list(records), output::Format::Json, report.global)?;
    }
    Ok(status)
}

struct Table<'f> {
    fleet: &'f dyn AnyFleet,
    /// See [`OpenSite::label`](strata_repository::OpenSite::label).
    site: Option<&'f str>,
    names: Vec<&'f str>,
    variables: Vec<&'f str>,
}

impl Table<'_> {
    fn text(&self, global: Global) -> String {
        let brief = Brief { names: &[], is_verbose: global.verbose };
        let color = global.colors(&io::stdout());
        let rows = (0..).zip(&self.names).map(|(host, name)| {
            [one_line(host_label(name)), self.facts(host, host_label(name), brief).join("  ")]
        });
        let mut text = String::new();
        for [name, facts] in aligned(rows.collect()) {
            text += format!("{name}  {}", painted(&facts, "2", color)).trim_end();
            text.push('\n');
        }
        text
    }

    /// Lists the facts that say more than the name does, as `--fact` takes them.
    fn facts(&self, host: HostId, name: &str, brief: Brief<'_>) -> Vec<String> {
        let mut facts = Vec::new();
        for variable in &self.variables {
            let Some(value) = self.fleet.variable(host, variable) else { continue };
            let text = match (value.as_str(), value.as_seq()) {
                (Some(text), _) => one_line(text),
                (_, Some(files)) if self.fleet.about().host_variables.contains(variable) => {
                    one_line(&files.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(","))
                }
                _ => brief.value(&value),
            };
            let fact = format!("{}={text}", one_line(short_name(variable)));
            let is_of_name = text == name || strata_diagnostics::is_short_for(&text, name);
            if !is_of_name && !name.contains(&fact) && !facts.contains(&fact) {
                facts.push(fact);
            }
        }
        if let Some(environment) = self.fleet.host_environment(host)
            && self.fleet.shows_environments()
            && self.fleet.about().default_environment != Some(environment)
        {
            let fact = format!("environment={}", one_line(environment));
            if !facts.contains(&fact) {
                facts.push(fact);
            }
        }
        facts.extend(self.site.map(|label| format!("site={}", one_line(label))));
        facts
    }

    fn records(&self) -> Vec<Value> {
        let mut records = Vec::new();
        for (host, name) in (0..).zip(&self.names) {
            records.push(record(records::host(
                self.fleet,
                host,
                host_label(name),
                &self.variables,
            )));
        }
        records
    }
}
