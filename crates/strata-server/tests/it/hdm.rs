//! The API of HDM. The shapes are those of its OpenAPI document.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use serde_json::json;
use strata_server::{Access, Checkout, Explorer};
use strata_workspace::{Options, Workspace};

use crate::api;

const HIERA: &str = "
version: 5
hierarchy:
  - {name: Per node, paths: ['nodes/%{trusted.certname}.yaml', 'roles/%{role}.yaml']}
  - {name: Common, datadir: shared/data/, glob: '*.yaml'}
";

fn explorer(top: &Path) -> Arc<Explorer> {
    let files = [
        ("environments/production/hiera.yaml", HIERA),
        (
            "environments/production/data/roles/web.yaml",
            "a::tls: false\na::ports: [80, 443]\nlookup_options: {}",
        ),
        ("environments/production/shared/data/common.yaml", "a::tls: '%{role}'\na.b: 0"),
        ("environments/staging/hiera.yaml", HIERA),
        ("environments/staging/shared/data/common.yaml", "a::next: 1"),
        ("environments/production/facts/web1.example.com.yaml", "role: web"),
    ];
    for (name, text) in files {
        fs::create_dir_all(top.join(name).parent().unwrap()).unwrap();
        fs::write(top.join(name), text).unwrap();
    }
    let checkout = Checkout::of(&Workspace::open(top, Options::default()).unwrap()).unwrap();
    Explorer::new(checkout, Access::loopback()).unwrap()
}

#[test]
fn environments_and_nodes_are_listed() {
    let top = tempfile::tempdir().unwrap();
    let (explorer, production) =
        (explorer(top.path()), json!({"name": "production", "in_use": true}));
    assert_eq!(
        api(&explorer, 200, "/v1/environments"),
        json!([production, {"name": "staging", "in_use": false}])
    );
    assert_eq!(
        api(&explorer, 200, "/v1/nodes"),
        json!([{"hostname": "web1.example.com", "environment": production}])
    );
}

#[test]
fn keys_start_with_lookup_options() {
    let top = tempfile::tempdir().unwrap();
    let explorer = explorer(top.path());
    let keys = json!([{"name": "lookup_options"}, {"name": "a.b"}, {"name": "a::ports"}, {"name": "a::tls"}]);
    assert_eq!(api(&explorer, 200, "/v1/nodes/web1.example.com/keys"), keys);
    assert_eq!(
        api(&explorer, 200, "/v1/environments/production/nodes/web1.example.com/keys"),
        keys
    );
}

#[test]
fn values_are_strings_as_written() {
    let top = tempfile::tempdir().unwrap();
    let explorer = explorer(top.path());
    let key = |name| api(&explorer, 200, &format!("/v1/nodes/web1.example.com/keys/{name}"));
    let levels = json!([
        {"hierarchy_name": "Per node", "files": [
            {"path": "nodes/web1.example.com.yaml", "value": null},
            {"path": "roles/web.yaml", "value": "false"},
        ]},
        {"hierarchy_name": "Common", "files": [{"path": "common.yaml", "value": "%{role}"}]},
    ]);
    assert_eq!(key("a::tls"), levels);
    assert_eq!(key("a::ports")[0]["files"][1]["value"], "- 80\n- 443");
    assert_eq!(key("a.b")[1]["files"][0]["value"], "0");
    assert_eq!(key("nobody")[1]["files"][0]["value"], json!(null));
}

#[test]
fn a_node_can_be_tried_in_another_environment() {
    let top = tempfile::tempdir().unwrap();
    let explorer = explorer(top.path());
    assert_eq!(
        api(&explorer, 200, "/v1/environments/staging/nodes/web1.example.com/keys"),
        json!([{"name": "a::next"}])
    );
    api(&explorer, 404, "/v1/environments/..%2Fproduction/nodes/web1.example.com/keys");
    api(&explorer, 404, "/v1/nodes/web2.example.com/keys");
}

#[test]
fn a_path_leaves_out_the_datadir_whatever_its_tokens_give() {
    let config = "
version: 5
defaults: {datadir: 'data/%{facts.zone}', data_hash: yaml_data}
hierarchy: [{name: All, paths: [roles/web.yaml, ../all.yaml, /etc/site.yaml]}]
";
    let explorer = crate::explorer(&[
        ("hiera.yaml", config),
        ("facts/none", "{}"),
        ("facts/one", "zone: fra"),
        ("facts/two", "zone: eu/fra"),
    ]);
    for host in ["none", "one", "two"] {
        let levels = api(&explorer, 200, &format!("/v1/nodes/{host}/keys/port"));
        let paths = [0, 1, 2].map(|at| &levels[0]["files"][at]["path"]);
        assert_eq!(paths, ["roles/web.yaml", "../all.yaml", "/etc/site.yaml"], "{host}");
    }
}
