//! The `group` type.

use super::user::{Edit, require_local};
use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::problem::{Problem, Result};
use crate::schema::account::Database::{Groups, Users};
use crate::schema::account::Group;

/// Adding or removing a user can do the same to a group.
pub(super) fn key(name: &str) -> String {
    format!("group#{name}")
}

impl Desired for Group {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        match (self.0.find(host)?, self.0.is_present) {
            (None, false) => Ok(Change::none()),
            (None, true) => {
                let (group, mut edit, change) = self.0.create(host)?;
                edit.writes(Groups, group);
                Ok(change.step(edit.of(&self.0.name)))
            }
            (Some(old), true) => self.modify(host, &old),
            (Some(old), false) => remove(host, &old),
        }
    }

    fn subject(&self) -> Option<String> {
        Some(self.0.name.clone())
    }

    fn key(&self) -> Option<String> {
        Some(key(&self.0.name))
    }
}

impl Group {
    fn modify(&self, host: &mut Host, old: &Account) -> Result<Change> {
        let mut new = old.clone();
        let Some(action) = self.0.renumber(host, &mut new)? else { return Ok(Change::none()) };
        require_local(Groups, old)?;
        let mut edit = Edit::new(host, "groupmod")?;
        edit.args(["--gid", &new.id.to_string()]);
        // `groupmod(8)`, `--gid`: users keep it as their primary group.
        for user in host.local_accounts(Users)?.filter(|user| user.primary_group == old.id) {
            edit.writes(Users, Account { primary_group: new.id, ..user.clone() });
        }
        edit.writes(Groups, new);
        Ok(Change::new(Outcome::Changed).action(action).step(edit.of(&old.name)))
    }
}

fn remove(host: &mut Host, group: &Account) -> Result<Change> {
    require_local(Groups, group)?;
    let mut edit = Edit::new(host, "groupdel")?;
    // `groupdel(8)`, "Caveats".
    if let Some(user) = host.local_accounts(Users)?.find(|user| user.primary_group == group.id) {
        let message = format!("`{}` is the primary group of the user `{}`", group.name, user.name);
        return Err(Problem::new(message)
            .help("remove the user or change its `group`, and add the user to `depends_on`"));
    }
    edit.removes(Groups, &group.name);
    Ok(Change::new(Outcome::Removed).step(edit.of(&group.name)))
}
