//! Kills runs of the types that [`killed`](super::killed) and the tests of archives leave out.
//!
//! After each kill, the edited files must be old or new. The next run must end where an undisturbed one
//! does, make the refresh, and leave no temporary file and no debt.

use std::fs;

use strata_testing::has;

use super::killed::{APPLY, Moment, kill, moments};
use super::resource;
use crate::downloads::serve_files;
use crate::harness::Host;

/// The calls whose number does not depend on timing, and that change the host or wait for a program.
const CALLS: &str = "--trace=flock,pwrite64,wait4,/^rename,mkdirat,unlinkat,fchown,fchmod,fsync";

/// A half-written record in `runs` is not one of them. It goes when it is old, as the other records do.
const LEFTOVERS: &str = r"find etc home srv var/lib/strata ! -path '*/strata/runs/*' \
    \( -name '*.strata-*' -o -name '*.owed' -o -name owed.json \)";

struct Scenario {
    /// The layers of the Debian tree that it needs.
    layers: &'static [&'static str],
    /// The script that runs once.
    setup: &'static str,
    /// The script that brings back the old state, after `/srv/t` was emptied.
    reset: &'static str,
    /// `SERVER` stands for a web server with the files of `/m`.
    resources: &'static [(&'static str, &'static str)],
    /// The files that change in one step.
    files: &'static [&'static str],
    /// The script that prints the rest of the state.
    state: &'static str,
}

const EDITS: Scenario = Scenario {
    layers: &[],
    setup: "echo downloaded >m/tool",
    reset: r"rm -rf srv/.ssh; cd srv/t; mkdir tree; echo stale >tree/stale
        echo a >real; echo a >marked; ln -s real link; printf '[A]\nk=1\n' >ini",
    resources: &[
        ("line.a", r#"path = "/srv/t/link"; line = "b""#),
        ("ini_setting.a", r#"path = "/srv/t/ini"; section = "A"; setting = "k"; value = 2"#),
        ("block.a", r#"path = "/srv/t/marked"; marker = "m"; content = "b""#),
        (
            "ssh_key.a",
            r#"user = "app"
            keys = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICy5YpVTN4Eb1nLmLxQBCC6LyhSkT0n4ASbhCUe9xsTQ"]"#,
        ),
        ("file.a", r#"path = "/srv/t/tool"; url = "http://SERVER/tool"; mode = "0755""#),
        (
            "directory.a",
            r#"path = "/srv/t/tree"; source = { "d/f" = "f" }; owner = "app"; recurse = true; purge = true"#,
        ),
    ],
    files: &[
        "/srv/t/real",
        "/srv/t/ini",
        "/srv/t/marked",
        "/srv/.ssh/authorized_keys",
        "/srv/t/tool",
        "/srv/t/tree/d/f",
    ],
    state: r"find srv -printf '%p %y %m %u\n' | sort",
};

/// The key belongs to the test's own network namespace.
const KERNEL: Scenario = Scenario {
    layers: &[],
    setup: "mount --bind proc/sys/net proc/sys/net; mount -o remount,rw proc/sys/net",
    reset: r"echo 64 >proc/sys/net/ipv4/ip_default_ttl; rm -rf etc/sysctl.d
        printf 'tmpfs /srv/t/%s tmpfs size=1m\n' grown gone >etc/fstab
        mkdir srv/t/grown srv/t/gone; mount /srv/t/grown; mount /srv/t/gone",
    resources: &[
        ("sysctl.a", r#"name = "net.ipv4.ip_default_ttl"; value = 70"#),
        ("mount.gone", r#"path = "/srv/t/gone"; ensure = "absent""#),
        (
            "mount.grown",
            r#"path = "/srv/t/grown"; device = "tmpfs"; fstype = "tmpfs"; options = "size=2m""#,
        ),
        (
            "mount.new",
            r#"path = "/srv/t/new"; device = "tmpfs"; fstype = "tmpfs"; options = "noexec""#,
        ),
    ],
    files: &["/etc/sysctl.d/99-strata.conf"],
    state: "cat proc/sys/net/ipv4/ip_default_ttl etc/fstab; grep ' /srv/t/' proc/self/mounts | sort",
};

/// The new member sorts last, so the list is the same whether the user or the group adds it.
const ACCOUNTS: Scenario = Scenario {
    layers: &[],
    setup: "useradd -u 2000 bob; useradd -u 3000 cy; cp -a etc old",
    reset: "cp -a old/passwd old/shadow old/group old/gshadow etc
        rm -rf home/*; install -d -o bob home/bob; install -d -o cy home/cy",
    resources: &[
        ("group.ops", r#"gid = 500; members = ["bob", "zoe"]"#),
        ("user.zoe", r#"uid = 1500; password = "$6$salt$hash""#),
        ("user.bob", "uid = 2001"),
        ("user.cy", r#"ensure = "absent"; remove_home = true"#),
        ("group.cy", ""),
    ],
    files: &[],
    state: r"sort etc/passwd etc/group; cut -d: -f1,2 etc/shadow; find home -printf '%p %m %U\n' | sort",
};

const PACKAGES: Scenario = Scenario {
    layers: &[],
    setup: "rm etc/apt/sources.list",
    reset: "dpkg --force-hold --purge demo; rm -rf etc/apt/sources.list.d var/lib/apt/lists/*Packages*",
    resources: &[
        ("repository.a", r#"url = "file:/repo"; suites = ["./"]; trusted = true"#),
        ("package.demo", "hold = true"),
    ],
    files: &["/etc/apt/sources.list.d/a.sources"],
    state: "dpkg-query --show --showformat '${Status} ${Version}' demo; ls var/lib/apt/lists",
};

const CHECKOUTS: Scenario = Scenario {
    layers: &["git-lfs"],
    setup: "git init -qb main origin; cd origin; git config user.name T; git config user.email t@example.com
        for version in 1 2; do echo $version >file; git add file; git commit -qm $version; git tag v$version; done",
    reset: "git clone -q --no-tags origin srv/t/old; git -C srv/t/old reset -q --hard HEAD~",
    resources: &[
        ("git.new", r#"path = "/srv/t/new"; url = "/origin""#),
        ("git.old", r#"path = "/srv/t/old"; url = "file:///origin"; ref = "v2""#),
    ],
    files: &[],
    state: "for it in srv/t/*; do cat $it/file; git -C $it status --short; git -C $it remote --verbose; done",
};

#[test]
fn checkouts() {
    CHECKOUTS.check(ends_a_step);
}

#[test]
fn edits_downloads_and_trees() {
    EDITS.check(ends_a_step);
}

#[test]
fn kernel_parameters_and_mounts() {
    KERNEL.check(ends_a_step);
}

#[test]
fn users_and_groups() {
    ACCOUNTS.check(ends_a_step);
}

#[test]
fn repositories_and_packages() {
    PACKAGES.check(ends_a_step);
}

#[test]
#[ignore = "it takes minutes; see `.ci/run compare`"]
fn each_type_can_be_killed_at_any_moment() {
    for scenario in [EDITS, KERNEL, ACCOUNTS, PACKAGES, CHECKOUTS] {
        scenario.check(|_, moment| moment.call != "pwrite64");
    }
}

/// Whether a managed file is about to get its name, or a program that the lock notes has started.
fn ends_a_step(previous: &Moment, moment: &Moment) -> bool {
    moment.call.starts_with("rename") && !moment.line.contains(".json")
        || previous.call == "pwrite64" && moment.call == "wait4"
}

impl Scenario {
    /// `is_chosen` gets each moment after the one before it.
    fn check(&self, is_chosen: fn(&Moment, &Moment) -> bool) {
        let Some(host) = has(&["strace"]).then(|| Host::system_with_all(self.layers)).flatten()
        else {
            return;
        };
        self.declare(&host);
        self.start_over(&host);
        let old = self.read_files(&host);
        let (run, trace) = host.traced(&[CALLS], APPLY);
        run.exits(0);
        let new = self.read_files(&host);
        let state = host.sh("/state");

        let all = moments(&trace);
        let chosen: Vec<_> = all.windows(2).filter(|pair| is_chosen(&pair[0], &pair[1])).collect();
        assert!(chosen.len() > self.resources.len(), "only {} kills", chosen.len());
        for pair in chosen.into_iter().step_by(strata_testing::sample_or(3, 1)) {
            let moment = &pair[1];
            self.start_over(&host);
            kill(&host, moment);
            for (at, now) in self.read_files(&host).iter().enumerate() {
                assert!(*now == old[at] || *now == new[at], "{moment:?} leaves {now:?}");
            }
            host.apply().exits(0);
            assert_eq!(host.sh(&format!("/state; {LEFTOVERS}")), state, "{moment:?}");
            assert_eq!(host.read("/seen"), state, "{moment:?} loses the refresh");
        }
    }

    /// The subscriber saves the state, which shows that it ran after the last change.
    fn declare(&self, host: &Host) {
        host.sh(self.setup);
        host.script(
            "/state",
            &format!("set -e; cat /dev/null {}\n{}", self.files.join(" "), self.state),
        );
        let mut hcl = String::new();
        let mut causes = Vec::new();
        for (id, attributes) in self.resources {
            hcl += &resource(id, attributes);
            causes.push(format!("resource.{id}"));
        }
        let command = r#"command = "sh -c '/state >/seen'"; refreshonly = true"#;
        hcl += &resource("exec.seen", &format!("{command}; subscribe = [{}]", causes.join(", ")));
        host.hcl(&hcl.replace("SERVER", &serve_files(host).0));
    }

    fn start_over(&self, host: &Host) {
        let unmount = "grep -o '/srv/t/[a-z]*' proc/self/mounts | xargs -r umount";
        host.sh(&format!("{unmount}; rm -rf srv/t/* var/lib/strata; : >seen\n{}", self.reset));
    }

    fn read_files(&self, host: &Host) -> Vec<Option<String>> {
        self.files.iter().map(|path| fs::read_to_string(host.path(path)).ok()).collect()
    }
}
