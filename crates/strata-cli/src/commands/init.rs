//! `strata init`: writes a site file and a first test for the tree in the working directory.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::Fleet;
use strata_sources::publish::PublishError;

use super::test;
use crate::files;
use crate::fleet::{FleetOptions, disk};
use crate::global::Global;
use crate::report::{Failure, Report, Status};
use crate::site::{FILE_NAME, Site};
use crate::tree::{needs_global_layer, trees_in};

/// Write a site file, so that other commands need no options
///
/// Looks for a Hiera tree and for facts in the working directory, and describes them in
/// `strata.toml`. Also writes a first test for `strata test`, unless there are tests. An existing
/// file is never overwritten.
#[derive(clap::Args)]
pub(crate) struct Args;

pub(crate) fn run(global: Global, report: &Report) -> Result<Status, Failure> {
    let write = |path: &Path, text: &str| -> Result<Status, Failure> {
        if let Err(error) = create(path, text) {
            report.show(&cannot_write(&error).into(), &SourceMap::default());
            return Ok(Status::Operational);
        }
        if !global.quiet {
            writeln!(io::stdout().lock(), "wrote {}", path.slashed())?;
        }
        Ok(Status::Success)
    };
    let status = write(Path::new(FILE_NAME), &Found::here()?.site_file())?;
    let tests = Path::new(test::DIRECTORY);
    if status != Status::Success || !test::files_in(tests).is_ok_and(|files| files.tests.is_empty())
    {
        return Ok(status);
    }
    write(&tests.join("site.yaml"), &strata_site::test::first(fleet(global).as_ref()))
}

fn create(path: &Path, text: &str) -> Result<(), PublishError> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)
            .map_err(|source| PublishError::Io { path: path.to_owned(), source })?;
    }
    files::write(path, None, text.as_bytes())
}

fn cannot_write(error: &PublishError) -> Diagnostic {
    let hint = match error {
        PublishError::Exists { .. } => "edit it, or remove it and run `strata init` again",
        _ => "check the permissions of the directory and the free space",
    };
    Diagnostic::error("site-write", error.message()).hint(hint)
}

/// Opens the new site. Its errors are left to the commands that use it, so `init` still succeeds.
fn fleet(global: Global) -> Option<Fleet> {
    let (sources, quiet) = (SourceMap::default(), Report::new(Global { quiet: true, ..global }));
    let options = FleetOptions::default().in_site(&Site::load(&sources).ok()?).ok()?;
    let mut hosts = options.hosts(&quiet, &sources).ok()?;
    if hosts.is_empty() {
        hosts.push(Facts::default());
    }
    options.open(&hosts.into(), &disk()).ok()
}

/// The parts of a site in the working directory.
#[derive(Default)]
struct Found {
    config: Option<String>,
    global_config: Option<String>,
    environmentpath: Option<&'static str>,
    environment: Option<String>,
    facts: Option<&'static str>,
}

impl Found {
    fn here() -> Result<Self, Diagnostics> {
        let facts = ["facts", "facts.json", "facts.yaml", "facts.yml"];
        let facts = facts.into_iter().find(|name| Path::new(name).exists());
        let found = Self { facts, ..Self::default() };
        let config = Path::new("hiera.yaml").is_file().then(|| "hiera.yaml".to_owned());
        for path in ["environments", "code/environments"] {
            let names = trees_in(path);
            if let Some(first) = names.first() {
                // Left unset, each host chooses its environment, with `production` as the default.
                let has_default = names.iter().any(|name| name == "production");
                return Ok(Self {
                    environmentpath: Some(path),
                    environment: (!has_default).then(|| first.clone()),
                    global_config: config,
                    ..found
                });
            }
        }
        let of_config = |config: String, found: Self| {
            if needs_global_layer(&config) {
                Self { global_config: Some(config), ..found }
            } else {
                Self { config: Some(config), ..found }
            }
        };
        if let Some(config) = config {
            return Ok(of_config(config, found));
        }
        let error = match trees_in(".").as_slice() {
            [only] => return Ok(of_config(format!("{only}/hiera.yaml"), found)),
            [] => Diagnostic::error("usage", "cannot find a Hiera tree here")
                .hint("run `strata init` in the directory that has `hiera.yaml` or `environments`"),
            several => Diagnostic::error("usage", "found more than one Hiera tree")
                .hint(format!("run `strata init` in one of `{}`", several.join("`, `"))),
        };
        Err(error.into())
    }

    fn site_file(&self) -> String {
        let config = setting("config", self.config.as_deref(), "hiera.yaml");
        let environmentpath = setting("environmentpath", self.environmentpath, "environments");
        let environment = setting("environment", self.environment.as_deref(), "production");
        let global = setting("global-config", self.global_config.as_deref(), "puppet/hiera.yaml");
        let facts = setting("facts", self.facts, "facts");
        format!(
            r#"# Strata reads this file when it runs in this directory or below it.
# Paths are relative to this file. Options on the command line win.

[site]
# The tree: one hiera.yaml, or a directory of environments.
{config}
{environmentpath}
{environment}

# The global layer, which wins over the environment.
{global}

# Where modules are. The default comes from environment.conf, or is "modules".
# modulepath = ["site", "modules"]

# A facts file, or a directory with one file per host. Choose a host with --node.
{facts}

# The rules to follow where implementations differ: "hiera" (default), "puppet" or "puppet7".
# dialect = "puppet"

# Rules that `strata lint` skips.
# [lint]
# ignore = ["redundant"]

# Keys that a rule leaves alone, for example because something outside the site reads them.
# [lint.allow]
# unused-key = ["icinga::*"]
"#
        )
    }
}

/// Returns the line that sets a value, or a commented example.
fn setting(name: &str, value: Option<&str>, example: &str) -> String {
    match value {
        Some(value) => format!("{name} = \"{}\"", value.replace('\\', r"\\").replace('"', "\\\"")),
        None => format!("# {name} = \"{example}\""),
    }
}
