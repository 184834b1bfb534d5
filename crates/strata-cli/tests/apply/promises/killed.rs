//! A killed run leaves every file old or new, and the next run makes all refreshes.
//!
//! Strata changes the host only through system calls, so a moment is the start of one. `strace`
//! sends SIGKILL exactly there (`strace(1)`, "Tampering"), however slow or busy the machine is.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use proptest::strategy::{Just, Strategy as _, ValueTree as _};
use proptest::test_runner::TestRunner;
use strata_testing::has;

use super::resource;
use crate::harness::{Host, wait_until};

const KILLS: usize = 500;
pub(super) const APPLY: &[&str] = &["apply", "source", "--format", "json"];

/// The number of these calls depends on timing or addresses. None of them changes the host.
const IRREGULAR: [&str; 4] = ["mmap", "poll", "ppoll", "read"];

/// Parts of the calls that change nothing. A kill there is like one at the next call.
const PASSIVE: [&str; 6] = ["statx(", "statat(", "close(", "fcntl(", "O_RDONLY", "getdents"];

const OLD: &str = "mkdir old; cd old
    for name in a b gone mode; do echo old >$name; done
    chown 7:8 a; chmod 604 a; chown app: b; ln -s a link";

/// Each subscriber copies its files to `/srv/seen`, which shows that it ran after their last change.
const RESOURCES: [(&str, &str); 10] = [
    ("file.a", r#"path = "/srv/t/a"; content = "A"; owner = "app"; group = "9"; mode = "4750""#),
    ("file.b", r#"path = "/srv/t/b"; content = format("%9000s", "B")"#),
    ("directory.d", r#"path = "/srv/t/d"; owner = "app"; mode = "0750""#),
    ("file.c", r#"path = "${resource.directory.d.path}/c"; content = "C"; owner = "7""#),
    ("file.gone", r#"path = "/srv/t/gone"; ensure = "absent""#),
    ("file.mode", r#"path = "/srv/t/mode"; mode = "0600""#),
    ("symlink.link", r#"path = "/srv/t/link"; target = "b""#),
    (
        "exec.one",
        r#"command = "cp /srv/t/a /srv/seen/one"; refreshonly = true
        subscribe = [resource.file.a]"#,
    ),
    (
        "exec.two",
        r#"command = "sh -c 'cat /srv/t/a /srv/t/link >/srv/seen/two'"; refreshonly = true
        subscribe = [resource.file.a, resource.file.b, resource.symlink.link]"#,
    ),
    ("service.web", "subscribe = [resource.file.b, resource.file.c]"),
];

const SYSTEMCTL: &str = concat!(
    "case $* in *restart*) cat /srv/t/b /srv/t/d/c >/srv/seen/web; esac\n",
    include_str!("../../../../../conformance/apply/systemctl"),
);

type Snapshot = BTreeMap<String, String>;

#[derive(Clone, Debug)]
pub(super) struct Moment {
    pub(super) call: String,
    /// The call with its arguments.
    pub(super) line: String,
    /// Counts the calls of that name, from 1.
    number: usize,
    is_passive: bool,
}

struct Scenario {
    host: Host,
    old: Snapshot,
    new: Snapshot,
    seen: Snapshot,
    /// From taking the lock to the exit.
    moments: Vec<Moment>,
}

#[test]
#[ignore = "it takes minutes; see `.ci/run compare`"]
fn a_run_can_be_killed_at_any_moment() {
    let Some(scenario) = Scenario::record() else { return };
    let (progress, leftovers) = kill_and_recover(&scenario, &choose(&scenario.moments));
    assert!((0..RESOURCES.len()).all(|done| progress.contains(&done)), "only hit {progress:?}");
    assert!(leftovers >= KILLS / 20, "only {leftovers} kills interrupted a write");
}

#[test]
fn a_run_can_be_killed_at_a_sample_of_moments() {
    let Some(scenario) = Scenario::record() else { return };
    let changing = scenario.moments.iter().filter(|moment| !moment.is_passive);
    let sample: Vec<_> = changing.step_by(7).cloned().collect();
    let (progress, leftovers) = kill_and_recover(&scenario, &sample);
    assert!(progress.len() >= RESOURCES.len() / 2, "only hit {progress:?}");
    assert!(leftovers > 0, "no kill interrupted a write");
}

/// Returns the numbers of resources that the killed runs finished, and how many left a temporary file.
fn kill_and_recover(scenario: &Scenario, moments: &[Moment]) -> (BTreeSet<usize>, usize) {
    let Scenario { host, new, seen, .. } = scenario;
    let (mut progress, mut leftovers) = (BTreeSet::new(), 0);
    for moment in moments {
        progress.insert(scenario.kill_at(moment));
        scenario.assert_old_or_new(moment);
        let temporary = scenario.temporary_files();
        assert!(temporary.len() <= 1, "{moment:?} leaves {temporary:?}");
        leftovers += temporary.len();

        host.apply().exits(0);
        assert_eq!(host.snapshot("/srv/t"), *new, "{moment:?}");
        assert_eq!(host.snapshot("/srv/seen"), *seen, "{moment:?} loses a refresh");
        let state: Vec<_> = host.state().into_keys().collect();
        assert_eq!(state, ["/var/lib/strata/lock"], "{moment:?}");
    }
    (progress, leftovers)
}

/// Shows that the tests above can fail.
#[test]
fn refreshes_are_lost_without_the_record() {
    let Some(scenario) = Scenario::record() else { return };
    let Scenario { host, seen, moments, .. } = &scenario;
    assert!(moments.iter().step_by(20).any(|moment| {
        scenario.kill_at(moment);
        host.sh("rm -f var/lib/strata/owed.json");
        host.apply().exits(0);
        host.snapshot("/srv/seen") != *seen
    }));
}

impl Scenario {
    /// Records a run that is not killed.
    fn record() -> Option<Self> {
        let host = has(&["strace"]).then(Host::bare_system)??;
        host.sh(OLD);
        host.script("/usr/bin/systemctl", SYSTEMCTL);
        host.write("/var/lib/standin/web", "active enabled\n");
        host.hcl(&RESOURCES.map(|(id, attributes)| resource(id, attributes)).concat());
        reset(&host);
        let old = host.snapshot("/srv/t");
        let (run, trace) = host.traced(&["--trace=%file,%desc,%process"], APPLY);
        assert_eq!(run.exits(0).ids("changed").len(), RESOURCES.len());
        let owners = ["/srv/t/a", "/srv/t/b", "/srv/t/d/c"].map(|path| host.stat(path));
        assert_eq!(owners, ["4750 1000:9", "0644 1000:1000", "0644 7:0"]);
        let copies = ["one", "two", "web"].map(|name| host.read(&format!("/srv/seen/{name}")));
        assert_eq!(copies.map(|copy| copy.replace(' ', "")), ["A", "AB", "BC"]);
        let (new, seen) = (host.snapshot("/srv/t"), host.snapshot("/srv/seen"));
        Some(Self { host, old, new, seen, moments: moments(&trace) })
    }

    /// Starts from the old state. Returns the number of resources that the run finished.
    fn kill_at(&self, moment: &Moment) -> usize {
        reset(&self.host);
        kill(&self.host, moment)
    }

    fn assert_old_or_new(&self, moment: &Moment) {
        let now = self.host.snapshot("/srv/t");
        for path in self.old.keys().chain(self.new.keys()) {
            let (found, allowed) = (now.get(path), [self.old.get(path), self.new.get(path)]);
            assert!(allowed.contains(&found), "{moment:?} leaves {path} as {found:?}");
        }
    }

    fn temporary_files(&self) -> Vec<String> {
        let files = ["/srv/t", "/var/lib/strata"].map(|directory| self.host.snapshot(directory));
        let paths = files.into_iter().flat_map(Snapshot::into_keys);
        paths.filter(|path| path.contains(".strata-")).collect()
    }
}

/// Returns the number of resources that the run finished.
pub(super) fn kill(host: &Host, Moment { call, number, .. }: &Moment) -> usize {
    let inject = format!("--inject={call}:signal=KILL:when={number}");
    let (run, _) = host.traced(&["--trace", call, &inject], APPLY);
    // A program outlives the Strata that started it, and would disturb the next round.
    let root = host.path("/");
    wait_until(|| {
        let processes = fs::read_dir("/proc").unwrap().flatten();
        processes.flat_map(|entry| entry.path().join("root").read_link()).all(|r| r != root)
    });
    run.exits(128 + 9).events().len()
}

fn reset(host: &Host) {
    host.sh("rm -rf srv/* var/lib/strata; cp -a old srv/t; mkdir srv/seen");
}

/// Picks every moment at which the host may change, and the rest at random.
fn choose(moments: &[Moment]) -> Vec<Moment> {
    let shuffled = Just(moments.to_vec()).prop_shuffle().new_tree(&mut TestRunner::deterministic());
    let mut chosen = shuffled.unwrap().current();
    chosen.sort_by_key(|moment| moment.is_passive);
    assert!(chosen.len() >= KILLS, "the run has only {} moments; add resources", chosen.len());
    assert!(chosen.drain(KILLS..).all(|moment| moment.is_passive), "raise `KILLS`");
    chosen
}

pub(super) fn moments(trace: &str) -> Vec<Moment> {
    let mut counts = BTreeMap::new();
    // Under `strace`, the end of a child may interrupt a call, which then appears twice.
    let moments = trace.lines().filter(|line| !line.contains("ERESTART")).filter_map(|line| {
        let (call, _) = line.split_once('(').filter(|(call, _)| !IRREGULAR.contains(call))?;
        let number = *counts.entry(call).and_modify(|n| *n += 1).or_insert(1);
        let is_passive = PASSIVE.iter().any(|part| line.contains(part));
        Some(Moment { call: call.to_owned(), line: line.to_owned(), number, is_passive })
    });
    moments.skip_while(|moment| moment.call != "flock").collect()
}
