//! Who gets an answer, and the limits of a request.

use strata_server::{Access, Explorer, Route, limits};

use crate::laws::{checkout, get};
use crate::{api, explorer};

const TOKEN: &str = "0123456789:abcdef";

fn statuses<const N: usize>(access: Access, headers: [&str; N]) -> [u16; N] {
    let explorer = Explorer::new(checkout(&[]), access).unwrap();
    headers.map(|it| {
        explorer.respond(format!("GET /api/site HTTP/1.1\r\n{it}\r\n\r\n").as_bytes()).status()
    })
}

#[test]
fn only_the_servers_own_names_are_answered() {
    let own = ["Host: localhost:7878", "host: LOCALHOST.", "Host: 127.0.0.1", "Host: [::1]:80"];
    assert_eq!(statuses(Access::loopback(), own), [200; 4]);
    let foreign = [
        "Host: evil.example",
        "Host: localhost.evil.example",
        "Host: 127.0.0.1.evil.example",
        "Host: 192.0.2.1",
    ];
    assert_eq!(statuses(Access::loopback(), foreign), [403; 4]);
    assert_eq!(statuses(Access::network(), foreign), [403, 403, 403, 200]);
    let named = Access::loopback().with_names(["Evil.example".to_owned()]);
    assert_eq!(statuses(named, foreign), [200, 403, 403, 403]);
    let malformed =
        ["X: y", "Host: localhost\r\nHost: evil.example", "Host: evil.example@localhost", "Host:"];
    assert_eq!(statuses(Access::loopback(), malformed), [400; 4]);
}

#[test]
fn a_whole_url_as_the_target_names_the_server() {
    let explorer = explorer(&[]);
    let status = |target: &str, host: &str| {
        explorer
            .respond(format!("GET {target} HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes())
            .status()
    };
    assert_eq!(status("http://localhost:7878/api/site", "evil.example"), 200);
    assert_eq!(status("http://localhost", "localhost"), 200);
    assert_eq!(status("http://evil.example/api/site", "localhost"), 403);
    assert_eq!(status("http://evil.example@localhost/api/site", "localhost"), 400);
    assert_eq!(status("*", "localhost"), 400);
}

#[test]
fn a_token_is_a_bearer_token_or_a_password() {
    let headers = [
        format!("Authorization: Bearer {TOKEN}"),
        // `api:` and the token.
        "Authorization: basic YXBpOjAxMjM0NTY3ODk6YWJjZGVm".to_owned(),
        format!("Authorization: Bearer {TOKEN}0"),
        "Authorization: Bearer ".to_owned(),
        "Authorization: Basic Og==".to_owned(),
        format!("Cookie: token={TOKEN}"),
    ];
    let headers = headers.map(|it| format!("Host: localhost\r\n{it}"));
    let found =
        statuses(Access::network().with_token(TOKEN), headers.each_ref().map(String::as_str));
    assert_eq!(found, [200, 200, 401, 401, 401, 401]);
}

#[test]
fn a_token_in_the_path_is_in_every_link() {
    let access = Access::loopback().with_path_token("abc");
    let explorer =
        Explorer::new(checkout(&[("data/common.yaml", r#"a: ' href="/x'"#)]), access).unwrap();
    let page = get(&explorer, "/abc/files/data/common.yaml");
    assert_eq!(page.status(), 200);
    assert_eq!(
        page.body().matches("=\"/").count(),
        page.body().matches("=\"/abc/").count() + 1,
        "all but the shortcut `/`"
    );
    assert!(page.body().contains(" href=&quot;/x"), "the file's text stays");
    assert!(!format!("{page:?}").contains("abc"));

    assert_eq!(get(&explorer, "/abc/api/site").status(), 200);
    for target in ["/", "/api/site", "/abd/hosts", "/abcd/hosts", "/proof"] {
        assert_eq!(get(&explorer, target).status(), 403, "{target}");
    }

    assert!(get(&explorer, "/proof?challenge=1").body().contains(&Access::proof("abc", "1")));
    assert_ne!(Access::proof("abc", "1"), Access::proof("abc", "2"));
    assert_ne!(Access::proof("abc", "1"), Access::proof("abd", "1"));
}

#[test]
fn other_sites_may_only_link() {
    let from = |site, target| {
        format!("Host: localhost\r\nSec-Fetch-Site: {site}\r\nSec-Fetch-Dest: {target}")
    };
    let headers = [
        from("cross-site", "document"),
        from("same-origin", "empty"),
        from("cross-site", "image"),
        from("same-site", "iframe"),
    ];
    assert_eq!(
        statuses(Access::loopback(), headers.each_ref().map(String::as_str)),
        [200, 200, 403, 403]
    );
}

#[test]
fn requests_past_a_limit_are_refused() {
    let many = "A: b\r\n".repeat(limits::HEADERS) + "Host: localhost";
    let long = format!("Host: localhost\r\nA: {}", "b".repeat(limits::REQUEST_BYTES));
    let bodies =
        ["Host: localhost\r\nContent-Length: 1", "Host: localhost\r\nTransfer-Encoding: chunked"];
    assert_eq!(
        statuses(Access::loopback(), [&many, &long, bodies[0], bodies[1]]),
        [431, 431, 413, 413]
    );

    let explorer = explorer(&[("facts/web1", "{}")]);
    assert_eq!(explorer.respond(b"POST / HTTP/1.1\r\nHost: localhost\r\n\r\n").status(), 405);
    assert_eq!(
        api(&explorer, 400, "/hosts?limit=1001")["error"]["help"],
        "write a number from 1 to 1000"
    );
    let nested = Route::Hosts.with("node", format!("{}a{}", "{b,".repeat(500), "}".repeat(500)));
    assert_eq!(get(&explorer, &nested.to_string()).status(), 400);
}

#[test]
fn a_slow_condition_is_stopped() {
    let names: Vec<_> = (0..2000).map(|number| format!("facts/web{number}")).collect();
    let explorer = explorer(&names.iter().map(|name| (name.as_str(), "{}")).collect::<Vec<_>>());
    let slow = Route::Hosts.with("where", "all(1..500, all(1..500, # > 0))");
    assert_eq!(api(&explorer, 400, &slow.to_string())["error"]["code"], "serve-limit");
}

#[test]
fn only_data_files_have_a_page() {
    let explorer = explorer(&[("data/common.yaml", "a: 1"), ("keys/private.pem", "key")]);
    for path in
        ["hiera.yaml", "keys/private.pem", "data/../keys/private.pem", "..%2Fdata%2Fcommon.yaml"]
    {
        api(&explorer, 404, &format!("/files/{path}"));
    }
}
