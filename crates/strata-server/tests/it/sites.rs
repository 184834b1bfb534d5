//! A repository with several sites.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::Config;
use strata_diagnostics::SourceMap;
use strata_server::{Access, Checkout, Explorer};
use strata_workspace::{Options, Sites, load_settings};

use super::{api, get};

fn mixed(top: &Path) -> Arc<Explorer> {
    write_all(
        top,
        &[
            ("hiera.yaml", "{version: 5, hierarchy: [{name: Common, path: common.yaml}]}"),
            ("data/common.yaml", "motd: hello"),
            ("facts/web1.yaml", "role: web"),
            ("shop/values.yaml", "replicas: 1"),
            ("shop/values-live.yaml", "replicas: 3"),
        ],
    );
    explorer_of(top)
}

pub(crate) fn write_all(top: &Path, files: &[(&str, &str)]) {
    for (name, text) in files {
        fs::create_dir_all(top.join(name).parent().unwrap()).unwrap();
        fs::write(top.join(name), text).unwrap();
    }
}

pub(crate) fn explorer_of(top: &Path) -> Arc<Explorer> {
    let settings = load_settings(top, &SourceMap::default()).unwrap();
    let sites = Sites::find(&settings, &Options::default()).unwrap();
    Explorer::of_sites(&sites, Access::loopback(), |site| Checkout::of(site)).unwrap()
}

#[test]
fn each_site_has_its_pages_and_links_to_the_others() {
    let top = tempfile::tempdir().unwrap();
    let explorer = mixed(top.path());
    assert!(get(&explorer, "/").body().contains(r#"href="/sites/settings/""#));

    let page = get(&explorer, "/sites/settings/");
    assert!(page.body().contains(r#"href="/sites/settings/hosts/live""#), "{}", page.body());
    assert!(page.body().contains(r#"href="/sites/hiera/""#));
    assert_eq!(get(&explorer, "/sites/hiera/hosts/live").status(), 404);
    assert_eq!(get(&explorer, "/sites/ansible/").status(), 404);
}

#[test]
fn an_address_without_a_site_goes_to_the_one_with_its_host() {
    let top = tempfile::tempdir().unwrap();
    let explorer = mixed(top.path());
    assert_eq!(api(&explorer, 200, "/hosts/live/keys/replicas")["value"], 3);
    assert_eq!(api(&explorer, 200, "/hosts/web1/keys/motd")["value"], "hello");
}

#[test]
fn a_site_in_a_directory_does_not_take_over_the_top() {
    let top = tempfile::tempdir().unwrap();
    for (name, text) in [
        ("ansible.cfg", "[defaults]\ninventory = hosts"),
        ("hosts", "web1"),
        ("app/strata.toml", "[[settings]]\nname = 'live'\nfiles = ['app.yaml']"),
        ("app/app.yaml", "port: 80"),
    ] {
        fs::create_dir_all(top.path().join(name).parent().unwrap()).unwrap();
        fs::write(top.path().join(name), text).unwrap();
    }
    assert_eq!(api(&explorer_of(top.path()), 200, "/hosts")["hosts"][0]["name"], "web1");
}

#[test]
fn a_further_site_changes_no_address() {
    let top = tempfile::tempdir().unwrap();
    let before = api(&mixed(top.path()), 200, "/sites/settings/hosts");
    fs::create_dir(top.path().join("app")).unwrap();
    let site_file = "[[settings]]\nname = 'other'\nfiles = ['app.yaml']";
    fs::write(top.path().join("app/strata.toml"), site_file).unwrap();
    fs::write(top.path().join("app/app.yaml"), "port: 80").unwrap();
    let explorer = explorer_of(top.path());
    assert_eq!(api(&explorer, 200, "/sites/settings/hosts"), before);
    let sites = api(&explorer, 200, "/site")["sites"].clone();
    let start = sites[2]["page"].as_str().unwrap();
    assert!(start.ends_with("app:settings/"), "{start}");
    assert_eq!(api(&explorer, 200, &format!("{start}hosts"))["hosts"][0]["name"], "other");
}

#[test]
fn a_site_that_goes_and_comes_back_has_one_tab() {
    let top = tempfile::tempdir().unwrap();
    let site_file = top.path().join("strata.toml");
    let settings = "[[settings]]\nname = 'shop'\nfiles = ['shop.yaml']\n";
    fs::write(top.path().join("shop.yaml"), "port: 80").unwrap();
    fs::write(&site_file, settings).unwrap();
    let options = Options::default();
    let found = load_settings(top.path(), &SourceMap::default()).unwrap();
    let mut sites = Sites::find(&found, &options).unwrap();
    let mut names_after = |text: &str| {
        fs::write(&site_file, text).unwrap();
        sites.apply(&[site_file.clone()].into());
        sites.search_again(&options);
        Vec::from_iter(sites.selected.iter().map(|site| site.name()))
    };
    for _ in 0..2 {
        fs::create_dir(top.path().join("app")).unwrap();
        fs::write(top.path().join("app/main.tf"), "variable size { default = 1 }").unwrap();
        let both = format!("{settings}[[stack]]\ndirectory = 'app'\n");
        assert_eq!(names_after(&both), ["stacks", "settings"]);
        fs::remove_dir_all(top.path().join("app")).unwrap();
        assert_eq!(names_after(settings), ["settings"]);
    }
}

#[test]
fn a_search_names_a_site_that_cannot_be_read() {
    let top = tempfile::tempdir().unwrap();
    fs::create_dir(top.path().join("app")).unwrap();
    fs::write(top.path().join("app/strata.toml"), "[[settings").unwrap();
    let explorer = mixed(top.path());
    let found = api(&explorer, 200, "/search?q=absent");
    assert!(found["not_searched"][0].as_str().unwrap().ends_with("app"), "{found}");
    assert!(get(&explorer, "/search?q=absent").body().contains("was not searched"));
}

#[test]
fn a_search_covers_all_sites() {
    let top = tempfile::tempdir().unwrap();
    let explorer = mixed(top.path());
    let found = api(&explorer, 200, "/search?q=replicas&kind=key");
    assert_eq!(found["matches"], serde_json::json!([]));
    let page = found["in_other_sites"][0]["page"].as_str().unwrap();
    assert!(get(&explorer, page).body().contains("values-live.yaml"));
    assert!(get(&explorer, "/search?q=replicas").body().contains(&format!(r#"href="{page}""#)));
}

#[test]
fn the_page_of_a_toml_layer_has_its_text_and_no_secret() {
    let top = tempfile::tempdir().unwrap();
    let site_file = "[[settings]]\nname = 'live'\nfiles = ['app.toml']";
    let layer = "# was: hunter1\nport = 80\n[db]\nurl = 'postgres://app:hunter2@db/app'\n";
    fs::write(top.path().join("strata.toml"), site_file).unwrap();
    fs::write(top.path().join("app.toml"), layer).unwrap();
    let explorer = explorer_of(top.path());

    let expected = serde_json::json!([
        {"number": 1, "text": "# …"},
        {"number": 2, "text": "port = 80"},
        {"number": 3, "text": "[db]"},
        {"number": 4, "text": "url = (sensitive)"},
    ]);
    // The name is absolute, because the test runs in another directory.
    let path = top.path().join("app.toml").display().to_string();
    let target = format!("/files/{}", path.replace('/', "%2F"));
    assert_eq!(api(&explorer, 200, &target)["lines"], expected);
    let page = get(&explorer, &target);
    assert!(page.status() == 200 && !page.body().contains("hunter"));
}

/// The files of a site of each kind, and of one that does not open.
const SITES: [&[(&str, &str)]; 7] = [
    &[
        ("hiera.yaml", "{version: 5, hierarchy: [{name: Common, path: common.yaml}]}"),
        ("data/common.yaml", "{motd: a, motd: b}"),
        ("facts/web1.yaml", "role: web"),
    ],
    &[("values.yaml", "size: 1"), ("values-live.yaml", "size: 1")],
    &[("main.tf", "variable size { default = 1 }"), ("terraform.tfvars", "sise = 2")],
    &[("strata.toml", "[[settings]]\nname = 'live'\nfiles = ['app.yaml']"), ("app.yaml", "a: 1")],
    &[("strata.toml", "[[stack]]\ndirectory = '.'"), ("main.tf", "variable size { default = 1 }")],
    &[("strata.toml", "[ansible.inventories]\nlive = ['hosts']"), ("hosts", "db1")],
    &[("strata.toml", "[[settings")],
];

#[derive(Clone, Debug)]
enum SiteChange {
    Add(&'static str, usize),
    Move(&'static str, &'static str),
    Remove(&'static str),
}

impl SiteChange {
    fn any() -> impl Strategy<Value = Self> {
        let place = || prop::sample::select(&["one", "two", "three"][..]);
        prop_oneof![
            2 => (place(), 0..SITES.len()).prop_map(|(place, site)| Self::Add(place, site)),
            1 => (place(), place()).prop_map(|(from, to)| Self::Move(from, to)),
            1 => place().prop_map(Self::Remove),
        ]
    }

    /// Returns the paths that a watcher would report.
    fn apply(&self, top: &Path) -> Vec<PathBuf> {
        let (Self::Add(place, _) | Self::Move(_, place) | Self::Remove(place)) = self;
        let mut changed = vec![top.join(place)];
        if changed[0].exists() {
            fs::remove_dir_all(&changed[0]).unwrap();
        }
        match self {
            Self::Add(_, site) => write_all(&changed[0], SITES[*site]),
            Self::Move(from, _) if top.join(from).exists() => {
                fs::rename(top.join(from), &changed[0]).unwrap();
                changed.push(top.join(from));
            }
            _ => {}
        }
        changed
    }
}

/// Takes the steps of `strata serve`.
fn reload(explorer: &Explorer, sites: &mut Sites, changed: &BTreeSet<PathBuf>) {
    let mut applied = sites.apply(changed);
    explorer.update(sites, changed, |at| {
        std::mem::replace(&mut applied[at], Ok(()))?;
        Checkout::of(&sites.selected[at])
    });
}

/// Returns the address of each tab, with its hosts and its findings.
fn tabs(explorer: &Explorer) -> Vec<[String; 3]> {
    let mut all = Vec::new();
    for site in api(explorer, 200, "/site")["sites"].as_array().unwrap() {
        let page = site["page"].as_str().unwrap();
        let answer = |path: &str| get(explorer, &format!("/api{page}{path}")).body().to_owned();
        // A site that breaks keeps its address, so that its open pages stay.
        let is_broken = answer("hosts").starts_with(r#"{"error""#);
        let tab = if is_broken { &site["site"] } else { site };
        all.push([tab.to_string(), answer("hosts"), answer("findings")]);
    }
    all
}

proptest! {
    #![proptest_config(Config { cases: strata_testing::cases(400), failure_persistence: None, ..Config::default() })]

    #[test]
    fn the_tabs_are_those_of_a_fresh_server(
        batches in prop::collection::vec(prop::collection::vec(SiteChange::any(), 1..3), 1..5),
    ) {
        let top = tempfile::tempdir().unwrap();
        write_all(top.path(), SITES[0]);
        let options = Options::default();
        let settings = load_settings(top.path(), &SourceMap::default()).unwrap();
        let mut sites = Sites::find(&settings, &options).unwrap();
        let explorer = Explorer::of_sites(&sites, Access::loopback(), |site| Checkout::of(site)).unwrap();
        for batch in batches {
            let changed = batch.iter().flat_map(|change| change.apply(top.path())).collect();
            reload(&explorer, &mut sites, &changed);
            if sites.search_again(&options) {
                reload(&explorer, &mut sites, &BTreeSet::new());
            }
            prop_assert_eq!(tabs(&explorer), tabs(&explorer_of(top.path())));
        }
    }
}
