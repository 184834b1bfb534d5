//! `ssh_key`.

use crate::accounts::{converge, declare, fails};
use crate::harness::Host;

const A: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICy5YpVTN4Eb1nLmLxQBCC6LyhSkT0n4ASbhCUe9xsTQ";
const B: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAXj8zv+IUXboi9gxHYVXR3c5D9wmRfJGVz1SmEmtEIC";

/// From `ssh-keygen -l`.
const B_FINGERPRINT: &str = "SHA256:is7ZF5BlwL72rpSvqfZf72+NeZavlNxMbXAXG0ulfcc";

const FILE: &str = "/home/ann/.ssh/authorized_keys";

fn keys(list: &[&str], more: &str) -> String {
    format!("ssh_key k: user = \"ann\"; keys = {list:?}; {more}")
}

#[test]
fn keys_come_and_go() {
    let Some(host) = Host::system() else { return };
    let laptop = format!("{A} ann@laptop\n");
    converge(&host, &format!("user ann:\n{}", keys(&[&laptop, B], "")))
        .says(&format!("adds ann@laptop, adds {B_FINGERPRINT}, creates {FILE}"));
    assert_eq!(host.stat("/home/ann/.ssh"), "0700 1001:1001");
    assert_eq!(host.stat(FILE), "0600 1001:1001");
    assert_eq!(host.read(FILE), format!("{laptop}{B}\n"));

    // The key inside the options is not this line's key.
    let limited = format!(r#"command="echo \" {B} ",no-pty {A} backup"#);
    host.write(FILE, format!("# {A}\n{A} one\n\tno-pty {B} bob\njunk\n{A} two\n"));
    converge(&host, &keys(&[&limited], ""))
        .says("updates backup, removes 1 other line with this key");
    assert_eq!(host.read(FILE), format!("# {A}\n{limited}\n\tno-pty {B} bob\njunk\n"));
    converge(&host, &keys(&[&limited], "exclusive = true")).says("removes bob, removes line 4");
    converge(&host.image(), &keys(&[A, B], r#"ensure = "absent""#)).says("removes backup");
    assert_eq!(host.read(FILE), format!("# {A}\n"));

    converge(&host, &keys(&[A], r#"path = "/srv/t/ann""#));
    assert_eq!(host.stat("/srv/t/ann"), "0600 1001:1001");
    host.sh("userdel ann");
    fails(&host, &keys(&[A], ""), "the user `ann` does not exist");
    declare(&host, &keys(&[A], r#"ensure = "absent""#));
    host.apply().exits(0);
}

#[test]
fn a_user_gets_no_copy_of_another_file() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m ann; mkdir -m 700 root/.ssh; umask 077; echo Planted > root/.ssh/authorized_keys");
    let before = host.snapshot("/root");
    for setup in ["ln -s /root/.ssh .ssh", "mkdir .ssh; ln -s /root/.ssh/authorized_keys .ssh"] {
        host.as_user(1001).sh(&format!("cd home/ann; rm -rf .ssh; {setup}"));
        fails(&host, &keys(&[A], ""), "another user controls the link");
        assert!(!format!("{:?}", host.snapshot("/home")).contains("Planted"));
    }
    host.sh("ln -f root/.ssh/authorized_keys home/ann/.ssh");
    converge(&host, &keys(&[A], "")).says("sshd may ignore");
    assert_eq!(host.stat(FILE), "0600 0:0");
    assert_eq!(host.snapshot("/root"), before);
}

#[test]
fn broken_keys_and_contradictions_are_refused() {
    let host = Host::folder();
    let other = keys(&[B], "exclusive = true").replace("k:", "other:");
    for (lines, message) in [
        (keys(&[A, &B[..B.len() - 4]], ""), "entry 2 of `keys` is not a public key"),
        (keys(&[&format!("{A} a\n{B}")], ""), "entry 1 of `keys` is not a public key"),
        (keys(&[A, &format!("no-pty {A}")], ""), "repeats a key"),
        (format!("{}\n{other}", keys(&[A], "")), "contradicts this one"),
    ] {
        declare(&host, &lines);
        host.plan().exits(2).says(message);
    }
}
