//! A `directory` with `source`, `recurse` and `purge`.

use crate::harness::{Host, is_root};

#[test]
fn a_tree_is_copied_and_purged_at_every_depth() {
    let host = Host::folder();
    host.sh("mkdir -p srv/t/site/old/deep srv/t/site/css srv/t/site/uploads srv/t/site/mixed
        cd srv/t/site; touch old/deep/a css/stale uploads/photo mixed/stale; ln -s /etc link");
    host.hcl(
        r#"resource "directory" "site" {
          path      = "/srv/t/site"
          source    = { "index.html" = "Hello\n", "css/site.css" = "", "js/lib/a.js" = sensitive("planted") }
          file_mode = "0640"
          purge     = true
          recurse   = true
        }
        resource "directory" "uploads" { path = "/srv/t/site/uploads" }
        resource "file" "own" { path = "/srv/t/site/mixed/own" }"#,
    );
    let plan = host.strata(&["plan", "source", "--diff", "all"]).exits(4).says("+Hello");
    assert!(!plan.stdout.contains("planted"), "{plan}");
    let actions = host.plan().event("directory.site")["actions"].clone();
    let run = host.strata(&["apply", "source", "--format", "json", "--diff", "public"]).exits(0);
    assert_eq!(run.event("directory.site")["actions"], actions);
    assert_eq!(run.events().len(), 3);
    assert_eq!(
        host.sh("cd srv/t/site; find . ! -type d | sort; ls; stat -c %a index.html"),
        "./css/site.css\n./index.html\n./js/lib/a.js\n./mixed/own\n./uploads/photo\n\
         css\nindex.html\njs\nmixed\nuploads\n640\n"
    );
    assert!(host.exists("/etc/passwd"));
    host.plan().exits(0);
}

#[test]
fn an_owner_reaches_every_depth_but_not_through_links() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    host.sh("cd srv/t; mkdir -p a/b; touch a/b/c; chmod 4755 a/b/c; ln -s /etc/passwd a/link");
    host.hcl(
        "resource \"directory\" \"t\" {\npath = \"/srv/t\"\nowner = \"app\"\nrecurse = true\n}",
    );
    host.plan().exits(4).says("owner or group of 3 paths below it");
    host.apply().exits(0);
    assert_eq!([host.stat("/srv/t/a/b/c"), host.stat("/etc/passwd")], ["0755 1000:0", "0644 0:0"]);
    host.plan().exits(0);
}

#[test]
fn a_purge_waits_for_the_files_of_its_directory() {
    let host = Host::folder();
    host.write("/srv/t/old.conf", "");
    let hcl = r#"resource "directory" "conf" {
          path  = "/srv/t"
          purge = true
        }
        resource "file" "new" {
          path  = "${resource.directory.conf.path}/new.conf"
          owner = OWNER
        }"#;
    host.hcl(&hcl.replace("OWNER", r#""nobody-here""#));
    assert_eq!(host.apply().exits(1).ids("skipped"), ["directory.conf"]);
    assert!(host.exists("/srv/t/old.conf"));
    host.hcl(&hcl.replace("OWNER", "null"));
    host.strata(&["apply", "source", "--only", "file.new"])
        .exits(0)
        .says("1 created; 1 as desired");
    assert_eq!(host.apply().exits(0).ids("changed"), ["directory.conf"]);
    assert_eq!(host.sh("ls srv/t"), "new.conf\n");
}

#[test]
fn a_file_can_be_made_only_once_and_a_link_can_replace_one() {
    let host = Host::folder();
    host.write("/srv/t/localtime", "old");
    let hcl = r#"resource "file" "seed" {
          path    = "/srv/t/seed"
          content = "first"
          mode    = "0600"
          replace = false
        }
        resource "symlink" "zone" {
          path   = "/srv/t/localtime"
          target = "seed"
          force  = FORCE
        }"#;
    host.hcl(&hcl.replace("FORCE", "false"));
    host.apply().exits(1).says("set `force` to replace it");
    host.sh("echo edited >>srv/t/seed; chmod 644 srv/t/seed");
    host.hcl(&hcl.replace("FORCE", "true"));
    host.apply().exits(0).says("mode 0644 -> 0600").says("replaces the file");
    assert_eq!(host.read("/srv/t/localtime"), "firstedited\n");
    host.plan().exits(0);
}

#[test]
fn a_source_gives_way_to_other_resources_and_can_change_its_shape() {
    let host = Host::folder();
    let declare = |files: &str| {
        host.hcl(&format!(
            r#"resource "directory" "site" {{
              path      = "/srv/t"
              source    = {{ for name in split(" ", "uploads/.keep run own {files}") : name => "tree" }}
              file_mode = "0640"
              purge     = true
              recurse   = true
            }}
            resource "directory" "uploads" {{ path = "/srv/t/uploads" }}
            resource "file" "run" {{
              path = "/srv/t/run"
              mode = "0755"
            }}
            resource "file" "own" {{
              path    = "/srv/t/own"
              content = "own"
            }}"#
        ));
    };
    declare("a b/c");
    host.apply().exits(0);
    host.write("/srv/t/uploads/photo", "");
    declare("a/x a/1 a/2 a/3 a/4 a/5 a/6 a/7 a/8 a/9 b");
    host.strata(&["plan", "source"]).exits(4).says("14 changes\n    removes /srv/t/a\n");
    host.apply().exits(0);
    assert_eq!(host.sh("cd srv/t; cat a/x b run own uploads/photo"), "treetreetreeown");
    assert_eq!(host.sh("stat -c %a srv/t/run srv/t/b"), "755\n640\n");
    host.plan().exits(0);
}

#[test]
fn a_file_that_waits_in_tmp_gets_no_secret() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    host.sh("cd srv/t; chmod 1777 .; touch token; chown 1000 token");
    host.hcl("resource \"file\" \"t\" {\npath = \"/srv/t/token\"\ncontent = sensitive(\"a\")\n}");
    host.apply().exits(0);
    assert_eq!(host.stat("/srv/t/token"), "0600 0:0");
}
