//! `--open`: shows a lookup in the explorer.

use std::io::{self, Write as _};
use std::net::SocketAddr;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_server::{Address, Route};

use super::Args;
use crate::browser;
use crate::commands::serve::{self, background, registry};
use crate::hosts::{SelectOptions, is_fleet};
use crate::report::{Failure, Report, Status, one_line};
use crate::site::Site;

pub(crate) fn run(args: Args, site: &Site, report: &Report) -> Result<Status, Failure> {
    let mut given = args.fleet();
    let args = args.in_site(site)?;
    check(&args)?;
    // One server answers for all hosts of a fleet.
    let facts = args.facts.clone().map_or_else(|| args.fleet().default_facts(), Ok)?;
    if is_fleet(&facts) || args.select.is_broad() {
        given.select = SelectOptions::default();
    }
    if background::is_server() {
        return background::run(&given, report);
    }
    let running = registry::find(&serve::identity(&given.in_site(site)?)?);
    let server = match running.map_or_else(|| background::start(report), Ok) {
        Ok(server) => server,
        Err(status) => return Ok(status),
    };
    let address = address(&args, server);
    if let Some((error, status)) = refusal(server, &address) {
        report.show(&error.into(), &SourceMap::default());
        return Ok(status);
    }
    let url = format!("http://{server}{address}");
    writeln!(io::stdout(), "{url}")?;
    if let Err(why) = browser::open(&url) {
        let warning = Diagnostic::warning("serve-open", format!("cannot start a browser: {why}"));
        let hint = "open the address yourself, or set `BROWSER` to a program";
        report.show(&warning.hint(hint).into(), &SourceMap::default());
    }
    Ok(Status::Success)
}

fn check(args: &Args) -> Result<(), Diagnostics> {
    let (message, hint) = if args.keys.len() > 1 {
        ("`--open` shows one key", "remove the others")
    } else if serve::is_stream(args.facts.as_deref()) {
        ("`--open` cannot read facts from a pipe", "save them in a file, or use `strata serve`")
    } else {
        return Ok(());
    };
    Err(Diagnostic::error("usage", message).hint(hint).into())
}

fn address(args: &Args, server: SocketAddr) -> Address {
    let only_host = || {
        let list =
            registry::get(server, "/api/hosts?limit=1").ok().filter(|it| it["total"] == 1)?;
        list["hosts"][0]["name"].as_str().map(str::to_owned)
    };
    let is_broad = args.wants_hosts() || args.select.is_broad();
    let host = (!is_broad).then(|| args.select.name().map(str::to_owned).or_else(only_host));
    let select = |route: Route| {
        let condition = args.select.condition.as_deref().unwrap_or_default();
        route.with("node", args.select.node.join(" ")).with("where", condition)
    };
    let address = match (host.flatten(), args.keys.first().cloned()) {
        (Some(host), Some(key)) => Route::Key(host, key).into(),
        (Some(host), None) => Route::Host(host).into(),
        (None, Some(key)) => select(Route::Values(key)),
        (None, None) => select(Route::Hosts),
    };
    address.with("merge", args.merge.as_deref().unwrap_or_default())
}

/// A typing error is better fixed in the terminal. The page shows any other error.
fn refusal(server: SocketAddr, address: &Address) -> Option<(Diagnostic, Status)> {
    let answer = registry::get(server, &format!("/api{address}")).ok()?;
    let text = |name| answer["error"][name].as_str().map(one_line);
    let (code, status) = match text("code")?.as_str() {
        "serve-not-found" => ("serve-not-found", Status::NotFound),
        "serve-request" => ("usage", Status::Invalid),
        "site-selection" => ("site-selection", Status::Invalid),
        _ => return None,
    };
    Some((Diagnostic::error(code, text("message")?).hint(text("help")?), status))
}
