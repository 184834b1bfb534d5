//! `--all --hosts`: a table of the values that differ between hosts.

mod cells;
mod json;
mod markdown;
mod text;

use std::collections::BTreeSet;
use std::io::Write;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::{LookupKey, Query};
use strata_site::table::{HostFamilies, TableOptions, ValueTable};
use strata_site::{AnyFleet, Error, HostId, State};
use strata_workspace::Workspace;
use strata_workspace::lookup::{LookupStatus, on_no_host};

use super::Args;
use super::format::LookupFormat;
use crate::fleet;
use crate::global::Global;
use crate::output::brief::{Brief, count};
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};

/// The tables of one site.
struct SiteTables<'s> {
    site: &'s Workspace,
    fleet: &'s dyn AnyFleet,
    /// The name of each host of the fleet.
    names: Vec<&'s str>,
    paths: Vec<LookupKey>,
    families: HostFamilies,
    tables: Vec<ValueTable>,
}

pub(super) fn run(args: &Args, sites: &[Workspace], report: &Report) -> Result<Status, Failure> {
    let mut status = Status::NotFound;
    let mut all = Vec::new();
    for (position, site) in sites.iter().enumerate() {
        let Some(fleet) = fleet::open(site, position > 0, &mut status, report) else { continue };
        match report.while_asking(site, "looking up", || SiteTables::new(args, site, fleet)) {
            Ok(tables) => all.push(tables),
            Err(errors) => status = status.joined(report.errors(&errors, site.sources())),
        }
    }
    // Freeing a large table takes time, and the program is about to end.
    let all = all.leak();
    let missing = missing_paths(all);
    if !missing.is_empty() {
        report.show(&missing, sites[0].sources());
        return Ok(status);
    }
    if !all.is_empty() {
        print(args, all, report.global)?;
    }
    for of_site in all {
        let messages = of_site.messages(args, report.global);
        report.show(&messages, of_site.site.sources());
        let unread = of_site.fleet.unread_levels(&[0], None, &Query::default());
        report.show(&unread, of_site.site.sources());
        status = status.joined(of_site.status().past(&unread).into());
        report.list_sorted([&**of_site.site.sources()]);
    }
    Ok(status)
}

fn print(args: &Args, all: &[SiteTables<'_>], global: Global) -> Result<(), Failure> {
    let write: &dyn Fn(&mut dyn Write) -> std::io::Result<()> = match args.format {
        Some(LookupFormat::Csv) => &|out| write_csv(all, out),
        Some(LookupFormat::Markdown) => &|out| markdown::write(all, global, out),
        _ if args.wants_data() && args.format() != Format::Table => {
            return output::print(&json::of_sites(all), args.format(), global);
        }
        _ => &|out| text::write(all, global, out),
    };
    terminal::show(Status::Success, global, Lines::Verbatim, write).map(drop)
}

fn write_csv(all: &[SiteTables<'_>], out: &mut dyn Write) -> std::io::Result<()> {
    let mut tables = Vec::new();
    for of_site in all {
        tables.extend(of_site.tables.iter().map(|table| (table, &of_site.names[..])));
    }
    ValueTable::write_csv(&tables, |_| true, out)
}

/// Reports each path that no site has. An empty table would read as if all hosts agreed on it.
fn missing_paths(all: &[SiteTables<'_>]) -> Diagnostics {
    let mut errors = Diagnostics::new();
    let Some(first) = all.first() else { return errors };
    for (position, path) in first.paths.iter().enumerate() {
        let may_have_it = |site: &SiteTables<'_>| {
            site.status() != LookupStatus::Found || site.fleet.has_value(&site.paths[position])
        };
        if !all.iter().any(may_have_it) {
            errors.push(on_no_host(first.fleet, path));
        }
    }
    errors
}

impl<'s> SiteTables<'s> {
    fn new(args: &Args, site: &'s Workspace, fleet: &'s dyn AnyFleet) -> Result<Self, Diagnostics> {
        let mut paths = Vec::new();
        for text in &args.keys {
            paths.push(fleet.typed_key(text).map_err(|error| *error)?);
        }
        let families = if site.options.select.is_given() {
            HostFamilies::of_selection(fleet, 0..fleet.hosts().len() as HostId)
        } else {
            HostFamilies::of_fleet(fleet)
        };
        let merge = args.merge_option()?;
        let mut options = TableOptions {
            paths: &paths,
            merge: merge.as_ref(),
            follows_code: args.follows_code(),
            reveals: args.reveal,
            ..TableOptions::default()
        };
        if args.format == Some(LookupFormat::Markdown) {
            options.guesses = Some(site.settings.secrets());
        }
        let mut tables = ValueTable::of_hosts(fleet, &families.families, options)?;
        if !paths.is_empty() {
            tables.retain(|table| table.value_count > 0);
        }
        Ok(Self { site, fleet, names: fleet.names(), paths, families, tables })
    }

    /// Lists the result of each cell, with its path.
    fn states(&self) -> impl Iterator<Item = (&str, &State)> {
        let rows = self.tables.iter().flat_map(|table| &table.rows);
        rows.flat_map(|row| row.cells.iter().map(|cell| (row.path.as_str(), &cell.state)))
    }

    /// The status is that of `lookup` for the worst cell.
    fn status(&self) -> LookupStatus {
        if !self.families.failing.is_empty() {
            return LookupStatus::Invalid;
        }
        let of_cells = self.states().map(|(_, state)| LookupStatus::of_state(state));
        of_cells.fold(LookupStatus::Found, Ord::max)
    }

    /// Says why a cell or a host has no value, and what else the tables leave out.
    fn messages(&self, args: &Args, global: Global) -> Diagnostics {
        let brief = Brief { names: &self.names, is_verbose: global.verbose };
        let noun = self.fleet.plain_noun();
        let mut messages = Diagnostics::new();
        let mut reported = BTreeSet::new();
        let mut report_once = |error: &Error, subject: String| {
            if reported.insert((error.message.clone(), error.location.clone())) {
                messages.push(diagnostic_of(error).note(one_line(&subject)));
            }
        };
        let failing = &self.families.failing;
        for error in failing.iter().filter_map(|host| self.fleet.failure(*host)) {
            report_once(
                &error,
                format!(
                    "the table leaves out {}",
                    count(failing.len(), &format!("failing {noun}"))
                ),
            );
        }
        for (path, state) in self.states() {
            if let Some(error) = state.error() {
                report_once(error, format!("while looking up `{path}`"));
            }
        }

        let unknown: BTreeSet<_> = self
            .states()
            .filter(|(_, state)| **state == State::Unknown)
            .map(|(path, _)| path)
            .collect();
        if !unknown.is_empty() {
            let message = format!("cannot compare {}", count(unknown.len(), "value"));
            messages.push(strata_site::fleet::note_of_unknown(message, &[self.fleet]));
        }
        let alone = &self.families.alone;
        if !alone.is_empty() {
            let hosts = count(alone.len(), noun);
            let message =
                format!("this leaves out {hosts} without a similar one: {}", brief.hosts(alone));
            let hint = "to compare any of them, select them with `--node`";
            messages.push(Diagnostic::info("lookup-left-out", message).hint(hint));
        }
        let mut keys = self.paths.clone();
        if keys.is_empty() {
            keys.extend(self.fleet.keys().into_iter().map(LookupKey::root_only));
        }
        if args.merge.is_none() {
            messages.extend(self.merges_in_code(&keys));
        }
        messages.extend(self.fleet.caveats(&keys).missing_modules);
        messages
    }

    /// Names the keys that Puppet code merges in its own way.
    fn merges_in_code(&self, keys: &[LookupKey]) -> Option<Diagnostic> {
        let merged = keys.iter().filter(|key| self.fleet.merging_call(key).is_some());
        let names: Vec<_> = merged.map(|key| key.as_str().to_owned()).collect();
        if names.is_empty() {
            return None;
        }
        let message =
            format!("Puppet code asks for its own merge of {}", output::brief::first_of(&names));
        Some(
            Diagnostic::info("lookup-merged-by-code", message)
                .hint("pass `--merge code` to see what it gets"),
        )
    }
}

fn diagnostic_of(error: &Error) -> Diagnostic {
    let message = match &error.location {
        Some(location) => one_line(&format!("{location}: {}", error.message)),
        None => error.message.clone(),
    };
    Diagnostic { hint: error.hint.clone(), ..Diagnostic::error(error.code, message) }
}
