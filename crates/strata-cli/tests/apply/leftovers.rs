//! What a host remembers of a project or a manifest: leftovers, and `--prune`.

use serde_json::json;
use strata_testing::has;

use crate::harness::{Host, Run};
use crate::promises::resource;

pub(crate) const KEPT: (&str, &str) = ("file.kept", r#"path = "/srv/t/kept"; content = "k""#);
pub(crate) const OLD: (&str, &str) = ("file.old", r#"path = "/srv/t/old"; content = "o""#);

/// A public key without its last character.
pub(crate) const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Writes the project `/m/NAME`, which has that name.
pub(crate) fn declare_in(host: &Host, project: &str, resources: &[(&str, &str)]) {
    let hcl: String = resources.iter().map(|(id, attributes)| resource(id, attributes)).collect();
    host.write(&format!("/m/{project}/main.hcl"), hcl);
    host.write(&format!("/m/{project}/strata.toml"), format!("[site]\nproject = {project:?}\n"));
}

pub(crate) fn declare(host: &Host, resources: &[(&str, &str)]) {
    declare_in(host, "shop", resources);
}

pub(crate) fn run(host: &Host, command: &str, options: &[&str]) -> Run {
    host.strata(&[&[command, "shop", "--format", "json"], options].concat())
}

/// Returns a host that has had the `old` resources, and whose project now has the `new` ones.
pub(crate) fn after_change(host: Host, old: &[(&str, &str)], new: &[(&str, &str)]) -> Host {
    declare(&host, old);
    run(&host, "apply", &[]).exits(0);
    declare(&host, new);
    host
}

/// Lists each leftover with its reason to stay.
pub(crate) fn leftovers(run: &Run) -> Vec<String> {
    let all = run.summary()["leftovers"].as_array().unwrap().clone();
    all.iter()
        .map(|it| {
            format!(
                "{}: {}",
                it["resource"].as_str().unwrap(),
                it["reason"].as_str().unwrap_or("-")
            )
        })
        .collect()
}

#[test]
fn a_leftover_is_named_while_it_is_there() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    let line = "no longer managed: file.old (/srv/t/old); `--prune` undoes it";
    for command in [&["plan", "shop"][..], &["apply", "shop"], &["apply", "shop"], &["status"]] {
        host.strata(command).exits(0).says(line);
    }
    assert_eq!(host.sh("stat -c %a var/lib/strata/managed/*"), "600\n");

    host.sh("rm srv/t/old");
    assert!(!host.strata(&["status"]).exits(0).stdout.contains("no longer"));
    assert_eq!(leftovers(&run(&host, "apply", &[])), [""; 0]);
    host.write("/srv/t/old", "o");
    run(&host, "apply", &["--prune"]).exits(0);
    assert!(host.exists("/srv/t/old"), "somebody else has made this one");
}

#[test]
fn a_new_label_or_another_spelling_is_no_removal() {
    let host = Host::folder();
    host.sh("ln -s t srv/alias");
    let host = after_change(
        host,
        &[KEPT, OLD],
        &[KEPT, ("file.new", r#"path = "/srv/alias/old"; content = "o""#)],
    );
    assert_eq!(run(&host, "apply", &["--prune"]).exits(0).ids("changed"), [""; 0]);

    declare(&host, &[KEPT]);
    assert_eq!(run(&host, "apply", &["--prune"]).exits(0).ids("changed"), ["file.new"]);
    assert!(!host.exists("/srv/t/old"));
}

#[test]
fn a_prune_takes_only_what_strata_has_made_and_nobody_has_changed() {
    let host = Host::folder();
    host.write("/srv/t/found", "ours");
    let old = [
        KEPT,
        OLD,
        ("file.found", r#"path = "/srv/t/found"; content = "ours""#),
        ("file.edited", r#"path = "/srv/t/edited"; content = "e""#),
        ("file.mode", r#"path = "/srv/t/mode"; content = "m""#),
        ("symlink.link", r#"path = "/srv/t/link"; target = "old""#),
        ("symlink.moved", r#"path = "/srv/t/moved"; target = "kept""#),
        ("directory.empty", r#"path = "/srv/t/a/b""#),
        ("directory.full", r#"path = "/srv/t/full""#),
        ("directory.tree", r#"path = "/srv/t/tree"; source = { "x/y" = "z" }"#),
    ];
    let host = after_change(host, &old, &[KEPT]);
    host.sh("cd srv/t; echo >>edited; chmod 600 mode; ln -sfn found moved; touch full/data");

    let planned = run(&host, "plan", &["--prune"]).exits(4);
    let pruned = run(&host, "apply", &["--prune"]).exits(0);
    assert_eq!(
        (planned.ids("changed"), leftovers(&planned)),
        (pruned.ids("changed"), leftovers(&pruned))
    );
    assert_eq!(host.sh("cd srv/t; echo *"), "edited found full kept mode moved\n");
    assert_eq!(
        leftovers(&pruned),
        [
            "file.edited: it has changed since Strata wrote it",
            "file.found: Strata did not create it",
            "directory.full: it is not empty",
            "file.mode: it has changed since Strata wrote it",
            "symlink.moved: it has changed since Strata wrote it",
        ]
    );
}

#[test]
fn an_edit_of_a_line_does_not_hide_a_change_by_hand() {
    let line = |text: &str| format!(r#"path = "/srv/t/list"; line = "{text}"; create = true"#);
    let host = after_change(
        Host::folder(),
        &[KEPT, ("line.a", &line("a"))],
        &[KEPT, ("line.b", &line("b"))],
    );
    host.sh("echo mine >>srv/t/list");
    assert_eq!(leftovers(&run(&host, "apply", &[])), ["line.a: -"]);

    declare(&host, &[KEPT]);
    run(&host, "apply", &["--prune"]).exits(0);
    assert_eq!(host.read("/srv/t/list"), "mine\n");
}

#[test]
fn the_printed_declarations_remove_the_leftovers() {
    let Some(host) = Host::system() else { return };
    host.write("/srv/t/conf", "");
    let keys = |keys: &str| format!(r#"user = "root"; path = "/srv/t/keys"; keys = [{keys}]"#);
    let key = |last: char| format!(r#""{KEY}{last}""#);
    let (both, first) = (keys(&format!("{}, {}", key('A'), key('B'))), keys(&key('A')));
    let old = [
        ("user.ann", ""),
        ("group.staff2", ""),
        ("line.l", r#"path = "/srv/t/conf"; line = "echo $${x} \"q\"""#),
        ("ini_setting.i", r#"path = "/srv/t/conf"; section = "s"; setting = "k"; value = "v""#),
        ("block.b", r#"path = "/srv/t/conf"; marker = "m"; content = "c""#),
        ("ssh_key.k", &both),
    ];
    let host = after_change(host, &old, &[("ssh_key.k", &first)]);
    let named = run(&host, "apply", &[]).exits(0).summary()["leftovers"].clone();
    let removals: Vec<_> =
        named.as_array().unwrap().iter().map(|it| it["removal"].as_str().unwrap()).collect();
    assert_eq!(removals.len(), old.len(), "{named}");

    host.write("/m/shop/removals.hcl", removals.join("\n") + "\n");
    let removed = run(&host, "apply", &[]).exits(0);
    assert_eq!((removed.ids("changed").len(), leftovers(&removed).len()), (old.len(), 0));
    assert_eq!(host.read("/srv/t/keys").lines().count(), 1);
    host.sh("rm m/shop/removals.hcl");
    assert_eq!(leftovers(&run(&host, "plan", &[])), [""; 0]);
}

#[test]
fn a_prune_comes_before_the_refresh_of_a_former_subscriber() {
    let Some(host) = Host::bare_system() else { return };
    let list = r#"command = "sh -c 'ls /srv/t >>/srv/seen'"; refreshonly = true"#;
    let old = [OLD, ("exec.a", &format!("{list}; subscribe = [resource.file.old]"))];
    let new = [("exec.a", list), ("file.z", r#"path = "/srv/t/z"; content = "z""#)];
    let host = after_change(host, &old, &new);
    assert_eq!(
        run(&host, "apply", &["--prune"]).exits(0).ids("changed"),
        ["file.z", "file.old", "exec.a"]
    );
    assert_eq!(host.read("/srv/seen"), "old\nz\n");
}

#[test]
fn an_incomplete_run_prunes_nothing() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    let partial = run(&host, "apply", &["--prune", "--only", "file.kept"]).exits(0);
    assert_eq!(leftovers(&partial), ["file.old: a run with `--only` prunes nothing"]);

    declare(&host, &[KEPT, ("cron.job", "")]);
    let skipping = run(&host, "apply", &["--prune", "--skip-unknown"]).exits(0);
    assert_eq!(
        leftovers(&skipping),
        ["file.old: nothing is pruned, because cron.job is of an unknown type"]
    );

    declare(&host, &[KEPT, ("file.old", r#"path = "/srv/missing/old"; content = "o""#)]);
    let failing = run(&host, "apply", &["--prune"]).exits(1);
    assert_eq!(
        leftovers(&failing),
        ["file.old: nothing is pruned, because file.old is not as desired"]
    );
    assert!(host.exists("/srv/t/old"));
}

#[test]
fn a_path_of_another_project_is_no_leftover() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    for resources in [&[][..], &[OLD]] {
        declare_in(&host, "base", resources);
        host.strata(&["apply", "base", "--prune"]).exits(0).says("no changes");
    }
    let pruned = run(&host, "apply", &["--prune"]).exits(0);
    assert_eq!((pruned.ids("changed"), leftovers(&pruned)), (vec![], vec![]));

    declare_in(&host, "base", &[]);
    host.strata(&["apply", "base"]).exits(0);
    assert_eq!(run(&host, "apply", &["--prune"]).exits(0).ids("changed"), ["file.old"]);
}

#[test]
fn each_manifest_has_its_own_record() {
    let Some(host) = Host::bare_system() else { return };
    let file = |name: &str| {
        format!(
            "  - file: {{name: /srv/t/{name}, ensure: present, owner: root, group: root, mode: '0644'}}\n"
        )
    };
    let exec = |rest: &str| {
        format!(
            "  - exec: {{name: list, command: \"sh -c 'ls /srv/t >/srv/seen'\", refreshonly: true{rest}}}\n"
        )
    };
    host.write("/m/other.yaml", format!("ccm:\n  resources:\n{}", file("other")));
    host.strata(&["apply", "other.yaml"]).exits(0);
    host.manifest(&format!(
        "ccm:\n  resources:\n{}{}",
        file("old"),
        exec(", subscribe: ['file#/srv/t/old']")
    ));
    host.apply().exits(0);

    // The subscriber has had its turn before the prune.
    host.manifest(&format!("ccm:\n  resources:\n{}{}", exec(""), file("new")));
    host.strata(&["apply", "source", "--prune"]).exits(0).says("- file#/srv/t/old");
    assert_eq!(host.read("/srv/seen"), "new\nother\n");
}

#[test]
fn a_bundle_of_a_site_names_its_project_in_every_clone() {
    if !has(&["git"]) {
        return;
    }
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    host.write("/m/shop/strata.toml", "[site]\nproject = \"shop\"\nprune = true\n");
    strata_testing::commit(host.path("/m/shop"));
    host.sh("git clone -q m/shop m/workspace");
    let compile = ["compile", "workspace", "--fact", "a=b", "--out", "source"];
    host.strata(&compile).exits(0);
    let bundle = host.strata(&["bundle", "show", "source", "--format", "json"]).exits(0);
    let bundle: serde_json::Value = serde_json::from_str(&bundle.stdout).unwrap();
    assert_eq!(
        json!([bundle["format"], bundle["project"], bundle["leftovers"]]),
        json!(["strata-bundle/3", "shop", "prune"])
    );
    assert_eq!(host.apply().exits(0).ids("changed"), ["file.old"]);

    host.hcl("");
    host.strata(&["apply", "source", "--prune"]).exits(2).says("names no project");
    assert!(host.exists("/srv/t/kept"));
}

#[test]
fn a_secret_path_or_line_is_never_shown() {
    let old = [
        ("file.f", r#"path = "/srv/t/${sensitive("hunter2-path")}"; content = "x""#),
        ("line.l", r#"path = "/srv/t/list"; line = sensitive("hunter2-line"); create = true"#),
    ];
    let host = after_change(Host::folder(), &old, &[]);
    for command in [
        &["apply", "shop", "-v"][..],
        &["status", "--format", "json"],
        &["apply", "shop", "--prune"],
    ] {
        let run = host.strata(command).exits(0).says("file.f").says("line.l");
        assert!(!run.stdout.contains("hunter2"), "{}", run.stdout);
        assert_eq!(
            host.try_sh("cd var/lib/strata; grep -rl hunter2-line . || grep -rl hunter2 runs")
                .stdout,
            ""
        );
    }
    assert_eq!(host.sh("ls srv/t"), "");
    assert_eq!(host.try_sh("grep -rl hunter2 var/lib/strata").stdout, "");
}

#[test]
fn a_damaged_record_is_reported_and_stops_only_a_prune() {
    let damages = [
        "sed -i s,managed/1,managed/2,",
        "sed -i 2d",
        "sed -i 2s/^/x/",
        "truncate -s 0",
        "truncate -s -9",
    ];
    for damage in damages {
        let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT, OLD]);
        host.sh(&format!("{damage} var/lib/strata/managed/*"));
        let records = host.snapshot("/var/lib/strata/managed");
        run(&host, "plan", &[]).exits(0).says("the leftovers are unknown");
        host.strata(&["status"]).exits(4).says("is damaged");

        declare(&host, &[KEPT]);
        run(&host, "apply", &["--prune"]).exits(1).says("is damaged");
        run(&host, "apply", &[]).exits(0).says("the leftovers are unknown");
        assert!(host.exists("/srv/t/old"), "{damage}");
        assert_eq!(host.snapshot("/var/lib/strata/managed"), records, "{damage}");
    }
}

#[test]
fn a_file_in_a_moved_directory_is_still_the_declared_one() {
    let config = |content: &str| format!(r#"path = "/srv/t/app/a.conf"; content = "{content}""#);
    let host = Host::folder();
    host.sh("mkdir srv/t/app");
    let host = after_change(
        host,
        &[KEPT, ("file.config", &config("1"))],
        &[KEPT, ("file.config", &config("2"))],
    );
    host.sh("mv srv/t/app srv/large; ln -s ../large srv/t/app");
    for _ in 0..2 {
        assert_eq!(leftovers(&run(&host, "apply", &["--prune"]).exits(0)), [""; 0]);
    }
    assert_eq!(host.read("/srv/large/a.conf"), "2");

    declare(&host, &[KEPT]);
    assert_eq!(run(&host, "apply", &["--prune"]).exits(0).ids("changed"), ["file.config"]);
    assert!(!host.exists("/srv/large/a.conf"));
}

#[test]
fn a_prune_keeps_the_keys_of_a_user_that_the_same_run_creates() {
    let Some(host) = Host::system() else { return };
    let user = ("user.ann", r#"home = "/srv/t/ann""#);
    let keys = format!(r#"user = "ann"; keys = ["{KEY}A"]"#);
    let host = after_change(host, &[KEPT, OLD], &[KEPT, user, ("ssh_key.ann", &keys)]);
    assert_eq!(leftovers(&run(&host, "apply", &["--prune"]).exits(0)), [""; 0]);
    assert!(host.exists("/srv/t/ann/.ssh/authorized_keys") && !host.exists("/srv/t/old"));
}

#[test]
fn the_list_of_an_earlier_deployment_is_taken_over() {
    let host = Host::folder();
    host.sh("cd srv/t; printf k >kept; printf o >old");
    let resources = json!([
        {"id": "file.kept", "type": "file", "subject": "/srv/t/kept"},
        {"id": "file.old", "type": "file", "subject": "/srv/t/old"},
        {"id": "line.l", "type": "line", "subject": "/srv/t/kept"},
        {"id": "user.app", "type": "user", "subject": "app"},
    ]);
    host.write("/var/lib/strata/deployed.json", json!({"resources": resources}).to_string());
    declare(&host, &[KEPT]);
    for _ in 0..2 {
        host.strata(&["apply", "shop"])
            .exits(0)
            .says("no longer managed: file.old (/srv/t/old), line.l, user.app\n");
    }
    assert!(!host.exists("/var/lib/strata/deployed.json"));
}

#[test]
fn a_path_changes_its_kind_unless_somebody_has_changed_it() {
    let file = ("file.x", r#"path = "/srv/t/x"; content = "x""#);
    let link = ("symlink.x", r#"path = "/srv/t/x"; target = "kept""#);
    let directory = ("directory.x", r#"path = "/srv/t/x""#);
    let inner = ("file.y", r#"path = "/srv/t/x/y"; content = "y""#);
    let host = after_change(Host::folder(), &[KEPT, file], &[KEPT, link]);
    let kind_after = |resources: &[(&str, &str)], options: &[&str], status| {
        declare(&host, resources);
        run(&host, "apply", options).exits(status);
        host.sh("stat -c %F srv/t/x")
    };
    assert_eq!(kind_after(&[KEPT, link], &[], 0), "symbolic link\n");
    assert_eq!(kind_after(&[KEPT, directory, inner], &[], 0), "directory\n");
    assert_eq!(kind_after(&[KEPT, file], &[], 1), "directory\n");
    assert_eq!(kind_after(&[KEPT, file], &["--prune"], 0), "regular file\n");
    host.write("/srv/t/x", "by hand");
    assert_eq!(kind_after(&[KEPT, link], &["--prune"], 1), "regular file\n");
}
