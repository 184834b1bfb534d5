//! Files, directories and links, beyond what the vectors cover.

use strata_testing::has;

use crate::harness::Host;

fn resource(ty: &str, name: &str, properties: &[&str]) -> String {
    let properties = properties.join("\n");
    format!("resource \"{ty}\" \"{name}\" {{\npath = \"/srv/t/{name}\"\n{properties}\n}}\n")
}

#[test]
fn a_plan_shows_a_diff_and_a_run_only_on_request() {
    let host = Host::folder();
    host.sh("printf 'one\\ntwo\\n' > srv/t/a");
    host.hcl(&resource("file", "a", &[r#"content = "one\n\u001b[2K2\r\n""#]));
    let expected = "~ file.a  /srv/t/a\n    @@ -2 +2 @@\n    -two\n    +\\u{1b}[2K2\\r\n1 to change; 0 as desired\n";
    assert_eq!(host.strata(&["plan", "source"]).exits(4).stdout, expected);
    assert_eq!(host.strata(&["apply", "source", "--noop"]).exits(4).stdout, expected);
    let run = host.strata(&["apply", "source"]).exits(0);
    assert_eq!(run.stdout, "~ file.a  /srv/t/a  content\n1 changed; 0 as desired\n");
    host.write("/srv/t/a", b"\xff\0");
    host.strata(&["plan", "--diff", "source"]).exits(4);
    host.strata(&["plan", "--diff", "al", "source"]).exits(2).says("invalid value");
    host.strata(&["apply", "source", "--diff"]).exits(0).says("-2 bytes, sha256:");
}

#[test]
fn a_diff_needs_a_file_that_everyone_can_read_before_and_after() {
    for (before, mode) in [("600 srv/t/a", "644"), ("644 srv/t/a", "640"), ("750 srv", "644")] {
        let host = Host::folder();
        host.sh(&format!("echo yesterday > srv/t/a; chmod {before}"));
        host.hcl(&resource("file", "a", &["content = \"today\"", &format!("mode = \"{mode}\"")]));
        let plan = host.strata(&["plan", "source"]).says("not world-readable");
        assert!(!plan.stdout.contains("day"), "{}", plan.stdout);
        host.strata(&["plan", "source", "--diff", "all"]).says("-yesterday").says("+today");
    }
}

#[test]
fn new_sensitive_content_is_private_unless_the_mode_says_otherwise() {
    let host = Host::folder();
    let content = "content = sensitive(\"hunter2\")";
    host.hcl(
        &(resource("file", "a", &[content]) + &resource("file", "b", &[content, "mode = \"644\""])),
    );
    host.apply().exits(0);
    assert!(host.stat("/srv/t/a").starts_with("0600"));
    assert!(host.stat("/srv/t/b").starts_with("0644"));
}

#[test]
fn a_new_secret_goes_into_no_public_file_unasked() {
    let host = Host::folder();
    let sample = "# url = mysql://app:sample@db\nlogin = old\n";
    let file = |attributes: &[&str]| resource("file", "a", attributes);
    let line = |attributes: &str| {
        format!("resource \"line\" \"b\" {{\npath = \"/srv/t/a\"\n{attributes}\n}}\n")
    };
    let secret_line = line("line = sensitive(\"pin = hunter2\")");
    for (configuration, status, has_secret) in [
        (file(&["content = sensitive(\"hunter2\")"]), 1, false),
        (file(&["content = \"mysql://app:hunter2@db\""]), 1, false),
        (secret_line.clone(), 1, false),
        (file(&["mode = \"0644\""]) + &secret_line, 0, true),
        (file(&[&format!("content = sensitive({sample:?})")]), 0, false),
        (line("line = sensitive(\"login = old\")\nensure = \"absent\""), 0, false),
        (line("line = \"port = 80\""), 0, false),
    ] {
        host.write("/srv/t/a", sample);
        host.sh("chmod 644 srv/t/a");
        host.hcl(&configuration);
        if status == 1 {
            host.plan().exits(1).says("every user can read");
        }
        host.apply().exits(status);
        assert_eq!(host.read("/srv/t/a").contains("hunter2"), has_secret, "{configuration}");
        assert!(host.stat("/srv/t/a").starts_with("0644"), "{configuration}");
    }
}

#[test]
fn links_stay_inside_the_root() {
    let host = Host::folder();
    host.sh("mkdir strata-real; ln -s /../../strata-real srv/t/link");
    host.hcl("resource \"file\" \"a\" { path = \"/srv/t/link/a\" }");
    host.apply().exits(0);
    assert!(host.exists("/strata-real/a"));
}

#[test]
fn a_symlink_replaces_only_a_link() {
    let host = Host::folder();
    host.sh("cd srv/t; ln -s old a; echo kept > b");
    host.hcl(&["a", "b"].map(|name| resource("symlink", name, &["target = \"new\""])).concat());
    assert_eq!(host.apply().exits(1).ids("failed"), ["symlink.b"]);
    assert_eq!(host.sh("cd srv/t; readlink a; cat b").trim(), "new\nkept");
}

#[test]
fn purge_spares_directories_and_files_outside_the_selection() {
    let host = Host::folder();
    host.sh("cd srv/t; mkdir -p d/sub; touch d/mine d/stray d/sub/deep; ln -s d alias");
    let file = "resource \"file\" \"mine\" { path = \"/srv/t/alias/mine\" }";
    host.hcl(&(resource("directory", "d", &["purge = true"]) + file));
    host.plan().exits(4).says("removes /srv/t/d/stray");
    host.strata(&["apply", "source", "--only", "directory.*"]).exits(0);
    assert_eq!(host.sh("cd srv/t/d; find . -type f | sort").trim(), "./mine\n./sub/deep");
}

#[test]
fn only_leftovers_of_strata_are_removed() {
    let host = Host::folder();
    host.sh("cd srv/t; touch a .a.strata-Ab12Cd .a.strata-notes.txt a~");
    host.hcl(&resource("file", "a", &[]));
    host.plan().exits(0);
    assert!(host.exists("/srv/t/.a.strata-Ab12Cd"));
    host.apply().exits(0);
    assert_eq!(host.sh("LC_ALL=C ls -A srv/t").trim(), ".a.strata-notes.txt\na\na~");
}

#[test]
fn a_rejected_file_leaves_the_old_one_and_owes_nothing() {
    let Some(host) = Host::system() else { return };
    host.write("/srv/t/a", "good");
    let declare = |content| {
        let reload = "resource \"exec\" \"reload\" {\ncommand = \"true\"\nrefreshonly = true\nsubscribe = [resource.file.a]\n}";
        host.hcl(&(resource("file", "a", &[content, "validate = \"grep good %\""]) + reload));
    };
    declare("content = \"bad\"");
    host.apply().exits(1).says("`validate` rejected");
    assert_eq!(host.sh("ls -A /srv/t; cat /srv/t/a").trim(), "a\ngood");
    declare("content = \"good\"");
    host.plan().exits(0);
    declare("content = \"very good\"");
    assert_eq!(host.apply().exits(0).ids("refreshed"), ["exec.reload"]);
}

#[test]
fn mount_points_need_in_place_and_are_never_emptied() {
    let Some(host) = Host::system() else { return };
    host.sh("cd /srv/t; echo old > ../real; touch a; mount --bind ../real a");
    host.hcl(&resource("file", "a", &["content = \"new\""]));
    host.plan().exits(1).says("set `in_place`");
    host.hcl(&resource("file", "a", &["content = \"new\"", "in_place = true"]));
    host.apply().exits(0);
    assert_eq!(host.read("/srv/real"), "new");

    host.sh("cd /srv; mkdir -p data t/d/m; touch data/kept; mount --bind data t/d/m");
    host.hcl(&resource("directory", "d", &["ensure = \"absent\"", "force = true"]));
    host.apply().exits(1).says("mount point");
    assert!(host.exists("/srv/data/kept"));
}

#[test]
fn new_content_keeps_owner_mode_acl_and_extended_attributes() {
    let Some(host) = Host::system_with("acl") else { return };
    host.sh("cd /srv/t; touch a; chown app:app a; chmod 4754 a; setfacl -m u:daemon:rw a");
    host.sh("setfattr -n trusted.note -v kept /srv/t/a");
    let describe = || host.sh("getfacl /srv/t/a; getfattr -n trusted.note /srv/t/a");
    let before = describe();
    host.hcl(&resource("file", "a", &["content = \"new\""]));
    assert_eq!(host.apply().exits(0).ids("changed"), ["file.a"]);
    assert_eq!(describe(), before);
}

#[test]
fn a_label_that_the_file_system_cannot_set_is_no_obstacle() {
    let Some(host) = has(&["strace"]).then(|| Host::system_with("acl")).flatten() else { return };
    host.sh("cd /srv/t; touch a b; setfattr -n trusted.note -v kept b");
    host.sh("setfattr -n security.selinux -v system_u:object_r:dosfs_t:s0 /srv/t/a");
    let content = ["content = \"new\""];
    host.hcl(&(resource("file", "a", &content) + &resource("file", "b", &content)));
    let options = ["--follow-forks", "--trace=fsetxattr", "--inject=fsetxattr:error=EOPNOTSUPP"];
    let (run, _) = host.image().traced(&options, &["apply", "source", "--format", "json"]);
    // Any other attribute would be lost.
    assert_eq!(run.exits(1).ids("failed"), ["file.b"]);
    assert_eq!(host.read("/srv/t/a"), "new");
}

#[test]
fn an_absent_directory_does_not_remove_a_file() {
    let host = Host::folder();
    host.write("/srv/t/a", "kept");
    host.hcl(&resource("directory", "a", &["ensure = \"absent\""]));
    host.apply().exits(1).says("is a file, not a directory");
    assert!(host.exists("/srv/t/a"));
}

#[test]
fn a_replaced_link_does_not_pass_on_setuid() {
    let host = Host::folder();
    host.sh("cd srv/t; touch program; chmod 4755 program; ln -s program a");
    host.hcl(&resource("file", "a", &["content = \"new\""]));
    host.apply().exits(0).says("replaces the link");
    assert!(host.stat("/srv/t/a").starts_with("0755"));
}

#[test]
fn a_plan_knows_that_a_user_cannot_replace_a_file_of_root() {
    let Some(host) = Host::system() else { return };
    host.sh("chown app /srv/t; touch /srv/t/a");
    host.hcl(&resource("file", "a", &["content = \"new\""]));
    host.sh("chown app /m/source");
    host.as_user(1000).plan().exits(1).says("run Strata as root");
}

#[test]
fn a_diff_is_hidden_if_a_later_resource_closes_the_directory() {
    let host = Host::folder();
    let later = "resource \"directory\" \"t\" {\npath = \"/srv/t\"\nmode = \"750\"\ndepends_on = [resource.file.a]\n}";
    host.hcl(&(resource("file", "a", &["content = \"today\""]) + later));
    assert!(!host.plan().says("not world-readable").stdout.contains("today"));
}

#[test]
fn the_summary_counts_a_new_file_as_changed() {
    let host = Host::folder();
    host.hcl(&resource("file", "a", &[]));
    let summary = host.apply().summary();
    assert_eq!(["changed", "created", "modified"].map(|name| summary[name].clone()), [1, 1, 0]);
}

#[test]
fn a_leftover_is_removed_although_its_resource_is_gone() {
    let Some(host) = Host::system() else { return };
    host.hcl(&resource("file", "a", &["validate = \"sh -c 'kill -9 $PPID' %\""]));
    host.apply().exits(128 + 9);
    assert!(host.sh("ls -A /srv/t").starts_with(".a.strata-"));
    host.hcl("resource \"file\" \"b\" { path = \"/b\" }");
    host.apply().exits(0);
    assert_eq!(host.sh("ls -A /srv/t"), "");
}

#[test]
fn only_different_content_for_one_path_is_a_conflict() {
    let host = Host::folder();
    for (content, warns) in [("1", false), ("2", true)] {
        let other =
            format!("resource \"file\" \"b\" {{\npath = \"/srv/t/a\"\ncontent = \"{content}\"\n}}");
        host.hcl(
            &(resource("file", "a", &["content = \"1\"", "validate = \"missing %\""]) + &other),
        );
        assert_eq!(host.plan().exits(1).stdout.contains("other content"), warns);
    }
}

#[test]
fn purge_spares_the_path_of_a_skipped_type() {
    let host = Host::folder();
    host.write("/srv/t/d/theirs", "");
    let other = "resource \"cron\" \"a\" { path = \"/srv/t/d/theirs\" }";
    host.hcl(&(resource("directory", "d", &["purge = true"]) + other));
    host.strata(&["apply", "source", "--skip-unknown"]).exits(0);
    assert!(host.exists("/srv/t/d/theirs"));
}

#[test]
fn binary_data_has_no_likely_secret() {
    let host = Host::folder();
    host.write("/m/facts.json", "{}");
    let file = r#"path = "/srv/t/a"; source = asset("a")"#;
    host.write("/m/main.hcl", crate::promises::resource("file.a", file));
    for (content, status) in [("app:Zq7vR2@tcp(db)/shop", 2), ("\0app:Zq7vR2@tcp(db)/shop", 0)] {
        host.write("/m/a", content);
        host.strata(&["validate", ".", "--facts", "facts.json"]).exits(status);
    }
}
