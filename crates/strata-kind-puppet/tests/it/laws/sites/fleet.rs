//! Laws for rows, diffs, files and tests.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::OldAndNew;
use strata_hiera::diagnostics::SourceFile;
use strata_hiera::value::{Key, Map, json};
use strata_hiera::{Facts, LookupKey, Outcome, Query, Value};
use strata_kind_puppet::Fleet;
use strata_site::diff::{Change, Diff, Kind};
use strata_site::{AnyFile as _, AnyFleet, HostId, State};

use super::case::{Case, FILES, HIERA, KEYS};

/// Lines that the laws of `lint` cannot have, because a site calls their results unknown.
const EXTRAS: [&str; 14] = [
    "c: 'to %{trusted.certname}'",
    "m::a: {'%{trusted.certname}': ['%{trusted.hostname}']}",
    "m::b: '%{nobody}'",
    "m::b: {l: [p], k: 2}",
    "c: \"%{lookup('m::b')}\"",
    "lookup_options: {'m::%{zone}': {merge: unique}}",
    "lookup_options: {c: {merge: \"%{lookup('m::a')}\"}}",
    "lookup_options: {'^m::%{zone}': {merge: deep}}",
    "lookup_options: {'^%{role}|m::%{zone}': {merge: unique}, '^m::': {merge: hash}}",
    "lookup_options: {'m::%{zone}': {merge: unique}, m::a: {merge: deep}}",
    "lookup_options: {'m::%{zone}': ~}",
    "lookup_options: {'^m::%{facts.tags.0}?b': {convert_to: Array}}",
    "lookup_options: {'^m::': {merge: {strategy: deep, knockout_prefix: '%{zone}'}}}",
    "broken: [",
];

type Found = Result<Option<Value>, ()>;

/// Each host is in the one row that has the result of its own lookup.
pub(crate) fn rows_equal_lookups(choices: &[u8]) {
    let [_, case] = sides(choices);
    let (fleet, own) = (fleet(&case), case.values());
    for (at, key) in KEYS.into_iter().enumerate() {
        let rows = fleet.rows(&LookupKey::root_only(key), None, None).unwrap();
        for (host, own) in (0..).zip(own.chunks(KEYS.len())) {
            let rows: Vec<_> = rows.iter().filter(|row| row.hosts.contains(&host)).collect();
            let found = match &rows[..] {
                [row] if row.state == State::Unknown => Err(()),
                [row] if row.state.error().is_some() => Err(()),
                [row] => Ok(row.state.value().cloned()),
                _ => panic!("host {host} is in {rows:?}"),
            };
            assert_eq!(bare(&found), bare(&own[at]), "{key} of host {host} in {case:#?}");
        }
    }
}

/// The changes that reach a host are the differences between its own lookups on both sides.
pub(crate) fn diffs_equal_lookups(choices: &[u8]) {
    let cases = sides(choices);
    let diff = fleet(&cases[0]).diff(&fleet(&cases[1]), Some(&|_| true));
    let own = cases.each_ref().map(Case::values);
    for host in 0..cases[0].hosts.len() {
        let changes = by_key(&diff, host as HostId);
        for (at, key) in KEYS.into_iter().enumerate() {
            let context = || format!("{key} of host {host} in {cases:#?}\n{diff:#?}");
            let found = changes.get(key).map_or(&[][..], Vec::as_slice);
            let is_broken = changes.contains_key("*") || key != "c" && changes.contains_key("m::*");
            let kinds: Vec<_> = found.iter().map(|change| change.edit.kind).collect();
            match own.each_ref().map(|own| &own[host * KEYS.len() + at]) {
                [Ok(_), Ok(_)] if is_broken => panic!("nothing is broken for {}", context()),
                [Ok(old), Ok(new)] if found.iter().copied().any(is_secret) => {
                    assert_ne!(old, new, "{}", context());
                }
                [Ok(old), Ok(new)] => {
                    let maps = [old, new].map(|it| {
                        Some((Map::from_iter(it.clone().map(|it| (Key::new(key), it))), ()))
                    });
                    let alone =
                        Diff::of_maps(&["alone"], |_| Ok::<_, ()>(maps.clone().into())).unwrap();
                    let expected = alone.groups.iter().flat_map(|group| &group.changes);
                    assert_eq!(
                        lines(found.iter().copied(), host),
                        lines(expected, host),
                        "{}",
                        context()
                    );
                    assert_eq!(found.is_empty(), old == new, "{}", context());
                }
                _ if is_broken || diff.unknown.contains(key) && kinds.is_empty() => {
                    assert_eq!(kinds, []);
                }
                [Ok(_), Err(())] => assert_eq!(kinds, [Kind::Fails], "{}", context()),
                [Err(()), Ok(_)] => assert_eq!(kinds, [Kind::Recovers], "{}", context()),
                [Err(()), Err(())] => {
                    assert!(matches!(kinds[..], [] | [Kind::Fails]), "{}", context());
                }
            }
        }
    }
}

/// Two hosts of one fleet differ as two fleets of one host do.
pub(crate) fn hosts_differ_as_fleets_do(choices: &[u8]) {
    let [_, case] = sides(choices);
    let alone = |host: usize| Fleet::new(case.tree(), &[case.hosts[host].clone()].into());
    let whole = fleet(&case);
    let [together, apart] = [
        whole.diff_hosts(
            OldAndNew { old: 0, new: 1 },
            None,
            strata_site::diff::DiffPaths::default(),
        ),
        alone(0).diff(&alone(1), Some(&|_| true)),
    ];
    // Two fleets skip a key whose inputs are equal. For two hosts, an unknown value may still differ.
    let states = |key: &str| {
        [0, 1].map(|host| whole.lookup(host, &LookupKey::root_only(key), None).unwrap().0)
    };
    for key in &together.unknown {
        assert!(states(key).contains(&State::Unknown), "{key} in {case:#?}");
    }
    // Which keys are hidden, or known, also depends on the other hosts of a fleet.
    let secret =
        changes(&together).chain(changes(&apart)).filter(|it| is_secret(it)).map(|it| &it.edit.key);
    let mut skipped: BTreeSet<_> = secret.chain(&apart.unknown).map(String::as_str).collect();
    // So does whether two errors differ, because the message about a secret has no details.
    skipped.extend(
        KEYS.into_iter().filter(|key| states(key).iter().all(|state| state.error().is_some())),
    );
    let plain = |diff| lines(changes(diff).filter(|it| !skipped.contains(it.edit.key.as_str())), 1);
    assert_eq!(plain(&together), plain(&apart), "{case:#?}");
}

/// A file's value wins, is merged or is shadowed for as many hosts as their own explanations say.
pub(crate) fn fates_equal_explanations(choices: &[u8]) {
    let [_, case] = sides(choices);
    let (fleet, tree) = (fleet(&case), case.tree());
    for key in KEYS {
        let explain = |host: &Facts| {
            tree.host(host.clone()).explain(&LookupKey::root_only(key), &Query::default())
        };
        let explanations: Vec<_> = case.hosts.iter().map(explain).collect();
        if explanations.iter().any(|it| it.result.is_err()) {
            continue;
        }
        for file in fleet.files().into_iter().filter_map(|path| fleet.file(path)) {
            let levels = explanations.iter().flat_map(|it| &it.levels);
            let levels = levels.filter(|level| level.place.as_deref() == Some(file.path()));
            let count =
                |is: fn(&Outcome) -> bool| levels.clone().filter(|it| is(&it.outcome)).count();
            let own = [
                count(|it| matches!(it, Outcome::Won(_))),
                count(|it| matches!(it, Outcome::Merged(_))),
            ];
            let fate = file.fate(key);
            let shadowed = count(|it| matches!(it, Outcome::Shadowed(_)));
            // An explanation leaves out a `default_hierarchy` that the lookup does not reach.
            let agrees = own == [fate.won, fate.merged]
                && (shadowed == fate.shadowed.values().sum::<usize>()
                    || file.path().ends_with("default.yaml"));
            assert!(
                agrees || fate.unknown > 0,
                "{key} in {}: {fate:?} {own:?}\n{case:#?}",
                file.path()
            );
        }
    }
}

/// A test fails for exactly the hosts whose own lookups contradict it.
pub(crate) fn tests_equal_lookups(choices: &[u8]) {
    const TESTS: &str = "
- expect: {c: 1}
- absent: [m::b]
- where: facts.role != 'db'
  assert: ['lookup(\"m::a\", nil) == lookup(\"c\", nil) or facts.zone == \"a\"']
";
    let [_, case] = sides(choices);
    let tests =
        strata_site::test::read(&SourceFile::new("tests.yaml", TESTS), Fleet::ABOUT, case.dialect)
            .unwrap();
    let all: Vec<_> = (0..case.hosts.len() as HostId).collect();
    let (verdicts, own) = ((&fleet(&case) as &dyn AnyFleet).test(&tests, &all), case.values());
    for (host, own) in own.chunks(KEYS.len()).enumerate() {
        let fact = |name: &str| case.hosts[host].values.get(name.into()).and_then(Value::as_str);
        let [a, b, c] = [0, 1, 2].map(|at| bare(&own[at]));
        let or_nil = |found: &Found| found.clone().map(|value| value.unwrap_or(Value::NULL));
        let agree = or_nil(&a).and_then(|a| Ok(a == or_nil(&c)? || fact("zone") == Some("a")));
        let holds = [
            c == Ok(Some(Value::int(1))),
            b == Ok(None),
            fact("role") == Some("db") || agree == Ok(true),
        ];
        for (verdict, holds) in verdicts.iter().zip(holds) {
            let mut problems = verdict.failures.iter().flat_map(|failure| &failure.problems);
            let fails = problems.any(|(_, hosts)| hosts.contains(&(host as HostId)));
            assert!(
                fails != holds || !holds && verdict.is_incomplete,
                "host {host}: {verdict:?}\n{case:#?}"
            );
        }
    }
}

/// Returns a site, and the same site after a few edits.
fn sides(choices: &[u8]) -> [Case; 2] {
    let mut rest = choices.iter().rev();
    let mut pick = |count: usize| rest.next().map_or(0, |byte| usize::from(*byte) % count);
    let mut edited = choices.to_vec();
    for _ in 0..pick(4) {
        if let Some(byte) = edited.get_mut(pick(64)) {
            *byte = pick(256) as u8;
        }
    }
    let (mut old, mut new) = (Case::new(choices), Case::new(&edited));
    (new.hosts, new.dialect) = (old.hosts.clone(), old.dialect);
    for _ in 0..pick(4) {
        let (file, line) =
            (format!("{}.yaml", FILES[pick(FILES.len())]), EXTRAS[pick(EXTRAS.len())]);
        for case in [&mut new, &mut old].into_iter().take(1 + pick(2)) {
            case.files.get_mut(&file).unwrap().push(line.to_owned());
        }
    }
    let mut hiera: Vec<_> = HIERA.lines().map(str::to_owned).collect();
    let (first, second) = (3 + pick(4), 3 + pick(4));
    match pick(8) {
        0 => hiera.swap(first, second),
        1 => drop(hiera.remove(first)),
        2 => drop(hiera.drain(3..6)),
        _ => {}
    }
    new.files.insert("hiera.yaml".to_owned(), hiera);
    [old, new]
}

fn fleet(case: &Case) -> Fleet {
    Fleet::new(case.tree(), &case.hosts.clone().into())
}

fn bare(found: &Found) -> Found {
    found.clone().map(|value| value.map(|value| value.unmark_deep().0))
}

fn changes(diff: &Diff) -> impl Iterator<Item = &Change> {
    diff.groups.iter().flat_map(|group| &group.changes)
}

fn is_secret(change: &Change) -> bool {
    change.edit.old.has_secret() || change.edit.new.has_secret()
}

fn by_key(diff: &Diff, host: HostId) -> BTreeMap<&str, Vec<&Change>> {
    let mut changes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for change in
        diff.groups.iter().filter(|it| it.hosts.contains(&host)).flat_map(|it| &it.changes)
    {
        changes.entry(change.edit.key.as_str()).or_default().push(change);
    }
    changes
}

/// Describes changes with the host's name in place of its tokens.
fn lines<'c>(changes: impl Iterator<Item = &'c Change>, host: usize) -> BTreeSet<(String, usize)> {
    let options = json::Options { order: json::Order::Sorted, ..json::Options::default() };
    let mut counts = BTreeMap::new();
    for Change { edit, .. } in changes {
        let [old, new] = [&edit.old, &edit.new]
            .map(|it| it.value().map(|it| json::write(it, &options).unwrap()));
        let line = format!("{} {:?} {old:?} {new:?}", edit.path, edit.kind);
        *counts.entry(line.replace("%{trusted.certname}", &format!("h{host}"))).or_default() += 1;
    }
    counts.into_iter().collect()
}
