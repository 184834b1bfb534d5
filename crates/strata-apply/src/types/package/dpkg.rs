//! dpkg: its database, its locks, and the recovery after it was killed.
//!
//! After a kill, the first package resource runs `dpkg --configure -a`, and has apt unpack
//! half-installed packages again. Until then, a plan may list packages as new that dpkg had already
//! unpacked.

use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use rustix::fs::OFlags;
use rustix::process::{Flock, FlockType, fcntl_getlk};

use super::apt::{self, Apt};
use super::manager::{ByName, Installed, Manager, Names, hide_credentials};
use super::state::{self, Packages};
use super::{key, policy};
use crate::change::{Change, Step};
use crate::host::{Host, disk};
use crate::problem::Result;
use crate::schema::command::Command;

/// apt holds this for a whole transaction, and so does dpkg when it runs alone.
pub(super) const LOCK: &str = "/var/lib/dpkg/lock-frontend";

/// As long as apt waits for the lock in a transaction. After it, the program runs anyway, and
/// reports the lock.
const LOCK_TIMEOUT: Duration = Duration::from_secs(300);

/// dpkg writes each change of state here, and merges them into its database when it ends.
const JOURNAL: &str = "/var/lib/dpkg/updates";

/// See "Package states" in `dpkg(1)`.
pub(super) fn installed(host: &Host) -> Result<ByName<Installed>> {
    let format = "--showformat=${Package} ${Architecture} ${Version} ${Status}\\n";
    let list = host.query(&Command::system("dpkg-query").args(["--show", format]))?.success()?;
    let native = native_architecture(host)?;
    let automatic = automatic(host)?;
    let mut found = ByName::new();
    for row in list.text.lines().map(|line| line.split(' ').collect::<Vec<_>>()) {
        let [name, arch, version, selection, flag, state] = row[..] else { continue };
        let is_native = arch == native || arch == "all";
        let full_name = format!("{name}:{}", if is_native { &native } else { arch });
        let mut installed = Installed {
            is_held: selection == "hold",
            can_be_purged: state != "not-installed",
            ..Installed::default()
        };
        if !matches!(state, "not-installed" | "config-files") {
            installed.versions.push(version.to_owned());
            installed.is_broken = flag != "ok" || state == "unpacked" || state.starts_with("half-");
            installed.needs_unpacking = flag == "reinstreq";
            installed.is_recoverable =
                installed.needs_unpacking || matches!(state, "unpacked" | "half-configured");
            installed.is_automatic = automatic.contains(&full_name);
        }
        if is_native {
            found.insert(name.to_owned(), installed.clone());
            found.insert(full_name, installed.clone());
        }
        found.insert(format!("{name}:{arch}"), installed);
    }
    Ok(found)
}

/// Reads the file of `apt-mark(8)`, because `apt-mark showauto` would load the whole index.
fn automatic(host: &Host) -> Result<Names> {
    let states = host.files.read_or_empty("/var/lib/apt/extended_states")?;
    let mut names = Names::new();
    for record in states.split("\n\n") {
        let field = |key| record.lines().find_map(|line| line.strip_prefix(key));
        if field("Auto-Installed: ") == Some("1")
            && let (Some(name), Some(arch)) = (field("Package: "), field("Architecture: "))
        {
            names.insert(format!("{name}:{arch}"));
        }
    }
    Ok(names)
}

pub(super) fn native_architecture(host: &Host) -> Result<String> {
    let output = host.query(&Command::system("dpkg").args(["--print-architecture"]))?;
    Ok(output.success()?.text.trim().to_owned())
}

/// Runs a command that may start the scripts of packages.
pub(super) fn run(host: &Host, command: Command) -> Result<()> {
    let command = command
        .env("DEBIAN_FRONTEND", "noninteractive")
        .env("APT_LISTBUGS_FRONTEND", "none")
        .env("APT_LISTCHANGES_FRONTEND", "none")
        .env("NEEDRESTART_SUSPEND", "1")
        .env("UCF_FORCE_CONFFOLD", "1");
    let output = if host.is_image() { policy::run(host, command) } else { host.run(&command) };
    output?.success().map(drop)
}

/// Waits for a lock on behalf of a program that cannot. After the timeout, that program reports it.
pub(super) fn wait_for(host: &Host, lock: &str) {
    let start = Instant::now();
    while is_locked(host, lock) && start.elapsed() < LOCK_TIMEOUT && !host.options.is_interrupted()
    {
        thread::sleep(Duration::from_millis(200));
    }
}

fn is_locked(host: &Host, lock: &str) -> bool {
    let Ok(entry) = host.files.target(Path::new(lock)) else { return false };
    let Ok(file) = disk::open(&host.files, &entry.path, OFlags::RDONLY) else { return false };
    matches!(fcntl_getlk(&file, &Flock::from(FlockType::WriteLock)), Ok(Some(_)))
}

/// Whether the journal has entries, whose names are numbers. apt then refuses to work.
fn has_journal(host: &Host) -> Result<bool> {
    let entries = host.files.list_or_empty(Path::new(JOURNAL))?;
    let mut names = entries.iter().filter_map(|entry| entry.path.file_name()?.to_str());
    Ok(names.any(|name| name.bytes().all(|byte| byte.is_ascii_digit())))
}

/// The step that finishes the work of a killed dpkg.
pub(super) struct Recovery {
    /// The packages that it repairs, in all spellings.
    packages: ByName<Installed>,
    /// Without a journal, the damage is older and matters only to a transaction.
    pub(super) has_journal: bool,
}

impl Recovery {
    pub(super) fn find(host: &mut Host, manager: &dyn Manager) -> Result<Option<Self>> {
        if manager.program() != Apt.program() {
            return Ok(None);
        }
        let state = host.caches.get::<Packages>().of(manager);
        if state.is_recovered || state.needs_no_recovery == Some(host.generation) {
            return Ok(None);
        }
        let has_journal = has_journal(host)?;
        let mut packages = ByName::new();
        for (name, package) in state::all_installed(host, manager)? {
            if package.is_recoverable {
                packages.insert(name.clone(), package.clone());
            }
        }
        let is_damaged = has_journal || packages.values().any(|package| package.needs_unpacking);
        // A dpkg that is still running looks the same.
        if is_damaged && !is_locked(host, LOCK) {
            return Ok(Some(Self { packages, has_journal }));
        }
        host.caches.get::<Packages>().of(manager).needs_no_recovery = Some(host.generation);
        Ok(None)
    }

    pub(super) fn add_to(self, mut change: Change) -> Change {
        change.also.extend(self.packages.keys().map(|name| key(name)));
        change.action("finish the interrupted dpkg").step(self)
    }
}

impl Step for Recovery {
    fn perform(&self, host: &mut Host) -> Result<()> {
        wait_for(host, LOCK);
        let arguments = ["--force-confdef", "--force-confold", "--configure", "-a"];
        let configured = run(host, Command::system("dpkg").args(arguments));
        let mut half_unpacked = self.packages.clone();
        half_unpacked.retain(|name, package| package.needs_unpacking && name.contains(':'));
        if configured.is_ok() && half_unpacked.is_empty() {
            return Ok(());
        }
        // Only apt can fetch these again, and the dependencies that dpkg did not get to.
        apt::repair(host, &half_unpacked).map_err(hide_credentials)
    }

    fn assume(&self, host: &mut Host) {
        let packages = host.caches.get::<Packages>();
        packages.of(&Apt).is_recovered = true;
        packages.simulated = Some(host.pending.current.clone());
        host.pending.may_change_anything();
    }
}
