//! What a rollback gives back beyond a prune, and what it names.

use strata_testing::has;

use crate::harness::{Host, is_root};
use crate::leftovers::{KEPT, KEY, declare};

const SETTING: (&str, &str) =
    ("ini_setting.i", r#"path = "/srv/t/conf"; setting = "port"; value = 2"#);

fn release(host: &Host, words: &[&str]) {
    if !host.exists("/m/key") {
        host.sh("ssh-keygen -q -t ed25519 -N '' -f m/key");
        host.write("/m/facts/web1.json", "{}");
    }
    let publish = ["publish", "--to", "store", "--signing-key", "key"];
    host.strata(&[&publish, words].concat()).exits(0);
    let agent = ["agent", "--once", "--from", "store", "--signers", "key.pub", "--node", "web1"];
    host.strata(&agent).exits(0);
}

fn release_each(host: &Host, releases: &[&[(&str, &str)]]) {
    for resources in releases {
        declare(host, resources);
        release(host, &["shop", "--hosts", "facts", "--plaintext"]);
    }
}

/// Returns what `status` then names as not rolled back.
fn roll_back_to(host: &Host, number: &str) -> String {
    release(host, &["--rollback", number]);
    let status = host.strata(&["status"]).exits(0).stdout;
    status.lines().filter_map(|line| Some(line.split_once("not rolled back: ")?.1)).collect()
}

/// Gives a host some releases, and rolls back to the first.
fn roll_back(host: &Host, releases: &[&[(&str, &str)]]) -> String {
    release_each(host, releases);
    roll_back_to(host, "1")
}

#[test]
fn a_removed_line_returns_to_its_place() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let bad = [
        KEPT,
        ("line.a", r#"path = "/srv/t/conf"; match = "^reject"; line = "reject all""#),
        ("line.b", r#"path = "/srv/t/conf"; match = "^allow"; ensure = "absent""#),
        (
            "line.c",
            r#"path = "/srv/t/conf"; match = "^log"; line = "log all"; depends_on = [resource.line.b]"#,
        ),
    ];
    for text in
        ["reject bad\nallow\n", "#\n\nreject bad\nallow\nlog\n", "\nreject bad\n\nallow\nlog\n"]
    {
        let host = Host::folder();
        host.write("/srv/t/conf", text);
        assert_eq!(roll_back(&host, &[&[KEPT], &bad]), "");
        assert_eq!(host.read("/srv/t/conf"), text);
    }
}

#[test]
fn content_comes_back_below_an_edit() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let file =
        |bad: u8| format!(r#"path = "/srv/t/conf"; content = "bad = {bad}\n"; mode = "0600""#);
    let owner = ("file.owner", r#"path = "/srv/t/conf""#);
    for (good, text) in [(SETTING, "a = 1\nport = 2\n"), (owner, "a = 1\nport = 1\n")] {
        let host = Host::folder();
        host.write("/srv/t/conf", "a = 1\nport = 1\n");
        let releases: [&[_]; 3] =
            [&[KEPT, good], &[KEPT, ("file.f", &*file(1))], &[KEPT, ("file.f", &*file(2))]];
        assert_eq!(roll_back(&host, &releases), "");
        assert_eq!(host.read("/srv/t/conf"), text);
        assert!(host.stat("/srv/t/conf").starts_with("0644"));

        declare(&host, &[KEPT]);
        release(&host, &["shop", "--hosts", "facts", "--prune"]);
        assert_eq!(host.read("/srv/t/conf"), "a = 1\nport = 1\n");
    }
}

#[test]
fn an_added_attribute_goes() {
    if !has(&["ssh-keygen"]) || !is_root() {
        return;
    }
    let host = Host::folder();
    host.write("/srv/t/d/found", "");
    let file = |more: &str| format!(r#"path = "/srv/t/f"; {more}"#);
    let good = [("file.f", &*file(r#"content = "1""#)), ("directory.d", r#"path = "/srv/t/d""#)];
    release_each(&host, &[&good]);
    let before = host.snapshot("/srv/t");
    let directory = ("directory.d", r#"path = "/srv/t/d"; owner = "app"; recurse = true"#);
    for more in
        [r#"content = "2"; mode = "0600""#, r#"content = "3"; mode = "0640"; group = "app""#]
    {
        release_each(&host, &[&[("file.f", &file(more)), directory]]);
    }
    assert_eq!(roll_back_to(&host, "1"), "");
    assert_eq!(host.snapshot("/srv/t"), before);
}

#[test]
fn the_files_of_an_archive_get_their_owner_back() {
    if !has(&["ssh-keygen"]) || !is_root() {
        return;
    }
    let host = Host::folder();
    host.sh("mkdir -p m/shop src/app; touch src/app/f; tar -czf m/shop/a.tgz -C src app");
    let archive = (
        "archive.a",
        r#"path = "/srv/t/a.tgz"; source = asset("a.tgz"); extract_parent = "/srv/t""#,
    );
    let owner = ("directory.d", r#"path = "/srv/t/app"; owner = "app"; recurse = true"#);
    assert_eq!(roll_back(&host, &[&[archive], &[archive, owner]]), "");
    assert_eq!(host.sh("stat -c %u srv/t/app srv/t/app/f"), "0\n0\n");
}

#[test]
fn a_file_that_has_had_a_secret_is_not_opened_up() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let host = Host::folder();
    let good = [("file.f", r#"path = "/srv/t/f"; content = "1""#)];
    let bad = [("file.f", r#"path = "/srv/t/f"; content = sensitive("orchid"); mode = "0600""#)];
    assert_eq!(roll_back(&host, &[&good, &bad]), "file.f (/srv/t/f): it keeps its new mode");
}

#[test]
fn an_earlier_leftover_that_a_release_has_pruned_is_named() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    for (number, named) in [
        ("1", ""),
        ("2", ""),
        ("3", "ini_setting.i (/srv/t/conf): a prune or an earlier rollback has undone it"),
    ] {
        let host = Host::folder();
        host.write("/srv/t/conf", "port = 1\n");
        let other = ("file.other", r#"path = "/srv/t/other"; content = "o""#);
        release_each(&host, &[&[KEPT], &[KEPT, SETTING], &[KEPT]]);
        declare(&host, &[KEPT, other]);
        release(&host, &["shop", "--hosts", "facts", "--prune"]);
        assert_eq!(roll_back_to(&host, number), named);
    }
}

#[test]
fn nothing_comes_back_that_only_an_undone_release_has_had() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let keys = |more: &str| format!(r#"user = "root"; path = "/srv/t/keys"; {more}"#);
    let added = [
        KEPT,
        ("file.new", r#"path = "/srv/t/new"; content = "n""#),
        ("file.found", r#"path = "/srv/t/found"; content = "ours""#),
        ("line.l", r#"path = "/srv/t/conf"; line = "new""#),
        SETTING,
        ("ssh_key.k", &keys(&format!(r#"keys = ["{KEY}B"]"#))),
    ];
    let removed = [
        KEPT,
        ("file.new", r#"path = "/srv/t/new"; ensure = "absent""#),
        ("file.found", r#"path = "/srv/t/found"; ensure = "absent""#),
        ("line.l", r#"path = "/srv/t/conf"; match = "^new"; ensure = "absent""#),
        ("ini_setting.i", r#"path = "/srv/t/conf"; setting = "port"; ensure = "absent""#),
        ("ssh_key.k", &keys(&format!(r#"keys = ["{KEY}A"]; exclusive = true"#))),
    ];
    let host = Host::folder();
    host.sh(&format!(
        "cd srv/t; printf k >kept; echo theirs >found; echo 'port = 1' >conf; echo '{KEY}A' >keys"
    ));
    let before = host.snapshot("/srv/t");
    assert_eq!(roll_back(&host, &[&[KEPT], &added, &removed]), "");
    assert_eq!(host.snapshot("/srv/t"), before);
}
