//! What a prune gives back for each type, and the guards that stop it.

use crate::harness::{Host, is_root};
use crate::leftovers::{KEPT, KEY, after_change, declare, leftovers, run};

const NONE: [&str; 0] = [];
const CHANGED: &str = "it has changed since Strata wrote it";

/// Prunes after a plan, which must foresee the same changes. Returns the leftovers.
fn prune(host: &Host) -> Vec<String> {
    let planned = run(host, "plan", &["--prune"]);
    let pruned = run(host, "apply", &["--prune"]).exits(0);
    assert_eq!(planned.ids("changed"), pruned.ids("changed"));
    assert_eq!(run(host, "apply", &["--prune"]).exits(0).ids("changed"), NONE);
    leftovers(&pruned)
}

fn apply(host: &Host, resources: &[(&str, &str)]) {
    declare(host, resources);
    run(host, "apply", &[]).exits(0);
}

#[test]
fn a_replaced_path_comes_back_and_its_copy_goes() {
    let host = Host::folder();
    host.sh(
        "cd srv/t; printf k >kept; echo theirs >file; chmod 640 file; ln -s a link; mkdir -m 700 d",
    );
    let before = host.snapshot("/srv/t");
    let file =
        |content: &str| format!(r#"path = "/srv/t/file"; content = "{content}"; mode = "0644""#);
    let link = ("symlink.l", r#"path = "/srv/t/link"; target = "b""#);
    let directory = ("directory.d", r#"path = "/srv/t/d"; mode = "0755""#);
    apply(&host, &[KEPT, ("file.f", &file("1")), link, directory]);
    host.write("/srv/t/file", "drift");
    apply(&host, &[KEPT, ("file.f", &file("1")), link, directory]);
    apply(&host, &[KEPT, ("file.other_label", &file("2")), link, directory]);
    assert_eq!(host.sh("stat -c %a var/lib/strata/originals/*"), "600\n");

    apply(&host, &[KEPT]);
    assert_eq!(host.read("/srv/t/file"), "2", "only a prune undoes");
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.snapshot("/srv/t"), before);
    assert_eq!(host.sh("ls var/lib/strata/originals"), "");
}

#[test]
fn a_plan_says_that_an_original_is_too_large() {
    let host = Host::folder();
    host.sh("truncate -s 17M srv/t/large");
    declare(&host, &[KEPT, ("file.large", r#"path = "/srv/t/large"; content = "x""#)]);
    host.strata(&["plan", "shop"]).exits(4).says("no undo can bring it back");
    run(&host, "apply", &[]).exits(0);
    declare(&host, &[KEPT]);
    assert_eq!(prune(&host), ["file.large: Strata could not keep its original"]);
}

#[test]
fn lines_come_back_in_every_form_of_a_file() {
    let edits = [
        KEPT,
        ("line.port", r#"path = "/srv/t/conf"; line = "Port 2222"; match = "^#?Port""#),
        ("line.new", r#"path = "/srv/t/conf"; line = "UseDNS no""#),
        ("block.b", r#"path = "/srv/t/conf"; marker = "m"; content = "one\ntwo""#),
        ("ini_setting.k", r#"path = "/srv/t/ini"; section = "b"; setting = "k"; value = 9"#),
        ("ini_setting.n", r#"path = "/srv/t/ini"; section = "new"; setting = "k"; value = 9"#),
    ];
    let forms: [fn(&str) -> String; 4] = [
        str::to_owned,
        |text| text.replace('\n', "\r\n"),
        |text| text.trim_end().to_owned(),
        |text| format!("\u{feff}{text}"),
    ];
    for form in forms {
        let host = Host::folder();
        host.write("/srv/t/kept", "k");
        host.write("/srv/t/conf", form("#Port 22\nBanner café\nPort 23\n"));
        host.write("/srv/t/ini", form("[a]\nk = 9\n\n[b]\nk = 1\n"));
        let before = host.snapshot("/srv/t");
        let host = after_change(host, &edits, &[KEPT]);
        assert_eq!(prune(&host), NONE);
        assert_eq!(host.snapshot("/srv/t"), before);
    }
}

#[test]
fn only_its_own_line_counts() {
    let host = Host::folder();
    host.write("/srv/t/ini", "a = 1\nb = 1\n");
    let setting = |name: &str| format!(r#"path = "/srv/t/ini"; setting = "{name}"; value = 2"#);
    let old = [KEPT, ("ini_setting.a", &setting("a")), ("ini_setting.b", &setting("b"))];
    let host = after_change(host, &old, &[KEPT]);
    host.write("/srv/t/ini", "# mine\na = 2\nb = 3\nc = 4\n");
    assert_eq!(prune(&host), [format!("ini_setting.b: {CHANGED}")]);
    assert_eq!(host.read("/srv/t/ini"), "# mine\na = 1\nb = 3\nc = 4\n");
}

#[test]
fn a_line_with_a_new_text_keeps_the_first_original() {
    let host = Host::folder();
    host.write("/srv/t/conf", "Port 22\n");
    for port in [2222, 2223] {
        let line = format!(r#"path = "/srv/t/conf"; line = "Port {port}"; match = "^Port""#);
        apply(&host, &[KEPT, ("line.port", &line)]);
        assert_eq!(prune(&host), NONE);
    }
    declare(&host, &[KEPT]);
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.read("/srv/t/conf"), "Port 22\n");
}

#[test]
fn nothing_is_undone_that_another_type_manages() {
    let line = ("line.port", r#"path = "/srv/t/conf"; line = "port = 2"; match = "^port""#);
    let setting = ("ini_setting.port", r#"path = "/srv/t/conf"; setting = "port"; value = 2"#);
    let file = ("file.conf", r#"path = "/srv/t/conf"; content = "port = 2\n""#);
    for successor in [setting, file] {
        let host = Host::folder();
        host.write("/srv/t/conf", "port = 1\n");
        let host = after_change(host, &[KEPT, line], &[KEPT, successor]);
        assert_eq!(prune(&host), NONE);
        assert_eq!(host.read("/srv/t/conf"), "port = 2\n");
    }
}

#[test]
fn the_original_of_a_file_does_not_bring_back_an_earlier_edit() {
    let edits = [
        ("line.l", r#"path = "/srv/t/conf"; line = "revoked = 1""#),
        ("ini_setting.i", r#"path = "/srv/t/conf"; setting = "port"; value = 2"#),
    ];
    for edit in edits {
        let host = Host::folder();
        host.write("/srv/t/conf", "port = 1\n");
        let file = ("file.f", r#"path = "/srv/t/conf"; content = "other\n""#);
        let host = after_change(host, &[KEPT, edit], &[KEPT, file]);
        assert_eq!(prune(&host), NONE);
        declare(&host, &[KEPT]);
        assert_eq!(prune(&host), NONE);
        assert_eq!(host.read("/srv/t/conf"), "port = 1\n");
    }
}

#[test]
fn no_undo_shows_a_guessed_secret() {
    let host = Host::folder();
    host.write("/srv/t/conf", "login old-orchid\n");
    host.write("/m/shop/locals.hcl", r#"locals { db_password = "new-orchid" }"#);
    let line = (
        "line.l",
        r#"path = "/srv/t/conf"; line = "login ${local.db_password}"; match = "^login""#,
    );
    let mode = ("file.mode", r#"path = "/srv/t/conf"; mode = "0644""#);
    let host = after_change(host, &[line, mode], &[mode]);
    for options in [&["-v"][..], &["--prune"], &["--format", "json"]] {
        let plan = host.strata(&[&["plan", "shop"], options].concat()).says("line.l");
        assert!(!plan.stdout.contains("orchid"), "{}", plan.stdout);
    }
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.read("/srv/t/conf"), "login old-orchid\n");
}

#[test]
fn a_file_of_a_directory_comes_back() {
    let host = Host::folder();
    host.write("/srv/t/d/found", "theirs");
    let directory =
        ("directory.d", r#"path = "/srv/t/d"; source = { found = "ours", new = "new" }"#);
    let host = after_change(host, &[KEPT, directory], &[KEPT]);
    prune(&host);
    assert_eq!(host.sh("cd srv/t/d; ls; cat found"), "found\ntheirs");
}

#[test]
fn a_prune_brings_back_nothing_that_was_removed() {
    let host = Host::folder();
    host.write("/srv/t/keys", format!("{KEY}A\n"));
    host.write("/srv/t/conf", "bad\n");
    host.write("/srv/t/gone", "gone");
    let keys =
        format!(r#"user = "root"; path = "/srv/t/keys"; keys = ["{KEY}B"]; exclusive = true"#);
    let old = [
        KEPT,
        ("ssh_key.k", &keys),
        ("line.l", r#"path = "/srv/t/conf"; line = "bad"; ensure = "absent""#),
        ("file.f", r#"path = "/srv/t/gone"; ensure = "absent""#),
    ];
    let host = after_change(host, &old, &[KEPT]);
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.sh("cd srv/t; cat keys conf; echo *"), "conf kept keys\n");
}

#[test]
fn an_archive_goes_unless_it_has_other_files() {
    let archive =
        r#"path = "/srv/t/a.tgz"; source = asset("a.tgz"); extract_parent = "/srv/t/opt""#;
    let config = (
        "file.c",
        r#"path = "/srv/t/opt/app/c"; content = "c"; depends_on = [resource.archive.a]"#,
    );
    for by_hand in ["", "echo data >srv/t/opt/app/db", "echo 3 >>srv/t/opt/app/VERSION"] {
        let host = Host::folder();
        host.sh("mkdir -p m/shop srv/t/opt/theirs");
        for version in ["1", "22"] {
            host.write("/src/app/VERSION", version);
            host.sh("tar -czf m/shop/a.tgz -C src app");
            apply(&host, &[KEPT, ("archive.a", archive), config]);
        }
        apply(&host, &[KEPT, ("archive.new_label", archive)]);
        assert_eq!(prune(&host), NONE);
        assert_eq!(host.sh("ls srv/t/opt/app"), "VERSION\n");

        host.sh(by_hand);
        declare(&host, &[KEPT]);
        assert_eq!(prune(&host).len(), usize::from(!by_hand.is_empty()), "{by_hand}");
        let left = if by_hand.is_empty() { "" } else { "opt/app " };
        assert_eq!(host.sh("cd srv/t; echo * opt/*"), format!("kept opt {left}opt/theirs\n"));
    }
}

#[test]
fn a_file_that_an_archive_has_overwritten_comes_back() {
    let archive =
        r#"path = "/srv/t/a.tgz"; source = asset("a.tgz"); extract_parent = "/srv/t/opt""#;
    for last in ["bin/tool", "bin/other"] {
        let host = Host::folder();
        host.write("/srv/t/kept", "k");
        host.script("/srv/t/opt/bin/tool", "theirs");
        let before = host.snapshot("/srv/t");
        for (version, name) in [("1", "bin/tool"), ("22", "bin/tool"), ("333", last)] {
            host.write(&format!("/src/{version}/{name}"), version);
            host.sh(&format!("mkdir -p m/shop; tar -czf m/shop/a.tgz -C src/{version} bin"));
            apply(&host, &[KEPT, ("archive.a", archive)]);
        }
        declare(&host, &[KEPT]);
        assert_eq!(prune(&host), NONE);
        assert_eq!(host.snapshot("/srv/t"), before);
    }
}

#[test]
fn the_owners_below_a_directory_come_back() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    host.sh("cd srv/t; mkdir -p d/sub; touch d/sub/f d/mine d/setuid own; chown 7:8 d/sub/f; chmod 4755 d/setuid own");
    let directory = ("directory.d", r#"path = "/srv/t/d"; owner = "app"; recurse = true"#);
    let program = ("file.own", r#"path = "/srv/t/own"; owner = "app""#);
    apply(&host, &[KEPT, directory, program]);
    host.sh("touch srv/t/d/later");
    apply(&host, &[KEPT, directory, program]);
    host.sh("chown 9 srv/t/d/mine");

    declare(&host, &[KEPT]);
    assert_eq!(prune(&host), NONE);
    let owners =
        host.sh("cd srv/t; stat -c '%u:%g %a' d d/sub d/sub/f d/mine d/later d/setuid own");
    // Their owner could have replaced the programs, so they do not get setuid back.
    assert_eq!(owners, "0:0 755\n0:0 755\n7:8 644\n9:0 644\n1000:0 644\n0:0 755\n0:0 755\n");
}

#[test]
fn a_property_that_was_added_later_is_a_leftover_of_its_own() {
    let host = Host::folder();
    host.write("/srv/t/conf", "a = 1\nport = 1\n");
    let first = ("file.first", r#"path = "/srv/t/first"; content = "f"; mode = "0600""#);
    let later = ("file.later", r#"path = "/srv/t/later"; content = "l""#);
    let setting = ("ini_setting.i", r#"path = "/srv/t/conf"; setting = "port"; value = 2"#);
    apply(&host, &[first, later, setting]);
    let before = host.snapshot("/srv/t");
    for mode in ["0640", "0600"] {
        let later = format!("{}; mode = \"{mode}\"", later.1);
        let whole = format!(r#"path = "/srv/t/conf"; content = "{mode}""#);
        apply(&host, &[first, ("file.later", &later), ("file.whole", &whole)]);
    }

    declare(&host, &[("file.first", r#"path = "/srv/t/first"; content = "f""#), later, setting]);
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.snapshot("/srv/t"), before);

    apply(&host, &[("file.later", &format!("{}; mode = \"0600\"", later.1)), first, setting]);
    declare(&host, &[first, later, setting]);
    assert_eq!(leftovers(&run(&host, "apply", &[])), ["file.later.mode: -"]);
    run(&host, "apply", &["--forget", "file.later.mode"]).exits(0);
    assert_eq!(prune(&host), NONE);
    assert!(host.stat("/srv/t/later").starts_with("0600"));
}

#[test]
fn a_user_leaves_a_group_that_is_no_longer_declared() {
    let Some(host) = Host::system() else { return };
    let old = [("user.ann", r#"groups = ["sudo", "staff"]"#)];
    let host = after_change(host, &old, &[("user.ann", r#"groups = ["staff"]"#)]);
    host.sh("usermod -aG adm ann");
    assert_eq!(leftovers(&run(&host, "apply", &[])), [r#"user.ann.groups["sudo"]: -"#]);
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.sh("id -Gn ann"), "ann adm staff\n");
}

#[test]
fn a_block_is_named_while_one_of_its_lines_is_declared() {
    let block =
        ("block.b", r#"path = "/srv/t/conf"; marker = "m"; content = "a\nb"; create = true"#);
    let line = ("line.a", r#"path = "/srv/t/conf"; line = "a""#);
    let host = after_change(Host::folder(), &[KEPT, block], &[KEPT, line]);
    assert_eq!(prune(&host), ["block.b: a declared resource needs one of its lines"]);
}

#[test]
fn one_of_two_keys_goes() {
    let keys = |list: &str| format!(r#"user = "root"; path = "/srv/t/keys"; keys = [{list}]"#);
    let both = keys(&format!(r#""{KEY}A ann", "{KEY}B bob""#));
    let one = keys(&format!(r#""{KEY}B bob""#));
    let host = after_change(Host::folder(), &[("ssh_key.k", &both)], &[("ssh_key.k", &one)]);
    assert_eq!(leftovers(&run(&host, "apply", &[])), ["ssh_key.k: -"]);
    assert_eq!(prune(&host), NONE);
    assert_eq!(host.read("/srv/t/keys"), format!("{KEY}B bob\n"));
}

#[test]
fn a_checkout_goes_unless_somebody_has_worked_in_it() {
    let Some(host) = Host::system_with("git-lfs") else { return };
    host.sh("git init -qb main origin; cd origin; git config user.name T; git config user.email t@example.com
        for n in 1 2; do echo $n >file; git add file; git commit -qm $n; git tag v$n; done");
    for tag in ["v1", "v2"] {
        let checkout =
            |name: &str| format!(r#"path = "/srv/t/{name}"; url = "/origin"; ref = "{tag}""#);
        apply(&host, &[KEPT, ("git.clean", &checkout("clean")), ("git.used", &checkout("used"))]);
        // An update must not make this file Strata's own.
        host.sh(
            "git -C srv/t/clean status; [ -e srv/t/used/notes ] || echo mine >srv/t/used/notes",
        );
    }
    declare(&host, &[KEPT]);
    assert_eq!(prune(&host), [format!("git.used: {CHANGED}")]);
    assert_eq!(host.sh("ls srv/t; cat srv/t/used/notes"), "kept\nused\nmine\n");
}

#[test]
fn an_administrator_who_leaves_cannot_log_in() {
    let Some(host) = Host::system() else { return };
    host.write("/root/.ssh/authorized_keys", format!("{KEY}B\n"));
    let keys = format!(r#"user = "ann"; keys = ["{KEY}A"]"#);
    let ann = [KEPT, ("user.ann", r#"uid = 1500; groups = ["sudo"]"#), ("ssh_key.ann", &keys)];
    let host = after_change(host, &ann, &[KEPT]);
    host.sh("echo mine >home/ann/notes");
    let state = "id -u ann; id -Gn ann; grep ^ann: etc/shadow | cut -d: -f8; cat home/ann/notes home/ann/.ssh/* || true";
    assert_eq!(prune(&host), ["user.ann: it has expired, and keeps its id while its home stays"]);
    assert_eq!(host.sh(state), "1500\nann\n7\nmine\n");

    apply(&host, &ann);
    assert_eq!(host.sh(state), format!("1500\nann sudo\n\nmine\n{KEY}A\n"));
}

#[test]
fn the_last_administrator_stays() {
    let Some(host) = Host::system() else { return };
    let keys = format!(r#"user = "ann"; keys = ["{KEY}A"]"#);
    let ann = [KEPT, ("user.ann", r#"groups = ["sudo"]"#), ("ssh_key.ann", &keys)];
    let host = after_change(host, &ann, &[KEPT]);
    assert!(prune(&host).contains(&"ssh_key.ann: it is a way into this host".to_owned()));
    assert_eq!(host.sh("id -Gn ann; cat home/ann/.ssh/*"), format!("ann sudo\n{KEY}A\n"));
}

#[test]
fn what_stays_keeps_what_it_needs() {
    let Some(host) = Host::system() else { return };
    let group = ("group.ops", "");
    let owned = ("file.f", r#"path = "/srv/t/f"; content = "f"; group = "ops""#);
    let base = ("file.base", r#"path = "/srv/t/base"; content = "b""#);
    let edited =
        ("file.e", r#"path = "/srv/t/e"; content = "e"; depends_on = [resource.file.base]"#);
    let host = after_change(host, &[group, owned, base, edited], &[owned]);
    host.sh("echo mine >>srv/t/e");
    assert_eq!(
        prune(&host),
        [
            "file.base: file.e stays, and needs it",
            &format!("file.e: {CHANGED}"),
            "group.ops: file.f needs it"
        ]
    );
}

#[test]
fn a_directory_with_data_keeps_only_its_owner() {
    let Some(host) = Host::system() else { return };
    let job = ("file.job", r#"path = "/srv/t/job"; content = "j""#);
    let group = ("group.ops", "depends_on = [resource.file.job]");
    let logs = (
        "directory.logs",
        r#"path = "/srv/t/logs"; group = "ops"; depends_on = [resource.file.job]"#,
    );
    let host = after_change(host, &[KEPT, job, group, logs], &[KEPT]);
    host.sh("echo mine >srv/t/logs/today");
    assert_eq!(
        prune(&host),
        ["directory.logs: it is not empty", "group.ops: directory.logs stays, and needs it"]
    );
    assert!(!host.exists("/srv/t/job"));
    host.strata(&["apply", "shop", "--prune"]).says("force");
}

#[test]
fn a_fact_alone_takes_nothing_down() {
    let Some(host) = Host::system() else { return };
    host.write("/var/lib/standin/app", "inactive disabled\n");
    let service = ("service.app", r#"name = "app"; count = facts.role == "web" ? 1 : 0"#);
    let state_after = |resources: &[(&str, &str)], role: &str, options: &[&str]| {
        declare(&host, resources);
        host.write("/m/shop/strata.toml", "[site]\nproject = \"shop\"\nprune = true\n");
        host.write(
            "/m/facts.json",
            format!(r#"{{"role": "{role}", "unused": {}}}"#, resources.len()),
        );
        run(&host, "apply", &[&["--facts", "facts.json"], options].concat()).exits(0);
        host.sh("cut -d' ' -f1 var/lib/standin/app")
    };
    assert_eq!(state_after(&[KEPT, service], "web", &[]), "active\n");
    assert_eq!(state_after(&[KEPT, service], "db", &[]), "active\n");
    assert_eq!(state_after(&[KEPT, service], "db", &[]), "active\n");
    assert_eq!(state_after(&[KEPT, service], "db", &["--prune"]), "inactive\n");

    assert_eq!(state_after(&[KEPT, service], "web", &[]), "active\n");
    assert_eq!(state_after(&[KEPT], "web", &[]), "inactive\n");
}

#[test]
fn a_package_takes_no_other_along() {
    let Some(host) = Host::system() else { return };
    let host = after_change(host, &[KEPT, ("package.demo", ""), ("package.single", "")], &[KEPT]);
    host.write("/p/DEBIAN/control", "Package: user\nVersion: 1\nArchitecture: all\nMaintainer: T <t@example.com>\nDescription: d\nDepends: demo\n");
    host.sh("dpkg-deb --build p p.deb; dpkg --install p.deb");
    let left = prune(&host);
    assert!(left.len() == 1 && left[0].starts_with("package.demo: "), "{left:?}");
    assert_eq!(
        host.sh("dpkg --get-selections demo single user | grep -w install | cut -f1"),
        "demo\nuser\n"
    );
}
