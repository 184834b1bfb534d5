//! The `archive` type: when it acts, and how it recovers.

mod downloads;
mod formats;
mod versions;

use strata_testing::has;

use crate::harness::Host;

const EXTRACT: &str = "extract_parent = \"/srv/t/opt\"";
const CREATES: &str = "creates = \"/srv/t/opt/app/VERSION\"";

fn resource(name: &str, properties: &[&str]) -> String {
    let properties = properties.join("\n");
    format!("resource \"archive\" \"app\" {{\npath = \"/srv/t/{name}\"\n{properties}\n}}\n")
}

/// Declares `/m/NAME` as an asset to extract.
fn asset(name: &str, more: &[&str]) -> String {
    resource(name, &[&format!("source = asset({name:?})"), EXTRACT, &more.join("\n")])
}

/// Packs `/m/a.tgz`.
fn release(host: &Host, version: &str) {
    host.write("/src/app/VERSION", version);
    host.write("/src/app/bin/app", version);
    host.sh("tar -czf m/a.tgz -C src app");
}

#[test]
fn an_upgrade_keeps_other_files_and_the_attributes_of_directories() {
    let host = Host::folder();
    release(&host, "1");
    host.hcl(&asset("a.tgz", &[CREATES]));
    host.plan().exits(4);
    assert!(host.snapshot("/srv/t").is_empty());
    host.apply().exits(0);
    host.plan().exits(0);
    assert!(host.stat("/srv/t/a.tgz").starts_with("0600"));

    host.sh("chmod 750 srv/t/opt/app; touch srv/t/opt/app/local");
    release(&host, "2");
    host.hcl(&asset("a.tgz", &[CREATES]));
    host.apply().exits(0);
    assert_eq!(host.read("/srv/t/opt/app/bin/app"), "2");
    assert!(host.stat("/srv/t/opt/app").starts_with("0750") && host.exists("/srv/t/opt/app/local"));
}

#[test]
fn a_wrong_creates_is_named() {
    let host = Host::folder();
    release(&host, "1");
    host.hcl(&asset("a.tgz", &["creates = \"/srv/t/opt/other\""]));
    host.apply().exits(1).says("did not create `/srv/t/opt/other`");
}

#[test]
fn a_plan_knows_the_destination_but_not_its_contents() {
    let host = Host::folder();
    release(&host, "1");
    let file = |name, path| {
        format!(
            "resource \"file\" {name:?} {{\npath = {path:?}\ndepends_on = [resource.archive.app]\n}}\n"
        )
    };
    host.hcl(
        &[asset("a.tgz", &[]), file("in", "/srv/t/opt/app/x"), file("out", "/srv/t/x")].concat(),
    );
    let plan = host.plan().exits(4);
    assert_eq!(plan.ids("changed"), ["archive.app", "file.out"]);
    assert_eq!(plan.ids("unknown"), ["file.in"]);
    host.apply().exits(0);
}

#[test]
fn obstacles_are_found_before_the_first_move() {
    for (obstacle, message) in [
        ("mkdir -p bin/app", "is a directory, not a file"),
        ("touch bin", "is a file, not a directory"),
        ("ln -s ../.. bin", "leads out of `extract_parent`"),
    ] {
        let host = Host::folder();
        release(&host, "1");
        host.hcl(&asset("a.tgz", &[]));
        host.sh(&format!("mkdir -p srv/t/opt/app; cd srv/t/opt/app; {obstacle}"));
        let before = host.snapshot("/srv");
        host.apply().exits(1).says(message);
        assert_eq!(host.snapshot("/srv"), before);
    }
}

#[test]
fn links_to_directories_are_followed_inside_the_root() {
    let (host, outside) = (Host::folder(), tempfile::tempdir().unwrap());
    let real = outside.path().display();
    release(&host, "1");
    host.sh(&format!("mkdir -p .{real}/v1; ln -s {real} srv/t/opt; ln -s {real}/v1 .{real}/app"));
    host.hcl(&asset("a.tgz", &[CREATES]));
    host.apply().exits(0);
    assert_eq!(host.read(&format!("{real}/v1/bin/app")), "1");
    assert_eq!(outside.path().read_dir().unwrap().count(), 0);
}

#[test]
fn the_destination_may_be_a_mount_point_but_not_span_one() {
    let Some(host) = Host::bare_system() else { return };
    release(&host, "1");
    host.hcl(&asset("a.tgz", &[CREATES]));
    host.sh("mkdir srv/t/opt; mount -t tmpfs none srv/t/opt");
    host.apply().exits(0);
    host.sh("mount -t tmpfs none srv/t/opt/app");
    host.apply().exits(1).says("not on the file system of `extract_parent`");
}

#[test]
fn only_root_gets_read_only_directories_and_nobody_gets_setuid() {
    for (user, directory) in [(0, "0555"), (1000, "0755")] {
        let Some(host) = Host::bare_system() else { return };
        release(&host, "1");
        host.sh("tar -czf m/a.tgz -C src --mode 6555 --owner 42 app; chown -R 1000 srv m");
        let host = host.as_user(user);
        host.hcl(&asset("a.tgz", &[]));
        host.apply().exits(0);
        assert_eq!(host.stat("/srv/t/opt/app/bin"), format!("{directory} {user}:{user}"));
        assert_eq!(host.stat("/srv/t/opt/app/bin/app"), format!("0555 {user}:{user}"));
    }
}

#[test]
fn the_next_run_completes_a_killed_one() {
    if !has(&["strace"]) {
        return;
    }
    for (is_upgrade, more) in [
        (false, &["creates = \"/srv/t/opt/app\""][..]),
        (false, &["creates = \"/srv/t/opt\"", "cleanup = true"]),
        (true, &[CREATES]),
    ] {
        // Its files are in memory, which makes syncing fast.
        let Some(host) = Host::bare_system() else { return };
        if is_upgrade {
            host.write("/src/app/obsolete", "");
            release(&host, "1");
            host.hcl(&asset("a.tgz", more));
            host.apply().exits(0);
            host.sh("rm src/app/obsolete");
        }
        release(&host, "2");
        host.hcl(&asset("a.tgz", more));
        host.sh("mkdir -p var/lib/strata; cp -a var/lib/strata state; cp -a srv before");
        host.apply().exits(0);
        let snapshot = || [host.snapshot("/srv"), host.state()];
        let complete = snapshot();
        for call in ["/^rename", "unlinkat"] {
            for count in 1.. {
                host.sh("rm -r srv var/lib/strata; cp -a before srv; cp -a state var/lib/strata");
                if !is_killed_at(&host, call, count) {
                    assert!(count > 1);
                    break;
                }
                if is_upgrade && host.read("/srv/t/opt/app/VERSION") == "2" {
                    assert_eq!(host.read("/srv/t/opt/app/bin/app"), "2");
                }
                host.apply().exits(0);
                assert_eq!(snapshot(), complete, "{more:?}, {call} {count}");
            }
        }
    }
}

#[test]
fn absent_cleans_up_after_a_killed_run() {
    let Some(host) = has(&["strace"]).then(Host::bare_system).flatten() else { return };
    release(&host, "1");
    host.hcl(&asset("a.tgz", &[]));
    host.apply().exits(0);
    host.sh("rm srv/t/a.tgz");
    // The record of the run, the receipt and the marker have their names by then.
    assert!(is_killed_at(&host, "/^rename", 4));
    host.hcl(&asset("a.tgz", &["ensure = \"absent\""]));
    host.plan().exits(4).says("did not finish extracting");
    host.apply().exits(0);
    assert_eq!(host.sh("find srv/t -name '.*'"), "");
}

/// Kills `apply` as it enters a system call (`strace(1)`, "Tampering").
fn is_killed_at(host: &Host, call: &str, count: usize) -> bool {
    let (trace, inject) =
        (format!("--trace={call}"), format!("--inject={call}:signal=KILL:when={count}"));
    let (run, _) = host.traced(&["-f", &trace, &inject], &["apply", "source"]);
    assert!(matches!(run.status, 0 | 137), "{run}");
    run.status != 0
}
