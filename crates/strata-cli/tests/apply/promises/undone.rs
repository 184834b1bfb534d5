//! Random releases of every type, with rollbacks, edits by hand and kills, on a system with its real programs.
//!
//! After a rollback without edits by hand, the host is as it was in the restored release. With edits, none is lost.
//! [`rollbacks`](super::rollbacks) tries far more sequences, but only of paths.

use std::collections::BTreeMap;

use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use strata_testing::has;

use super::{random, resource};
use crate::harness::{Host, Run};
use crate::leftovers::KEY;

const AGENT: &[&str] =
    &["agent", "--once", "--from", "store", "--signers", "key.pub", "--node", "web1"];

/// Each resource has two forms, in which `N` is 1 or 2. `KEY` stands for a public key without its last character.
const RESOURCES: [(&str, &str); 21] = [
    (
        "archive.a",
        r#"path = "/srv/t/a.tgz"; source = asset("aN.tgz"); extract_parent = "/srv/t/opt""#,
    ),
    ("block.b", r#"path = "/srv/t/conf"; marker = "m"; content = "block N""#),
    ("directory.d", r#"path = "/srv/t/new/d"; mode = "075N""#),
    ("directory.tree", r#"path = "/srv/t/tree"; recurse = true; owner = N == 1 ? null : "daemon""#),
    ("file.found", r#"path = "/srv/t/found"; content = "N"; mode = "060N""#),
    ("file.gone", r#"path = "/srv/t/goneN"; ensure = "absent""#),
    ("file.made", r#"path = "/srv/t/made"; content = "N"; mode = N == 1 ? null : "0600""#),
    ("git.g", r#"path = "/srv/t/g"; url = "/origin"; ref = "vN""#),
    ("group.ops", "gid = 50N"),
    ("ini_setting.i", r#"path = "/srv/t/ini"; section = "a"; setting = "kN"; value = 9"#),
    ("line.l", r#"path = "/srv/t/conf"; line = "Port 222N"; match = "^Port""#),
    ("mount.m", r#"path = "/srv/t/m"; device = "tmpfs"; fstype = "tmpfs"; options = "size=Nm""#),
    ("package.single", r#"ensure = N == 1 ? "present" : "absent""#),
    ("repository.r", r#"url = "file:/repo"; suites = ["./"]; trusted = true"#),
    ("script.s", r#"state = N; get = "cat /srv/t/state"; set = "cat >/srv/t/state""#),
    ("service.app", "enable = N == 1 ? null : true"),
    ("ssh_key.k", r#"user = "bob"; path = "/srv/t/keys"; keys = ["KEY${["", "A", "B"][N]}"]"#),
    ("symlink.s", r#"path = "/srv/t/link"; target = "toN""#),
    ("sysctl.ttl", r#"name = "net.ipv4.ip_default_ttl"; value = 7N"#),
    ("user.ann", r#"uid = 1500; comment = "N"; create_home = false"#),
    ("user.bob", r#"comment = N == 1 ? null : "N"; groups = [["", "staff", "adm"][N]]"#),
];

/// The kernel's key belongs to the test's own network namespace.
const SETUP: &str = r"mount --bind proc/sys/net proc/sys/net; mount -o remount,rw proc/sys/net
    echo 64 >proc/sys/net/ipv4/ip_default_ttl; useradd -u 2000 bob; echo inactive disabled >var/lib/standin/app
    mkdir -p m/site src/app srv/t/m srv/t/opt srv/t/tree/sub; git init -qb main origin
    for n in 1 2; do
        echo $n >src/app/file$n; tar -czf m/site/a$n.tgz -C src .; echo ours >src/README; echo $n >srv/t/gone$n
        git -C origin -c user.name=T -c user.email=t@example.com commit -qm $n --allow-empty; git -C origin tag v$n
    done
    cd srv/t; echo found | tee found state opt/README >tree/sub/file; printf 'Port 22\nlast\n' >conf; printf '[a]\nk1 = 1\n' >ini; ln -s found link";

/// Lines are sorted, because a line that a release has pruned comes back at the end.
const STATE: &str = r"find srv/t etc/sysctl.d etc/apt/sources.list.d -name .git -prune -o -printf '%p %y %m %U %l\n' | sort
    find srv/t etc/sysctl.d -name .git -prune -o -type f ! -name a.tgz -exec grep -H . {} + | sort
    git -C srv/t/g describe --tags || true
    sort etc/passwd etc/group etc/fstab; cat proc/sys/net/ipv4/ip_default_ttl var/lib/standin/app
    grep ' /srv/t/' proc/self/mounts || true
    dpkg --get-selections single | grep -w install || true";

#[derive(Clone, Debug)]
enum Step {
    /// For each position in [`RESOURCES`], its form.
    Release(BTreeMap<usize, u8>),
    Rollback(Index),
    /// Adds a line to a file.
    Edit(&'static str),
}

/// The nth call of this name kills the first run after the step.
type Kill = Option<(&'static str, u8)>;

fn step() -> impl Strategy<Value = (Step, Kill)> {
    let step = prop_oneof![
        6 => btree_map(0..RESOURCES.len(), 1..3_u8, 0..12).prop_map(Step::Release),
        4 => any::<Index>().prop_map(Step::Rollback),
        1 => select(&["conf", "ini", "g/notes", "opt/app/data", "new/d/data"][..]).prop_map(Step::Edit),
    ];
    (step, prop::option::weighted(0.2, (select(&["renameat", "unlinkat"][..]), 1..12_u8)))
}

struct World {
    host: Host,
    prunes: bool,
    /// The state of the host after each release.
    states: Vec<String>,
    edited: Vec<String>,
    has_kills: bool,
    /// The position of the last rollback among the states.
    last_rollback: usize,
}

impl World {
    fn new(host: Host, prunes: bool) -> Self {
        host.sh(SETUP);
        host.write("/m/site/strata.toml", "[site]\nproject = \"site\"\nfacts = \"facts\"\n");
        host.write("/m/site/facts/web1.json", "{}");
        let arguments = ["-q", "-t", "ed25519", "-N", "", "-f"];
        Run::of(strata_testing::command("ssh-keygen").args(arguments).arg(host.path("/m/key")))
            .exits(0);
        let mut world = Self {
            host,
            prunes,
            states: Vec::new(),
            edited: Vec::new(),
            has_kills: false,
            last_rollback: 0,
        };
        world.take(&Step::Release(BTreeMap::new()), None);
        world
    }

    fn take(&mut self, step: &Step, kill: Kill) {
        match step {
            Step::Release(forms) => {
                self.host.write("/m/site/main.hcl", hcl(forms, self.states.len()));
                self.publish(if self.prunes { &["site", "--prune"] } else { &["site"] });
                let state = self.run(kill);
                self.states.push(state);
            }
            Step::Rollback(to) if self.states.len() > 1 => {
                let to = to.index(self.states.len() - 1);
                let published = self.publish(&["--rollback", &(to + 1).to_string()]);
                let state = self.run(kill);
                let status = self.host.strata(&["status"]).exits(0).stdout;
                let is_named = status.contains("not rolled back");
                // A kill can leave an archive or a checkout that Strata no longer knows as its own.
                // And the leftovers that an undone rollback has taken are only named.
                let may_name = self.has_kills || !self.prunes && self.last_rollback > to;
                if self.edited.is_empty() && !(may_name && is_named) {
                    assert_eq!(differences(&self.states[to], &state), "", "{status}");
                    assert!(!is_named, "{status}");
                }
                if published.stdout.starts_with("published") {
                    self.last_rollback = self.states.len();
                    self.states.push(state);
                }
            }
            Step::Rollback(_) => {}
            Step::Edit(name) => {
                let path = format!("/srv/t/{name}");
                if self.host.path(&path).parent().is_some_and(std::path::Path::exists) {
                    self.host.sh(&format!("echo '# mine' >>{path}"));
                    self.edited.push(path);
                }
            }
        }
    }

    fn publish(&self, words: &[&str]) -> Run {
        let start = ["publish", "--to", "store", "--signing-key", "key"];
        self.host.strata(&[&start, words].concat()).exits(0)
    }

    /// Returns the state afterwards. A resource that lacks another one would fail the run.
    fn run(&mut self, kill: Kill) -> String {
        if let Some((call, number)) = kill {
            let injection = format!("--inject={call}:signal=KILL:when={number}");
            self.host.traced(&["--trace", call, &injection], AGENT);
            self.has_kills = true;
        }
        self.host.strata(AGENT).exits(0);
        for path in &self.edited {
            assert!(self.host.read(path).contains("# mine"), "{path} has lost an edit");
        }
        self.host.sh(STATE)
    }
}

fn differences(expected: &str, found: &str) -> String {
    let mut text = String::new();
    for (sign, own, other) in [("-", expected, found), ("+", found, expected)] {
        for line in own.lines().filter(|line| !other.lines().any(|it| it == *line)) {
            text.extend([sign, line, "\n"]);
        }
    }
    text
}

/// The output gives each release its own bundle, and a prune stops if two releases have nothing in common.
fn hcl(forms: &BTreeMap<usize, u8>, number: usize) -> String {
    let mut text = format!("output \"n\" {{ value = {number} }}\n");
    text += &resource("directory.common", r#"path = "/srv/common""#);
    for (position, form) in forms {
        let (id, attributes) = RESOURCES[*position];
        text += &resource(id, &attributes.replace('N', &form.to_string()).replace("KEY", KEY));
    }
    text
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(60), max_shrink_iters: 12, ..random::config() })]

    #[test]
    fn a_rollback_restores_every_type(steps in vec(step(), 3..7), prunes: bool) {
        if has(&["ssh-keygen", "strace"]) && let Some(host) = Host::system_with("git-lfs") {
            let mut world = World::new(host, prunes);
            for (step, kill) in &steps {
                world.take(step, *kill);
            }
        }
    }
}

/// `deploy` has no releases. Its prune must take out all that a reverted commit has added, as a rollback does.
#[test]
fn a_revert_with_a_prune_restores_every_type() {
    let Some(host) = Host::system_with("git-lfs").filter(|_| has(&["ssh-keygen"])) else { return };
    let world = World::new(host, false);
    let apply = |forms: &BTreeMap<usize, u8>, options: &[&str]| {
        world.host.write("/m/site/main.hcl", hcl(forms, 0));
        world.host.strata(&[&["apply", "site", "--fact", "role=web"], options].concat()).exits(0);
        world.host.sh(STATE)
    };
    let additions = (0..RESOURCES.len()).filter(|at| RESOURCES[*at].0 != "file.gone");
    let form = |at: usize| if RESOURCES[at].0 == "package.single" { 1 } else { 2 };
    let changed = apply(&additions.map(|at| (at, form(at))).collect(), &[]);
    assert_ne!(changed, world.states[0]);
    assert_eq!(differences(&world.states[0], &apply(&BTreeMap::new(), &["--prune"])), "");
}
