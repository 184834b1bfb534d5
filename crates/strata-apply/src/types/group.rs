//! The `group` type.

use super::user::{AccountOriginal, Edit, require_local};
use super::{Desired, Refresh, element, given};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::account::Database::{Groups, Users};
use crate::schema::account::Group;

/// Adding or removing a user can do the same to a group.
pub(super) fn key(name: &str) -> String {
    format!("group#{name}")
}

impl Desired for Group {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let change = match (self.identity.find(host)?, self.identity.is_present) {
            (None, false) => return Ok(Change::none()),
            (Some(old), false) => return remove(host, &old),
            (None, true) => {
                let (group, mut edit, change) = self.identity.create(host)?;
                edit.writes(Groups, group.clone());
                let gid = group.id;
                self.set_members(host, group, gid, change.step(edit.of(&self.identity.name)))?
            }
            (Some(old), true) => {
                let (group, change) = self.renumber(host, &old)?;
                self.set_members(host, group, old.id, change)?
            }
        };
        Ok(if change.steps.is_empty() { Change::none() } else { change })
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.declare(host);
        Ok(())
    }

    fn properties(&self) -> Vec<String> {
        let mut names = given([("gid", self.identity.id.is_some())]);
        names.extend(self.members.iter().flatten().map(|user| element("members", user)));
        names
    }

    fn subject(&self) -> Option<String> {
        Some(self.identity.name.clone())
    }

    fn key(&self) -> Option<String> {
        Some(key(&self.identity.name))
    }
}

impl Group {
    fn renumber(&self, host: &mut Host, old: &Account) -> Result<(Account, Change)> {
        let mut new = old.clone();
        let change = Change::new(Outcome::Changed);
        let Some(action) = self.identity.renumber(host, &mut new)? else {
            return Ok((new, change));
        };
        require_local(Groups, old)?;
        let mut edit = Edit::new(host, "groupmod")?;
        edit.args(["--gid", &new.id.to_string()]);
        // `groupmod(8)`, `--gid`: users keep it as their primary group.
        for user in host.local_accounts(Users)?.filter(|user| user.primary_group == old.id) {
            edit.writes(Users, Account { primary_group: new.id, ..user.clone() });
        }
        edit.writes(Groups, new.clone());
        let change = change.replacing(AccountOriginal::of_fields(Groups, old, &new));
        Ok((new, change.action(action).step(edit.of(&old.name))))
    }
}

fn remove(host: &mut Host, group: &Account) -> Result<Change> {
    require_local(Groups, group)?;
    let mut edit = Edit::new(host, "groupdel")?;
    // `groupdel(8)`, "Caveats".
    if let Some(user) = host.local_accounts(Users)?.find(|user| user.primary_group == group.id) {
        let message = format!("`{}` is the primary group of the user `{}`", group.name, user.name);
        return Err(Problem::new(message).help(
            "remove the user, or change its `group` and add it to this group's `depends_on`",
        ));
    }
    edit.removes(Groups, &group.name);
    let original = Original::Lasting("it was removed".to_owned());
    Ok(Change::new(Outcome::Removed).step(edit.of(&group.name)).replacing([original]))
}
