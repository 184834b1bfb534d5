//! `strata deploy`, and its other side.

mod print;

use std::collections::HashMap;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use strata_apply::{Mode, Options};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_manifest::Catalog;
use strata_rollout::deploy::{self, Batch, DeployOptions, Deployment, Stage, Target};
use strata_value::Map;
use strata_workspace::Settings;
use strata_workspace::compile::{ProjectCompiler, ProjectHost};

use super::DeployArgs;
use crate::compiling::{Failures, show};
use crate::global::Global;
use crate::report::{Failure, Report, Status};
use crate::{directories, interrupt, remote};

/// Compiles each host as its facts arrive.
struct Compiler<'a> {
    project: &'a ProjectCompiler<'a>,
    hosts: HashMap<&'a str, &'a ProjectHost>,
    /// The directory for `--save-facts`.
    saved_in: Option<&'a Path>,
    sources: &'a SourceMap,
    failures: Mutex<Failures<'a>>,
}

impl DeployArgs {
    pub(crate) fn in_site(mut self, site: &Settings) -> Self {
        self.project.take_from(site);
        self
    }
}

pub(crate) fn run(
    args: &DeployArgs,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let options = args.options()?;
    if !args.host.is_selected() && !args.project.directory.exists() {
        let message = format!("cannot find the directory `{}`", args.project.directory.display());
        let error = Diagnostic::error("usage", message)
            .hint("check the path; to name a host, pass `--node NAME`");
        return Err(Failure::Usage(error.into()));
    }
    let sources = Arc::new(SourceMap::default());
    let project = match args.project.open(args.servers.options(), &sources) {
        Ok(project) => project,
        Err(failure) => return Ok(show(failure, report, &sources)),
    };
    let facts = args.host.path(site)?;
    if args.save_facts {
        make_directory(facts.as_deref())?;
    }
    let hosts = match args.host.finder().and_then(|it| it.to_deploy(facts.as_deref(), &sources)) {
        Ok(hosts) => hosts,
        Err(failure) => return Ok(show(failure, report, &sources)),
    };
    let compiler = Compiler {
        project: &project,
        hosts: hosts.iter().map(|host| (&*host.name, host)).collect(),
        saved_in: facts.as_deref().filter(|_| args.save_facts),
        sources: &sources,
        failures: Mutex::default(),
    };
    let compile = |name: &str, facts| compiler.compile(name, &facts);
    let deployment = Deployment::new(options, &compile)?;
    let mut targets: Vec<_> = hosts.iter().map(|host| Target::new(host.name.clone())).collect();
    let progress = |verb: &'static str, all: usize| {
        let deployment = &deployment;
        move || format!("{verb}: {}/{all} hosts", deployment.progress())
    };

    let mut of_compiling = Status::Success;
    if !args.yes {
        // Nothing has changed yet, so a signal may end the program.
        report.during(progress("planning", targets.len()), || deployment.plan(&mut targets));
        of_compiling = compiler.report(report);
        print::results(&targets, Mode::Plan, global)?;
    }
    let due = targets.iter().filter(|target| target.is_due()).count();
    if due > 0 && (args.yes || !args.plan && is_confirmed(due)?) {
        interrupt::catch()?;
        report.during(progress("applying", due), || deployment.apply(&mut targets));
        if args.yes {
            of_compiling = compiler.report(report);
        }
        print::results(&targets, Mode::Apply, global)?;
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
        options.ssh =
            shlex::split(&self.ssh).filter(|words| !words.is_empty()).ok_or_else(|| {
                Diagnostic::error("usage", "`--ssh` is not a command").hint("close its quotes")
            })?;
        for word in &mut options.ssh {
            // As in a shell.
            if let (Some(rest), Some(home)) = (word.strip_prefix("~/"), directories::home()) {
                *word = home.join(rest).to_string_lossy().into_owned();
            }
        }
        options.batch =
            self.batch.as_deref().map(str::parse::<Batch>).transpose().map_err(|expected| {
                Diagnostic::error("usage", "`--batch` is not valid").hint(expected)
            })?;
        options.max_failures = self.max_failures.or_else(|| options.batch.map(|_| 0));
        options.programs.clone_from(&self.program);
        options.jobs = self.jobs.into();
        options.diffs = self.diff.into();
        options.interrupt = Some(interrupt::flag());
        Ok(options)
    }
}

impl Compiler<'_> {
    fn compile(&self, name: &str, fresh: &Map) -> Option<Catalog> {
        let host = self.hosts[name];
        let catalog = host.refreshed(fresh, self.sources).and_then(|refreshed| {
            if let Some(directory) = self.saved_in {
                host.save(&refreshed, directory, self.sources)?;
            }
            self.project.compile_to_apply(name, &refreshed.facts(self.sources)?)
        });
        let note = |failure| {
            let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
            failures.add(&host.name, failure, self.sources);
        };
        catalog.map_err(note).ok()
    }

    /// Shows the warnings and the errors so far.
    fn report(&self, report: &Report) -> Status {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        report.show(&self.project.warnings(), self.sources);
        failures.show(report, self.sources);
        if let Some(rest) = failures.rest() {
            report.show(&Diagnostic::info("manifest-hosts-done", rest).into(), self.sources);
        }
        failures.status()
    }
}

fn make_directory(facts: Option<&Path>) -> Result<(), Diagnostics> {
    let error = Diagnostic::error("usage", "`--save-facts` needs a directory of facts")
        .hint("pass `--facts DIR`, or set `facts` in strata.toml");
    let Some(facts) = facts else { return Err(error.into()) };
    std::fs::create_dir_all(facts).map_err(|why| error.note(why.to_string()).into())
}

/// The end of the input is a no.
fn is_confirmed(hosts: usize) -> Result<bool, Failure> {
    // A closed pipe would count as success, so these writes ignore their errors.
    let _ = write!(io::stderr(), "Apply this to {}? [y/N] ", count(hosts, "host"));
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(Failure::Input)?;
    let is_yes = matches!(&*answer.trim().to_ascii_lowercase(), "y" | "yes");
    let rest = match (is_yes, answer.is_empty()) {
        (true, _) => "",
        (false, false) => "nothing was applied",
        (false, true) => "\nnothing was applied; without a terminal, pass `--yes`",
    };
    let _ = writeln!(io::stderr(), "{rest}");
    Ok(is_yes)
}
