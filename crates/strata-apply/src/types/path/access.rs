//! Owner, group and mode.

use super::PathStep;
use crate::Outcome;
use crate::change::Change;
use crate::host::{Attributes, Entry, Host};
use crate::problem::{Problem, Result};
use crate::schema::account::Database;
use crate::schema::path::Access;

impl Access {
    /// Manages all attributes.
    pub(crate) fn of(Attributes { uid, gid, mode }: Attributes) -> Self {
        Self { owner: Some(uid.to_string()), group: Some(gid.to_string()), mode: Some(mode) }
    }

    /// Lays the managed attributes over `base`.
    pub(crate) fn over(&self, base: Attributes, host: &mut Host) -> Result<Attributes> {
        let mut id = |database, name: &Option<String>, base| {
            name.as_ref().map_or(Ok(base), |name| host.account_id(database, name))
        };
        Ok(Attributes {
            uid: id(Database::Users, &self.owner, base.uid)?,
            gid: id(Database::Groups, &self.group, base.gid)?,
            mode: self.mode.unwrap_or(base.mode),
        })
    }
}

/// Describes a change of attributes, and fails if this user cannot make it.
pub(crate) fn attribute_actions(
    host: &mut Host,
    old: Option<Attributes>,
    new: Attributes,
) -> Result<Vec<String>> {
    let base = old.unwrap_or_else(|| Attributes::own(new.mode));
    require_allowed(base, new)?;
    let action = |name, from: String, to: String| match old {
        Some(_) => format!("{name} {from} -> {to}"),
        None => format!("{name} {to}"),
    };
    let mut actions = Vec::new();
    if old.is_none() || base.mode != new.mode {
        actions.push(action("mode", format!("{:04o}", base.mode), format!("{:04o}", new.mode)));
    }
    for (name, database, from, to) in [
        ("owner", Database::Users, base.uid, new.uid),
        ("group", Database::Groups, base.gid, new.gid),
    ] {
        if from != to {
            actions.push(action(
                name,
                host.account_name(database, from),
                host.account_name(database, to),
            ));
        }
    }
    Ok(actions)
}

/// Fails unless this user may change `base` to `new` (`chown(2)`, `chmod(2)`).
pub(crate) fn require_allowed(base: Attributes, new: Attributes) -> Result<()> {
    let own = Attributes::own(new.mode);
    let is_member = || {
        rustix::process::getgroups().is_ok_and(|all| all.iter().any(|gid| gid.as_raw() == new.gid))
    };
    let is_allowed = || {
        [base.uid, new.uid] == [own.uid; 2]
            && ([own.gid, base.gid].contains(&new.gid) || is_member())
    };
    if own.uid != 0 && base != new && !is_allowed() {
        return Err(Problem::needs_root("set the attributes of another user's or group's file"));
    }
    Ok(())
}

/// Changes attributes in place. `entry` is the managed path, and `target` is where it leads.
pub(crate) fn check_attributes(
    host: &mut Host,
    entry: &Entry,
    target: &Entry,
    new: Attributes,
) -> Result<Change> {
    if target.attributes() == Some(new) {
        return Ok(Change::none());
    }
    if entry.is_link() {
        target.require_direct()?;
        let message = format!("cannot set attributes through the link `{}`", entry.path.display());
        return Err(
            Problem::new(message).help(format!("manage `{}` instead", target.path.display()))
        );
    }
    host.files.require_changeable(entry)?;
    host.files.require_not_read_only(&entry.path)?;
    let actions = attribute_actions(host, target.attributes(), new)?;
    let step = PathStep::SetAttributes(entry.path.clone(), new);
    Ok(Change { actions, ..Change::new(Outcome::Changed) }.step(step))
}
