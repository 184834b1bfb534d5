//! `strata test`: checks what hosts get against files of tests.

mod files;
mod output;
mod problem;

use std::io;
use std::mem::ManuallyDrop;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_site::test::{self, Test, Verdict};
use strata_workspace::{Settings, Tested, Workspace};

use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::input;
use crate::output::brief::{Brief, count};
use crate::report::{Failure, Report, Status, one_line};
pub(crate) use files::files_in;
use output::{Format, Results};

pub(crate) const DIRECTORY: &str = "tests";

/// Check that hosts get the values you rely on
///
/// Runs the tests in the YAML files below `tests`, next to the site file, for all hosts. It needs
/// no private key, and shows no secret. The exit status is 4 if a test fails.
#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLE)]
pub(crate) struct Args {
    /// Files of tests, or directories of them [default: tests]
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Succeed if there are no tests
    #[arg(long)]
    allow_empty: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    fleet: FleetOptions,
}

const EXAMPLE: &str = r#"A file of tests:
  - name: web servers speak TLS
    where: facts.role == "web"
    expect:
      profile::web::port: 443
    absent: [profile::web::legacy]
    assert:
      - len(lookup("ntp::servers")) >= 2"#;

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let workspace = args.fleet.open(site)?;
    match args.test(workspace, global, report) {
        Ok((text, status)) => {
            crate::output::print_result(status, |out| out.write_all(text.as_bytes()))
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
        let (home, sources) = (workspace.home()?, workspace.sources());
        let base = workspace.settings().file().and_then(Path::parent).unwrap_or(&home);
        let (tests, mut unchecked) = self.read(base, workspace)?;
        let tested = report.while_asking(workspace, "testing", || workspace.test(&tests))?;
        // Freeing a large site takes time, and the program is about to end.
        let tested = ManuallyDrop::new(tested);
        let Tested { fleet, verdicts, missing_environments, .. } = &*tested;
        for name in missing_environments {
            unchecked.push(not_checked("the hosts of the environment", name));
        }
        if global.verbose {
            report.list_sorted([&**sources]);
        }
        let incomplete = verdicts.iter().filter(|verdict| verdict.is_incomplete).count();
        if incomplete > 0 {
            let message = format!("cannot finish {}", count(incomplete, "test"));
            report.show(&fleet::unknown(message, &[fleet]).into(), sources);
        }
        let modules = fleet.missing_modules(tests.iter().flat_map(Test::keys));
        unchecked.extend(strata_site::missing_modules_warning(&modules));
        unchecked.extend(fleet.files_without_keys().map(|name| not_checked("the data in", name)));
        let repository = workspace.repository()?;
        unchecked.extend(repository.sparse_notice(&[home]));
        report.show(&unchecked, sources);
        let results = Results {
            unchecked: &unchecked,
            all: tests.iter().zip(verdicts).collect(),
            hosts: tested.selected,
            brief: Brief { names: &fleet.names(), is_verbose: global.verbose },
            repository,
        };
        Ok((results.render(self.format, global.colors(&io::stdout())), status(verdicts)))
    }

    /// Returns the tests, and notes about the files that are left out.
    fn read(
        &self,
        base: &Path,
        workspace: &Workspace,
    ) -> Result<(Vec<Test>, Diagnostics), Diagnostics> {
        let mut notes = Diagnostics::new();
        let default = [base.join(DIRECTORY)];
        let (mut tests, mut errors) = (Vec::new(), Diagnostics::new());
        for given in if self.files.is_empty() { &default[..] } else { &self.files } {
            let is_directory = self.files.is_empty() || given.is_dir();
            let mut paths = vec![given.clone()];
            if is_directory {
                let found = files_in(given)?;
                notes.extend(left_out(&found.others));
                paths = found.tests;
            }
            if paths.is_empty() && !self.allow_empty {
                errors.push(no_tests(given));
            }
            for path in paths {
                let file = input::source(&path, workspace.sources());
                match file.and_then(|file| test::read(&file, workspace.options().tree.dialect())) {
                    Ok(more) => tests.extend(more),
                    Err(more) => errors.extend(more),
                }
            }
        }
        if errors.is_empty() { Ok((tests, notes)) } else { Err(errors) }
    }
}

fn not_checked(what: &str, name: &str) -> Diagnostic {
    Diagnostic::info("test-not-checked", format!("not checked: {what} `{}`", one_line(name)))
}

fn left_out(files: &[PathBuf]) -> Option<Diagnostic> {
    let (first, others) = files.split_first()?;
    let more =
        if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    let message = format!("not run, because it is a map: `{}`{more}", one_line(&first.slashed()));
    Some(
        Diagnostic::info("test-left-out", message)
            .hint("a file of tests is a list; start each test with `- `"),
    )
}

fn no_tests(directory: &Path) -> Diagnostic {
    Diagnostic::error("test-none", format!("there are no tests in `{}`", directory.slashed()))
        .hint("add a `.yaml` file there; `strata test --help` shows an example")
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
