//! The `ssh_key` type.

use std::path::{Path, PathBuf};

use base64ct::{Base64Unpadded, Encoding as _};
use sha2::{Digest as _, Sha256};

use super::line::{Lines, OwnLines, SaveOptions, TextFile, edited_paths, removes_others};
use super::{Desired, Refresh, path};
use crate::Outcome;
use crate::change::Change;
use crate::host::accounts::Account;
use crate::host::{Attributes, Caches, Host};
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::account::Database::Users;
use crate::schema::path::Access;
use crate::schema::ssh_key::{DEFAULT_FILE, Key, SshKeys, encoded_key_in};
use crate::secret::HIDDEN;

/// The resources that have been admitted so far.
#[derive(Clone, Default)]
struct Admitted(Vec<SshKeys>);

impl Desired for SshKeys {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let adds_keys = self.is_present && !self.keys.is_empty();
        if !adds_keys && self.path.is_none() && host.account(Users, &self.user)?.is_none() {
            host.pending.require_no_opaque("create the user")?;
            return Ok(Change::none());
        }
        let path = self.file(host)?;
        let mut file = TextFile::open(host, &path)?;
        let mut actions = self.remove_keys(&mut file.lines);
        let removals =
            Vec::from_iter(file.take_original(host, OwnLines::None).map(Original::Lines));
        let mut originals = Vec::new();
        let mut options = SaveOptions { is_secret: self.is_secret, ..SaveOptions::default() };
        if adds_keys {
            for key in &self.keys {
                actions.extend(self.add_key(key, &mut file.lines));
                if let Some(mut original) = file.take_original(host, OwnLines::With(&key.line)) {
                    encoded_key_in(&key.line).clone_into(&mut original.label);
                    if self.is_secret {
                        original.label = crate::diff::sha256_of(original.label.as_bytes());
                        original.make_secret();
                    }
                    originals.push(Original::Lines(original));
                }
            }
            let user = host.require_account(Users, &self.user)?;
            let path = &file.target.path;
            if let Some(attributes) = file.target.attributes() {
                if let Some(warning) = warning(path, attributes, &user) {
                    host.warn(warning);
                }
            } else {
                actions.push(format!("creates {}", path.display()));
                options.directories = missing_directories(host, file.target.parent(), &user)?;
                options.access =
                    Access::of(Attributes { uid: user.id, gid: user.primary_group, mode: 0o600 });
            }
        }
        let change = file.save(host, options)?;
        if change.steps.is_empty() {
            return Ok(change);
        }
        let outcome = if self.is_present { change.outcome } else { Outcome::Removed };
        Ok(Change { outcome, actions, originals, removals, ..change })
    }

    fn admit(&self, caches: &mut Caches) -> Result<()> {
        let Admitted(others) = caches.get::<Admitted>();
        let mut rivals = others.iter().filter(|it| it.user == self.user && it.path == self.path);
        if rivals.any(|other| self.undoes(other) || other.undoes(self)) {
            let message = "another `ssh_key` of this user contradicts this one";
            return Err(Problem::new(message)
                .help("declare each key once; with `exclusive`, list all keys in one resource"));
        }
        others.push(self.clone());
        Ok(())
    }

    fn subject(&self) -> Option<String> {
        Some(self.user.clone())
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.path.iter().cloned().collect()
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        let usual = Path::new("/home").join(&self.user).join(DEFAULT_FILE);
        let file = self.file(host).unwrap_or(usual);
        Ok(edited_paths(host, &file))
    }
}

impl SshKeys {
    fn file(&self, host: &mut Host) -> Result<PathBuf> {
        if let Some(path) = &self.path {
            return Ok(path.clone());
        }
        let home = PathBuf::from(host.require_account(Users, &self.user)?.home);
        if !home.has_root() {
            let message = format!("the user `{}` has no home directory", self.user);
            return Err(Problem::new(message).help("give the user a `home`, or set `path`"));
        }
        Ok(home.join(DEFAULT_FILE))
    }

    fn declared(&self, key: &Key) -> Option<&Key> {
        self.keys.iter().find(|declared| declared.blob == key.blob)
    }

    /// Whether this resource removes or rewrites a key that the other one adds.
    fn undoes(&self, other: &Self) -> bool {
        let is_undone = |key: &Key| match self.declared(key) {
            Some(own) => !self.is_present || own.line != key.line,
            None => self.is_exclusive,
        };
        other.is_present && other.keys.iter().any(is_undone)
    }

    /// Returns the actions.
    fn remove_keys(&self, lines: &mut Lines) -> Vec<String> {
        let unwanted = lines.find(|line| match parse(line) {
            Some(key) if self.declared(&key).is_some() => !self.is_present,
            Some(_) => self.is_exclusive,
            // sshd may accept a line that Strata does not understand.
            None => self.is_exclusive && !matches!(line.trim_ascii(), [] | [b'#', ..]),
        });
        let mut actions = Vec::new();
        for at in &unwanted {
            actions.push(match parse(lines.get(*at)) {
                Some(key) => format!("removes {}", self.name(&key)),
                None => format!("removes line {}", at + 1),
            });
        }
        lines.remove(&unwanted);
        actions
    }

    /// Returns the actions.
    fn add_key(&self, key: &Key, lines: &mut Lines) -> Vec<String> {
        let mut actions = Vec::new();
        // A second line for the key could lift the restrictions in its options.
        let found = lines.find(|line| parse(line).is_some_and(|old| old.blob == key.blob));
        let before = lines.len();
        if lines.replace(&found, |line| line.trim_ascii() == key.line.as_bytes(), &*key.line) {
            let verb = if found.is_empty() { "adds" } else { "updates" };
            actions.push(format!("{verb} {}", self.name(key)));
            actions.extend(removes_others(before.saturating_sub(lines.len()), "with this key"));
        }
        actions
    }

    /// Returns the comment, or the fingerprint as `ssh-keygen -l` prints it.
    fn name(&self, key: &Key) -> String {
        if self.is_secret {
            return HIDDEN.to_owned();
        }
        // The user writes the comments, and must not control the administrator's terminal.
        if key.comment.is_empty() || key.comment.contains(char::is_control) {
            return format!("SHA256:{}", Base64Unpadded::encode_string(&Sha256::digest(&key.blob)));
        }
        key.comment.clone()
    }
}

fn parse(line: &[u8]) -> Option<Key> {
    Key::parse(&String::from_utf8_lossy(line))
}

/// Returns the directories to create inside the user's home. Any others must exist.
fn missing_directories(
    host: &Host,
    directory: &Path,
    user: &Account,
) -> Result<Vec<(PathBuf, Attributes)>> {
    let home = host.files.target(Path::new(&user.home))?;
    if !directory.starts_with(&home.path) || home.path == Path::new("/") {
        return Ok(Vec::new());
    }
    if !home.is_directory() {
        return Err(home.is_not("a directory").help("create the home first, or set `path`"));
    }
    let private = Attributes { uid: user.id, gid: user.primary_group, mode: 0o700 };
    let missing = path::missing_directories(host, directory)?;
    Ok(missing.into_iter().map(|(path, _)| (path, private)).collect())
}

/// sshd reads the file as the user, and ignores it if others can change it (`sshd(8)`, "Files").
fn warning(path: &Path, file: Attributes, user: &Account) -> Option<String> {
    let is_usable = file.uid == user.id || file.uid == 0 && file.mode & 0o044 != 0;
    if is_usable && file.mode & 0o002 == 0 {
        return None;
    }
    Some(format!("sshd may ignore `{}` because of its owner or mode", path.display()))
}
