//! A Hiera tree as [any fleet](AnyFleet).

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::index::{Level, Section};
use strata_hiera::{Explanation, Facts, LookupKey, Query, Scope as _, Terms};
use strata_lookup::Dialect;
use strata_site::fleet::asked::{Asked, Merging};
use strata_site::fleet::variable::Variable;
use strata_site::model::{About, Error, HostId, Location, State};
use strata_site::secrets::PublishingFilter;
use strata_site::test::catalog::TestedCatalogs;
use strata_site::{
    AnyFile, AnyFleet, Call, Caveats, DEFAULT_ENVIRONMENT, LevelName, LevelOfHost, Parameter,
    Place, Row,
};
use strata_value::{Key, Origin, Value};

use super::{File, Fleet, HostLevel};
use crate::missing_modules_warning;
use crate::question::{FleetQuestion, Merge};
use crate::secrets::published::add_fleet;
use crate::test::TestedHost;

impl Fleet {
    /// Describes a Hiera tree.
    pub const ABOUT: &About = &About {
        name: "hiera",
        title: "the Hiera tree",
        default_environment: Some(DEFAULT_ENVIRONMENT),
        has_classes: true,
        flavor: Flavor::Psych,
        terms: Terms::Hiera,
        contents: Some("classes and resources"),
        resource_syntax: Some(crate::test::RESOURCE_SYNTAX),
        retired_key: "profile::legacy",
        test_examples: "\
#   where: facts.role == \"web\"            the hosts; by default, all
#   expect: {profile::web::port: 443}     exact values
#   absent: [profile::web::legacy]        keys that must not be set
#   assert:                               Expr conditions
#     - len(lookup(\"ntp::servers\")) >= 2
",
        ..About::WITH_FACTS
    };

    pub(crate) fn any(&self) -> &dyn AnyFleet {
        self
    }
}

impl AnyFleet for Fleet {
    fn about(&self) -> &'static About {
        Self::ABOUT
    }

    fn hosts(&self) -> &[Facts] {
        self.hosts()
    }

    fn sources(&self, host: HostId) -> &SourceMap {
        self.tree(host).sources()
    }

    fn keys(&self) -> BTreeSet<&str> {
        self.keys()
    }

    fn keys_of(&self, host: HostId) -> Vec<&LookupKey> {
        let (part, local) = self.place(host);
        part.site.keys_of(local)
    }

    fn is_secret(&self, key: &LookupKey) -> bool {
        self.is_secret(key)
    }

    fn ask<'f>(
        &'f self,
        key: &LookupKey,
        merging: Merging<'f>,
    ) -> Result<Box<dyn Asked + 'f>, Diagnostics> {
        Ok(Box::new(match merging {
            Merging::OfData => FleetQuestion::new(self, key, None),
            Merging::OfCode => FleetQuestion::as_code_asks(self, key),
            Merging::Given(merge) => FleetQuestion::new(self, key, Some(&Merge::new(merge)?)),
        }))
    }

    fn explain(&self, host: HostId, key: &LookupKey, query: &Query<'_>) -> Explanation {
        self.explain(host, key, query)
    }

    fn written(
        &self,
        host: HostId,
        key: &str,
        origin: Origin,
    ) -> Option<(Location, Option<Value>)> {
        let mut location = self.locate(host, origin)?;
        let Some(file) = self.file(&location.file) else { return Some((location, None)) };
        // Prefer the line of the key, because the value may start below it, or at an anchor elsewhere.
        if let Some((_, line)) = file.keys().find(|(name, _)| *name == key) {
            location.line = line;
        }
        Some((location, file.written(key)))
    }

    fn failure(&self, host: HostId) -> Option<Arc<Error>> {
        let (part, local) = self.place(host);
        let mut own = part.site.hierarchy.failures.iter().filter(|failure| failure.has(local));
        // Only a failure that breaks all lookups counts. A module, or a `default_hierarchy`, is searched only for some keys.
        let failure =
            own.find(|failure| !failure.layer.is_module() && failure.section == Section::Main)?;
        match State::failed(&failure.errors, part.site.sources()) {
            State::Failed(error) => Some(error),
            _ => None,
        }
    }

    fn levels(&self, host: HostId) -> Vec<LevelOfHost<'_>> {
        let place = |name: String| {
            let file = self.file(&name);
            let keys = file.as_ref().map_or(0, File::key_count);
            Place { name, file: file.map(|file| file.path().to_owned()), keys }
        };
        let mut levels = Vec::new();
        for HostLevel { level, paths, is_open, .. } in self.levels_of(host) {
            let places = paths.into_iter().map(place).collect();
            levels.push(LevelOfHost { level: name_of(level), places, is_open });
        }
        levels
    }

    fn variables(&self) -> Vec<&str> {
        self.variables()
    }

    fn variable(&self, host: HostId, name: &str) -> Option<Value> {
        self.scope_of(host).lookup(name)
    }

    fn files(&self) -> BTreeSet<&str> {
        let files = self.sites().flat_map(|site| &site.hierarchy.files);
        files.map(|file| file.text.name()).collect()
    }

    fn file(&self, path: &str) -> Option<Box<dyn AnyFile + '_>> {
        Some(Box::new(self.file(path)?))
    }

    fn definitions(&self, key: &str) -> Vec<Location> {
        let mut all = BTreeSet::new();
        for site in self.sites() {
            all.extend(site.definitions(&site.key(Key::new(key))).map(crate::keys::location_of));
        }
        all.into_iter().collect()
    }

    fn contents(&self) -> Option<&'static str> {
        if self.has_catalogs() { Self::ABOUT.contents } else { None }
    }

    fn tested_catalogs(&self) -> TestedCatalogs<'_> {
        self.prepare_catalogs();
        Box::new(|host| {
            Ok(Box::new(TestedHost { fleet: self, host, catalog: self.catalog(host)? }))
        })
    }

    fn add_secrets(&self, filter: &mut PublishingFilter) {
        add_fleet(filter, self);
    }

    fn variables_of(&self, host: HostId) -> Vec<Variable> {
        self.variables_of(host)
    }

    fn parameter(&self, host: HostId, key: &str) -> Option<Parameter> {
        self.parameter(host, key)
    }

    fn merging_call(&self, key: &LookupKey) -> Option<Call> {
        self.merging_call(key)
    }

    fn has_samples(&self) -> bool {
        self.has_samples()
    }

    fn dialect(&self) -> Dialect {
        self.tree(0).dialect()
    }

    /// For samples, the names come from their typical hosts.
    fn fact_names(&self, path: &[&str]) -> BTreeSet<&'static str> {
        strata_site::model::select::fact_names(self.typical().unwrap_or(self).hosts(), path)
    }

    fn host_environment(&self, host: HostId) -> Option<&str> {
        let own = self.hosts()[host as usize].environment.as_deref();
        self.tree(host).environment().or(own).or(Some(DEFAULT_ENVIRONMENT))
    }

    fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        self.locate(host, origin)
    }

    fn caveats(&self, keys: &[LookupKey]) -> Caveats<'_> {
        let mut missing_modules = None;
        if !keys.is_empty() {
            missing_modules = missing_modules_warning(&self.missing_modules(keys));
        }
        let files = self.sites().flat_map(|site| site.hierarchy.files_in_use());
        let without_keys = files.filter(|file| !file.layer.is_module() && file.has_no_keys());
        Caveats {
            missing_modules,
            files_without_keys: without_keys.map(|file| file.text.name()).collect(),
            level_flags: self.unknown_level_flags(),
            is_of_module: self.is_of_module(),
        }
    }

    fn unread_levels(
        &self,
        hosts: &[HostId],
        key: Option<&LookupKey>,
        query: &Query<'_>,
    ) -> Diagnostics {
        self.absent_datadirs(hosts, key, query)
    }

    fn notes_on_rows(&self, key: &LookupKey, rows: &[Row], has_own_merge: bool) -> Vec<Diagnostic> {
        let mut notes = Vec::from_iter(missing_modules_warning(&self.missing_modules([key])));
        if !has_own_merge {
            notes.extend(self.note_of_merge(key, rows));
        }
        notes
    }
}

pub(super) fn name_of(level: &Level) -> LevelName<'_> {
    LevelName {
        name: level.name(),
        layer: level.layer(),
        function: level.function().0,
        is_known: level.reader().is_some(),
    }
}
