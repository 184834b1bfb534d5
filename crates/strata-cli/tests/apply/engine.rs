//! Order, owed refreshes, the lock, signals and the limits of a plan.

use std::process::Child;

use crate::harness::{Host, Run, wait_until};

const RELOAD: &str = r#"
resource "file" "conf" { path = "/srv/t/conf" }
resource "exec" "reload" {
  command     = "test ! -e /srv/t/broken && echo reloaded >> /srv/t/log"
  provider    = "shell"
  refreshonly = true
  subscribe   = [resource.file.conf]
}"#;

/// Starts a run that stays in its first resource until `/srv/t/go` exists.
fn start_blocked(host: &Host) -> Child {
    host.hcl(
        r#"
        resource "exec" "slow" {
          command  = "touch started; until test -e go; do sleep 0.02; done; touch finished"
          provider = "shell"
          cwd      = "/srv/t"
          creates  = "/srv/t/finished"
        }
        resource "file" "later" { path = "/srv/t/later" }"#,
    );
    let child = host.command(&["apply", "source"]).spawn().unwrap();
    wait_until(|| host.exists("/srv/t/started"));
    child
}

#[test]
fn a_refresh_is_owed_until_it_succeeds() {
    let Some(host) = Host::system() else { return };
    host.hcl(RELOAD);
    let only = host.strata(&["apply", "source", "--only", "file.conf"]);
    only.exits(0).says("left for the next run to refresh: exec.reload");
    host.write("/srv/t/broken", "");
    assert_eq!(host.apply().exits(1).ids("failed"), ["exec.reload"]);
    host.sh("rm /srv/t/broken");
    // Renaming the file's resource must not lose the refresh.
    host.hcl(&RELOAD.replace("\"conf\"", "\"new\"").replace("file.conf", "file.new"));
    host.strata(&["plan", "source"]).exits(4).says("file.conf changed in an earlier run");
    host.apply().exits(0);
    host.apply().exits(0);
    assert_eq!(host.read("/srv/t/log"), "reloaded\n");
    assert!(!host.exists("/var/lib/strata/owed.json"));
}

#[test]
fn a_corrected_command_inherits_the_refresh_once() {
    let Some(host) = Host::system() else { return };
    host.hcl(&RELOAD.replace("\"reload\"", "\"typo\"").replace("echo", "ehco"));
    host.apply().exits(1);
    host.hcl(RELOAD);
    assert_eq!(host.apply().exits(0).ids("refreshed"), ["exec.reload"]);
    host.plan().exits(0);
}

#[test]
fn a_refresh_that_nobody_inherits_gets_one_warning() {
    let Some(host) = Host::system() else { return };
    host.hcl(&RELOAD.replace("echo", "ehco"));
    host.apply().exits(1);
    host.hcl(
        &RELOAD
            .replace("\"reload\"", "\"b\"")
            .replace("\"conf\"", "\"a\"")
            .replace("file.conf", "file.a"),
    );
    host.strata(&["apply", "source"]).exits(0).says("exec.reload still owes a refresh");
    assert!(!host.apply().exits(0).stdout.contains("warning"));
}

#[test]
fn goss_gets_its_rules_on_standard_input() {
    let Some(host) = Host::system() else { return };
    host.sh("rm -f /usr/bin/goss /usr/local/bin/goss");
    host.manifest(
        "ccm: {resources: [{exec: {name: touch /srv/t/a, health_checks: [
           {goss_rules: {file: {/srv/t/b: {exists: true}}}}]}}]}",
    );
    host.apply().exits(2).says("needs the program `goss`");
    assert!(!host.exists("/srv/t/a"));
    // A stand-in: Debian 12 has no goss.
    host.script("/usr/bin/goss", "cat > /srv/t/rules; test -e /srv/t/b");
    host.apply().exits(1).says("health check failed");
    assert!(host.read("/srv/t/rules").contains("exists: true"));
    host.write("/srv/t/b", "");
    host.apply().exits(0);
}

#[test]
fn a_later_change_can_fail_a_health_check() {
    let Some(host) = Host::system() else { return };
    host.hcl(
        r#"resource "file" "app" {
          path = "/srv/t/app"
          health_check { command = "test ! -e /srv/t/bad" }
        }
        resource "file" "bad" {
          path       = "/srv/t/bad"
          depends_on = [resource.file.app]
        }"#,
    );
    host.apply().exits(1).says("health check failed");
    assert!(host.exists("/srv/t/bad"));
}

#[test]
fn status_1_fails_a_health_check_unless_it_follows_nagios() {
    let Some(host) = Host::bare_system() else { return };
    let declare = |check: &str| {
        host.hcl(&format!("resource \"file\" \"a\" {{\npath = \"/srv/t/a\"\n{check}\n}}"));
    };
    for check in [
        r#"health_check { command = "false" }"#,
        r#"health_check = [{ command = "false", format = null }]"#,
        r#"health_check = sensitive([{ command = "false" }])"#,
        r#"health_check = [sensitive({ command = "false" })]"#,
    ] {
        declare(check);
        host.apply().exits(1).says("health check failed");
    }

    declare(r#"health_check = [{ command = "false", format = "nagios" }]"#);
    host.apply().exits(0).says("warning: health check");
    host.strata(&["apply", "source", "--strict"]).exits(1);
    host.manifest("ccm: {resources: [{exec: {name: 'true', health_checks: [{command: 'false', format: null}]}}]}");
    host.apply().exits(0).says("warning: health check");
    // An earlier release compiled the first of the checks above to this bundle.
    host.write("/m/source", include_bytes!("nagios.bundle"));
    host.apply().exits(0).says("warning: health check");
}

#[test]
fn a_strict_run_leaves_a_resource_with_a_warning_alone() {
    let host = Host::folder();
    let (server, requests) = crate::downloads::serve_files(&host);
    host.write("/m/a", "");
    host.hcl(&format!(
        "resource \"file\" \"a\" {{\npath = \"/srv/t/a\"\nurl = \"http://{server}/a\"\n}}"
    ));
    host.strata(&["apply", "source", "--strict"]).exits(1).says("nothing verifies this download");
    assert!(!host.exists("/srv/t/a") && requests.try_iter().count() == 0);
    host.apply().exits(0);
}

#[test]
fn a_damaged_record_stops_the_run() {
    let host = Host::folder();
    host.hcl(RELOAD);
    host.write("/var/lib/strata/owed.json", "{");
    host.apply().exits(1).says("apply-state");
    assert!(!host.exists("/srv/t/conf"));
}

#[test]
fn only_includes_dependencies_and_refuses_a_typo() {
    let Some(host) = Host::system() else { return };
    host.hcl(&format!("{RELOAD}\nresource \"file\" \"other\" {{ path = \"/srv/t/other\" }}"));
    host.strata(&["apply", "source", "--only", "exec.relaod"]).exits(2).says("`exec.reload`?");
    host.strata(&["apply", "source", "--only", "exec.*"]).exits(0);
    assert_eq!(host.sh("ls /srv/t").trim(), "conf\nlog");
}

#[test]
fn a_second_run_names_the_first_or_waits() {
    let Some(host) = Host::system() else { return };
    let first = start_blocked(&host);
    let waiting = host.command(&["apply", "source", "--wait", "60"]).spawn().unwrap();
    host.apply().exits(1).says(&format!("process {}", first.id()));
    host.plan().exits(4);
    host.write("/srv/t/go", "");
    Run::wait(first).exits(0);
    Run::wait(waiting).exits(0).says("no changes");
}

#[test]
fn a_hung_program_of_a_killed_run_does_not_block_the_next() {
    let Some(host) = Host::system() else { return };
    let mut first = start_blocked(&host);
    wait_until(|| {
        host.read("/var/lib/strata/lock")
            .lines()
            .nth(1)
            .is_some_and(|program| !program.trim().is_empty())
    });
    first.kill().unwrap();
    first.wait().unwrap();
    host.strata(&["apply", "source", "--only", "file.later"]).exits(0).says("is still running");
    assert!(host.exists("/srv/t/later"));
    host.write("/srv/t/go", "");
}

#[test]
fn a_signal_lets_the_current_resource_finish() {
    let Some(host) = Host::system() else { return };
    let run = start_blocked(&host);
    // As from `timeout`, the signal comes twice. Two that are pending together would count as one.
    with_process(
        &run,
        "kill $0; while grep -q '^ShdPnd.*[1-9]' /proc/$0/status; do :; done; kill $0",
    );
    host.write("/srv/t/go", "");
    Run::wait(run).exits(1).says("not reached: file.later");
    assert!(host.exists("/srv/t/finished") && !host.exists("/srv/t/later"));
}

#[test]
fn a_later_signal_ends_the_run_at_once() {
    let Some(host) = Host::system() else { return };
    let mut run = start_blocked(&host);
    wait_until(|| {
        with_process(&run, "kill $0");
        run.try_wait().unwrap().is_some()
    });
    assert!(!host.exists("/srv/t/finished"));
    host.write("/srv/t/go", "");
    Run::wait(run).exits(143);
}

/// Runs a script in which `$0` is the id of a process.
fn with_process(process: &Child, script: &str) {
    let status =
        strata_testing::command("sh").args(["-c", script, &process.id().to_string()]).status();
    assert!(status.unwrap().success());
}

#[test]
fn a_closed_output_does_not_stop_the_run() {
    let Some(host) = Host::system() else { return };
    let mut run = start_blocked(&host);
    drop(run.stdout.take());
    host.write("/srv/t/go", "");
    Run::wait(run).exits(0);
    assert!(host.exists("/srv/t/later"));
}

#[test]
fn a_timeout_kills_the_children_too_and_shows_the_last_lines() {
    let Some(host) = Host::system() else { return };
    host.hcl(
        r#"resource "exec" "hang" {
          command  = "seq 30; flock /srv/t/held sleep 600 & wait"
          provider = "shell"
          timeout  = "2s"
        }"#,
    );
    host.strata(&["apply", "source"]).exits(1).says("timed out after 2s\n    | 11\n");
    host.sh("test -e /srv/t/held && flock -w 30 /srv/t/held true");
}

#[test]
fn a_plan_admits_what_a_command_may_change() {
    let Some(host) = Host::system() else { return };
    host.sh("touch /srv/t/conf /srv/t/apart");
    let resources = r#"
        resource "exec" "build" { command = "rm /srv/t/conf" }
        resource "exec" "guarded" {
          command = "true"
          onlyif  = "false"
        }
        resource "file" "apart" { path = "/srv/t/apart" }
        resource "file" "orphan" { path = "/srv/t/new/a" }"#;
    host.hcl(&[resources, RELOAD].concat());
    let plan = host.plan().exits(4).says("`onlyif` decides at its turn");
    assert_eq!(plan.ids("unknown"), ["exec.guarded", "file.conf", "exec.reload", "file.orphan"]);
    let only = ["plan", "source", "--only", "exec.guarded", "--no-guards"];
    host.strata(&only[..4]).exits(0);
    host.strata(&only).exits(4).says("? exec.guarded");
}

#[test]
fn commands_run_inside_an_image() {
    let Some(host) = Host::system() else { return };
    host.hcl("resource \"exec\" \"a\" {\ncommand = \"touch made\"\ncwd = \"/srv/t\"\n}");
    host.image().apply().exits(0);
    assert!(host.exists("/srv/t/made"));
}

#[test]
fn an_unknown_type_refuses_the_run_unless_skipped() {
    let host = Host::folder();
    host.hcl("resource \"cron\" \"a\" {}\nresource \"file\" \"b\" {\npath = \"/b\"\ndepends_on = [resource.cron.a]\n}");
    host.apply().exits(2).says("`sysctl` or `user`");
    assert!(!host.exists("/b"));
    host.strata(&["apply", "source", "--skip-unknown"]).exits(0).says("cron.a  skipped");
    assert!(host.exists("/b"));
}

#[test]
fn a_run_waits_for_the_command_of_a_killed_one() {
    let Some(host) = Host::system() else { return };
    let mut first = start_blocked(&host);
    wait_until(|| host.read("/var/lib/strata/lock").split_whitespace().count() > 3);
    first.kill().unwrap();
    first.wait().unwrap();
    let second = host.command(&["apply", "source", "--format", "json"]).spawn().unwrap();
    wait_until(|| host.read("/var/lib/strata/lock").starts_with(&format!("{} ", second.id())));
    host.sh("sleep 0.3; touch /srv/t/go");
    assert_eq!(Run::wait(second).exits(0).ids("changed"), ["file.later"]);
}

#[test]
fn many_causes_are_recorded_in_advance() {
    let Some(host) = Host::system() else { return };
    let many = RELOAD.replace(
        "path = \"/srv/t/conf\"",
        "\ncount = 30\npath = \"/srv/t/${count.index}\"\nvalidate = \"/check %\"\n",
    );
    host.hcl(&many);
    let causes = || host.plan().event("exec.reload")["because"].as_array().unwrap().len();
    host.script("/check", "case $1 in */.20.*) kill -9 $PPID; esac");
    host.apply().exits(128 + 9);
    host.sh("cd /srv/t; touch $(seq 0 29)");
    assert_eq!(causes(), 30);
    assert_eq!(host.apply().exits(0).ids("changed"), ["exec.reload"]);
    // A run that ends by itself leaves only the real causes.
    host.sh("rm /srv/t/1?; touch /srv/t/broken");
    host.apply().exits(1);
    assert_eq!(causes(), 10);
}

#[test]
fn a_command_may_create_parents_but_a_bare_word_is_no_path() {
    let Some(host) = Host::system() else { return };
    host.hcl(
        r#"resource "exec" "a" { command = "install -D -S etc /dev/null /srv/t/d/f" }
        resource "directory" "d" {
          path       = "/srv/t/d"
          depends_on = [resource.exec.a]
        }
        resource "exec" "b" { command = "touch /srv/t/g" }
        resource "file" "g" { path = "/srv/t/g" }
        resource "file" "passwd" { path = "/etc/passwd" }"#,
    );
    assert_eq!(host.plan().ids("unknown"), ["directory.d", "file.g"]);
    assert_eq!(host.apply().exits(0).ids("changed"), ["exec.a", "exec.b"]);
}
