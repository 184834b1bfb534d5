//! `strata compile`: the desired state of a host, or of many, as bundles.

use std::fs;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_manifest::layers::{self, Cause};
use strata_manifest::{Catalog, bundle};
use strata_sources::publish::{self, PublishError, Publisher};

use crate::configuration::{Fleet, HostArgs, Project, ProjectArgs, show};
use crate::global::Global;
use crate::interrupt;
use crate::report::{Failure, Report};
use crate::status::Status;

/// Compile a configuration and its layered data to a bundle for a host, or for many
///
/// The bundle holds the outputs, the resources in the order of their dependencies, and the assets. It is
/// there completely or not at all, is never written over something, and only you may read it (mode 0600):
/// it holds secrets as plain text. `strata bundle show` prints what is in it.
///
/// With `--hosts`, everything is read once and the hosts are compiled at the same time, each to
/// `OUT/HOST.bundle`. A host that fails does not stop the others.
#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    #[command(flatten)]
    project: ProjectArgs,
    #[command(flatten)]
    host: HostArgs,
    /// The bundle of the host of `--facts`; nothing may exist there. `-` writes to standard output,
    /// which must not be a terminal
    #[arg(
        long,
        value_name = "FILE",
        required_unless_present = "hosts",
        conflicts_with = "hosts",
        help_heading = "Result"
    )]
    out: Option<PathBuf>,
    /// The directory of the bundles of `--hosts`; created if it does not exist
    #[arg(
        long,
        value_name = "OUT",
        requires = "hosts",
        required_unless_present = "facts",
        help_heading = "Result"
    )]
    out_dir: Option<PathBuf>,
}

const EXAMPLES: &str = "\
Examples:
  strata compile . --facts facts/web1.json --data-hierarchy layers/hierarchy.yaml --out web1.bundle
  strata compile . --hosts facts --data-hierarchy layers/hierarchy.yaml --out-dir bundles";

/// Compiles for the hosts that the arguments name.
pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    let to_standard_output = args.out.as_deref() == Some(Path::new("-"));
    if to_standard_output && io::stdout().is_terminal() {
        let error = Diagnostic::error("usage", "a bundle cannot be shown on a terminal")
            .hint("name a file, or send standard output to a program");
        return Err(Failure::Usage(error.into()));
    }
    if args.out_dir.as_deref() == Some(Path::new("-")) {
        let error =
            Diagnostic::error("usage", "standard output cannot hold a directory of bundles")
                .hint("name a directory, or compile one host with `--facts FILE --out -`");
        return Err(Failure::Usage(error.into()));
    }
    interrupt::catch()?;
    let done = match (&args.host.from.facts, &args.out, &args.host.from.hosts, &args.out_dir) {
        (Some(facts), Some(out), ..) => match args.compile_one(facts, &sources) {
            Ok(bundle) if to_standard_output => write_out(&bundle),
            Ok(bundle) => publish::create_new(out, &bundle).map_err(|error| unwritten(&error)),
            Err(failure) => Err(failure),
        }
        .map(|()| Status::Success),
        (.., Some(directory), Some(out)) => {
            args.compile_all(directory, out, &sources, global, report)
        }
        _ => unreachable!("the arguments require one of the two"),
    };
    let status = done.unwrap_or_else(|failure| show(failure, report, &sources));
    report.tell_files(global.verbose, &sources);
    Ok(status)
}

impl Args {
    /// The bundle of one host.
    fn compile_one(
        &self,
        facts: &Path,
        sources: &Arc<SourceMap>,
    ) -> Result<Vec<u8>, layers::Failure> {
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
    ) -> Result<Status, layers::Failure> {
        let project = Project::load(&self.project, sources, interrupt::flag())?;
        let hosts = self.host.all(directory, sources)?;
        let is_new = !out.exists();
        let publisher = directory_of_bundles(out)?;
        let fleet = Fleet { project: &project, hosts: &hosts, sources };
        let outcome = fleet.run(global, |host, facts| {
            let bytes = encoded(&project.compile(facts)?)?;
            let name = format!("{}.bundle", host.name);
            publisher.create_new(name.as_ref(), &bytes).map_err(|error| unwritten(&error))
        });
        let status = outcome.tell("compiled", report, sources);
        publisher.sync().map_err(|error| unwritten(&error))?;
        if is_new {
            // Nothing stays of a run without a bundle; only an empty directory can be removed.
            let _ = fs::remove_dir(out);
        }
        Ok(status)
    }
}

/// The directory of a fleet's bundles; the last component is made if it is not there.
fn directory_of_bundles(out: &Path) -> Result<Publisher, layers::Failure> {
    if let Err(error) = fs::create_dir(out)
        && error.kind() != io::ErrorKind::AlreadyExists
    {
        let message = format!("cannot make the directory `{}`: {error}", out.display());
        let hint = "check the path, and whether you may write there";
        return Err(operational(Diagnostic::error("io", message).hint(hint)));
    }
    Publisher::open(out).map_err(|error| unwritten(&error))
}

/// The bytes of a bundle.
fn encoded(catalog: &Catalog) -> Result<Vec<u8>, layers::Failure> {
    bundle::encode(catalog).map(|encoded| encoded.bytes).map_err(|error| layers::Failure {
        diagnostics: vec![Diagnostic::error("bundle-value", error.to_string())],
        cause: Cause::Configuration,
    })
}

/// Unlike other output, half of a bundle is of no use to whoever closes the pipe early.
fn write_out(bundle: &[u8]) -> Result<(), layers::Failure> {
    let mut output = io::stdout().lock();
    output.write_all(bundle).and_then(|()| output.flush()).map_err(|error| {
        let message = format!("cannot write the bundle to standard output: {error}");
        operational(Diagnostic::error("bundle-write", message))
    })
}

fn unwritten(error: &PublishError) -> layers::Failure {
    let (message, hint) = match error {
        PublishError::Exists { path } => (
            format!("`{}` already exists and is not overwritten", path.display()),
            "remove it, or name another file",
        ),
        PublishError::Io { path, source } => (
            format!("cannot write `{}`: {source}", path.display()),
            "check that its directory exists, may be written to, and has space",
        ),
        other => (other.to_string(), "name another file"),
    };
    operational(Diagnostic::error("bundle-write", message).hint(hint))
}

fn operational(finding: Diagnostic) -> layers::Failure {
    layers::Failure { diagnostics: vec![finding], cause: Cause::Operation }
}
