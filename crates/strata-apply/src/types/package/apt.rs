//! apt.

use std::path::Path;

use super::manager::{
    self, ByName, Effect, Installed, Manager, Mark, Names, Request, UPDATE_HELP, Verb,
};
use super::{dpkg, version};
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::command::Command;
use crate::schema::package::Origin;
use crate::schema::repository::Format;

const LISTS: &str = "/var/lib/apt/lists";

/// Keeps a query from writing. Without a place for its cache, apt builds that in memory.
const READ_ONLY: [&str; 2] =
    ["-oDir::Cache::pkgcache=/proc/nonexistent/pkgcache.bin", "-oDir::Log::Planner="];

/// Keeps apt from reading an unknown name as a regular expression.
const LITERAL: &str = "-oAPT::Cmd::Pattern-Only=true";

/// These override `apt.conf`. See OPTIONS in `apt-get(8)`, and `--force-things` in `dpkg(1)`.
const OPTIONS: [&str; 9] = [
    "--quiet=1",
    "--yes",
    "--allow-downgrades",
    "--no-auto-remove",
    "--no-purge",
    "-oDPkg::Lock::Timeout=300",
    "-oDPkg::Use-Pty=false",
    "-oDPkg::Options::=--force-confdef",
    "-oDPkg::Options::=--force-confold",
];

pub(super) struct Apt;

/// One package in the output of `apt-cache policy`.
#[derive(Default)]
struct Offer<'a> {
    candidate: Option<&'a str>,
    /// The newest comes first.
    versions: Vec<&'a str>,
}

impl Manager for Apt {
    fn program(&self) -> &'static str {
        "apt-get"
    }

    fn configuration(&self) -> &'static [&'static str] {
        &["/etc/apt"]
    }

    fn installed(&self, host: &Host, _: &Names) -> Result<ByName<Installed>> {
        dpkg::installed(host)
    }

    fn latest(&self, host: &Host, names: &Names, release: Option<&str>) -> Result<ByName<String>> {
        let text = self.policy(host, names, release)?;
        require_index(host, &text)?;
        let offers = offers(&text);
        let latest = |name: &String| Some((name.clone(), find(&offers, name)?.candidate?.into()));
        Ok(names.iter().filter_map(latest).collect())
    }

    fn policy(&self, host: &Host, names: &Names, release: Option<&str>) -> Result<String> {
        let command =
            Command::system("apt-cache").args(READ_ONLY).args(release.map(target_release));
        Ok(host.query(&command.args([LITERAL, "policy"]).args(names))?.success()?.text)
    }

    fn describe_file(&self, host: &Host, file: &Path) -> Result<(String, String)> {
        let command = Command::system("dpkg-deb").args(["--show", &file.to_string_lossy()]);
        let text = host.query(&command)?.success()?.text;
        let (name, version) = text.trim().split_once('\t').unwrap_or_default();
        Ok((name.to_owned(), version.to_owned()))
    }

    /// Always names a version, so that apt cannot read a final `+` or `-` as an instruction.
    fn resolve(
        &self,
        host: &Host,
        policy: &str,
        name: &str,
        wanted: Option<&str>,
    ) -> Result<Option<String>> {
        let offers = offers(policy);
        let Some(Offer { candidate, versions }) = find(&offers, name) else {
            return require_index(host, policy).and(Err(manager::not_found(name)));
        };
        let fits = |version: &&str| wanted.is_none_or(|w| version::matches(w, version));
        match (candidate.filter(fits), wanted) {
            (Some(candidate), _) => Ok(Some(candidate.to_owned())),
            (None, Some(wanted)) if !versions.is_empty() => {
                manager::choose(name, wanted, versions).map(Some)
            }
            _ => {
                require_index(host, policy)?;
                Err(Problem::new(format!("`{name}` is virtual, obsolete or excluded by a pin"))
                    .help(format!("name a package that provides it: `apt-cache showpkg {name}`")))
            }
        }
    }

    fn simulate(&self, host: &Host, request: &Request, planned: &[Effect]) -> Result<Vec<Effect>> {
        let earlier = planned.iter().map(|effect| match &effect.file {
            Some(file) => file.clone(),
            None => spec(&effect.name, (!effect.removes()).then_some(&effect.version)),
        });
        let command = apt_get(request).args(earlier).args(READ_ONLY).args(["--simulate"]);
        let output = host.query(&command)?.success().map_err(|problem| Problem {
            message: "`apt-get` refuses the transaction".to_owned(),
            ..problem
        })?;
        let mut effects = effects(&output.text);
        let native = dpkg::native_architecture(host)?;
        for effect in effects.iter_mut().filter(|effect| !effect.name.contains(':')) {
            effect.full_name = format!("{}:{native}", effect.name);
        }
        Ok(effects)
    }

    fn perform(&self, host: &Host, request: &Request, removes: bool) -> Result<()> {
        // Another program may change the packages while apt waits for the lock.
        dpkg::run(host, apt_get(request).args((!removes).then_some("--no-remove")))
    }

    fn mark(&self, host: &Host, name: &str, mark: Mark) -> Result<()> {
        let verb = match mark {
            Mark::Manual => "manual",
            Mark::Hold => "hold",
            Mark::Release => "unhold",
            Mark::Purge => {
                let apt_get = Command::system("apt-get").args(OPTIONS);
                return dpkg::run(host, apt_get.args([LITERAL, "purge", name]));
            }
        };
        dpkg::wait_for(host, dpkg::LOCK);
        host.run(&Command::system("apt-mark").args([LITERAL, verb, name]))?.success().map(drop)
    }

    fn update(&self, host: &Host, only: Option<&str>) -> Result<()> {
        // By default, a server that cannot be reached is only a warning (`--error-on`).
        let mut command = Command::system("apt-get");
        command = command.args(["--quiet=1", "-oAPT::Update::Error-Mode=any", "update"]);
        if let Some(name) = only {
            let list = format!("-oDir::Etc::sourcelist={}", Format::Apt.list(name).display());
            let others = ["-oDir::Etc::sourceparts=/dev/null", "--no-list-cleanup"];
            command = command.args([list]).args(others);
        }
        dpkg::wait_for(host, &format!("{LISTS}/lock"));
        host.run(&command)?.success().map(drop)
    }

    fn has_index(&self, host: &Host) -> bool {
        manager::has_entry(host, LISTS, "_Packages")
    }
}

/// Has apt parse its sources, and nothing else. `parts` stands in for `sources.list.d`.
pub(super) fn read_sources(host: &Host, parts: Option<&Path>) -> Result<()> {
    let command = Command::system("apt-get")
        .args(parts.map(|parts| format!("-oDir::Etc::sourceparts={}", parts.display())))
        // No target passes this filter, so apt prints only errors.
        .args(["indextargets", "--no-release-info", "Identifier: none"]);
    let Err(problem) = host.query(&command)?.success() else { return Ok(()) };
    Err(Problem { message: "apt rejects the list of sources".to_owned(), ..problem }
        .help("correct the entry that apt names; if it is listed twice, remove the other one with a `file` or a `line`"))
}

/// Unpacks half-installed packages again, and installs what other packages lack.
pub(super) fn repair(host: &Host, packages: &ByName<Installed>) -> Result<()> {
    let mut command = Command::system("apt-get").args(OPTIONS);
    command = command.args([LITERAL, "--no-remove", "--fix-broken", "--reinstall", "install"]);
    let policy = Apt.policy(host, &packages.keys().cloned().collect(), None)?;
    for (name, package) in packages {
        // The index may have moved on to another version.
        let same = Apt.resolve(host, &policy, name, package.versions.last().map(String::as_str));
        let version = same.or_else(|_| Apt.resolve(host, &policy, name, None))?;
        command = command.args(version.map(|version| spec(name, Some(&version))));
    }
    dpkg::run(host, command)
}

fn apt_get(request: &Request) -> Command {
    let companions = request.companions.iter().map(|(name, goal)| spec(name, goal.version()));
    let mut command = Command::system("apt-get").args(OPTIONS);
    // apt takes a half-removed package for an installed one.
    if request.installed.is_broken && !request.installed.is_recoverable {
        command = command.args(["--reinstall"]);
    }
    if request.ignores_holds {
        command = command.args(["--ignore-hold", "--allow-change-held-packages"]);
    }
    let Origin { release, recommends, .. } = &request.origin;
    let own = request.file().unwrap_or_else(|| spec(&request.name, request.goal.version()));
    command
        .args(release.as_deref().map(target_release))
        .args(recommends.map(|wanted| format!("-oAPT::Install-Recommends={wanted}")))
        .args([LITERAL, "install", &own])
        .args(companions)
}

fn target_release(name: &str) -> String {
    format!("--target-release={name}")
}

/// Without a version, asks for removal (`install` in `apt-get(8)`).
fn spec(name: &str, version: Option<&str>) -> String {
    version.map_or_else(|| format!("{name}-"), |version| format!("{name}={version}"))
}

/// Without an index, every installed package would pass for the latest.
fn require_index(host: &Host, policy: &str) -> Result<()> {
    // Without names, `apt-cache policy` lists all sources.
    let has_source = |text: &str| text.lines().any(|line| line.ends_with(" Packages"));
    if has_source(policy) || has_source(&Apt.policy(host, &Names::new(), None)?) {
        return Ok(());
    }
    Err(Problem::new("the host has no package index").help(UPDATE_HELP))
}

fn offers(policy: &str) -> ByName<Offer<'_>> {
    let (mut offers, mut name) = (ByName::<Offer<'_>>::new(), "");
    for line in policy.lines() {
        if !line.starts_with(' ') {
            name = line.trim_end_matches(':');
        }
        let offer = offers.entry(name.to_owned()).or_default();
        if let Some(version) = line.strip_prefix("  Candidate: ") {
            offer.candidate = Some(version).filter(|version| *version != "(none)");
        } else if let Some(row) = line.strip_prefix(" *** ").or(line.strip_prefix("     ")) {
            // The sources of a version are indented further.
            offer.versions.extend(row.split(' ').next().filter(|version| !version.is_empty()));
        }
    }
    offers
}

/// apt leaves out the native architecture.
fn find<'a>(offers: &'a ByName<Offer<'a>>, name: &str) -> Option<&'a Offer<'a>> {
    offers.get(name).or_else(|| offers.get(name.split_once(':')?.0))
}

/// See `--simulate` in `apt-get(8)`.
fn effects(text: &str) -> Vec<Effect> {
    let section = text.lines().skip_while(|line| !line.ends_with("DOWNGRADED:")).skip(1);
    let downgraded: Vec<_> =
        section.take_while(|line| line.starts_with(' ')).flat_map(str::split_whitespace).collect();
    let mut effects = Vec::<Effect>::new();
    for effect in text.lines().filter_map(|line| effect(line, &downgraded)) {
        match effects.iter_mut().find(|earlier| earlier.name == effect.name) {
            None => effects.push(effect),
            // apt may remove a package for a moment to get past a conflict.
            Some(earlier) if earlier.removes() => *earlier = effect,
            Some(_) => {}
        }
    }
    effects
}

/// Reads `Inst NAME [OLD] (NEW SOURCE [ARCH])`, the like with `Conf`, or `Remv NAME [OLD]`.
fn effect(line: &str, downgraded: &[&str]) -> Option<Effect> {
    let (operation, rest) = line.split_once(' ')?;
    let (name, rest) = rest.split_once(' ').unwrap_or((rest, ""));
    let verb = match operation {
        "Inst" if downgraded.contains(&name) => Verb::Downgrade,
        "Inst" if rest.starts_with('[') => Verb::Upgrade,
        "Inst" => Verb::Install,
        "Conf" => Verb::Repair,
        "Remv" | "Purg" => Verb::Remove,
        _ => return None,
    };
    let start = if verb == Verb::Remove { '[' } else { '(' };
    let version = rest.split_once(start).and_then(|(_, rest)| rest.split([' ', ']']).next());
    let (name, version) = (name.to_owned(), version.unwrap_or_default().to_owned());
    Some(Effect { verb, full_name: name.clone(), name, version, file: None })
}
