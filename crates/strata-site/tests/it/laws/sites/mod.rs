//! Laws that compare a site with host-by-host lookups. Any bytes describe a site.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_hiera::diagnostics::Severity;
use strata_hiera::files::Memory;
use strata_hiera::{Dialect, Facts, Kind, LookupKey, Tree, Value, code};
use strata_site::lint::{Rule, Settings};
use strata_site::{Outcome, Site};

const HIERA: &str = "
version: 5
hierarchy:
  - {name: Host, path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Tags, mapped_paths: [tags, tag, 'tags/%{tag}.yaml']}
  - {name: Role, paths: ['roles/%{role}-%{zone}.yaml', 'roles/%{role}.yaml']}
  - {name: Common, glob: 'common/*.yaml'}
";
const MODULE_HIERA: &str = "
version: 5
hierarchy: [{name: Zone, path: 'zone-%{zone}.yaml'}]
default_hierarchy: [{name: Default, path: default.yaml}]
";
const FILES: [&str; 10] = [
    "data/nodes/h0",
    "data/tags/x",
    "data/tags/y",
    "data/roles/web-a",
    "data/roles/web",
    "data/roles/db",
    "data/common/1",
    "data/common/2",
    "modules/m/data/zone-a",
    "modules/m/data/default",
];
const KEYS: [&str; 3] = ["m::a", "m::b", "c"];
const VALUES: [&str; 21] = [
    "1",
    "'1'",
    "web",
    "~",
    "[p]",
    "[q, p, q]",
    "['--p', [r]]",
    "{k: 1}",
    "{k: 2, l: [p]}",
    "{k: {j: 1}}",
    "'%{role}'",
    "['%{zone}', a]",
    "{'%{role}': 1}",
    "'%{facts.tags.0}'",
    "\"%{lookup('c')}\"",
    "\"%{alias('m::b')}\"",
    "\"%{lookup('m::b.k')}\"",
    "{k: \"%{alias('c')}\"}",
    "\"%{alias('m::a')}\"",
    "[\"%{lookup('m::a.0')}\", \"%{lookup('c')}\"]",
    "[1, p]",
];
const OPTIONS: [&str; 10] = [
    "{merge: {strategy: deep, knockout_prefix: ''}}",
    "{merge: {strategy: deep, sort_merged_arrays: true}}",
    "{merge: unique}",
    "{merge: hash}",
    "{merge: deep}",
    "{merge: first}",
    "{merge: {strategy: deep, knockout_prefix: '--'}}",
    "{convert_to: Sensitive}",
    "{convert_to: Integer}",
    "~",
];

#[derive(Debug)]
struct Case {
    /// One entry per line.
    files: BTreeMap<String, Vec<String>>,
    hosts: Vec<Facts>,
    dialect: Dialect,
}

/// Shared work gives each host the value, origins or failure of its own lookup.
pub(crate) fn answers_equal_lookups(choices: &[u8]) {
    let case = Case::new(choices);
    let site = Site::new(case.tree(), &case.hosts);
    let tree = case.tree();
    for key in KEYS.into_iter().chain(["m::b.k", "absent"]) {
        let mut answered = Vec::new();
        for answer in site.answers(&LookupKey::parse(key, case.dialect).unwrap()) {
            let shared = match answer.outcome {
                Outcome::Value(value) => Ok(Some((origins(&value, site.sources()), value))),
                Outcome::Missing => Ok(None),
                Outcome::Failed(_) => Err(()),
                Outcome::Unknown => panic!("{key} is unknown in {case:#?}"),
            };
            for host in answer.hosts {
                let own = tree.host(case.hosts[host as usize].clone()).lookup(key).map_err(drop);
                let own =
                    own.map(|found| found.map(|value| (origins(&value, tree.sources()), value)));
                assert_eq!(shared, own, "{key} of host {host} in {case:#?}");
                answered.push(host as usize);
            }
        }
        answered.sort_unstable();
        assert_eq!(answered, (0..case.hosts.len()).collect::<Vec<_>>());
    }
}

/// Removing all values that a rule calls dead changes no result, whether or not it saw the facts.
pub(crate) fn dead_values_change_nothing(choices: &[u8]) {
    let before = Case::new(choices);
    for hosts in [&before.hosts[..], &[]] {
        let site = Site::new(before.tree(), hosts);
        for rule in [Rule::Redundant, Rule::NeverWins] {
            let mut settings = Settings::default();
            settings.ignore = Rule::ALL.iter().copied().filter(|other| *other != rule).collect();
            let mut after = Case::new(choices);
            for finding in site.lint(&settings).findings {
                let at = site.sources().locate(finding.primary.unwrap().span.start).unwrap();
                after.files.get_mut(at.file.name()).unwrap()[at.line - 1].clear();
            }
            for (old, new) in before.values().into_iter().zip(after.values()) {
                assert!(
                    old.is_err() || old == new,
                    "{rule:?}: {old:?} is now {new:?}\n{before:?}\n{after:?}"
                );
            }
        }
    }
}

/// If a host's lookup fails, there is an error. This still holds after each error is fixed, so that
/// one cannot stand in for another.
///
/// A variable that a host lacks is exempt: it is a warning, and only if no host has it.
pub(crate) fn failures_are_reported(choices: &[u8]) {
    let mut case = Case::new(choices);
    // `%{facts.tags.0}` fails where the fact is a string.
    case.hosts.retain(|host| host.values.get("tags".into()).unwrap().as_seq().is_some());
    loop {
        let site = Site::new(case.tree(), &case.hosts);
        let mut findings = site.lint(&Settings::default()).findings.into_iter();
        let Some(error) = findings.find(|finding| finding.severity == Severity::Error) else {
            break;
        };
        let at = site.sources().locate(error.primary.unwrap().span.start).unwrap();
        let lines = case.files.get_mut(at.file.name()).unwrap();
        lines.remove(at.line.min(lines.len()) - 1);
    }
    let tree = case.tree();
    for host in case.hosts.iter().map(|facts| tree.host(facts.clone())) {
        for report in KEYS.iter().filter_map(|key| host.lookup(key).err()) {
            let is_exempt = report
                .diagnostics()
                .iter()
                .all(|error| error.code == code(Kind::UndefinedVariable));
            assert!(is_exempt, "no finding for {report}\n{case:?}");
        }
    }
}

fn origins(
    value: &Value,
    sources: &strata_hiera::diagnostics::SourceMap,
) -> Vec<(String, usize, usize)> {
    let locations = value.leaves().filter_map(|(_, leaf)| sources.locate(leaf.origin().address()?));
    locations.map(|at| (at.file.name().to_owned(), at.line, at.column)).collect()
}

impl Case {
    fn new(choices: &[u8]) -> Self {
        let mut choices = choices.iter();
        let mut pick = |count: usize| choices.next().map_or(0, |byte| usize::from(*byte) % count);
        // Few values per key, so that levels often agree.
        let palettes = KEYS.map(|_| [(); 3].map(|()| VALUES[pick(VALUES.len())]));
        let mut files = BTreeMap::new();
        for file in FILES {
            let mut lines = Vec::new();
            for (key, palette) in KEYS.iter().zip(palettes) {
                lines.extend(palette.get(pick(7)).map(|value| format!("{key}: {value}")));
            }
            if pick(if file.contains("common") { 2 } else { 8 }) == 1 {
                let name = ["m::a", "m::b", "^m::", "^m::b"][pick(4)];
                lines.push(format!(
                    "lookup_options: {{'{name}': {}}}",
                    OPTIONS[pick(OPTIONS.len())]
                ));
            }
            if pick(100) == 1 && file.starts_with("data") {
                lines.push("broken: [".to_owned());
            }
            files.insert(format!("{file}.yaml"), lines);
        }
        let host = |number| {
            let role = ["web", "db", "mail"][pick(3)];
            let tags = ["[]", "[x]", "[x, y]", "[y, x]", "y"][pick(5)];
            // A variable that no host has would be unknown.
            let zone = ["zone: a", "zone: b", ""][pick(if number == 0 { 2 } else { 3 })];
            Facts::parse(&format!("role: {role}\ntags: {tags}\n{zone}"))
                .unwrap()
                .with_name(format!("h{number}"))
        };
        let hosts = (0..6).map(host).collect();
        Self {
            files,
            hosts,
            dialect: [Dialect::Hiera, Dialect::Puppet7, Dialect::Puppet8][pick(3)],
        }
    }

    fn tree(&self) -> Tree {
        let mut files: Memory =
            self.files.iter().map(|(path, lines)| (path, lines.join("\n"))).collect();
        files.insert("hiera.yaml", HIERA);
        files.insert("modules/m/hiera.yaml", MODULE_HIERA);
        Tree::open_in("hiera.yaml", Arc::new(files)).unwrap().with_dialect(self.dialect)
    }

    fn values(&self) -> Vec<Result<Option<Value>, ()>> {
        let tree = self.tree();
        let hosts = self.hosts.iter().map(|facts| tree.host(facts.clone()));
        hosts.flat_map(|host| KEYS.map(|key| host.lookup(key).map_err(drop))).collect()
    }
}
