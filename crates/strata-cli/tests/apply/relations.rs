//! What resources know of each other: order, contradictions, links and the last check.

use crate::harness::{Host, is_root};

fn compile(host: &Host, hcl: &str, options: &[&str]) -> crate::harness::Run {
    host.write("/m/main.hcl", hcl);
    host.write("/m/facts.json", "{}");
    let command = ["compile", ".", "--facts", "facts.json", "--out", "source", "--replace"];
    host.strata(&[&command, options].concat())
}

#[test]
fn accounts_and_paths_find_their_order_and_go_in_reverse() {
    let Some(host) = Host::system() else { return };
    let hcl = r#"
        resource "file" "a" {
          path  = "/srv/shop/releases/1"
          group = "staffers"
          ensure = "ENSURE"
        }
        resource "directory" "a" {
          path   = "/srv/shop/releases"
          ensure = "ENSURE"
        }
        resource "user" "shop" {
          home   = "/srv/shop"
          group  = "staffers"
          ensure = "ENSURE"
        }
        resource "group" "staffers" { ensure = "ENSURE" }"#;
    host.hcl(&hcl.replace("ENSURE", "present"));
    let order = ["group.staffers", "user.shop", "directory.a", "file.a"];
    assert_eq!(host.plan().exits(4).ids("changed"), order);
    assert_eq!(host.apply().exits(0).ids("changed"), order);
    assert_eq!(
        host.sh("stat -c %U /srv/shop; ls /srv/shop/.profile"),
        "shop\n/srv/shop/.profile\n"
    );
    host.hcl(&hcl.replace("ENSURE", "absent"));
    let order = ["file.a", "directory.a", "user.shop", "group.staffers"];
    assert_eq!(host.apply().exits(0).ids("changed"), order);
}

#[test]
fn an_explicit_dependency_wins_and_a_failed_directory_protects_what_is_below() {
    let host = Host::folder();
    host.hcl(
        r#"resource "directory" "inner" { path = "/srv/a/b" }
        resource "directory" "outer" {
          path       = "/srv/a"
          mode       = "0700"
          depends_on = [resource.directory.inner]
        }
        resource "directory" "wrong" {
          path  = "/srv/t"
          owner = "nobody-here"
        }
        resource "file" "below" { path = "/srv/t/x/y" }"#,
    );
    let run = host.apply().exits(1);
    assert_eq!(run.ids("changed"), ["directory.inner", "directory.outer"]);
    assert_eq!(run.ids("skipped"), ["file.below"]);
}

#[test]
fn a_manifest_keeps_its_order_and_gets_a_warning() {
    let host = Host::folder();
    let own = "owner: root, group: root, mode: '0755'";
    host.manifest(&format!(
        "ccm: {{resources: [file: [/srv/a/b: {{ensure: present, {own}}}, /srv/a: {{ensure: directory, {own}}}]]}}"
    ));
    host.strata(&["plan", "source"]).exits(1).says("this needs file#/srv/a, which comes later");
}

#[test]
fn contradictions_stop_a_run_before_its_first_change() {
    let host = Host::folder();
    host.sh("mkdir m/tree; touch m/tree/a; tar -cf m/a.tar -C m/tree a");
    for (hcl, message) in [
        (
            r#"resource "directory" "data" { path = "/srv/t/shop/data" }
            resource "file" "old" {
              path   = "/srv/t/shop"
              ensure = "absent"
              force  = true
            }"#,
            "this removes a path that directory.data declares",
        ),
        (
            r#"resource "directory" "app" {
              path  = "/srv/t/app"
              purge = true
            }
            resource "archive" "app" {
              path           = "/srv/t/a.tar"
              source         = asset("a.tar")
              extract_parent = "/srv/t/app"
            }"#,
            "`purge` would remove the files that archive.app extracts",
        ),
        (
            r#"resource "line" "a" {
              path = "/srv/t/d/f"
              line = "a"
            }
            resource "directory" "d" {
              path   = "/srv/t/d"
              ensure = "absent"
            }"#,
            "this removes a path that line.a declares",
        ),
        (
            r#"resource "user" "app" { ensure = "absent" }
            resource "file" "f" {
              path  = "/srv/t/f"
              owner = "app"
            }"#,
            "this removes an account that file.f needs",
        ),
        (
            r#"resource "sysctl" "s" {
              for_each = { "vm.swappiness" = 1, "vm/swappiness" = 2 }
              name     = each.key
              value    = each.value
            }"#,
            "gives this setting another value",
        ),
        (
            r#"resource "group" "sudo" { members = [] }
            resource "user" "bob" { groups = ["sudo"] }"#,
            "is not in the `members` of `sudo`",
        ),
        (r#"resource "fiel" "a" {}"#, "unknown resource type `fiel`"),
    ] {
        compile(&host, hcl, &[]).exits(2).says("error[").says(message);
        assert!(!host.exists("/m/source"));
        compile(&host, hcl, &["--skip-unknown"]).exits(0);
        host.apply().exits(2).says(message);
        assert_eq!(host.sh("ls srv/t; rm m/source"), "");
    }
}

#[test]
fn root_changes_nothing_through_the_link_of_another_user() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    host.sh("mkdir -p srv/secret/sub srv/t/own/releases/1 m/tree; echo kept >srv/secret/key; chown 1000 srv/t/own
        ln -s /srv/secret srv/t/theirs; chown -h 1000 srv/t/theirs
        ln -s /srv/secret srv/t/own/moved; ln -s releases/1 srv/t/own/current
        touch m/tree/a; tar -cf m/a.tar -C m/tree a");
    let before = host.snapshot("/srv/secret");
    for link in ["/srv/t/theirs", "/srv/t/own/moved"] {
        for (ty, body) in [
            ("file", "path = \"L/key\"\ncontent = \"new\""),
            ("file", "path = \"L/key\"\ncontent = \"new\"\nin_place = true"),
            ("file", "path = \"L/key\"\nmode = \"0666\""),
            ("file", "path = \"L/key\"\nensure = \"absent\""),
            ("symlink", "path = \"L/link\"\ntarget = \"a\""),
            ("directory", "path = \"L/a/b\""),
            ("directory", "path = \"L/sub\"\nensure = \"absent\""),
            ("archive", "path = \"/srv/a.tar\"\nsource = asset(\"a.tar\")\nextract_parent = \"L\""),
        ] {
            host.hcl(&format!("resource \"{ty}\" \"a\" {{\n{}\n}}", body.replace('L', link)));
            host.plan().exits(1).says("another user controls the link");
            host.apply().exits(1).says("another user controls the link");
        }
    }
    assert_eq!(host.snapshot("/srv/secret"), before);
    host.hcl(r#"resource "file" "a" { path = "/srv/t/own/current/a" }"#);
    host.apply().exits(0);
}

#[test]
fn a_run_fails_if_a_later_change_undoes_a_resource() {
    let Some(host) = Host::bare_system() else { return };
    host.hcl(
        r#"resource "file" "a" {
          path    = "/srv/t/a"
          content = "ours"
        }
        resource "exec" "b" {
          command    = "cp /etc/passwd /srv/t/a"
          depends_on = [resource.file.a]
        }"#,
    );
    let run = host.apply().exits(1).says("a later change of this run undoes it");
    assert_eq!(run.ids("recheck"), ["file.a"]);
    let summary = run.summary();
    assert_eq!((&summary["failed"], &summary["created"]), (&1.into(), &0.into()));
}

#[test]
fn the_changes_of_a_child_with_noop_do_not_count() {
    let host = Host::folder();
    let own = "owner: root, group: root, mode: '0644'";
    host.write(
        "/m/inner",
        format!("ccm: {{resources: [file: [/srv/t/a: {{ensure: present, {own}}}]]}}"),
    );
    host.write("/m/outer", "ccm: {resources: [apply: {name: inner, noop: true}]}");
    host.manifest("ccm: {resources: [apply: {name: outer}]}");
    if is_root() {
        host.plan().exits(0);
        let run = host.apply().exits(0);
        assert!(run.ids("changed").is_empty() && run.summary()["changed"] == 0, "{run}");
        assert_eq!(run.ids("noop"), ["file#/srv/t/a", "apply#inner"]);
    }
}

#[test]
fn capabilities_stay_and_an_immutable_file_fails_the_plan() {
    let Some(host) = Host::bare_system() else { return };
    host.sh("cp /bin/true /srv/t/a; setcap cap_net_raw+ep /srv/t/a");
    host.hcl("resource \"file\" \"a\" {\npath = \"/srv/t/a\"\ngroup = \"app\"\n}");
    host.apply().exits(0);
    assert!(host.sh("getcap /srv/t/a").contains("cap_net_raw"));
    host.hcl("resource \"file\" \"a\" {\npath = \"/srv/t/a\"\ncontent = \"\"\n}");
    host.sh("chattr +a /srv/t/a");
    host.plan().exits(1).says("chattr -a");
}

#[test]
fn a_contradiction_through_a_link_is_found_unless_the_link_changes() {
    let host = Host::folder();
    host.sh("cd srv/t; mkdir -p old/app new; ln -s old link");
    let hcl = r#"resource "file" "f" { path = "/srv/t/link/f" }
        resource "directory" "old" {
          path   = "/srv/t/old"
          ensure = "absent"
          force  = true
        }
        "#;
    host.hcl(hcl);
    host.apply().exits(2).says("this removes a path that file.f declares");
    host.hcl(&format!(
        "{hcl}resource \"symlink\" \"l\" {{\npath = \"/srv/t/link\"\ntarget = \"new\"\n}}"
    ));
    host.apply().exits(0);
    assert!(host.exists("/srv/t/new/f"));
}

#[test]
fn depends_on_can_name_one_instance() {
    let host = Host::folder();
    let inner = r#"
        variable "path" { type = string }
        resource "file" "f" { path = var.path }"#;
    host.write("/m/inner/main.hcl", inner);
    let hcl = r#"
        locals { places = { good = "/srv/t", bad = "/srv/missing" } }
        resource "file" "first" {
          for_each = local.places
          path     = "${each.value}/first"
        }
        module "second" {
          for_each   = local.places
          source     = "./inner"
          path       = "/srv/t/second-${each.key}"
          depends_on = [resource.file.first[each.key]]
        }
        resource "file" "third" {
          count      = 2
          path       = "/srv/t/third-${count.index}"
          depends_on = [module.second[["good", "KEY"][count.index]]]
        }"#;
    compile(&host, &hcl.replace("KEY", "bad"), &[]).exits(0);
    host.apply().exits(1);
    assert_eq!(host.sh("ls srv/t"), "first\nsecond-good\nthird-0\n");
    compile(&host, &hcl.replace("KEY", "other"), &[]).exits(2).says("no instance with this key");
}
