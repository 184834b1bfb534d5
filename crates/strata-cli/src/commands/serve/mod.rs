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

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_repository::{Settings, Watcher};
use strata_server::{Access, Checkout, Explorer};
use strata_workspace::{Options, Sites, Workspace, load_settings};

use crate::browser;
use crate::fleet::FleetOptions;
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

/// The search for new sites waits for such a pause between changes, so that it delays none of them.
const PAUSE: Duration = Duration::from_millis(200);

struct Server<'r> {
    explorer: Arc<Explorer>,
    sites: Sites,
    options: Options,
    /// `None` if the system cannot watch files.
    watcher: Option<Watcher>,
    record: Record,
    /// The site that the record was last saved for.
    site_id: String,
    report: &'r Report,
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let (access, path_token) =
        args.access.access().map_err(|errors| report.errors(&errors, &SourceMap::default()))?;
    let options = args.fleet.plain()?;
    let server = Server::start(site, &options, &[args.access.listen], access, path_token, report)?;
    let base_path = args.access.base_path.as_deref().unwrap_or_default();
    let token = server.record.prefix();
    let url = format!("http://{}{base_path}{token}/", server.record.address);
    writeln!(io::stdout(), "{url}")?;
    if args.open {
        browser::show(&url, server.record.token.is_some(), report);
    }
    let hosts = server.explorer.summary();
    let ready = Diagnostic::info("serve-ready", format!("serving {hosts}; press Ctrl-C to stop"));
    report.show_plain(ready);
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
        let refused = |error: io::Error| {
            report.show_plain(cannot_listen(addresses[0], &error));
            Status::Operational
        };
        let invalid = |errors: strata_diagnostics::Report| {
            report.errors(errors.diagnostics(), errors.sources())
        };

        // By default, the allocator keeps freed memory for a second. A busy server would hold twice what it uses.
        mimalloc::option_set(mimalloc::sys::mi_option_purge_delay, 0);

        // A port that is in use should fail before a large site is read.
        let listener = TcpListener::bind(addresses).map_err(refused)?;
        let address = reachable(listener.local_addr().map_err(refused)?);
        let mut watcher = Watcher::new().map_err(|warning| report.show_plain(warning)).ok();
        if let Some(watcher) = &mut watcher {
            report.show_plain(watcher.add([Settings::path_in(&site.directory)]));
        }
        // The site file may have changed before it was watched.
        let sources = SourceMap::default();
        let found =
            load_settings(&site.directory, &sources).and_then(|it| Sites::find(&it, options));
        let sites = found.map_err(|errors| report.errors(&errors, &sources))?;
        if let (Some(watcher), Some(directory)) = (&mut watcher, sites.searched_directory(options))
        {
            report.show_plain(watcher.add([directory.to_owned()]));
        }
        let explorer = Explorer::of_sites(&sites, access, |site| {
            report.while_asking(site, "reading the site", || read(site, watcher.as_mut(), report))
        });
        let explorer = explorer.map_err(invalid)?;
        let id = Checkout::id_of(&sites.selected[0])
            .map_err(|errors| report.errors(&errors, &sources))?;
        strata_server::listen(listener, Arc::clone(&explorer)).map_err(refused)?;
        let record = Record { address, token: path_token };
        record.save(&id);
        Ok(Self { explorer, sites, options: options.clone(), watcher, record, site_id: id, report })
    }

    /// Reads the sites again after each change, until no request has come for `idle_time`.
    fn follow(mut self, idle_time: Duration) -> Status {
        let mut has_changed = true;
        let mut may_have_new_sites = false;
        while self.explorer.idle_time() < idle_time {
            let Some(watcher) = &mut self.watcher else {
                std::thread::sleep(TICK);
                continue;
            };
            // A change can bring in files from outside the watched directories.
            if has_changed {
                self.report.show_plain(watcher.add(self.explorer.paths()));
            }
            let changed = watcher.wait(if may_have_new_sites { PAUSE } else { TICK });
            has_changed = !changed.is_empty();
            if has_changed {
                self.reload(&changed);
                may_have_new_sites = true;
            } else if std::mem::take(&mut may_have_new_sites)
                && self.sites.search_again(&self.options)
            {
                self.reload(&changed);
                has_changed = true;
            }
        }
        Status::Success
    }

    fn reload(&mut self, changed: &BTreeSet<PathBuf>) {
        let mut applied = self.sites.apply(changed);
        self.explorer.update(&self.sites, changed, |position| {
            std::mem::replace(&mut applied[position], Ok(()))?;
            let checkout =
                read(&self.sites.selected[position], self.watcher.as_mut(), self.report)?;
            // The id depends on where links lead, so it changes with a new release.
            if position == 0 && checkout.id != self.site_id {
                self.site_id.clone_from(&checkout.id);
                self.record.save(&self.site_id);
            }
            Ok(checkout)
        });
        // The pages show these. A log in the tree would itself be a change.
        for site in &self.sites.selected {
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
        report.show_plain(watcher.add(workspace.inputs()));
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
