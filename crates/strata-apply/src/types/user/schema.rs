//! The properties of a `user`.

use strata_value::Value;

use super::Identity;
use crate::host::accounts::Database;
use crate::properties::{Properties, scalar};
use crate::types::Desired;

/// No password matches a hash that starts with one of these (`shadow(5)`).
pub(super) const LOCKS: [char; 2] = ['!', '*'];

pub(super) struct User {
    pub(super) identity: Identity,
    pub(super) group: Option<String>,
    pub(super) groups: Vec<String>,
    pub(super) home: Option<String>,
    pub(super) shell: Option<String>,
    pub(super) comment: Option<String>,
    pub(super) password: Option<String>,
    pub(super) creates_home: bool,
    pub(super) removes_home: bool,
}

pub(crate) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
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
        home,
        shell,
        comment: p.parse("comment", "a string without `:` or control characters", field),
        password: read_password(p),
        creates_home: p.bool("create_home").unwrap_or(true),
        removes_home: p.flag("remove_home"),
    })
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
