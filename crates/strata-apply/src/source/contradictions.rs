//! Finds out from the resources' claims which would undo which.

use std::collections::{BTreeMap, HashMap};

use strata_diagnostics::Diagnostic;

use super::relations::Relations;
use super::resource::Resource;
use crate::schema::account::is_number;
use crate::schema::claims::{Claims, Membership, Thing};

/// One resource would destroy what another declares. Indices refer to the list of resources.
pub(crate) struct Contradiction {
    destroyer: usize,
    victim: usize,
    pub(super) how: Destruction,
}

#[derive(PartialEq, Eq)]
pub(super) enum Destruction {
    RemovesPath,
    RemovesPackage,
    RemovesAccount,
    Purges,
    PurgesUnlisted,
    SetsOtherValue,
    /// With the whole message.
    ChangesMembers(String),
}

/// Keeps each destroyer's first victim.
#[derive(Default)]
struct Found(BTreeMap<usize, Contradiction>);

impl Found {
    fn add(&mut self, destroyer: usize, victim: usize, how: Destruction) {
        self.0.entry(destroyer).or_insert(Contradiction { destroyer, victim, how });
    }
}

impl Relations {
    /// Lists each destroyer once.
    pub(crate) fn contradictions(&self) -> Vec<Contradiction> {
        let mut found = Found::default();
        // Most lists remove nothing.
        if self.claims.iter().any(|claims| !claims.removes.is_empty()) {
            for (victim, claims) in self.claims.iter().enumerate() {
                self.find_removals(victim, claims, &mut found);
            }
        }
        self.find_purges(&mut found);
        self.find_other_values(&mut found);
        self.find_other_members(&mut found);
        found.0.into_values().collect()
    }

    fn find_removals(&self, victim: usize, claims: &Claims, found: &mut Found) {
        let others = claims.fills.iter().chain(&claims.keeps).map(AsRef::as_ref);
        for path in claims.provides.iter().filter_map(Thing::path).chain(others) {
            for above in path.ancestors() {
                for at in self.removers(&Thing::Path(above.to_owned())) {
                    found.add(*at, victim, Destruction::RemovesPath);
                }
            }
        }
        for package in claims.provides.iter().filter(|it| matches!(it, Thing::Package(_))) {
            for at in self.removers(package) {
                found.add(*at, victim, Destruction::RemovesPackage);
            }
        }
        // A resource that provides nothing, such as a command, may use an account before it goes.
        if claims.provides.is_empty() {
            return;
        }
        for account in &claims.needs {
            // A file can belong to an id that no account has.
            let is_named = matches!(account, Thing::Account(_, key) if !is_number(key));
            if is_named && self.providers(account).is_empty() {
                for at in self.removers(account) {
                    found.add(*at, victim, Destruction::RemovesAccount);
                }
            }
        }
    }

    fn find_purges(&self, found: &mut Found) {
        for (at, claims) in self.claims.iter().enumerate() {
            let Some(swept) = claims.sweeps.as_ref().filter(|swept| swept.purges) else { continue };
            for (victim, other) in self.claims.iter().enumerate() {
                if other.fills.iter().any(|filled| swept.reaches(filled)) {
                    found.add(at, victim, Destruction::Purges);
                } else if other.unlisted.as_ref().is_some_and(|it| swept.directory.starts_with(it))
                {
                    found.add(at, victim, Destruction::PurgesUnlisted);
                }
            }
        }
    }

    fn find_other_values(&self, found: &mut Found) {
        let mut first = HashMap::new();
        for (at, claims) in self.claims.iter().enumerate() {
            let Some(own) = &claims.sets else { continue };
            let (victim, value) = *first.entry(&own.key).or_insert((at, &own.value));
            if *value != own.value {
                found.add(at, victim, Destruction::SetsOtherValue);
            }
        }
    }

    fn find_other_members(&self, found: &mut Found) {
        for (victim, claims) in self.claims.iter().enumerate() {
            let Some(Membership::OfGroup(group)) = &claims.membership else { continue };
            for (at, other) in self.claims.iter().enumerate() {
                if let Some(Membership::OfUser(user)) = &other.membership
                    && let Some(message) = user.disagreement(group)
                {
                    found.add(at, victim, Destruction::ChangesMembers(message));
                }
            }
        }
    }
}

impl Contradiction {
    /// Whether the destroyer runs after its victim.
    pub(super) const fn comes_later(&self) -> bool {
        self.destroyer > self.victim
    }

    /// The message names no path and no value, because those may be secrets.
    pub(crate) fn diagnostic(&self, list: &[Resource<'_>]) -> Diagnostic {
        let (destroyer, victim) = (&list[self.destroyer], &list[self.victim]);
        let id = &victim.id;
        let (message, hint) = match &self.how {
            Destruction::RemovesPath => (
                format!("this removes a path that {id} declares"),
                "remove one of them, or make both `absent`",
            ),
            Destruction::RemovesPackage => {
                (format!("this removes the package that {id} declares"), "remove one of them")
            }
            Destruction::RemovesAccount => (
                format!("this removes an account that {id} needs"),
                "name another account there, or make both `absent`",
            ),
            Destruction::Purges => (
                format!("`purge` would remove the files that {id} extracts"),
                "remove `purge`, or extract into another directory",
            ),
            Destruction::PurgesUnlisted => (
                format!("`purge` would remove the files of {id}, of which there is no record"),
                "remove `purge`; in a bundle, you can instead delete the path in `creates`, so that Strata extracts it again",
            ),
            Destruction::SetsOtherValue => {
                (format!("{id} gives this setting another value"), "remove one of them")
            }
            Destruction::ChangesMembers(message) => {
                (message.clone(), "make the two resources agree")
            }
        };
        Diagnostic::error("resource-conflict", message)
            .at(destroyer.span, "")
            .label(victim.span, "the other resource")
            .path(&*destroyer.id)
            .hint(hint)
    }
}
