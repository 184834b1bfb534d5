//! The calls in Puppet code that read a key, and the merges that they ask for.

use strata_diagnostics::SourceMap;
use strata_hiera::{LookupKey, Tree};
use strata_puppet::{Lookup, Merge};
use strata_site::Call;
use strata_site::model::{HostId, Location};

use super::Fleet;
use crate::code::{Code, LazyCode, Precision};

impl Fleet {
    /// Lists the calls in a host's code that read a key, or that compute a key which may be this one.
    pub fn calls(&self, host: HostId, key: &LookupKey) -> Vec<Call> {
        let site = self.site_of(host);
        let root = key.root().to_string();
        let calls =
            site.code.calls.of(&root).filter(|(_, precision)| *precision != Precision::Nothing);
        calls.filter_map(|(call, _)| call_of(call, site.sources())).collect()
    }

    /// Finds the call whose merge holds for a key, in the first environment that has such a call.
    pub fn merging_call(&self, key: &LookupKey) -> Option<Call> {
        self.sites().find_map(|site| merging_call_in(&site.code, key, site.sources()))
    }
}

/// Like [`Fleet::merging_call`], but parses only the files that have the part of the key after its last `::`.
pub(super) fn merging_call(tree: &Tree, key: &LookupKey) -> Option<Call> {
    let root = key.root().to_string();
    let word = root.rsplit("::").next()?.to_ascii_lowercase();
    let code = Code::read(&LazyCode::of(tree), |text| text.to_ascii_lowercase().contains(&word));
    merging_call_in(&code, key, tree.sources())
}

fn call_of(call: &Lookup, sources: &SourceMap) -> Option<Call> {
    Some(Call {
        function: call.function.clone(),
        merge: if let Merge::Literal(merge) = &call.merge { Some(merge.clone()) } else { None },
        is_exact: matches!(call.key.parts(), [strata_puppet::Part::Literal(_)]),
        location: Location::at(call.span.start, sources)?,
    })
}

fn merging_call_in(code: &Code, key: &LookupKey, sources: &SourceMap) -> Option<Call> {
    call_of(code.merge_of(key.root())?.0, sources)
}
