//! Decides what it means if a changed key changes no typical host.
//!
//! A typical host has one role and few levels. So if any code can read the key, other hosts may well change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_value::Key;

use super::Examples;
use super::trials::quoted;
use crate::model::HostId;
use crate::model::diff::tally::{Tallied, Tally};
use crate::questions::diff::catalogs::host::{HostOutcome, doubt_of_host};
use crate::questions::diff::catalogs::{ChangedKeys, Sides};
use crate::questions::diff::remainder;

impl Examples<'_> {
    pub(super) fn doubt_idle_keys(
        &self,
        sides: &Sides<'_>,
        changed_keys: &ChangedKeys<'_>,
        outcomes: &mut BTreeMap<HostId, HostOutcome>,
        tally: &mut Tally,
    ) {
        let changed: BTreeMap<_, _> =
            outcomes.keys().map(|it| (*it, changed_keys.of(*it))).collect();
        for (at, part) in self.fleet().parts.iter().enumerate() {
            // A key must take effect on some host, and for each file that changes it, on some host of that file.
            let all_keys: BTreeSet<_> = changed.values().flatten().copied().collect();
            let mut circles = vec![(part.ids.to_vec(), all_keys)];
            for (path, name) in &self.files.data {
                let keys = remainder::changed_keys(self.files, path, name);
                circles.push((
                    self.readers_of(at, name),
                    keys.into_iter().filter_map(Key::as_str).collect(),
                ));
            }
            for (hosts, key) in
                circles.iter().flat_map(|(hosts, keys)| keys.iter().map(move |it| (hosts, *it)))
            {
                let mut compared = hosts.iter().filter_map(|it| outcomes.get(it)?.compared());
                if compared.any(|it| it.effective_keys.contains(key)) {
                    continue;
                }
                let Some(doubt) = self.reader_of(sides, at, key) else { continue };
                for host in hosts {
                    if let Some(HostOutcome::Compared(compared)) = outcomes.get_mut(host)
                        && !compared.assumptions.is_empty()
                        && changed[host].contains(key)
                    {
                        Arc::make_mut(&mut compared.idle_keys).remove(key);
                        tally.merge(Tallied::new(
                            vec![*host],
                            doubt_of_host(doubt.clone(), Some(key)),
                            usize::MAX,
                        ));
                    }
                }
            }
        }
    }

    /// A key has no effect on a sample only if its classes are known.
    pub(super) fn doubt_unknown_roles(
        &self,
        sides: &Sides<'_>,
        outcomes: &mut BTreeMap<HostId, HostOutcome>,
        tally: &mut Tally,
    ) {
        let mut has_reader = BTreeMap::new();
        for (id, outcome) in outcomes {
            let host = &self.fleet().typical_hosts[*id as usize];
            let HostOutcome::Compared(compared) = outcome else { continue };
            if host.has_known_role(&compared.assumptions) {
                continue;
            }
            for key in compared.idle_keys.iter().cloned().collect::<BTreeSet<_>>() {
                let is_read = has_reader
                    .entry((host.part, key.clone()))
                    .or_insert_with(|| self.reader_of(sides, host.part, &key).is_some());
                if !*is_read {
                    continue;
                }
                Arc::make_mut(&mut compared.idle_keys).remove(&key);
                // Any other sample overlaps with those of the roles, which show the effect.
                if host.is_named() {
                    let doubt = doubt_of_host(
                        "the effect depends on the role, which is unknown".to_owned(),
                        Some(&key),
                    );
                    tally.merge(Tallied::new(vec![*id], doubt, usize::MAX));
                }
            }
        }
    }

    fn reader_of(&self, sides: &Sides<'_>, part: usize, key: &str) -> Option<String> {
        let code = &self.fleet().parts[part].site.code;
        let mut missing = code.environment().layout().missing_modules.iter();
        let reader = if let Some(user) = self.uses(part).of(key).next() {
            quoted(&user.owner)
        } else if !code.lookups(key).is_empty() || code.may_hide(key) {
            "code".to_owned()
        } else if missing.any(|it| sides.missing.may_read(it, key)) {
            "a missing module".to_owned()
        } else {
            return None;
        };
        Some(format!("no typical host changes, but {reader} may use it on others"))
    }
}
