//! The programs and settings of the shadow suite, for both users and groups.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use crate::change::Step;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::problem::{Problem, Result};
use crate::schema::account::Database;
use crate::schema::command::Command;

/// A call of one of the programs, and its effects on accounts.
pub(crate) struct Edit {
    command: Command,
    effects: Vec<(Database, String, Option<Account>)>,
}

impl Edit {
    /// Fails if the program cannot do its work.
    pub(crate) fn new(host: &Host, program: &str) -> Result<Self> {
        if !rustix::process::geteuid().is_root() {
            return Err(Problem::needs_root("change users and groups"));
        }
        // Cron leaves `sbin` out of `PATH`.
        let names = [program.to_owned(), format!("/usr/sbin/{program}")];
        let Some(name) = names.iter().find(|name| host.has_program(name)) else {
            return Err(Problem::new(format!("cannot find the program `{program}`")).help(
                "install the package `shadow` (Alpine), `passwd` (Debian) or `shadow-utils` (Fedora)",
            ));
        };
        host.files.require_writable(&host.files.target(Path::new("/etc"))?.path)?;
        Ok(Self { command: Command::system(name), effects: Vec::new() })
    }

    /// Sets the hash in `user.password`.
    pub(super) fn password(host: &Host, user: Account) -> Result<Self> {
        let mut edit = Self::new(host, "chpasswd")?;
        edit.command =
            edit.command.args(["-e"]).stdin(format!("{}:{}\n", user.name, user.password));
        edit.command.hides_output = true;
        edit.writes(Database::Users, user);
        Ok(edit)
    }

    pub(crate) fn args<'a>(&mut self, arguments: impl IntoIterator<Item = &'a str>) {
        self.command.words.extend(arguments.into_iter().map(str::to_owned));
    }

    /// Adds the last argument.
    pub(crate) fn of(mut self, name: &str) -> Self {
        self.args(["--", name]);
        self
    }

    /// Joins two calls in one process, which makes the second even if Strata is killed in between.
    pub(super) fn then(mut self, next: Self) -> Self {
        let first = self.command.words.len();
        let parameters: Vec<_> = (1..=first).map(|number| format!(r#""${{{number}}}""#)).collect();
        let script = format!(r#"{} && shift {first} && exec "$@""#, parameters.join(" "));
        let shell = Command::system("sh").args(["-c", &script, "sh"]);
        self.command = shell.args(self.command.words).args(next.command.words);
        self.effects.extend(next.effects);
        self
    }

    pub(crate) fn writes(&mut self, database: Database, account: Account) {
        self.effects.push((database, account.name.clone(), Some(account)));
    }

    pub(crate) fn removes(&mut self, database: Database, name: &str) {
        self.effects.push((database, name.to_owned(), None));
    }
}

impl Step for Edit {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let warnings = host.run(&self.command)?.success()?.lines();
        host.note_output(warnings);
        Ok(())
    }

    fn assume(&self, host: &mut Host) {
        for (database, name, account) in &self.effects {
            host.accounts.assume(*database, name, account.clone());
        }
    }
}

/// The settings in `login.defs(5)` and `/etc/default/useradd`. No name occurs in both.
pub(super) struct Settings(String);

impl Settings {
    pub(super) fn read(host: &Host) -> Result<Self> {
        let useradd = host.files.read_or_empty("/etc/default/useradd")?;
        Ok(Self(host.files.read_or_empty("/etc/login.defs")? + "\n" + &useradd))
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let mut pairs = self.0.lines().filter_map(|line| line.trim().split_once([' ', '\t', '=']));
        let (_, value) = pairs.rfind(|(key, _)| *key == name)?;
        Some(value.trim().trim_matches('"')).filter(|value| !value.is_empty())
    }

    pub(super) fn number(&self, name: &str) -> Option<u32> {
        let text = self.get(name)?;
        match text.strip_prefix("0x") {
            Some(digits) => u32::from_str_radix(digits, 16).ok(),
            None => u32::from_str_radix(text, if text.starts_with('0') { 8 } else { 10 }).ok(),
        }
    }
}

/// Returns the free id that the programs are likely to choose (`useradd(8)`, `--uid`, `--system`).
pub(super) fn guess_id(
    host: &mut Host,
    database: Database,
    is_system: bool,
    preferred: Option<u32>,
) -> Result<u32> {
    let (settings, id) = (Settings::read(host)?, database.id_name().to_uppercase());
    let limit = |name: String, default| settings.number(&name).unwrap_or(default);
    let first = limit(format!("{id}_MIN"), 1000);
    let range = if host.pending.opaque.is_some() {
        // Other accounts may come first. These ids match no existing file.
        0xffff_0000..=u32::MAX - 1
    } else if is_system {
        limit(format!("SYS_{id}_MIN"), 101)
            ..=limit(format!("SYS_{id}_MAX"), first.saturating_sub(1))
    } else {
        first..=limit(format!("{id}_MAX"), 60_000)
    };
    let ids = host.local_accounts(database)?.map(|account| account.id);
    let used: BTreeSet<_> = ids.filter(|id| range.contains(id)).collect();
    let (low, high) = (*range.start(), *range.end());
    // They continue after the last id in use, and only then fill gaps.
    let order: &mut dyn Iterator<Item = u32> = if is_system {
        &mut (low..=*used.first().unwrap_or(&high)).rev().chain((low..=high).rev())
    } else {
        &mut (*used.last().unwrap_or(&low)..=high).chain(low..=high)
    };
    for id in preferred.filter(|id| range.contains(id)).into_iter().chain(order) {
        if host.account(database, &id.to_string())?.is_none() {
            return Ok(id);
        }
    }
    Err(Problem::new(format!("every {} is in use", database.id_name()))
        .help("widen the range in `/etc/login.defs`"))
}

/// Fails if a user has a process, as `usermod(8)` and `userdel(8)` do ("Caveats").
pub(super) fn require_idle(host: &Host, user: &Account) -> Result<()> {
    let inode = |path: &Path| fs::metadata(path).ok().map(|it| (it.dev(), it.ino()));
    let (root, uid) = (inode(&host.files.on_disk(Path::new("/"))), user.id.to_string());
    let is_users = |process: &Path| {
        // A process may end at any time, and one in a container belongs to another host's user.
        let status = fs::read_to_string(process.join("status")).unwrap_or_default();
        let ids = status.lines().find_map(|line| line.strip_prefix("Uid:")).unwrap_or_default();
        ids.split_whitespace().any(|id| id == uid) && inode(&process.join("root")) == root
    };
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let mut processes = entries.filter_map(|it| it.file_name().to_str()?.parse::<u32>().ok());
    let Some(pid) = processes.find(|pid| is_users(Path::new(&format!("/proc/{pid}")))) else {
        return Ok(());
    };
    let message = format!("the user `{}` is running process {pid}", user.name);
    Err(match &host.pending.change {
        Some(_) => Problem::unknown(format!("{message}, but an earlier change may end it")),
        None => Problem::new(message).help("stop the user's services and sessions first"),
    })
}
