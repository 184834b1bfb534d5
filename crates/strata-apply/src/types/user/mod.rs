//! The `user` type.
//!
//! A plan knows a new user's group, home and skeleton files, but not the hooks of `useradd` or
//! `GROUPS` in its defaults. The mailbox follows a new id, and stays when the user is removed.

mod home;
mod identity;
mod membership;
mod original;
mod shadow;

use std::path::{Path, PathBuf};

use super::{Desired, Refresh, group};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::original::Original;
use crate::problem::Result;
use crate::schema::account::Database::{Groups, Users};
use crate::schema::account::{LOCKS, User};
use crate::schema::claims::Claims;

use home::NewHome;
pub(super) use identity::require_local;
pub(crate) use original::{AccountOriginal, is_retired};
pub(super) use shadow::Edit;
use shadow::Settings;

/// With `--uid` or `--gid`, `usermod(8)` changes owners throughout the home directory, and has no
/// option against that. So that call puts this before the path, and a second call takes it away.
/// If a run ends in between, the next one makes the second call.
const PARKED: &str = "/nonexistent/strata-";

impl Desired for User {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let (user, mut change) = match (self.identity.find(host)?, self.identity.is_present) {
            (None, false) => return Ok(Change::none()),
            (Some(old), false) => return self.remove(host, &unparked(&old)),
            (None, true) => self.create(host)?,
            (Some(old), true) => {
                let (new, change) = self.modify(host, &old)?;
                let originals = AccountOriginal::of_fields(Users, &unparked(&old), &new);
                (new, original::revive(host, &old.name, change.replacing(originals))?)
            }
        };
        change = self.leave_groups(host, &user, change)?;
        change = self.join_groups(host, &user, change)?;
        if let Some(hash) = &self.password
            && let old = (Account { password: host.password_of(&user)?, ..user.clone() })
            && old.password != *hash
        {
            require_local(Users, &user)?;
            let new = Account { password: hash.clone(), ..user };
            change.originals.extend(AccountOriginal::of_fields(Users, &old, &new));
            let edit = Edit::password(host, new)?;
            change = change.action("password (sensitive)").step(edit);
        }
        Ok(if change.steps.is_empty() { Change::none() } else { change })
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        // A hash is a secret even without a mark.
        if let Some(hash) = &self.password {
            host.secrets.add(hash.trim_start_matches(LOCKS));
        }
        self.declare(host);
        Ok(())
    }

    fn claims_on(&self, host: &mut Host) -> Option<Claims> {
        Some(self.claims_with_home(self.home_on(host)?))
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        let keeps_home = self.identity.is_present && self.creates_home;
        Ok(if keeps_home { Vec::from_iter(self.home_on(host)) } else { Vec::new() })
    }

    fn properties(&self) -> Vec<String> {
        let mut names = super::given([
            ("uid", self.identity.id.is_some()),
            ("group", self.group.is_some()),
            ("home", self.home.is_some()),
            ("shell", self.shell.is_some()),
            ("comment", self.comment.is_some()),
            ("password", self.password.is_some()),
        ]);
        names.extend(self.groups.iter().map(|group| super::element("groups", group)));
        names
    }

    fn subject(&self) -> Option<String> {
        Some(self.identity.name.clone())
    }
}

impl User {
    /// Returns the home that the user has or will get. One such as `/nonexistent` does not count.
    ///
    /// The resource's own check reports an account that cannot be read.
    fn home_on(&self, host: &mut Host) -> Option<PathBuf> {
        let Some(account) = host.account(Users, &self.identity.name).ok()? else {
            return self.identity.is_present.then(|| self.new_home());
        };
        let home = PathBuf::from(unparked(&account).home);
        (home.has_root() && host.files.target(&home).ok()?.exists()).then_some(home)
    }

    fn create(&self, host: &mut Host) -> Result<(Account, Change)> {
        let (mut user, mut edit, mut change) = self.identity.create(host)?;
        let (name, settings) = (&self.identity.name, Settings::read(host)?);
        // `--user-group` fails if a group already has the user's name.
        if self.group.is_some() || host.account(Groups, name)?.is_some() {
            let group = host.require_account(Groups, self.group.as_ref().unwrap_or(name))?;
            edit.args(["--gid", &group.name]);
            change = change.action(format!("group {}", group.name));
            user.primary_group = group.id;
        } else {
            let id = shadow::guess_id(host, Groups, self.identity.is_system, Some(user.id))?;
            edit.args(["--user-group"]);
            edit.writes(Groups, Account { id, is_id_guessed: true, ..user.clone() });
            change = change.action(format!("new group {name}"));
            change.also.push(group::key(name));
            user.primary_group = id;
        }
        user.home = format!("{}/{name}", settings.get("HOME").unwrap_or("/home"));
        settings.get("SHELL").unwrap_or_default().clone_into(&mut user.shell);
        for (property, wanted, field) in self.fields(&mut user) {
            let option = if property == "home" { "home-dir" } else { property };
            edit.args([&*format!("--{option}"), wanted]);
            change = change.action(format!("{property} {}", shown(wanted)));
            wanted.clone_into(field);
        }
        let home = if self.creates_home { NewHome::of(host, &user, &settings)? } else { None };
        edit.args([if home.is_some() { "--create-home" } else { "--no-create-home" }]);
        edit.writes(Users, user.clone());
        change = change.step(edit.of(name));
        if let Some(home) = home {
            change = change.action(format!("also creates {}", user.home)).step(home);
        }
        Ok((user, change))
    }

    fn modify(&self, host: &mut Host, old: &Account) -> Result<(Account, Change)> {
        let (mut new, mut change) = (unparked(old), Change::new(Outcome::Changed));
        if new.home != old.home {
            change = change.action(format!("restores home {}", new.home));
        }
        change.actions.extend(self.identity.renumber(host, &mut new)?);
        if let Some(group) = &self.group
            && host.account_id(Groups, group)? != old.primary_group
        {
            let group = host.require_account(Groups, group)?;
            let from = host.account_name(Groups, old.primary_group);
            change = change.action(format!("group {from} -> {}", group.name));
            new.primary_group = group.id;
        }
        for (property, wanted, field) in self.fields(&mut new).filter(|(_, a, b)| a != b) {
            change = change.action(format!("{property} {} -> {}", shown(field), shown(wanted)));
            wanted.clone_into(field);
        }
        if new == *old {
            return Ok((new, change));
        }
        require_local(Users, old)?;
        let has_home = host.files.target(Path::new(&new.home))?.exists();
        if !has_home && new.home != old.home && self.creates_home {
            host.warn("the home of an existing user is neither moved nor created");
        }
        let mut current = old.clone();
        if has_home && (new.id, new.primary_group) != (old.id, old.primary_group) {
            current = Account { home: format!("{PARKED}{}", new.home), ..new.clone() };
            change = change.step(usermod(host, old, &current)?);
        }
        change = change.step(usermod(host, &current, &new)?);
        Ok((new, change))
    }

    fn remove(&self, host: &mut Host, user: &Account) -> Result<Change> {
        require_local(Users, user)?;
        let (name, mut edit) = (&user.name, Edit::new(host, "userdel")?);
        shadow::require_idle(host, user)?;
        let mut change = if self.removes_home { home::remove(host, user)? } else { Change::none() };
        change.outcome = Outcome::Removed;
        change.originals.push(Original::Lasting("it was removed".to_owned()));
        edit.removes(Users, name);
        for mut group in
            host.local_accounts(Groups)?.filter(|it| it.members.contains(name)).cloned()
        {
            group.members.retain(|member| member != name);
            edit.writes(Groups, group);
        }
        let Some(group) = private_group(host, user)? else { return Ok(change.step(edit.of(name))) };
        edit.removes(Groups, name);
        if !membership::is_declared_group(host, name) {
            change.also.push(group::key(name));
            return Ok(change.action(format!("also removes group {name}")).step(edit.of(name)));
        }
        // `userdel` has no option to keep the group, whose id may still be on files. A later run would
        // not know that id.
        let mut restore = Edit::new(host, "groupadd")?;
        restore.args(["--gid", &group.id.to_string()]);
        restore.writes(Groups, Account { members: Vec::new(), ..group });
        Ok(change.step(edit.of(name).then(restore.of(name))))
    }

    /// Returns the managed strings, each with its property and its field in `user`.
    fn fields<'a>(
        &'a self,
        user: &'a mut Account,
    ) -> impl Iterator<Item = (&'static str, &'a str, &'a mut String)> {
        let all = [
            ("home", &self.home, &mut user.home),
            ("shell", &self.shell, &mut user.shell),
            ("comment", &self.comment, &mut user.comment),
        ];
        all.into_iter().filter_map(|(name, wanted, field)| Some((name, wanted.as_deref()?, field)))
    }
}

fn usermod(host: &Host, old: &Account, new: &Account) -> Result<Edit> {
    let mut edit = Edit::new(host, "usermod")?;
    if (old.id, &old.home) != (new.id, &new.home) {
        shadow::require_idle(host, old)?;
    }
    for (option, old, new) in [
        ("--uid", &old.id.to_string(), &new.id.to_string()),
        ("--gid", &old.primary_group.to_string(), &new.primary_group.to_string()),
        ("--home", &old.home, &new.home),
        ("--shell", &old.shell, &new.shell),
        ("--comment", &old.comment, &new.comment),
    ] {
        if old != new {
            edit.args([option, new]);
        }
    }
    edit.writes(Users, new.clone());
    Ok(edit.of(&new.name))
}

/// Returns the group with the user's name, if `userdel(8)` removes it too ("Caveats").
fn private_group(host: &mut Host, user: &Account) -> Result<Option<Account>> {
    let Some(group) = host.account(Groups, &user.name)? else { return Ok(None) };
    let is_shared = |other: &Account| other.primary_group == group.id && other.name != user.name;
    let is_private = Settings::read(host)?
        .get("USERGROUPS_ENAB")
        .is_some_and(|it| it.eq_ignore_ascii_case("yes"))
        && !group.is_remote
        && group.id == user.primary_group
        && group.members.iter().all(|member| *member == user.name)
        && !host.local_accounts(Users)?.any(is_shared);
    Ok(is_private.then_some(group))
}

fn unparked(user: &Account) -> Account {
    Account { home: user.home.trim_start_matches(PARKED).to_owned(), ..user.clone() }
}

/// Quotes anything but a path, since a comment may be empty or contain commas.
fn shown(field: &str) -> String {
    if field.starts_with('/') { field.to_owned() } else { format!("{field:?}") }
}
