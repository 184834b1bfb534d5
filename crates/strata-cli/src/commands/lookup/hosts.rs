//! `--hosts`: who gets which value.

use std::fmt::Write as _;
use std::io;

use strata_site::records::{self, Field, list, number, record};
use strata_site::{Row, State};
use strata_value::{Marks, Value};
use strata_workspace::lookup::KeyRows;
use strata_workspace::{JoinedFields, Workspace};

use super::explain::Explainer;
use super::{Args, variables};
use crate::global::Global;
use crate::output::brief::{Brief, aligned, count, first_of, painted};
use crate::report::{Failure, Report, Status, one_line, usage};
use crate::{output, terminal};

pub(super) fn run(args: &Args, sites: &[Workspace], report: &Report) -> Result<Status, Failure> {
    if let Some(option) = args.single_host_option() {
        let message = format!("`--hosts` cannot be used with `{option}`");
        return Err(usage(message, "look up one key, or select one host with `--node`").into());
    }
    let mut status = Status::NotFound;
    let mut fields = JoinedFields::default();
    for site in sites {
        status = status.joined(ask(args, site, &mut fields, report)?);
    }
    if !fields.is_empty() {
        output::print(&fields.into_record(), args.format(), report.global)?;
    }
    Ok(status)
}

/// Prints the rows of one site as text, or adds them to the `fields` of the data.
fn ask(
    args: &Args,
    workspace: &Workspace,
    fields: &mut JoinedFields,
    report: &Report,
) -> Result<Status, Failure> {
    let sources = workspace.sources();
    let look_up = || workspace.lookup_rows(&args.request()?);
    let mut found = match report.while_asking(workspace, "looking up", look_up) {
        Ok(found) => found,
        Err(errors) => return Ok(report.errors(&errors, sources)),
    };
    for row in found.rows.iter_mut().filter(|_| args.reveal) {
        if let State::Value(value) = &mut row.state {
            *value = records::redacted_as(value, Marks::SENSITIVE, "(encrypted)");
        }
    }
    if args.wants_data() {
        fields.add(Some(&workspace.0), fields_of(&found, args));
        fields.add(Some(&workspace.0), [("sites", list([workspace.record()]))]);
    } else {
        terminal::show_text(&text_of(&found, args, report.global), report.global)?;
    }
    report.show(&found.messages, sources);
    report.list_sorted([&**sources]);
    Ok(found.status.into())
}

fn text_of(found: &KeyRows, args: &Args, global: Global) -> String {
    let KeyRows { fleet, key, rows, .. } = found;
    let names = fleet.names();
    let color = global.colors(&io::stdout());
    let brief = Brief { names: &names, is_verbose: global.verbose };
    let cells = |row: &Row| {
        let locations = brief.locations_of(&row.state, &row.locations);
        let hosts = count(row.hosts.len(), fleet.plain_noun());
        [hosts, brief.state(&row.state), locations, brief.hosts(&row.hosts)]
    };
    let mut out = String::new();
    if fleet.has_samples() {
        let _ = writeln!(out, "{}\n", painted(&count(names.len(), fleet.noun()), "1", color));
    }
    let lines = aligned(rows.iter().map(cells).collect());
    for (row, [count, state, locations, hosts]) in rows.iter().zip(lines) {
        let (count, locations) = (painted(&count, "1", color), painted(&locations, "2", color));
        let _ = writeln!(out, "{count}  {state}  {locations}  {hosts}");
        if !row.depends_on.is_empty() {
            let line = format!("may differ by {}", first_of(&row.depends_on));
            let _ = writeln!(out, "  {}", painted(&line, "2", color));
        }
        if let Some(hint) = row.state.error().and_then(|error| error.hint.as_ref()) {
            let _ = writeln!(out, "  help: {}", one_line(hint));
        }
        if args.explain.is_some() {
            let host = row.hosts[0];
            let sources = fleet.sources(host);
            let explainer = Explainer { fleet: Some(&**fleet), host, key, sources, global };
            let text = explainer.text(&found.explain(row), args.detail())
                + &variables::text(&**fleet, host, false);
            let text = text.replace('\n', "\n  ");
            let _ = writeln!(out, "  for {}: {}\n", brief.hosts(&[host]), text.trim_end());
        }
    }
    out
}

fn fields_of(found: &KeyRows, args: &Args) -> Vec<Field> {
    let KeyRows { fleet, key, rows, .. } = found;
    let names = fleet.names();
    let row = |row: &Row| {
        let mut fields = records::state(&row.state);
        fields.push(("locations", records::locations(&row.locations)));
        fields.push(("hosts", records::hosts(&row.hosts, &names)));
        fields.extend(records::depends_on(&row.depends_on));
        if args.explain.is_some() {
            let host = row.hosts[0];
            let explanation = found.explain(row).to_value_in(fleet.terms(), fleet.sources(host));
            fields.push(("explanation", variables::added_to(&explanation, &**fleet, host)));
        }
        record(fields)
    };
    let mut fields = vec![
        ("hosts", number(names.len())),
        ("key", Value::string(key.as_str())),
        ("values", list(rows.iter().map(row))),
    ];
    if fleet.has_samples() {
        fields.push(("samples", Value::bool(true)));
    }
    fields
}
