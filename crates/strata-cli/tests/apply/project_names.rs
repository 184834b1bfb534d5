//! The name of a project: nothing is deleted on a guess, and a run stops where a name and a record disagree.

use strata_testing::has;

use crate::harness::{Host, Run};
use crate::leftovers::{KEPT, OLD, after_change, declare, declare_in, leftovers, run};

const MAIL: (&str, &str) = ("file.mail", r#"path = "/srv/t/mail"; content = "m""#);

fn set_site_file(host: &Host, project: &str, settings: &str) {
    host.write(&format!("/m/{project}/strata.toml"), format!("[site]\n{settings}\n"));
}

fn publish(host: &Host, project: &str, options: &[&str]) -> Run {
    if !host.exists("/m/key") {
        host.sh(
            "ssh-keygen -q -t ed25519 -N '' -f m/key; mkdir m/facts; echo {} >m/facts/web1.json",
        );
    }
    let words = ["publish", project, "--facts", "facts", "--to", "store", "--signing-key", "key"];
    host.strata(&[&words[..], options].concat())
}

fn pull(host: &Host) -> Run {
    host.strata(&["agent", "--once", "--from", "store", "--signers", "key.pub", "--node", "web1"])
}

#[test]
fn a_prune_without_a_name_fails_before_its_first_change() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT, MAIL]);
    let compile = ["compile", "shop", "--fact", "a=b", "--out", "source", "--replace"];
    set_site_file(&host, "shop", "");
    host.strata(&compile).exits(0);
    for source in ["shop", "source"] {
        for command in ["plan", "apply"] {
            let refused = host.strata(&[command, source, "--prune"]).exits(2);
            refused.says("`project = \"shop\"`").says("another project may have that name too");
        }
    }

    set_site_file(&host, "shop", "prune = true");
    for words in [&["apply", "shop"][..], &["validate", "shop", "--fact", "a=b"], &compile] {
        host.strata(words).exits(2).says("a prune needs `project`");
    }
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");
}

#[test]
fn the_errors_give_the_name_that_the_host_knows() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    host.sh("rm m/shop/strata.toml; mv m/shop m/moved");
    for options in [&[][..], &["--prune"]] {
        let refused = host.strata(&[&["apply", "moved"], options].concat()).exits(2);
        refused.says("`project = \"shop\"`");
    }
    assert_eq!(host.sh("ls var/lib/strata/managed | wc -l"), "1\n");

    set_site_file(&host, "moved", "project = \"shop\"");
    host.strata(&["apply", "moved", "--prune"]).exits(0).says("- file.old");
}

#[test]
fn a_take_over_gets_all_of_the_other_record() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[]);
    declare_in(&host, "mail", &[KEPT, MAIL]);
    host.strata(&["apply", "mail"]).exits(2).says("`--take-over shop`");
    host.strata(&["apply", "mail", "--take-over", "shpo"]).exits(2);
    host.strata(&["plan", "mail", "--take-over", "shop", "--prune"]).exits(4).says("- file.old");
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");

    let taken = host.strata(&["apply", "mail", "--take-over", "shop"]).exits(0);
    taken.says("taken over from `shop`").says("no longer managed: file.old");
    assert_eq!(host.sh("ls var/lib/strata/managed | wc -l"), "1\n");
    declare_in(&host, "mail", &[MAIL]);
    host.strata(&["apply", "mail", "--prune"]).exits(0);
    assert_eq!(host.sh("ls srv/t"), "mail\n");
}

#[test]
fn a_take_over_joins_the_two_records_of_a_renamed_project() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[]);
    for resources in [&[][..], &[KEPT, OLD], &[KEPT]] {
        declare_in(&host, "mail", resources);
        host.strata(&["apply", "mail"]).exits(0);
    }
    host.strata(&["apply", "mail", "--prune"])
        .exits(0)
        .says("stays: the project `shop` manages it");
    host.strata(&["apply", "mail", "--prune", "--take-over", "shop"]).exits(0);
    assert_eq!(host.sh("ls srv/t"), "kept\n");
}

#[test]
fn one_file_moves_once_its_project_has_dropped_it() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT]);
    declare_in(&host, "mail", &[OLD]);
    host.strata(&["apply", "mail"]).exits(2).says("remove them from `shop` and run that first");
    run(&host, "apply", &[]).exits(0);
    host.strata(&["apply", "mail"]).exits(0).says("no changes");
    assert_eq!(leftovers(&run(&host, "apply", &["--prune"]).exits(0)), [""; 0]);
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");
}

#[test]
fn the_record_of_an_earlier_path_keeps_no_file_in_silence() {
    let host = Host::folder();
    let file = "{name: /srv/t/old, ensure: present, owner: root, group: root, mode: '0644'}";
    for name in ["earlier.yaml", "source"] {
        host.write(&format!("/m/{name}"), format!("ccm:\n  resources:\n    - file: {file}\n"));
        host.strata(&["apply", name]).exits(0);
    }
    host.manifest("ccm:\n  resources:\n    - file: {name: /srv/t/other, ensure: absent}\n");
    let pruned = host.strata(&["apply", "source", "--prune"]).exits(0);
    pruned.says("file#/srv/t/old stays: the manifest").says("earlier.yaml` manages it");
}

#[test]
fn new_projects_may_share_a_directory_and_a_file_of_lines() {
    let directory = ("directory.d", r#"path = "/srv/t/d""#);
    let line = |text| format!(r#"path = "/srv/t/list"; line = "{text}"; create = true"#);
    let host = after_change(Host::folder(), &[directory, ("line.l", &line("a"))], &[]);
    declare_in(&host, "mail", &[directory, ("line.l", &line("b"))]);
    host.strata(&["apply", "mail", "--prune"]).exits(0);
    assert_eq!(host.read("/srv/t/list"), "a\nb\n");
}

#[test]
fn a_copy_of_a_site_file_prunes_nothing_of_the_original() {
    let host = after_change(Host::folder(), &[KEPT, OLD], &[KEPT, OLD]);
    declare_in(&host, "mail", &[MAIL]);
    set_site_file(&host, "mail", "project = \"shop\"");
    host.strata(&["apply", "mail", "--prune"]).exits(2).says("shares nothing");
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");

    // The record now has the files of both, but the last run was not that of `shop`.
    host.strata(&["apply", "mail"]).exits(0);
    run(&host, "apply", &["--prune"]).exits(2).says("would remove file.mail");
    run(&host, "apply", &["--prune", "--take-over", "shop"]).exits(0);
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");
}

#[test]
fn a_common_parent_directory_is_not_shared() {
    let shop = [("directory.shop", r#"path = "/srv/t/acme/shop""#)];
    let host =
        after_change(Host::folder(), &shop, &[("directory.mail", r#"path = "/srv/t/acme/mail""#)]);
    run(&host, "apply", &[]).exits(0);
    declare(&host, &shop);
    run(&host, "apply", &["--prune"]).exits(2).says("would remove directory.mail");
}

#[test]
fn one_label_is_enough_for_a_prune() {
    let file = |key| {
        format!(r#"for_each = toset(["{key}"]); path = "/srv/t/${{each.key}}"; content = "x""#)
    };
    let host = after_change(Host::folder(), &[("file.f", &file("a"))], &[("file.f", &file("b"))]);
    run(&host, "apply", &["--prune"]).exits(0);
    assert_eq!(host.sh("ls srv/t"), "b\n");
}

#[test]
fn a_store_takes_one_project_until_a_handover() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let host = Host::folder();
    declare(&host, &[KEPT]);
    publish(&host, "shop", &[]).exits(0);
    pull(&host).exits(0);
    let store = host.snapshot("/m/store");

    declare_in(&host, "mail", &[KEPT, MAIL]);
    for options in [&[][..], &["--node", "web1"], &["--sequence", "9"]] {
        publish(&host, "mail", options).exits(2).says("belongs to the project `shop`");
    }
    assert_eq!(host.snapshot("/m/store"), store);

    // The host misses the release that has the handover.
    publish(&host, "mail", &["--take-over", "shop"]).exits(0);
    declare_in(&host, "mail", &[KEPT, MAIL, OLD]);
    publish(&host, "mail", &[]).exits(0);
    pull(&host).exits(0).says("taken over from `shop`");
    publish(&host, "shop", &[]).exits(2).says("belongs to the project `mail`");
}

#[test]
fn an_agent_names_the_way_out() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let host = after_change(Host::folder(), &[OLD], &[KEPT]);
    publish(&host, "shop", &["--prune"]).exits(0);
    pull(&host).exits(1).says("`--take-over shop`");
    publish(&host, "shop", &["--prune", "--take-over", "shop"]).exits(0);
    pull(&host).exits(0);
    assert_eq!(host.sh("ls srv/t"), "kept\n");
}

#[test]
fn a_rollback_needs_no_name() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let host = Host::folder();
    for resources in [&[KEPT, OLD][..], &[KEPT], &[KEPT, MAIL]] {
        declare(&host, resources);
        publish(&host, "shop", &[]).exits(0);
        pull(&host).exits(0);
    }
    host.sh("mv m/shop m/moved");
    set_site_file(&host, "moved", "prune = true");
    publish(&host, "moved", &[]).exits(2).says("`project = \"shop\"`");
    publish(&host, "moved", &["--rollback", "--strict"]).exits(0);
    pull(&host).exits(0);
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");
}

#[test]
fn a_purge_spares_the_files_of_another_project() {
    let tree = [
        MAIL,
        ("directory.spool", r#"path = "/srv/t/spool""#),
        ("line.l", r#"path = "/srv/t/list"; line = "a"; create = true"#),
    ];
    for (recurses, kept) in
        [(false, "list mail spool spool/data sub sub/stray"), (true, "list mail spool spool/data")]
    {
        let host = Host::folder();
        declare_in(&host, "mail", &tree);
        host.strata(&["apply", "mail"]).exits(0);
        host.sh("cd srv/t; mkdir sub; touch stray sub/stray spool/data");
        declare(
            &host,
            &[("directory.t", &format!(r#"path = "/srv/t"; purge = true; recurse = {recurses}"#))],
        );
        host.strata(&["apply", "shop"]).exits(0).says("spares the files of the project `mail`");
        assert_eq!(host.sh("cd srv/t; echo $(find * | sort)").trim(), kept);

        declare_in(&host, "mail", &[]);
        host.strata(&["apply", "mail"]).exits(0);
        assert_eq!(leftovers(&run(&host, "apply", &[]).exits(0)), [""; 0]);
        assert!(!host.exists("/srv/t/mail"));
    }
}

#[test]
fn a_purge_spares_what_another_project_has_extracted() {
    let host = Host::folder();
    let archive = r#"path = "/srv/a.tar.gz"; source = asset("a.tar.gz"); extract_parent = "/srv/t"; creates = "/srv/t/one""#;
    declare_in(&host, "mail", &[("archive.a", archive)]);
    host.sh("cd m/mail; touch one two; tar czf a.tar.gz one two");
    host.strata(&["apply", "mail"]).exits(0);
    host.write("/srv/t/stray", "");
    declare(&host, &[("directory.t", r#"path = "/srv/t"; purge = true"#)]);
    run(&host, "apply", &[]).exits(0);
    assert_eq!(host.sh("ls srv/t"), "one\ntwo\n");
}

#[test]
fn a_manifest_refuses_the_setting_that_prunes() {
    let host = Host::folder();
    host.manifest("ccm:\n  resources:\n    - file: {name: /srv/t/old, ensure: absent}\n");
    host.write("/srv/t/old", "");
    for settings in ["", "document = \"source\""] {
        host.write("/m/strata.toml", format!("[site]\nprune = true\n{settings}\n"));
        host.apply().exits(2).says("does not apply to a CCM manifest");
    }
    host.strata(&["lint"]).exits(2).says("does not apply to a CCM manifest");
    assert!(host.exists("/srv/t/old"));
}
