//! One host of a fleet: its keys, its levels, and the reasons for a value.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Place, Section};
use strata_hiera::{Explanation, LookupKey, Query, Scope as _};
use strata_value::{Origin, Value};

use super::{Error, Fleet, Location, State};
use crate::HostId;
use crate::question::{FleetQuestion, Merge};

/// A level, resolved for one host.
#[non_exhaustive]
pub struct HostLevel<'f> {
    /// The level as it is configured.
    pub level: &'f Level,
    /// The paths that it searches, highest first. The files need not exist.
    pub paths: Vec<String>,
}

/// The class parameter that a key is for.
#[derive(Debug)]
#[non_exhaustive]
pub struct Parameter {
    /// The declared type, as written.
    pub ty: Option<String>,
    /// Where the parameter is declared.
    pub location: Location,
}

impl Fleet {
    /// Lists the root keys in the files that a host reads, in alphabetical order.
    pub fn keys_of(&self, host: HostId) -> Vec<&LookupKey> {
        let (part, local) = self.place(host);
        part.site.keys_of(local)
    }

    /// Looks up a key for one host, and returns the result with its locations.
    ///
    /// `merge` is that of a [`Query`]. Only an invalid `merge` is an error.
    pub fn lookup(
        &self,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> Result<(State, Vec<Location>), Diagnostics> {
        let merge = merge.map(Merge::new).transpose()?;
        let question = FleetQuestion::new(self, key, merge.as_ref());
        let state = question.state(host);
        let locations = question.locations(host, &state);
        Ok((state, locations))
    }

    /// Returns the error of a broken file, if it makes all of a host's lookups fail.
    pub fn failure(&self, host: HostId) -> Option<Arc<Error>> {
        let (part, local) = self.place(host);
        let mut own = part.site.hierarchy.failures.iter().filter(|it| it.has(local));
        let failure = own.find(|it| !it.layer.is_module() && it.section == Section::Main)?;
        match State::failed(&failure.errors, part.site.sources()) {
            State::Failed(error) => Some(error),
            _ => None,
        }
    }

    /// Explains a host's value, with all secrets marked. Origins refer to the host's [tree](Self::tree).
    pub fn explain(&self, host: HostId, key: &LookupKey, query: &Query<'_>) -> Explanation {
        let explanation =
            self.tree(host).host(self.facts[host as usize].clone()).explain(key, query);
        // The result of another dialect could show a secret even where this lookup fails.
        let mut explanation = self.with_explanation_marked(key, explanation);
        explanation.difference = None;
        explanation
    }

    /// Marks the secrets that a lookup does not know, such as a `Sensitive` parameter.
    ///
    /// The lookup must use a tree that shares its [`Store`](strata_hiera::Store) with the fleet.
    pub fn with_explanation_marked(
        &self,
        key: &LookupKey,
        explanation: Explanation,
    ) -> Explanation {
        FleetQuestion::new(self, key, None).marked_explanation(explanation)
    }

    /// Resolves an origin in a host's tree. A data file has the same name by whichever link it was read.
    pub fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        let site = &self.place(host).0.site;
        let mut location = Location::at(origin.address()?, site.sources())?;
        if let Some(file) = site.hierarchy.by_path.get(&location.file) {
            site.hierarchy.files[*file].text.name().clone_into(&mut location.file);
        }
        Some(location)
    }

    /// Lists a host's levels in search order. A level whose paths cannot be resolved has none.
    pub fn levels_of(&self, host: HostId) -> Vec<HostLevel<'_>> {
        let (part, local) = self.place(host);
        let resolved = |level| {
            let places = part.site.tree.places(level, &part.site.hosts[local]).unwrap_or_default();
            let path = |place| if let Place::Path(path) = place { Some(path) } else { None };
            HostLevel { level, paths: places.into_iter().filter_map(path).collect() }
        };
        part.levels().map(resolved).collect()
    }

    /// Lists the variables that choose files for some host, in the order of the levels.
    ///
    /// Those of URIs are left out, because they may be credentials.
    pub fn variables(&self) -> Vec<&str> {
        let levels = self.parts.iter().flat_map(super::Part::levels);
        let levels = levels.filter(|level| level.paths().next().is_some());
        let names = levels.flat_map(|level| &level.tokens().variables);
        let mut seen = BTreeSet::new();
        names.map(|used| used.name.as_str()).filter(|name| seen.insert(*name)).collect()
    }

    /// Returns the value of a variable, such as `facts.os.family`, for a host.
    pub fn variable(&self, host: HostId, name: &str) -> Option<Value> {
        let (part, local) = self.place(host);
        part.site.hosts[local].lookup(name)
    }

    /// Finds the class parameter of a root key in the Puppet code of a host.
    pub fn parameter(&self, host: HostId, key: &str) -> Option<Parameter> {
        let part = self.place(host).0;
        let parameter = part.site.code.parameter(key)?;
        Some(Parameter {
            ty: parameter.ty.as_ref().map(|ty| ty.text.clone()),
            location: Location::at(parameter.span.start, part.site.sources())?,
        })
    }
}
