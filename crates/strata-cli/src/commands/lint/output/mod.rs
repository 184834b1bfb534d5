//! The formats of findings.

mod sarif;

use std::io;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics, Label, Severity, SourceMap};

use super::linter::{Checked, Linter};
use crate::global::Global;
use crate::output::brief::count;
use crate::output::{github, junit};
use crate::report::one_line;
use crate::repository::Place;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// With the source line, help and a summary
    #[value(alias = "full")]
    Text,
    /// One line each
    Concise,
    /// One JSON object per line
    Json,
    /// SARIF 2.1.0, for code scanning
    Sarif,
    /// Annotations in GitHub Actions
    Github,
    /// An XML test report, for GitLab and Jenkins
    Junit,
}

pub(super) fn render(linter: &Linter<'_>, checked: &Checked, global: Global) -> String {
    use strata_diagnostics::Format::{Concise, Json, Terminal};
    let findings =
        Findings { all: &checked.report.findings, sources: checked.site.sources(), linter };
    match linter.args.format {
        Format::Text => {
            let mut parts = findings.each(Terminal, global.colors(&io::stdout()));
            parts.extend((!global.quiet).then(|| findings.summary(checked.report.files)));
            parts.join("\n")
        }
        Format::Concise => findings.each(Concise, false).concat(),
        Format::Json => findings.each(Json, false).concat(),
        Format::Sarif => sarif::render(&findings),
        Format::Github => findings.all.iter().map(|it| findings.annotation(it)).collect(),
        Format::Junit => findings.test_report(),
    }
}

/// Keeps each part on one line, and drops the key, which the message or the excerpt already names.
pub(super) fn for_people(finding: &Diagnostic) -> Diagnostic {
    let mut shown = Diagnostic { path: None, ..finding.clone() };
    let labels = shown.primary.iter_mut().chain(&mut shown.labels).map(|it| it.message.to_mut());
    for part in labels.chain([&mut shown.message]).chain(&mut shown.notes).chain(&mut shown.hint) {
        *part = one_line(part);
    }
    shown
}

struct Findings<'a> {
    all: &'a [Diagnostic],
    sources: &'a SourceMap,
    linter: &'a Linter<'a>,
}

impl Findings<'_> {
    /// Rendering them together would sort by address, which depends on the timing of threads.
    fn each(&self, format: strata_diagnostics::Format, color: bool) -> Vec<String> {
        let render = |finding: &Diagnostic| {
            let mut text = String::new();
            let is_json = format == strata_diagnostics::Format::Json;
            let finding = if is_json { finding.clone() } else { for_people(finding) };
            Diagnostics::from(finding).render(self.sources, format, color, &mut text);
            text
        };
        self.all.iter().map(render).collect()
    }

    fn summary(&self, files: usize) -> String {
        let files = count(files, "data file");
        let checked = match self.linter.selected.as_ref().unwrap_or(&self.linter.hosts).len() {
            0 => format!("checked {files} without facts"),
            hosts => format!("checked {files} for {}", count(hosts, "host")),
        };
        let since = self
            .linter
            .args
            .since
            .as_ref()
            .map(|name| format!(" since `{name}`"))
            .unwrap_or_default();
        let Some(worst) = self.all.iter().min_by_key(|finding| finding.severity) else {
            return format!("{checked}: no findings{since}\n");
        };
        let counts = [Severity::Error, Severity::Warning, Severity::Note].map(|severity| {
            let number = self.all.iter().filter(|finding| finding.severity == severity).count();
            (number > 0).then(|| count(number, severity.name()))
        });
        let counts = counts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let fixable = match self.all.iter().filter(|finding| finding.fix.is_some()).count() {
            0 => String::new(),
            number => format!(" ({number} fixable with `--fix`)"),
        };
        format!("{checked}: {counts}{since}{fixable}; see `strata explain {}`\n", worst.code)
    }

    fn annotation(&self, finding: &Diagnostic) -> String {
        let level =
            if finding.severity == Severity::Note { "notice" } else { finding.severity.name() };
        let place = self.place(finding.primary.as_ref());
        github::annotation(level, finding.code, place, &self.description(finding))
    }

    /// Each finding is a test case. Those that do not fail the run are skipped.
    fn test_report(&self) -> String {
        let case = |finding: &Diagnostic| {
            let (place, message) = (self.place(finding.primary.as_ref()), finding.message.clone());
            let at = place.as_ref().map(|it| format!("{}:{}:{}: ", it.file, it.line, it.column));
            let name = at.unwrap_or_default() + &message;
            let (is_failure, kind) = (self.linter.args.fails_on(finding), finding.severity.name());
            let problem =
                junit::Problem { is_failure, kind, message, details: self.description(finding) };
            junit::Case { class: finding.code.to_owned(), name, place, problem: Some(problem) }
        };
        let mut cases: Vec<_> = self.all.iter().map(case).collect();
        if cases.is_empty() {
            // Jenkins rejects a report without tests.
            cases.push(junit::Case {
                class: "strata".into(),
                name: "lint".into(),
                place: None,
                problem: None,
            });
        }
        junit::report("strata lint", &cases)
    }

    fn place(&self, label: Option<&Label>) -> Option<Place> {
        let (file, range) = self.sources.resolve(label?.span)?;
        let (line, _) = file.line_column(range.start as u32);
        let before = file.text().get(file.line_start(line)?..range.start).unwrap_or_default();
        let column = before.trim_start_matches('\u{feff}').chars().count() + 1;
        Some(Place { file: self.linter.repository.path_of(file.name()), line, column })
    }

    /// Everything that the text format says, without the source lines.
    fn description(&self, finding: &Diagnostic) -> String {
        let mut lines = vec![finding.message.clone()];
        lines.extend(finding.primary.iter().map(|label| label.message.to_string()));
        lines.extend(finding.labels.iter().filter_map(|label| {
            let Place { file, line, .. } = self.place(Some(label))?;
            Some(format!("{file}:{line}: {}", label.message))
        }));
        lines.extend(finding.notes.iter().map(|note| format!("note: {note}")));
        let help = finding.hint.as_ref().or(finding.fix.as_ref().map(|fix| &fix.title));
        lines.extend(help.map(|help| format!("help: {help}")));
        let lines = lines.iter().filter(|line| !line.is_empty());
        lines.map(|line| one_line(line)).collect::<Vec<_>>().join("\n")
    }
}
