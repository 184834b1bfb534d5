//! What the views say.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use strata_server::{Explorer, Route};
use strata_workspace::Sites;

use crate::laws::{SITE, get, open};
use crate::{api, explorer};

const FILES: &[(&str, &str)] = &[
    ("facts/web1", "role: web"),
    ("facts/web2", "role: web"),
    ("facts/db1", "role: db"),
    ("data/nodes/web1.yaml", "port: 8443"),
    ("data/roles/web.yaml", "port: 443\nusers:\n  bob: {shell: zsh}\nurl: \"h:%{lookup('port')}\""),
    (
        "data/common.yaml",
        "port: 80\nusers:\n  bob: {uid: 2, shell: sh}\nlookup_options: {users: {merge: deep}}",
    ),
];

fn at(file: &str, line: usize) -> Value {
    json!({"file": format!("data/{file}.yaml"), "line": line})
}

fn each(list: &Value, field: &str) -> Value {
    list.as_array().unwrap().iter().map(|it| it[field].clone()).collect()
}

#[test]
fn a_key_has_its_levels_as_written() {
    let answer = api(&explorer(FILES), 200, "/hosts/web2/keys/port");
    assert_eq!(answer["value"], 443);
    assert_eq!(each(&answer["levels"], "outcome"), json!(["no-file", "won", "shadowed"]));
    assert_eq!(each(&answer["levels"], "written"), json!([null, 443, 80]));
    assert_eq!(each(&answer["others"], "value"), json!([80, 8443, 443]));
}

#[test]
fn a_merge_has_the_origin_of_each_leaf() {
    let explorer = explorer(FILES);
    let answer = api(&explorer, 200, "/hosts/web1/keys/users");
    let leaves = json!([{"path": "bob.uid", "location": at("common", 3)}, {"path": "bob.shell", "location": at("roles/web", 3)}]);
    assert_eq!(answer["leaves"], leaves);
    let dropped = json!([{"path": "bob.shell", "reason": "shadowed", "by": at("roles/web", 3), "lost": at("common", 3)}]);
    assert_eq!(answer["dropped"], dropped);
    assert_eq!(
        api(&explorer, 200, "/hosts/web1/keys/users?merge=first")["value"],
        json!({"bob": {"shell": "zsh"}})
    );
    assert_eq!(api(&explorer, 200, "/hosts/web1/keys/users.bob.uid")["value"], 2);
}

#[test]
fn a_token_names_the_key_that_it_looks_up() {
    let answer = api(&explorer(FILES), 200, "/hosts/web1/keys/url");
    assert_eq!(
        answer["lookups"],
        json!([{"key": "port", "location": at("nodes/web1", 1), "value": 8443}])
    );
}

#[test]
fn a_count_of_hosts_leads_to_their_list() {
    let explorer = explorer(FILES);
    let rows = api(&explorer, 200, "/keys/users");
    let all = rows["values"][0]["hosts"]["all"].as_str().unwrap().strip_prefix("/api").unwrap();
    assert_eq!(each(&api(&explorer, 200, all)["hosts"], "name"), json!(["web1", "web2"]));
    let filtered = Route::Values("port".into()).with("where", "facts.role == 'web'").with("q", "2");
    assert_eq!(each(&api(&explorer, 200, &filtered.to_string())["values"], "value"), json!([443]));
}

#[test]
fn a_file_counts_where_its_values_win() {
    let file = api(&explorer(FILES), 200, "/files/data/roles/web.yaml");
    assert_eq!(file["hosts"]["first"], json!(["web1", "web2"]));
    assert_eq!(file["keys"][0]["shadowed"], json!([{"by": at("nodes/web1", 1), "hosts": 1}]));
    assert_eq!(
        (each(&file["keys"], "won"), each(&file["keys"], "merged")),
        (json!([1, 0, 2]), json!([0, 2, 0]))
    );
}

#[test]
fn without_facts_no_page_calls_a_file_unread() {
    let without = explorer(&FILES[3..]);
    for target in ["/files", "/files/data/roles/web.yaml"] {
        let page = get(&without, target);
        assert!(page.body().contains("This site has no facts"), "{target}");
        assert!(!page.body().contains("no host"), "{target}");
    }
    assert!(get(&without, "/files/data/common.yaml").body().contains(" without facts</a>"));
    assert_eq!(api(&without, 200, "/site")["has_facts"], false);

    let with = explorer(&FILES[2..]);
    assert!(get(&with, "/files/data/roles/web.yaml").body().contains("read by no host"));
}

#[test]
fn a_location_links_to_the_page_with_its_line() {
    let explorer = explorer(&[("data/common.yaml", &("\n".repeat(700) + "port: 80"))]);
    let page = get(&explorer, &Route::Key("any host".into(), "port".into()).to_string());
    assert!(
        page.body().contains(r#"href="/files/data/common.yaml?page=2#L701""#),
        "{}",
        page.body()
    );
    assert!(get(&explorer, "/files/data/common.yaml?page=2").body().contains(r#"id="L701""#));
}

#[test]
fn a_host_and_a_key_together_find_the_value() {
    let found = api(&explorer(FILES), 200, "/search?q=PORT+db");
    assert_eq!(each(&found["matches"], "page"), json!(["/hosts/db1/keys/port"]));
}

#[test]
fn any_name_has_an_address() {
    let (host, key) = ("<x-evil>/a?b#c%41", "<x-evil>");
    let answer = api(&explorer(SITE), 200, &Route::Key(host.into(), key.into()).to_string());
    assert_eq!((&answer["host"], &answer["key"]), (&json!(host), &json!(key)));
}

#[test]
fn a_wrong_name_gets_a_suggestion() {
    let explorer = explorer(FILES);
    let help = |status, target| api(&explorer, status, target)["error"]["help"].clone();
    assert_eq!(help(404, "/hosts/web1/keys/usres"), "did you mean `users`?");
    assert_eq!(help(404, "/files/data/comon.yaml"), "did you mean `data/common.yaml`?");
    assert_eq!(help(400, "/hosts?were=true"), "did you mean `where`?");
    assert_eq!(get(&explorer, "/hosts?utm_source=chat").status(), 200);
}

fn reload(explorer: &Explorer, files: &[(&str, &str)]) {
    let (site, checkout) = open(files);
    let changed: BTreeSet<_> = files.iter().map(|(path, _)| path.into()).collect();
    explorer.update(&Sites::from(site), &changed, |_| Ok(checkout.clone()));
}

#[test]
fn a_broken_data_file_is_the_answer_of_its_hosts() {
    let explorer = explorer(FILES);
    reload(&explorer, &[FILES, &[("data/roles/web.yaml", "url: [")]].concat());
    assert_eq!(
        api(&explorer, 200, "/hosts/web1/keys/url")["error"]["location"]["file"],
        "data/roles/web.yaml"
    );
    assert_eq!(api(&explorer, 200, "/hosts/db1/keys/port")["value"], 80);
}

#[test]
fn a_broken_hierarchy_keeps_the_pages_but_stops_the_api() {
    let explorer = explorer(FILES);
    reload(&explorer, &[FILES, &[("hiera.yaml", "version: [")]].concat());
    let page = get(&explorer, "/hosts/web1/keys/port");
    assert!(page.body().contains("last good state") && page.body().contains("8443"));
    api(&explorer, 503, "/hosts/web1/keys/port");
    reload(&explorer, FILES);
    api(&explorer, 200, "/hosts/web1/keys/port");
}

#[test]
fn the_openapi_document_has_every_parameter() {
    let document = api(&explorer(&[]), 200, "/openapi.json");
    let name = || "name".to_owned();
    let routes = [
        ("/api/hosts", Route::Hosts),
        ("/api/hosts/{host}", Route::Host(name())),
        ("/api/hosts/{host}/keys/{key}", Route::Key(name(), name())),
        ("/api/keys", Route::Keys),
        ("/api/keys/{key}", Route::Values(name())),
        ("/api/files", Route::Files),
        ("/api/files/{path}", Route::File(name())),
        ("/api/compare/hosts", Route::CompareHosts),
        ("/api/compare/revisions", Route::CompareRevisions),
        ("/api/findings", Route::Findings),
        ("/api/search", Route::Search),
    ];
    for (path, route) in routes {
        let listed = document["paths"][path]["get"]["parameters"].as_array().unwrap().iter();
        let listed = listed
            .map(|it| it["$ref"].as_str().map_or(it, |to| document.pointer(&to[1..]).unwrap()));
        let mut listed: Vec<_> = listed
            .filter(|it| it["in"] == "query")
            .map(|it| it["name"].as_str().unwrap())
            .collect();
        let mut known = route.parameters().to_vec();
        listed.sort_unstable();
        known.sort_unstable();
        assert_eq!(listed, known, "{path}");
    }
}

#[test]
fn a_new_host_has_the_pages_of_any_other() {
    let explorer = explorer(FILES);
    let model = api(&explorer, 200, "/hosts")["hosts"][0]["name"].as_str().unwrap().to_owned();
    let host = api(&explorer, 200, &format!("/new-host?model={model}&facts=role%3Dweb"));
    assert_eq!(host["name"], format!("like:{model} role=web"));
    assert!(host["facts"].as_object().unwrap().values().any(|it| it == "web"), "{host}");

    let name = format!("like:{model}%20role%3Dweb");
    let key = host["keys"][0]["key"].as_str().unwrap();
    assert_eq!(
        api(&explorer, 200, &format!("/hosts/{name}/keys/{key}"))["value"],
        host["keys"][0]["value"]
    );
    api(&explorer, 200, &format!("/compare/hosts?a={model}&b={name}"));
    assert_eq!(get(&explorer, "/new-host").status(), 200);
    assert_eq!(get(&explorer, "/new-host?name=web9&facts=role%3Dweb").status(), 200);
}

#[test]
fn the_facts_of_a_new_host_choose_no_file_outside_the_data() {
    let explorer = explorer(FILES);
    for facts in ["role=../../secret", "role=/etc/secret", "role=*", "role=%25{x}", "role="] {
        let error = api(
            &explorer,
            400,
            &format!(
                "/new-host?facts={}",
                facts.replace('=', "%3D").replace('{', "%7B").replace('}', "%7D")
            ),
        );
        assert!(
            error["error"]["message"].as_str().unwrap().contains("not a plain word"),
            "{error}"
        );
    }
}

#[test]
fn a_whole_name_of_a_host_finds_no_other() {
    let files = [
        ("facts/prod", "{}"),
        ("facts/preprod", "{}"),
        ("data/nodes/preprod.yaml", "db: {pool: 2}"),
    ];
    let found = api(&explorer(&files), 200, "/search?q=prod+pool&kind=key");
    let pages: Vec<_> = found["matches"].as_array().unwrap().iter().map(|it| &it["page"]).collect();
    assert_eq!(pages, ["/hosts/prod/keys/db.pool"]);
}

#[test]
fn a_search_finds_where_a_value_is_written() {
    let found = &api(&explorer(FILES), 200, "/search?q=zsh")["matches"];
    assert_eq!(each(found, "path"), json!(["users.bob.shell"]));
    assert_eq!(each(found, "location"), json!([at("roles/web", 3)]));
}

#[test]
fn a_search_finds_the_result_of_a_token() {
    let found = &api(&explorer(FILES), 200, "/search?q=h:8443")["matches"];
    assert_eq!(each(found, "path"), json!(["url"]));
    assert_eq!(each(found, "location"), json!([at("roles/web", 4)]));
}

#[test]
fn a_list_in_another_order_is_shown() {
    let lists = [("data/roles/web.yaml", "a: [x, y]"), ("data/common.yaml", "a: [y, x]")];
    let page = get(&explorer(&[&FILES[..3], &lists].concat()), "/keys/a");
    assert_eq!(page.body().matches(r#"class="members""#).count(), 2, "{}", page.body());
}

#[test]
fn a_parameter_has_its_text_and_its_default() {
    let class = "# @param port\n#   Where it\n#   listens.\n# @param tls On or off.\n\
                 class web (Integer $port = 80, $tls = true) {}";
    let explorer = explorer(&[FILES, &[("modules/web/manifests/init.pp", class)]].concat());
    for target in ["/keys/web::port", "/hosts/web1/keys/web::port"] {
        let parameter = &api(&explorer, 200, target)["parameter"];
        assert_eq!(parameter["description"], "Where it listens.", "{target}");
        assert_eq!(parameter["default"], "80", "{target}");
    }
}

#[test]
fn a_table_is_a_file_for_spreadsheets() {
    let files = [("facts/db1", "role: '=1+1'"), ("data/common.yaml", "mode: '0755'\nport: -1")];
    let explorer = explorer(&files);
    let rows =
        |target| get(&explorer, target).body().lines().skip(1).collect::<Vec<_>>().join("\n");
    assert_eq!(rows("/csv/hosts"), r#"db1,production,db1,"""=1+1""""#);
    let expected = r#"mode,"""0755""",data/common.yaml:1,
port,-1,data/common.yaml:2,"#;
    assert_eq!(rows("/csv/hosts/db1"), expected);
}
