//! `strata init`: writes a site file and a first test for the site in the working directory.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_kind_project::first_project;
use strata_kind_puppet::repository::Survey;
use strata_kind_settings::{EnvironmentTables, files_of_environment, table_of_patterns};
use strata_repository::Settings;
use strata_site::host_name;
use strata_sources::publish::{self, PublishError};
use strata_workspace::draft::{SiteFile, first_files};
use strata_workspace::{Sites, Workspace, load_settings};

use crate::output::brief::{aligned, count, first_of};
use crate::report::{Failure, Report, Status, one_line};
use crate::tree::TreeOptions;

/// Write a site file, so that other commands need no options
///
/// Looks for a Hiera tree, a layered project, a CCM document, Terraform stacks or plain settings in the working
/// directory and below, and describes them in `strata.toml`. An empty directory gets a few settings to start from.
/// Also writes a first test for `strata test`, unless there are tests or you give patterns.
/// It then says what is missing. An existing
/// file is never overwritten.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Files of plain settings, lowest first, such as `values.yaml 'clusters/{cluster}/{hub}.yaml'`
    ///
    /// Each variable in braces matches a part of a name. The files that fit give the environments.
    #[arg(value_name = "PATTERN")]
    patterns: Vec<String>,
    /// Start a layered project, with two hosts, layers, a template and a test
    #[arg(long, conflicts_with = "patterns")]
    project: bool,
    /// Put `values-common.yaml` below all environments, and `values-west.yaml` below `values-west-canary.yaml`
    #[arg(long, conflicts_with_all = ["patterns", "project"])]
    stacked: bool,
}

/// The most environments to show. `strata hosts` lists all.
const MAX_SHOWN: usize = 20;

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let write = |path: &Path, text: &str| -> Result<(), Failure> {
        report.may_go_on()?;
        if let Err(error) = create(path, text) {
            report.show_plain(cannot_write(&error));
            return Err(Failure::Shown(Status::Operational));
        }
        if !report.global.quiet {
            writeln!(io::stdout().lock(), "wrote {}", path.slashed())?;
        }
        Ok(())
    };
    let here = Path::new("");
    let options = TreeOptions::default().plain();
    let (found, draft) = if args.patterns.is_empty() {
        for (path, text) in if args.project { first_project(here)? } else { first_files(here) } {
            write(&path, text)?;
        }
        let given = args.stacked.then(|| Arc::new(EnvironmentTables::stacked()) as _);
        let draft = SiteFile::draft(here, &options, given)?;
        let advice = if draft.lists_hosts { "; correct them in the file" } else { "" };
        (format!("{}{advice}", draft.description), draft)
    } else {
        let (tables, environments, warnings) = table_of_patterns(here, &args.patterns)?;
        let draft = SiteFile::draft(here, &options, Some(Arc::new(tables)))?;
        report.show_plain(warnings);
        (format!("{}{}", draft.description, listing(&environments)), draft)
    };
    let SiteFile { text, unread, .. } = draft;
    write(Path::new(Settings::FILE_NAME), &text)?;
    // A pattern such as `{app}/{stage}.yaml` would take the test for an environment.
    if args.patterns.is_empty()
        && let Some((path, text)) = Workspace::first_test(here)
    {
        write(&path, &text)?;
    }
    if !report.global.quiet {
        // A broken site gets its site file too. Its errors are left to the commands that use it.
        let sites = load_settings(here, &SourceMap::default())
            .and_then(|it| Sites::find(&it, &options))
            .ok();
        let survey = sites.as_ref().and_then(|it| Survey::of(&it.selected[0]).ok());
        let mut out = io::stdout().lock();
        writeln!(out, "\nfound {found}")?;
        if !unread.is_empty() {
            writeln!(
                out,
                "no site reads the data in {}; `strata diff` fails for its changes until `strata.toml` lists or ignores it",
                first_of(&unread)
            )?;
        }
        write!(out, "{}", advice(survey.as_ref()))?;
    }
    Ok(Status::Success)
}

/// Lists environments with their files. Each line starts with a line break.
fn listing(environments: &[Facts]) -> String {
    let mut rows = Vec::new();
    for environment in environments.iter().take(MAX_SHOWN) {
        let files = files_of_environment(environment).join(", ");
        rows.push([one_line(host_name(environment)), one_line(&files)]);
    }
    let mut text = String::new();
    for [name, files] in aligned(rows) {
        text += format!("\n  {name}  {files}").trim_end();
    }
    if environments.len() > MAX_SHOWN {
        text += "\n  … `strata hosts` lists all";
    }
    text
}

/// Says what the site lacks, and what to run next.
fn advice(survey: Option<&Survey>) -> String {
    let Some(survey) = survey else { return "next: strata lint\n".to_owned() };
    let mut lines = Vec::new();
    if survey.samples == Some(0) {
        lines.push(
            "missing hosts: save `strata facts` of each host as `facts/HOST.json`".to_owned(),
        );
    } else if let Some(samples) = survey.samples {
        let samples = count(samples, "sample");
        lines.push(format!("missing hosts: there are no facts, so commands use {samples}; list your hosts in `strata-hosts.yaml`, or run `strata fetch hosts`"));
    }
    if !survey.missing_modules.is_empty() {
        lines.push(format!(
            "missing modules: {}; `strata fetch modules` brings them",
            first_of(&survey.missing_modules)
        ));
    }
    if !survey.missing_variables.is_empty() {
        lines.push(format!(
            "missing variables: {}; if a node classifier sets them, use `strata fetch hosts --classifier`",
            first_of(&survey.missing_variables)
        ));
    }
    let next =
        if survey.missing_modules.is_empty() { "strata lint" } else { "strata fetch modules" };
    lines.push(format!("next: {next}\n"));
    lines.join("\n")
}

fn create(path: &Path, text: &str) -> Result<(), PublishError> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)
            .map_err(|source| PublishError::Io { path: path.to_owned(), source })?;
    }
    publish::create(path, text.as_bytes())
}

fn cannot_write(error: &PublishError) -> Diagnostic {
    let hint = match error {
        PublishError::Exists { .. } => "edit it, or remove it and run `strata init` again",
        _ => "check the permissions of the directory and the free space",
    };
    Diagnostic::error("site-write", error.message()).hint(hint)
}
