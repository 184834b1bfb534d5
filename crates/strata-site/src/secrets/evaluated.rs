//! Asks one catalog whether its code makes a value secret, for outputs that otherwise evaluate none.

use strata_value::Value;

use super::is_distinctive;
use super::marks::has_leaf;
use crate::layered::LayeredFleet;
use crate::{AnyFleet, Fleet, HostId};

/// Code that has neither of these rarely makes one of its keys secret.
const SIGNS: [&str; 2] = ["show_diff", "Sensitive("];

impl dyn AnyFleet + '_ {
    /// Whether the code of a host makes a part of its value for a root key secret, or may do so.
    #[doc(hidden)]
    pub fn conceals(&self, host: HostId, key: &str, value: &Value) -> bool {
        if !has_leaf(value, &|leaf| leaf.as_str().is_some()) {
            return false;
        }
        match (self.hiera(), self.layered()) {
            (Some(fleet), _) => fleet.conceals(host, key, value),
            (_, Some(fleet)) => fleet.conceals(host, value),
            _ => false,
        }
    }
}

impl Fleet {
    fn conceals(&self, host: HostId, key: &str, value: &Value) -> bool {
        let site = &self.place(host).0.site;
        let calls = site.code.lookups(key).into_iter().filter(|(_, is_exact)| *is_exact);
        let readers =
            calls.map(|(call, _)| call.span).chain(site.code.parameter(key).map(|it| it.span));
        let mut files = readers.filter_map(|span| site.sources().file_at(span.start));
        if !files.any(|file| SIGNS.iter().any(|sign| file.text().contains(sign))) {
            return false;
        }
        let evaluated = crate::parallel::map_deep(&[host], |host| self.catalog(*host)).pop();
        match evaluated {
            Some(Ok(catalog)) => has_leaf(value, &|leaf| catalog.secret_inputs.has_leaf(leaf)),
            _ => has_leaf(value, &|leaf| leaf.as_str().is_some_and(is_distinctive)),
        }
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
