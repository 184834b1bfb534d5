//! No page or response shows a planted secret.

use std::collections::BTreeSet;

use serde_json::json;
use strata_server::{Explorer, Route};

use crate::laws::{SITE, check, get};
use crate::{api, explorer};

/// Follows every link, which must lead to a page, and asks for each page's JSON too. Returns the addresses.
fn crawl(explorer: &Explorer, starts: &[String]) -> BTreeSet<String> {
    api(explorer, 200, "/findings");
    let mut pending = starts.to_vec();
    let mut seen = BTreeSet::new();
    while let Some(address) = pending.pop() {
        if !seen.insert(address.clone()) {
            continue;
        }
        let page = get(explorer, &address);
        check(&page, &address);
        assert!(page.status() < 300 || starts.contains(&address), "{address} is a dead link");
        let hdm = address.replacen("/hosts/", "/v1/nodes/", 1);
        for target in BTreeSet::from([format!("/api{address}"), format!("/api{hdm}")]) {
            check(&get(explorer, &target), &target);
        }
        let links =
            page.body().split(" href=\"").skip(1).filter_map(|it| it.split(['"', '#']).next());
        pending.extend(links.filter(|it| it.starts_with('/')).map(|it| it.replace("&amp;", "&")));
    }
    seen
}

#[test]
fn no_link_leads_to_a_secret() {
    let pairs = [("web1", "db1"), ("db1", "broken")]
        .map(|(a, b)| Route::CompareHosts.with("a", a).with("b", b));
    let conditions = [
        "int(facts.token) > 0",
        "date(facts.token) > now()",
        "name matches facts.token + '('",
        "duration(facts.token) != nil",
        "fromJSON(facts.token)",
    ];
    let conditions = conditions.map(|it| Route::Hosts.with("node", "web1").with("where", it));
    let mut starts: Vec<_> = pairs.iter().chain(&conditions).map(ToString::to_string).collect();
    starts
        .extend(["/", "/hosts/web1/keys/vault::users.list", "/search?q=vault"].map(str::to_owned));
    let seen = crawl(&explorer(SITE), &starts);
    for address in [
        "/files/data/roles/unread.yaml",
        "/hosts/db1/keys/app::url",
        "/keys/vault::hocon",
        "/csv/hosts/web1",
    ] {
        assert!(seen.contains(address), "the crawl missed {address}");
    }
}

#[test]
fn a_search_does_not_confirm_a_guess() {
    let explorer = explorer(SITE);
    assert_eq!(api(&explorer, 200, "/search?q=unter2")["matches"], json!([]));
    assert_eq!(api(&explorer, 200, "/search?q=443")["matches"][0]["key"], "port");
}

#[test]
fn missing_keys_and_broken_files_have_no_dead_links() {
    let files = [
        ("facts/web1", "role: web"),
        ("facts/db1", "role: db"),
        ("data/roles/web.yaml", "gone: \"never closed"),
        ("data/common.yaml", "url: \"%{lookup('nowhere')}\"\n' padded ': 1"),
    ];
    let starts = ["/", "/hosts/web1/keys/gone", "/findings?file=site.pp"].map(str::to_owned);
    let seen = crawl(&explorer(&files), &starts);
    assert!(seen.contains("/findings?rule=syntax") && seen.contains("/hosts/db1/keys/url"));
    // The same files, without facts.
    crawl(&explorer(&files[2..]), &starts[..1]);
}

#[test]
fn secrets_stay_hidden_with_any_line_ending() {
    let (_, text) = SITE.iter().find(|(path, _)| *path == "data/common.yaml").unwrap();
    for ending in ["\r\n", "\r"] {
        let text = format!("\u{feff}{}", text.replace('\n', ending));
        let response = get(
            &explorer(&[SITE, &[("data/common.yaml", &text)]].concat()),
            "/files/data/common.yaml",
        );
        check(&response, ending);
        assert!(response.body().contains(" 80</span>"));
    }
}

#[test]
fn secrets_stay_hidden_while_their_options_or_their_class_cannot_be_read() {
    let options = "lookup_options: {'^app::': {convert_to: Sensitive}}\n";
    let broken_options = format!("{options}a: [");
    let causes = [
        [("data/common.yaml", &*broken_options), ("none", "")],
        [("modules/app/hiera.yaml", "version: five"), ("modules/app/data/common.yaml", options)],
        [("modules/app/manifests/init.pp", "class app(Sensitive $password {"), ("none", "")],
    ];
    for cause in causes {
        let rest = [("facts/web1", "role: web"), ("data/roles/web.yaml", "app::password: hunter2")];
        let seen = crawl(&explorer(&[cause, rest].concat()), &["/".to_owned()]);
        assert!(seen.contains("/files/data/roles/web.yaml"));
    }
}

#[test]
fn a_file_shows_everything_but_its_secrets() {
    let text = "\
# The database.
port: 5432 # TLS only
db:
  password: >
    ENC[PKCS7,hunter2
    hunter2]
  user: app

# Rotated in May.
vault::key: hunter2
after: {a: 'ENC[hunter2]', b: 2}
lookup_options: {vault::key: {convert_to: Sensitive}}
";
    for text in [text.to_owned(), format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        let file = api(&explorer(&[("data/common.yaml", &text)]), 200, "/files/data/common.yaml");
        let lines = file["lines"].as_array().unwrap().iter();
        let lines: Vec<_> =
            lines.map(|it| format!("{} {}", it["number"], it["text"].as_str().unwrap())).collect();
        let expected = [
            "1 # The database.",
            "2 port: 5432 # TLS only",
            "3 db:",
            "4   password: (sensitive)",
            "7   user: app",
            "8 ",
            "9 # …",
            "10 vault::key: (sensitive)",
            "11 after: {a: (sensitive), b: 2}",
            "12 lookup_options: {vault::key: {convert_to: Sensitive}}",
        ];
        assert_eq!(lines, expected);
    }
}

#[test]
fn the_rest_of_a_value_with_a_secret_is_shown() {
    let explorer = explorer(SITE);
    let users = api(&explorer, 200, "/hosts/web1/keys/users");
    assert_eq!(
        users["value"],
        json!({"alice": {"uid": 1, "password": "(sensitive)"}, "bob": {"uid": 2}}),
        "{users}"
    );
    assert_eq!(
        api(&explorer, 200, "/hosts/web1/keys/copy")["value"],
        json!(["plain", "(sensitive)"])
    );
}
