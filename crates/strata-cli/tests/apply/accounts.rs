//! Users and groups, with the real programs of the shadow suite.

use std::fmt::Write as _;

use crate::harness::{Host, Run, wait_until};

const HASH: &str = "$6$salt$PlantedHash0123456789";

/// Compiles one resource per line, `TYPE LABEL: PROPERTY; …`. Each depends on the one before.
pub(crate) fn declare(host: &Host, lines: &str) {
    let (mut hcl, mut previous) = (String::new(), String::new());
    for line in lines.trim().lines() {
        let (head, body) = line.trim().split_once(':').unwrap();
        let (ty, label) = head.split_once(' ').unwrap();
        let body = body.replace(';', "\n");
        writeln!(hcl, "resource {ty:?} {label:?} {{\n{body}\ndepends_on = [{previous}]\n}}")
            .unwrap();
        previous = format!("resource.{ty}.{label}");
    }
    host.hcl(&hcl);
}

/// Checks that the plan has the same lines as the run, and that nothing is left to do.
#[track_caller]
pub(crate) fn converge(host: &Host, lines: &str) -> Run {
    declare(host, lines);
    let state = || host.try_sh("cat etc/passwd etc/group etc/shadow etc/fstab srv/t/*").stdout;
    let before = state();
    let plan = host.strata(&["plan", "source"]).exits(4);
    assert_eq!(state(), before);
    let run = host.strata(&["apply", "source", "--diff", "public"]).exits(0);
    let [planned, done] = [&plan, &run].map(|it| it.stdout.trim().rsplit_once('\n').unwrap().0);
    assert_eq!(planned, done);
    host.plan().exits(0);
    run
}

#[track_caller]
pub(crate) fn fails(host: &Host, lines: &str, message: &str) {
    declare(host, lines);
    host.plan().exits(1).says(message);
    host.apply().exits(1).says(message);
}

fn life_cycle(host: &Host) {
    let created = converge(
        host,
        r#"group ops: system = true
           user ann: groups = ["ops", "4", "ann"]; comment = "-Ann, ops"; shell = "/bin/bash"
           directory home: path = "/home/ann"; owner = "ann"; group = "ann"; mode = "0755"
           file notes: path = "/home/ann/notes"; owner = "ann"; group = "ops"
           file profile: path = "/home/ann/.profile"; content = "umask 077\n""#,
    );
    created
        .says("+ file.notes  /home/ann/notes  mode 0644, owner ann, group ops")
        .says("~ file.profile");
    assert_eq!(host.sh("id -Gn ann"), "ann adm ops\n");
    converge(host, r#"user ann: groups = ["staff"]; comment = ""; shell = "/bin/sh""#);
    assert_eq!(host.sh("id -Gn ann"), "ann adm staff ops\n");
    let removed = converge(
        host,
        r#"user ann: ensure = "absent"; remove_home = true
           group ann: ensure = "absent"
           file notes: path = "/home/ann/notes"; ensure = "absent"
           group ops: ensure = "absent"
           user bob: uid = 1001"#,
    );
    removed.says("- user.ann  also removes /home/ann with its contents, also removes group ann");
    assert!(!host.exists("/home/ann"));
}

#[test]
fn life_cycle_on_a_host() {
    let Some(host) = Host::system() else { return };
    life_cycle(&host);
}

#[test]
fn life_cycle_in_an_image() {
    let Some(host) = Host::system() else { return };
    life_cycle(&host.image());
}

#[test]
fn new_users_follow_the_hosts_settings_and_groups() {
    let Some(host) = Host::system() else { return };
    host.sh("echo HOME_MODE 0700 >> etc/login.defs; echo HOME=/u/all >> etc/default/useradd");
    let run = converge(
        &host,
        r#"group web: gid = 3000
           user web:
           user staff: system = true; create_home = false
           user guest: home = "/srv/t"; group = 100
           directory home: path = "/u/all/web"; mode = "0750"; group = "web"
           directory all: path = "/u/all"; mode = "0755"; owner = "root""#,
    );
    run.says("mode 0700 -> 0750");
    assert_eq!(host.sh("id -g web; id -g staff; ls -A u/all"), "3000\n50\nweb\n");
    assert_eq!(host.stat("/srv/t"), "0755 0:0");
}

#[test]
fn new_ids_change_no_owners() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m ann; useradd -m bob");
    let run = converge(
        &host,
        r#"group ann: gid = 3000
           user ann: uid = 2000; group = "ann"
           user bob: group = "users"
           directory home: path = "/home/ann"; owner = "ann"; group = "ann""#,
    );
    run.says("owner 1001 -> ann, group 1001 -> ann");
    assert_eq!(host.stat("/home/ann/.profile"), "0644 1001:1001");
    assert_eq!(host.stat("/home/bob/.profile"), "0644 1002:1002");
    assert_eq!(host.sh("getent passwd ann"), "ann:x:2000:3000::/home/ann:/bin/sh\n");
}

#[test]
fn the_next_run_completes_a_change_of_id() {
    let Some(host) = Host::system() else { return };
    host.script("/usr/local/sbin/usermod", "rm $0; /usr/sbin/usermod \"$@\"; exit 1");
    declare(&host, "user app: uid = 2000");
    host.apply().exits(1);
    converge(&host, "user app: uid = 2000").says("restores home /srv");
}

#[test]
fn a_plan_predicts_failures() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m ann; useradd -d /home/ann/sub bob");
    for (lines, message) in [
        ("user a: uid = 1000", "uid 1000 belongs to the user `app`"),
        ("group a: gid = 3000\ngroup app: gid = 3000", "gid 3000 belongs to the group `a`"),
        (r#"user a: groups = ["staf"]"#, "did you mean `staff`?"),
        ("user a: group = 4242", "the group `4242` does not exist"),
        (r#"user a: home = "/etc/passwd/a""#, "is a file, not a directory"),
        (r#"group app: ensure = "absent""#, "primary group of the user `app`"),
        (r#"user app: ensure = "absent"; remove_home = true"#, "does not belong to `app`"),
        (r#"user ann: ensure = "absent"; remove_home = true"#, "holds the home of `bob`"),
        (
            "user ann: ensure = \"absent\"\nexec e: command = \"true\"; user = \"ann\"",
            "does not exist",
        ),
    ] {
        fails(&host, lines, message);
    }
    assert!(host.exists("/home/ann"));
    declare(&host, "user c:\nuser d: uid = 1003");
    host.plan().exits(4).says("the new user `c` may take this uid first");
    host.sh("chmod 644 m/source");
    host.as_user(1000).plan().exits(1).says("only root can change users and groups");
    host.apply().exits(1).says("uid 1003 belongs to the user `c`");
    host.sh("rm usr/sbin/useradd");
    fails(&host, "user e:", "`shadow` (Alpine)");
}

#[test]
fn a_user_with_a_process_keeps_its_home() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m ann");
    host.as_user(1001).sh("(touch home/ann/ready; exec sleep 100) > /dev/null 2>&1 &");
    wait_until(|| host.exists("/home/ann/ready"));
    fails(&host, r#"user ann: ensure = "absent"; remove_home = true"#, "is running process");
    assert!(host.exists("/home/ann/ready"));
    converge(&host, r#"user ann: shell = "/bin/bash"; groups = ["adm"]"#);
}

#[test]
fn a_password_is_only_on_standard_input() {
    let Some(host) = Host::system() else { return };
    for program in ["useradd", "usermod", "chpasswd"] {
        let body = format!("echo {program} \"$@\" >> /calls; exec /usr/sbin/{program} \"$@\"");
        host.script(&format!("/usr/local/sbin/{program}"), &body);
    }
    let lines = format!("user ann: password = {HASH:?}\nuser app: password = sensitive({HASH:?})");
    let mut seen = converge(&host, &lines).says("~ user.app  password (sensitive)").stdout;
    assert_eq!(host.read("/etc/shadow").matches(HASH).count(), 2);
    seen += &host.sh("cat calls etc/passwd; rm calls");
    host.apply().exits(0);
    assert!(!host.exists("/calls"), "a run with nothing to do starts no process");
    converge(&host, r#"user ann: password = "!""#);
    host.script("/usr/local/sbin/chpasswd", "cut -c 9-; exit 1");
    declare(&host, &lines);
    seen += &host.apply().exits(1).stdout;
    assert!(!seen.contains("Planted"), "{seen}");
}

#[test]
fn invalid_properties_are_refused() {
    let host = Host::folder();
    for (property, message) in [
        (r#"name = "-o""#, "not valid for a user"),
        (r#"name = "1000""#, "not valid for a user"),
        (r#"name = "..""#, "not valid for a user"),
        ("uid = 4294967295", "from 0 to 4294967294"),
        ("gid = 5", "write `group`"),
        (r#"groups = ["adm,sudo"]"#, "a list of group names"),
        (r#"comment = "a:b""#, "without `:`"),
        (r#"home = "/a\nb""#, "control characters"),
        (r#"comment = sensitive("Planted")"#, "cannot be sensitive"),
        (r#"password = "Planted""#, "must be a hash"),
        (r#"password = """#, "must be a hash"),
        (r#"password = "$6$a$Planted\nroot:""#, "must be a hash"),
    ] {
        declare(&host, &format!("user a: {property}"));
        assert!(!host.apply().exits(2).says(message).stderr.contains("Planted"));
    }
}

#[test]
fn accounts_are_those_of_the_root() {
    let host = Host::folder();
    fails(&host, r#"file f: path = "/f"; owner = "nobody""#, "the user `nobody` does not exist");
    fails(&host, r#"file f: path = "/f"; owner = "4294967295""#, "not a valid uid");
    declare(
        &host,
        r#"group app: gid = 1000
           file group: path = "/etc/group"; content = "app:x:1000:\nweb:x:33:\n"
           group web: gid = 33"#,
    );
    assert_eq!(host.plan().exits(4).ids("changed"), ["file.group"]);
    assert_eq!(host.apply().exits(0).ids("changed"), ["file.group"]);
}

#[test]
fn a_group_that_is_listed_twice_is_joined_once() {
    let Some(host) = Host::system() else { return };
    host.hcl(r#"resource "user" "app" { groups = ["adm", "adm", 4] }"#);
    assert_eq!(host.apply().exits(0).stdout.matches("joins adm").count(), 1);
}

#[test]
fn membership_is_exact_in_either_order() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -G sudo,adm,staff ann; usermod -aG sudo app");
    converge(&host, r#"user ann: groups = ["4", "video"]; exclusive_groups = true"#)
        .says("leaves sudo, leaves staff, joins video");
    assert_eq!(host.sh("id -Gn ann"), "ann adm video\n");
    converge(
        &host,
        r#"user early:
           group sudo: members = ["ann", "late", "early"]
           group ops: members = ["early", "late", "own"]
           user late: groups = ["ops"]
           user own: group = "ops""#,
    )
    .says("~ group.sudo  adds ann, removes app");
    assert_eq!(host.sh("getent group sudo ops | cut -d: -f4"), "ann,early,late\nearly,late\n");
    converge(&host.image(), "group ops: members = []\nuser ann: exclusive_groups = true")
        .says("`own` is in it too");
    assert_eq!(host.sh("id -Gn ann; id -Gn late"), "ann\nlate sudo\n");

    host.sh("gpasswd --administrators late sudo");
    converge(&host, "group sudo: members = []").says("lets `late` join it again");

    fails(&host, r#"group ops: members = ["nemo"]"#, "the user `nemo` does not exist");
    for user in
        [r#"late: groups = ["ops"]"#, "ann: exclusive_groups = true", r#"ann: ensure = "absent""#]
    {
        declare(&host, &format!("group ops: members = [\"ann\"]\nuser {user}"));
        host.apply().exits(2).says("make the two resources agree");
    }
}

#[test]
fn other_resources_spare_homes_and_groups() {
    let Some(host) = Host::system() else { return };
    host.sh("useradd -m -d /srv/t/shop shop; touch srv/t/shop/db srv/t/stray");
    let purge = r#"directory t: path = "/srv/t"; purge = true; recurse = true"#;
    converge(&host, &format!("user shop:\n{purge}"));
    assert_eq!(host.sh("ls srv/t srv/t/shop"), "srv/t:\nshop\n\nsrv/t/shop:\ndb\n");
    for lines in [
        "user shop:\ndirectory t: path = \"/srv/t\"; ensure = \"absent\"; force = true",
        "file db: path = \"/srv/t/shop/db\"\nuser shop: ensure = \"absent\"; remove_home = true",
    ] {
        declare(&host, lines);
        host.apply().exits(2).says("this removes a path");
    }

    let group = host.sh("groupadd later; getent group shop");
    converge(&host, "group shop:\nuser shop: ensure = \"absent\"");
    assert_eq!(host.sh("getent group shop"), group);
    host.sh("useradd -g later zoe");
    host.hcl(
        r#"resource "group" "later" { ensure = "absent" }
        resource "user" "zoe" { ensure = "absent" }"#,
    );
    assert_eq!(host.apply().exits(0).ids("changed"), ["user.zoe", "group.later"]);
}
