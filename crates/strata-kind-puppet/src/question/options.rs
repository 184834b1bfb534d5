//! Resolves the tokens in `lookup_options`, once for all hosts that agree on their variables.
//!
//! As written, such an entry may match any key:
//!
//! ```yaml
//! lookup_options:
//!   "^%{facts.role}::": {merge: deep}
//! ```
//!
//! With two roles it has two *expansions*, `^web::` and `^db::`, each with its hosts. The key `web::port`
//! then tells the web servers from the other hosts, and `ntp::servers` tells no hosts apart. Both are
//! looked up in the index, with the host's expansion instead of the entry.
//!
//! An expansion stays unresolved if a token fails or looks up a key. It may still match any key, and
//! its hosts do their own lookups.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::{HashMap, HashSet};
use strata_hiera::index::{Found, Index, OptionsEntry, Reader, Section, Unknown};
use strata_hiera::{Host, Layer, LookupKey, UnknownLevel};
use strata_site::model::{HostId, parallel};
use strata_value::{Key, Value};

use crate::Site;
use crate::data_file::DataFile;
use crate::hierarchy::{Failure, Source, variable_names};
use crate::keys::{IndexedKey, Link};

/// The expansions of each entry that has tokens. Only a site that is taken as complete has them.
pub(crate) struct ComputedOptions(BTreeMap<Link, Expansions>);

#[derive(Default)]
struct Expansions {
    all: Vec<Expansion>,
    /// For each host that reads the entry, its position in `all`.
    positions: HashMap<HostId, usize>,
}

/// An entry as some hosts see it.
struct Expansion {
    hosts: Vec<HostId>,
    /// `None` if only the hosts' own lookups can resolve the tokens.
    resolved: Option<OptionsEntry>,
}

/// One host's part of the index, in which the host's expansions replace the entries with tokens.
pub(super) struct ExpandedIndex<'a> {
    pub site: &'a Site,
    pub host: HostId,
    pub written: &'a dyn Index,
    pub has_placeholders: bool,
}

impl ComputedOptions {
    pub(super) fn of(site: &Site) -> &Self {
        site.computed_options.get_or_init(|| Self::new(site))
    }

    fn new(site: &Site) -> Self {
        let mut by_link = BTreeMap::new();
        for (id, source) in (0..).zip(site.hierarchy.sources.iter()) {
            let Some(file_id) = source.file else { continue };
            let file = &site.hierarchy.files[file_id];
            for (at, entry) in file.options.iter().enumerate() {
                if entry.is_computed() {
                    let link = Link { source: id, entry: Some((file_id, at)) };
                    by_link.insert(link, Expansions::new(site, &source.hosts, file, entry));
                }
            }
        }
        Self(by_link)
    }

    /// Lists the hosts of each expansion that matches a key, or may do so.
    pub(super) fn hosts_matching(&self, key: &IndexedKey) -> Vec<&[HostId]> {
        let name = key.name.root().as_str().unwrap_or_default();
        let mut sets = Vec::new();
        for expansions in key.options.iter().filter_map(|link| self.0.get(link)) {
            for expansion in &expansions.all {
                if expansion.resolved.as_ref().is_none_or(|entry| entry.matches(name)) {
                    sets.push(&expansion.hosts[..]);
                }
            }
        }
        sets
    }

    fn resolved_for(&self, link: Link, host: HostId) -> Option<&OptionsEntry> {
        let expansions = self.0.get(&link)?;
        let position = *expansions.positions.get(&host)?;
        expansions.all[position].resolved.as_ref()
    }
}

impl Expansions {
    fn new(site: &Site, readers: &[HostId], file: &DataFile, entry: &OptionsEntry) -> Self {
        let tokens = site.tree.tokens_in_options(entry);
        let variables = variable_names(&tokens).collect();
        let mut expansions = Self::default();
        for hosts in site.hosts.by_variables(readers, &variables) {
            // On a level of eyaml, a lookup also decrypts the entry, so leave it to the hosts' own lookups.
            let resolved = if file.reader == Some(Reader::Eyaml) {
                None
            } else {
                site.tree.resolved_options(entry, &file.layer, &site.hosts[hosts[0]])
            };
            let position = expansions.all.len();
            expansions.positions.extend(hosts.iter().map(|host| (*host, position)));
            expansions.all.push(Expansion { hosts, resolved });
        }
        expansions
    }
}

impl ExpandedIndex<'_> {
    /// Lists the entries of one file that match a key for the host.
    fn matching(&self, name: &str, links: &[Link]) -> Result<Vec<&OptionsEntry>, Unknown> {
        let site = self.site;
        let mut entries = Vec::new();
        let mut names = HashSet::new();
        for link in links {
            if !site.is_certain(*link) {
                return Err(Unknown);
            }
            let mut entry = site.options_entry(*link).ok_or(Unknown)?;
            if entry.is_computed() {
                entry = ComputedOptions::of(site).resolved_for(*link, self.host).ok_or(Unknown)?;
                if !entry.matches(name) {
                    continue;
                }
            }
            // Two entries have expanded to one name. The host's own lookup knows which one stays.
            if !names.insert(entry.written().key) {
                return Err(Unknown);
            }
            entries.push(entry);
        }
        Ok(entries)
    }
}

impl Index for ExpandedIndex<'_> {
    fn placeholder(&self, key: &str) -> Option<Value> {
        let is_wanted = self.has_placeholders && self.site.may_lack_keys();
        is_wanted.then(|| super::private::placeholder(key))
    }

    fn entries(&self, key: Key, section: Section) -> Vec<Found<'_>> {
        self.written.entries(key, section)
    }

    fn options(&self, key: Key, section: Section) -> Result<Option<&OptionsEntry>, Unknown> {
        // Without tokens, the entries as written decide.
        if let Ok(entry) = self.written.options(key, section) {
            return Ok(entry);
        }
        let site = self.site;
        let name = key.as_str().ok_or(Unknown)?;
        let mut links = site.key(key).options.clone();
        links.retain(|link| {
            site.hierarchy.level_of(link.source).section() == section
                && super::reads(site, self.host, *link)
                && !site.is_open(link.source)
        });
        let by_file = links.chunk_by(|a, b| a.source == b.source);
        let files: Result<Vec<_>, _> = by_file.map(|links| self.matching(name, links)).collect();
        OptionsEntry::choose(&files?)
    }
}

/// Finds the hosts for which a token in `lookup_options` fails. That fails all lookups in the layer.
pub(crate) fn failures_of_options(site: &Site) -> Vec<Failure> {
    let hierarchy = &site.hierarchy;
    let mut computed: Vec<&Source> = Vec::new();
    // Hosts that agree on these variables and sets resolve all tokens in the same way.
    let mut variables = BTreeSet::new();
    let mut sets: Vec<&[HostId]> =
        hierarchy.failures.iter().map(|failure| &*failure.hosts).collect();
    for source in hierarchy.sources.iter() {
        let Some(file) = source.file.map(|id| &hierarchy.files[id]) else { continue };
        if !file.options.iter().any(OptionsEntry::is_computed) {
            continue;
        }
        computed.push(source);
        sets.push(&source.hosts);
        let Some(tokens) = file.option_tokens() else { continue };
        variables.extend(variable_names(tokens));
        for used in &tokens.keys {
            let inputs = site.inputs(&site.key(used.name.root()));
            variables.extend(inputs.variables);
            sets.extend(inputs.sources.iter().map(|id| &*hierarchy.source(*id).hosts));
        }
    }

    // One check for each such group of hosts, and each layer in which it reads options with tokens.
    let mut checks = Vec::new();
    for cohort in site.hosts.by_sets(sets.into_iter()) {
        let read = computed.iter().filter(|source| source.hosts.binary_search(&cohort[0]).is_ok());
        let mut layers: Vec<_> =
            read.map(|source| hierarchy.levels[source.level].layer()).collect();
        layers.dedup();
        for layer in layers {
            for hosts in site.hosts.by_variables(&cohort, &variables) {
                checks.push((layer, hosts));
            }
        }
    }
    let failures = parallel::map_cheap(&checks, |(layer, hosts)| failure_in(site, layer, hosts));
    failures.into_iter().flatten().collect()
}

/// Resolves the options of a layer for the first of some hosts, which stands for all of them.
fn failure_in(site: &Site, layer: &Layer, hosts: &[HostId]) -> Option<Failure> {
    let module = if let Layer::Module(name) = layer { name } else { "" };
    let key_in_layer = LookupKey::root_only(&format!("{module}::"));
    let host = Host::new(&site.tree, &site.hosts[hosts[0]], site.tree.dialect());
    let errors = host.lookup_options(&key_in_layer).err()?.into_diagnostics();
    // A level that Strata cannot run makes values unknown, but breaks nothing.
    if errors.iter().any(|error| error.code == UnknownLevel::CODE) {
        return None;
    }
    Some(Failure { layer: layer.clone(), section: Section::Main, hosts: hosts.into(), errors })
}
