//! Decides whether a name has led to the right machine.
//!
//! No single fact settles that. Clones of an image share a machine id, and sometimes their SSH keys. A
//! configuration may rename its host. So the machine gets a [`Fit`] for each known host, and it is
//! refused if it contradicts the wanted host, or if another host fits better.
//!
//! For example, `db1` has no saved key, and its name leads to a machine with the key and the name that
//! are saved for `web1`. That is `Unknown` for `db1` and `Proven` for `web1`, so `db1` is refused.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use strata_apply::is_same_host;
use strata_facts::SshKeys;
use strata_value::{Key, Map};

use super::DeployOptions;

/// As Strata, Facter and Ansible report it, best first.
const NAME_FACTS: [&str; 6] = [
    "host.info.hostname",
    "networking.hostname",
    "hostname",
    "ansible_hostname",
    "networking.fqdn",
    "fqdn",
];

/// The facts that tell one machine from another. Any of them may be missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MachineIdentity {
    name: Option<String>,
    id: Option<String>,
    /// The public keys of the SSH server, by their kind.
    keys: BTreeMap<String, String>,
}

/// How well a machine fits a known host, worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    Unknown,
    /// It has the saved key, but another name.
    Renamed,
    /// It has the host's name.
    Named,
    /// It has the saved key or id, and any saved name.
    Proven,
    /// It also calls itself as the site does, which decides between copies of a facts file.
    ProvenAndNamed,
}

impl MachineIdentity {
    /// Reads the facts of Strata, Facter or Ansible.
    pub fn of(facts: &Map) -> Self {
        let mut keys = BTreeMap::new();
        for kind in SshKeys::KINDS {
            if let Some(key) = SshKeys::of_kind(facts, kind) {
                keys.insert(kind.to_owned(), key.to_owned());
            }
        }
        let name = NAME_FACTS.into_iter().find_map(|path| text(facts, path));
        Self { name, id: text(facts, "host.info.hostId"), keys }
    }

    /// Says why this machine must not get the bundle of `host`.
    pub(super) fn check(&self, host: &str, options: &DeployOptions) -> Result<(), String> {
        let nothing = Self::default();
        let saved = options.identities.get(host).unwrap_or(&nothing);
        let is_accepted = options.accepted.iter().any(|name| name == host);
        let mut own = self.fit(host, saved);
        if is_accepted {
            own = own.max(Fit::Named);
        }
        let accept = format!("pass `--accept-machine {host} --save-facts`");
        for (other, theirs) in options.identities.iter().filter(|(other, _)| *other != host) {
            let fit = self.fit(other, theirs);
            // `web1.east` and `web1.west` may both call themselves `web1`, so a tie needs proof.
            if fit > own || fit == own && fit >= Fit::Proven {
                let step = if fit >= Fit::Proven {
                    format!("remove the facts of `{other}`")
                } else {
                    accept
                };
                return Err(format!(
                    "this name leads to the machine of `{other}`\n\
                     help: check the address; if it is right, {step}"
                ));
            }
        }
        match self.contradiction(saved) {
            Some(what) if !is_accepted => Err(format!(
                "{} has another {what} than the saved facts\n\
                 help: check the address; if the host was reinstalled, {accept}",
                self.description()
            )),
            _ => Ok(()),
        }
    }

    /// Returns a warning if neither the saved facts nor its own name say that this machine is `host`.
    pub(super) fn doubt(&self, host: &str, options: &DeployOptions) -> Option<String> {
        let is_known = options.identities.get(host).is_some_and(|saved| *saved != Self::default());
        if is_known || self.is_called(host) {
            return None;
        }
        Some(format!(
            "{} has answered; `--save-facts` lets later deployments check that",
            self.description()
        ))
    }

    /// Fails if this cannot be the machine that was there before.
    pub(super) fn require_same(&self, earlier: &Self) -> Result<(), String> {
        match self.contradiction(earlier) {
            Some(what) => Err(format!("{} has another {what}", self.description())),
            None => Ok(()),
        }
    }

    pub(super) fn description(&self) -> String {
        format!("the machine `{}`", self.name.as_deref().unwrap_or_default())
    }

    /// Names the fact which shows that this is not the `saved` machine.
    pub(super) fn contradiction(&self, saved: &Self) -> Option<&'static str> {
        let has_other_name = saved.name.as_ref().is_some_and(|name| !self.is_called(name));
        let has_other_id = saved.id.is_some() && saved.id != self.id;
        if saved.keys.iter().any(|(kind, key)| self.keys.get(kind) == Some(key)) {
            // The id alone changes with the hardware, and with the user who gathers it.
            return (has_other_name && has_other_id).then_some("name and id");
        }
        // The server's keys may have moved out of `/etc/ssh`. The id then decides.
        let is_left_to_id = self.keys.is_empty() && saved.id.is_some();
        if !saved.keys.is_empty() && !is_left_to_id {
            Some("SSH key")
        } else if has_other_id {
            Some("id")
        } else {
            has_other_name.then_some("name")
        }
    }

    fn fit(&self, host: &str, saved: &Self) -> Fit {
        if self.contradiction(saved).is_some() {
            return Fit::Unknown;
        }
        let has_proof = saved.id.is_some() || !saved.keys.is_empty();
        let has_saved_name = saved.name.as_ref().map(|name| self.is_called(name));
        match (has_proof, has_saved_name, self.is_called(host)) {
            (true, Some(true) | None, true) => Fit::ProvenAndNamed,
            (true, Some(true) | None, false) => Fit::Proven,
            (_, _, true) | (false, Some(true), _) => Fit::Named,
            (true, Some(false), false) => Fit::Renamed,
            (false, ..) => Fit::Unknown,
        }
    }

    fn is_called(&self, name: &str) -> bool {
        self.name.as_ref().is_some_and(|own| is_same_host(own, name))
    }
}

fn text(facts: &Map, path: &str) -> Option<String> {
    match path.split_once('.') {
        Some((first, rest)) => text(facts.get(Key::new(first))?.as_map()?, rest),
        None => facts.get(Key::new(path))?.as_str().filter(|it| !it.is_empty()).map(str::to_owned),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads `NAME ID KEY`, where `-` is a missing fact.
    fn identity(words: &str) -> MachineIdentity {
        let word = |at| words.split(' ').nth(at).filter(|it| *it != "-").map(str::to_owned);
        let keys = word(2).map(|key| ("ed25519".to_owned(), key)).into_iter().collect();
        MachineIdentity { name: word(0), id: word(1), keys }
    }

    #[test]
    fn a_machine_that_nothing_confirms_is_named() {
        let mut options = DeployOptions::new(String::new());
        assert!(identity("vm 1 a").doubt("db", &options).unwrap().contains("`vm`"));
        assert_eq!(identity("db 1 a").doubt("db.example.com", &options), None);
        options.identities.insert("db".into(), identity("vm 1 a"));
        assert_eq!(identity("vm 1 a").doubt("db", &options), None);
    }

    #[test]
    fn a_machine_gets_only_the_bundle_of_its_host() {
        // Saved for `db`, saved for `web`, the machine that `db` leads to; allowed, and if accepted.
        let cases = [
            ("db 1 a", "web 2 b", "db 1 a", true, true),
            ("db 1 a", "web 2 b", "renamed 1 a", true, true),
            ("db 1 a", "web 2 b", "db 3 a", true, true),
            ("db 1 a", "web 2 b", "db 1 c", false, true),
            ("db 1 a", "web 2 b", "clone 3 a", false, true),
            ("db 1 a", "web 2 b", "web 2 b", false, false),
            ("db 1 a", "web 1 a", "web 1 a", false, false),
            ("db 1 a", "db 1 a", "db 1 a", true, true),
            ("vm 1 a", "vm 1 a", "vm 1 a", false, false),
            ("db 1 -", "- - -", "clone 1 -", false, true),
            ("- - -", "vm 2 b", "vm 2 b", false, false),
            ("- - -", "vm 2 b", "vm 2 c", true, true),
            ("- - -", "web 2 b", "renamed 2 b", false, true),
            ("- - -", "web 2 b", "db 2 b", true, true),
            ("- - -", "- - -", "web 2 b", false, true),
            ("- - -", "- - -", "vm 2 b", true, true),
        ];
        for case @ (db, web, machine, is_allowed, is_allowed_if_accepted) in cases {
            let mut options = DeployOptions::new(String::new());
            options.identities =
                [("db".into(), identity(db)), ("web".into(), identity(web))].into();
            let machine = identity(machine);
            assert_eq!(machine.check("db", &options).is_ok(), is_allowed, "{case:?}");
            options.accepted.push("db".into());
            assert_eq!(machine.check("db", &options).is_ok(), is_allowed_if_accepted, "{case:?}");
        }
    }
}
