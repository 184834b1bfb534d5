//! Makes a diff of Puppet catalogs from any bytes.

use std::fmt::Write as _;
use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Facts, Tree};
use strata_kind_puppet::Builder;
use strata_site::diff::Diff;

use super::HOSTS;

const HIERA: &str =
    "version: 5\nhierarchy: [{name: All, paths: ['%{facts.who}.yaml', common.yaml]}]";

/// What code makes of the `$value` of a key, for each of some `$name`s.
const USES: [&str; 9] = [
    "file { \"/${name}\": owner => $value, notify => Service['base'] }",
    "file { \"/${name}\": owner => \"${value}${name}\", group => \"${[$name, 1].map |$x| { sha256($name) }.join}${value}\" }",
    "file { \"/${name}\": content => Integer[1, 30].map |$n| { if $n % 4 == 0 { \"${name} ${value}\\n\" } else { \"${n}\\n\" } }.join }",
    "user { $name: ensure => if $value == 'old' { present } else { absent }, shell => $value }",
    "if $value != 'old' { exec { $name: command => \"/bin/${name}\" } package { $name: ensure => purged } }",
    "if $value == 'old' { group { $name: } }",
    "user { $name: groups => [$value, \"${value}2\", 'all'] }",
    "file { \"/${name}\": content => generate('/bin/make', $value) }",
    "if $value != 'old' and $who == 'd' { fail(\"refused-${name}\") }",
];

/// Each four choices make one key.
pub(super) fn diff(choices: &[u8]) -> Diff {
    let mut code = "service { 'base': }\n".to_owned();
    let mut data = [String::new(), String::new(), String::new()];
    for (key, [usage, count, host, variant]) in choices.as_chunks().0.iter().take(12).enumerate() {
        let usage = USES[usize::from(*usage) % USES.len()];
        let count = [1, 2, 5, 14][usize::from(*count) % 4];
        let host = HOSTS.get(usize::from(*host) % 6).unwrap_or(&"none");
        let _ = writeln!(
            code,
            "if $who != '{host}' {{ Integer[1, {count}].each |$at| {{ $name = \"k{key}n${{at}}x\" $value = lookup('key{key}x') {usage} }} }}"
        );
        let _ = writeln!(data[0], "key{key}x: old");
        let _ = writeln!(data[1], "key{key}x: new");
        if variant % 3 == 0 {
            let _ = writeln!(data[2], "key{key}x: own");
        }
    }
    let hosts: Arc<[_]> = HOSTS
        .map(|it| Facts::parse(&format!("who: {it}")).unwrap().with_name(format!("host-{it}")))
        .into();
    let [old, new] = [[&*data[0], ""], [&data[1], &data[2]]].map(|[common, own]| {
        let files = Memory::from_iter([
            ("hiera.yaml", HIERA),
            ("manifests/site.pp", &code),
            ("data/common.yaml", common),
            ("data/b.yaml", own),
        ]);
        let tree = Tree::open_in("hiera.yaml", Arc::new(files)).unwrap();
        Builder::default().fleet(tree, &hosts)
    });
    old.diff(&new, None)
}
