//! `--open`: shows a lookup in the explorer.

use std::io::{self, Write as _};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::hosts::{is_fleet, is_stream};
use strata_repository::{Select, Settings};
use strata_server::{Address, Checkout, Route};
use strata_workspace::Workspace;

use super::Args;
use crate::browser;
use crate::commands::serve::background;
use crate::commands::serve::registry::Record;
use crate::report::{Failure, Report, Status, one_line, usage};

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let workspace = args.sites(site)?.swap_remove(0);
    let site = &workspace.settings;
    check(args, &workspace)?;
    // One server answers for all hosts of a fleet.
    let mut options = args.plain()?;
    options.tree.kind = workspace.kind_to_select().or(options.tree.kind);
    if is_fleet(&workspace.facts_path()?) || workspace.options.select.is_broad() {
        options.select = Select::default();
    }
    if background::is_server() {
        return background::run(site, &options, report);
    }
    let site_id = Checkout::id_of(&*Workspace::find(site, &options)?)?;
    let server = match Record::find(&site_id) {
        Some(running) => running,
        None => background::start(report)?,
    };
    let address = address(args, &workspace, &server);
    if let Some((error, status)) = refusal(&server, &address) {
        report.show_plain(error);
        return Ok(status);
    }
    let url = server.url(&address);
    writeln!(io::stdout(), "{url}")?;
    browser::show(&url, server.token.is_some(), report);
    Ok(Status::Success)
}

fn check(args: &Args, workspace: &Workspace) -> Result<(), Diagnostics> {
    let (message, hint) = if args.keys.len() > 1 {
        ("`--open` shows one key", "remove the others")
    } else if workspace.options.facts.as_deref().is_some_and(is_stream) {
        ("`--open` cannot read facts from a pipe", "save them in a file, or use `strata serve`")
    } else {
        return Ok(());
    };
    Err(usage(message, hint))
}

/// Chooses the page that shows what the same lookup would print.
fn address(args: &Args, workspace: &Workspace, server: &Record) -> Address {
    let selected = &workspace.options.select;
    let host = if args.wants_hosts(workspace) || selected.is_broad() {
        None
    } else {
        selected.name().map(str::to_owned).or_else(|| only_host(server))
    };
    let with_selection = |route: Route| {
        let condition = selected.condition.as_deref().unwrap_or_default();
        route.with("node", selected.names.join(" ")).with("where", condition)
    };
    let address = match (host, args.keys.first().cloned()) {
        (_, path) if args.wants_table() => {
            with_selection(Route::Table).with("path", path.unwrap_or_default())
        }
        (Some(host), Some(key)) => Route::Key(host, key).into(),
        (Some(host), None) => Route::Host(host).into(),
        (None, Some(key)) => with_selection(Route::Values(key)),
        (None, None) => with_selection(Route::Hosts),
    };
    // The explorer follows the code by itself.
    address
        .with("merge", args.merge.as_deref().filter(|_| !args.follows_code()).unwrap_or_default())
}

fn only_host(server: &Record) -> Option<String> {
    let list = server.get("/api/hosts?limit=1").ok()?;
    if list["total"] != 1 {
        return None;
    }
    list["hosts"][0]["name"].as_str().map(str::to_owned)
}

/// A typing error is better fixed in the terminal. The page shows any other error.
fn refusal(server: &Record, address: &Address) -> Option<(Diagnostic, Status)> {
    let answer = server.get(&format!("/api{address}")).ok()?;
    let text = |name| answer["error"][name].as_str().map(one_line);
    let (code, status) = match text("code")?.as_str() {
        "serve-not-found" => ("serve-not-found", Status::NotFound),
        "serve-request" => ("usage", Status::Invalid),
        "site-selection" => ("site-selection", Status::Invalid),
        _ => return None,
    };
    Some((Diagnostic::error(code, text("message")?).hint(text("help")?), status))
}
