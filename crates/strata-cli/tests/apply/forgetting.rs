//! What `--forget` has let go stays on the host, whichever releases that has seen.

use strata_testing::has;

use crate::harness::{Host, Run};
use crate::leftovers::{KEPT, KEY, OLD, after_change, declare, leftovers, run};

#[test]
fn a_forgotten_leftover_stays_for_good() {
    let other = ("file.other", r#"path = "/srv/t/another"; content = "a""#);
    let host = after_change(Host::folder(), &[KEPT, OLD, other], &[KEPT]);
    run(&host, "apply", &["--prune", "--forget", "file.odl"])
        .exits(2)
        .says("no leftover matches `file.odl`");
    run(&host, "plan", &["--forget", "file.old"]).exits(4);
    assert_eq!(leftovers(&run(&host, "plan", &[])).len(), 2, "a plan forgets nothing");

    run(&host, "apply", &["--prune", "--forget", "/srv/t/o*"]).exits(0);
    assert_eq!(leftovers(&run(&host, "apply", &["--prune"])), [""; 0]);
    assert_eq!(host.sh("ls srv/t"), "kept\nold\n");
}

#[test]
fn forgetting_a_directory_keeps_its_contents() {
    let inner = ("file.y", r#"path = "/srv/t/x/y"; content = "y""#);
    let outer = ("directory.x", r#"path = "/srv/t/x""#);
    for pattern in ["/srv/t/x/", "directory.x", "/srv/alias/x"] {
        let host = after_change(Host::folder(), &[KEPT, outer, inner], &[KEPT]);
        host.sh("ln -s t srv/alias");
        run(&host, "apply", &["--prune", "--forget", pattern]).exits(0);
        assert!(host.exists("/srv/t/x/y"), "{pattern}");
    }
}

#[test]
fn a_forgotten_part_keeps_its_file() {
    let keys = |last| format!(r#"user = "root"; path = "/srv/t/f"; keys = ["{KEY}{last}"]"#);
    let line = |text| format!(r#"path = "/srv/t/f"; line = {text}; create = true"#);
    let setting =
        |name| format!(r#"path = "/srv/t/f"; setting = "{name}"; value = "v"; create = true"#);
    let pairs = [
        [("ssh_key.first", keys('A')), ("ssh_key.second", keys('B'))],
        [("line.first", line(r#""a""#)), ("line.second", line(r#""b""#))],
        [
            ("line.first", line(r#"sensitive("hunter2")"#)),
            ("file.second", r#"path = "/srv/t/f"; mode = "0600""#.into()),
        ],
        [("ini_setting.first", setting("a")), ("ini_setting.second", setting("b"))],
    ];
    for [first, second] in &pairs {
        let second = (second.0, &*second.1);
        let first = (first.0, &*first.1);
        let host = after_change(Host::folder(), &[KEPT, first], &[KEPT, first, second]);
        let content = host.read("/srv/t/f");
        run(&host, "apply", &[]).exits(0);
        declare(&host, &[KEPT, second]);
        run(&host, "apply", &["--forget", first.0]).exits(0).says("it stays on the host");

        declare(&host, &[KEPT]);
        run(&host, "apply", &["--prune"]).exits(0);
        assert_eq!(host.read("/srv/t/f"), content, "{}", first.0);
    }
}

#[test]
fn a_forgotten_service_keeps_its_unit_file() {
    let Some(system) = Host::system_with("systemd") else { return };
    let unit = r#"path = "/etc/systemd/system/app.service"; content = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n""#;
    let old = [KEPT, ("file.unit", unit), ("service.app", "enable = true")];
    let host = after_change(system.image(), &old, &[KEPT]);
    let pruned = run(&host, "apply", &["--prune", "--forget", "service.app"]).exits(0);
    assert_eq!(leftovers(&pruned), ["file.unit: something that was forgotten needs it"]);
}

/// A store, and its host.
struct Releases(Host);

impl Releases {
    fn new() -> Self {
        let host = Host::folder();
        host.sh("ssh-keygen -q -t ed25519 -N '' -f m/key");
        Self(host)
    }

    /// Publishes a release that prunes, with one file for each name.
    fn publish(&self, names: &[&str], options: &[&str]) -> Run {
        let file =
            |name| (format!("file.{name}"), format!(r#"path = "/srv/t/{name}"; content = "x""#));
        let files: Vec<_> = names.iter().map(file).collect();
        declare(&self.0, &Vec::from_iter(files.iter().map(|(id, rest)| (&**id, &**rest))));
        self.0.write("/m/facts/web1.json", "{}");
        let words =
            ["publish", "shop", "--facts", "facts", "--to", "store", "--signing-key", "key"];
        self.0.strata(&[&words[..], &["--prune"], options].concat()).exits(0)
    }

    /// Runs the agent, and lists the files.
    fn pull(&self) -> String {
        let words =
            ["agent", "--once", "--from", "store", "--signers", "key.pub", "--node", "web1"];
        self.0.strata(&words).exits(0);
        self.0.sh("cd srv/t; echo *").trim().to_owned()
    }
}

#[test]
fn a_host_ends_the_same_whichever_releases_it_misses() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    // The pattern matches all files, but only `a` and `c` have left by then. `c` comes back, as a file that was there.
    let later: [(&[&str], &[&str]); 4] = [
        (&["b", "k"], &["--forget", "/srv/t/*"]),
        (&["b", "c", "d", "k"], &[]),
        (&["b", "c", "k"], &[]),
        (&["k"], &[]),
    ];
    for seen in 0..8 {
        let releases = Releases::new();
        releases.publish(&["a", "b", "c", "k"], &[]);
        releases.pull();
        for (at, (names, options)) in later.iter().enumerate() {
            releases.publish(names, options);
            if seen & (1 << at) != 0 {
                releases.pull();
            }
        }
        assert_eq!(releases.pull(), "a c k", "after the releases {seen:03b}");
    }
}

#[test]
fn a_decision_outlasts_a_rollback_and_is_published_once() {
    if !has(&["ssh-keygen"]) {
        return;
    }
    let releases = Releases::new();
    releases.publish(&["a", "k"], &[]);
    releases.pull();
    releases.publish(&["k"], &["--forget", "file.a"]);
    releases.publish(&["k"], &["--forget", "file.a"]).says("no changes");
    releases.publish(&["b", "k"], &[]);
    releases.publish(&["b", "k"], &[]).says("no changes");
    releases.publish(&[], &["--rollback"]);
    assert_eq!(releases.pull(), "a k");
}
