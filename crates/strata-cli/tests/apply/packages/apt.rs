use std::os::unix::process::CommandExt as _;

use super::{converge, declare, refuse};
use crate::harness::{Host, Run, wait_until};

/// Adds to the repository of the Debian tree.
const REPOSITORY: &str = r#"
    cd /repo
    package() {
        mkdir -p $1/DEBIAN
        printf 'Package: %s\nVersion: %s\nArchitecture: %s\nMaintainer: m\nDescription: d\n%s\n' \
            ${1%_*} ${4:-1.0} ${3:-all} "$2" > $1/DEBIAN/control
        dpkg-deb -Znone -b $1
        { cat $1/DEBIAN/control; printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' \
            $1.deb $(stat -c %s $1.deb) "$(sha256sum $1.deb)"; } >> Packages
    }
    package strict 'Depends: demo (>> 1.3)'
    package old 'Depends: demo (= 1.0)'
    package twin_1 'Depends: demo (= 1.0)' all 1.0
    package twin_2 'Depends: demo (= 1.2-1)' all 1.2
    package rival 'Conflicts: demo'
    package foreign 'Multi-Arch: same' s390x
    mkdir -p daemon/DEBIAN
    printf '#!/bin/sh\npolicy-rc.d daemon start\necho $? > /policy\n' > daemon/DEBIAN/postinst
    chmod 755 daemon/DEBIAN/postinst
    package daemon 'Provides: server'
    dpkg --add-architecture s390x
    apt-get update
"#;

pub(super) fn system() -> Option<Host> {
    Host::system().inspect(|host| drop(host.sh(REPOSITORY)))
}

#[test]
fn versions() {
    let Some(host) = system() else { return };
    super::follows_versions(&host);
    refuse(&host, "demo 3").says("use `2.0~rc1`, `1.2-1` or `1.0`");
    // apt downgrades a dependency only to its candidate.
    host.write("/etc/apt/preferences", "Package: demo\nPin: version 1.0\nPin-Priority: 1001\n");
    refuse(&host, "old present").says("also downgrades demo");
    host.sh("apt-mark hold demo");
    refuse(&host, "demo 1.0").says("apt-mark unhold demo");
    refuse(&host, "rival present allow_removal=true");
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_other_packages() {
    let Some(host) = system() else { return };
    super::protects_other_packages(&host);
    super::tracks_earlier_transactions(&host);
    super::removes_a_rival_on_request(&host);
    converge(&host, &["rival absent", "lib-x++ 1.4", "demo 1.0"]);
    declare(&host, &["lib-x++ 1.4", "lib-x++ absent"]);
    host.apply().exits(2).says("removes the package that package.p0 declares");
    converge(&host, &["lib-x++ absent"]);
    // A user with this home creates it, so it is no place to discard a cache.
    host.sh("mkdir /nonexistent");
    super::plans_without_writing(&host);
    assert!(host.snapshot("/nonexistent").is_empty());
}

#[test]
fn names_are_literal() {
    let Some(host) = system() else { return };
    for name in ["dem.", "demo+", "demo-", "foreign"] {
        refuse(&host, &format!("{name} present")).says("has no package");
    }
    refuse(&host, "server present").says("virtual");
    let native = format!("demo:{}", host.sh("dpkg --print-architecture").trim());
    converge(&host, &["foreign:s390x latest", &format!("{native} latest"), "demo present"]);
    converge(&host, &["foreign:s390x absent", &format!("{native} absent")]);
}

#[test]
fn settings_and_edits_of_the_host_do_no_harm() {
    let Some(host) = system() else { return };
    host.sh("apt-get install -y demo=1.0 single; apt-mark auto single");
    host.write("/etc/apt/apt.conf", "APT::Get { AutomaticRemove true; Purge true; };");
    host.write("/etc/demo/demo.conf", "mine");
    converge(&host, &["demo latest"]);
    converge(&host, &["demo absent"]);
    assert_eq!(host.read("/etc/demo/demo.conf"), "mine");
    assert!(host.exists("/usr/share/single"));
}

#[test]
fn a_half_configured_package_is_not_present() {
    let Some(host) = Host::system() else { return };
    declare(&host, &["broken present"]);
    host.apply().exits(1).says("cannot configure");
    host.apply().exits(1);
    host.script("/var/lib/dpkg/info/broken.postinst", "true");
    converge(&host, &["broken present"]).says("finish installing 1.0");
}

#[test]
fn an_upgrade_on_the_side_refreshes_subscribers() {
    let Some(host) = system() else { return };
    host.sh("apt-get install -y demo=1.0");
    host.hcl(
        r#"resource "package" "strict" {}
        resource "package" "demo" { depends_on = [resource.package.strict] }
        resource "exec" "reload" {
          command     = "true"
          refreshonly = true
          subscribe   = [resource.package.demo]
        }"#,
    );
    for run in [host.plan(), host.apply()] {
        assert_eq!(run.says("also upgrades demo").ids("refreshed"), ["exec.reload"]);
    }
}

#[test]
fn only_the_source_updates_the_index() {
    let Some(host) = Host::system() else { return };
    host.sh("rm /var/lib/apt/lists/*Packages");
    refuse(&host, "demo present").says("no package index");
    refuse(&host, "dpkg latest").says("`repository` with `max_age`");
    host.hcl(
        r#"resource "exec" "update" { command = "apt-get update" }
        resource "package" "demo" {
          ensure     = "latest"
          depends_on = [resource.exec.update]
        }"#,
    );
    assert_eq!(host.plan().ids("unknown"), ["package.demo"]);
    host.apply().exits(0);
    host.plan().says("there may be a newer version");
}

#[test]
fn all_resources_share_their_queries() {
    let Some(host) = Host::system() else { return };
    for name in ["apt-cache", "apt-get", "dpkg-query"] {
        let body = format!("echo {name} >> /calls; exec /usr/bin/{name} \"$@\"");
        host.script(&format!("/usr/local/bin/{name}"), &body);
    }
    host.sh("apt-get install -y demo tool; rm /calls");
    declare(&host, &["demo latest", "tool latest", "bash present", "single absent"]);
    host.apply().exits(0);
    assert_eq!(host.read("/calls"), "dpkg-query\napt-cache\n");
}

#[test]
fn scripts_start_no_service_in_an_image() {
    let Some(host) = system() else { return };
    converge(&host.image(), &["single present"]);
    assert!(!host.exists("/usr/sbin/policy-rc.d"));
    host.script("/usr/sbin/policy-rc.d", "exit 0");
    converge(&host.image(), &["daemon present"]);
    assert_eq!(host.read("/policy"), "101\n");
    assert_eq!(host.sh("cat /usr/sbin/policy-rc.d*"), "#!/bin/sh\nexit 0\n");
}

#[test]
fn a_failed_download_shows_no_credentials() {
    let Some(host) = Host::system() else { return };
    // The test has a network of its own, where nothing listens.
    host.write("/etc/apt/sources.list", "deb [trusted=yes] http://u:s3cret@127.0.0.1/s3cret ./");
    host.write("/etc/apt/apt.conf", "Acquire::Retries 0;");
    host.sh("cp /repo/Packages /var/lib/apt/lists/127.0.0.1_s3cret_._Packages");
    declare(&host, &["demo present"]);
    assert!(!host.apply().exits(1).says("http://127.0.0.1/").to_string().contains("s3cret"));
}

#[test]
fn apt_finishes_whatever_ends_the_run() {
    let Some(host) = Host::system() else { return };
    host.hcl(
        r#"resource "package" "demo" { ensure = "latest" }
        resource "exec" "reload" {
          command     = "true"
          refreshonly = true
          subscribe   = [resource.package.demo]
        }"#,
    );
    host.write("/etc/apt/apt.conf", r#"DPkg::Post-Invoke { "touch /ended"; };"#);
    for (signal, status) in [("TERM", 1), ("INT", 1), ("KILL", 137)] {
        host.sh("dpkg -i /repo/demo_1.0_all.deb; rm -f /ended");
        let script = "touch /hold; while [ -e /hold ]; do sleep 0.05; done; echo output";
        host.script("/var/lib/dpkg/info/demo.prerm", script);
        let run = host.command(&["apply", "source"]).process_group(0).spawn().unwrap();
        wait_until(|| host.exists("/hold"));
        // Like a terminal, this signals the whole process group.
        host.sh(&format!("kill -{signal} -{}; sleep 0.1; rm /hold", run.id()));
        Run::wait(run).exits(status);
        assert!(signal == "KILL" || host.exists("/ended"));
        wait_until(|| host.exists("/ended"));
        assert_eq!(host.apply().exits(0).ids("changed"), ["exec.reload"], "{signal}");
    }
}
