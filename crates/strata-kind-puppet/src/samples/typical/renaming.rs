//! Gives a typical host another name, so that a diff can reach a branch such as `if $hostname =~ /-test$/`.

use strata_puppet::Environment;
use strata_ruby_text::Pattern;

use super::names::{domain_of, examples, first_part};
use super::{TypicalHost, with_facts_of_name};
use crate::samples::matching_node;

/// How many example names of a node definition are combined with those of the branch's pattern.
const MAX_NODE_EXAMPLES: usize = 2;

impl TypicalHost {
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Whether its name matches a pattern. `has_domain` says whether the pattern sees the domain.
    pub(crate) fn has_name_like(&self, pattern: &Pattern, has_domain: bool) -> bool {
        is_like(&self.name, pattern, has_domain)
    }

    /// Whether Strata can make up a name for a pattern.
    pub(crate) fn can_match(pattern: &Pattern) -> bool {
        examples(pattern.source()).iter().any(|example| pattern.is_match(example))
    }

    /// Returns the host with a name that matches a pattern, and that runs the same node definition.
    pub(crate) fn named_like(
        &self,
        pattern: &Pattern,
        has_domain: bool,
        code: &Environment,
    ) -> Option<Self> {
        let own_node = self.node.as_deref().unwrap_or("default");
        for name in self.candidates(pattern) {
            if !is_like(&name, pattern, has_domain) {
                continue;
            }
            let node = matching_node(code, &name);
            if node.map_or("default".to_owned(), ToString::to_string) == own_node {
                let facts = with_facts_of_name(self.facts.clone(), &name);
                return Some(Self { name, facts, ..self.clone() });
            }
        }
        None
    }

    /// Lists whole names that may match both a pattern and the host's node definition.
    ///
    /// `/-test$/` and `node /^signer/` give `sample-test.example.com` and `signer-test.example.com`, among others.
    fn candidates(&self, pattern: &Pattern) -> Vec<String> {
        let node = self.node.as_deref().and_then(|node| node.strip_circumfix('/', '/'));
        let of_node = node.map_or_default(examples);
        let of_test = examples(pattern.source());
        let mut names = [&of_test[..], &of_node].concat();
        for test in &of_test {
            for node in of_node.iter().take(MAX_NODE_EXAMPLES) {
                names.push(format!("{}{test}", first_part(node)));
                names.push(format!("{}{node}", first_part(test)));
            }
        }
        for name in &mut names {
            if name.is_empty() || name.starts_with(['.', '-']) {
                name.insert_str(0, "sample");
            }
            if name.ends_with('-') {
                name.push('1');
            }
            if !name.contains('.') {
                name.push('.');
            }
            if name.ends_with('.') {
                name.push_str(domain_of(&self.name));
            }
        }
        names
    }
}

fn is_like(name: &str, pattern: &Pattern, has_domain: bool) -> bool {
    pattern.is_match(if has_domain { name } else { first_part(name) })
}
