//! Packages that share a transaction, and those that come from elsewhere.

use super::{apt, converge, dnf, refuse};
use crate::harness::Host;
use crate::leftovers::{KEPT, declare, run};

/// Returns the number of transactions and of simulations.
fn count_calls(host: &Host, program: &str, command: &str, simulates: &str) -> (usize, usize) {
    host.script(
        &format!("/usr/local/bin/{program}"),
        &format!(r#"echo "$*" >>/tmp/calls; exec /usr/bin/{program} "$@""#),
    );
    host.write("/tmp/calls", "");
    assert_eq!(
        run(host, command, &[]).ids("changed"),
        ["package.demo", "package.single", "package.tool"]
    );
    let calls = host.read("/tmp/calls");
    let (simulations, transactions): (Vec<_>, Vec<_>) = calls
        .lines()
        .filter(|call| call.contains("install "))
        .partition(|call| call.contains(simulates));
    (transactions.len(), simulations.len())
}

#[test]
fn ready_packages_share_a_transaction_and_a_simulation() {
    let Some(host) = Host::system() else { return };
    declare(
        &host,
        &[("package.tool", ""), ("package.single", "hold = true"), ("package.demo", "")],
    );
    assert_eq!(count_calls(&host, "apt-get", "plan", "--simulate"), (0, 1));
    assert_eq!(count_calls(&host, "apt-get", "apply", "--simulate"), (1, 1));
    assert_eq!(host.sh("apt-mark showhold; apt-mark showauto demo"), "single\n");
    run(&host, "plan", &[]).exits(0);

    host.sh("apt-mark unhold single");
    declare(&host, &[KEPT, ("package.single", "")]);
    run(&host, "apply", &["--prune"]).exits(0);
    assert_eq!(
        host.sh("dpkg --get-selections demo single tool | grep -w install | cut -f1"),
        "single\n"
    );
}

#[test]
fn they_do_so_with_dnf() {
    let Some(host) = dnf::system() else { return };
    declare(
        &host,
        &[("package.tool", ""), ("package.single", "ensure = \"0.9\""), ("package.demo", "")],
    );
    host.sh("echo exclude=heir >>/etc/dnf/dnf.conf");
    assert_eq!(count_calls(&host, "dnf", "apply", "--assumeno"), (1, 1));
}

#[test]
fn a_package_waits_for_its_dependency() {
    let Some(host) = Host::system() else { return };
    let fails = ("exec.z", r#"command = "false""#);
    declare(
        &host,
        &[("package.demo", ""), ("package.single", "depends_on = [resource.exec.z]"), fails],
    );
    assert_eq!(run(&host, "apply", &[]).exits(1).ids("changed"), ["package.demo"]);
    host.try_sh("dpkg --status single").exits(1);
}

#[test]
fn the_error_names_the_package_at_fault() {
    let Some(host) = Host::system() else { return };
    for (first, last) in [("broken", "demo"), ("demo", "broken"), ("demo", "nothere")] {
        let named = |name: &str| format!("name = {name:?}");
        declare(
            &host,
            &[("package.a", &named(first)), ("package.single", ""), ("package.z", &named(last))],
        );
        let applied = run(&host, "apply", &[]).exits(1);
        assert_eq!(
            applied.ids("failed"),
            [if first == "demo" { "package.z" } else { "package.a" }]
        );
        assert_eq!(applied.ids("changed").len(), 2);
        host.sh("cat /usr/share/demo/version /usr/share/single/version; dpkg --purge broken demo single");
    }
}

#[test]
fn a_package_comes_from_a_file() {
    let Some(host) = apt::system() else { return };
    host.sh("cd repo; cp demo_1.0_all.deb /srv/old.deb; cp demo_1.2-1_all.deb /srv/new.deb; sed -i '/^Package: demo$/,/^$/d' Packages; apt-get update");
    converge(&host, &[r#"demo present file="/srv/old.deb""#, "tool present"]).says("install 1.0");
    host.plan().exits(0);
    converge(&host, &[r#"demo present file="/srv/new.deb""#]).says("1.0 -> 1.2-1");
    refuse(&host, r#"single present file="/srv/new.deb""#).says("has the package `demo`");
    refuse(&host, r#"demo present file="/srv/none.deb""#).says("does not exist");
}

#[test]
fn an_rpm_comes_from_a_file_or_a_further_repository() {
    let Some(host) = dnf::system() else { return };
    host.sh("echo enabled=0 >>/etc/yum.repos.d/t.repo; rm -r /var/cache/dnf/*");
    converge(&host, &[r#"demo present file="/rpms/noarch/demo-1.2-1.noarch.rpm""#])
        .says("install 1.2-1");
    refuse(&host, "tool present");
    converge(&host, &[r#"tool present from="t" recommends=false"#]).says("install 1.0-1");
    host.plan().exits(0);
}

#[test]
fn a_package_comes_from_a_release_or_without_recommendations() {
    let Some(host) = Host::system() else { return };
    host.sh(r"mkdir -p backports/p/DEBIAN; cd backports
        printf 'Package: single\nVersion: 2\nArchitecture: all\nMaintainer: m\nDescription: d\nRecommends: demo\n' >p/DEBIAN/control
        dpkg-deb -b p;
        { cat p/DEBIAN/control; printf 'Filename: ./p.deb\nSize: %s\nSHA256: %.64s\n' $(stat -c %s p.deb) $(sha256sum p.deb | cut -c-64); } >Packages
        printf 'Suite: later\nNotAutomatic: yes\nDate: %s\nSHA256:\n %.64s %s Packages\n' \
            'Sat, 01 Jan 2022 00:00:00 UTC' $(sha256sum Packages | cut -c-64) $(stat -c %s Packages) >Release
        echo 'deb [trusted=yes] file:/backports ./' >>/etc/apt/sources.list; apt-get update");
    converge(&host, &["single latest"]).says("install 0.9");
    converge(&host, &[r#"single latest from="later" recommends=false"#]).says("0.9 -> 2");
    host.try_sh("dpkg --status demo").exits(1);
    host.sh("dpkg --purge single");
    converge(&host, &[r#"single present from="later" recommends=true"#]).says("also installs demo");
}
