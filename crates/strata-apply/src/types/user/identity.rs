//! The properties and checks that users and groups share.

use super::AccountOriginal;
use super::shadow::{self, Edit};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::problem::{Problem, Result};
use crate::schema::account::{Database, Identity};

impl Identity {
    /// Looks up the account. Fails as unknown if it is missing but may appear before its turn.
    pub(crate) fn find(&self, host: &mut Host) -> Result<Option<Account>> {
        let account = host.account(self.database, &self.name)?;
        match (&account, &host.pending.package) {
            (None, _) if !self.is_present => host.pending.require_no_opaque("create it")?,
            (None, Some(id)) => return Err(Problem::unknown(format!("it may come with {id}"))),
            _ => {}
        }
        Ok(account)
    }

    /// Starts the call of `useradd` or `groupadd`, and its description.
    pub(crate) fn create(&self, host: &mut Host) -> Result<(Account, Edit, Change)> {
        let mut edit = Edit::new(host, &format!("{}add", self.database))?;
        let mut change = Change::new(Outcome::Created).replacing([AccountOriginal::absent(self)]);
        let mut account = Account { name: self.name.clone(), ..Account::default() };
        if self.is_system {
            edit.args(["--system"]);
            change = change.action("system");
        }
        if let Some(id) = self.id {
            self.require_free(host, id)?;
            edit.args([&*format!("--{}={id}", self.database.id_name())]);
            change = change.action(format!("{} {id}", self.database.id_name()));
            account.id = id;
        } else {
            account.id = shadow::guess_id(host, self.database, self.is_system, None)?;
            account.is_id_guessed = true;
        }
        Ok((account, edit, change))
    }

    /// Gives an existing account the desired id. Returns the action if that is a change.
    pub(crate) fn renumber(
        &self,
        host: &mut Host,
        account: &mut Account,
    ) -> Result<Option<String>> {
        let (Some(id), kind) = (self.id, self.database.id_name()) else { return Ok(None) };
        if account.id == id {
            return Ok(None);
        }
        self.require_free(host, id)?;
        let old = if account.is_id_guessed { "(new)".to_owned() } else { account.id.to_string() };
        (account.id, account.is_id_guessed) = (id, false);
        host.warn(format!("existing files keep the old {kind}"));
        Ok(Some(format!("{kind} {old} -> {id}")))
    }

    fn require_free(&self, host: &mut Host, id: u32) -> Result<()> {
        let (database, kind) = (self.database, self.database.id_name());
        let Some(other) = host.account(database, &id.to_string())? else { return Ok(()) };
        let name = other.name;
        Err(if other.is_id_guessed {
            Problem::unknown(format!("the new {database} `{name}` may take this {kind} first"))
        } else {
            Problem::new(format!("{kind} {id} belongs to the {database} `{name}`"))
                .help(format!("choose another `{kind}`, or leave it out"))
        })
    }
}

/// The programs only edit the host's own files.
pub(crate) fn require_local(database: Database, account: &Account) -> Result<()> {
    if !account.is_remote {
        return Ok(());
    }
    let (name, path) = (&account.name, database.path());
    Err(Problem::new(format!("cannot change the {database} `{name}`, which is not in `{path}`"))
        .help("change it in the directory service that provides it"))
}
