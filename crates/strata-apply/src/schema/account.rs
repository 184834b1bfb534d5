//! The properties of a `user` and a `group`.

use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;

use strata_value::Value;

use super::Desired;
use super::claims::{Claims, Declared, Membership, Thing};
use crate::properties::{Properties, scalar};

/// `useradd(8)` and `groupadd(8)`, "Caveats".
const MAX_NAME_BYTES: usize = 32;

/// No password matches a hash that starts with one of these (`shadow(5)`).
pub(crate) const LOCKS: [char; 2] = ['!', '*'];

#[derive(Clone)]
pub(crate) struct User {
    pub(crate) identity: Identity,
    pub(crate) group: Option<String>,
    pub(crate) groups: Vec<String>,
    pub(crate) has_exclusive_groups: bool,
    pub(crate) home: Option<String>,
    pub(crate) shell: Option<String>,
    pub(crate) comment: Option<String>,
    pub(crate) password: Option<String>,
    pub(crate) creates_home: bool,
    pub(crate) removes_home: bool,
}

#[derive(Clone)]
pub(crate) struct Group {
    pub(crate) identity: Identity,
    /// Without repeats. `None` if they are not managed.
    pub(crate) members: Option<Vec<String>>,
}

#[derive(Clone)]
pub(crate) struct Identity {
    pub(crate) database: Database,
    pub(crate) name: String,
    pub(crate) id: Option<u32>,
    pub(crate) is_present: bool,
    pub(crate) is_system: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Database {
    Users,
    Groups,
}

pub(super) fn read_user(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("gid", "write `group`, which takes a name or an id");
    p.instead_of("managehome", "write `create_home` or `remove_home`");
    for name in ["group", "groups", "home", "shell", "comment"] {
        p.require_public(name);
    }
    let [home, shell] = ["home", "shell"].map(|name| {
        p.parse(name, "an absolute path without `:` or control characters", |value| {
            field(value).filter(|path| path.starts_with('/'))
        })
    });
    let groups = p.parse("groups", "a list of group names or ids", |value| {
        value.as_seq()?.iter().map(group).collect()
    });
    Box::new(User {
        identity: Identity::read(p, Database::Users),
        group: p.parse("group", "a group name or id", group),
        groups: groups.unwrap_or_default(),
        has_exclusive_groups: p.flag("exclusive_groups"),
        home,
        shell,
        comment: p.parse("comment", "a string without `:` or control characters", field),
        password: read_password(p),
        creates_home: p.bool_or("create_home", true),
        removes_home: p.flag("remove_home"),
    })
}

pub(super) fn read_group(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.require_public("members");
    let members = p.parse("members", "a list of user names", |value| {
        let names = value.as_seq()?.iter().map(|name| group(name).filter(|it| !is_number(it)));
        names.collect::<Option<BTreeSet<_>>>()
    });
    let identity = Identity::read(p, Database::Groups);
    Box::new(Group { identity, members: members.map(Vec::from_iter) })
}

impl Declared for User {
    fn claims(&self) -> Claims {
        let mut claims = self.claims_with_home(self.new_home());
        // A guess is good enough for the order, but not to refuse a run.
        if self.home.is_none() {
            claims.keeps.clear();
        }
        claims
    }
}

impl User {
    /// The home that the user would get. Only the host knows its default, but nearly all have this one.
    pub(crate) fn new_home(&self) -> PathBuf {
        self.home.clone().unwrap_or_else(|| format!("/home/{}", self.identity.name)).into()
    }

    pub(crate) fn claims_with_home(&self, home: PathBuf) -> Claims {
        let Identity { name, is_present, .. } = &self.identity;
        let mut claims = self.identity.claims();
        claims.membership = Some(Membership::OfUser(Box::new(self.clone())));
        let groups = self.groups.iter().chain([self.group.as_ref().unwrap_or(name)]);
        claims.needs.extend(groups.map(|group| Thing::Account(Database::Groups, group.clone())));
        if !is_present {
            claims.needs.push(Thing::OldGroup);
        } else if self.group.is_none() {
            claims.provides.push(Thing::Account(Database::Groups, name.clone()));
        }
        let of_home = Claims::of_path(&home, *is_present);
        if *is_present && self.creates_home {
            claims.provides.push(Thing::Home(home.clone()));
            claims.keeps.push(home);
            claims.needs.extend(of_home.needs);
        } else if !is_present && self.removes_home {
            claims.removes.extend(of_home.removes);
            claims.needs.extend(of_home.needs);
        }
        claims
    }

    /// Says how the user contradicts a group's `members`, if each would undo the other in every run.
    pub(crate) fn disagreement(&self, group: &Group) -> Option<String> {
        let (user_name, group_name) = (&self.identity.name, &group.identity.name);
        let is_this = |key: &String| {
            key == group_name || parse_id(key).is_some_and(|id| group.identity.id == Some(id))
        };
        let is_listed = group.members.as_ref()?.contains(user_name);
        let joins = self.groups.iter().any(is_this);
        let is_primary = is_this(self.group.as_ref().unwrap_or(user_name));
        let reason = match (self.identity.is_present, is_listed) {
            (false, true) => "is absent, but is in",
            _ if is_primary => return None,
            (true, true) if self.has_exclusive_groups && !joins => {
                "has exclusive `groups` without this group, but is in"
            }
            (true, false) if joins => "has this group in `groups`, but is not in",
            _ => return None,
        };
        Some(format!("the user `{user_name}` {reason} the `members` of `{group_name}`"))
    }
}

impl Declared for Group {
    /// It does not need its members, who may need it. A user that comes later joins by itself.
    fn claims(&self) -> Claims {
        let mut claims = self.identity.claims();
        if !self.identity.is_present {
            claims.removes.push(Thing::OldGroup);
        } else if self.members.is_some() {
            claims.membership = Some(Membership::OfGroup(Box::new(self.clone())));
        }
        claims
    }
}

impl Identity {
    fn claims(&self) -> Claims {
        let keys = [self.name.clone()].into_iter().chain(self.id.map(|id| id.to_string()));
        let own = keys.map(|key| Thing::Account(self.database, key)).collect();
        Claims::of(own, self.is_present)
    }

    pub(crate) fn read(p: &mut Properties<'_>, database: Database) -> Self {
        p.choice("provider", &[("shadow", ())]);
        p.require_public("name");
        p.require_public(database.id_name());
        let name = p.name();
        if !is_name(&name) {
            let help =
                "set `name` to at most 32 letters, digits and `._@-`, starting with a letter";
            p.invalid("name", format!("the name is not valid for a {database}"), help);
        }
        let expected = "a whole number from 0 to 4294967294";
        let id = p.parse(database.id_name(), expected, |value| parse_id(&scalar(value)?));
        Self { database, name, id, is_present: p.is_present(), is_system: p.flag("system") }
    }
}

impl Database {
    pub(crate) fn id_name(self) -> &'static str {
        if self == Self::Users { "uid" } else { "gid" }
    }
}

impl fmt::Display for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Self::Users { "user" } else { "group" })
    }
}

/// Refuses the highest id, which means "leave unchanged" to `chown(2)`.
pub(crate) fn parse_id(digits: &str) -> Option<u32> {
    digits.parse().ok().filter(|id| is_number(digits) && *id != u32::MAX)
}

pub(crate) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// A name must not read as an option, an id or a relative path. Samba's machines end in `$`.
fn is_name(name: &str) -> bool {
    let stem = name.trim_suffix('$');
    stem.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '_')
        && stem.chars().all(|c| c.is_ascii_alphanumeric() || "._@-".contains(c))
        && name.len() <= MAX_NAME_BYTES
        && !is_number(name)
}

/// Takes only the `$id$salt$hash` formats of `crypt(5)`. A DES hash looks like a plain password.
fn read_password(p: &mut Properties<'_>) -> Option<String> {
    let password =
        field(&p.value("password")?).filter(|password| match password.trim_start_matches(LOCKS) {
            "" => !password.is_empty(),
            hash => hash.starts_with('$') && hash.matches('$').count() >= 3 && !hash.contains(' '),
        });
    if password.is_none() {
        let help = "use the output of `openssl passwd -6` without its newline, or \"!\" to lock it";
        p.invalid("password", "`password` must be a hash", help);
    }
    password
}

/// A colon or a newline would start another field or account in `passwd(5)`.
fn field(value: &Value) -> Option<String> {
    scalar(value).filter(|text| !text.contains(|c: char| c == ':' || c.is_control()))
}

/// Less strict than for new groups: a directory service may have `domain users`.
fn group(value: &Value) -> Option<String> {
    field(value).filter(|name| !name.is_empty() && !name.starts_with('-') && !name.contains(','))
}
