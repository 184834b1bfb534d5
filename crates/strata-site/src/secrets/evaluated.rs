//! Asks a few catalogs whether their code makes a value secret, for outputs that otherwise evaluate none.

use strata_value::{Key, Value};

use super::is_distinctive;
use super::marks::has_leaf;
use crate::layered::LayeredFleet;
use crate::{AnyFleet, Fleet, HostId, parallel};

/// Code that has neither of these rarely makes one of its keys secret.
const SIGNS: [&str; 2] = ["show_diff", "Sensitive("];

impl dyn AnyFleet + '_ {
    /// Whether the code makes a part of the value that some hosts have for a root key secret, or may do so.
    #[doc(hidden)]
    pub fn conceals(&self, hosts: &[HostId], key: &str, value: &Value) -> bool {
        if !has_leaf(value, &|leaf| leaf.as_str().is_some()) {
            return false;
        }
        match (self.hiera(), self.layered()) {
            (Some(fleet), _) => fleet.conceals(hosts, key, value),
            (_, Some(fleet)) => spread(hosts).any(|host| fleet.conceals(host, value)),
            _ => false,
        }
    }
}

impl Fleet {
    fn conceals(&self, hosts: &[HostId], key: &str, value: &Value) -> bool {
        let site = &self.place(hosts[0]).0.site;
        let calls = site.code.lookups(key).into_iter().filter(|(_, is_exact)| *is_exact);
        let readers =
            calls.map(|(call, _)| call.span).chain(site.code.parameter(key).map(|it| it.span));
        let mut files = readers.filter_map(|span| site.sources().file_at(span.start));
        if !files.any(|file| SIGNS.iter().any(|sign| file.text().contains(sign))) {
            return false;
        }
        // The first host that reads the key speaks for all.
        let root = Key::new(key);
        for host in spread(hosts) {
            let evaluated = parallel::map_deep(&[host], |host| self.catalog(*host)).pop();
            if let Some(Ok(catalog)) = evaluated
                && catalog.found_keys().contains(&root)
            {
                return has_leaf(value, &|leaf| catalog.secret_inputs.has_leaf(leaf));
            }
        }
        has_leaf(value, &|leaf| leaf.as_str().is_some_and(is_distinctive))
    }
}

impl LayeredFleet {
    fn conceals(&self, host: HostId, value: &Value) -> bool {
        self.stacks().is_none()
            && self
                .compile(host)
                .is_ok_and(|it| has_leaf(value, &|leaf| it.secret_inputs().has_leaf(leaf)))
    }
}

/// Takes a few hosts from all over the list, because those with one role have similar names.
fn spread(hosts: &[HostId]) -> impl Iterator<Item = HostId> {
    const MAX_HOSTS: usize = 8;
    hosts.iter().copied().step_by(hosts.len().div_ceil(MAX_HOSTS).max(1))
}
