//! Builds sites and fleets that share their Puppet code.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use strata_hiera::{Facts, Tree};

use crate::code::LazyCode;
use crate::hierarchy::Reach;
use crate::hosts::Assume;
use crate::{Ciphertext, DEFAULT_ENVIRONMENT, Fleet, HostId, Site};

/// Reads the code of each environment once, for all sites and fleets of trees that share a
/// [`Store`](strata_hiera::Store). After the code has changed, use a new one.
#[derive(Default)]
pub struct Builder {
    code: Mutex<Vec<LazyCode>>,
}

impl Builder {
    /// See [`Site::new`].
    pub fn site(&self, tree: Tree, facts: &[Facts]) -> Site {
        let code = self.code_of(&tree);
        // `lint` always needs the code. Here its files are read in parallel, unlike within a rule.
        code.read();
        let facts = Vec::from_iter(facts);
        Site::index(tree.in_checkout(), &facts, code, Assume::OnlyProven, Reach::AllFiles)
    }

    /// See [`Fleet::new`].
    pub fn fleet(&self, tree: Tree, hosts: &Arc<[Facts]>) -> Fleet {
        let ids = (0..hosts.len() as HostId).collect();
        // A site without hosts would get one whose variables are unknown.
        let parts = if hosts.is_empty() { Vec::new() } else { vec![(tree, ids)] };
        self.fleet_of_parts(hosts, parts, Reach::AllFiles)
    }

    /// Creates a fleet of one host, which knows only the files that this host reads.
    pub fn fleet_of_one(&self, tree: Tree, host: Facts) -> Fleet {
        self.fleet_of_parts(&[host].into(), vec![(tree, vec![0])], Reach::OwnFiles)
    }

    /// Creates a fleet in which each host reads the tree of its environment, by default `production`.
    pub fn fleet_of_environments<E>(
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

    /// Each part is a tree, and the positions in `hosts` of those that read it.
    fn fleet_of_parts(
        &self,
        hosts: &Arc<[Facts]>,
        parts: Vec<(Tree, Vec<HostId>)>,
        reach: Reach,
    ) -> Fleet {
        let mut sites = Vec::new();
        for (tree, ids) in parts {
            let facts: Vec<_> = ids.iter().map(|id| &hosts[*id as usize]).collect();
            let mut code = self.code_of(&tree);
            code.expects_all = reach == Reach::AllFiles; // A fleet has no key, so encrypted strings are compared as they are written.
            let tree = tree.in_checkout().with_decrypt(Arc::new(Ciphertext));
            sites.push((Site::index(tree, &facts, code, Assume::Complete, reach), ids.into()));
        }
        Fleet::of_sites(hosts, sites)
    }

    /// Returns the code of an earlier tree of the same environment, if there is one.
    fn code_of(&self, tree: &Tree) -> LazyCode {
        let mut known = self.code.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(code) = known.iter().find(|code| code.is_of(tree)) {
            return code.clone();
        }
        let code = LazyCode::new(tree);
        known.push(code.clone());
        code
    }
}
