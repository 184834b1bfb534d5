//! The formats of findings.

mod gitlab;
mod sarif;

use std::collections::{BTreeMap, HashMap};
use std::io;

use clap::ValueEnum;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Label, Look, Severity, SourceMap};
use strata_repository::lint::Linted;
use strata_site::secrets::Secrets;

use super::Args;
use crate::global::Global;
use crate::output::brief::count;
use crate::output::place::Place;
use crate::output::{github, junit};
use crate::report::one_line;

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
    /// A Code Quality report for GitLab
    Gitlab,
    /// An XML test report, for GitLab and Jenkins
    Junit,
}

/// Takes the result of each site.
pub(super) fn render(
    args: &Args,
    results: &[Linted],
    names: &[&Secrets],
    global: Global,
) -> String {
    use strata_diagnostics::Format::{Concise, Json};
    let mut sites = Vec::new();
    for linted in results {
        let report = &linted.report;
        sites.push(Findings {
            all: &report.findings,
            notices: &report.notices,
            sources: &linted.sources,
            args,
            linted,
        });
    }
    match args.format {
        Format::Text => sites.iter().zip(names).map(|(it, names)| it.text(names, global)).collect(),
        Format::Concise => sites.iter().flat_map(|it| it.each(Concise)).collect(),
        Format::Json => sites.iter().flat_map(|it| it.each(Json)).collect(),
        Format::Sarif => sarif::render(&sites),
        Format::Github => sites.iter().map(Findings::annotations).collect(),
        Format::Gitlab => gitlab::render(&sites),
        Format::Junit => test_report(&sites, global),
    }
}

fn test_report(sites: &[Findings<'_>], global: Global) -> String {
    let mut cases: Vec<_> = sites.iter().flat_map(|site| site.test_cases(global)).collect();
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

/// Says how much of the data has a type, and how to check more.
fn coverage(result: &Linted) -> String {
    let report = &result.report;
    if report.values == 0 {
        return String::new();
    }
    let percent = 100 * report.typed_values / report.values;
    let mut line = format!(
        "checked the types of {} of {} ({percent} %)",
        report.typed_values,
        count(report.values, "value")
    );
    if let Some(hosts) = report.catalogs {
        line.extend([", and ", &count(hosts, "catalog")]);
    }
    let mut ways = Vec::new();
    if report.lacks_modules {
        ways.push("install the missing modules");
    } else if report.typed_values < report.values {
        ways.push("give parameters and lookups a type");
    }
    if result.hosts == 0 {
        ways.push("add facts");
    } else if report.catalogs.is_none() {
        ways.push("pass `--catalogs`");
    }
    if !ways.is_empty() {
        line.extend(["; to check more, ", &ways.join(", or ")]);
    }
    line + "\n"
}

/// Lists the hosts by what an upgrade does to them.
fn verdicts(result: &Linted, global: Global) -> String {
    const SHOWN: usize = 12;
    let mut text = String::new();
    for (verdict, hosts) in &result.report.hosts_by_verdict {
        let is_cut = hosts.len() > SHOWN && !global.verbose;
        let names = if is_cut { hosts[..SHOWN].join(", ") + ", …" } else { hosts.join(", ") };
        text.extend([verdict, " (", &hosts.len().to_string(), "): ", &one_line(&names), "\n"]);
    }
    text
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

/// Puts the notes last, so that they bury no error or warning.
///
/// If a rule has many notes, only the first are kept, and the others are counted.
fn in_reading_order(
    all: &[Diagnostic],
    is_verbose: bool,
) -> (Vec<&Diagnostic>, BTreeMap<Code, usize>) {
    const MANY: usize = 10;
    const KEPT: usize = 3;
    let (notes, mut shown): (Vec<_>, Vec<_>) =
        all.iter().partition(|finding| finding.severity == Severity::Note);
    let mut by_rule: BTreeMap<Code, Vec<&Diagnostic>> = BTreeMap::new();
    for note in notes {
        by_rule.entry(note.code).or_default().push(note);
    }
    let mut folded = BTreeMap::new();
    for (code, mut notes) in by_rule {
        if notes.len() > MANY && !is_verbose {
            folded.insert(code, notes.len() - KEPT);
            notes.truncate(KEPT);
        }
        shown.extend(notes);
    }
    (shown, folded)
}

struct Findings<'a> {
    all: &'a [Diagnostic],
    /// What could not be checked.
    notices: &'a Diagnostics,
    sources: &'a SourceMap,
    args: &'a Args,
    linted: &'a Linted,
}

impl Findings<'_> {
    fn text(&self, names: &Secrets, global: Global) -> String {
        let mut parts = self.for_terminal(names, global);
        if !global.quiet {
            parts.push(self.summary() + &coverage(self.linted) + &verdicts(self.linted, global));
        }
        parts.join("\n")
    }

    fn for_terminal(&self, names: &Secrets, global: Global) -> Vec<String> {
        let color = global.colors(&io::stdout());
        let mut look = Look { color, width: crate::terminal::columns(), ..Look::default() };
        let (shown, folded) = in_reading_order(self.all, global.verbose);
        let render = |finding: &Diagnostic| {
            look.shows_values = (self.linted.is_ordinary)(finding, names);
            let text = for_people(finding).for_terminal(self.sources, look);
            format!("{}\n", text.trim_end_matches('\n'))
        };
        let mut texts: Vec<_> = shown.into_iter().map(render).collect();
        for (code, more) in folded {
            texts.push(format!("… and {more} more of `{code}`; `--verbose` shows them\n"));
        }
        texts
    }

    /// Rendering them together would sort by address, which depends on the timing of threads.
    fn each(&self, format: strata_diagnostics::Format) -> Vec<String> {
        let render = |finding: &Diagnostic| {
            let mut text = String::new();
            let is_json = format == strata_diagnostics::Format::Json;
            let finding = if is_json { finding.clone() } else { for_people(finding) };
            Diagnostics::from(finding).render(self.sources, format, false, &mut text);
            text
        };
        self.all.iter().map(render).collect()
    }

    fn summary(&self) -> String {
        let files = count(self.linted.report.files, "data file");
        let partly = if self.notices.is_empty() { "" } else { "partly " };
        let noun = self.linted.about.noun;
        let checked = match self.linted.hosts {
            0 => format!("{partly}checked {files} without facts"),
            hosts => format!("{partly}checked {files} for {}", count(hosts, noun)),
        };
        let since = self.args.since.as_ref().map_or_default(|name| format!(" since `{name}`"));
        let Some(worst) = self.all.iter().min_by_key(|finding| finding.severity) else {
            let older = match self.linted.older {
                0 => String::new(),
                number => format!(" ({} not shown)", count(number, "older one")),
            };
            return format!("{checked}: no findings{since}{older}\n");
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

    fn annotations(&self) -> String {
        self.all.iter().chain(self.notices).map(|it| self.annotation(it)).collect()
    }

    fn annotation(&self, finding: &Diagnostic) -> String {
        let level =
            if finding.severity == Severity::Note { "notice" } else { finding.severity.name() };
        let place = self.place(finding.primary.as_ref());
        github::annotation(level, finding.code, place, &self.description(finding))
    }

    /// Each finding is a test case. Those that do not fail the run are skipped.
    fn test_cases(&self, global: Global) -> Vec<junit::Case> {
        let case = |(finding, name): (&Diagnostic, String)| {
            let (place, message) = (self.place(finding.primary.as_ref()), finding.message.clone());
            let is_notice = self.notices.iter().any(|notice| std::ptr::eq(notice, finding));
            let is_failure = !is_notice && self.args.fails_on(finding, global);
            let kind = finding.severity.name();
            let problem =
                junit::Problem { is_failure, kind, message, details: self.description(finding) };
            junit::Case { class: finding.code.to_owned(), name, place, problem: Some(problem) }
        };
        self.with_stable_names().into_iter().map(case).collect()
    }

    fn place(&self, label: Option<&Label>) -> Option<Place> {
        let (file, range) = self.sources.resolve(label?.span)?;
        let position = |offset: usize| {
            let (line, _) = file.line_column(offset as u32);
            let start = file.line_start(line)?.max(file.content_start());
            let before = file.text().get(start..offset).unwrap_or_default();
            Some((line, before.chars().count() + 1))
        };
        let (line, column) = position(range.start)?;
        let end = position(range.end)?;
        Some(Place { file: self.linted.repository.path_of(file.name()), line, column, end })
    }

    /// For formats in which everything needs a location. `hiera.yaml` stands in for a missing one.
    fn some_place(&self, finding: &Diagnostic) -> Option<Place> {
        self.place(finding.primary.as_ref()).or_else(|| {
            let file = self.linted.repository.path_of(self.linted.config.as_ref()?);
            Some(Place::start_of_line(file, 1))
        })
    }

    /// Lists the findings and notices, each with a name that stays the same when its line moves.
    fn with_stable_names(&self) -> Vec<(&Diagnostic, String)> {
        let mut counts: HashMap<_, usize> = HashMap::new();
        let mut named = Vec::new();
        for finding in self.all.iter().chain(self.notices) {
            let file = self.place(finding.primary.as_ref()).map(|place| place.file + ": ");
            let name = file.unwrap_or_default() + &finding.message;
            let count = counts.entry((finding.code, name.clone())).or_default();
            *count += 1;
            named.push((finding, if *count == 1 { name } else { format!("{name} ({count})") }));
        }
        named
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
