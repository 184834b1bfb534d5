//! Bundles: host names, earlier versions, compiling again, extracting, and the example project.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt as _;

use serde_json::Value as Json;
use strata_manifest::bundle::Bundle;

use crate::harness::{Host, Run};

const MOTD: &str = "resource \"file\" \"motd\" { path = \"/etc/motd\" }\n";

fn strata(host: &Host, line: &str) -> Run {
    host.strata(&line.split(' ').collect::<Vec<_>>())
}

fn project() -> Host {
    let host = Host::folder();
    host.hcl(MOTD);
    host.write("/m/hosts/web1.json", "{}");
    host
}

#[test]
fn the_name_is_recorded_outside_the_digest() {
    let host = project();
    host.write("/m/facter.json", r#"{"networking": {"hostname": "a", "fqdn": "a.example"}}"#);
    host.write("/m/inventory.json", r#"[{"certname": "b", "facts": {"fqdn": "c"}}]"#);
    let digest = strata(&host, "bundle verify source").stdout;
    for (facts, name) in [
        ("facts.json", None),
        ("hosts/web1.json", None),
        ("hosts --node web1", Some("web1")),
        ("facter.json", Some("a.example")),
        ("facter.json --node d", Some("d")),
        ("inventory.json", Some("b")),
    ] {
        strata(&host, &format!("compile . --facts {facts} --out source --replace")).exits(0);
        let shown: Json = strata(&host, "bundle show source").stdout.parse().unwrap();
        assert_eq!(shown["host"].as_str(), name, "{facts}");
        assert_eq!(shown["format"], name.map_or("strata-bundle/1", |_| "strata-bundle/2"));
        assert_eq!(shown["digest"], digest.trim());
    }
    let bytes = fs::read(host.path("/m/source")).unwrap();
    for at in 0..bytes.len() {
        let mut damaged = bytes.clone();
        damaged[at] ^= 1;
        assert!(Bundle::read(&damaged).is_err(), "byte {at}");
    }
}

#[test]
fn an_image_refuses_the_bundle_of_another_host() {
    let host = project();
    strata(&host, "compile . --facts facts.json --node web1.example --out source --replace")
        .exits(0);
    host.plan().exits(4);
    host.sh("ln -s /etc/name etc/hostname");
    for (name, status) in
        [("", 4), ("# x\n\nWEB1\n", 4), ("web1.example.", 4), ("web1.test", 2), ("web10", 2)]
    {
        host.write("/etc/name", name);
        assert_eq!(host.plan().status, status, "{name}");
    }
    host.apply().exits(2).says("`web1.example`").says("`web10`").says("--any-host");
    assert!(!host.exists("/etc/motd") && !host.exists("/var"));
    strata(&host, "apply source --any-host").exits(0);
    assert!(host.exists("/etc/motd"));
}

#[test]
fn a_running_system_goes_by_the_name_of_its_kernel() {
    let Some(host) = Host::bare_system() else { return };
    host.hcl(MOTD);
    host.write("/etc/hostname", "elsewhere");
    for (name, status) in [("elsewhere", 2), (host.sh("uname -n").trim(), 0)] {
        strata(
            &host,
            &format!("compile . --facts facts.json --node {name} --out source --replace"),
        )
        .exits(0);
        host.apply().exits(status);
    }
}

/// A release without `apply` wrote this bundle. Its `subscribe` holds whole resources.
#[test]
fn an_earlier_bundle_applies() {
    let Some(host) = Host::bare_system() else { return };
    host.write("/m/source", include_bytes!("earlier.bundle"));
    assert_eq!(host.apply().exits(0).ids("refreshed"), ["exec.reload"]);
    for path in ["/srv/t/config", "/srv/t/a"] {
        assert_eq!(host.apply().exits(0).ids("changed"), [] as [std::string::String; 0]);
        host.write(path, "edited");
        assert_eq!(host.apply().exits(0).ids("refreshed"), ["exec.reload"]);
    }
}

/// This bundle is from before `compile` asked for the mode of such a file.
#[test]
fn an_earlier_bundle_keeps_the_password_of_a_url_private() {
    let host = Host::folder();
    host.write("/m/source", include_bytes!("url.bundle"));
    host.apply().exits(0);
    assert!(host.stat("/srv/t/a").starts_with("0600"));
}

#[test]
fn a_plan_shows_the_mode_of_each_private_key() {
    let host = Host::folder();
    host.write("/m/keys/id", "-----BEGIN PRIVATE KEY-----\nb3JjaGlk\n-----END PRIVATE KEY-----\n");
    host.hcl("resource \"directory\" \"k\" {\npath = \"/srv/t/k\"\nsource = assets(\"keys\")\n}");
    host.plan().says("creates /srv/t/k/id (mode 0600");
}

#[test]
fn a_plan_hides_what_is_computed_from_a_guess() {
    let host = Host::folder();
    host.hcl(
        r#"locals { db_password = "orchid" }
        resource "file" "a" {
          path    = "/srv/t/a"
          mode    = "0644"
          content = upper(local.db_password)
        }"#,
    );
    host.plan().says("content (sensitive)");
    host.apply().exits(0);
    assert_eq!(host.sh("cat srv/t/a"), "ORCHID");
}

#[test]
fn compiling_again_replaces_only_bundles_that_differ() {
    let host = project();
    let compile = |more| strata(&host, &format!("compile . --hosts hosts --out-dir out{more}"));
    let inode = || host.path("/m/out/web1.bundle").metadata().unwrap().ino();
    host.sh("mkdir m/out; install -m 644 m/source m/out/web1.bundle");
    compile("").exits(0).says("without the name of the host");
    compile(" --replace").exits(0).says("1 replaced");
    assert!(host.stat("/m/out/web1.bundle").starts_with("0600"));
    let before = inode();
    compile("").exits(0).says("1 unchanged");
    compile(" --replace").exits(0).says("1 unchanged");
    host.write("/m/main.hcl", "");
    compile("").exits(1).says("--replace");
    assert_eq!(inode(), before);
    host.sh("truncate -s 700 m/out/web1.bundle");
    compile("").exits(1).says("--replace");
    compile(" --replace").exits(0).says("1 replaced");
    strata(&host, "compile . --facts facts.json --out facts.json --replace")
        .exits(1)
        .says("not a bundle");
    for other in ["ln -s ../source", "ln -s missing", "mkfifo", "mkdir"] {
        host.sh(&format!("rm m/out/web1.bundle; {other} m/out/web1.bundle"));
        let before = host.snapshot("/m");
        compile(" --replace").exits(1).says("already exists and is not");
        strata(&host, "compile . --facts facts.json --out out/web1.bundle --replace").exits(1);
        assert_eq!(host.snapshot("/m"), before, "{other}");
    }
}

#[test]
fn a_password_is_hidden_without_a_mark() {
    let host = Host::folder();
    host.hcl(r#"resource "user" "app" { password = "$6$salt$hash" }"#);
    strata(&host, "bundle show source").says(r#""password":"(sensitive)""#);
    // A stored mark would change the digest of existing projects.
    strata(&host, "bundle show source --reveal").says(r#"$hash"},"sensitive":[]"#);
}

#[test]
fn notify_and_subscribe_give_the_same_digest() {
    let host = Host::folder();
    host.write("/m/tree/x/.a", "");
    let digest = |file: &str, service: &str| {
        host.hcl(&format!(
            "resource \"file\" \"a\" {{\npath = \"/a\"\nsource = assets(\"tree\")[\"x/.a\"]\n{file}\n}}
            resource \"service\" \"b\" {{ {service} }}"
        ));
        strata(&host, "bundle verify source").exits(0).stdout
    };
    assert_eq!(
        digest("notify = [resource.service.b]", "depends_on = [resource.file.a]"),
        digest("", "subscribe = [resource.file.a]")
    );
}

const SECRETS: &str = r#"
resource "file" "pathless" { content = sensitive("hunter2") }
resource "user" "typo" { passwd = "hunter2" }
resource "archive" "ftp" { url = "ftp://me:hunter2@localhost/a.zip" }
resource "file" "same" { path = "/same" }
locals { between = sensitive("hunter2") }
resource "directory" "same" { path = "/same" }
resource "service" "list" { health_check = sensitive([{ hunter2 = 1 }]) }
resource "service" "map" { health_check = [sensitive({ hunter2 = 1 })] }
"#;

#[test]
fn refusals_quote_no_secret() {
    let host = Host::folder();
    host.write(
        "/m/a.hcl.json",
        r#"{"resource":{"user":{"a":{"x":1},"b":{"password":"hunter2"}}}}"#,
    );
    host.hcl(SECRETS);
    let invalid = strata(&host, "validate . --facts facts.json").exits(2).says("a.hcl.json:1:27");
    for run in [invalid, host.plan().exits(2)] {
        let run = run.says("`passwd`").says("unknown property");
        assert!(!run.stderr.contains("hunter2"), "{}", run.stderr);
    }
}

const TREE: &str = r#"
resource "file" "key" {
  path     = "/etc/app/key"
  content  = sensitive("hunter2")
  owner    = "stranger"
  mode     = "0644"
  validate = "false %"
}
resource "directory" "app" {
  path  = "/etc/app"
  mode  = "0550"
  purge = true
}
resource "file" "tool" {
  path   = "/current/tool"
  source = asset("facts.json")
  mode   = "4755"
}
resource "symlink" "current" {
  path   = "/current"
  target = "/srv/t"
}
resource "file" "gone" {
  path   = "/etc/app/mine"
  ensure = "absent"
}
resource "exec" "fail" { command = "false" }
resource "other" "x" {}
resource "directory" "site" {
  path      = "/srv/www"
  source    = { "css/site.css" = "b {}" }
  owner     = "nobody"
  file_mode = "0640"
  purge     = true
}
"#;

#[test]
fn any_user_extracts_from_standard_input() {
    let Some(host) = Host::bare_system() else { return };
    host.hcl(TREE);
    let extract = || {
        let mut command =
            host.as_user(1000).command(&["bundle", "extract", "-", "--root", "/tmp/x"]);
        Run::of(command.stdin(File::open(host.path("/m/source")).unwrap()))
    };
    extract().exits(0);
    let found = host.snapshot("/tmp/x").into_iter().map(|(path, what)| format!("{path} {what}"));
    let expected = [
        "/tmp/x/current 0777 1000:1000 -> /srv/t",
        "/tmp/x/etc 0755 1000:1000 (directory)",
        "/tmp/x/etc/app 0750 1000:1000 (directory)",
        "/tmp/x/etc/app/key 0600 1000:1000 hunter2",
        "/tmp/x/srv 0755 1000:1000 (directory)",
        "/tmp/x/srv/t 0755 1000:1000 (directory)",
        "/tmp/x/srv/t/tool 0755 1000:1000 {}",
        "/tmp/x/srv/www 0755 1000:1000 (directory)",
        "/tmp/x/srv/www/css 0755 1000:1000 (directory)",
        "/tmp/x/srv/www/css/site.css 0640 1000:1000 b {}",
    ];
    assert_eq!(found.collect::<Vec<_>>(), expected);
    host.sh("cd /tmp/x; touch etc/app/mine; rm etc/app/key srv/t/tool; mkdir srv/t/tool");
    extract().exits(1).says("file.tool");
    assert!(host.exists("/tmp/x/etc/app/mine") && host.exists("/tmp/x/etc/app/key"));
}

#[test]
fn an_invalid_file_extracts_nothing() {
    let host = Host::folder();
    host.hcl(&format!("{MOTD}resource \"file\" \"up\" {{ path = \"/../up\" }}"));
    strata(&host, "bundle extract source --root x").exits(2).says("file.up");
    assert!(!host.exists("/m/x"));
}

/// Publishes a package with the configuration file and the unit that Debian's `caddy` has.
const CADDY: &str = r"
    cd /tmp
    mkdir -p p/DEBIAN p/etc/caddy p/usr/lib/systemd/system
    printf 'Package: caddy\nVersion: 2\nArchitecture: all\nMaintainer: x\nDescription: x\n' > p/DEBIAN/control
    echo :80 > p/etc/caddy/Caddyfile
    printf '[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n' > p/usr/lib/systemd/system/caddy.service
    dpkg-deb -b p /repo/caddy.deb
    cd /repo
    cp /tmp/p/DEBIAN/control Packages
    printf 'Filename: ./caddy.deb\nSize: %s\nSHA256: %.64s\n' $(wc -c < caddy.deb) $(sha256sum < caddy.deb | tr -d -) >> Packages
    apt-get update
";

#[test]
fn the_example_project_applies_to_an_image() {
    let Some(system) = Host::system_with("systemd") else { return };
    let host = system.image();
    host.sh(CADDY);
    host.write("/etc/hostname", "web1\n");
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/webstack/.");
    Run::of(strata_testing::command("cp").args(["-r", example]).arg(host.path("/m"))).exits(0);
    let compile = "compile . --hosts facts --data-hierarchy layers/hierarchy.yaml --out-dir out";
    assert!(!strata(&host, compile).exits(0).stderr.contains("warning"));

    strata(&host, "apply out/web2.bundle").exits(2);
    for (command, status) in [("plan", 4), ("apply", 0)] {
        let run = strata(&host, &format!("{command} out/web1.bundle --diff all")).exits(status);
        assert!(!(run.stdout + &run.stderr).contains("live-key"));
    }
    assert!(host.read("/etc/caddy/Caddyfile").contains("header X-Host \"web1\""));
    assert_eq!(host.sh("stat -c '%a %G' /etc/exporter/exporter.json"), "640 exporter\n");
    assert_eq!(host.sh("systemctl is-enabled caddy exporter"), "enabled\nenabled\n");
    for command in ["plan", "apply"] {
        strata(&host, &format!("{command} out/web1.bundle"))
            .exits(0)
            .says("no changes; 18 as desired");
    }
}
