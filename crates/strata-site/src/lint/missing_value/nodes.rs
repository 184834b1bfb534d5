//! Assigns hosts to node definitions ("Matching" in Puppet's "Node definitions").

use hashbrown::HashMap;
use strata_puppet::{Node, NodeMatch};
use strata_value::Value;

use crate::Site;
use crate::hosts::HostId;

#[derive(Default)]
struct Matcher<'c> {
    names: HashMap<&'c str, usize>,
    /// As `Pattern` types, which run Ruby's regular expressions.
    patterns: Vec<(String, usize)>,
    default: Option<usize>,
}

/// Lists the hosts that each definition is certain to get.
pub(super) fn hosts(site: &Site, nodes: &[&Node]) -> Vec<Vec<HostId>> {
    let matcher = Matcher::new(nodes);
    let mut hosts = vec![Vec::new(); nodes.len()];
    for (id, host) in (0..).zip(site.hosts.iter()) {
        if let Some(node) = matcher.find(site, host.certname().as_deref()) {
            hosts[node].push(id);
        }
    }
    hosts
}

impl<'c> Matcher<'c> {
    fn new(nodes: &[&'c Node]) -> Self {
        let mut matcher = Self::default();
        for (at, node) in nodes.iter().enumerate() {
            for alternative in &node.matches {
                match alternative {
                    NodeMatch::Name(name) => matcher.names.extend([(name.as_str(), at)]),
                    NodeMatch::Regex(regex) => {
                        matcher
                            .patterns
                            .push((format!("Pattern[/{}/]", regex.replace('/', "\\/")), at));
                    }
                    _ => matcher.default = Some(at),
                }
            }
        }
        matcher
    }

    fn find(&self, site: &Site, name: Option<&str>) -> Option<usize> {
        if self.names.is_empty() && self.patterns.is_empty() {
            return self.default;
        }
        let name = name?.to_lowercase();
        if let Some(node) = self.names.get(name.as_str()) {
            return Some(*node);
        }
        // Without `strict_hostname_checking`, Puppet 7 also tries shorter names.
        if name.match_indices('.').any(|(at, _)| self.names.contains_key(&name[..at])) {
            return None;
        }
        let name = Value::text(name.as_str());
        // The manual leaves the choice between patterns open. Puppet takes the first.
        for (pattern, node) in &self.patterns {
            let verdict = site.code.aliases.check(pattern, &name);
            if verdict.problems.is_empty() {
                return (!verdict.is_unresolved).then_some(*node);
            }
        }
        self.default
    }
}
