//! A diff of samples is true of all hosts that fit them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_hiera::files::Memory;
use strata_hiera::{Dialect, Facts, LookupKey, Scope as _, Tree};
use strata_kind_puppet::catalog::main_manifest;
use strata_kind_puppet::{Fleet, samples};
use strata_site::AnyFleet as _;
use strata_site::diff::{Diff, Edit, Group, Kind, Ledger, Verdict};
use strata_site::{HostId, Sample};

const HIERA: &str = "
version: 5
hierarchy:
  - {name: Host, path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Role, paths: ['zones/%{facts.zone}/%{::role}.yaml', 'roles/%{::role}.yaml']}
  - {name: Tier, path: 'tiers/%{tier}.yaml'}
  - {name: Common, path: common.yaml}
";
const FILES: [&str; 7] =
    ["nodes/web1", "nodes/db1", "zones/a/web", "roles/web", "roles/db", "tiers/front", "common"];
const NAMES: [&str; 4] = ["web1", "web2", "db1", "x1"];
const VARIABLES: [&str; 4] = ["trusted.certname", "facts.zone", "::role", "tier"];

/// The lines that a data file may have for each key.
const ENTRIES: [&[&str]; 5] = [
    &[
        "m::port: 1",
        "m::port: 2",
        "m::port: '%{facts.zone}'",
        "m::port: \"%{lookup('base')}\"",
        "m::port: ~",
    ],
    &["m::users: {a: 1}", "m::users: {b: 2}", "m::users: {a: 3}", "m::users: {'%{facts.zone}': 1}"],
    &["base: a", "base: b", "base: '%{tier}'"],
    &["classes: [m]", "classes: [m::extra]", "classes: []"],
    &["lookup_options: {m::users: {merge: deep}}", "lookup_options: {'^m::u': {merge: hash}}"],
];
const KEYS: [&str; 4] = ["m::port", "m::users", "base", "classes"];

/// The choices for each statement of the main manifest.
const STATEMENTS: [&[&str]; 6] = [
    &[
        "$tier = 'front'",
        "$tier = $facts['zone'] ? { 'a' => 'front', default => 'back' }",
        "$tier = $facts['zone'] ? { 'b' => 'front', default => 'back' }",
        "$tier = lookup('m::tier', undef, undef, 'back')",
    ],
    &[
        "",
        "include m",
        "include lookup('classes', undef, 'unique', [])",
        "if $::role == 'web' { include m::extra }",
    ],
    &["", "node 'web1' { include m }", "node 'db1' { include m::extra }"],
    &["", "node /^web/ { include m }", "node /1$/ { notify { 'one': } }"],
    &["", "", "node /^w/ { include m::extra }", "node /^[dw]/ { notify { 'node': } }"],
    &["node default { }", "node default { include m }"],
];
const CLASSES: [(&str, &[&str]); 2] = [
    (
        "init",
        &[
            "class m($port = 0, $users = {}) { notify { 'port': message => $port } $users.each |$k, $v| { user { $k: uid => $v } } }",
            "class m(Integer $port = 9, $users = {}) { notify { 'port': message => $port } }",
            "class m($port = 9, $users = {}) { notify { 'port': message => $port } }",
            "class m($port = 0) { if $facts['zone'] == 'a' { notify { 'port': message => $port } } }",
        ],
    ),
    (
        "extra",
        &[
            "class m::extra { notify { 'extra': message => lookup('base', undef, undef, 'none') } }",
            "class m::extra { include m }",
            "class m::extra { if $::role == 'db' { fail('no') } }",
        ],
    ),
];

/// Two versions of a site that differ in a few choices.
#[derive(Debug)]
struct Change([BTreeMap<String, String>; 2]);

impl Change {
    fn new(choices: &[u8]) -> Self {
        let (edits, old) = choices.split_at(choices.len().min(8));
        let mut new = old.to_vec();
        for edit in edits.as_chunks::<2>().0 {
            // The files use about this many choices.
            if let Some(choice) = new.get_mut(usize::from(edit[0]) % 50) {
                *choice = edit[1];
            }
        }
        Self([files(old), files(&new)])
    }

    fn trees(&self) -> [Tree; 2] {
        self.0.each_ref().map(|files| {
            let mut memory = Memory::from_iter([("hiera.yaml", HIERA)]);
            for (path, text) in files {
                memory.insert(path, text.clone());
            }
            let tree = Tree::open_in("hiera.yaml", Arc::new(memory)).unwrap();
            tree.with_dialect(Dialect::Puppet7).with_main_manifest(main_manifest)
        })
    }

    fn fleets(&self, hosts: &[Facts]) -> [Fleet; 2] {
        self.trees().map(|tree| Fleet::new(tree, &hosts.into()))
    }
}

fn files(choices: &[u8]) -> BTreeMap<String, String> {
    let mut choices = choices.iter();
    let mut pick = |count: usize| choices.next().map_or(0, |byte| usize::from(*byte) % count);
    let mut files = BTreeMap::new();
    for file in FILES {
        let lines =
            ENTRIES.map(|lines| lines.get(pick(3 * lines.len())).copied().unwrap_or_default());
        if pick(5) > 0 {
            files.insert(format!("data/{file}.yaml"), format!("---\n{}", lines.join("\n")));
        }
    }
    let mut statements = STATEMENTS.map(|it| it[pick(it.len())]);
    if pick(4) == 0 {
        statements.swap(3, 4);
    }
    files.insert("manifests/site.pp".to_owned(), statements.join("\n"));
    for (name, bodies) in CLASSES {
        files.insert(
            format!("modules/m/manifests/{name}.pp"),
            bodies[pick(bodies.len())].to_owned(),
        );
    }
    files
}

/// Each combination of the values that have files, and of one that has none.
fn real_hosts() -> Vec<Facts> {
    let mut hosts = Vec::new();
    for name in NAMES {
        for role in ["web", "db", "mail"] {
            for zone in ["a", "b"] {
                let host = Facts::from([("role", role), ("zone", zone)]);
                hosts.push(host.with_certname(name).with_name(format!("#{}#", hosts.len())));
            }
        }
    }
    hosts
}

/// Whether a host has all variables of a sample, and runs its node definition.
fn fits(fleet: &Fleet, host: HostId, node: Option<&str>, sample: &Facts) -> bool {
    let scope = fleet.tree(host).scope(sample).without_code();
    let agrees =
        |name: &&str| !scope.knows(name) || scope.lookup(name) == fleet.variable(host, name);
    VARIABLES.iter().all(agrees) && sample.node().is_none_or(|own| node == Some(own))
}

fn edits_of(groups: &[Group], host: HostId) -> impl Iterator<Item = &Edit> {
    let own = groups.iter().filter(move |group| group.hosts.contains(&host));
    own.flat_map(|group| &group.changes).map(|change| &change.edit)
}

fn named(diff: &Diff) -> BTreeSet<HostId> {
    let groups = diff.groups.iter().chain(&diff.resources).flat_map(|group| &group.hosts);
    groups.chain(diff.possible.values().flatten()).copied().collect()
}

/// Each certain change of a sample is one of every host that fits. If a sample is not named, no such host changes.
pub(crate) fn diffs_hold_for_all_that_fit(choices: &[u8]) {
    let change = Change::new(choices);
    let samples: Vec<_> = samples::of_trees(&change.trees()).iter().map(Sample::host).collect();
    let [old, new] = change.fleets(&samples);
    let of_keys = old.diff(&new, Some(&|_| true));
    let of_catalogs = old.diff(&new, None);
    let hosts = change.fleets(&real_hosts());
    let truth = hosts[0].diff(&hosts[1], None);
    // Typical hosts may miss a change, but then the review is not clear.
    let mut changes = strata_hiera::files::Changes::default();
    let paths: BTreeSet<_> = change.0.iter().flat_map(BTreeMap::keys).collect();
    changes.changed = paths
        .into_iter()
        .filter(|it| change.0[0].get(*it) != change.0[1].get(*it))
        .cloned()
        .collect();
    let review = old.review(&new, Ledger::of_changes(&changes, &new.names()), None);
    assert!(
        truth.resources.is_empty() || review.verdict() != Verdict::Clear,
        "a false all-clear in {change:#?}"
    );
    // The code that sets `tier` is not compared with the keys alone.
    let tiers = change.0.each_ref().map(|files| files["manifests/site.pp"].lines().next());

    for host in 0..hosts[0].hosts().len() as HostId {
        let mut keys = Vec::new();
        for key in KEYS {
            let [old, new] = hosts
                .each_ref()
                .map(|it| it.lookup(host, &LookupKey::root_only(key), None).unwrap().0);
            keys.extend(Edit::between(key, &old, &new));
        }
        let resources: Vec<_> = edits_of(&truth.resources, host).collect();
        let catalogs = hosts.each_ref().map(|it| it.catalog(host).ok().map(|it| it.catalog));
        let compiles = catalogs.iter().all(Option::is_some);
        let mut is_covered = resources.is_empty();
        for (id, sample) in (0..).zip(&samples) {
            let sides = [0, 1].map(|side| {
                let node = catalogs[side].as_ref().and_then(|it| it.node_block.as_deref());
                fits(&hosts[side], host, node, sample)
            });
            // A host that moves to another node definition or tier fits a sample on one side only.
            is_covered |= sides.contains(&true) && named(&of_catalogs).contains(&id);
            if sides.contains(&false) {
                continue;
            }
            let about = || {
                format!(
                    "{sample:?} and {:?} in {change:#?}",
                    hosts[0].hosts()[host as usize].values
                )
            };
            for edit in edits_of(&of_keys.groups, id).filter(|it| it.doubt.is_none()) {
                let is_same = |it: &Edit| (&it.path, it.kind) == (&edit.path, edit.kind);
                assert!(keys.iter().any(is_same), "{edit:?} is not certain for {}", about());
            }
            for edit in keys.iter().filter(|_| tiers[0] == tiers[1]) {
                let is_named = edits_of(&of_keys.groups, id).any(|it| it.key == edit.key)
                    || of_keys.possible.get(&edit.key).is_some_and(|it| it.contains(&id))
                    || of_keys.unknown.contains(&edit.key);
                assert!(is_named, "{edit:?} is missed for {}", about());
            }
            for edit in edits_of(&of_catalogs.resources, id).filter(|it| it.doubt.is_none()) {
                let holds = match edit.kind {
                    Kind::Fails => catalogs[1].is_none(),
                    Kind::Recovers => catalogs[0].is_none(),
                    _ => {
                        !compiles
                            || resources
                                .iter()
                                .any(|it| (&it.path, it.kind) == (&edit.path, edit.kind))
                    }
                };
                assert!(holds, "{edit:?} is not certain for {}", about());
            }
            let is_named = named(&of_catalogs).contains(&id) || !of_catalogs.has_catalogs;
            assert!(resources.is_empty() || is_named, "{resources:?} is missed for {}", about());
        }
        assert!(
            is_covered || !of_catalogs.has_catalogs,
            "no sample has {resources:?} of {host} in {change:#?}"
        );
    }
}
