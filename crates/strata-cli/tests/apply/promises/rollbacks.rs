//! Random releases, rollbacks, edits by hand and kills.
//!
//! A run never removes what Strata did not create, or what was changed since. After a rollback without
//! edits by hand, the files are those of a twin that never got the undone releases, or `status` names the difference.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde_json::Value as Json;
use strata_testing::has;

use super::{random, resource};
use crate::harness::{Host, Run};

/// A name says what kind of thing it is, so that all releases agree on that.
const NAMES: [&str; 7] = ["f1", "f2", "found", "link", "d/sub", "d/f3", "d/sub/f4"];
const AGENT: &[&str] =
    &["agent", "--once", "--from", "store", "--signers", "key.pub", "--node", "web1"];

/// For each name, one of a few ways to declare it.
type Configuration = BTreeMap<&'static str, u8>;

#[derive(Clone, Debug)]
enum Step {
    Release { configuration: Configuration, prunes: bool, run: HostRun },
    Rollback { to: Index, run: HostRun },
    Edit { name: &'static str, replaces: bool },
}

/// What the host does about a release.
#[derive(Clone, Debug)]
enum HostRun {
    Whole,
    Missed,
    /// At the nth call of this name.
    Killed(&'static str, u8),
}

fn step() -> impl Strategy<Value = Step> {
    let call = select(&["renameat", "unlinkat", "fsync", "write"][..]);
    let run = prop_oneof![
        4 => Just(HostRun::Whole),
        1 => Just(HostRun::Missed),
        3 => (call, 1..14_u8).prop_map(|(call, number)| HostRun::Killed(call, number)),
    ];
    let release =
        (btree_map(select(&NAMES[..]), 0..4_u8, 0..5), prop::bool::weighted(0.3), run.clone());
    prop_oneof![
        6 => release.prop_map(|(configuration, prunes, run)| Step::Release { configuration, prunes, run }),
        3 => (any::<Index>(), run).prop_map(|(to, run)| Step::Rollback { to, run }),
        1 => (select(&NAMES[..]), any::<bool>()).prop_map(|(name, replaces)| Step::Edit { name, replaces }),
    ]
}

fn hcl(configuration: &Configuration) -> String {
    // A prune stops if two releases have nothing in common.
    let mut text = resource("directory.common", r#"path = "/srv/common""#);
    let mut directories = BTreeSet::new();
    for (name, variant) in configuration {
        let (label, path) = (name.replace('/', "_"), format!(r#"path = "/srv/t/{name}""#));
        match (*name, variant) {
            ("d/sub", _) => _ = directories.insert(*name),
            ("link", _) => {
                text += &resource("symlink.link", &format!(r#"{path}; target = "to{variant}""#));
            }
            ("f1" | "found", 3) => {
                text +=
                    &resource(&format!("file.{label}"), &format!(r#"{path}; ensure = "absent""#));
            }
            (_, 2) => {
                text += &resource(
                    &format!("file.{label}"),
                    &format!(r#"{path}; content = "2"; mode = "0600""#),
                );
            }
            _ => {
                text += &resource(
                    &format!("file.{label}{variant}"),
                    &format!(r#"{path}; content = "{variant}""#),
                );
            }
        }
        directories.extend(name.rsplit_once('/').map(|(directory, _)| directory));
    }
    for name in directories {
        text += &resource(
            &format!("directory.{}", name.replace('/', "_")),
            &format!(r#"path = "/srv/t/{name}""#),
        );
    }
    text
}

struct World {
    host: Host,
    /// For each release, the configurations that a host which never got an undone release has applied.
    histories: Vec<Vec<(Configuration, bool)>>,
    /// The paths that a person has made or changed, with how they left them.
    by_hand: BTreeMap<String, String>,
    has_edits: bool,
    /// Whether the host has missed a part of a release, which a twin would have.
    has_gaps: bool,
}

fn new_host() -> Host {
    let host = Host::folder();
    host.write("/srv/t/found", "found");
    host.write("/m/site/strata.toml", "[site]\nproject = \"site\"\nfacts = \"facts\"\n");
    host.write("/m/site/facts/web1.json", "{}");
    host
}

impl World {
    fn new() -> Self {
        let host = new_host();
        host.sh("ssh-keygen -q -t ed25519 -N '' -f m/key");
        let by_hand = host.snapshot("/srv/t");
        Self { host, histories: Vec::new(), by_hand, has_edits: false, has_gaps: false }
    }

    fn take(&mut self, step: &Step) {
        match step {
            Step::Release { configuration, prunes, run } => {
                // The output gives each release its own bundle, and so its own number.
                let output = format!("output \"n\" {{ value = {} }}\n", self.histories.len());
                self.host.write("/m/site/main.hcl", hcl(configuration) + &output);
                self.publish(if *prunes { &["site", "--prune"] } else { &["site"] });
                let mut history = self.histories.last().cloned().unwrap_or_default();
                history.push((configuration.clone(), *prunes));
                self.histories.push(history);
                self.run(run);
            }
            Step::Rollback { to, run } if self.histories.len() > 1 => {
                let to = to.index(self.histories.len() - 1);
                if self
                    .publish(&["--rollback", &(to + 1).to_string()])
                    .stdout
                    .starts_with("published")
                {
                    self.histories.push(self.histories[to].clone());
                }
                self.run(run);
                self.run(&HostRun::Whole);
                if !self.has_edits {
                    self.compare_with_twin(to);
                }
            }
            Step::Rollback { .. } => {}
            Step::Edit { name, replaces } => self.edit(name, *replaces),
        }
    }

    fn publish(&self, words: &[&str]) -> Run {
        self.host
            .strata(&[&["publish", "--to", "store", "--signing-key", "key"], words].concat())
            .exits(0)
    }

    fn edit(&mut self, name: &str, replaces: bool) {
        let path = format!("/srv/t/{name}");
        let on_disk = self.host.path(&path);
        if replaces && !on_disk.is_dir() && self.host.exists(&path) {
            fs::remove_file(&on_disk).unwrap();
        }
        let is_made = match name {
            "link" => std::os::unix::fs::symlink("mine", &on_disk),
            "d/sub" => fs::create_dir(&on_disk),
            _ => fs::write(&on_disk, "mine"),
        };
        if is_made.is_ok() {
            self.has_edits = true;
            self.by_hand.insert(path.clone(), self.host.snapshot("/srv/t")[&path].clone());
        }
    }

    fn run(&mut self, run: &HostRun) {
        match run {
            HostRun::Whole => _ = self.host.strata(AGENT).exits(0),
            HostRun::Missed => self.has_gaps = true,
            HostRun::Killed(call, number) => {
                self.host.traced(
                    &["-f", "--trace", call, &format!("--inject={call}:signal=KILL:when={number}")],
                    AGENT,
                );
                self.has_gaps = true;
            }
        }
        let (declared, _) = self.histories.last().unwrap().last().unwrap();
        let now = self.host.snapshot("/srv/t");
        self.by_hand.retain(|path, state| {
            let is_intact = now.get(path) == Some(state);
            assert!(is_intact || declared.contains_key(&path["/srv/t/".len()..]), "{path} is lost");
            is_intact
        });
    }

    fn compare_with_twin(&self, release: usize) {
        let twin = new_host();
        for (configuration, prunes) in &self.histories[release] {
            twin.write("/m/site/main.hcl", hcl(configuration));
            twin.strata(
                &[
                    &["apply", "site", "--node", "web1"][..],
                    if *prunes { &["--prune"] } else { &[] },
                ]
                .concat(),
            )
            .exits(0);
        }
        let status: Json = serde_json::from_str(
            &self.host.strata(&["status", "--format", "json"]).exits(0).stdout,
        )
        .unwrap();
        let named: Vec<_> = status["leftovers"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["subject"].as_str().unwrap())
            .collect();
        let (own, expected) = (self.host.snapshot("/srv/t"), twin.snapshot("/srv/t"));
        for path in own.keys().chain(expected.keys()) {
            // After a gap, the host differs from its twin for other reasons too. But it must have nothing more.
            // Only what it has found, or has missed the removal of, is excused.
            let is_absent =
                |(configuration, _): &(Configuration, bool)| configuration.get("f1") == Some(&3);
            let is_excused = path == "/srv/t/found"
                || path == "/srv/t/f1" && self.histories[release].iter().any(is_absent);
            let is_comparable = !self.has_gaps || !expected.contains_key(path) && !is_excused;
            let is_named = named.iter().any(|name| name.starts_with(path.as_str()));
            assert!(
                !is_comparable || own.get(path) == expected.get(path) || is_named,
                "{path}: {own:?} {expected:?} {named:?}"
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(400), ..random::config() })]

    #[test]
    fn a_rollback_is_whole_and_nothing_is_lost(steps in vec(step(), 3..9)) {
        if has(&["ssh-keygen", "strace"]) {
            let mut world = World::new();
            for step in &steps {
                world.take(step);
            }
        }
    }
}
