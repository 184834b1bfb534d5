//! Who can get into a host. No undo may lock out the present login, or the last administrator.

use std::env;

use crate::host::Host;
use crate::host::accounts::Account;
use crate::original::Original;
use crate::schema::account::Database::{Groups, Users};
use crate::schema::ssh_key::{DEFAULT_FILE, Key};
use crate::types::user::is_retired;

/// The groups that the usual `sudoers` files make administrators.
const ADMINISTRATORS: [&str; 3] = ["admin", "sudo", "wheel"];

pub(super) struct Logins {
    /// What the user who has started this run can do.
    own: Access,
    has_administrator: bool,
}

#[derive(Default)]
struct Access {
    is_active: bool,
    has_key: bool,
    is_administrator: bool,
}

pub(super) fn concerns_logins(original: &Original) -> bool {
    matches!(original, Original::Account(_))
        || original.path().is_some_and(|path| path.ends_with(DEFAULT_FILE))
}

impl Logins {
    pub(super) fn of(host: &mut Host) -> Self {
        let login = present_login(host);
        let users =
            host.local_accounts(Users).map_or_default(|all| all.cloned().collect::<Vec<_>>());
        let mut logins = Self { own: Access::default(), has_administrator: false };
        for user in users {
            let access = Access::of(&user, host);
            logins.has_administrator |= access.has_key && access.is_administrator;
            if login.as_ref() == Some(&user.name) {
                logins.own = access;
            }
        }
        logins
    }

    pub(super) const fn are_lost_in(&self, later: &Self) -> bool {
        self.has_administrator && !later.has_administrator
            || self.own.is_active && !later.own.is_active
            || self.own.has_key && !later.own.has_key
            || self.own.is_administrator && !later.own.is_administrator
    }
}

impl Access {
    fn of(user: &Account, host: &mut Host) -> Self {
        if is_retired(host, &user.name) {
            return Self::default();
        }
        let keys = host.files.read_or_empty(&format!("{}/{DEFAULT_FILE}", user.home));
        let is_member = |name: &&str| {
            let group = host.account(Groups, name).ok().flatten();
            group.is_some_and(|it| it.members.contains(&user.name) || it.id == user.primary_group)
        };
        Self {
            is_active: true,
            has_key: keys.is_ok_and(|keys| keys.lines().any(|line| Key::parse(line).is_some())),
            is_administrator: user.id == 0 || ADMINISTRATORS.iter().any(is_member),
        }
    }
}

/// Returns the user who has started this run on the running system, through `sudo`, `doas` or SSH.
fn present_login(host: &Host) -> Option<String> {
    if host.is_image() {
        return None;
    }
    let of_ssh = || env::var("SSH_CONNECTION").and_then(|_| env::var("USER"));
    env::var("SUDO_USER").or_else(|_| env::var("DOAS_USER")).or_else(|_| of_ssh()).ok()
}
