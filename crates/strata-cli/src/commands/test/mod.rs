//! `strata test`: checks what hosts get against files of tests.

mod output;
mod problem;

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_kind_project::compile;
use strata_repository::Settings;
use strata_site::AnyFleet;
use strata_site::HostId;
use strata_site::fleet::asked::Merging;
use strata_site::test::{Test, Verdict};
use strata_workspace::{TestOptions, Tested};

use crate::fleet::FleetOptions;
use crate::interrupt;
use crate::output::brief::{Brief, count};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};
use output::{Format, Results};

/// The most reasons that a note gives for unfinished tests.
const MAX_REASONS: usize = 3;

/// Check that hosts get the values you rely on
///
/// Runs the tests in the YAML files below `tests`, next to the site file, for all hosts. It hides
/// secrets, and decrypts them only with `--reveal`. A file of tests:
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
    /// Decrypt the values of sops and eyaml; the output still hides them
    #[arg(long)]
    reveal: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let sites = args.fleet.sites(site)?;
    let options = TestOptions {
        files: args.files.clone(),
        allow_empty: args.allow_empty,
        audience: args.format.audience(),
        sops: args.reveal.then(|| Arc::new(compile::sops(interrupt::flag())) as _),
    };
    let all = report.while_asking(&sites.selected[0], "testing", || sites.test(&options));
    // Freeing a large site takes time, and the program is about to end.
    let all = &*all.map_err(|errors| report.errors(errors.diagnostics(), errors.sources()))?.leak();

    let mut status = Status::Success;
    let mut results = Vec::new();
    for (site, Tested { tests, verdicts, fleet, selected, unchecked, repository, .. }) in all {
        let sources = site.sources();
        report.show_warnings(site);
        report.list_sorted([&**sources]);
        let incomplete = tests.iter().zip(verdicts).filter(|(_, it)| it.is_incomplete);
        let incomplete: Vec<_> = incomplete.map(|(test, _)| test).collect();
        if !incomplete.is_empty() {
            report.show(&unfinished(&incomplete, &**fleet).into(), sources);
        }
        report.show(unchecked, sources);
        status = status.joined(status_of(verdicts));
        results.push(Results {
            site,
            is_one_of_several: all.len() > 1,
            unchecked,
            all: tests.iter().zip(verdicts).collect(),
            hosts: *selected,
            fleet: &**fleet,
            brief: Brief { names: fleet.names().leak(), is_verbose: report.global.verbose },
            repository,
        });
    }
    let text = output::render(&results, args.format, report.global.colors(&io::stdout()));
    let lines = Lines::wrapped_if(args.format == Format::Text);
    terminal::show(status, report.global, lines, |out| out.write_all(text.as_bytes()))
}

fn status_of(verdicts: &[Verdict]) -> Status {
    if verdicts.iter().any(|verdict| !verdict.failures.is_empty()) {
        Status::Found
    } else if verdicts.iter().any(|verdict| verdict.is_incomplete) {
        Status::Operational
    } else {
        Status::Success
    }
}

/// Says why the values that some tests read are unknown.
fn reasons_of_unknown_values(tests: &[&Test], fleet: &dyn AnyFleet) -> Diagnostics {
    let mut reasons = Diagnostics::new();
    for key in tests.iter().flat_map(|test| test.keys()) {
        let Ok(asked) = fleet.ask(key, Merging::OfData) else { continue };
        for host in 0..fleet.hosts().len() as HostId {
            for reason in asked.reasons(host) {
                reasons.push_once(reason);
            }
            if reasons.len() >= MAX_REASONS {
                return reasons;
            }
        }
    }
    reasons
}

fn unfinished(tests: &[&Test], fleet: &dyn AnyFleet) -> Diagnostic {
    let message = format!("cannot finish {}", count(tests.len(), "test"));
    let mut note = strata_site::fleet::note_of_unknown(message, &[fleet]);
    let is_of_catalogs = tests.iter().all(|test| test.keys().next().is_none());
    let reasons = reasons_of_unknown_values(tests, fleet);
    if is_of_catalogs {
        note.notes =
            vec!["the result depends on an opaque value, such as a missing module".to_owned()];
        note.hint = Some("`strata catalog --node HOST` shows it".to_owned());
    } else if let Some(first) = reasons.iter().next() {
        note.notes = reasons.iter().map(|it| it.message.clone()).collect();
        note.hint.clone_from(&first.hint);
    } else if fleet.has_samples() && fleet.caveats(&[]).level_flags.is_empty() {
        note.notes = vec!["no sample has the variables that decide it".to_owned()];
        note = note.hint(if fleet.caveats(&[]).is_of_module {
            "describe a host with `--node` and `--fact`"
        } else {
            "describe your hosts in `strata-hosts.yaml`, or run `strata fetch hosts`"
        });
    } else if tests.iter().flat_map(|test| test.keys()).any(|key| fleet.has_ciphertext(key)) {
        note.notes = vec!["the result depends on an encrypted value".to_owned()];
        note.hint =
            Some("pass `--reveal` to decrypt it, or assert only `lookup(KEY) != nil`".to_owned());
    }
    let names: Vec<_> = tests.iter().map(|test| format!("`{}`", one_line(test.name()))).collect();
    note.note(format!("not finished: {}", names.join(", ")))
}
