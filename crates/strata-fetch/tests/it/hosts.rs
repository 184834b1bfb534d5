//! Hosts from `PuppetDB` and a classifier, and their cache.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use strata_fetch::hosts::{self, Hosts, PuppetDb, Request};
use strata_fetch::{Cache, Result};
use strata_value::Key;

use crate::fails;
use crate::server::Stub;

const HOSTS: &str = r#"[
  {"certname": "web1.example.com", "environment": "test", "facts": {"role": "web\t1", "serial": "tulip"}},
  {"certname": "db1.example.com", "facts.role": ["a",
     "b"]}
]"#;

fn request(variables: &[&str]) -> Request {
    let mut request = Request::default();
    request.variables.extend(variables.iter().map(ToString::to_string));
    request
}

fn fetch(servers: &[&Stub], request: &Request) -> Result<Hosts> {
    let mut settings = PuppetDb::default();
    settings.urls.extend(servers.iter().map(|it| it.url.clone()));
    settings.token = Some("orchid".to_owned());
    hosts::fetch(&settings, request, &|_| {})
}

#[test]
fn facts_are_columns_unless_their_names_rule_that_out() {
    let server = Stub::new(200, HOSTS);
    let long = "a".repeat(58);
    for (name, is_column) in
        [("os", true), ("Role", false), ("1st", false), ("a-b", false), (&long, false)]
    {
        fetch(&[&server], &request(&["role", name])).unwrap();
        assert_eq!(server.take_requests().contains("facts.role"), is_column, "{name}");
    }
}

#[test]
fn the_cache_is_private_and_has_only_what_the_site_reads() {
    let scratch = tempfile::tempdir().unwrap();
    let home = scratch.path();
    let cache = Cache::new(home.join("cache"));
    fs::write(home.join("enc"), r#"echo "parameters: {tier: gold-$1, root_pw: tulip}""#).unwrap();
    let mut request = request(&["role", "tier"]);
    request.classifier = Some(format!("sh {}/enc", home.display()));
    fetch(&[&Stub::new(200, HOSTS)], &request).unwrap().store(&cache, home).unwrap();

    let hosts = cache.hosts(home).unwrap().unwrap();
    assert_eq!(hosts.count(), 2);
    let facts = hosts.host(hosts.position("web1").unwrap()).unwrap().facts;
    assert_eq!(facts.environment.as_deref(), Some("test"));
    let known = facts.along(&[vec![Key::new("role")]]).unwrap();
    assert_eq!(known.get(Key::new("role")).unwrap().as_str(), Some("web\t1"));
    for unknown in ["serial", "root_pw"] {
        assert!(facts.along(&[vec![Key::new(unknown)]]).is_err(), "{unknown}");
    }
    assert!(cache.hosts(&home.join("another checkout")).unwrap().is_none());

    let path = cache.hosts_path(home);
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let text = fs::read_to_string(&path).unwrap();
    assert!(text.contains("gold-db1.example.com") && !text.contains("tulip"), "{text}");
    fs::write(&path, text.trim_end()).unwrap();
    fails(cache.hosts(home), "it is cut off");
}

#[test]
fn a_doubtful_answer_gives_no_hosts() {
    for (body, reason) in [
        (&HOSTS[..HOSTS.len() - 1], "cut off"),
        ("<html>", "not a list of hosts"),
        ("[{}]", "not a list of hosts"),
        ("[]", "it has no hosts"),
        (r#"[{"certname": "a/b"}]"#, "not the name of a host"),
        (r#"[{"certname": "--help"}]"#, "not the name of a host"),
    ] {
        fails(fetch(&[&Stub::new(200, body)], &request(&[])), reason);
    }
    for (classifier, reason) in [("false", "exit status: 1"), ("echo", "it prints no map")] {
        let mut request = request(&[]);
        request.classifier = Some(classifier.to_owned());
        fails(fetch(&[&Stub::new(200, HOSTS)], &request), reason);
    }
}

#[test]
fn the_next_server_is_asked_unless_the_query_is_wrong() {
    let good = Stub::new(200, HOSTS);
    fails(fetch(&[&Stub::new(400, ""), &good], &request(&[])), "status 400");
    assert_eq!(fetch(&[&Stub::new(503, ""), &good], &request(&[])).unwrap().url(), good.url);
}

#[test]
fn the_token_reaches_neither_a_message_nor_another_server() {
    let server = Stub::new(401, "bad token: orchid");
    let error = fetch(&[&server], &request(&[])).err().unwrap();
    assert!(server.take_requests().contains("x-authentication: orchid"));
    assert!(!format!("{error:?}").contains("orchid"));

    let other = Stub::new(200, HOSTS);
    server.redirect("/", 307, &other.url);
    fails(fetch(&[&server], &request(&[])), "status 307");
    assert_eq!(other.take_requests(), "");
}

#[test]
fn plain_files_replace_only_those_of_an_earlier_fetch() {
    let scratch = tempfile::tempdir().unwrap();
    let out = scratch.path().join("out");
    let write = |body| fetch(&[&Stub::new(200, body)], &request(&[]))?.write_to(&out);
    write(r#"[{"certname": "old"}]"#).unwrap();
    write(HOSTS).unwrap();
    assert!(out.join("db1.example.com.json").exists() && !out.join("old.json").exists());
    fs::write(out.join("notes"), "").unwrap();
    fails(write(HOSTS), "is not from `strata fetch`");
    assert!(out.join("notes").exists());
}
