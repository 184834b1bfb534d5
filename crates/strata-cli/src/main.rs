//! The `strata` program: parses the arguments, runs a command and sets the exit status.

#![cfg_attr(
    windows,
    allow(dead_code, reason = "the options of the commands that need Unix go unused")
)]

mod arguments;
mod browser;
mod changes;
mod commands;
mod compiling;
mod diff;
mod directories;
mod evaluation;
mod files;
mod fleet;
mod global;
mod help;
mod hosts;
mod input;
mod interrupt;
mod layers;
mod output;
mod progress;
mod remote;
mod report;
mod single_dash;
mod site_file;
mod terminal;
mod tree;
mod typography;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Parser, Subcommand, ValueHint};
use strata_diagnostics::SourceMap;

use global::Global;
use report::{Failure, Report, Status};

/// The release and, if known, its commit.
const VERSION: &str = env!("STRATA_VERSION");

/// The allocator of musl has one lock for all threads, and that of glibc keeps twice the memory
/// under load.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Resolve layered configuration data, and show where every value comes from
#[derive(Parser)]
#[command(name = "strata", bin_name = "strata", version = VERSION)]
#[command(arg_required_else_help = true, max_term_width = 100)]
struct Cli {
    #[command(flatten)]
    options: SharedOptions,
    #[command(subcommand)]
    command: Command,
}

#[derive(Args)]
struct SharedOptions {
    /// Run as if started in this directory
    #[arg(short = 'C', long = "directory", global = true, value_name = "DIR")]
    #[arg(value_hint = ValueHint::DirPath, overrides_with = "working_directory", help_heading = global::HEADING)]
    working_directory: Option<PathBuf>,
    #[command(flatten)]
    global: Global,
}

// Describing every command would take most of the time of a start.
#[derive(Subcommand)]
#[command(defer = true)]
enum Command {
    Lookup(Box<commands::lookup::Args>),
    Search(Box<commands::search::Args>),
    Hosts(Box<commands::hosts::Args>),
    Catalog(Box<commands::catalog::Args>),
    Lint(Box<commands::lint::Args>),
    Diff(Box<commands::diff::Args>),
    Test(Box<commands::test::Args>),
    Serve(Box<commands::serve::Args>),
    Lsp(commands::lsp::Args),
    Init(commands::init::Args),
    Fetch(Box<commands::fetch::Args>),
    Merge(commands::merge::Args),
    Fmt(commands::fmt::Args),
    Convert(commands::convert::Args),
    Edit(commands::edit::Args),
    Query(commands::query::Args),
    Eval(commands::eval::Args),
    Console(commands::console::Args),
    Explain(commands::explain::Args),
    Resolve(Box<commands::resolve::Args>),
    Facts(commands::facts::Args),
    Render(Box<commands::render::Args>),
    Validate(commands::validate::Args),
    Compile(commands::compile::Args),
    Bundle(commands::bundle::Args),
    Plan(Box<commands::apply::PlanArgs>),
    Apply(Box<commands::apply::ApplyArgs>),
    Deploy(Box<commands::rollout::DeployArgs>),
    #[command(hide = true)]
    DeployHost(commands::rollout::DeployHostArgs),
    Publish(Box<commands::rollout::PublishArgs>),
    Agent(Box<commands::rollout::AgentArgs>),
    Status(Box<commands::rollout::StatusArgs>),
    Completions(commands::completions::Args),
    Man(commands::man::Args),
    /// Print the version
    #[command(hide = true)]
    Version,
}

fn main() -> ExitCode {
    std::panic::set_hook(Box::new(report::panic));
    // A console of Windows shows escape codes as text until this switches them on.
    #[cfg(windows)]
    drop((
        anstream::AutoStream::always_ansi(std::io::stdout()),
        anstream::AutoStream::always_ansi(std::io::stderr()),
    ));
    let Some(cli) = arguments::parse() else { return ExitCode::SUCCESS };
    let report = Report::new(cli.options.global);
    let status = report.conclude(run(cli, &report));
    if report.global.verbose {
        report.count_work();
    }
    status.into()
}

fn run(cli: Cli, report: &Report) -> Result<Status, Failure> {
    let Cli { options: SharedOptions { working_directory, global }, command } = cli;
    // The server of `lookup --open` has the same arguments, and starts in that directory already.
    if let Some(directory) = working_directory
        && !commands::serve::background::is_server()
    {
        directories::enter(&directory)?;
    }
    let sources = SourceMap::default();
    let site =
        site_file::load(&command, &sources).map_err(|errors| report.errors(&errors, &sources))?;
    report.list_read(&sources);
    match command {
        Command::Init(args) => commands::init::run(&args, report),
        Command::Fetch(args) => commands::fetch::run(&args, &site, report),
        Command::Merge(args) => commands::merge::run(&args, report),
        Command::Fmt(args) => commands::fmt::run(&args, report),
        Command::Convert(args) => commands::convert::run(&args, report),
        Command::Edit(args) => commands::edit::run(&args, report),
        Command::Query(args) => commands::query::run(&args, report),
        Command::Eval(args) => commands::eval::run(&args, report),
        Command::Console(args) => commands::console::run(&args, report),
        Command::Explain(args) => commands::explain::run(&args, global),
        Command::Lookup(args) if args.open => commands::lookup::open::run(&args, &site, report),
        Command::Lookup(args) => commands::lookup::run(&args, &site, report),
        Command::Search(args) => commands::search::run(&args, &site, report),
        Command::Hosts(args) => commands::hosts::run(&args, &site, report),
        Command::Catalog(args) => commands::catalog::run(&args, &site, report),
        Command::Lint(args) => commands::lint::run(&args, &site, report),
        Command::Diff(args) => commands::diff::run(&args, &site, report),
        Command::Test(args) => commands::test::run(&args, &site, report),
        Command::Serve(args) => commands::serve::run(&args, &site, report),
        Command::Lsp(_) => Ok(commands::lsp::run(report)),
        Command::Resolve(args) => commands::resolve::run(&args.in_site(&site)?, report),
        Command::Facts(args) => commands::facts::run(&args.in_site(&site)?, report),
        Command::Render(args) => commands::render::run(&args.in_site(&site)?, report),
        Command::Validate(args) => commands::validate::run(&args.in_site(&site)?, report),
        Command::Compile(args) => commands::compile::run(&args.in_site(&site)?, report),
        Command::Bundle(args) => commands::bundle::run(&args, report),
        Command::Completions(args) => commands::completions::run(&args),
        Command::Man(args) => commands::man::run(&args, report),
        Command::Version => {
            terminal::show_text(&format!("strata {VERSION}\n"), global).map(|()| Status::Success)
        }
        #[cfg(windows)]
        Command::Plan(_) => Err(commands::apply::needs_unix("plan")),
        #[cfg(windows)]
        Command::Apply(_) => Err(commands::apply::needs_unix("apply")),
        #[cfg(windows)]
        Command::Deploy(_) | Command::DeployHost(_) => Err(commands::apply::needs_unix("deploy")),
        #[cfg(windows)]
        Command::Publish(_) => Err(commands::apply::needs_unix("publish")),
        #[cfg(windows)]
        Command::Agent(_) => Err(commands::apply::needs_unix("agent")),
        #[cfg(windows)]
        Command::Status(_) => Err(commands::apply::needs_unix("status")),
        #[cfg(unix)]
        Command::Deploy(args) => commands::rollout::deploy::run(*args, &site, report),
        #[cfg(unix)]
        Command::DeployHost(_) => commands::rollout::deploy::serve(),
        #[cfg(unix)]
        Command::Publish(args) => {
            commands::rollout::publish::run(&args.in_site(&site)?, &site, report)
        }
        #[cfg(unix)]
        Command::Agent(args) => Ok(commands::rollout::agent::run(&args, report)),
        #[cfg(unix)]
        Command::Status(args) => commands::rollout::status::run(&args, &site, report),
        #[cfg(unix)]
        Command::Plan(args) => commands::apply::plan(*args, &site, report),
        #[cfg(unix)]
        Command::Apply(args) => commands::apply::apply(*args, &site, report),
    }
}
