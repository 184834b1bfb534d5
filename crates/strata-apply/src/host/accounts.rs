//! The host's users and groups, with a plan's changes laid over them.
//!
//! They come from the root's `passwd(5)` and `group(5)`. On the running system, the name service
//! (`nsswitch.conf(5)`) also answers for accounts that are not in those files.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;
use std::rc::Rc;

use nix::errno::Errno;
use nix::unistd::{Group, User};

use super::Host;
use super::locate::own_program;
use crate::problem::{Problem, Result};
use crate::properties::suggestion;
use crate::schema::account::{Database, is_number, parse_id};
use crate::schema::command::{Command, Login};

/// Indexed by [`Database`].
#[derive(Clone, Default)]
pub(crate) struct Accounts([Table; 2]);

/// A user or a group. The fields of the other kind are empty.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Account {
    pub(crate) name: String,
    pub(crate) id: u32,
    /// Whether the id is still to be chosen. If so, `id` is the likely one, and is never shown.
    pub(crate) is_id_guessed: bool,
    /// Whether only the name service knows the account.
    pub(crate) is_remote: bool,
    /// A hash, or `x` if the hash is in `shadow(5)`.
    pub(crate) password: String,
    pub(crate) primary_group: u32,
    pub(crate) comment: String,
    pub(crate) home: String,
    pub(crate) shell: String,
    pub(crate) members: Vec<String>,
}

#[derive(Clone, Default)]
struct Table {
    /// When the file was read: the generation and, if the file itself is planned, the last change.
    version: Option<(u64, Option<Rc<str>>)>,
    file: Vec<Account>,
    /// The answers of the name service, by name or digits.
    remote: HashMap<String, Option<Account>>,
    /// By name. `None` is a removed account.
    planned: BTreeMap<String, Option<Account>>,
}

impl Host {
    /// Returns the id for a name, or for digits.
    pub(crate) fn account_id(&mut self, database: Database, name: &str) -> Result<u32> {
        if is_number(name) {
            return parse_id(name).ok_or_else(|| {
                Problem::certain(format!("`{name}` is not a valid {}", database.id_name()))
                    .help("use a number from 0 to 4294967294")
            });
        }
        match self.account(database, name)? {
            Some(account) => Ok(account.id),
            // A bare folder has no accounts yet.
            None if name == "root" => Ok(0),
            None => self.require_account(database, name).map(|account| account.id),
        }
    }

    /// Returns the name for an id, or its digits.
    pub(crate) fn account_name(&mut self, database: Database, id: u32) -> String {
        match self.account(database, &id.to_string()) {
            Ok(Some(account)) => account.name,
            _ if id == 0 => "root".to_owned(),
            // The digits are also right if the lookup failed.
            _ => id.to_string(),
        }
    }

    /// Finds an account by name, or by the digits of its id.
    pub(crate) fn account(&mut self, database: Database, key: &str) -> Result<Option<Account>> {
        let (id, is_image) = (parse_id(key), self.is_image());
        let table = self.table(database)?;
        let local = table.local().find(|it| id.map_or(it.name == key, |id| it.id == id));
        if local.is_some() || is_image {
            return Ok(local.cloned());
        }
        if !table.remote.contains_key(key) {
            let answer = match database.ask_name_service(key)? {
                None if cfg!(target_feature = "crt-static") => self.ask_getent(database, key)?,
                answer => answer,
            };
            self.table(database)?.remote.insert(key.to_owned(), answer);
        }
        let table = self.table(database)?;
        // The name service does not know the plan.
        Ok(table.remote[key].clone().filter(|account| !table.planned.contains_key(&account.name)))
    }

    pub(crate) fn require_account(&mut self, database: Database, key: &str) -> Result<Account> {
        if let Some(account) = self.account(database, key)? {
            return Ok(account);
        }
        let table = self.table(database)?;
        let help = if table.planned.contains_key(key) {
            "an earlier resource removes it".to_owned()
        } else {
            suggestion(key, table.local().map(|account| &*account.name)).unwrap_or_else(|| {
                format!("in HCL, declare a `{database}`, or depend on the package that creates it")
            })
        };
        Err(Problem::new(format!("the {database} `{key}` does not exist")).help(help))
    }

    /// Lists the accounts in the host's own files.
    pub(crate) fn local_accounts(
        &mut self,
        database: Database,
    ) -> Result<impl Iterator<Item = &Account>> {
        Ok(self.table(database)?.local())
    }

    /// Makes a command run as `user`, if there is one, with the variables that `login(1)` would set.
    pub(crate) fn command_as(
        &mut self,
        user: Option<&str>,
        mut command: Command,
    ) -> Result<Command> {
        let Some(key) = user else { return Ok(command) };
        let user = self.require_account(Database::Users, key)?;
        let variables = [("HOME", &user.home), ("USER", &user.name), ("LOGNAME", &user.name)];
        // In front, so that the command's own `environment` wins.
        command.environment.splice(..0, variables.map(|(name, it)| (name.to_owned(), it.clone())));
        let own = rustix::process::geteuid();
        if own.as_raw() == user.id {
            return Ok(command);
        }
        if !own.is_root() {
            return Err(Problem::needs_root("run a command as another user"));
        }
        let all = self.local_accounts(Database::Groups)?;
        let joined = all.filter(|group| group.members.contains(&user.name)).map(|group| group.id);
        let groups = joined.chain([user.primary_group]).collect();
        command.login =
            Some(Login { name: user.name, uid: user.id, gid: user.primary_group, groups });
        Ok(command)
    }

    /// Returns a user's password hash, which usually only root can read.
    pub(crate) fn password_of(&self, user: &Account) -> Result<String> {
        if user.password == "x" {
            self.shadow_field(&user.name, 1)
        } else {
            Ok(user.password.clone())
        }
    }

    /// Returns a field of a user's line in `shadow(5)`, counted from zero. A missing one is empty.
    pub(crate) fn shadow_field(&self, name: &str, position: usize) -> Result<String> {
        let text = self.files.read_or_empty("/etc/shadow")?;
        let line = text.lines().find(|line| line.split(':').next() == Some(name));
        Ok(line.and_then(|line| line.split(':').nth(position)).unwrap_or_default().to_owned())
    }

    /// A static program cannot load the modules of the name service, but `getent(1)` can.
    fn ask_getent(&self, database: Database, key: &str) -> Result<Option<Account>> {
        const NOT_FOUND: i32 = 2;
        let mut shown = key.to_owned();
        self.secrets.hide(&mut shown);
        // Other users can read a program's arguments.
        let is_argument = shown == key && !key.starts_with('-');
        let Some(getent) = own_program("getent").filter(|_| is_argument) else { return Ok(None) };
        let table = if database == Database::Users { "passwd" } else { "group" };
        let output = self.query(&Command::system(&getent.to_string_lossy()).args([table, key]))?;
        if output.status == NOT_FOUND {
            return Ok(None);
        }
        let account = output.success()?.text.lines().find_map(|line| database.parse(line));
        Ok(account.map(|account| Account { is_remote: true, password: String::new(), ..account }))
    }

    fn table(&mut self, database: Database) -> Result<&mut Table> {
        let is_planned = self.files.planned_in(Path::new(database.path())).next().is_some();
        let version = Some((self.generation, self.pending.change.clone().filter(|_| is_planned)));
        if self.accounts.0[database as usize].version != version {
            let text = self.files.read_or_empty(database.path())?;
            let table = &mut self.accounts.0[database as usize];
            table.file = text.lines().filter_map(|line| database.parse(line)).collect();
            table.remote.clear();
            table.version = version;
        }
        Ok(&mut self.accounts.0[database as usize])
    }
}

impl Accounts {
    /// Plans to add, replace or remove an account.
    pub(crate) fn assume(&mut self, database: Database, name: &str, account: Option<Account>) {
        self.0[database as usize].planned.insert(name.to_owned(), account);
    }
}

impl Table {
    fn local(&self) -> impl Iterator<Item = &Account> {
        let kept = self.file.iter().filter(|account| !self.planned.contains_key(&account.name));
        kept.chain(self.planned.values().flatten())
    }
}

impl Database {
    pub(crate) fn path(self) -> &'static str {
        if self == Self::Users { "/etc/passwd" } else { "/etc/group" }
    }

    /// Skips comments, NIS references and lines without ids, as the C library does.
    fn parse(self, line: &str) -> Option<Account> {
        let mut fields = line.trim_start().split(':');
        let mut next = || fields.next().unwrap_or_default().to_owned();
        let (name, password, id) = (next(), next(), parse_id(&next())?);
        let mut account = Account { name, id, password, ..Account::default() };
        if self == Self::Users {
            account.primary_group = parse_id(&next())?;
            (account.comment, account.home, account.shell) = (next(), next(), next());
        } else {
            account.members = next().split_terminator(',').map(str::to_owned).collect();
        }
        Some(account).filter(|account| !account.name.starts_with(['#', '+', '-']))
    }

    fn ask_name_service(self, key: &str) -> Result<Option<Account>> {
        let remote = |name, id| Account { name, id, is_remote: true, ..Account::default() };
        let user = |user: User| Account {
            primary_group: user.gid.as_raw(),
            comment: user.gecos.to_string_lossy().into_owned(),
            home: user.dir.display().to_string(),
            shell: user.shell.display().to_string(),
            ..remote(user.name, user.uid.as_raw())
        };
        let group = |it: Group| Account { members: it.mem, ..remote(it.name, it.gid.as_raw()) };
        let answer = match (self, parse_id(key)) {
            (Self::Users, Some(id)) => User::from_uid(id.into()).map(|it| it.map(user)),
            (Self::Users, None) => User::from_name(key).map(|it| it.map(user)),
            (Self::Groups, Some(id)) => Group::from_gid(id.into()).map(|it| it.map(group)),
            (Self::Groups, None) => Group::from_name(key).map(|it| it.map(group)),
        };
        answer.or_else(|error| match error {
            // `getpwnam(3)`, "Errors": these mean that nothing was found.
            Errno::ENOENT | Errno::ESRCH | Errno::EBADF | Errno::EPERM => Ok(None),
            _ => Err(Problem::new(format!("cannot look up the {self} `{key}`: {}", error.desc()))
                .help("check the services in `/etc/nsswitch.conf`")),
        })
    }
}
