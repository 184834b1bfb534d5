//! [`Site`]: the index of one Hiera tree, from which lint, diffs and catalogs get their answers.
//!
//! This file builds a site, and its next version after an edit. Other modules add the methods for their topics.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock};

use hashbrown::HashSet;
use strata_diagnostics::SourceMap;
use strata_files::Files;
use strata_hiera::index::Outcome;
use strata_hiera::{Facts, LookupKey, Store, Tree};
use strata_value::Key;

use super::Builder;
use super::catalog::{Data, HostCatalog};
use super::code::{LazyCode, Unseen};
use super::hierarchy::{Hierarchy, LevelId, Reach};
use super::hosts::{Assume, Hosts};
use super::keys::Keys;
use super::question::{self, ComputedOptions, Question};
use super::secrets::Verdicts;
use strata_site::model::HostId;

/// A tree, its Puppet code and its hosts, read and indexed. It can be shared between threads.
///
/// Sites and fleets are immutable. After a change, the next one is built from the old one, and shares what it can.
pub struct Site {
    pub(crate) tree: Tree,
    pub(crate) code: LazyCode,
    pub(crate) hosts: Arc<Hosts>,
    /// Whether the hosts are the typical hosts of [samples](crate::samples), for which unknown data counts as absent.
    pub(crate) is_typical: bool,
    pub(crate) hierarchy: Hierarchy,
    pub(crate) keys: Keys,
    pub(crate) verdicts: Verdicts,
    /// The tree as catalogs read it.
    pub(crate) data: OnceLock<Data>,
    /// The catalog of the only host, if [`Builder::fleet_for_catalog`] has made it already.
    pub(crate) compiled: Mutex<Option<HostCatalog>>,
    // These cache the results of methods in other modules.
    pub(crate) keys_of_variables: OnceLock<HashSet<Key>>,
    pub(crate) computed_options: OnceLock<ComputedOptions>,
    pub(crate) missing_modules: OnceLock<BTreeSet<String>>,
    pub(crate) unseen_in_data: OnceLock<Unseen>,
    pub(crate) absent_places: OnceLock<Vec<(LevelId, usize)>>,
}

/// The result of a lookup for some hosts.
#[derive(Debug)]
pub struct Answer {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// Their result. Values carry their origins, and the marks of a plain lookup. Encrypted strings stay encrypted.
    pub outcome: Outcome,
}

impl Site {
    /// Reads all data and code. Errors in them become findings of [`Self::lint`] and failed answers.
    ///
    /// A site without facts has one host, whose variables are all unknown.
    pub fn new(tree: Tree, facts: &[Facts]) -> Self {
        Builder::default().site(tree, facts)
    }

    /// Resolves the levels for all hosts, and reads the files within `reach`. `modules` names the modules to read, or is `None` for all.
    pub(crate) fn index(
        tree: Tree,
        facts: &[&Facts],
        code: LazyCode,
        assume: Assume,
        reach: Reach,
        modules: Option<&BTreeSet<String>>,
    ) -> Self {
        let tree = code.attach_to(tree);
        let hosts = Hosts::new(&tree, facts, &code, assume);
        let hierarchy = Hierarchy::new(&tree, &hosts, reach, modules);
        let keys = Keys::new(&hierarchy);
        Self::of_index(tree, code, Arc::new(hosts), hierarchy, keys)
    }

    /// Lists the paths by which the site reads the data file with this [identity](strata_files::Files::identity).
    pub fn paths_of(&self, identity: &str) -> Vec<&str> {
        self.hierarchy.paths_of(identity)
    }

    /// Returns the site after the content of some data files has changed, and nothing else.
    ///
    /// It keeps the table of hosts and files. `paths` come from [`Self::paths_of`], and `store` is the
    /// old one [without](Store::without) them.
    #[must_use]
    pub fn with_files_read_again(
        &self,
        paths: &[String],
        files: &Arc<dyn Files>,
        store: &Arc<Store>,
    ) -> Self {
        let tree = self.code.attach_to(self.tree.reopened(Arc::clone(files), Arc::clone(store)));
        let hierarchy = self.hierarchy.with_files_read_again(&tree, paths);
        let keys = self.keys.after_edit(&self.hierarchy, &hierarchy);
        Self::of_index(tree, self.code.clone(), Arc::clone(&self.hosts), hierarchy, keys)
    }

    /// Returns the site with the code of a builder from [`Builder::after_edit`], unless its hosts may read other files now.
    ///
    /// `facts` are those that the site was made with.
    pub(crate) fn with_code_of(
        &self,
        builder: &Builder,
        facts: &[&Facts],
        store: &Arc<Store>,
    ) -> Option<Self> {
        let code = builder.code_of(&self.tree);
        let variables = self.hierarchy.level_variables().map(|used| used.name.as_str());
        if !code.keeps_hierarchy_of(&self.code, variables) {
            return None;
        }
        let tree =
            code.attach_to(self.tree.reopened(code.tree().shared_files(), Arc::clone(store)));
        let hosts = Arc::new(Hosts::new(&tree, facts, &code, self.hosts.assume));
        let hierarchy = self.hierarchy.with_files_read_again(&tree, &[]);
        let keys = self.keys.after_edit(&self.hierarchy, &hierarchy);
        Some(Self::of_index(tree, code, hosts, hierarchy, keys))
    }

    /// Returns the site for other hosts. For each of `facts`, `old_ids` has its id in this site if it is unchanged.
    pub(crate) fn with_hosts(
        &self,
        facts: &[&Facts],
        old_ids: &[Option<HostId>],
        files: &Arc<dyn Files>,
        store: &Arc<Store>,
    ) -> Option<Self> {
        let tree = self.code.attach_to(self.tree.reopened(Arc::clone(files), Arc::clone(store)));
        let hosts_of = |facts: &[&Facts]| Hosts::new(&tree, facts, &self.code, self.hosts.assume);
        let mut changed = Vec::new();
        for (host, old_id) in facts.iter().zip(old_ids) {
            if old_id.is_none() {
                changed.push(*host);
            }
        }
        // An empty list would give one host whose variables are unknown.
        let changed = if changed.is_empty() { None } else { Some(hosts_of(&changed)) };
        let hierarchy = self.hierarchy.with_hosts(&tree, old_ids, changed.as_ref())?;
        let hosts = Arc::new(hosts_of(facts));
        let keys = Keys::new(&hierarchy);
        Some(Self::of_index(tree, self.code.clone(), hosts, hierarchy, keys))
    }

    fn of_index(
        tree: Tree,
        code: LazyCode,
        hosts: Arc<Hosts>,
        hierarchy: Hierarchy,
        keys: Keys,
    ) -> Self {
        let verdicts = Verdicts::new(&keys);
        let mut site = Self {
            tree,
            code,
            hosts,
            is_typical: false,
            hierarchy,
            keys,
            verdicts,
            data: OnceLock::new(),
            compiled: Mutex::default(),
            keys_of_variables: OnceLock::new(),
            computed_options: OnceLock::new(),
            missing_modules: OnceLock::new(),
            unseen_in_data: OnceLock::new(),
            absent_places: OnceLock::new(),
        };
        // Invalid `lookup_options` fail every lookup of a host. Only fleets record that here, because `lint` has its own rule for it.
        if site.hosts.assume == Assume::Complete {
            site.hierarchy.failures.extend(question::failures_of_options(&site));
        }
        site
    }

    /// The files that were read, for rendering diagnostics and resolving origins.
    pub fn sources(&self) -> &Arc<SourceMap> {
        self.tree.sources()
    }

    /// Lists the data files that some level can name. Unlike [`Self::sources`], no other site adds to them.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        self.hierarchy.files.iter().map(|file| file.text.name())
    }

    /// Lists the root keys that some host has or may have, in alphabetical order.
    pub fn keys(&self) -> impl ExactSizeIterator<Item = &LookupKey> {
        self.keys.all.iter().map(|key| &key.name)
    }

    /// Looks up a key for all hosts. Each host is in exactly one answer.
    ///
    /// Hosts share an answer if they reach it the same way, so two answers may have equal values.
    pub fn answers(&self, key: &LookupKey) -> Vec<Answer> {
        let question = Question::new(self, key, None);
        let mut answers = Vec::new();
        for hosts in question.groups() {
            // The first host stands for its group.
            answers.push(Answer { outcome: question.plain_outcome(hosts[0]), hosts });
        }
        answers
    }
}
