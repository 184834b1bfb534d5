//! After any changes, a workspace answers as a fresh one does.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use strata_diagnostics::{Diagnostics, Format};
use strata_hiera::LookupKey;
use strata_workspace::{Change, Options, Workspace};
use tempfile::TempDir;

use crate::puppet_fleet;

const CONFIGS: [&str; 2] = [
    "{version: 5, hierarchy: [{name: N, path: 'nodes/%{trusted.certname}.yaml'},
        {name: R, path: 'roles/%{facts.role}.yaml'}, {name: C, path: common.yaml}]}",
    "{version: 5, hierarchy: [{name: Z, path: 'roles/%{facts.zone}.yaml'}, {name: G, glob: '*.yaml'}]}",
];

/// `roles/cache.yaml` is a link to the second.
const DATA_FILES: [&str; 5] = [
    "data/common.yaml",
    "data/roles/web.yaml",
    "data/roles/db.yaml",
    "data/nodes/h1.yaml",
    "data/extra.yaml",
];

const DATA: [&str; 8] = [
    "m::a: 1\nb: [x]",
    "m::a: &a two\nc: *a",
    "b: [y]\nlookup_options: {b: {merge: unique}}",
    "c: \"%{alias('m::a')}\"\nm::a: 010",
    "b: ['%{facts.zone}']",
    "lookup_options: {'^%{facts.role}': {merge: deep}, c: {convert_to: Sensitive}}",
    "b: [",
    "",
];

const CODE: [&str; 4] = [
    "class m (M::A $a, M::A $d = 1) {}",
    "class m (Integer $a) {}",
    "class m (Sensitive $a) { lookup('b') }",
    "class m (",
];

const ALIAS_FILE: &str = "modules/m/types/a.pp";
const ALIASES: [&str; 3] =
    ["type M::A = Integer", "type M::A = String", "type M::A = Variant[Scalar, Sensitive]"];

const FACTS: [&str; 3] = [
    r#"{"role": "web", "zone": "db"}"#,
    r#"{"role": "db", "zone": "web"}"#,
    r#"{"role": "cache", "zone": "none"}"#,
];

/// A file's new text, or `None` to remove it.
#[derive(Clone, Debug)]
struct Edit {
    path: &'static str,
    text: Option<&'static str>,
    is_in_memory: bool,
}

fn edit() -> impl Strategy<Value = Edit> {
    let of =
        |paths: &'static [&'static str], texts: &'static [&'static str], may_be_in_memory: bool| {
            let text = proptest::option::weighted(0.85, select(texts));
            (select(paths), text, any::<bool>()).prop_map(move |(path, text, is_in_memory)| Edit {
                path,
                text,
                is_in_memory: is_in_memory && may_be_in_memory,
            })
        };
    prop_oneof![
        8 => of(&DATA_FILES, &DATA, true),
        2 => of(&["modules/m/manifests/init.pp"], &CODE, true),
        2 => of(&[ALIAS_FILE], &ALIASES, true),
        2 => of(&["facts/h2.json", "facts/h3.json"], &FACTS, false),
        1 => select(&CONFIGS[..]).prop_map(|text| Edit { path: "hiera.yaml", text: Some(text), is_in_memory: false }),
        1 => of(&["strata.toml"], &["[lint]\nignore = ['unused-key']", "[site]\ndialect = 'puppet'"], false),
    ]
}

fn write(root: &Path, path: &str, text: Option<&str>) {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    match text {
        Some(text) => fs::write(path, text).unwrap(),
        None if path.exists() => fs::remove_file(path).unwrap(),
        None => {}
    }
}

fn site() -> TempDir {
    let site = TempDir::new().unwrap();
    write(site.path(), "hiera.yaml", Some(CONFIGS[0]));
    for (path, text) in DATA_FILES[..3].iter().zip(DATA) {
        write(site.path(), path, Some(text));
    }
    for (host, facts) in ["h0", "h1", "h2"].iter().zip(FACTS) {
        write(site.path(), &format!("facts/{host}.json"), Some(facts));
    }
    write(site.path(), "modules/m/manifests/init.pp", Some(CODE[0]));
    write(site.path(), ALIAS_FILE, Some(ALIASES[0]));
    write(site.path(), "manifests/site.pp", Some("include m"));
    std::os::unix::fs::symlink("web.yaml", site.path().join("data/roles/cache.yaml")).unwrap();
    site
}

/// Describes every row of every key, the errors of a catalog, and the findings in every data file.
fn describe(workspace: &Workspace, root: &Path) -> String {
    let fleet = puppet_fleet(workspace).unwrap();
    let mut text = format!("{:?}\n", fleet.names());
    for key in ["m::a", "b", "c"] {
        for row in fleet.rows(&LookupKey::root_only(key), None, None).unwrap() {
            writeln!(text, "{key}: {row:?}").unwrap();
        }
    }
    if let Err(errors) = fleet.catalog(0) {
        errors.render(workspace.sources(), Format::Concise, false, &mut text);
    }
    for path in DATA_FILES {
        for finding in workspace.findings_in(&root.join(path)).unwrap() {
            Diagnostics::from(finding).render(
                workspace.sources(),
                Format::Concise,
                false,
                &mut text,
            );
        }
    }
    text.replace(root.to_str().unwrap(), "")
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(40), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn changes_give_what_a_fresh_workspace_gives(steps in vec(vec(edit(), 1..3), 1..6)) {
        // The copy has all edits on its disk.
        let (site, copy) = (site(), site());
        let mut workspace = Workspace::open(site.path(), Options::default()).unwrap();
        describe(&workspace, site.path());
        for edits in steps {
            let mut changes = Vec::new();
            for Edit { path, text, is_in_memory } in edits {
                // A link to a file that exists only in memory leads nowhere.
                let is_in_memory = is_in_memory && (path != DATA_FILES[1] || site.path().join(path).exists());
                write(copy.path(), path, text);
                if !is_in_memory {
                    write(site.path(), path, text);
                }
                let path = site.path().join(path);
                changes.push(match text {
                    _ if !is_in_memory => Change::Saved(path),
                    Some(text) => Change::Text(path, text.to_owned()),
                    None => Change::Removed(path),
                });
            }
            workspace.apply(changes).unwrap();
            let fresh = Workspace::open(copy.path(), Options::default()).unwrap();
            prop_assert_eq!(describe(&workspace, site.path()), describe(&fresh, copy.path()));
        }
    }
}

#[test]
fn an_edit_of_code_parses_one_file() {
    let site = site();
    let mut workspace = Workspace::open(site.path(), Options::default()).unwrap();
    describe(&workspace, site.path());
    let next_address = |it: &Workspace| it.sources().add("probe", "".into()).base() as usize;
    // The class is kept, but its default for `d` must be checked against each new alias.
    for (alias, compiles) in
        [("type M::A = Scalar", true), ("type M::A = String", false), ("type M::A = Any", true)]
    {
        let before = next_address(&workspace) + 1;
        workspace.apply([Change::Text(site.path().join(ALIAS_FILE), alias.to_owned())]).unwrap();
        describe(&workspace, site.path());
        assert_eq!(puppet_fleet(&workspace).unwrap().catalog(0).is_ok(), compiles, "{alias}");
        // Each parsed text takes its length in addresses, and one more.
        assert_eq!(next_address(&workspace) - before, alias.len() + 1);
    }
}

#[test]
fn an_edit_of_code_keeps_the_data_that_code_loads() {
    let site = site();
    let loaded = "modules/m/files/ports.json";
    let code = "class m ($a) { fail(file('m/ports.json')) }";
    write(site.path(), loaded, Some(r#"{"port": "eighty"}"#));
    let mut workspace = Workspace::open(site.path(), Options::default()).unwrap();
    let mut type_code = || {
        let file = site.path().join("modules/m/manifests/init.pp");
        workspace.apply([Change::Text(file, code.to_owned())]).unwrap();
        (describe(&workspace, site.path()), workspace.sources().size())
    };
    let sizes: Vec<_> = (0..6).map(|_| type_code().1).collect();
    assert_eq!(sizes[3], sizes[5]);

    write(site.path(), loaded, Some(r#"{"port": "ninety"}"#));
    assert!(type_code().0.contains("ninety"));
}

#[test]
fn old_versions_do_not_pile_up() {
    let site = site();
    let mut workspace = Workspace::open(site.path(), Options::default()).unwrap();
    let file = site.path().join(DATA_FILES[0]);
    let comment = "#".repeat(1 << 20);
    let first_sources = Arc::clone(workspace.sources());
    for number in 0..20 {
        workspace.apply([Change::Text(file.clone(), format!("b: {number}\n{comment}"))]).unwrap();
        puppet_fleet(&workspace).unwrap();
        assert!(workspace.sources().size() < 4 << 20);
    }
    assert!(Arc::ptr_eq(&first_sources, workspace.sources()), "typing has read the site again");

    for number in 0..20 {
        fs::write(&file, format!("b: {number}\n{comment}")).unwrap();
        workspace.apply([Change::Saved(file.clone())]).unwrap();
        puppet_fleet(&workspace).unwrap();
        assert!(workspace.sources().size() < 9 << 20);
    }
}

#[test]
fn an_edited_list_of_hosts_counts_at_once() {
    let directory = TempDir::new().unwrap();
    fs::write(directory.path().join("hiera.yaml"), CONFIGS[0]).unwrap();
    let list = directory.path().join("strata-hosts.yaml");
    let mut workspace = Workspace::open(directory.path(), Options::default()).unwrap();
    assert_eq!(puppet_fleet(&workspace).unwrap().names(), ["any host"]);

    workspace.apply([Change::Text(list.clone(), "web1: {role: web}".into())]).unwrap();
    assert_eq!(puppet_fleet(&workspace).unwrap().names(), ["web1 (sample)"]);
    assert_eq!(workspace.findings_in(&list).unwrap(), [] as [strata_diagnostics::Diagnostic; 0]);

    workspace.apply([Change::Text(list.clone(), "web1: web".into())]).unwrap();
    assert!(puppet_fleet(&workspace).is_err());
    assert_eq!(workspace.findings_in(&list).unwrap()[0].code, "site-host-list");

    workspace.apply([Change::Removed(list)]).unwrap();
    assert_eq!(puppet_fleet(&workspace).unwrap().names(), ["any host"]);
}
