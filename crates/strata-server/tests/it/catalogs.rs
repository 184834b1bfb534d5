//! What the views say about the Puppet code.

use serde_json::json;

use crate::laws::get;
use crate::{api, explorer};

const FILES: &[(&str, &str)] = &[
    ("facts/web1", "role: web"),
    ("facts/db1", "role: db"),
    ("manifests/site.pp", "lookup('classes', Array, 'unique').include"),
    (
        "modules/web/manifests/init.pp",
        "class web (Sensitive $word, $port = 80, $user = 'www') {
           file { '/etc/web': content => \"${word.unwrap}\", owner => $user, mode => '<b>' }
         }",
    ),
    ("modules/base/manifests/init.pp", "class base {}"),
    ("data/roles/web.yaml", "classes: [web]\nweb::user: nginx\nweb::word: planted"),
    ("data/roles/db.yaml", "classes: [absent::really, base::nothing]"),
    ("data/common.yaml", "classes: [base]\nlookup_options: {web::word: {convert_to: Sensitive}}"),
];

#[test]
fn a_host_has_classes_and_resources() {
    let explorer = explorer(FILES);
    let answer = api(&explorer, 200, "/hosts/web1/catalog?q=/etc");
    assert_eq!(answer["classes"], json!(["web", "base"]));
    assert_eq!(answer["resources"].as_array().unwrap().len(), 1);
    assert_eq!(answer["resources"][0]["parameters"]["owner"], "nginx");
    let page = get(&explorer, "/hosts/web1/catalog").body().to_owned();
    assert!(page.contains("/hosts/web1/keys/web::user") && page.contains("&lt;b&gt;"), "{page}");
    assert!(!page.contains("planted") && !answer.to_string().contains("planted"), "{page}");
}

#[test]
fn a_host_that_fails_has_its_error() {
    let answer = api(&explorer(FILES), 200, "/hosts/db1/catalog");
    assert!(answer["error"]["message"].as_str().unwrap().contains("class"), "{answer}");
    assert_eq!(answer["resources"], json!([]));
}

#[test]
fn a_key_is_merged_as_its_call_asks() {
    let explorer = explorer(FILES);
    let answer = api(&explorer, 200, "/hosts/web1/keys/classes");
    assert_eq!(answer["value"], json!(["web", "base"]));
    assert_eq!(answer["calls"][0]["location"], json!({"file": "manifests/site.pp", "line": 1}));
    assert_eq!(
        api(&explorer, 200, "/hosts/web1/keys/classes?merge=first")["value"],
        json!(["web"])
    );
}

#[test]
fn a_parameter_without_data_has_its_default() {
    let answer = api(&explorer(FILES), 200, "/hosts/web1/keys/web::port");
    assert_eq!(answer["missing"], true);
    assert_eq!(answer["parameter"]["default"], "80");
}

#[test]
fn an_empty_catalog_says_why_and_takes_a_fact() {
    let explorer = explorer(&[
        ("facts/web1", "role: web"),
        ("manifests/site.pp", "node web1 { if $facts['tier'] == 'gold' { package { 'gold': } } }"),
    ]);
    let page = get(&explorer, "/hosts/web1/catalog").body().to_owned();
    for part in ["node web1", "<code>tier</code>, which this host lacks", r#"name="facts""#] {
        assert!(page.contains(part), "{part}: {page}");
    }
    let answer = api(&explorer, 200, "/hosts/web1/catalog?facts=tier=gold");
    assert_eq!(answer["resources"][0]["title"], "gold");
    api(&explorer, 404, "/hosts/web2/catalog?facts=tier=gold");
    let refused = get(&explorer, "/hosts/web1/catalog?facts=tier=../a");
    assert!(refused.status() == 400 && refused.body().contains(r#"name="facts""#));
}
