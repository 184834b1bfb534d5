//! Builds each [`Site`] and [`Fleet`], so that those of one revision parse its Puppet code only once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use strata_files::Files;
use strata_hiera::{Decrypt, Facts, Tree};
use strata_puppet::ParsedFiles;
use strata_site::model::{Ciphertext, DEFAULT_ENVIRONMENT, HostId, parallel};

use super::code::LazyCode;
use super::hierarchy::{Reach, is_data};
use super::hosts::Assume;
use super::{Fleet, Site};

/// Reads the code of each environment once, for all sites and fleets of trees that share a
/// [`Store`](strata_hiera::Store). After the code has changed, use [`Self::without`] or a new one.
#[derive(Default)]
pub struct Builder {
    code: Mutex<Vec<LazyCode>>,
    /// The parsed Puppet files, in one cache for each source map.
    parsed: Mutex<Vec<Arc<ParsedFiles>>>,
    /// Decrypts the values of keys in fleets. With `None`, fleets compare encrypted strings as they are written.
    decrypt: Option<Arc<dyn Decrypt>>,
}

impl Builder {
    /// Creates a builder whose fleets decrypt the values of keys. In catalogs, encrypted values stay opaque.
    pub fn with_decrypt(decrypt: Arc<dyn Decrypt>) -> Self {
        Self { decrypt: Some(decrypt), ..Self::default() }
    }

    /// Creates a builder that takes the code from `parsed`, for each tree that has the same source map.
    #[cfg(feature = "repository")]
    pub(crate) fn with_parsed_files(parsed: ParsedFiles) -> Self {
        Self { parsed: Mutex::new(vec![Arc::new(parsed)]), ..Self::default() }
    }

    /// See [`Site::new`].
    pub fn site(&self, tree: Tree, facts: &[Facts]) -> Site {
        let code = self.code_of(&tree);
        // `lint` always needs the code. Read it now, on all cores: a first use inside a rule would have only one.
        code.read();
        let facts = Vec::from_iter(facts);
        Site::index(tree.in_checkout(), &facts, code, Assume::OnlyProven, Reach::AllFiles, None)
    }

    /// See [`Fleet::new`].
    pub fn fleet(&self, tree: Tree, hosts: &Arc<[Facts]>) -> Fleet {
        let ids = (0..hosts.len() as HostId).collect();
        // A site without hosts would get one whose variables are unknown, so an empty fleet has no site.
        let parts = if hosts.is_empty() { Vec::new() } else { vec![(tree, ids)] };
        self.fleet_of_parts(hosts, parts, Reach::AllFiles)
    }

    /// Creates a fleet of one host, which knows only the files that this host reads.
    pub fn fleet_of_one(&self, tree: Tree, host: Facts) -> Fleet {
        self.fleet_of_parts(&[host].into(), vec![(tree, vec![0])], Reach::OwnFiles)
    }

    /// Like [`Self::fleet_of_one`], but only for the host's [catalog](Fleet::catalog).
    ///
    /// It leaves out the libraries that the catalog does not use, so it cannot answer for other keys.
    /// To learn which those are, it first compiles a *trial*: the catalog with an index of no module.
    pub fn fleet_for_catalog(&self, tree: Tree, host: Facts) -> Fleet {
        // A sample's lookups ask the index which other files may change them, so the index needs the data of all modules.
        if host.is_sample() {
            return self.fleet_of_one(tree, host);
        }
        let code = self.code_of(&tree);
        let hosts: Arc<[Facts]> = [host.clone()].into();
        let index = |code: &LazyCode, modules: &BTreeSet<String>| {
            self.site_of_fleet(tree.twin(), &[&host], code.clone(), Reach::OwnFiles, Some(modules))
        };
        let fleet_of = |site| Fleet::of_sites(&hosts, vec![(site, vec![0].into())]);

        // Without the modules, the trial may miss a secret. So its errors are never shown.
        let trial = fleet_of(index(&code.with_secrets_of(BTreeSet::new()), &BTreeSet::new()));
        let Some(Ok(compiled)) = parallel::map_deep(&[0], |id| trial.catalog(*id)).pop() else {
            return self.fleet_of_one(tree, host);
        };
        let trial = trial.site_of(0);
        let Some(mut modules) = trial.modules_for(&host, &compiled) else {
            return self.fleet_of_one(tree, host);
        };
        let code = code.with_secrets_of(modules.clone());
        // A secret may have a copy in the data of a further module, which then belongs to the index too.
        let mut site = loop {
            let site = index(&code, &modules);
            let sharing = site.modules_of_shared_values();
            if sharing.is_subset(&modules) {
                break site;
            }
            modules.extend(sharing);
        };
        // The trial's catalog saves a second evaluation, if the further modules add no secret to the keys that it
        // has read. That cannot be checked with classes from a classifier: `found_keys` lacks their parameters.
        if host.classes().is_empty()
            && site.secrets().agrees_with(trial.secrets(), &compiled.found_keys)
        {
            site.compiled = Mutex::new(Some(compiled));
        }
        fleet_of(site)
    }

    /// Makes the lookups in a tree share the code that this builder has parsed.
    pub fn share_code_with(&self, tree: Tree) -> Tree {
        self.code_of(&tree).attach_to(tree)
    }

    /// Returns a builder for the next version of the code. It keeps each parsed file whose path has not changed.
    #[must_use]
    pub fn without(&self, has_changed: impl Fn(&str) -> bool) -> Self {
        // Code can load a data file, and a builder is not told about the edits of those. So it keeps no data file.
        self.keeping(|path, _| !is_data(path) && !has_changed(path))
    }

    /// Returns a builder without code, which has only the parsed files whose path and content pass `is_current`.
    fn keeping(&self, is_current: impl Fn(&str, &[u8]) -> bool) -> Self {
        let stores = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        let kept = stores.iter().map(|store| Arc::new(store.keeping(&is_current)));
        Self {
            code: Mutex::default(),
            parsed: Mutex::new(kept.collect()),
            decrypt: self.decrypt.clone(),
        }
    }

    /// Like [`Self::without`], for an edit of one file. It reads that file again from `files`, and keeps the indexes.
    ///
    /// Returns `None` unless the builder knows the file as Puppet code or as a template.
    pub fn after_edit(&self, identity: &str, files: &Arc<dyn Files>) -> Option<Self> {
        let known = self.code.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let edits: Option<Vec<_>> =
            known.iter().map(|code| code.edit(identity, &**files)).collect();
        let edits = edits.filter(|all| all.iter().any(|edit| !edit.is_empty()))?;
        let mut paths = BTreeSet::new();
        for (code, edit) in known.iter().zip(&edits) {
            paths.extend(edit.places(code).map(|place| strata_files::path::clean(&place.path)));
        }
        // Keep the unchanged data files that code has loaded. Otherwise each keystroke would add a copy to the source map.
        let has_content = |path: &str, bytes: &[u8]| matches!(files.read(path, u64::MAX), Ok(Some(now)) if *now == *bytes);
        let next = self.keeping(|path, bytes| {
            !paths.contains(path) && (!is_data(path) || has_content(path, bytes))
        });
        let mut edited = Vec::new();
        for (code, edit) in known.iter().zip(&edits) {
            edited.push(code.after_edit(edit, files, next.parsed_files_of(code.tree())));
        }
        Some(Self { code: Mutex::new(edited), ..next })
    }

    /// Creates a fleet in which each host reads the tree of its environment, by default `production`.
    pub(crate) fn fleet_of_environments<E>(
        &self,
        hosts: &Arc<[Facts]>,
        mut open: impl FnMut(&str) -> Result<Tree, E>,
    ) -> Result<Fleet, E> {
        let mut members: BTreeMap<_, Vec<HostId>> = BTreeMap::new();
        for (id, host) in (0..).zip(hosts.iter()) {
            let name = host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT);
            members.entry(name).or_default().push(id);
        }
        let mut parts = Vec::new();
        for (name, ids) in members {
            parts.push((open(name)?, ids));
        }
        Ok(self.fleet_of_parts(hosts, parts, Reach::AllFiles))
    }

    /// Each part is a tree, and the ids of the hosts that read it.
    fn fleet_of_parts(
        &self,
        hosts: &Arc<[Facts]>,
        parts: Vec<(Tree, Vec<HostId>)>,
        reach: Reach,
    ) -> Fleet {
        let mut sites = Vec::new();
        for (tree, ids) in parts {
            let facts: Vec<_> = ids.iter().map(|id| &hosts[*id as usize]).collect();
            let code = self.code_of(&tree);
            sites.push((self.site_of_fleet(tree, &facts, code, reach, None), ids.into()));
        }
        Fleet::of_sites(hosts, sites)
    }

    /// Returns the code of a tree. All trees of one environment share it.
    pub(crate) fn code_of(&self, tree: &Tree) -> LazyCode {
        let mut known = self.code.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(code) = known.iter().find(|code| code.is_of(tree)) {
            return code.clone();
        }
        let code = LazyCode::new(tree, self.parsed_files_of(tree));
        known.push(code.clone());
        code
    }

    fn site_of_fleet(
        &self,
        tree: Tree,
        facts: &[&Facts],
        code: LazyCode,
        reach: Reach,
        modules: Option<&BTreeSet<String>>,
    ) -> Site {
        let decrypt = self.decrypt.clone().unwrap_or_else(|| Arc::new(Ciphertext));
        let tree = tree.in_checkout().with_decrypt(decrypt);
        Site::index(tree, facts, code, Assume::Complete, reach, modules)
    }

    fn parsed_files_of(&self, tree: &Tree) -> Arc<ParsedFiles> {
        let mut known = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(store) = known.iter().find(|store| Arc::ptr_eq(store.sources(), tree.sources()))
        {
            return Arc::clone(store);
        }
        let store = Arc::new(ParsedFiles::new(Arc::clone(tree.sources())));
        known.push(Arc::clone(&store));
        store
    }
}
