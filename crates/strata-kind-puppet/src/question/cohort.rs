//! Cohorts: the hosts that read the same files as far as one key is concerned.
//!
//! Hosts rarely agree on all their files, but a key is written in few of them. Most keys therefore
//! have one cohort or a handful, however many hosts there are.
//!
//! If `roles/web.yaml` and `common.yaml` set `port`, it has two cohorts. The *chain* of the web servers has
//! both values, and that of all other hosts has the second. A rule asks "what if?" by resolving another chain.

use std::cell::OnceCell;
use std::sync::Arc;

use strata_hiera::Scope;
use strata_hiera::index::{AnyHost, Found, Index, OptionsEntry, Resolution, Section, Unknown};
use strata_merge::Strategy;
use strata_site::model::HostId;
use strata_value::Key;

use crate::Site;
use crate::hierarchy::{LevelId, SourceId};
use crate::keys::{IndexedKey, Inputs, Link};

pub(crate) struct Cohort<'a> {
    site: &'a Site,
    key: &'a IndexedKey,
    inputs: &'a Inputs<'a>,
    pub hosts: Arc<[HostId]>,
    /// The values that the hosts read or may read, highest first.
    pub chain: Vec<Link>,
    groups: OnceCell<Vec<Vec<HostId>>>,
}

/// One host's part of the index.
pub(crate) struct View<'a> {
    site: &'a Site,
    host: HostId,
    /// A key, and the values that the host is assumed to read for it.
    assumed: Option<(Key, &'a [Link])>,
    open_files: OpenFiles,
}

/// Which [open](Site::is_open) files count as unknown data in a [`View`]. The other open files are left out.
#[derive(Clone, Copy)]
pub(super) enum OpenFiles {
    None,
    OfLevel(LevelId),
    All,
}

impl Site {
    /// Divides all hosts into a key's cohorts. No cohort is partly in one of the sets in `apart`.
    pub(crate) fn cohorts<'a>(
        &'a self,
        key: &'a IndexedKey,
        inputs: &'a Inputs<'a>,
        apart: impl IntoIterator<Item = &'a [HostId]>,
    ) -> Vec<Cohort<'a>> {
        let readers = inputs.sources.iter().map(|id| &*self.hierarchy.source(*id).hosts);
        let cohort = |hosts: Arc<[HostId]>| {
            let chain = self.view(hosts[0]).links(&key.values);
            Cohort { site: self, key, inputs, hosts, chain, groups: OnceCell::new() }
        };
        self.hosts.by_sets(readers.chain(apart)).into_iter().map(cohort).collect()
    }

    pub(crate) fn view(&self, host: HostId) -> View<'_> {
        self.view_with(host, OpenFiles::None)
    }

    pub(super) fn view_with(&self, host: HostId, open_files: OpenFiles) -> View<'_> {
        View { site: self, host, assumed: None, open_files }
    }

    /// Whether a source is *open*: its hosts are samples, and their known variables do not tell whether they read it.
    pub(crate) fn is_open(&self, source: SourceId) -> bool {
        self.hosts.are_samples && !self.hierarchy.source(source).slot.is_certain
    }

    /// Selects the links to a host's sources. It walks the shorter list and searches the longer.
    pub(super) fn links_of(&self, host: HostId, links: &[Link]) -> Vec<Link> {
        let sources = &self.hierarchy.sources_of[host as usize];
        if links.len() <= sources.len() {
            let is_read = |link: &Link| sources.binary_search(&link.source).is_ok();
            return links.iter().copied().filter(is_read).collect();
        }
        let mut selected = Vec::new();
        for &source in sources {
            let start = links.partition_point(|link| link.source < source);
            selected.extend(links[start..].iter().take_while(|link| link.source == source));
        }
        selected
    }
}

impl Cohort<'_> {
    /// Splits the hosts into groups that also agree on the key's variables, and so on its value.
    pub(crate) fn groups(&self) -> &[Vec<HostId>] {
        self.groups
            .get_or_init(|| self.site.hosts.by_variables(&self.hosts, &self.inputs.variables))
    }

    /// Whether facts can tell more than [`Self::resolve`] does without a host.
    pub(crate) fn depends_on_facts(&self) -> bool {
        !self.inputs.variables.is_empty() && self.site.hosts.have_facts()
    }

    /// Looks up the key as if exactly the values in `chain` were read.
    ///
    /// Without a host, variables stay unknown, and the result holds for the whole cohort.
    pub(crate) fn resolve(
        &self,
        chain: &[Link],
        merge: Option<&Strategy>,
        host: Option<HostId>,
    ) -> Resolution {
        let view = self.view(host.unwrap_or(self.hosts[0]), Some(chain));
        let scope: &dyn Scope = match host {
            Some(host) => &self.site.hosts[host],
            None => &AnyHost,
        };
        self.site.tree.resolve(&self.key.name, merge, scope, &view)
    }

    /// Returns the strategy from `lookup_options`, unless it is unknown or invalid. `assumed` replaces the hosts' own chain.
    pub(crate) fn strategy(&self, assumed: Option<&[Link]>) -> Option<Strategy> {
        let view = self.view(self.hosts[0], assumed);
        OptionsEntry::strategy(view.options(self.key.name.root(), Section::Main).ok()?).ok()
    }

    pub(crate) fn view<'v>(&'v self, host: HostId, assumed: Option<&'v [Link]>) -> View<'v> {
        View { assumed: assumed.map(|chain| (self.key.name.root(), chain)), ..self.site.view(host) }
    }
}

impl View<'_> {
    /// Selects the links that count for the host.
    fn links(&self, links: &[Link]) -> Vec<Link> {
        let site = self.site;
        let mut links = site.links_of(self.host, links);
        links.retain(|link| match self.open_files {
            _ if !site.is_open(link.source) => true,
            OpenFiles::None => false,
            OpenFiles::OfLevel(level) => site.hierarchy.source(link.source).level == level,
            OpenFiles::All => true,
        });
        links
    }

    /// Whether the host reads a link's source for sure, or is assumed to.
    fn reads(&self, link: Link) -> bool {
        if self.site.is_certain(link) {
            return true;
        }
        let Some((_, chain)) = self.assumed else { return false };
        chain.iter().any(|assumed| assumed.source == link.source)
    }

    fn is_in(&self, link: Link, section: Section) -> bool {
        self.site.hierarchy.level_of(link.source).section() == section
    }
}

impl Index for View<'_> {
    fn entries(&self, key: Key, section: Section) -> Vec<Found<'_>> {
        let site = self.site;
        let chain = match self.assumed {
            Some((assumed, chain)) if assumed == key => chain,
            _ => &self.links(&site.key(key).values),
        };
        let mut found = Vec::new();
        for &link in chain.iter().filter(|link| self.is_in(**link, section)) {
            let entry = match site.definition(link) {
                Some(written) if self.reads(link) => Ok(written.entry),
                _ => Err(Unknown),
            };
            let level = site.hierarchy.level_of(link.source);
            let is_only_location = site.hierarchy.source(link.source).slot.is_only;
            found.push(Found { level, is_only_location, entry });
        }
        found
    }

    fn options(&self, key: Key, section: Section) -> Result<Option<&OptionsEntry>, Unknown> {
        let mut links = self.links(&self.site.key(key).options);
        links.retain(|link| self.is_in(*link, section));
        if !links.iter().all(|link| self.reads(*link)) {
            return Err(Unknown);
        }
        let entry = |link: &Link| self.site.options_entry(*link).ok_or(Unknown);
        let by_file = links.chunk_by(|a, b| a.source == b.source);
        let files: Result<Vec<_>, _> =
            by_file.map(|file| file.iter().map(entry).collect()).collect();
        OptionsEntry::choose(&files?)
    }
}
