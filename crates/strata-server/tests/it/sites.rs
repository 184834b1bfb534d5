//! A repository with several sites.

use std::fs;
use std::sync::Arc;

use strata_diagnostics::SourceMap;
use strata_server::{Access, Explorer};
use strata_workspace::{Options, Settings, Sites};

use super::{api, get};

fn mixed(top: &std::path::Path) -> Arc<Explorer> {
    for (name, text) in [
        ("hiera.yaml", "{version: 5, hierarchy: [{name: Common, path: common.yaml}]}"),
        ("data/common.yaml", "motd: hello"),
        ("facts/web1.yaml", "role: web"),
        ("shop/values.yaml", "replicas: 1"),
        ("shop/values-live.yaml", "replicas: 3"),
    ] {
        fs::create_dir_all(top.join(name).parent().unwrap()).unwrap();
        fs::write(top.join(name), text).unwrap();
    }
    let settings = Settings::load(top, &SourceMap::default()).unwrap();
    let sites = Sites::find(&settings, &Options::default()).unwrap().selected;
    Explorer::of_sites(sites.iter().map(|it| it.checkout().unwrap()).collect(), Access::loopback())
        .unwrap()
}

#[test]
fn each_site_has_its_pages_and_links_to_the_others() {
    let top = tempfile::tempdir().unwrap();
    let explorer = mixed(top.path());
    assert!(get(&explorer, "/").body().contains(r#"href="/sites/settings/""#));

    let page = get(&explorer, "/sites/settings/");
    assert!(page.body().contains(r#"href="/sites/settings/hosts/live""#), "{}", page.body());
    assert!(page.body().contains(r#"href="/sites/settings/../../""#));
    assert_eq!(get(&explorer, "/hosts/live").status(), 404);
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
