//! The `script` type.

use crate::harness::Host;
use crate::leftovers::{KEPT, declare, leftovers, run};

/// A script for the file `/srv/t/thing`.
fn thing(more: &str) -> String {
    format!(
        r#"name = "thing"; get = "echo noise >&2 && if [ -e thing ] \n then cat thing \n fi"; set = "cat >thing"; cwd = "/srv/t"; {more}"#
    )
}

fn apply(host: &Host, more: &str) {
    declare(host, &[KEPT, ("script.s", &thing(more))]);
    run(host, "apply", &[]).exits(0);
}

#[test]
fn it_has_a_diff_and_repairs_drift() {
    let Some(host) = Host::bare_system() else { return };
    host.write("/srv/t/thing", "a\nb\n\n");
    declare(&host, &[("script.s", &thing(r#"state = "a\nc\n""#))]);
    host.strata(&["plan", "shop"]).exits(4).says("-b").says("+c");
    assert_eq!(host.read("/srv/t/thing"), "a\nb\n\n");
    for drift in ["true", "echo other >srv/t/thing", "rm srv/t/thing"] {
        host.sh(drift);
        assert_eq!(run(&host, "apply", &[]).exits(0).ids("changed"), ["script.s"]);
        assert_eq!(host.read("/srv/t/thing"), "a\nc\n");
        run(&host, "plan", &[]).exits(0);
    }
}

#[test]
fn a_command_that_fails_or_misses_the_state_fails_the_resource() {
    let Some(host) = Host::bare_system() else { return };
    for (commands, error) in [
        (r#"get = "echo broken >&2 && false"; set = "touch /srv/t/set""#, "`get` failed"),
        (r#"get = "sleep 20"; set = "touch /srv/t/set"; timeout = "100ms""#, "timed out"),
        (r#"get = "head -c 2000000 /usr/bin/strata"; set = "touch /srv/t/set""#, "1 MiB"),
        (r#"get = "echo 1"; set = "exit 3""#, "status 3"),
        (r#"get = "echo 1"; set = "true""#, "still differs"),
    ] {
        declare(&host, &[("script.s", &format!("state = 2; {commands}"))]);
        host.strata(&["apply", "shop"]).exits(1).says(error);
    }
    assert!(!host.exists("/srv/t/set"));
}

#[test]
fn an_invalid_one_is_refused() {
    let host = Host::folder();
    let two = [("script.a", &*thing("state = 1")), ("script.b", &*thing("state = 2"))];
    for (resources, error) in [
        (&[("script.s", &*thing(r#"state = "\n""#))][..], "`state` is empty"),
        (&[("script.s", &*thing(r#"ensure = "absent""#))], "`remove`"),
        (&two, "another value"),
    ] {
        declare(&host, resources);
        host.strata(&["plan", "shop"]).exits(2).says(error);
    }
}

#[test]
fn a_prune_brings_back_the_first_state() {
    let Some(host) = Host::bare_system() else { return };
    let remove = r#"remove = "rm thing""#;
    for (first, last, by_hand, left, reason) in [
        ("echo 1 >thing", "", "", "1\n", None),
        ("", remove, "", "", None),
        ("", "", "", "3\n", Some("Strata never removes it")),
        ("", r#"remove = "echo it is in use && exit 77""#, "", "3\n", Some("it is in use")),
        (
            "echo 1 >thing",
            remove,
            "echo 4 >thing",
            "4\n",
            Some("it has changed since Strata wrote it"),
        ),
    ] {
        host.sh(&format!("rm -rf var/lib/strata srv/t/*; cd srv/t; {first}"));
        apply(&host, "state = 2");
        apply(&host, "state = 3");
        apply(&host, &format!("state = 3; {last}"));
        host.sh(&format!("cd srv/t; {by_hand}"));
        declare(&host, &[KEPT]);
        let pruned = run(&host, "apply", &["--prune"]).exits(0);
        assert_eq!(leftovers(&pruned), Vec::from_iter(reason.map(|it| format!("script.s: {it}"))));
        assert_eq!(host.sh("cat srv/t/thing || true"), left);
    }
}

#[test]
fn a_secret_state_is_never_shown() {
    let Some(host) = Host::bare_system() else { return };
    host.write("/m/shop/locals.hcl", r#"locals { db_password = "new-orchid" }"#);
    for state in [r#"sensitive("new-orchid")"#, "local.db_password"] {
        host.write("/srv/t/thing", "old-orchid");
        let mut shown = Vec::new();
        declare(&host, &[KEPT, ("script.s", &thing(&format!("state = {state}")))]);
        shown.push(host.strata(&["plan", "shop", "--show-diff", "all"]).exits(4));
        shown.push(host.strata(&["apply", "shop", "-v"]).exits(0));
        assert_eq!(host.sh("grep -rl new-orchid var/lib/strata || true"), "");
        declare(&host, &[KEPT]);
        shown.push(host.strata(&["apply", "shop", "--prune", "-v"]).exits(0));
        assert_eq!(host.read("/srv/t/thing"), "old-orchid\n");
        for run in shown {
            assert!(!format!("{}{}", run.stdout, run.stderr).contains("orchid"), "{}", run.stdout);
        }
    }
}

#[test]
fn the_state_of_a_private_file_is_shown_only_on_request() {
    let Some(host) = Host::bare_system() else { return };
    let script = thing(r#"state = "new"; file = "/srv/t/thing""#);
    declare(&host, &[KEPT, ("script.s", &script)]);
    host.write("/srv/t/thing", "old orchid\n");
    host.strata(&["plan", "shop"]).exits(4).says("old orchid");

    host.sh("chmod 600 srv/t/thing");
    host.strata(&["plan", "shop", "--show-diff", "all"]).exits(4).says("old orchid");
    let mut shown = vec![host.strata(&["apply", "shop", "-v"]).exits(0)];
    assert_eq!(host.read("/srv/t/thing"), "new\n");
    declare(&host, &[KEPT]);
    shown.push(host.strata(&["apply", "shop", "--prune", "-v"]).exits(0));
    assert_eq!(host.read("/srv/t/thing"), "old orchid\n");
    for run in shown {
        assert!(!format!("{}{}", run.stdout, run.stderr).contains("orchid"), "{}", run.stdout);
    }
}

#[test]
fn the_type_of_the_manual_works() {
    let Some(host) = Host::system_with("git-lfs") else { return };
    let page = include_str!("../../../../docs/own-types.md");
    let blocks: Vec<_> = page.split("```").filter_map(|part| part.strip_prefix("hcl\n")).collect();
    host.write("/m/shop/types/git_setting/main.hcl", blocks[0]);
    declare(&host, &[KEPT]);
    let branch = || host.sh("git config --system --default none init.defaultBranch");
    for (first, by_hand) in [
        ("none\n", "rm -f etc/gitconfig"),
        ("trunk\n", "git config --system init.defaultBranch trunk"),
    ] {
        host.sh(by_hand);
        host.write("/m/shop/call.hcl", blocks[1]);
        for _ in 0..2 {
            run(&host, "apply", &[]).exits(0);
            run(&host, "plan", &[]).exits(0);
            assert_eq!(branch(), "main\n");
            host.sh("git config --system init.defaultBranch drift");
        }
        run(&host, "apply", &[]).exits(0);
        host.write("/m/shop/call.hcl", "");
        run(&host, "apply", &["--prune"]).exits(0);
        assert_eq!(branch(), first);
    }
}

#[test]
fn each_module_of_the_library_has_a_valid_example() {
    let pages = [
        include_str!("../../../../docs/modules/system.md"),
        include_str!("../../../../docs/modules/services.md"),
    ];
    let pages = pages.concat();
    let examples: String = pages.split("```").filter_map(|it| it.strip_prefix("hcl\n")).collect();
    let library = concat!(env!("CARGO_MANIFEST_DIR"), "/../strata-manifest/library");
    for module in std::fs::read_dir(library).unwrap() {
        let source = format!("\"strata::{}\"", module.unwrap().file_name().display());
        assert!(examples.contains(&source), "{source} has no example");
    }
    let assumed = r#"
        variable "shop_password" { type = string }
        variable "wiki_password" { type = string }
        resource "package" "podman" {}
        resource "package" "python3-venv" {}
        module "reports_role" {
          source = "strata::postgresql_role"
          name   = "reports"
        }"#;
    let host = Host::folder();
    host.write("/m/shop/main.hcl", format!("{examples}{assumed}\n"));
    host.write("/m/shop/keys/git.pub", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA\n");
    host.write("/m/web1.yaml", "role: web\n");
    host.write("/m/passwords.yaml", "shop_password: one\nwiki_password: two\n");
    host.strata(&["validate", "shop", "--facts", "web1.yaml", "--var-file", "passwords.yaml"])
        .exits(0);
}
