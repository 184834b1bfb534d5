//! How commands start, and where their output goes.

use strata_testing::has;

use crate::accounts::{converge, declare, fails};
use crate::harness::{Host, wait_until};

const JOB: &str = "resource \"exec\" \"job\" {\ncommand = \"./job\"\ncwd = sensitive(\"/srv/t\")\ntimeout = \"20s\"\n}";

#[test]
fn a_plan_says_why_a_script_cannot_start() {
    let Some(host) = Host::system() else { return };
    host.hcl(JOB);
    for (script, mode, reason) in [
        ("#!/bin/sh\n", 644, "is not executable"),
        ("#!/bin/sh\r\n", 755, "the interpreter of `./job`"),
        ("true\n", 755, "has no `#!` line"),
    ] {
        host.write("/srv/t/job", script);
        host.sh(&format!("chmod {mode} /srv/t/job"));
        host.plan().exits(1).says(reason);
    }
}

#[test]
fn output_survives_a_redirection_and_a_daemon() {
    let Some(host) = Host::system() else { return };
    host.hcl(JOB);
    let daemon = "(until test -e go; do sleep 0.02; done; echo late && touch alive) &";
    host.script("/srv/t/job", &format!("{daemon} echo one; echo two >/dev/stderr; exit 1"));
    host.strata(&["apply", "source"]).exits(1).says("| one\n    | two\n");
    host.write("/srv/t/go", "");
    wait_until(|| host.exists("/srv/t/alive"));
}

#[test]
fn a_prompt_fails_instead_of_hanging() {
    let Some(host) = Host::system() else { return };
    host.hcl(JOB);
    host.script("/srv/t/job", "read answer </dev/tty || exit 7");
    host.sh("mount -t devpts -o newinstance devpts /dev/pts");
    host.try_sh("script -qec 'strata apply /m/source' /dev/null").exits(1).says("status 7");
}

#[test]
fn a_sensitive_directory_is_no_argument() {
    let Some(host) = has(&["strace"]).then(Host::system).flatten() else { return };
    host.hcl(JOB);
    host.script("/srv/t/job", "true");
    let (run, trace) =
        host.image().traced(&["--follow-forks", "--trace=execve"], &["apply", "source"]);
    run.exits(0);
    assert!(trace.contains("./job") && !trace.contains("/srv/t"), "{trace}");
}

#[test]
fn a_command_and_its_guards_run_as_the_user() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m -G adm,staff ann");
    let body = r#"echo $(id -u) $(id -G) $HOME $USER $LOGNAME "$A" $(env | grep -c STRATA) >out"#;
    host.script("/srv/t/job", &format!("set -e; : >/dev/stderr; {body}"));
    let job = r#"exec e: command = "/srv/t/job"; user = "ann"; environment = { A = "a  $b" }"#;
    for host in [host.clone(), host.image()] {
        converge(&host, &format!(r#"{job}; cwd = "/home/ann"; unless = "test -O out""#));
        let out = host.sh("cat home/ann/out; rm home/ann/out");
        assert_eq!(out, "1001 1001 4 50 /home/ann ann ann a  $b 0\n");
    }
    host.sh("chmod 700 root");
    fails(&host, &format!(r#"{job}; cwd = "/root"; onlyif = "true""#), "can't cd");
    fails(&host, r#"exec e: command = "true"; user = "nemo""#, "the user `nemo` does not exist");

    // The loader complains once in each program that gets the variable.
    declare(
        &host,
        r#"exec e: command = "false"; user = "ann"; environment = ["LD_PRELOAD=/x.so"]"#,
    );
    assert_eq!(host.apply().exits(1).stdout.matches("cannot be preloaded").count(), 1);
}

#[test]
fn an_operator_without_a_shell_is_refused() {
    let host = Host::folder();
    for (body, message) in [
        (r#"command = "true"; unless = "echo a | grep -q b""#, "`unless` has `|`"),
        (r#"command = "rm -r /srv/t/a && touch /srv/t/b""#, "`command` has `&&`"),
        (r#"command = "true"; health_check { command = "curl web | grep ok" }"#, "has `|`"),
    ] {
        declare(&host, &format!("exec e: {body}"));
        host.apply().exits(2).says(message);
    }
    for command in ["test a '<' b", "sh -c 'echo a | cat'", r"expr 1 \\> 0"] {
        declare(&host, &format!("exec e: command = \"{command}\"; refreshonly = true"));
        host.plan().exits(0);
    }
}
