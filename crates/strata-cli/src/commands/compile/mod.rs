//! `strata compile`: writes a bundle for each host.

mod store;

use std::fs;
use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_kind_project::compile::{ProjectCompiler, ProjectHost};
use strata_manifest as manifest;
use strata_manifest::bundle::{self, Encoded};
use strata_repository::Settings;
use strata_value::Value;

use crate::compiling::{HostArgs, HostBatch, ProjectArgs, show};
use crate::report::{Failure, Report, Status, usage};
use crate::{interrupt, remote};
use store::BundleDirectory;

/// Compile a configuration and its layers into bundles
///
/// A bundle holds a host's outputs, assets and resources, in dependency order. It is written
/// atomically. It contains secrets in plain text, so its mode is 0600. If the host's name is known,
/// the bundle records it, and other hosts refuse to apply it.
///
/// With `--out-dir`, Strata compiles the hosts in parallel, each to `DIR/HOST.bundle`. A host that
/// fails does not stop the others. An existing bundle that is equal stays untouched.
#[derive(clap::Args, Debug)]
#[command(group(clap::ArgGroup::new("destination").required(true)))]
pub(crate) struct Args {
    #[command(flatten)]
    pub(crate) project: ProjectArgs,
    #[command(flatten)]
    host: HostArgs,
    /// Do not check the resources, because another program applies them
    #[arg(long)]
    skip_unknown: bool,
    /// Write one host's bundle to this new file; `-` is standard output, unless that is a terminal
    #[arg(
        long,
        value_name = "FILE",
        group = "destination",
        conflicts_with = "hosts",
        help_heading = "Result"
    )]
    out: Option<PathBuf>,
    /// Write a bundle per host to this directory; it is created if needed
    #[arg(long, value_name = "DIR", group = "destination", help_heading = "Result")]
    out_dir: Option<PathBuf>,
    /// Replace existing bundles that differ; never a link or any other file
    #[arg(long, help_heading = "Result")]
    replace: bool,
    #[command(flatten)]
    servers: remote::Args,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    let to_standard_output = args.out.as_deref() == Some(Path::new("-"));
    if to_standard_output && io::stdout().is_terminal() {
        let message = "cannot write a bundle to a terminal";
        return Err(usage(message, "use `--out FILE`, or pipe the output to a program").into());
    }
    if args.out_dir.as_deref() == Some(Path::new("-")) {
        let message = "cannot write a directory of bundles to standard output";
        let hint = "name a directory, or compile one host with `--facts FILE --out -`";
        return Err(usage(message, hint).into());
    }
    interrupt::catch()?;
    let done = match (&args.out, &args.host.from.hosts, &args.out_dir) {
        (Some(out), ..) => args.compile_one(out, &sources, report),
        (_, Some(directory), Some(out)) => args.compile_all(directory, out, &sources, report),
        _ => unreachable!("the arguments require one of the two"),
    };
    let status = done.unwrap_or_else(|failure| show(failure, report, &sources));
    report.list_read(&sources);
    Ok(status)
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        self.project.skips_resource_checks = self.skip_unknown;
        let site = &self.project.find_in(site, &self.host);
        self.project.identity().check()?;
        if self.out.is_some() && self.host.has_only_given_facts(site)? {
            return Ok(self);
        }
        self.host = self.host.in_site(site, self.out.as_ref().map(|_| "--out"), |_| true)?;
        if self.out_dir.is_some() {
            self.host.from.hosts = self.host.from.hosts.or(self.host.from.facts.take());
        }
        Ok(self)
    }

    /// Only a site's bundles name their project. Others depend on nothing but their state and their host.
    fn recorded_project(&self) -> Option<bundle::Project> {
        let identity = self.project.identity();
        identity.has_site_file.then(|| identity.project())
    }

    fn compile_one(
        &self,
        out: &Path,
        sources: &Arc<SourceMap>,
        report: &Report,
    ) -> Result<Status, manifest::Failure> {
        let project = self.project.open(&self.host, self.servers.options(), sources, report)?;
        let host = self.host.one(sources)?;
        let bundle =
            compile(&project, self.recorded_project().as_ref(), &host, &host.facts(sources)?)?;
        report.show(&project.warnings(), sources);
        store::write_one(out, &bundle, self.replace).map(|()| Status::Success)
    }

    fn compile_all(
        &self,
        directory: &Path,
        out: &Path,
        sources: &Arc<SourceMap>,
        report: &Report,
    ) -> Result<Status, manifest::Failure> {
        let project = self.project.open(&self.host, self.servers.options(), sources, report)?;
        let hosts = self.host.all(directory, sources)?;
        let is_new = !out.exists();
        let store = BundleDirectory::create(out, self.replace)?;
        let batch = HostBatch { project: &project, hosts: &hosts, sources };
        let recorded = self.recorded_project();
        let outcome = batch.run(report, |host, facts| {
            let bundle = compile(&project, recorded.as_ref(), host, facts)?;
            store.put(format!("{}.bundle", host.name).as_ref(), &bundle)
        });
        let status = outcome.report("compiled", store.notes(), report, sources);
        store.sync()?;
        if is_new {
            // This only succeeds if the directory is empty, so a failed run leaves nothing.
            let _ = fs::remove_dir(out);
        }
        Ok(status)
    }
}

fn compile(
    project: &ProjectCompiler<'_>,
    recorded: Option<&bundle::Project>,
    host: &ProjectHost,
    facts: &Value,
) -> Result<Encoded, manifest::Failure> {
    let catalog = project.compile(&host.name, facts)?;
    bundle::encode_in(&catalog, host.recorded_name(facts), recorded).map_err(|error| {
        manifest::Failure::of_configuration(Diagnostic::error("bundle-value", error.to_string()))
    })
}
