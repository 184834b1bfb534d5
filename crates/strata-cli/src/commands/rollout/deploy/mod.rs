//! `strata deploy`, and its other side.

mod compiler;
mod password;
mod print;

use std::io::{self, Write as _};
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, mpsc};
use std::thread;
use std::time::Duration;

use strata_apply::{Mode, Options, is_same_host};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_kind_project::compile::ProjectHost;
use strata_repository::Settings;
use strata_rollout::deploy::{self, Batch, DeployOptions, Deployment, Stage, Target};
use strata_sources::workers;

use super::DeployArgs;
use crate::commands::apply::lines;
use crate::compiling::show;
use crate::progress::Progress;
use crate::report::{Failure, Report, Status, usage};
use crate::{directories, interrupt, remote};
use compiler::Compiler;
use print::Printer;

pub(crate) fn run(
    mut args: DeployArgs,
    site: &Settings,
    report: &Report,
) -> Result<Status, Failure> {
    let site = &args.project.find_in(site, &args.host);
    args.host.note_facts_of(site);
    args.project.require_all_layers(site, &args.host);
    let root_module = args.project.root_module();
    let mut options = args.options()?;
    options.is_strict = report.global.strict;
    let mut identity = args.project.identity().clone();
    identity.prunes |= args.leftovers.prune;
    identity.check()?;
    let printer = Printer { global: report.global, prunes: identity.prunes };
    options.project = Some(identity.project());
    if !args.host.is_selected() && !root_module.exists() {
        let message = format!("cannot find the directory `{}`", root_module.display());
        return Err(usage(message, "check the path; to name a host, pass `--node NAME`").into());
    }
    let sources = Arc::new(SourceMap::default());
    let failed = |failure| show(failure, report, &sources);
    let opened = args.project.open(&args.host, args.servers.options(), &sources, report);
    let project = opened.map_err(failed)?;
    let facts = args.host.path(site)?;
    if args.save_facts {
        make_directory(facts.as_deref())?;
    }
    let found = args.host.finder().and_then(|finder| {
        options.identities = finder.identities(facts.as_deref(), &sources)?;
        let hosts = finder.to_deploy(facts.as_deref(), &sources)?;
        options.groups = finder.groups(site, &hosts, facts.as_deref(), &sources)?;
        Ok(hosts)
    });
    let hosts = found.map_err(failed)?;
    if options.batch.is_some() || !options.groups.is_empty() || options.counts_unreachable {
        options.max_failures.get_or_insert(0);
    }
    for name in &args.accept_machine {
        options.accepted.push(accepted_host(name, &hosts)?);
    }
    let home = facts.as_deref().unwrap_or(root_module);
    options.site = home.canonicalize().as_deref().unwrap_or(home).display().to_string();
    let compiler = Compiler {
        project: &project,
        hosts: hosts.iter().map(|host| (&*host.name, host)).collect(),
        saved_in: facts.as_deref().filter(|_| args.save_facts),
        unsaved: Mutex::default(),
        sources: &sources,
        failures: Mutex::default(),
    };
    options.shows_progress = Progress::new(report.global).is_shown();
    options.sudo_password = args.sudo.password()?;
    let compile = |name: &str, facts| compiler.compile(name, facts);
    let mut deployment = Deployment::new(options, &compile)?;
    if print::wants_log(report.global) {
        deployment = deployment.watched_by(&print::log);
    }
    let mut targets: Vec<_> = hosts.iter().map(|host| Target::new(host.name.clone())).collect();

    // Nothing has changed yet, so a signal may end the program.
    let all = targets.len();
    if args.yes {
        report.during(progress("checking", all, &deployment), || deployment.survey(&mut targets));
    } else {
        report.during(progress("planning", all, &deployment), || deployment.plan(&mut targets));
    }
    workers::for_each(&mut targets, args.jobs.into(), |target| compiler.settle_facts(target));
    let of_compiling = compiler.report(report);
    if let Some(pattern) = deployment.unused_pattern(&targets) {
        let message = format!("no resource of any host matches `{pattern}`");
        return Err(usage(message, "`strata catalog --node NAME` lists the ids").into());
    }
    count_warnings(&targets, report);
    if !args.yes || report.may_go_on().is_err() {
        printer.results(targets.iter(), Mode::Plan)?;
    }
    report.may_go_on()?;
    if !args.plan {
        roll_out(&deployment, &mut targets, !args.yes, printer, report)?;
        count_warnings(&targets, report);
    }
    Ok(match of_compiling {
        Status::Success
            if targets.iter().any(|it| it.has_failed() || it.stage == Stage::Spared) =>
        {
            Status::Operational
        }
        Status::Success if targets.iter().any(Target::is_due) => Status::Found,
        status => status,
    })
}

/// With `asks`, it asks first, and again whenever a host has changed since its plan.
fn roll_out(
    deployment: &Deployment<'_>,
    targets: &mut [Target],
    asks: bool,
    printer: Printer,
    report: &Report,
) -> Result<(), Failure> {
    let mut has_results = false;
    while due(targets) > 0 {
        if deployment.is_stopped(targets) {
            say(
                "stopped by the failing hosts: fix them, leave them out, or raise `--max-failures`\n",
            );
            break;
        }
        if asks && !is_confirmed(due(targets), has_results)? {
            break;
        }
        interrupt::catch()?;
        let waiting =
            targets.iter().filter(|it| it.stage == Stage::Planned && it.failure.is_none());
        let progress = progress("applying", waiting.count(), deployment);
        report.during(progress, || deployment.apply(targets));
        let has_news =
            |it: &Target| it.stage == Stage::Applied && (it.has_changes() || it.has_failed());
        has_results |= due(targets) == 0 || targets.iter().any(has_news);
        if asks && due(targets) > 0 {
            let open = targets.iter().filter(|target| target.is_due() || target.has_failed());
            printer.results(open, Mode::Plan)?;
        }
    }
    if has_results || !asks {
        printer.results(targets.iter(), Mode::Apply)?;
    }
    Ok(())
}

/// The warnings about a host are a part of its result.
fn count_warnings(targets: &[Target], report: &Report) {
    if targets.iter().any(|target| !target.notes.is_empty()) {
        report.count_warning();
    }
}

fn due(targets: &[Target]) -> usize {
    targets.iter().filter(|target| target.is_due()).count()
}

fn progress(verb: &str, all: usize, deployment: &Deployment<'_>) -> impl Fn() -> String + Send {
    move || {
        let mut text = format!("{verb}: {}/{all} hosts", deployment.progress());
        for (host, activity) in deployment.activities() {
            text += "\n";
            text += &lines::shown("", &format!("  {host}  {activity}"), false);
        }
        text
    }
}

pub(crate) fn serve() -> Result<Status, Failure> {
    let mut options = Options::new(Mode::Plan);
    options.fetch = remote::Args::default().options();
    options.interrupt = Some(interrupt::flag());
    interrupt::catch()?;
    deploy::serve(io::stdin().lock(), io::stdout(), options).map_err(Failure::Input)?;
    Ok(Status::Success)
}

impl DeployArgs {
    fn options(&self) -> Result<DeployOptions, Diagnostics> {
        let mut options = DeployOptions::new(format!("strata {}", crate::VERSION));
        let ssh = shlex::split(&self.ssh).filter(|words| !words.is_empty());
        options.ssh = ssh.ok_or_else(|| usage("`--ssh` is not a command", "close its quotes"))?;
        for word in &mut options.ssh {
            // As in a shell.
            if let (Some(rest), Some(home)) = (word.strip_prefix("~/"), directories::home()) {
                *word = home.join(rest).to_string_lossy().into_owned();
            }
        }
        let batch = self.batch.as_deref().map(str::parse::<Batch>).transpose();
        options.batch = batch.map_err(|expected| usage("`--batch` is not valid", expected))?;
        options.max_failures = self.max_failures;
        options.counts_unreachable = self.stop_if_unreachable;
        options.programs.clone_from(&self.program);
        options.only.clone_from(&self.only);
        options.decisions = self.leftovers.decisions();
        options.only_plans = self.plan;
        options.jobs = self.jobs.into();
        options.diffs = self.diff.into();
        options.interrupt = Some(interrupt::flag());
        options.state = directories::state().map(|state| state.join("lockouts"));
        Ok(options)
    }
}

/// Returns the full name of the selected host that `--accept-machine` means.
fn accepted_host(name: &str, hosts: &[ProjectHost]) -> Result<String, Diagnostics> {
    let alike: Vec<_> = hosts.iter().filter(|host| is_same_host(&host.name, name)).collect();
    if let [only] = alike[..] {
        return Ok(only.name.clone());
    }
    if alike.iter().any(|host| host.name == name) {
        return Ok(name.to_owned());
    }
    let message = format!("`{name}` is not one of the selected hosts");
    Err(usage(message, "give `--accept-machine` the full name of one host"))
}

fn make_directory(facts: Option<&Path>) -> Result<(), Diagnostics> {
    let error = Diagnostic::error("usage", "`--save-facts` needs a directory of facts")
        .hint("pass `--facts DIR`, or set `facts` in strata.toml");
    let Some(facts) = facts else { return Err(error.into()) };
    std::fs::create_dir_all(facts).map_err(|why| error.note(why.to_string()).into())
}

/// The end of the input is a no.
fn is_confirmed(hosts: usize, has_applied: bool) -> Result<bool, Failure> {
    say(&format!("Apply this to {}? [y/N] ", count(hosts, "host")));
    let answer = read_answer().map_err(Failure::Input)?;
    let is_yes = matches!(&*answer.trim().to_ascii_lowercase(), "y" | "yes");
    let nothing = if has_applied { "nothing more" } else { "nothing" };
    match (is_yes, answer.is_empty()) {
        (true, _) => say("\n"),
        (false, false) => say(&format!("{nothing} was applied\n")),
        (false, true) => {
            say(&format!("\n{nothing} was applied; without a terminal, pass `--yes`\n"));
        }
    }
    Ok(is_yes)
}

/// After the first question, a signal only sets a flag and does not end a read. It then counts as a no.
fn read_answer() -> io::Result<String> {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut answer = String::new();
        sender.send(io::stdin().read_line(&mut answer).map(|_| answer))
    });
    while !interrupt::flag().load(Ordering::Relaxed) {
        if let Ok(answer) = receiver.recv_timeout(Duration::from_millis(100)) {
            return answer;
        }
    }
    Ok("no".to_owned())
}

fn say(text: &str) {
    // A closed pipe would count as success, so this ignores its error.
    let _ = io::stderr().write_all(text.as_bytes());
}
