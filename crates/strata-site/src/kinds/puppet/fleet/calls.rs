//! The calls in Puppet code that read a key, and the merges that they ask for.

use strata_diagnostics::SourceMap;
use strata_hiera::{LookupKey, Tree};
use strata_puppet::{Lookup, Merge};
use strata_value::Value;

use super::Fleet;
use crate::kinds::puppet::code::{Code, LazyCode, Precision};
use crate::model::{HostId, Location};

/// A call such as `lookup('users', Hash, 'deep')`.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Call {
    /// Such as `lookup` or `hiera_include`.
    pub function: String,
    /// The merge that it spells out, as for a [`Query`](strata_hiera::Query).
    pub merge: Option<Value>,
    /// Whether it spells out the whole key. Otherwise it only may read it.
    pub is_exact: bool,
    /// Where it is written.
    pub location: Location,
}

impl Fleet {
    /// Lists the calls in a host's code that read a key, or that compute a key which may be this one.
    pub fn calls(&self, host: HostId, key: &LookupKey) -> Vec<Call> {
        let site = &self.place(host).0.site;
        let root = key.root().to_string();
        let calls =
            site.code.calls.of(&root).filter(|(_, precision)| *precision != Precision::Nothing);
        calls.filter_map(|(call, _)| Call::new(call, site.sources())).collect()
    }

    /// Finds the call whose merge holds for a key. With several environments, that of the first one has it.
    pub fn merging_call(&self, key: &LookupKey) -> Option<Call> {
        self.parts.iter().find_map(|part| Call::merging(&part.site.code, key, part.site.sources()))
    }
}

/// Like [`Fleet::merging_call`], but parses only the files that have the last segment of the key.
pub fn merging_call(tree: &Tree, key: &LookupKey) -> Option<Call> {
    let root = key.root().to_string();
    let word = root.rsplit("::").next()?.to_ascii_lowercase();
    let code = Code::read(&LazyCode::of(tree), |text| text.to_ascii_lowercase().contains(&word));
    Call::merging(&code, key, tree.sources())
}

impl Call {
    fn new(call: &Lookup, sources: &SourceMap) -> Option<Self> {
        Some(Self {
            function: call.function.clone(),
            merge: if let Merge::Literal(merge) = &call.merge { Some(merge.clone()) } else { None },
            is_exact: matches!(call.key.parts(), [strata_puppet::Part::Literal(_)]),

            location: Location::at(call.span.start, sources)?,
        })
    }

    fn merging(code: &Code, key: &LookupKey, sources: &SourceMap) -> Option<Self> {
        Self::new(code.merge_of(key.root())?.0, sources)
    }

    /// The name of the strategy that it asks for.
    pub fn strategy(&self) -> Option<&str> {
        let merge = self.merge.as_ref()?;
        merge.as_str().or_else(|| merge.as_map()?.get("strategy".into())?.as_str())
    }
}
