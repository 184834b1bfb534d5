//! Makes up host names that match node definitions.
//!
//! `/^db[12]\.fra\./` gives `db1.fra.` and `db2.fra.`. A domain that other hosts have completes them, or else
//! `example.com`. Likewise, the short name `db2` gets the first domain with which it matches some definition.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use regex_syntax::ParserBuilder;
use regex_syntax::hir::{Class, Hir, HirKind};
use strata_puppet::{Environment, NodeMatch};

const DOMAIN: &str = "example.com";
const MAX_EXAMPLES: usize = 32;
const MAX_DOMAINS: usize = 32;
/// The longest name that the DNS allows.
const MAX_LENGTH: usize = 253;

pub(super) struct HostNames<'e> {
    /// The node definitions of each version of the code.
    nodes: Vec<Nodes<'e>>,
    /// The domains of the site's hosts, the most common first.
    domains: Vec<String>,
    /// The first parts of the names that have samples of their own.
    taken: BTreeSet<String>,
}

/// The node definitions of one version.
struct Nodes<'e> {
    code: &'e Environment,
    all: Vec<&'e NodeMatch>,
    names: BTreeSet<&'e str>,
    patterns: BTreeSet<&'e str>,
}

impl<'e> HostNames<'e> {
    /// `known` are the whole and the short names of the hosts with data files.
    pub(super) fn new(versions: &[&'e Environment], known: &[&str]) -> Self {
        let nodes: Vec<_> = versions.iter().map(|version| Nodes::new(version)).collect();
        let of_nodes = nodes.iter().flat_map(|version| &version.names);
        let mut names: Vec<_> = known.iter().chain(of_nodes).map(ToString::to_string).collect();
        let taken = names.iter().map(|name| first_part(name).to_owned()).collect();
        let patterns = nodes.iter().flat_map(|version| &version.patterns);
        names.extend(patterns.filter_map(|pattern| examples(pattern).into_iter().next()));

        let mut counts: BTreeMap<_, usize> = BTreeMap::new();
        for (_, domain) in names.iter().filter_map(|name| name.split_once('.')) {
            *counts.entry(domain).or_default() += 1;
        }
        let mut written: Vec<_> =
            counts.keys().copied().filter(|domain| !domain.is_empty()).collect();
        written.sort_by_key(|domain| Reverse(counts[domain]));
        written.truncate(MAX_DOMAINS);
        let domains = written.iter().map(|domain| completed(domain, &written)).collect();
        Self { nodes, domains, taken }
    }

    /// Returns the definition that a name matches, as it is written. `default` does not count.
    pub(super) fn node_of(&self, name: &str) -> Option<String> {
        self.nodes.iter().find_map(|version| version.node_of(name))
    }

    /// Whether a name matches the same definition in all versions.
    pub(super) fn is_stable(&self, name: &str) -> bool {
        self.nodes.windows(2).all(|pair| pair[0].node_of(name) == pair[1].node_of(name))
    }

    /// Whether all versions have a definition, which is given as it is written.
    pub(super) fn is_in_all_versions(&self, node: &str) -> bool {
        self.nodes.iter().all(|version| match node.strip_circumfix('/', '/') {
            Some(pattern) => version.patterns.contains(pattern),
            None => version.names.contains(node),
        })
    }

    pub(super) fn with_domain(&self, short: &str) -> String {
        let mut names = self.domains.iter().map(|domain| format!("{short}.{domain}"));
        let matching = names.find(|name| self.node_of(name).is_some());
        matching.unwrap_or_else(|| format!("{short}.{}", self.usual_domain()))
    }

    pub(super) fn usual_domain(&self) -> &str {
        self.domains.first().map_or(DOMAIN, String::as_str)
    }

    /// Returns a name that runs a definition, which is a `/pattern/` or a name itself.
    pub(super) fn example_of(&self, node: &str) -> Option<String> {
        let Some(pattern) = node.strip_circumfix('/', '/') else { return Some(node.to_owned()) };
        let domains: Vec<_> = self.domains.iter().map(String::as_str).collect();
        let mut names = Vec::new();
        for example in examples(pattern) {
            names.push(match example.split_once('.') {
                Some((first, rest)) => format!("{first}.{}", completed(rest, &domains)),
                None => format!("{example}.{}", self.usual_domain()),
            });
            names.push(example);
        }
        for name in names.iter_mut().filter(|name| name.starts_with(['.', '-'])) {
            name.insert_str(0, "sample");
        }
        // If the pattern has changed, prefer a name that only one version matches. Then prefer one without a sample.
        let has_changed = self.nodes.iter().any(|version| !version.patterns.contains(pattern));
        names.sort_by_cached_key(|name| {
            let is_in_all =
                has_changed && self.nodes.iter().all(|version| version.node_of(name).is_some());
            (is_in_all, self.taken.contains(first_part(name)))
        });
        names.into_iter().find(|name| {
            self.nodes.iter().any(|version| version.node_of(name).as_deref() == Some(node))
        })
    }
}

impl<'e> Nodes<'e> {
    fn new(code: &'e Environment) -> Self {
        let mut names = BTreeSet::new();
        let mut patterns = BTreeSet::new();
        for node in code.nodes() {
            match node {
                NodeMatch::Name(name) => names.extend([name.as_str()]),
                NodeMatch::Regex(source) => patterns.extend([source.as_str()]),
                NodeMatch::Default => {}
            }
        }
        Self { code, all: code.nodes().collect(), names, patterns }
    }

    fn node_of(&self, name: &str) -> Option<String> {
        let node = self.all[self.code.node_of(Some(name))?];
        (*node != NodeMatch::Default).then(|| node.to_string())
    }
}

pub(super) fn first_part(name: &str) -> &str {
    name.split('.').next().unwrap_or(name)
}

pub(super) fn domain_of(name: &str) -> &str {
    name.split_once('.').map_or(DOMAIN, |(_, domain)| domain)
}

/// Completes a domain that is empty or ends in a dot.
fn completed(start: &str, known: &[&str]) -> String {
    if !start.is_empty() && !start.ends_with('.') {
        return start.to_owned();
    }
    let whole = known.iter().find(|domain| domain.starts_with(start) && !domain.ends_with('.'));
    whole.map_or_else(|| format!("{start}{DOMAIN}"), |domain| (*domain).to_owned())
}

/// Lists short strings that match a pattern.
pub(super) fn examples(pattern: &str) -> Vec<String> {
    let parsed = ParserBuilder::new().unicode(false).utf8(false).build().parse(pattern);
    parsed.as_ref().map_or_default(examples_of)
}

fn examples_of(pattern: &Hir) -> Vec<String> {
    match pattern.kind() {
        HirKind::Empty | HirKind::Look(_) => vec![String::new()],
        HirKind::Literal(bytes) => vec![String::from_utf8_lossy(&bytes.0).into_owned()],
        // A class that has a dot is usually the wildcard `.`. Take it as a dot, because people often leave those of a domain unescaped.
        HirKind::Class(class) if has(class, '.') => vec![".".to_owned()],
        HirKind::Class(class) => characters(class),
        HirKind::Capture(group) => examples_of(&group.sub),
        HirKind::Repetition(repeated) => {
            let once = match repeated.sub.kind() {
                HirKind::Class(class) => characters(class),
                _ => examples_of(&repeated.sub),
            };
            let count = (repeated.min as usize).clamp(1, MAX_LENGTH);
            let mut all = joined(std::iter::repeat_n(once.clone(), count));
            if repeated.max.is_none_or(|most| most as usize > count) {
                all.extend(once.first().map(|once| once.repeat(count + 1)));
            }
            if repeated.min == 0 {
                all.insert(0, String::new());
            }
            all
        }
        HirKind::Concat(parts) => joined(parts.iter().map(examples_of)),
        HirKind::Alternation(all) => all.iter().flat_map(examples_of).take(MAX_EXAMPLES).collect(),
    }
}

/// Lists strings that take one choice of each part.
fn joined(parts: impl Iterator<Item = Vec<String>>) -> Vec<String> {
    let mut all = vec![String::new()];
    for choices in parts {
        let longer =
            choices.iter().flat_map(|end| all.iter().map(move |start| format!("{start}{end}")));
        all = longer.filter(|name| name.len() <= MAX_LENGTH).take(MAX_EXAMPLES).collect();
    }
    all
}

fn characters(class: &Class) -> Vec<String> {
    let usual = ('a'..='z').chain('1'..='9').chain(['0', '-', '_']);
    usual.filter(|character| has(class, *character)).take(10).map(String::from).collect()
}

fn has(class: &Class, wanted: char) -> bool {
    match class {
        Class::Unicode(class) => {
            class.iter().any(|range| (range.start()..=range.end()).contains(&wanted))
        }
        Class::Bytes(class) => class
            .iter()
            .any(|range| (char::from(range.start())..=char::from(range.end())).contains(&wanted)),
    }
}
