//! [`Site`] and its public questions.

use std::sync::Arc;

use strata_diagnostics::SourceMap;
use strata_hiera::index::Outcome;
use strata_hiera::{Facts, LookupKey, Tree};

use crate::code::Code;
use crate::hierarchy::Hierarchy;
use crate::hosts::{HostId, Hosts};
use crate::keys::Keys;

/// A tree, its Puppet code and its hosts, read and indexed. It can be shared between threads.
pub struct Site {
    pub(crate) tree: Tree,
    pub(crate) code: Arc<Code>,
    pub(crate) hosts: Hosts,
    pub(crate) hierarchy: Hierarchy,
    pub(crate) keys: Keys,
}

/// The result of a lookup for some hosts.
#[derive(Debug)]
#[non_exhaustive]
pub struct Answer {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// Their result. Values carry their origins. Encrypted strings stay encrypted.
    pub outcome: Outcome,
}

impl Site {
    /// Reads all data and code. Errors in them become findings of [`Self::lint`] and failed answers.
    ///
    /// A site without facts has one host, whose variables are all unknown.
    pub fn new(tree: Tree, facts: &[Facts]) -> Self {
        let tree = tree.in_checkout();
        let code = Arc::new(Code::read(&tree));
        Self::index(tree, &Vec::from_iter(facts), Some(code))
    }

    /// Without code, the facts and files are taken as complete: a missing file or variable is empty.
    pub(crate) fn index(tree: Tree, facts: &[&Facts], code: Option<Arc<Code>>) -> Self {
        let hosts = Hosts::new(&tree, facts, code.as_ref());
        let hierarchy = Hierarchy::new(&tree, &hosts);
        let keys = Keys::new(&hierarchy);
        Self { tree, code: code.unwrap_or_default(), hosts, hierarchy, keys }
    }

    /// The files that were read, for rendering diagnostics and resolving origins.
    pub fn sources(&self) -> &Arc<SourceMap> {
        self.tree.sources()
    }

    /// Lists the root keys that some host has or may have, in alphabetical order.
    pub fn keys(&self) -> impl ExactSizeIterator<Item = &LookupKey> {
        self.keys.all.iter().map(|key| &key.name)
    }

    /// Looks up a key for all hosts. Each host is in exactly one answer.
    ///
    /// Hosts share an answer if they reach it the same way, so two answers may have equal values.
    pub fn answers(&self, key: &LookupKey) -> Vec<Answer> {
        let indexed = self.key(key.root());
        let inputs = self.inputs(&indexed);
        let failures: Vec<_> =
            self.hierarchy.failures.iter().filter(|failure| failure.affects(key)).collect();
        let mut answers = Vec::new();
        for cohort in
            self.cohorts(&indexed, &inputs, failures.iter().map(|failure| &*failure.hosts))
        {
            if let Some(failure) = failures.iter().find(|failure| failure.has(cohort.hosts[0])) {
                answers.push(Answer {
                    hosts: cohort.hosts.to_vec(),
                    outcome: Outcome::Failed(failure.errors.clone()),
                });
                continue;
            }
            answers.extend(cohort.variants().iter().map(|hosts| {
                let resolved =
                    self.tree.resolve(key, None, &self.hosts[hosts[0]], &self.view(hosts[0]));
                Answer { hosts: hosts.clone(), outcome: resolved.outcome }
            }));
        }
        answers
    }
}
