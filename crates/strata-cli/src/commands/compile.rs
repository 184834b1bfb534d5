//! `strata compile`: writes a bundle for each host.

use std::fs;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_manifest::{self as manifest, Catalog, Cause, bundle};
use strata_sources::publish::{self, PublishError, Publisher};

use crate::configuration::{Fleet, HostArgs, Project, ProjectArgs, show};
use crate::global::Global;
use crate::interrupt;
use crate::report::{Failure, Report, Status};
use crate::site::Site;

/// Compile a configuration and its layers into bundles
///
/// A bundle holds a host's outputs, assets and resources, in dependency order. It is written
/// atomically and never replaces a file. It contains secrets in plain text, so its mode is 0600.
/// Use `strata bundle show` to inspect it.
///
/// With `--hosts`, Strata compiles the hosts in parallel, each to `OUT/HOST.bundle`. A host that
/// fails does not stop the others.
#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES, group(clap::ArgGroup::new("destination").required(true)))]
pub(crate) struct Args {
    #[command(flatten)]
    project: ProjectArgs,
    #[command(flatten)]
    host: HostArgs,
    /// Write one host's bundle to this new file; `-` is standard output, unless that is a terminal
    #[arg(
        long,
        value_name = "FILE",
        group = "destination",
        conflicts_with = "hosts",
        help_heading = "Result"
    )]
    out: Option<PathBuf>,
    /// Write a bundle per host to this directory, creating it if needed
    #[arg(
        long,
        value_name = "OUT",
        conflicts_with_all = ["facts", "node"],
        group = "destination",
        help_heading = "Result"
    )]
    out_dir: Option<PathBuf>,
}

const EXAMPLES: &str = "\
Examples:
  strata compile . --facts facts/web1.json --data-hierarchy layers/hierarchy.yaml --out web1.bundle
  strata compile . --hosts facts --data-hierarchy layers/hierarchy.yaml --out-dir bundles";

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    let to_standard_output = args.out.as_deref() == Some(Path::new("-"));
    if to_standard_output && io::stdout().is_terminal() {
        let error = Diagnostic::error("usage", "cannot write a bundle to a terminal")
            .hint("use `--out FILE`, or pipe the output to a program");
        return Err(Failure::Usage(error.into()));
    }
    if args.out_dir.as_deref() == Some(Path::new("-")) {
        let error =
            Diagnostic::error("usage", "cannot write a directory of bundles to standard output")
                .hint("name a directory, or compile one host with `--facts FILE --out -`");
        return Err(Failure::Usage(error.into()));
    }
    interrupt::catch()?;
    let done = match (&args.host.from.facts, &args.out, &args.host.from.hosts, &args.out_dir) {
        (Some(facts), Some(out), ..) => match args.compile_one(facts, &sources) {
            Ok(bundle) if to_standard_output => write_out(&bundle),
            Ok(bundle) => publish::create_new(out, &bundle).map_err(|error| write_error(&error)),
            Err(failure) => Err(failure),
        }
        .map(|()| Status::Success),
        (.., Some(directory), Some(out)) => {
            args.compile_all(directory, out, &sources, global, report)
        }
        _ => unreachable!("the arguments require one of the two"),
    };
    let status = done.unwrap_or_else(|failure| show(failure, report, &sources));
    report.list_files(global.verbose, &sources);
    Ok(status)
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Site) -> Result<Self, Diagnostics> {
        self.host = self.host.in_site(site, |_| self.out_dir.is_some())?;
        Ok(self)
    }

    fn compile_one(
        &self,
        facts: &Path,
        sources: &Arc<SourceMap>,
    ) -> Result<Vec<u8>, manifest::Failure> {
        let project = Project::load(&self.project, sources, interrupt::flag())?;
        encoded(&project.compile(&self.host.one(facts, sources)?.facts(sources)?)?)
    }

    fn compile_all(
        &self,
        directory: &Path,
        out: &Path,
        sources: &Arc<SourceMap>,
        global: Global,
        report: &Report,
    ) -> Result<Status, manifest::Failure> {
        let project = Project::load(&self.project, sources, interrupt::flag())?;
        let hosts = self.host.all(directory, sources)?;
        let is_new = !out.exists();
        let publisher = directory_of_bundles(out)?;
        let fleet = Fleet { project: &project, hosts: &hosts, sources };
        let outcome = fleet.run(global, |host, facts| {
            let bytes = encoded(&project.compile(facts)?)?;
            let name = format!("{}.bundle", host.name);
            publisher.create_new(name.as_ref(), &bytes).map_err(|error| write_error(&error))
        });
        let status = outcome.report("compiled", report, sources);
        publisher.sync().map_err(|error| write_error(&error))?;
        if is_new {
            // This only succeeds if the directory is empty, so a failed run leaves nothing.
            let _ = fs::remove_dir(out);
        }
        Ok(status)
    }
}

/// Opens the output directory, creating its last component if needed.
fn directory_of_bundles(out: &Path) -> Result<Publisher, manifest::Failure> {
    if let Err(error) = fs::create_dir(out)
        && error.kind() != io::ErrorKind::AlreadyExists
    {
        let message = format!("cannot create the directory `{}`: {error}", out.display());
        let hint = "check that its parent exists and is writable";
        return Err(operational(Diagnostic::error("io", message).hint(hint)));
    }
    Publisher::open(out).map_err(|error| write_error(&error))
}

fn encoded(catalog: &Catalog) -> Result<Vec<u8>, manifest::Failure> {
    bundle::encode(catalog).map(|encoded| encoded.bytes).map_err(|error| manifest::Failure {
        diagnostics: vec![Diagnostic::error("bundle-value", error.to_string())],
        cause: Cause::Configuration,
    })
}

/// Unlike for other output, a closed pipe is an error: half a bundle is useless.
fn write_out(bundle: &[u8]) -> Result<(), manifest::Failure> {
    let mut output = io::stdout().lock();
    output.write_all(bundle).and_then(|()| output.flush()).map_err(|error| {
        let message = format!("cannot write the bundle to standard output: {error}");
        operational(Diagnostic::error("bundle-write", message))
    })
}

fn write_error(error: &PublishError) -> manifest::Failure {
    let (message, hint) = match error {
        PublishError::Exists { path } => {
            (format!("`{}` already exists", path.display()), "remove it, or choose another name")
        }
        PublishError::Io { path, source } => (
            format!("cannot write `{}`: {source}", path.display()),
            "check that its directory exists, is writable and has free space",
        ),
        other => (other.message(), "choose another name"),
    };
    operational(Diagnostic::error("bundle-write", message).hint(hint))
}

fn operational(error: Diagnostic) -> manifest::Failure {
    manifest::Failure { diagnostics: vec![error], cause: Cause::Operation }
}
