//! `line` and `ini_setting` in files with `Match` and `Host` blocks. OpenSSH says what the result means.

use crate::accounts::{converge, fails};
use crate::harness::Host;

const SERVER: &str = "/etc/ssh/sshd_config";
const CLIENT: &str = "/etc/ssh/ssh_config";

/// Returns the value for `ann`, `bob` and anyone else, who are users or hosts.
fn values(host: &Host, command: &str, keyword: &str) -> String {
    let all = host.sh(&format!("for name in ann bob other; do {command}$name; done"));
    let found: Vec<_> = all.lines().filter_map(|line| line.strip_prefix(keyword)).collect();
    found.concat().trim().to_owned()
}

#[test]
fn the_server_applies_a_line_where_it_was_meant() {
    let Some(host) = Host::system_with("ssh") else { return };
    host.sh("mkdir -p run/sshd");
    let blocks = "Match User ann\n  MaxSessions 1\nmatch user bob\nMaxSessions 2\n";
    let line = |properties: &str| format!("line a: path = {SERVER:?}; {properties}\n");
    for (global, properties, expected, said) in [
        ("", r#"line = "MaxSessions 5""#, "1 2 5", ""),
        ("", r#"line = "MaxSessions 2""#, "1 2 2", "block at line 3 has such a line"),
        ("MaxSessions 4\n", r#"line = "MaxSessions 5"; match = "MaxS""#, "1 2 5", ""),
        ("#MaxSessions 4\n", r#"line = "MaxSessions 5"; after = "MaxS""#, "1 2 5", ""),
        ("MaxSessions 2\n", r#"line = "MaxSessions 2"; ensure = "absent""#, "1 2 10", ""),
        (
            "MaxSessions 5\n",
            r#"line = "MaxSessions 5"; match = "MaxS"; after = "^Match User ann""#,
            "5 2 5",
            "in the `Match` block at line 2",
        ),
        ("", r#"match = "Sessions 1"; ensure = "absent""#, "10 2 10", "changes the `Match` block"),
        ("", r#"line = "Match User ann"; ensure = "absent""#, "1 2 1", "to other connections"),
    ] {
        host.write(SERVER, format!("{global}{blocks}"));
        converge(&host, &line(properties)).says(said);
        assert_eq!(values(&host, "sshd -T -C user=", "maxsessions"), expected, "{properties}");
    }

    host.write(SERVER, blocks);
    fails(&host, &line(r#"line = " MaxSessions 5"; match = "MaxS""#), "in several blocks");
    fails(&host, &line(r#"line = "MaxSessions 5"; after = "^Match User cy""#), "has no block");
    let header = line(r#"line = "Match User other""#).replace("a:", "header:");
    fails(&host, &(header.clone() + &line(r#"line = "MaxSessions 5""#)), "cannot tell whether");
    converge(&host, &(header + &line(r#"line = " MaxSessions 5""#))).says("block at line 5");
}

#[test]
fn a_default_of_the_client_overrides_no_host() {
    let Some(host) = Host::system_with("ssh") else { return };
    let line = format!(r#"line a: path = {CLIENT:?}; line = "Port 5"; match = "Port""#);
    let setting = format!(
        r#"ini_setting a: path = {CLIENT:?}; setting = "Port"; value = 5; separator = " ""#
    );
    let of_bob = format!(r#"{setting}; section = "Host bob""#);
    for (old, resource, expected) in [
        ("Host ann\n User a\n", &line, "5 5 5"),
        ("Host ann\n Port 1\n", &line, "1 5 5"),
        ("Host=ann\n Port 1\nHost *\n Port 2\n", &line, "1 5 5"),
        ("Host ann\n Port 1\nHost bob\n Port 2\n", &setting, "1 2 5"),
        ("Host ann\n Port 1\nHost *\n Port 2\n", &setting, "1 5 5"),
        ("Host ann\n Port 1\n", &of_bob, "1 5 22"),
        ("Host ann\n Port 1\nHost *\n Port 2\n", &of_bob, "1 5 2"),
    ] {
        host.write(CLIENT, old);
        converge(&host, resource);
        // `-G` prints the configuration, and does not connect.
        assert_eq!(values(&host, "ssh -G ", "port"), expected, "{old}{resource}");
    }
}
