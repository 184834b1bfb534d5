//! The supported forms of facts files.

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostics, Format, SourceMap};
use strata_facts::{Host, Hosts, with_facter_names};
use strata_value::{Key, Map, Value};

use crate::at;

fn read(name: &str, text: &str, flavor: Flavor) -> Result<Hosts, Diagnostics> {
    Hosts::read(&SourceMap::default().add_private(name, text.into()), flavor)
}

fn one(text: &str, wanted: Option<&str>) -> Host {
    let hosts = read("facts", text, Flavor::PsychObjects).expect("facts");
    hosts.one(wanted, "facts").expect("a host")
}

fn fact(facts: &Map, path: &str) -> Option<Value> {
    at(&Value::map(facts.clone()), path).cloned()
}

const CACHED: &str = "--- !ruby/object:Puppet::Node::Facts
name: web1.example.com
values:
  os: !ruby/hash:ActiveSupport::HashWithIndifferentAccess
    family: Debian
  serial: 12e5
  uptime_seconds: 25276125184
  !ruby/sym _timestamp: 2026-01-02 03:04:05.000000000 +00:00
timestamp: 2026-01-02 03:04:05.000000000 +00:00
expiration: 2026-01-02 03:34:05.000000000 +00:00
";

#[test]
fn every_form_gives_the_same_host() {
    let forms = [
        r#"{"os": {"family": "Debian"}, "uptime_seconds": 25276125184}"#,
        "os:\n  family: Debian\nuptime_seconds: 25276125184\n",
        r#"{"name": "web1.example.com", "values": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}"#,
        CACHED,
        r#"[{"certname": "db1.example.com", "name": "os", "value": {"family": "RedHat"}},
            {"certname": "web1.example.com", "environment": "production", "name": "os", "value": {"family": "Debian"}},
            {"certname": "web1.example.com", "environment": "production", "name": "uptime_seconds", "value": 25276125184}]"#,
        r#"[{"certname": "web1.example.com", "facts": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}]"#,
        r#"{"certname": "web1.example.com", "facts": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}"#,
        r#"[{"certname": "web1.example.com", "facts": {"href": "/", "data": [
            {"name": "os", "value": {"family": "Debian"}}, {"name": "uptime_seconds", "value": 25276125184}]}}]"#,
        r#"{"certname": "web1.example.com", "values": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}"#,
        r#"{"certname": "db1.example.com", "facts.os.family": null}
           {"certname": "web1.example.com", "facts.os.family": "Debian", "facts.\"uptime_seconds\"": 25276125184}"#,
        r#"{"target_count": 1, "items": [{"target": "ssh://root@web1.example.com:22", "object": "facts", "status": "success",
            "value": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}]}"#,
        r#"{"changed": false, "ansible_facts": {"os": {"family": "Debian"}, "uptime_seconds": 25276125184}}"#,
        r#"{"__payload__": "{\"os\": {\"family\": {\"value\": \"Debian\", \"__ansible_type\": \"\"}}, \"uptime_seconds\": 25276125184}"}"#,
    ];
    for text in forms {
        let host = one(text, Some("web1.example.com"));
        assert_eq!(host.name.as_deref(), Some("web1.example.com"), "{text}");
        assert_eq!(fact(&host.facts, "os.family"), Some(Value::string("Debian")), "{text}");
        let uptime = fact(&host.facts, "uptime_seconds");
        assert_eq!(uptime, Some(Value::int(25_276_125_184)), "{text}");
    }
}

#[test]
fn puppet_server_facts_use_ruby_yaml() {
    for flavor in [Flavor::PsychObjects, Flavor::Goccy, Flavor::Strict] {
        let hosts = read("web1.example.com.yaml", CACHED, flavor).expect("facts");
        let serial = fact(&hosts.all()[0].facts, "serial");
        assert_eq!(serial, Some(Value::string("12e5")), "{flavor:?}");
    }
}

#[test]
fn an_inventory_knows_certificate_and_environment() {
    let host = one(
        r#"[{"certname": "a", "environment": "staging", "facts": {},
             "trusted": {"extensions": {"pp_role": "web"}}}]"#,
        None,
    );
    assert_eq!(host.environment.as_deref(), Some("staging"));
    let trusted = host.trusted.expect("a certificate");
    assert_eq!(fact(&trusted, "extensions.pp_role"), Some(Value::string("web")));
}

#[test]
fn a_projection_leaves_out_null_and_unquotes_names() {
    let host = one(
        r#"[{"certname": "a", "environment": "", "facts.os.name": "Debian", "facts.role": null,
             "facts.os.release.major": "12", "trusted.extensions.\"1.3\"": "x"}]"#,
        None,
    );
    assert_eq!(
        host.facts,
        one(r#"{"os": {"name": "Debian", "release": {"major": "12"}}}"#, None).facts
    );
    assert_eq!(host.trusted, Some(one(r#"{"extensions": {"1.3": "x"}}"#, None).facts));
    assert_eq!(host.environment, None);
}

#[test]
fn several_hosts_require_a_name() {
    let error = |wanted| {
        let text = r#"[{"certname": "web1", "facts": {}}, {"certname": "web2", "facts": {}}]"#;
        let hosts = read("facts.json", text, Flavor::Goccy).expect("hosts");
        *hosts.one(wanted, "facts.json").expect_err("no such host")
    };
    let none = error(None);
    assert_eq!(none.message, "`facts.json` has facts for several hosts, but none is selected");
    assert_eq!(none.notes, ["available hosts: `web1`, `web2`"]);
    assert_eq!(error(Some("web3")).hint.as_deref(), Some("did you mean `web1`?"));
}

#[test]
fn unknown_forms_are_rejected_and_not_quoted() {
    for text in [
        "[]",
        "[hunter2]",
        "hunter2",
        // From the `fact-contents` endpoint, where `name` is a path segment.
        r#"[{"certname": "a", "path": ["os", "family"], "name": "family", "value": "hunter2"}]"#,
        r#"[{"certname": "hunter2", "facts": {}}, {"certname": "hunter2", "facts": {}}]"#,
        r#"{"password": "hunter2" "a": 1}"#,
        r#"{"certname": "a", "facts": {}} {"certname": "b", "facts": {"hunter2"#,
        r#"{"a": "hunter2"} {"a": 2}"#,
        r#"{"certname": "hunter2", "facts_timestamp": null}"#,
        r#"{"facts": {"a": "hunter2"}}"#,
        r#"{"unreachable": true, "msg": "hunter2"}"#,
        r#"[{"target": "a", "status": "failure", "value": {"_error": "hunter2"}}]"#,
        r#"{"a.example.com": {"a": "hunter2"}, "b.example.com": {}}"#,
        "password: hunter2: 1\n",
        "hunter2: 1\nhunter2: 2\n",
        "a: [hunter2\n",
        "a: {hunter2:3, !hunter2 b: *hunter2}\n",
        "a: @hunter2\n",
        "a: 1_hunter2_0: x\n",
        "a: [b:hunter2, *x]\n",
    ] {
        for flavor in [Flavor::PsychObjects, Flavor::Goccy, Flavor::Strict] {
            let sources = SourceMap::default();
            let file = sources.add_private("facts", text.into());
            let mut shown = String::new();
            if let Err(errors) = Hosts::read(&file, flavor) {
                errors.render(&sources, Format::Terminal, false, &mut shown);
            }
            // Ruby accepts duplicate keys.
            let is_fine = flavor == Flavor::PsychObjects && text.ends_with(": 2\n");
            assert_eq!(shown.is_empty(), is_fine, "{flavor:?}: {text}");
            assert!(!shown.contains("hunter2"), "{flavor:?}: {shown}");
        }
    }
}

#[test]
fn macos_and_windows_get_their_facter_names() {
    let names = |os: &str, platform: &str, kernel: &str, machine: &str| {
        let text = format!(
            r#"{{"host": {{"info": {{"os": "{os}", "platform": "{platform}", "platformFamily": "Server",
                "platformVersion": "14.5", "kernelVersion": "{kernel}", "kernelArch": "{machine}"}}}}}}"#
        );
        let facts = with_facter_names(&one(&text, None).facts);
        assert_eq!(fact(&facts, "is_virtual"), None);
        ["os.name", "os.family", "os.release.major", "os.architecture", "kernel", "kernelrelease"]
            .map(|path| fact(&facts, path).unwrap().as_str().unwrap().to_owned())
    };
    assert_eq!(
        names("darwin", "darwin", "23.5.0", "arm64"),
        ["Darwin", "Darwin", "23", "arm64", "Darwin", "23.5.0"]
    );
    assert_eq!(
        names(
            "windows",
            "Microsoft Windows Server 2022 Standard",
            "10.0.20348.2527 Build 20348.2527",
            "x86_64"
        ),
        ["windows", "windows", "2022", "x64", "windows", "10.0.20348"]
    );
    assert_eq!(
        names("windows", "Microsoft Windows 11 Pro", "10.0.22631 Build 22631", "x86_64"),
        ["windows", "windows", "11", "x64", "windows", "10.0.22631"]
    );
}

#[test]
fn gathered_facts_gain_facter_names() {
    let text = r#"{
        "host": {"info": {"hostname": "web1.example.com", "os": "linux", "platform": "rocky",
            "platformFamily": "rhel", "platformVersion": "9.3", "kernelVersion": "6.1.0-37-amd64",
            "kernelArch": "x86_64", "virtualizationSystem": "kvm", "virtualizationRole": "guest"}},
        "network": {"default_ipv4": "192.0.2.7", "default_ipv6": "",
            "addresses": [{"interface": "eth0", "address": "192.0.2.7", "ipv4": true, "default": true}],
            "interfaces": [{"name": "eth0", "mtu": 1500, "hardwareAddr": "52:54:00:12:34:56",
                "addrs": [{"addr": "192.0.2.7/24"}, {"addr": "fe80::1/64"}]}]},
        "cpu": {"info": [{"modelName": "A", "physicalId": "0"}, {"modelName": "A", "physicalId": "0"}]},
        "memory": {"virtual": {"total": 16768438272, "available": 8384219136, "used": 8384219136}},
        "os": {"family": "mine"}
    }"#;
    let facts = with_facter_names(&one(text, None).facts);
    let fact = |path: &str| fact(&facts, path);
    for (path, value) in [
        ("os.name", "Rocky"),
        ("os.release.full", "9.3"),
        ("os.release.major", "9"),
        ("os.architecture", "x86_64"),
        ("osfamily", "RedHat"),
        // An existing name wins.
        ("os.family", "mine"),
        ("kernel", "Linux"),
        ("kernelrelease", "6.1.0-37-amd64"),
        ("kernelversion", "6.1.0"),
        ("kernelmajversion", "6.1"),
        ("virtual", "kvm"),
        ("networking.hostname", "web1"),
        ("networking.domain", "example.com"),
        ("networking.fqdn", "web1.example.com"),
        ("networking.ip", "192.0.2.7"),
        ("networking.mac", "52:54:00:12:34:56"),
        ("networking.network", "192.0.2.0"),
        ("networking.interfaces.eth0.netmask", "255.255.255.0"),
        ("networking.interfaces.eth0.ip6", "fe80::1"),
        ("memory.system.total", "15.62 GiB"),
        ("memory.system.capacity", "50.00%"),
    ] {
        assert_eq!(fact(path), Some(Value::string(value)), "{path}");
    }
    assert_eq!(fact("is_virtual"), Some(Value::bool(true)));
    assert_eq!(fact("processors.count"), Some(Value::int(2)));
    assert_eq!(fact("networking.ip6"), None);
    let others = one(r#"{"os": {"family": "Debian"}}"#, None).facts;
    assert_eq!(with_facter_names(&others), others);
    assert!(others.get(Key::new("osfamily")).is_none());
}

#[test]
fn a_failed_export_is_refused_with_its_cause() {
    for (text, cause) in [
        (r#"{"error": "No information is known about node a"}"#, "a failure"),
        (r#"{"ansible_facts": {"a": 1}, "cmd": ["id"], "rc": 0}"#, "setup --tree"),
        (r#"{"plays": [], "stats": {}}"#, "setup --tree"),
        (r#"[{"target": "a", "status": "failure", "value": {}}]"#, "leave that target out"),
        (r#"[{"certname": "a", "facts": {}}, {"certname": "a", "facts": {}}]"#, "newest entry"),
        ("Warning: slow\n{}", "other output"),
        (r#"[{"certname": "a", "fa"#, "cut off"),
        ("[{}]\n[{}]", "jq -s add"),
    ] {
        let errors = read("facts.json", text, Flavor::PsychObjects).expect_err(text);
        let error = errors.iter().next().unwrap();
        let shown = format!("{} {:?}", error.message, error.hint);
        assert!(shown.contains(cause), "{text}: {shown}");
    }
}
