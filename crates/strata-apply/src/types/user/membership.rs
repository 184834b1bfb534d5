//! Who is in which group, when both users and groups may declare it.
//!
//! A user waits for its groups. If a group also waited for its `members`, the two could form a
//! cycle. So whichever comes second makes the link: a group leaves out a declared user that does not
//! exist yet, and a user joins the existing groups that list it.

use std::collections::BTreeSet;

use super::{AccountOriginal, Edit, require_local};
use crate::change::Change;
use crate::host::Host;
use crate::host::accounts::Account;
use crate::problem::Result;
use crate::schema::account::Database::{Groups, Users};
use crate::schema::account::{Group, User, parse_id};
use crate::types::group;

/// The users of a run, and the groups that it wants to exist.
#[derive(Clone, Default)]
struct Declarations {
    users: Vec<User>,
    groups: Vec<Group>,
}

impl User {
    pub(super) fn declare(&self, host: &mut Host) {
        host.caches.get::<Declarations>().users.push(self.clone());
    }

    /// With `exclusive_groups`, takes the user out of the local groups that it does not list.
    pub(super) fn leave_groups(
        &self,
        host: &mut Host,
        user: &Account,
        mut change: Change,
    ) -> Result<Change> {
        if !self.has_exclusive_groups {
            return Ok(change);
        }
        let is_wanted = |group: &Account| {
            let is_named = |key: &String| *key == group.name || parse_id(key) == Some(group.id);
            group.id == user.primary_group || self.groups.iter().any(is_named)
        };
        let current = host.local_accounts(Groups)?.filter(|it| it.members.contains(&user.name));
        let (kept, left): (Vec<_>, Vec<_>) = current.cloned().partition(is_wanted);
        if left.is_empty() {
            return Ok(change);
        }
        require_local(Users, user)?;
        let kept: Vec<_> = kept.into_iter().map(|group| group.name).collect();
        let mut edit = Edit::new(host, "usermod")?;
        edit.args(["--groups", &kept.join(",")]);
        for mut group in left {
            change = change.action(format!("leaves {}", group.name));
            change.removals.push(AccountOriginal::membership(&user.name, &group.name, true));
            group.members.retain(|member| *member != user.name);
            edit.writes(Groups, group);
        }
        Ok(change.step(edit.of(&user.name)))
    }

    pub(super) fn join_groups(
        &self,
        host: &mut Host,
        user: &Account,
        mut change: Change,
    ) -> Result<Change> {
        let name = &user.name;
        let listing = groups_listing(host, name)?;
        let mut joined = BTreeSet::from([user.primary_group]);
        for key in self.groups.iter().chain(&listing) {
            // A user is already in its primary group, which this change may still have to create.
            if key == name && change.also.contains(&group::key(name)) {
                continue;
            }
            let mut group = host.require_account(Groups, key)?;
            if group.members.contains(name) || !joined.insert(group.id) {
                continue;
            }
            require_local(Groups, &group)?;
            let mut edit = Edit::new(host, "usermod")?;
            edit.args(["--append", "--groups", &group.name]);
            change = change.action(format!("joins {}", group.name));
            change.originals.push(AccountOriginal::membership(name, &group.name, false));
            if listing.contains(&group.name) {
                change.also.push(group::key(&group.name));
            }
            group.members.push(name.clone());
            edit.writes(Groups, group);
            change = change.step(edit.of(name));
        }
        Ok(change)
    }
}

impl Group {
    pub(crate) fn declare(&self, host: &mut Host) {
        if self.identity.is_present {
            host.caches.get::<Declarations>().groups.push(self.clone());
        }
    }

    /// Adds the step that makes `members` the member list. `gid` is the one that users have now.
    pub(crate) fn set_members(
        &self,
        host: &mut Host,
        group: Account,
        gid: u32,
        mut change: Change,
    ) -> Result<Change> {
        let Some(listed) = &self.members else { return Ok(change) };
        let mut members = Vec::new();
        for name in listed {
            let is_member = group.members.contains(name);
            if is_member || needs_entry(host, name, gid)? {
                members.push(name.clone());
                if !is_member {
                    change = change.action(format!("adds {name}"));
                    change.originals.push(AccountOriginal::membership(name, &group.name, false));
                }
            }
        }
        let removed: Vec<_> = group.members.iter().filter(|name| !listed.contains(name)).collect();
        for name in &removed {
            change.actions.push(format!("removes {name}"));
            change.removals.push(AccountOriginal::membership(name, &group.name, true));
        }

        let is_unlisted = |user: &&Account| user.name != group.name && !listed.contains(&user.name);
        let primary = host.local_accounts(Users)?.filter(|user| user.primary_group == gid);
        let unlisted: Vec<_> = primary.filter(is_unlisted).map(|user| user.name.clone()).collect();
        for name in unlisted {
            host.warn(format!("`{name}` is in it too, because it is its primary group"));
        }

        for name in able_to_join(host, &group).iter().filter(|name| !listed.contains(name)) {
            host.warn(format!(
                "`/etc/gshadow` lets `{name}` join it again; edit that with `vigr -sg`"
            ));
        }

        if removed.is_empty() && members.iter().all(|name| group.members.contains(name)) {
            return Ok(change);
        }
        require_local(Groups, &group)?;
        let mut edit = Edit::new(host, "gpasswd")?;
        edit.args(["--members", &members.join(",")]);
        edit.writes(Groups, Account { members, ..group });
        Ok(change.step(edit.of(&self.identity.name)))
    }
}

/// Whether a group has to add a listed user to its entry now.
fn needs_entry(host: &mut Host, name: &str, gid: u32) -> Result<bool> {
    let users = &host.caches.get::<Declarations>().users;
    let is_declared = users.iter().any(|user| user.identity.name == name);
    if is_declared && host.account(Users, name)?.is_none() {
        return Ok(false);
    }
    Ok(host.require_account(Users, name)?.primary_group != gid)
}

/// Returns the names of the existing groups whose `members` list a user.
fn groups_listing(host: &mut Host, user: &str) -> Result<Vec<String>> {
    let groups = host.caches.get::<Declarations>().groups.iter();
    let listing = groups.filter(|group| group.members.iter().flatten().any(|name| name == user));
    let mut existing = Vec::new();
    for name in listing.map(|group| group.identity.name.clone()).collect::<Vec<_>>() {
        if host.account(Groups, &name)?.is_some() {
            existing.push(name);
        }
    }
    Ok(existing)
}

/// Whether a resource of the run wants this group to exist.
pub(super) fn is_declared_group(host: &mut Host, name: &str) -> bool {
    host.caches.get::<Declarations>().groups.iter().any(|group| group.identity.name == name)
}

/// Returns the group's administrators, and the members that only `gshadow(5)` lists.
fn able_to_join(host: &Host, group: &Account) -> BTreeSet<String> {
    // This is only for a warning, and only root can read the file.
    let text = host.files.read_or_empty("/etc/gshadow").unwrap_or_default();
    let mut entries = text.lines().map(|line| line.split(':').collect::<Vec<_>>());
    let entry = entries.find(|fields| fields[0] == group.name).unwrap_or_default();
    let [_, _, administrators, members] = entry[..] else { return BTreeSet::new() };
    let hidden = members.split(',').filter(|name| !group.members.iter().any(|it| it == name));
    let names = administrators.split(',').chain(hidden);
    names.filter(|name| !name.is_empty()).map(str::to_owned).collect()
}
