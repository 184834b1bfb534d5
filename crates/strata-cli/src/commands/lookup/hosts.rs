//! `--hosts`: who gets which value.

use std::fmt::Write as _;
use std::io;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::{Explanation, LookupKey, Query};
use strata_site::records::{self, Field, list, number, record};
use strata_site::{AnyFleet, Row, State};
use strata_value::{Marks, Value};
use strata_workspace::{JoinedFields, Workspace};

use super::explain::Explainer;
use super::{Args, not_found, variables, with_unread_levels};
use crate::global::Global;
use crate::output::brief::{Brief, aligned, count, first_of, painted};
use crate::report::{Failure, Report, Status, one_line};
use crate::{fleet, output, terminal};

struct KeyRows<'a> {
    args: &'a Args,
    workspace: &'a Workspace,
    key: LookupKey,
    merge: Option<Value>,
    fleet: Arc<dyn AnyFleet>,
    rows: Vec<Row>,
}

pub(super) fn run(
    args: &Args,
    sites: &[Workspace],
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    if let Some(option) = args.single_host_option() {
        let error = Diagnostic::error("usage", format!("`--hosts` cannot be used with `{option}`"));
        return Err(Failure::Usage(
            error.hint("look up one key, or select one host with `--node`").into(),
        ));
    }
    let mut status = Status::NotFound;
    let mut fields = JoinedFields::default();
    for site in sites {
        status = status.joined(ask(args, site, &mut fields, global, report)?);
    }
    if !fields.is_empty() {
        output::print(&fields.into_record(), args.format(), global)?;
    }
    Ok(status)
}

/// Prints the rows of one site as text, or adds them to the `fields` of the data.
fn ask(
    args: &Args,
    workspace: &Workspace,
    fields: &mut JoinedFields,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let sources = workspace.sources();
    let found = match report.while_asking(workspace, "looking up", || KeyRows::new(args, workspace))
    {
        Ok(found) => found,
        Err(errors) => return Ok(report.errors(&errors, sources)),
    };
    let (mut status, mut messages) = found.verdict();
    let unread = found.unread_levels();
    if status == Status::NotFound && !unread.is_empty() {
        messages = Diagnostics::new();
    }
    status = with_unread_levels(status, &unread);
    messages.extend(unread);
    messages.extend(found.fleet.notes_on_rows(&found.key, &found.rows, args.merge.is_some()));
    if args.wants_data() {
        fields.add(Some(&workspace.0), found.fields());
        fields.add(Some(&workspace.0), [("sites", list([workspace.record()]))]);
    } else {
        terminal::show_text(&found.text(global), global)?;
    }
    report.show(&messages, sources);
    if global.verbose {
        report.list_sorted([&**sources]);
    }
    Ok(status)
}

impl<'a> KeyRows<'a> {
    fn new(args: &'a Args, workspace: &'a Workspace) -> Result<Self, Diagnostics> {
        let fleet = workspace.fleet()?;
        let key = fleet.typed_key(&args.keys[0]).map_err(|error| *error)?;
        let merge = args.merge_option(Some(&*fleet))?;
        let default = args.default.as_deref().map(Value::string);
        let mut rows = fleet.rows(&key, merge.as_ref(), default.as_ref())?;
        for row in rows.iter_mut().filter(|_| args.reveal) {
            if let State::Value(value) = &mut row.state {
                *value = records::redacted_as(value, Marks::SENSITIVE, "(encrypted)");
            }
        }
        Ok(Self { args, workspace, key, merge, fleet, rows })
    }

    /// The status is that of `lookup` for the worst row, but some hosts may lack the key.
    fn verdict(&self) -> (Status, Diagnostics) {
        let hosts = |wanted: State| {
            let rows = self.rows.iter().filter(|row| row.state == wanted);
            Some(rows.map(|row| row.hosts.len()).sum()).filter(|hosts: &usize| *hosts > 0)
        };
        let unknown = hosts(State::Unknown).map(|hosts| {
            fleet::unknown(
                format!("the value is unknown for {}", count(hosts, "host")),
                &[&*self.fleet],
            )
        });
        if self.rows.iter().any(|row| row.state.error().is_some()) {
            (Status::Invalid, unknown.map_or_default(Diagnostics::from))
        } else if let Some(note) = unknown {
            (Status::Operational, note.into())
        } else if self.rows.iter().any(|row| self.is_partly_unknown(row)) {
            let note = Diagnostic::info("value-unknown", "the value is not known for all hosts");
            (Status::Operational, note.hint("`--node NAME` says why").into())
        } else if hosts(State::Missing) == Some(self.fleet.hosts().len()) {
            (Status::NotFound, self.not_found().into())
        } else {
            (Status::Success, Diagnostics::new())
        }
    }

    fn is_partly_unknown(&self, row: &Row) -> bool {
        let is_in_doubt = self.fleet.about().is_plain() && !row.depends_on.is_empty();
        is_in_doubt || row.state.value().is_some_and(|value| self.fleet.has_placeholder(value))
    }

    fn unread_levels(&self) -> Diagnostics {
        let hosts: Vec<_> = self.rows.iter().map(|row| row.hosts[0]).collect();
        let query = Query { merge: self.merge.as_ref(), ..Query::default() };
        self.fleet.unread_levels(&hosts, Some(&self.key), &query)
    }

    fn not_found(&self) -> Diagnostic {
        let error = not_found::on_no_host(&*self.fleet, &self.key);
        let error = not_found::with_other_sites(error, self.workspace, &self.args.keys);
        not_found::with_reasons(error, &*self.fleet, 0, &self.key, self.merge.as_ref())
    }

    fn text(&self, global: Global) -> String {
        let (names, color) = (self.fleet.names(), global.colors(&io::stdout()));
        let brief = Brief { names: &names, is_verbose: global.verbose };
        let cells = |row: &Row| {
            let locations = brief.locations_of(&row.state, &row.locations);
            [
                count(row.hosts.len(), self.fleet.plain_noun()),
                brief.state(&row.state),
                locations,
                brief.hosts(&row.hosts),
            ]
        };
        let mut out = String::new();
        if self.fleet.has_samples() {
            let _ =
                writeln!(out, "{}\n", painted(&count(names.len(), self.fleet.noun()), "1", color));
        }
        let lines = aligned(self.rows.iter().map(cells).collect());
        for (row, [count, state, locations, hosts]) in self.rows.iter().zip(lines) {
            let (count, locations) = (painted(&count, "1", color), painted(&locations, "2", color));
            let _ = writeln!(out, "{count}  {state}  {locations}  {hosts}");
            if !row.depends_on.is_empty() {
                let line = format!("may differ by {}", first_of(&row.depends_on));
                let _ = writeln!(out, "  {}", painted(&line, "2", color));
            }
            if let Some(hint) = row.state.error().and_then(|error| error.hint.as_ref()) {
                let _ = writeln!(out, "  help: {}", one_line(hint));
            }
            if let Some(detail) = self.args.explain {
                let (explanation, sources) = self.explain(row);
                let fleet = Some(&*self.fleet);
                let explainer =
                    Explainer { fleet, host: row.hosts[0], key: &self.key, sources, global };
                let text = explainer.text(&explanation, detail.into())
                    + &variables::text(&*self.fleet, row.hosts[0], false);
                let text = text.replace('\n', "\n  ");
                let _ =
                    writeln!(out, "  for {}: {}\n", brief.hosts(&row.hosts[..1]), text.trim_end());
            }
        }
        out
    }

    fn fields(&self) -> Vec<Field> {
        let names = self.fleet.names();
        let row = |row: &Row| {
            let mut fields = records::state(&row.state);
            fields.push(("locations", records::locations(&row.locations)));
            fields.push(("hosts", records::hosts(&row.hosts, &names)));
            fields.extend(records::depends_on(&row.depends_on));
            if self.args.explain.is_some() {
                let (explanation, sources) = self.explain(row);
                fields.push((
                    "explanation",
                    variables::added_to(
                        &explanation.to_value_in(self.fleet.terms(), sources),
                        &*self.fleet,
                        row.hosts[0],
                    ),
                ));
            }
            record(fields)
        };
        let mut fields = vec![
            ("hosts", number(names.len())),
            ("key", Value::string(self.key.as_str())),
            ("values", list(self.rows.iter().map(row))),
        ];
        if self.fleet.has_samples() {
            fields.push(("samples", Value::bool(true)));
        }
        fields
    }

    /// Explains the value of a row's first host.
    fn explain(&self, row: &Row) -> (Explanation, &SourceMap) {
        let default = self.args.default.as_deref().map(Value::string);
        let query =
            Query { merge: self.merge.as_ref(), default: default.as_ref(), ..Query::default() };
        let host = row.hosts[0];
        (self.fleet.explain(host, &self.key, &query), self.fleet.sources(host))
    }
}
