//! `strata serve`: the explorer and its API.

mod access;
pub(crate) mod background;
pub(crate) mod registry;

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_repository::{Settings, Watcher};
use strata_server::{Access, Checkout, Explorer};
use strata_workspace::{Change, Options, Sites, Workspace, load_settings};

use crate::browser;
use crate::fleet::{self, FleetOptions};
use crate::output::brief::count;
use crate::report::{Failure, Report, Status};
use access::AccessOptions;
use registry::Record;

/// Show where every value comes from, in the browser and as an HTTP API
///
/// The explorer is read-only, follows changes to the files, and hides declared secrets. Only you can read it,
/// unless an option shares it. It prints its address, and runs until it is interrupted. `/api/openapi.json` describes the API.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Open the explorer in the browser
    #[arg(long)]
    open: bool,
    #[command(flatten)]
    access: AccessOptions,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

/// The time between two checks whether the server is idle.
const TICK: Duration = Duration::from_secs(10);

struct Server<'r> {
    explorer: Arc<Explorer>,
    sites: Vec<Workspace>,
    /// `None` if the system cannot watch files.
    watcher: Option<Watcher>,
    record: Record,
    /// The site that the record was last saved for.
    site_id: String,
    report: &'r Report,
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let (access, path_token) = match args.access.access() {
        Ok(access) => access,
        Err(errors) => return Ok(report.errors(&errors, &SourceMap::default())),
    };
    let server = match Server::start(
        site,
        &args.fleet.plain()?,
        &[args.access.listen],
        access,
        path_token,
        report,
    ) {
        Ok(server) => server,
        Err(status) => return Ok(status),
    };
    let base_path = args.access.base_path.as_deref().unwrap_or_default();
    let token = server.record.token.as_ref().map_or_default(|token| format!("/{token}"));
    let url = format!("http://{}{base_path}{token}/", server.record.address);
    writeln!(io::stdout(), "{url}")?;
    if args.open {
        let open = if token.is_empty() { browser::open } else { browser::open_privately };
        browser::warn_of_failure(open(&url), report);
    }
    let hosts = count(server.explorer.hosts(), server.explorer.noun());
    let ready = Diagnostic::info("serve-ready", format!("serving {hosts}; press Ctrl-C to stop"));
    report.show(&ready.into(), &SourceMap::default());
    Ok(server.follow(Duration::MAX))
}

impl<'r> Server<'r> {
    /// Listens on the first of `addresses` that is free. It shows its errors.
    ///
    /// `path_token` goes into the record, for the next `lookup --open`.
    fn start(
        site: &Settings,
        options: &Options,
        addresses: &[SocketAddr],
        access: Access,
        path_token: Option<String>,
        report: &'r Report,
    ) -> Result<Self, Status> {
        let show = |messages: &Diagnostics| report.show(messages, &SourceMap::default());
        let refused = |error: io::Error| {
            show(&cannot_listen(addresses[0], &error).into());
            Status::Operational
        };
        let invalid = |errors: strata_diagnostics::Report| {
            report.errors(errors.diagnostics(), errors.sources())
        };

        // A port that is in use should fail before a large site is read.
        let listener = TcpListener::bind(addresses).map_err(refused)?;
        let address = reachable(listener.local_addr().map_err(refused)?);
        let mut watcher = Watcher::new().map_err(|warning| show(&warning)).ok();
        if let Some(watcher) = &mut watcher {
            show(&watcher.add([Settings::path_in(&site.directory)]));
        }
        // The site file may have changed before it was watched.
        let sources = SourceMap::default();
        let found =
            load_settings(&site.directory, &sources).and_then(|it| Sites::find(&it, options));
        let found = found.map_err(|errors| report.errors(&errors, &sources))?;
        let mut sites = Vec::new();
        let mut checkouts = Vec::new();
        for site in found.selected {
            let read =
                || read(&site, watcher.as_mut(), report).and_then(|it| it.fleet().map(|_| it));
            match report.while_asking(&site, "reading the site", read) {
                Ok(checkout) => checkouts.push(checkout),
                Err(errors) if sites.is_empty() => return Err(invalid(errors)),
                Err(errors) => {
                    report.show(errors.diagnostics(), errors.sources());
                    let message = format!("the explorer leaves out {}", fleet::title(&site));
                    show(&Diagnostic::warning("site-found", message).into());
                    continue;
                }
            }
            sites.push(site);
        }
        let id = checkouts[0].id.clone();
        let explorer = Explorer::of_sites(checkouts, access).map_err(invalid)?;
        strata_server::listen(listener, Arc::clone(&explorer)).map_err(refused)?;
        let record = Record { address, token: path_token };
        record.save(&id);
        Ok(Self { explorer, sites, watcher, record, site_id: id, report })
    }

    /// Reads the site again after each change, until no request has come for `idle_time`.
    fn follow(mut self, idle_time: Duration) -> Status {
        let mut has_changed = true;
        while self.explorer.idle_time() < idle_time {
            let Some(watcher) = &mut self.watcher else {
                std::thread::sleep(TICK);
                continue;
            };
            // A change can bring in files from outside the watched directories.
            if has_changed {
                self.report.show(&watcher.add(self.explorer.paths()), &SourceMap::default());
            }
            let changed = watcher.wait(TICK);
            has_changed = !changed.is_empty();
            if has_changed {
                self.reload(&changed);
            }
        }
        Status::Success
    }

    fn reload(&mut self, changed: &BTreeSet<PathBuf>) {
        for (at, site) in self.sites.iter_mut().enumerate() {
            let applied = site.apply(changed.iter().cloned().map(Change::Saved));
            let checkout = applied.and_then(|()| read(site, self.watcher.as_mut(), self.report));
            // The id depends on where links lead, so it changes with a new release.
            if let (0, Ok(checkout)) = (at, &checkout)
                && checkout.id != self.site_id
            {
                self.site_id.clone_from(&checkout.id);
                self.record.save(&self.site_id);
            }
            self.explorer.reload_site(at, changed, checkout);
            // The pages show these. A log in the tree would itself be a change.
            site.take_warnings();
        }
    }
}

/// Watches the paths before it reads them, so that it misses no change.
fn read(
    workspace: &Workspace,
    watcher: Option<&mut Watcher>,
    report: &Report,
) -> Result<Checkout, strata_diagnostics::Report> {
    if let Some(watcher) = watcher {
        report.show(&watcher.add(workspace.inputs()), &SourceMap::default());
    }
    Checkout::of(workspace)
}

/// A browser cannot connect to `0.0.0.0`.
fn reachable(mut address: SocketAddr) -> SocketAddr {
    if address.ip().is_unspecified() {
        match address {
            SocketAddr::V4(_) => address.set_ip(Ipv4Addr::LOCALHOST.into()),
            SocketAddr::V6(_) => address.set_ip(Ipv6Addr::LOCALHOST.into()),
        }
    }
    address
}

fn cannot_listen(address: SocketAddr, error: &io::Error) -> Diagnostic {
    let (why, hint) = match error.kind() {
        io::ErrorKind::AddrInUse => (
            "the port is in use".to_owned(),
            "stop the other server, or choose a port with `--listen`; port 0 takes a free one",
        ),
        io::ErrorKind::PermissionDenied => {
            ("permission denied".to_owned(), "choose a port above 1023")
        }
        _ => (error.to_string(), "pass an address of this machine to `--listen`"),
    };
    Diagnostic::error("serve-listen", format!("cannot listen on {address}: {why}")).hint(hint)
}
