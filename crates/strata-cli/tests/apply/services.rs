//! Services, with the vectors' `systemctl`, the real one offline, and the real `OpenRC`.
//!
//! `.ci/systemd` covers a running systemd.

use crate::harness::{Host, Run, wait_until};
use crate::promises::resource;

const UNIT: &str = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n";

const INIT_SCRIPT: &str = "#!/sbin/openrc-run
extra_started_commands=reload
start() { echo start >>/log; while [ -e /hold ]; do sleep 0.1; done; [ ! -e /broken ]; }
stop() { echo stop >>/log; }
reload() { echo reload >>/log; }
";

fn service(label: &str, body: &str) -> String {
    format!("resource \"service\" \"{label}\" {{\n{body}\n}}\n")
}

/// A file, and `service.web`, which subscribes to it.
fn subscriber(path: &str, content: &str, body: &str) -> String {
    format!("resource \"file\" \"f\" {{\npath = {path:?}\ncontent = {content:?}\n}}\n")
        + &service("web", &format!("subscribe = [resource.file.f]\n{body}"))
}

/// Asserts the actions of `service.web` in the plan and in the run, and that nothing is left.
#[track_caller]
fn converges(host: &Host, hcl: &str, actions: &[&str]) -> Run {
    host.hcl(hcl);
    for run in [host.plan(), host.apply().exits(0)] {
        assert_eq!(run.event("service.web")["actions"], serde_json::json!(actions), "{hcl}");
    }
    host.plan().exits(0)
}

/// Returns the verbs that `systemctl` got since the last call.
fn verbs(host: &Host) -> String {
    host.sh("cd /var/lib/standin; cut -d' ' -f1 calls | xargs; : >calls").trim().to_owned()
}

#[test]
fn invalid_properties_are_refused() {
    let host = Host::folder();
    for (body, message) in [
        ("running = true", "write `ensure = \"running\"`"),
        ("enabled = true", "write `enable`"),
        ("name = \"web*\"", "not a valid service name"),
        ("name = \"--now\"", "not a valid service name"),
        ("name = \"a/b\"", "not a valid service name"),
        ("name = \"\"", "not a valid service name"),
        ("name = \"web@.timer\"", "name an instance"),
        ("name = sensitive(\"web\")", "cannot be sensitive"),
    ] {
        host.hcl(&service("web", body));
        host.strata(&["plan", "source"]).exits(2).says(message);
    }
}

#[test]
fn an_image_needs_a_manager_only_for_enable() {
    let host = Host::folder();
    converges(&host, &subscriber("/srv/t/a", "a", ""), &[]).says("not started or restarted");
    host.hcl(&service("web", "enable = true"));
    host.plan().exits(1).says("cannot find `systemctl` or `rc-service`");
}

#[test]
fn one_query_serves_all_units_and_one_reload_all_jobs() {
    let Some(host) = Host::system() else { return };
    host.sh("cd /var/lib/standin; echo inactive disabled | tee a c");
    host.hcl(&(service("a", "") + &service("b", "ensure = \"stopped\"") + &service("c", "")));
    assert_eq!(host.plan().ids("changed"), ["service.a", "service.c"]);
    assert_eq!(verbs(&host), "show");
    host.apply().exits(0);
    assert_eq!(verbs(&host).replace(" show", ""), "show daemon-reload start start");
    host.apply().exits(0);
    assert_eq!(verbs(&host), "show");
}

#[test]
fn any_change_of_a_unit_file_reloads_systemd_once() {
    let Some(host) = Host::system() else { return };
    host.sh("mkdir -p /etc/systemd/system/job.service.d; cd /etc/systemd/system
             touch job.service.d/a.conf old.service; ln -s /srv/t/linked.service .");
    host.write("/m/p/strata.toml", "[site]\nproject = \"p\"\n");
    let verbs_of = |hcl: &str, options: &[&str]| {
        host.write("/m/p/main.hcl", hcl.replace('~', "/etc/systemd/system"));
        host.strata(&[&["apply", "p"], options].concat()).exits(0);
        verbs(&host)
    };
    let other = resource("file.other", r#"path = "/srv/t/other"; content = "a""#);
    assert_eq!(verbs_of(&other, &[]), "");
    let units = resource("file.a", r#"count = 2; path = "~/${count.index}.timer"; content = "a""#);
    assert_eq!(verbs_of(&(units + &other), &[]), "daemon-reload");
    assert_eq!(verbs_of(&other, &["--prune"]), "daemon-reload");
    for (id, properties) in [
        ("line.a", r#"path = "~/job.service.d/a.conf"; line = "[Unit]""#),
        ("file.a", r#"path = "~/old.service"; ensure = "absent""#),
        ("file.a", r#"path = "/srv/t/linked.service"; content = "a""#),
        ("symlink.a", r#"path = "~/masked.service"; target = "/dev/null""#),
        ("directory.a", r#"path = "~/job.service.d"; purge = true"#),
        (
            "exec.a",
            r#"command = "touch /lib/systemd/system/a.path"; creates = "/lib/systemd/system/a.path""#,
        ),
    ] {
        let hcl = resource(id, properties);
        assert_eq!(verbs_of(&hcl, &[]), "daemon-reload", "{hcl}");
        assert_eq!(verbs_of(&hcl, &[]), "", "{hcl}");
    }
}

#[test]
fn a_reload_comes_after_a_stop_and_before_a_command() {
    let Some(host) = Host::system() else { return };
    let path = "/etc/systemd/system/web.service";
    host.write("/var/lib/standin/web", "active enabled\n");
    host.hcl(&subscriber(path, UNIT, "ensure = \"stopped\""));
    host.apply().exits(0);
    assert_eq!(verbs(&host).replace(" show", ""), "show stop daemon-reload");

    let start = r#"command = "systemctl start web"; depends_on = [resource.file.f]"#;
    let file = resource("file.f", &format!("path = {path:?}; content = \"new\""));
    host.hcl(&(file + &resource("exec.e", start)));
    host.apply().exits(0);
    assert_eq!(verbs(&host), "daemon-reload start");
}

#[test]
fn a_reload_stays_owed_after_a_failure_or_a_kill() {
    let Some(host) = Host::system() else { return };
    let change = |content: &str, systemctl: &str| {
        host.script("/usr/local/sbin/systemctl", systemctl);
        host.hcl(&resource(
            "file.f",
            &format!("path = \"/etc/systemd/system/a.service\"; content = {content:?}"),
        ));
        host.try_sh("strata apply /m/source || exit $?")
    };
    // Without a running systemd, there is nothing to reload.
    change("a", "exit 1").exits(0);
    host.sh("mkdir -p /run/systemd/system");
    for (systemctl, status) in [("false", 1), ("kill -9 $PPID", 137)] {
        change(systemctl, systemctl).exits(status);
        host.sh("rm /usr/local/sbin/systemctl");
        for expected in ["daemon-reload", ""] {
            host.apply().exits(0);
            assert_eq!(verbs(&host), expected);
        }
    }
}

#[test]
fn queries_grow_in_proportion_to_the_units() {
    let Some(host) = Host::system() else { return };
    host.hcl(&(10..70).map(|n| service(&format!("s{n}"), "")).collect::<String>());
    host.sh("cd /var/lib/standin; echo inactive disabled | tee $(seq -f s%g 10 69)");
    host.apply().exits(0);
    assert!(host.read("/var/lib/standin/calls").matches(".service").count() < 60 * 10);
    host.sh("cd /var/lib/standin; echo inactive disabled >s10; : >calls");
    host.apply().exits(0);
    assert!(verbs(&host).matches("show").count() < 10);
}

#[test]
fn a_unit_and_its_alias_share_a_refresh() {
    let Some(host) = Host::system() else { return };
    let report = r"Id=web.service\nNames=web.service www.service\nActiveState=active\n";
    let script = format!("for word; do case $word in *.service) echo '{report}'; esac; done");
    host.script("/usr/bin/systemctl", &script);
    host.hcl(&(subscriber("/srv/t/a", "a", "") + &service("www", "subscribe = [resource.file.f]")));
    for run in [host.plan(), host.apply()] {
        assert_eq!(run.ids("refreshed"), ["service.web"]);
    }
    host.plan().exits(0);
}

#[test]
fn a_package_may_start_a_stopped_unit() {
    let Some(host) = Host::system() else { return };
    host.write("/var/lib/standin/web", "inactive enabled\n");
    let web = service("web", "ensure = \"stopped\"\ndepends_on = [resource.package.demo]");
    host.hcl(&(web + "resource \"package\" \"demo\" {}\n"));
    assert_eq!(host.plan().says("package.demo may start it").ids("unknown"), ["service.web"]);
}

#[test]
fn a_refresh_depends_on_the_state() {
    let Some(host) = Host::system() else { return };
    for (state, action) in
        [("active", "reload"), ("activating", "restart"), ("deactivating", "start")]
    {
        host.write("/var/lib/standin/web", format!("{state} enabled\n"));
        converges(&host, &subscriber("/srv/t/a", state, "refresh = \"reload\""), &[action]);
    }
}

#[test]
fn a_plan_tracks_units_and_their_files() {
    let Some(host) = Host::system() else { return };
    let path = "/etc/systemd/system/web@.service";
    let again = service("again", "name = \"web@1.service\"\ndepends_on = [resource.service.web]");
    host.hcl(&(subscriber(path, UNIT, "name = \"web@1\"") + &again));
    assert_eq!(host.plan().exits(4).ids("changed"), ["file.f", "service.web"]);
    for (content, message) in [("", "it is masked"), ("[Service]\nType = oneshot", "stay running")]
    {
        host.hcl(&subscriber(path, content, "name = \"web@1\""));
        host.plan().exits(1).says(message);
    }
}

#[test]
fn a_command_may_install_a_missing_unit() {
    let Some(host) = Host::system() else { return };
    for ensure in ["running", "stopped"] {
        let web = service("web", &format!("ensure = {ensure:?}\ndepends_on = [resource.exec.e]"));
        host.hcl(&(web + "resource \"exec\" \"e\" { command = \"true\" }\n"));
        assert_eq!(host.plan().ids("unknown"), ["service.web"]);
    }
}

#[test]
fn nothing_starts_in_an_image() {
    let Some(host) = Host::system() else { return };
    host.write("/var/lib/standin/web", "inactive disabled\n");
    converges(&host.image(), &subscriber("/srv/t/a", "a", "enable = true"), &["enable"]);
    assert_eq!(verbs(&host), "is-enabled is-enabled enable is-enabled is-enabled");
}

#[test]
fn real_systemctl_works_offline() {
    let Some(host) = Host::system_with("systemd") else { return };
    let (image, missing) = (host.image(), service("missing", "enable = false"));
    let unit = format!("{UNIT}Alias=www.service\n");
    let hcl = subscriber("/etc/systemd/system/web.service", &unit, "enable = true") + &missing;
    converges(&image, &hcl, &["enable"]);
    assert_eq!(host.sh("systemctl is-enabled web"), "enabled\n");
    host.plan().exits(1).says("systemd is not running");
    converges(&image, &service("web", "name = \"www\"\nenable = false"), &["disable"]);
    converges(&image, &service("web", "name = \"getty@tty7\"\nenable = true"), &["enable"]);
    converges(&image, &service("web", "name = \"systemd-journald\"\nenable = false"), &[])
        .says("the unit is static");
    host.sh("ln -sf /dev/null /etc/systemd/system/web.service");
    host.hcl(&service("web", "enable = true"));
    image.plan().exits(1).says("it is masked");
}

#[test]
fn real_openrc_manages_runlevels() {
    let Some(host) = Host::system_with("openrc") else { return };
    host.script("/etc/init.d/web", "");
    converges(&host.image(), &service("web", "enable = true"), &["enable"]);
    host.plan().exits(1).says("OpenRC is not running");
    host.sh("test -L /etc/runlevels/default/web && rc-update add web boot");
    converges(&host.image(), &service("web", "enable = false"), &["disable"]);
    assert_eq!(host.sh("find /etc/runlevels -name web"), "");
}

#[test]
fn real_openrc_runs_services() {
    let Some(host) = Host::system_with("openrc") else { return };
    host.write("/run/openrc/softlevel", "default");
    host.write("/etc/init.d/web", INIT_SCRIPT);
    host.sh("chmod +x /etc/init.d/web; touch /broken");
    host.hcl(&service("web", ""));
    host.apply().exits(1).says("failed to start");
    host.sh("rm /broken /log");
    converges(&host, &service("web", ""), &["start"]);
    host.sh("rm /run/openrc/deptree");
    host.plan().exits(0);
    assert!(!host.exists("/run/openrc/deptree"));
    converges(&host, &subscriber("/srv/t/a", "1", ""), &["restart"]);
    converges(&host, &subscriber("/srv/t/a", "2", "refresh = \"reload\""), &["reload"]);
    // Debian's `start-stop-daemon` does not write this record, by which OpenRC detects a crash.
    host.write("/run/openrc/daemons/web/001", "exec=/bin/web\npidfile=/run/web.pid\n");
    converges(&host, &service("web", ""), &["start"]);
    converges(&host, &service("web", "ensure = \"stopped\""), &["stop"]);
    assert_eq!(host.sh("xargs </log; rm /log"), "start stop start reload stop start stop\n");

    host.sh("touch /hold; (rc-service web start & sleep 1; rm /hold) >/dev/null 2>&1 &");
    wait_until(|| host.exists("/log"));
    host.apply().exits(0);
    assert_eq!(host.read("/log"), "start\nstop\n");
}

#[test]
fn a_daemon_of_openrc_does_not_stop_itself() {
    let Some(host) = Host::system_with("openrc") else { return };
    host.write("/run/openrc/softlevel", "default");
    host.write("/etc/init.d/web", INIT_SCRIPT);
    host.sh("chmod +x /etc/init.d/web; rc-service web start");
    host.hcl(&service("web", "ensure = \"stopped\""));
    host.try_sh("RC_SVCNAME=web strata apply /m/source").exits(1).says("that would kill this run");
    assert_eq!(host.read("/log"), "start\n");
}

#[test]
fn an_unmanaged_service_is_refreshed_only_if_it_runs() {
    let Some(host) = Host::system() else { return };
    let body = "ensure = \"unmanaged\"\nenable = true";
    for (state, action) in [("inactive disabled", "enable"), ("active enabled", "restart")] {
        host.write("/var/lib/standin/web", format!("{state}\n"));
        converges(&host, &subscriber("/srv/t/a", state, body), &[action]);
    }
    host.write("/var/lib/standin/web", "inactive disabled\n");
    let oneshot = UNIT.replace("[Service]", "[Service]\nType=oneshot");
    let hcl = subscriber("/etc/systemd/system/web.service", &oneshot, "enable = true");
    converges(&host, &hcl, &["enable"]);
}

#[test]
fn a_failure_shows_the_log_without_secrets() {
    let Some(host) = Host::system() else { return };
    host.sh("cd /var/lib/standin; echo active enabled >web; touch web.broken");
    host.script("/usr/bin/journalctl", "echo \"$@\" >/asked; echo 'bad password Planted-1'");
    host.hcl(&subscriber("/srv/t/a", "X", "").replace("\"X\"", "sensitive(\"Planted-1\")"));
    host.strata(&["apply", "source"]).exits(1).says("| bad password (sensitive)");
    assert!(host.read("/asked").starts_with("--unit=web.service --since=@"));
}
