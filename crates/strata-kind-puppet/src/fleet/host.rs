//! One host of a fleet: its keys, its levels, and the reasons for a value.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Place};
use strata_hiera::{Explanation, LookupKey, Query};
use strata_site::Parameter;
use strata_site::fleet::asked::Asked as _;
use strata_site::model::records::SENSITIVE;
use strata_site::model::{HostId, Location, State};
use strata_site::secrets::content;
use strata_value::{Origin, Value};

use super::Fleet;
use crate::code::parameter_text::parameter_text;
use crate::hierarchy::variable_names;
use crate::question::FleetQuestion;

/// A level, resolved for one host.
pub struct HostLevel<'f> {
    /// The level as it is configured.
    pub level: &'f Level,
    /// Its data directory, with the tokens filled in.
    pub datadir: String,
    /// The paths that it searches, highest first. The files need not exist.
    pub paths: Vec<String>,
    /// Whether it has further paths, whose variables the host does not know.
    pub is_open: bool,
}

impl Fleet {
    /// Looks up a key for one host, and returns the result with its locations.
    ///
    /// `merge` is that of a [`Query`]. Only an invalid `merge` is an error.
    pub fn lookup(
        &self,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> Result<(State, Vec<Location>), Diagnostics> {
        self.any().lookup(host, key, merge)
    }

    /// Looks up a key that a token in the value of `outer` refers to.
    ///
    /// Returns `None` if `outer` is a secret, because its parts would give it away.
    pub fn lookup_within(&self, host: HostId, outer: &LookupKey, key: &LookupKey) -> Option<State> {
        if self.is_secret(outer) {
            return None;
        }
        Some(FleetQuestion::new(self, key, None).state(host))
    }

    /// Explains a host's value, with all secrets marked. Origins refer to the host's [tree](Self::tree).
    pub fn explain(&self, host: HostId, key: &LookupKey, query: &Query<'_>) -> Explanation {
        let facts = self.facts[host as usize].clone();
        let explanation = self.tree(host).host(facts).explain(key, query);
        let mut explanation = self.with_explanation_marked(key, explanation);
        // `difference` quotes the result of another dialect, which could show a secret even where this lookup fails.
        explanation.difference = None;
        explanation
    }

    /// Like [`Self::explain`], for a reader who may not see all facts.
    ///
    /// A level with a URI keeps only its template, because its variables may be credentials.
    pub fn explain_without_uris(
        &self,
        host: HostId,
        key: &LookupKey,
        query: &Query<'_>,
    ) -> Explanation {
        let mut explanation = self.explain(host, key, query);
        let levels = self.levels_of(host);
        let paths: BTreeSet<_> = levels.iter().flat_map(|level| &level.paths).collect();
        for level in &mut explanation.levels {
            level.place.take_if(|place| !paths.contains(&*place));
        }
        explanation
    }

    /// Marks the secrets that a lookup does not know, such as a `Sensitive` parameter.
    ///
    /// The lookup must use a tree that shares its [`Store`](strata_hiera::Store) with the fleet.
    pub(crate) fn with_explanation_marked(
        &self,
        key: &LookupKey,
        explanation: Explanation,
    ) -> Explanation {
        FleetQuestion::new(self, key, None).marked_explanation(explanation)
    }

    /// Resolves an origin in a host's tree. A data file has the same name by whichever link it was read.
    pub fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        let site = self.site_of(host);
        let mut location = Location::at(origin.address()?, site.sources())?;
        if let Some(file) = site.hierarchy.file_at_path(&location.file) {
            file.text.name().clone_into(&mut location.file);
        }
        Some(location)
    }

    /// Lists a host's levels in search order. A level whose paths cannot be resolved has none.
    pub fn levels_of(&self, host: HostId) -> Vec<HostLevel<'_>> {
        let (part, local) = self.place(host);
        let tree = &part.site.tree;
        let scope = &part.site.hosts[local];
        let mut levels = Vec::new();
        for level in part.levels() {
            let mut paths = Vec::new();
            let mut is_open = false;
            for place in tree.places(level, scope).unwrap_or_default() {
                match place {
                    Place::Path(path) => paths.push(path),
                    Place::Pattern(_) => is_open = true,
                    Place::Elsewhere => {}
                }
            }
            let datadir = tree.resolved_datadir(level, scope).unwrap_or_default();
            levels.push(HostLevel { level, datadir, paths, is_open });
        }
        levels
    }

    /// Lists the variables that choose files for some host, in the order of the levels.
    ///
    /// Those of URIs are left out, because they may be credentials.
    pub fn variables(&self) -> Vec<&str> {
        let levels = self.parts.iter().flat_map(super::Part::levels);
        let with_paths = levels.filter(|level| level.paths().next().is_some());
        let mut names: Vec<_> =
            with_paths.flat_map(|level| variable_names(level.tokens())).collect();
        let mut seen = BTreeSet::new();
        names.retain(|name| seen.insert(*name));
        names
    }

    /// Finds the class parameter of a root key in the Puppet code of a host.
    pub fn parameter(&self, host: HostId, key: &str) -> Option<Parameter> {
        let site = self.site_of(host);
        let parameter = site.code.parameter(key)?;
        let is_secret = self.is_secret(&LookupKey::root_only(key));
        let default = parameter.default.as_ref().map(|default| {
            if is_secret {
                SENSITIVE
            } else {
                site.code_index().shown_member(key, "", &default.text)
            }
        });
        let (class, name) = key.rsplit_once("::")?;
        let (file, range) = site.sources().resolve(site.code.class(class)?.span)?;
        let description = parameter_text(&file.text()[..range.start], name);
        Some(Parameter {
            description: description.filter(|text| !content::is_secret(text)),
            default: default.map(str::to_owned),
            ty: parameter.ty.as_ref().map(|ty| ty.text.clone()),
            location: Location::at(parameter.span.start, site.sources())?,
        })
    }
}
