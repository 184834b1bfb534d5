//! A small site that any bytes describe.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_hiera::files::Memory;
use strata_hiera::{Dialect, Facts, Tree, Value};

pub(super) const HIERA: &str = "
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
pub(super) const FILES: [&str; 10] = [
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
pub(super) const KEYS: [&str; 3] = ["m::a", "m::b", "c"];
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
pub(super) struct Case {
    /// One entry per line.
    pub files: BTreeMap<String, Vec<String>>,
    pub hosts: Vec<Facts>,
    pub dialect: Dialect,
}

impl Case {
    pub(super) fn new(choices: &[u8]) -> Self {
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

    pub(super) fn tree(&self) -> Tree {
        let mut files =
            Memory::from_iter([("hiera.yaml", HIERA), ("modules/m/hiera.yaml", MODULE_HIERA)]);
        for (path, lines) in &self.files {
            files.insert(path, lines.join("\n"));
        }
        Tree::open_in("hiera.yaml", Arc::new(files)).unwrap().with_dialect(self.dialect)
    }

    pub(super) fn values(&self) -> Vec<Result<Option<Value>, ()>> {
        let tree = self.tree();
        let hosts = self.hosts.iter().map(|facts| tree.host(facts.clone()));
        hosts.flat_map(|host| KEYS.map(|key| host.lookup(key).map_err(drop))).collect()
    }
}
