//! Packages that concern each other, and the marks that a package manager keeps.

use super::{apt, blocks, converge, declare, declare_late, dnf};
use crate::harness::Host;

/// Asserts that the plan and the run fail alike.
#[track_caller]
fn contradict(host: &Host, packages: &[&str], message: &str) {
    declare_late(host, packages);
    let plan = host.plan().exits(1).says(message);
    assert_eq!(host.apply().exits(1).says(message).ids("failed"), plan.ids("failed"));
}

#[test]
fn apt_undoes_no_declared_package() {
    let Some(host) = apt::system() else { return };
    contradict(&host, &["tool present", "demo absent"], "also installs demo, which");
    // The first time, the plan has yet to install `demo`.
    for _ in 0..2 {
        contradict(&host, &["demo 1.0", "strict present"], "package.p0 declares as version 1.0");
    }
    contradict(&host, &["strict present", "demo 1.0"], "also upgrades demo, which");
    contradict(&host, &["rival present allow_removal=true", "demo present"], "declares as present");
    assert_eq!(host.read("/usr/share/demo/version"), "1.0\n");

    // Left alone, apt would install the newest `demo` for `tool`.
    host.sh("dpkg --purge demo");
    let run = converge(&host, &["tool present", "demo 1.2"]);
    assert_eq!(run.ids("changed"), ["package.p0"]);
    assert_eq!(host.read("/usr/share/demo/version"), "1.2-1\n");
}

#[test]
fn a_contradiction_is_found_before_the_first_change() {
    let Some(host) = apt::system() else { return };
    let packages = ["single present", "strict present", "demo 1.0"];
    declare(&host, &packages);
    host.plan().exits(2);
    host.apply().exits(2).says("also installs demo, which package.p2 declares as version 1.0");
    assert!(!host.exists("/usr/share/single"));

    // An update of the index may bring a solution.
    let update = r#"resource "repository" "all" { max_age = "1d" }"#;
    host.hcl(&(blocks(&packages, "resource.repository.all") + update));
    assert_eq!(host.plan().exits(4).ids("unknown"), ["package.p1"]);
    assert_eq!(host.apply().exits(1).ids("failed"), ["package.p1"]);
    host.apply().exits(2);
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_apt_moves_versions_together() {
    let Some(host) = apt::system() else { return };
    let run = converge(&host, &["twin 1.0", "single 0.9", "demo 1.0 hold=true"]);
    assert_eq!(run.ids("changed"), ["package.p0", "package.p1"]);
    let reload = r#"resource "exec" "reload" {
      command     = "true"
      refreshonly = true
      subscribe   = [resource.package.p1]
    }"#;
    for (packages, message) in [
        (["demo 1.2 hold=true", "twin 1.2"], "also upgrades twin"),
        (["twin 1.0", "demo 1.0 hold=true"], "also downgrades demo"),
    ] {
        host.hcl(&(blocks(&packages, "") + reload));
        for run in [host.plan().exits(4), host.apply().exits(0)] {
            assert_eq!(run.says(message).ids("changed"), ["package.p0", "exec.reload"]);
        }
        host.plan().exits(0);
        assert_eq!(host.sh("apt-mark showhold"), "demo\n");
    }
    host.hcl(&(blocks(&["twin 1.0", "demo 1.0 hold=false"], "") + reload));
    assert_eq!(host.apply().exits(0).ids("changed"), ["package.p1"]);
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_apt_marks_holds_and_purges() {
    let Some(host) = apt::system() else { return };
    host.sh("apt-get install -y demo=1.0; apt-mark auto demo");
    converge(&host, &["demo present hold=true"]).says(r#"["mark as manually installed","hold"]"#);
    assert_eq!(host.sh("apt-mark showauto demo; apt-mark showhold"), "demo\n");
    contradict(&host, &["strict present", "demo present hold=true"], "declares as held");
    converge(&host, &["demo present hold=false", "strict present"]).says("release the hold");

    converge(&host, &["demo absent", "strict absent"]);
    assert!(host.exists("/etc/demo/demo.conf"));
    converge(&host, &["demo purged"]).says("purge its configuration");
    assert!(!host.exists("/etc/demo"));

    // Only the declared package loses its configuration.
    host.sh("apt-get install -y tool single");
    converge(&host, &["demo absent allow_removal=true", "tool purged", "single purged"]);
    assert!(host.exists("/etc/demo/demo.conf"));
    host.plan().exits(0);
}

#[test]
fn an_interrupted_dpkg_is_finished() {
    let Some(host) = Host::system() else { return };
    host.sh("apt-get install -y demo single");
    for (state, packages) in [
        ("ok half-configured", ["single present", "demo present"]),
        ("reinstreq half-installed", ["tool present", "single present"]),
    ] {
        host.sh(&format!(
            "dpkg-query -s demo | sed 's/^Status: .*/Status: install {state}/' > /journal
             mv /journal /var/lib/dpkg/updates/0000"
        ));
        converge(&host, &packages).says("finish the interrupted dpkg");
        assert_eq!(host.sh("dpkg --audit; ls /var/lib/dpkg/updates"), "");
    }
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_dnf_keeps_declared_packages() {
    let Some(host) = dnf::system() else { return };
    host.sh("dnf install twin-1.0");
    declare_late(&host, &["strict present allow_removal=true", "demo 1.0"]);
    host.plan().exits(1).says("declares as version 1.0");
    declare_late(&host, &["demo 1.0", "twin 1.0"]);
    host.apply().exits(0).says("mark as manually installed");
    declare_late(&host, &["demo 1.2", "twin 1.2"]);
    host.apply().exits(0).says("also upgrades twin");
}
