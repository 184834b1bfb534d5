//! apk 2 and 3.

use std::path::Path;

use super::manager::{
    self, ByName, Effect, Goal, Installed, Manager, Mark, Names, Request, UPDATE_HELP, Verb,
};
use crate::host::{Host, Output};
use crate::problem::{Problem, Result};
use crate::schema::command::Command;

/// apk updates an index that is older than this many minutes (`apk(8)`, GLOBAL OPTIONS).
const KEEP_INDEX: &str = "--cache-max-age=35000000";

pub(super) struct Apk;

impl Manager for Apk {
    fn program(&self) -> &'static str {
        "apk"
    }

    fn configuration(&self) -> &'static [&'static str] {
        &["/etc/apk"]
    }

    /// Reads the database, because apk 2 lists no failed scripts. See its `apk_db_index_read`.
    fn installed(&self, host: &Host, _: &Names) -> Result<ByName<Installed>> {
        let database = host.files.read("/lib/apk/db/installed".as_ref())?;
        // A constraint is `[!]NAME[@TAG][OPERATOR VERSION]` (`apk-world(5)`).
        let world = host.files.read_or_empty("/etc/apk/world")?;
        let constraints = world.split_whitespace();
        let wanted: Vec<_> =
            constraints.filter_map(|word| word.split(['@', '<', '>', '=', '~']).next()).collect();
        let package = |record: &str| {
            let field = |key| record.lines().find_map(|line| line.strip_prefix(key));
            let is_broken = field("f:").is_some_and(|flags| flags.contains(['f', 's']));
            let versions = vec![field("V:")?.to_owned()];
            let name = field("P:")?;
            let is_automatic = !wanted.contains(&name);
            let installed = Installed { versions, is_broken, is_automatic, ..Installed::default() };
            Some((name.to_owned(), installed))
        };
        Ok(String::from_utf8_lossy(&database).split("\n\n").filter_map(package).collect())
    }

    /// Reads rows such as `demo-1.0-r0 < 2.0-r0` (`apk-version(8)`).
    fn latest(&self, host: &Host, names: &Names, _: Option<&str>) -> Result<ByName<String>> {
        let output = query(host, Command::system("apk").args(["version"]).args(names))?;
        let update = |line: &str| {
            let (old, new) = line.split_once('<')?;
            Some((old.rsplitn(3, '-').nth(2)?.into(), new.split_whitespace().next()?.into()))
        };
        Ok(output.text.lines().filter_map(update).collect())
    }

    fn policy(&self, host: &Host, names: &Names, _: Option<&str>) -> Result<String> {
        Ok(query(host, Command::system("apk").args(["policy"]).args(names))?.text)
    }

    fn describe_file(&self, _: &Host, _: &Path) -> Result<(String, String)> {
        Err(Problem::certain("`file` needs apt or dnf").help("put the package into a repository"))
    }

    /// `apk-policy(8)` lists versions in ascending order.
    fn resolve(
        &self,
        _: &Host,
        policy: &str,
        name: &str,
        wanted: Option<&str>,
    ) -> Result<Option<String>> {
        let heading = format!("{name} policy:");
        let rows = policy.lines().skip_while(|line| *line != heading).skip(1);
        let rows = rows.map_while(|line| line.strip_prefix("  "));
        let mut versions: Vec<_> = rows.filter_map(|row| row.strip_suffix(':')).collect();
        versions.reverse();
        if versions.is_empty() {
            return Err(manager::not_found(name));
        }
        wanted.map(|wanted| manager::choose(name, wanted, &versions)).transpose()
    }

    fn simulate(&self, host: &Host, request: &Request, planned: &[Effect]) -> Result<Vec<Effect>> {
        let command = apk(request).args(["--simulate"]);
        let command = match request.goal {
            Goal::Remove if request.companions.is_empty() => {
                command.args(manager::removals(planned)?)
            }
            _ if is_repair(request) => command,
            _ => {
                command.args(planned.iter().map(|Effect { verb, name, version, .. }| match verb {
                    Verb::Remove => format!("!{name}"),
                    _ => format!("{name}={version}"),
                }))
            }
        };
        let output = host.query(&command)?;
        // The status also counts the packages that were broken before.
        let effects: Vec<_> = output.text.lines().filter_map(effect).collect();
        if !effects.iter().any(|effect| effect.concerns(&request.name)) {
            let message = format!("`apk` would leave `{}` as it is", request.name);
            return Err(Problem { message, ..output.failure() }
                .help("look for a conflicting package or version in `/etc/apk/world`"));
        }
        Ok(effects)
    }

    fn perform(&self, host: &Host, request: &Request, _: bool) -> Result<()> {
        change(host, apk(request))?;
        if request.companions.is_empty() {
            return Ok(());
        }
        // Otherwise `!NAME` stays in the world, and forbids the package permanently.
        let mut absent = Vec::new();
        for (name, goal) in request.companions.iter().chain([(&request.name, &request.goal)]) {
            if *goal == Goal::Remove {
                absent.push(name);
            }
        }
        if absent.is_empty() { Ok(()) } else { change(host, base().args(["del"]).args(absent)) }
    }

    fn mark(&self, host: &Host, name: &str, _: Mark) -> Result<()> {
        change(host, base().args(["add", name]))
    }

    fn update(&self, host: &Host, _: Option<&str>) -> Result<()> {
        change(host, Command::system("apk").args(["--no-progress", "update"]))
    }

    fn has_index(&self, host: &Host) -> bool {
        manager::has_entry(host, "/var/cache/apk", "APKINDEX")
    }
}

fn base() -> Command {
    Command::system("apk").args([KEEP_INDEX, "--no-progress"])
}

fn change(host: &Host, command: Command) -> Result<()> {
    host.run(&command.args(["--wait=300"]))?.success().map(drop)
}

fn apk(request: &Request) -> Command {
    let Request { name, goal, companions, .. } = request;
    let command = match goal {
        // Only `add` can keep a dependency that would go with the package.
        Goal::Remove if companions.is_empty() => return base().args(["del", "--rdepends", name]),
        _ if is_repair(request) => return base().args(["fix", name]),
        Goal::Upgrade(_) => base().args(["add", "--upgrade"]),
        _ => base().args(["add"]),
    };
    let others = companions.iter().map(|(name, goal)| constraint(name, goal));
    let tagged = request.origin.release.as_ref().map(|tag| format!("{name}@{tag}"));
    command.args([constraint(tagged.as_ref().unwrap_or(name), goal)]).args(others)
}

/// apk keeps a version as a constraint (`apk-world(5)`), so only a declared one is named.
fn constraint(name: &str, goal: &Goal) -> String {
    match goal {
        Goal::Install(Some(version)) => format!("{name}={version}"),
        Goal::Remove => format!("!{name}"),
        Goal::Install(None) | Goal::Upgrade(_) | Goal::Keep(_) => name.to_owned(),
    }
}

fn is_repair(Request { goal, installed, .. }: &Request) -> bool {
    installed.is_broken
        && *goal != Goal::Remove
        && goal.version().is_none_or(|version| installed.versions == [version])
}

/// apk only warns about a missing index, and would fetch it during the transaction.
fn query(host: &Host, command: Command) -> Result<Output> {
    let output = host.query(&command.args([KEEP_INDEX]))?;
    let is_missing = |line: &String| line.starts_with("WARNING:") && line.contains("No such file");
    if output.lines().iter().any(is_missing) {
        let message = "a repository has no package index".to_owned();
        return Err(Problem { message, ..output.failure() }.help(UPDATE_HELP));
    }
    output.success()
}

/// Reads `(1/2) Upgrading NAME[@TAG] (OLD -> NEW)`, or the like with one version.
fn effect(line: &str) -> Option<Effect> {
    let mut words = line.strip_prefix('(')?.split_once(") ")?.1.split(' ');
    let verb = match words.next()? {
        "Installing" => Verb::Install,
        "Upgrading" => Verb::Upgrade,
        "Reinstalling" | "Replacing" => Verb::Repair,
        "Downgrading" => Verb::Downgrade,
        "Purging" => Verb::Remove,
        _ => return None,
    };
    let name = words.next()?.split('@').next()?.to_owned();
    let version = words.next_back()?.trim_matches(['(', ')']).to_owned();
    Some(Effect { verb, full_name: name.clone(), name, version, file: None })
}
