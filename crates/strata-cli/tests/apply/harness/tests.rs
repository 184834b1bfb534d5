//! The harness keeps tests off this machine. If it did not, these would touch only scratch files.

use std::net::TcpListener;
use std::{fs, os};

use super::{Host, Kind, Run};

fn assert_contained(host: &Host) {
    let outside = tempfile::tempdir().unwrap();
    let path = format!("{}/new", outside.path().display());
    host.hcl(&format!("resource \"directory\" \"new\" {{ path = {path:?} }}"));
    host.apply().exits(0);
    assert!(host.exists(&path) && host.exists("/var/lib/strata/lock"));
    assert!(!fs::exists(path).unwrap());
}

#[test]
fn changes_stay_in_a_folder() {
    assert_contained(&Host::folder());
}

#[test]
fn changes_stay_in_a_system() {
    let Some(host) = Host::system() else { return };
    assert_contained(&host);
    assert_contained(&host.image());
    assert_eq!(host.as_user(1000).sh("id -un"), "app\n");
    assert!(!Host::system().unwrap().exists("/var/lib/strata"));
}

#[test]
fn an_isolated_test_has_a_read_only_machine_and_its_own_loopback() {
    let Some(host) = Host::bare_system() else { return };
    assert_contained(&host);
    for directory in ["/etc", "/usr", "/var/lib"] {
        Run::of(strata_testing::command("test").args(["-w", directory])).exits(1);
    }
    let devices =
        Run::of(strata_testing::command("ip").args(["-brief", "link", "show", "up"])).says("lo ");
    assert_eq!(devices.stdout.lines().count(), 1);
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    host.sh(&format!("bash -c ': </dev/tcp/127.0.0.1/{}'", server.local_addr().unwrap().port()));
}

#[test]
#[should_panic = "the test is not isolated"]
fn a_run_without_a_root_needs_isolation() {
    Host { kind: Kind::System, ..Host::folder() }.command(&["apply", "source"]);
}

#[test]
#[should_panic = "the harness chooses `--root`"]
fn another_root_is_refused() {
    Host::folder().command(&["apply", "source", "--root=other"]);
}

#[test]
#[should_panic = "the subcommand must come first"]
fn an_option_cannot_hide_the_subcommand() {
    Host::folder().command(&["-v", "apply", "source"]);
}

#[test]
#[should_panic = "leaves the host"]
fn writing_through_an_absolute_link_is_refused() {
    let (host, outside) = (Host::folder(), tempfile::tempdir().unwrap());
    os::unix::fs::symlink(&outside, host.path("/link")).unwrap();
    host.write("/link/file", "");
}

#[test]
fn only_the_harness_knows_the_program() {
    let mut grep = strata_testing::command("grep");
    grep.args(["-rl", "--exclude-dir=harness", "CARGO_BIN_EXE", "tests/apply"]);
    Run::of(&mut grep).exits(1);
}
