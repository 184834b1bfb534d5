//! dnf 4, dnf 5 and rpm. The commands and options are those of `dnf(8)` and `dnf5(8)`.
//!
//! A simulation has two gaps. An installation after a planned removal is simulated as if the
//! removed package were still there. A repository with `skip_if_unavailable` and no index is
//! skipped, although the transaction fetches it.

use std::path::Path;

use super::manager::{
    self, ByName, Effect, Goal, Installed, Manager, Mark, Names, Request, UPDATE_HELP, Verb,
};
use super::{isolate, version};
use crate::host::{Host, Output};
use crate::problem::{Problem, Result};
use crate::schema::command::Command;
use crate::schema::package::is_version;

const CACHE_ONLY: &str = "--cacheonly";

/// Answers from the index as it is. dnf 5 would silently skip a repository that has none.
const READ_ONLY: [&str; 4] =
    [CACHE_ONLY, "--assumeno", "--color=never", "--setopt=skip_if_unavailable=false"];

/// Keeps the index that the simulation saw. `--cacheonly` would forbid downloading packages too.
const KEEP_INDEX: [&str; 3] = [
    "--setopt=metadata_expire=never",
    "--setopt=*.metadata_expire=never",
    "--setopt=check_config_file_age=false",
];

/// For commands that concern only installed packages.
const NO_INDEX: [&str; 2] = ["--cacheonly", "--disablerepo=*"];

/// The status of `check-update` if there are updates.
const HAS_UPDATES: i32 = 100;

pub(super) struct Dnf;

impl Manager for Dnf {
    fn program(&self) -> &'static str {
        "dnf"
    }

    fn configuration(&self) -> &'static [&'static str] {
        &["/etc/yum.repos.d", "/etc/dnf"]
    }

    fn installed(&self, host: &Host, names: &Names) -> Result<ByName<Installed>> {
        let (mut found, mut open) = (ByName::<Installed>::new(), names.clone());
        // Silence about a name does not prove that it is absent, so ask again.
        while let Some(first) = open.pop_first() {
            let format = ["--queryformat", "%{NAME} %{EPOCHNUM} %{VERSION} %{RELEASE} %{ARCH}\\n"];
            let rpm = Command::system("rpm").args(["-q", &first]).args(&open).args(format);
            let output = host.query(&rpm)?;
            // The status counts missing packages. With an unreadable database, all are missing.
            if output.text.is_empty() || output.errors.contains("error: ") {
                return Err(output.failure());
            }
            for row in output.text.lines().map(|line| line.split(' ').collect::<Vec<_>>()) {
                if let ["package", name, "is", "not", "installed"] = row[..] {
                    open.remove(name);
                } else if let [name, epoch, version, release, arch] = row[..] {
                    let version = without_zero_epoch(&format!("{epoch}:{version}-{release}"));
                    for name in [name.to_owned(), format!("{name}.{arch}")] {
                        open.remove(&name);
                        let versions = &mut found.entry(name).or_default().versions;
                        versions.retain(|known| *known != version);
                        versions.push(version.clone());
                    }
                }
            }
        }
        if !found.is_empty() {
            for name in dependencies(host)? {
                found.entry(name).and_modify(|installed| installed.is_automatic = true);
            }
        }
        Ok(found)
    }

    fn latest(&self, host: &Host, names: &Names, release: Option<&str>) -> Result<ByName<String>> {
        let command = Command::system("dnf")
            .args(READ_ONLY)
            .args(release.map(enable_repository))
            .args(["--quiet", "check-update"]);
        let output = isolate::query(host, &command.args(names))?;
        if ![0, HAS_UPDATES].contains(&output.status) {
            return Err(failure(&output));
        }
        // A row is `NAME.ARCH VERSION REPOSITORY`, and may wrap.
        let words: Vec<_> =
            output.text.split_whitespace().take_while(|word| *word != "Obsoleting").collect();
        let mut found = ByName::new();
        for row in words.windows(2).filter(|row| is_version(row[1])) {
            if let Some((name, _)) = row[0].rsplit_once('.').filter(|(_, arch)| *arch != "src") {
                found.extend([name, row[0]].map(|name| (name.into(), without_zero_epoch(row[1]))));
            }
        }
        Ok(found)
    }

    fn policy(&self, _: &Host, _: &Names, _: Option<&str>) -> Result<String> {
        Ok(String::new())
    }

    fn describe_file(&self, host: &Host, file: &Path) -> Result<(String, String)> {
        let format = "--queryformat=%{NAME} %{EPOCHNUM}:%{VERSION}-%{RELEASE}";
        let command = Command::system("rpm").args(["-qp", format, &file.to_string_lossy()]);
        let text = host.query(&command)?.success()?.text;
        let (name, version) = text.trim().split_once(' ').unwrap_or_default();
        Ok((name.to_owned(), without_zero_epoch(version)))
    }

    /// dnf completes a version by itself ("NEVRA Matching").
    fn resolve(&self, _: &Host, _: &str, _: &str, wanted: Option<&str>) -> Result<Option<String>> {
        Ok(wanted.map(str::to_owned))
    }

    fn simulate(&self, host: &Host, request: &Request, planned: &[Effect]) -> Result<Vec<Effect>> {
        let earlier = if request.goal == Goal::Remove {
            manager::removals(planned)?.cloned().collect()
        } else {
            let new = planned.iter().filter(|effect| !effect.removes());
            let named = |effect: &Effect| spec(&effect.full_name, &effect.version);
            new.map(|effect| effect.file.clone().unwrap_or_else(|| named(effect))).collect()
        };
        // With `--allowerasing`, a conflict shows as a removal instead of an error.
        let mut command = dnf(request, earlier, true).args(READ_ONLY);
        if request.origin.release.is_some() {
            // Nothing fetches the index of a repository that is not enabled. This copy ends with the query.
            command.words.retain(|word| word != CACHE_ONLY);
            command = command.args(KEEP_INDEX);
        }
        let output = isolate::query(host, &command)?;
        if output.text.lines().any(|line| line == "Nothing to do.") {
            return Err(Problem::new(format!("`dnf` would leave `{}` as it is", request.name))
                .help("if another package provides or replaces it, name that one"));
        }
        // Declining a transaction gives status 1, as an error does.
        let effects = effects(&output.text).filter(|rows| !rows.is_empty() || output.status == 0);
        effects.ok_or_else(|| failure(&output))
    }

    fn perform(&self, host: &Host, request: &Request, removes: bool) -> Result<()> {
        let mut command = dnf(request, Vec::new(), removes).args(KEEP_INDEX).args(["-y"]);
        if host.is_image() {
            command = command.env("SYSTEMD_OFFLINE", "1");
        }
        host.run(&command)?.success().map(drop)
    }

    fn mark(&self, host: &Host, name: &str, _: Mark) -> Result<()> {
        let mark = |reason| {
            let dnf = Command::system("dnf").args(NO_INDEX);
            host.run(&dnf.args(["-y", "mark", reason, name]))?.success().map(drop)
        };
        // dnf 5 renamed the subcommand.
        mark("install").or_else(|problem| mark("user").map_err(|_| problem))
    }

    fn update(&self, host: &Host, only: Option<&str>) -> Result<()> {
        make_cache(host, only.map(|name| format!("--repo={name}")))
    }

    fn has_index(&self, host: &Host) -> bool {
        manager::has_entry(host, "/var/cache/dnf", ".solv")
            || manager::has_entry(host, "/var/cache/libdnf5", "-")
    }
}

/// Fetches the index of a repository whose file is in `parts` instead of `yum.repos.d`.
pub(super) fn fetch_sources(host: &Host, parts: &Path, name: &str) -> Result<()> {
    make_cache(host, [format!("--setopt=reposdir={}", parts.display()), format!("--repo={name}")])
}

/// `-y` accepts the key of a repository with `repo_gpgcheck`.
fn make_cache(host: &Host, options: impl IntoIterator<Item = String>) -> Result<()> {
    let command = Command::system("dnf")
        .args(["-y", "--refresh", "--setopt=skip_if_unavailable=false"])
        .args(options)
        .args(["makecache"]);
    host.run(&command)?.success().map(drop)
}

/// Lists the packages that `dnf autoremove` may remove, in both spellings.
fn dependencies(host: &Host) -> Result<Names> {
    let format = "--queryformat=%{name} %{arch} %{reason}\n";
    let command = Command::system("dnf").args(NO_INDEX).args(["repoquery", "--installed", format]);
    // The status is ignored: only root can read the reasons on some systems.
    let output = isolate::query(host, &command)?;
    let mut names = Names::new();
    for line in output.text.lines() {
        // dnf 4 writes `weak-dependency`, and dnf 5 `Weak Dependency`.
        if let [name, arch, reason] = line.splitn(3, ' ').collect::<Vec<_>>()[..]
            && reason.to_lowercase().ends_with("dependency")
        {
            names.extend([name.to_owned(), format!("{name}.{arch}")]);
        }
    }
    Ok(names)
}

fn dnf(request: &Request, mut others: Vec<String>, erases: bool) -> Command {
    let Request { name, goal, installed, companions, origin, .. } = request;
    // `remove` can take no other goals along. It removes no more than it must anyway.
    if *goal != Goal::Remove {
        others.extend(companions.iter().map(|(name, goal)| match goal {
            Goal::Remove => format!("--exclude={name}"),
            _ => target(name, goal),
        }));
    }
    let verb = match (goal, &installed.versions[..]) {
        (Goal::Remove, _) => "remove",
        // `install` takes an older version too, and only it can take other packages along.
        (Goal::Install(Some(new)), [old])
            if others.is_empty() && version::is_older_rpm(new, old) =>
        {
            "downgrade"
        }
        _ => "install",
    };
    Command::system("dnf")
        .args([verb, "--setopt=clean_requirements_on_remove=false", "--setopt=debuglevel=2"])
        .args((erases && *goal != Goal::Remove).then_some("--allowerasing"))
        .args(origin.release.as_deref().map(enable_repository))
        .args(origin.recommends.map(|wanted| format!("--setopt=install_weak_deps={wanted}")))
        .args(others)
        .args([request.file().unwrap_or_else(|| target(name, goal))])
}

fn enable_repository(name: &str) -> String {
    format!("--enablerepo={name}")
}

fn target(name: &str, goal: &Goal) -> String {
    goal.version().map_or_else(|| name.to_owned(), |version| spec(name, version))
}

/// Writes `NAME-VERSION[.ARCH]`. Other dots belong to the name, as in `python3.12`.
fn spec(name: &str, version: &str) -> String {
    const ARCHITECTURES: [&str; 8] =
        ["noarch", "x86_64", "x86_64_v2", "i686", "aarch64", "ppc64le", "riscv64", "s390x"];
    match name.rsplit_once('.').filter(|(_, arch)| ARCHITECTURES.contains(arch)) {
        Some((name, arch)) if version.contains('-') => format!("{name}-{version}.{arch}"),
        Some((name, arch)) => format!("{name}-{version}-*.{arch}"),
        None => format!("{name}-{version}"),
    }
}

fn failure(output: &Output) -> Problem {
    output.failure().help(UPDATE_HELP)
}

/// Reads the table of a transaction. Returns `None` rather than overlook a row.
fn effects(text: &str) -> Option<Vec<Effect>> {
    let (mut effects, mut section) = (Vec::<Effect>::new(), None);
    for line in text.lines() {
        if !line.starts_with(' ') {
            section = heading(line);
            continue;
        }
        let Some(verb) = section else { continue };
        let (verb, (name, arch), version) = match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["replacing", name, version] => (Verb::Remove, name.rsplit_once('.')?, version),
            ["replacing", name, arch, version, ..] => (Verb::Remove, (name, arch), version),
            [name, arch, version, _, ..] => (verb, (name, arch), version),
            _ => return None,
        };
        let (full_name, version) = (format!("{name}.{arch}"), without_zero_epoch(version));
        effects.push(Effect { verb, name: name.to_owned(), full_name, version, file: None });
    }
    // dnf 5 also lists the old version of an upgraded package as replaced.
    let changed = effects.iter().filter(|e| !matches!(e.verb, Verb::Install | Verb::Remove));
    let changed: Names = changed.map(|effect| effect.name.clone()).collect();
    effects.retain(|effect| !(effect.removes() && changed.contains(&effect.name)));
    Some(effects)
}

fn heading(line: &str) -> Option<Verb> {
    match line.strip_suffix(':')?.split(' ').next()? {
        "Installing" => Some(Verb::Install),
        "Upgrading" => Some(Verb::Upgrade),
        "Reinstalling" => Some(Verb::Repair),
        "Downgrading" => Some(Verb::Downgrade),
        "Removing" => Some(Verb::Remove),
        _ => None,
    }
}

fn without_zero_epoch(version: &str) -> String {
    version.trim_prefix("0:").to_owned()
}
