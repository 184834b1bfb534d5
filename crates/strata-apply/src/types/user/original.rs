//! The originals of users and groups.
//!
//! A user that Strata created cannot simply go, because its home stays, and the next new user would get its id and
//! so its files. So it *retires*: it expires, and loses its keys and groups. Once its home is gone, a prune removes it.

use std::collections::HashMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::Edit;
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::Host;
use crate::host::accounts::Account;
use crate::original::{Original, changed};
use crate::problem::{Problem, Result};
use crate::schema::account::Database::{self, Groups, Users};
use crate::schema::account::{Group, Identity, User};
use crate::schema::ssh_key::SshKeys;
use crate::types::{Desired, element};

/// The day on which a retired account has expired, from 1970. People lock an account with day 1, and that must stay so.
const RETIRED_ON: &str = "7";

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum AccountOriginal {
    Absent { database: Database, name: String },
    Field { database: Database, name: String, field: Field, old: String, written: String },
    Membership { user: String, group: String, was_member: bool },
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Field {
    Id,
    Group,
    Home,
    Shell,
    Comment,
    Password,
}

/// Whether each user is retired after the plan so far.
#[derive(Clone, Default)]
struct PlannedRetirements(HashMap<String, bool>);

/// Sets or clears the day on which a user expires.
struct Retirement {
    name: String,
    is_retired: bool,
    edit: Edit,
}

impl AccountOriginal {
    pub(crate) fn absent(identity: &Identity) -> Original {
        Original::Account(Self::Absent { database: identity.database, name: identity.name.clone() })
    }

    pub(crate) fn membership(user: &str, group: &str, was_member: bool) -> Original {
        Original::Account(Self::Membership { user: user.into(), group: group.into(), was_member })
    }

    /// Lists the fields in which two states of an account differ.
    pub(crate) fn of_fields(database: Database, old: &Account, new: &Account) -> Vec<Original> {
        let mut originals = Vec::new();
        for field in
            [Field::Id, Field::Group, Field::Home, Field::Shell, Field::Comment, Field::Password]
        {
            let [before, written] = [old, new].map(|account| field.of(account));
            if before != written {
                let name = old.name.clone();
                originals.push(Original::Account(Self::Field {
                    database,
                    name,
                    field,
                    old: before,
                    written,
                }));
            }
        }
        originals
    }

    pub(crate) fn follow(&mut self, later: &Self) -> bool {
        match (self, later) {
            (Self::Absent { .. }, _) => true,
            (
                Self::Field { field, written, .. },
                Self::Field { field: other, written: new, .. },
            ) if field == other => {
                written.clone_from(new);
                true
            }
            (Self::Membership { user, group, .. }, Self::Membership { user: u, group: g, .. }) => {
                user == u && group == g
            }
            _ => false,
        }
    }

    /// Lists the properties of a user or a group that can have caused it.
    pub(crate) fn properties(&self) -> Vec<String> {
        match self {
            Self::Absent { .. } => Vec::new(),
            Self::Field { database, field, .. } => vec![field.property(*database).to_owned()],
            Self::Membership { user, group, .. } => {
                vec![element("groups", group), element("members", user)]
            }
        }
    }

    /// Whether its undo leaves the account and its id, so that files may go on belonging to it.
    pub(crate) fn keeps_id(&self, host: &mut Host) -> bool {
        match self {
            Self::Absent { database: Users, name } => {
                host.account(Users, name).ok().flatten().is_some_and(|user| has_home(host, &user))
            }
            Self::Absent { .. } | Self::Field { field: Field::Id, .. } => false,
            Self::Field { .. } | Self::Membership { .. } => true,
        }
    }

    pub(crate) fn check(&self, host: &mut Host) -> Result<Change> {
        match self {
            Self::Absent { database, name } => {
                let Some(account) = host.account(*database, name)? else {
                    return Ok(Change::none());
                };
                if *database == Users && has_home(host, &account) {
                    return retire(host, &account);
                }
                let identity = Identity { is_present: false, ..Identity::named(*database, name) };
                match database {
                    Users => User::of(identity).check(host, None),
                    Groups => Group { identity, members: None }.check(host, None),
                }
            }
            Self::Field { database, name, field, old, written } => {
                let Some(mut account) = host.account(*database, name)? else {
                    return Ok(Change::none());
                };
                if *field == Field::Password {
                    account.password = host.password_of(&account)?;
                }
                match field.of(&account) {
                    found if found == *old => Ok(Change::none()),
                    found if found == *written => {
                        field.check(host, Identity::named(*database, name), old)
                    }
                    _ => Err(changed()),
                }
            }
            Self::Membership { user, group, was_member } => {
                let Some(group) = host.account(Groups, group)? else { return Ok(Change::none()) };
                if group.members.contains(user) == *was_member
                    || host.account(Users, user)?.is_none()
                {
                    return Ok(Change::none());
                }
                set_member(host, user, group, *was_member)
            }
        }
    }
}

impl Field {
    const fn property(self, database: Database) -> &'static str {
        match (self, database) {
            (Self::Id, Users) => "uid",
            (Self::Id, Groups) => "gid",
            (Self::Group, _) => "group",
            (Self::Home, _) => "home",
            (Self::Shell, _) => "shell",
            (Self::Comment, _) => "comment",
            (Self::Password, _) => "password",
        }
    }

    fn of(self, account: &Account) -> String {
        match self {
            Self::Id => account.id.to_string(),
            Self::Group => account.primary_group.to_string(),
            Self::Home => account.home.clone(),
            Self::Shell => account.shell.clone(),
            Self::Comment => account.comment.clone(),
            Self::Password => account.password.clone(),
        }
    }

    /// Checks an account that declares only this field.
    fn check(self, host: &mut Host, mut identity: Identity, value: &str) -> Result<Change> {
        identity.id = value.parse().ok().filter(|_| self == Self::Id);
        if identity.database == Groups {
            return Group { identity, members: None }.check(host, None);
        }
        let mut user = User::of(identity);
        let value = Some(value.to_owned());
        match self {
            Self::Id => {}
            Self::Group => user.group = value,
            Self::Home => user.home = value,
            Self::Shell => user.shell = value,
            Self::Comment => user.comment = value,
            Self::Password => user.password = value,
        }
        user.check(host, None)
    }
}

impl Identity {
    fn named(database: Database, name: &str) -> Self {
        Self { database, name: name.to_owned(), id: None, is_present: true, is_system: false }
    }
}

impl User {
    /// A user that manages no field.
    const fn of(identity: Identity) -> Self {
        Self {
            identity,
            group: None,
            groups: Vec::new(),
            has_exclusive_groups: false,
            home: None,
            shell: None,
            comment: None,
            password: None,
            creates_home: false,
            removes_home: false,
        }
    }
}

fn set_member(host: &Host, user: &str, mut group: Account, is_member: bool) -> Result<Change> {
    let mut edit = Edit::new(host, "gpasswd")?;
    edit.args([if is_member { "--add" } else { "--delete" }, user]);
    let verb = if is_member { "joins" } else { "leaves" };
    let change = Change::new(Outcome::Changed).action(format!("{user} {verb} {}", group.name));
    group.members.retain(|member| member != user);
    if is_member {
        group.members.push(user.to_owned());
    }
    let name = group.name.clone();
    edit.writes(Groups, group);
    Ok(change.step(edit.of(&name)))
}

/// A home such as `/` or `/nonexistent` has none of the user's files.
fn has_home(host: &Host, user: &Account) -> bool {
    let Ok(home) = host.files.target(Path::new(&user.home)) else { return true };
    home.attributes().is_some_and(|found| found.uid == user.id)
}

fn retire(host: &mut Host, user: &Account) -> Result<Change> {
    if is_retired(host, &user.name) {
        return Err(Problem::certain("it has expired, and keeps its id while its home stays"));
    }
    let keys = SshKeys {
        user: user.name.clone(),
        path: None,
        keys: Vec::new(),
        is_exclusive: true,
        is_present: true,
        is_secret: false,
    };
    let mut change = Change::new(Outcome::Changed).action("expires");
    // The user controls that file, and must not be able to hold this up with it. An expired account cannot log in anyway.
    if let Ok(removal) = keys.check(host, None) {
        change.actions.extend(removal.actions);
        change.steps.extend(removal.steps);
    }
    let mut step = Retirement::new(host, &user.name, true)?;
    step.edit.args(["--groups", ""]);
    let joined = host.local_accounts(Groups)?.filter(|group| group.members.contains(&user.name));
    for mut group in joined.cloned() {
        change.actions.push(format!("leaves {}", group.name));
        group.members.retain(|member| *member != user.name);
        step.edit.writes(Groups, group);
    }
    step.edit.args(["--", &user.name]);
    change.steps.insert(0, Box::new(step));
    Ok(change)
}

/// Adds the step that lets a retired user log in again.
pub(super) fn revive(host: &mut Host, name: &str, change: Change) -> Result<Change> {
    if !is_retired(host, name) {
        return Ok(change);
    }
    let mut step = Retirement::new(host, name, false)?;
    step.edit.args(["--", name]);
    Ok(change.action("no longer expired").step(step))
}

/// Only root can tell, and only root could change it.
pub(crate) fn is_retired(host: &mut Host, name: &str) -> bool {
    const EXPIRY_FIELD: usize = 7;
    if let Some(planned) = host.caches.get::<PlannedRetirements>().0.get(name) {
        return *planned;
    }
    host.shadow_field(name, EXPIRY_FIELD).is_ok_and(|day| day == RETIRED_ON)
}

impl Retirement {
    fn new(host: &Host, name: &str, is_retired: bool) -> Result<Self> {
        let mut edit = Edit::new(host, "usermod")?;
        edit.args(["--expiredate", if is_retired { RETIRED_ON } else { "" }]);
        Ok(Self { name: name.to_owned(), is_retired, edit })
    }
}

impl Step for Retirement {
    fn perform(&self, host: &mut Host) -> Result<()> {
        self.edit.perform(host)
    }

    fn assume(&self, host: &mut Host) {
        self.edit.assume(host);
        host.caches.get::<PlannedRetirements>().0.insert(self.name.clone(), self.is_retired);
    }
}
