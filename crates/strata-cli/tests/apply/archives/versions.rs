//! Upgrades and rollbacks, which rely on the record of what an archive extracted.

use super::{CREATES, EXTRACT, asset, release, resource};
use crate::downloads::{checksum, serve_files};
use crate::harness::{Host, is_root};

/// Packs `/m/NAME` from these files, each of which contains that name.
fn pack(host: &Host, name: &str, files: &str) {
    host.sh(&format!(
        "rm -rf src; mkdir src; cd src
        for f in {files}; do mkdir -p $(dirname $f); echo {name} > $f; done
        tar -czf ../m/{name} *"
    ));
}

/// Applies a change that the plan announces, and that leaves nothing to do.
#[track_caller]
fn converge(host: &Host, configuration: &str) {
    host.hcl(configuration);
    let planned = host.plan().exits(4).ids("changed");
    assert!(planned.contains(&"archive.app".to_owned()));
    assert!(host.apply().exits(0).ids("changed").contains(&"archive.app".to_owned()));
    host.plan().exits(0);
}

/// Lists the files, links and empty directories in `extract_parent`.
fn found(host: &Host) -> String {
    let list = "cd srv/t/opt; find * ! -type d -o -empty | LC_ALL=C sort | tr -c '[:graph:]' ' '";
    host.sh(list).trim().to_owned()
}

#[test]
fn a_new_url_or_checksum_replaces_the_previous_version() {
    let host = Host::folder();
    let (server, requests) = serve_files(&host);
    pack(&host, "1.tgz", r"app/VERSION app/lib app/old/a app/logs/a app/$(printf '\377')");
    pack(&host, "2.tgz", "app/VERSION app/lib/a");
    let version = |name: &str, url: &str, more: &str| {
        let url = format!("url = \"http://{server}/{url}\"");
        resource(name, &[&url, EXTRACT, CREATES, more])
    };
    let [one, two] = ["1.tgz", "2.tgz"].map(|name| checksum(&host, name));

    converge(&host, &version("1.tgz", "1.tgz", &one));
    host.write("/srv/t/opt/app/logs/local", "");
    converge(&host, &version("2.tgz", "2.tgz", &two));
    assert_eq!(found(&host), "app/VERSION app/lib/a app/logs/local");
    converge(&host, &version("1.tgz", "1.tgz", &one));
    assert_eq!(host.read("/srv/t/opt/app/lib"), "1.tgz\n");
    // The plan of the upgrade has downloaded it too.
    assert_eq!(requests.try_iter().count(), 3, "the rollback uses the file that is still there");

    host.hcl(&version("1.tgz", "1.tgz?signature=new", &one));
    host.plan().exits(0);
    host.hcl(&version("1.tgz", "mirror/1.tgz", &one));
    host.plan().exits(0);
    assert_eq!(requests.try_iter().count(), 0, "a matching checksum wins");

    converge(&host, &version("a.tgz", "2.tgz?planted", "cleanup = true"));
    assert_eq!(found(&host), "app/VERSION app/lib/a app/logs/local");
    host.sh("cp m/1.tgz m/2.tgz");
    converge(&host, &version("a.tgz", "2.tgz?planted=2", "cleanup = true"));
    assert_eq!(host.read("/srv/t/opt/app/VERSION"), "1.tgz\n");
    assert_eq!(host.sh("stat -c %a var/lib/strata/archive-*"), "600\n");
    assert!(!host.sh("cat var/lib/strata/archive-*").contains("planted"));

    // As an earlier Strata left it.
    host.sh("rm var/lib/strata/archive-*");
    host.plan().exits(0);
}

#[test]
fn the_plan_of_an_upgrade_names_the_files_that_go() {
    let host = Host::folder();
    let (server, _) = serve_files(&host);
    pack(&host, "1.tgz", "app/VERSION app/old/gone app/kept");
    pack(&host, "2.tgz", "app/VERSION app/kept");
    let url = |name| resource("a.tgz", &[&format!("url = \"http://{server}/{name}\""), EXTRACT]);
    for new in [url("2.tgz"), asset("2.tgz", &[])] {
        converge(&host, &url("1.tgz"));
        host.hcl(&new);
        let before = host.snapshot("/srv");
        let plan = host.plan().exits(4).says("removes /srv/t/opt/app/old/gone");
        assert!(!plan.stdout.contains("kept"), "{plan}");
        assert_eq!(host.snapshot("/srv"), before);
        host.apply().exits(0).says("removes /srv/t/opt/app/old/gone");
    }
    host.hcl(&url("missing.tgz"));
    host.plan().exits(4).says("may remove files").says("cannot tell which: cannot download");
}

#[test]
fn a_new_url_in_a_manifest_downloads_again() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    let (server, requests) = serve_files(&host);
    pack(&host, "1.tgz", "app/VERSION app/old");
    pack(&host, "2.tgz", "app/VERSION");
    let apply = |name: &str| {
        host.manifest(&format!(
            "ccm: {{resources: [archive: {{name: /srv/t/{name}, url: 'http://{server}/{name}', ensure: present,
              owner: root, group: root, extract_parent: /srv/t/opt, creates: /srv/t/opt/app, cleanup: true}}]}}"
        ));
        let changes = host.apply().exits(0).ids("changed").len();
        assert_eq!(requests.try_iter().count(), changes);
        host.plan().exits(0);
        host.read("/srv/t/opt/app/VERSION")
    };
    assert_eq!(apply("1.tgz"), "1.tgz\n");
    assert_eq!(apply("2.tgz"), "2.tgz\n");
    assert_eq!(found(&host), "app/VERSION app/old", "as in `ccm`, nothing is removed");

    // A host without a record adopts the present address.
    host.sh("rm var/lib/strata/download-*");
    assert_eq!(apply("missing.tgz"), "2.tgz\n");
    assert_eq!(apply("1.tgz"), "1.tgz\n");
}

#[test]
fn an_upgrade_removes_only_what_is_its_own() {
    let host = Host::folder();
    pack(&host, "1.tgz", "app/VERSION app/conf app/plugin app/moved/a README");
    pack(&host, "2.tgz", "app/VERSION");
    pack(&host, "3.tgz", "app-3/VERSION");
    pack(&host, "plugin.tgz", "plugin");
    let others = r#"
        resource "file" "conf" {
          path       = "/srv/t/opt/app/conf"
          depends_on = [resource.archive.app]
        }
        resource "archive" "plugin" {
          path           = "/srv/t/plugin.tgz"
          source         = asset("plugin.tgz")
          extract_parent = "/srv/t/opt/app"
          depends_on     = [resource.archive.app]
        }"#;
    converge(&host, &(asset("1.tgz", &[]) + others));
    host.sh("cd srv/t/opt; mv app/moved data; ln -s ../data app/moved");
    converge(&host, &(asset("2.tgz", &[]) + others));
    let kept = "app/VERSION app/conf app/moved app/plugin data/a";
    assert_eq!(found(&host), kept);
    converge(&host, &asset("3.tgz", &[]));
    assert_eq!(found(&host), format!("app-3/VERSION {kept}"), "releases side by side stay");
}

#[test]
fn purge_spares_what_was_extracted() {
    let host = Host::folder();
    release(&host, "1");
    let purge = r#"resource "directory" "bin" {
      path       = "/srv/t/opt/app/bin"
      purge      = true
      depends_on = [resource.archive.app]
    }"#;
    converge(&host, &(asset("a.tgz", &[CREATES]) + purge));
    host.write("/srv/t/opt/app/bin/stray", "");
    host.apply().exits(0);
    assert_eq!(found(&host), "app/VERSION app/bin/app");

    // A new id has no record.
    host.hcl(
        &(asset("a.tgz", &[CREATES]) + purge)
            .replace("archive.app", "archive.b")
            .replace("\"app\"", "\"b\""),
    );
    host.apply().exits(2).says("of which there is no record");
    host.hcl(&asset("a.tgz", &[CREATES, "cleanup = true"]).replace("\"app\"", "\"b\""));
    host.sh("find srv/t -maxdepth 1 -type f -delete");
    host.plan().exits(0);
}

#[test]
fn paths_in_an_archive_wait_for_it() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    release(&host, "1");
    let others = r#"resource "symlink" "current" {
      path   = "/srv/t/current"
      target = "opt/app"
    }
    resource "directory" "app" {
      path    = "/srv/t/opt/app"
      owner   = "app"
      recurse = true
    }"#;
    host.hcl(&(asset("a.tgz", &[CREATES, "owner = \"nemo\""]) + others));
    assert!(host.apply().exits(1).ids("skipped").contains(&"symlink.current".to_owned()));
    converge(&host, &(asset("a.tgz", &[CREATES]) + others));
    assert!(host.stat("/srv/t/opt/app/bin/app").ends_with("1000:0"));
}

#[test]
fn the_owner_gets_what_the_archive_created_but_cannot_redirect_it() {
    let Some(host) = Host::bare_system() else { return };
    pack(&host, "1.tgz", "app/bin/a shared/a");
    pack(&host, "2.tgz", "app/bin/a app/bin/b");
    host.sh("mkdir -p srv/t/opt/shared");
    converge(&host, &asset("1.tgz", &[]));
    let owner = ["extract_owner = \"app\"", "extract_group = \"app\""];
    converge(&host, &asset("1.tgz", &owner));
    let given = host.sh("cd srv/t; find . -uid 1000 -gid 1000 | sort | xargs");
    assert_eq!(given, "./opt/app ./opt/app/bin ./opt/app/bin/a ./opt/shared/a\n");

    host.sh("mkdir srv/t/opt/app/private");
    host.as_user(1000).sh("cd srv/t/opt/app; rm -r bin; mv private bin");
    converge(&host, &asset("1.tgz", &["extract_owner = 1001"]));
    assert_eq!(host.sh("cd srv/t/opt; stat -c %u app app/bin | xargs"), "1001 0\n");

    host.sh("rm -r srv/t/opt/app/bin");
    host.as_user(1001).sh("cd srv/t/opt/app; ln -s ../shared bin");
    let before = host.snapshot("/srv");
    host.hcl(&asset("2.tgz", &owner));
    host.apply().exits(1).says("another user controls the link");
    assert_eq!(host.snapshot("/srv"), before);
    host.sh("mv srv/t/opt srv/real; ln -s /srv/real srv/t/opt; chown -h 1000 srv/t/opt");
    host.plan().exits(1).says("another user controls the link `/srv/t/opt`");
}

#[test]
fn a_plan_does_not_contradict_its_own_download() {
    let host = Host::folder();
    let (server, _) = serve_files(&host);
    for name in ["1.tgz", "2.tgz"] {
        pack(&host, name, "app/VERSION");
        let archive = resource("app.tgz", &[&format!("url = \"http://{server}/{name}\"")]);
        let later = format!(
            "path = \"/srv/t/z\"\ncontent = \"{name}\"\ndepends_on = [resource.archive.app]"
        );
        converge(&host, &format!("{archive}\nresource \"file\" \"z\" {{\n{later}\n}}\n"));
    }
}
