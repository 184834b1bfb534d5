//! A layout loses nothing that matters, however it is folded, cut and fitted.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Facts, Tree};
use strata_site::diff::layout::{Compared, Extent, Layout, LayoutOptions, Line};
use strata_site::diff::{Change, Diff, Kind};
use strata_site::{Builder, HostId, records};

const HIERA: &str =
    "version: 5\nhierarchy: [{name: All, paths: ['%{facts.who}.yaml', common.yaml]}]";
const HOSTS: [&str; 4] = ["a", "b", "c", "d"];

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
fn diff(choices: &[u8]) -> Diff {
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
    old.diff_catalogs(&new, None)
}

fn text(line: &Line) -> String {
    line.pieces.iter().chain(&line.place).map(|it| it.text.as_str()).collect()
}

fn lines_of(layout: &Layout, host: HostId) -> Vec<String> {
    layout
        .blocks
        .iter()
        .filter(|it| it.hosts.contains(&host))
        .flat_map(|it| &it.lines)
        .map(text)
        .collect()
}

/// Counts the resources that some lines name, also as in `User[a, b and 3 more]`, before `absent` or `purged`.
fn removals(lines: &[String]) -> usize {
    let mut total = 0;
    let mut named = 0;
    for line in lines {
        if let Some((titles, _)) = line.split_once('[').and_then(|it| it.1.split_once(']')) {
            let more =
                titles.strip_suffix(" more").and_then(|it| it.rsplit(' ').next()?.parse().ok());
            named = titles.split(", ").count() + more.unwrap_or(0);
        }
        if line.contains("absent") || line.contains("purged") {
            total += named;
        }
    }
    total
}

pub(crate) fn a_cut_keeps_causes_failures_and_removals(choices: &[u8]) {
    let [columns, lines, choices @ ..] = choices else { return };
    let diff = diff(choices);
    let mut options = LayoutOptions::new(Compared::Sites);
    options.columns = 60 + usize::from(*columns % 100);
    options.max_lines = usize::from(*lines % 60);
    let layout = diff.layout(&options);
    let lines: Vec<_> = layout.blocks.iter().flat_map(|it| &it.lines).collect();
    let all = lines.iter().map(|it| text(it) + "\n").collect::<String>();
    assert!(
        lines.iter().all(|it| it.width() <= options.columns),
        "wider than {}:\n{all}",
        options.columns
    );

    for change in diff.groups.iter().flat_map(|it| &it.changes) {
        assert!(
            all.lines().any(|it| it.starts_with(&change.edit.key)),
            "no line for {}:\n{all}",
            change.edit.key
        );
    }
    for host in 0..HOSTS.len() as HostId {
        let own = lines_of(&layout, host);
        let mut removed = BTreeSet::new();
        for Change { edit, .. } in
            diff.resources.iter().filter(|it| it.hosts.contains(&host)).flat_map(|it| &it.changes)
        {
            assert!(!own.is_empty(), "host {host} is in no block:\n{all}");
            if let Some(error) = edit.new.error() {
                assert!(
                    own.concat().contains(error.message.split(' ').next_back().unwrap()),
                    "no failure:\n{all}"
                );
            }
            if edit.key.starts_with("Package[") || edit.path.ends_with("].ensure") {
                removed.insert(&edit.key);
            }
            if edit.kind == Kind::Removed {
                assert!(
                    all.contains("no longer managed") && own.concat().contains("Group"),
                    "{}:\n{all}",
                    edit.key
                );
            }
        }
        assert_eq!(removals(&own), removed.len(), "host {host}:\n{all}");
    }
}

pub(crate) fn a_whole_layout_has_all_of_the_json(choices: &[u8]) {
    let diff = diff(choices);
    let mut options = LayoutOptions::new(Compared::Sites);
    options.extent = Extent::Whole;
    options.max_lines = 0;
    let layout = diff.layout(&options);
    for group in diff.groups.iter().chain(&diff.resources).chain(&diff.no_effect) {
        for host in &group.hosts {
            let own = lines_of(&layout, *host).join("\n");
            for (field, value) in group.changes.iter().flat_map(records::change) {
                for (_, leaf) in value.leaves() {
                    let texts = match (field, leaf.as_str(), leaf.number_text()) {
                        // A line without a name is about the whole host.
                        ("key" | "path", Some("*"), _) => continue,
                        ("path", Some(path), _) => path.split('.').map(str::to_owned).collect(),
                        // A sign stands for the kind of change.
                        ("change", ..) | (_, None, None) => Vec::new(),
                        (_, Some(text), _) => text.lines().map(str::to_owned).collect(),
                        (_, _, Some(line)) => vec![format!(":{line}")],
                    };
                    for text in texts {
                        assert!(
                            own.contains(&text),
                            "host {host} lacks `{text}` of `{field}`:\n{own}"
                        );
                    }
                }
            }
        }
    }
}
