//! The public keys of a host's SSH server, which `strata publish` encrypts its bundle to.

use std::path::{Path, PathBuf};
use std::{fs, io};

use strata_value::{Key, Map, Value};

use crate::families::record;
use crate::{Image, Provider};

/// Provides `ssh.ed25519.key`, `ssh.rsa.key` and `ssh.ecdsa.key`, each with its `type`, as Facter does.
///
/// A host without such keys has no `ssh`.
pub struct SshKeys {
    directory: PathBuf,
}

impl SshKeys {
    /// The names below `ssh`.
    pub const KINDS: [&str; 3] = ["ecdsa", "ed25519", "rsa"];

    /// Reads `/etc/ssh` of an image, or else of the running system.
    pub(crate) fn of(image: Option<&Image>) -> Self {
        let directory = Path::new("/etc/ssh");
        Self { directory: image.map_or_else(|| directory.into(), |image| image.locate(directory)) }
    }

    /// Returns the key that Strata, Facter or Ansible reports in a host's facts, as a line of `authorized_keys`.
    ///
    /// It is one that age can encrypt to: Ed25519, or else RSA.
    pub fn of_host(facts: &Map) -> Option<String> {
        let line = |kind| Some(format!("ssh-{kind} {}", Self::of_kind(facts, kind)?));
        line("ed25519").or_else(|| line("rsa"))
    }

    /// Returns the Base64 of a host's key, for one of [`Self::KINDS`].
    pub fn of_kind<'f>(facts: &'f Map, kind: &str) -> Option<&'f str> {
        let at = |path: &[&str]| {
            let first = facts.get(Key::new(path[0]))?;
            path[1..].iter().try_fold(first, |it, name| it.member(name))?.as_str()
        };
        at(&["ssh", kind, "key"])
            .or_else(|| at(&[&format!("ssh{kind}key")]))
            .or_else(|| at(&[&format!("ssh_host_key_{kind}_public")]))
            .or_else(|| at(&[&format!("ansible_ssh_host_key_{kind}_public")]))
    }
}

impl Provider for SshKeys {
    fn name(&self) -> &'static str {
        "ssh"
    }

    fn facts(&self) -> Result<Value, String> {
        let mut keys = Vec::new();
        for kind in Self::KINDS {
            let path = self.directory.join(format!("ssh_host_{kind}_key.pub"));
            let line = match fs::read_to_string(&path) {
                Ok(line) => line,
                Err(error)
                    if matches!(
                        error.kind(),
                        io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied
                    ) =>
                {
                    continue;
                }
                Err(error) => return Err(format!("cannot read `{}`: {error}", path.display())),
            };
            let mut words = line.split_whitespace().map(Value::string);
            if let (Some(name), Some(key)) = (words.next(), words.next()) {
                keys.push((kind, record([("key", key), ("type", name)])));
            }
        }
        Ok(if keys.is_empty() {
            Value::map(Map::default())
        } else {
            record([("ssh", record(keys))])
        })
    }
}
