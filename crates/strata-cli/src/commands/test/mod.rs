//! `strata test`: checks what hosts get against files of tests.

mod output;
mod problem;

use std::io;
use std::mem::ManuallyDrop;
use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::AnyFleet;
use strata_site::test::{Test, Verdict};
use strata_workspace::{Settings, TestOptions, Tested, Workspace};

use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::{Brief, count};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};
use output::{Format, Results};

/// Check that hosts get the values you rely on
///
/// Runs the tests in the YAML files below `tests`, next to the site file, for all hosts. It needs
/// no private key, and hides declared secrets. A file of tests:
///
///   - name: web servers speak TLS
///     where: facts.role == "web"
///     expect: {profile::web::port: 443}
///     absent: [profile::web::legacy]
///     assert: len(lookup("ntp::servers")) >= 2
#[derive(clap::Args, Debug)]
#[command(verbatim_doc_comment)]
#[expect(clippy::doc_markdown, reason = "it is help, not Markdown")]
#[allow(rustdoc::broken_intra_doc_links, reason = "it is help, not Markdown")]
pub(crate) struct Args {
    /// Files of tests, or directories of them [default: tests]
    #[arg(value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Succeed if there are no tests
    #[arg(long)]
    allow_empty: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let workspace = args.fleet.open(site)?;
    match args.test(workspace, global, report) {
        Ok((text, status)) => {
            let lines = Lines::wrapped_if(args.format == Format::Text);
            terminal::show(status, global, lines, |out| out.write_all(text.as_bytes()))
        }
        Err(errors) => Ok(report.errors(&errors, workspace.sources())),
    }
}

impl Args {
    fn test(
        &self,
        workspace: &Workspace,
        global: Global,
        report: &Report,
    ) -> Result<(String, Status), Diagnostics> {
        let mut options = TestOptions::default();
        options.files.clone_from(&self.files);
        options.allow_empty = self.allow_empty;
        options.audience = self.format.audience();
        let tested = report.while_asking(workspace, "testing", || workspace.run_tests(&options))?;
        // Freeing a large site takes time, and the program is about to end.
        let tested = ManuallyDrop::new(tested);
        let Tested { tests, verdicts, fleet, unchecked, repository, .. } = &*tested;
        let sources = workspace.sources();
        if global.verbose {
            report.list_sorted([&**sources]);
        }
        let all = tests.iter().zip(verdicts);
        let incomplete: Vec<_> =
            all.filter(|(_, it)| it.is_incomplete).map(|(test, _)| test).collect();
        if !incomplete.is_empty() {
            report.show(&unfinished(&incomplete, &**fleet).into(), sources);
        }
        report.show(unchecked, sources);
        let results = Results {
            unchecked,
            all: tests.iter().zip(verdicts).collect(),
            hosts: tested.selected,
            has_samples: fleet.has_samples(),
            noun: fleet.noun(),
            plain_noun: fleet.plain_noun(),
            brief: Brief { names: &fleet.names(), is_verbose: global.verbose },
            repository,
        };
        Ok((results.render(self.format, global.colors(&io::stdout())), status(verdicts)))
    }
}

fn status(verdicts: &[Verdict]) -> Status {
    if verdicts.iter().any(|verdict| !verdict.failures.is_empty()) {
        Status::Found
    } else if verdicts.iter().any(|verdict| verdict.is_incomplete) {
        Status::Operational
    } else {
        Status::Success
    }
}

fn unfinished(tests: &[&Test], fleet: &dyn AnyFleet) -> Diagnostic {
    let message = format!("cannot finish {}", count(tests.len(), "test"));
    let mut note = fleet::unknown(message, &[fleet]);
    if fleet.hiera().is_some_and(|it| it.has_samples() && it.unknown_level_flags().is_empty()) {
        note.notes = vec!["no sample has the variables that decide it".to_owned()];
        let is_of_module = fleet.hiera().is_some_and(strata_site::Fleet::is_of_module);
        let fetch = if is_of_module { "" } else { "run `strata fetch hosts`, or " };
        note.hint = Some(format!("{fetch}describe a host with `--node` and `--fact`"));
    } else if tests.iter().all(|test| test.keys().next().is_none()) {
        note.notes = vec!["the result depends on an opaque value".to_owned()];
        note.hint = Some("`strata catalog --node HOST` shows it".to_owned());
    }
    let names: Vec<_> = tests.iter().map(|test| format!("`{}`", one_line(test.name()))).collect();
    note.note(format!("not finished: {}", names.join(", ")))
}
