//! The formats of test results.

use std::collections::BTreeSet;

use clap::ValueEnum;
use strata_repository::Repository;
use strata_site::records::{self, list, number, record};
use strata_site::secrets::Audience;
use strata_site::test::{Failure, Test, Verdict};
use strata_site::{AnyFleet, Location};
use strata_value::Value;
use strata_workspace::Workspace;

use super::problem::{self, problems};
use crate::output::brief::{Brief, count, painted};
use crate::output::place::Place;
use crate::output::{github, junit};
use crate::report::one_line;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// The failures and a summary
    Text,
    /// An XML test report, for GitLab and Jenkins
    Junit,
    /// Annotations in GitHub Actions
    Github,
    /// One object, with all hosts and whole values
    Json,
}

impl Format {
    pub(super) const fn audience(self) -> Audience {
        match self {
            Self::Text | Self::Json => Audience::Private,
            Self::Junit | Self::Github => Audience::Published,
        }
    }
}

/// The results of one site.
pub(super) struct Results<'a> {
    pub(super) site: &'a Workspace,
    /// Whether the text must name the site.
    pub(super) is_one_of_several: bool,
    pub(super) all: Vec<(&'a Test, &'a Verdict)>,
    /// What the tests could not see, or which files did not run.
    pub(super) unchecked: &'a strata_diagnostics::Diagnostics,
    pub(super) hosts: usize,
    pub(super) fleet: &'a dyn AnyFleet,
    pub(super) brief: Brief<'a>,
    pub(super) repository: &'a Repository,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Failed,
    Passed,
    /// A value is unknown.
    Unknown,
    /// None of its hosts is selected.
    Skipped,
}

impl Outcome {
    const ALL: [Self; 4] = [Self::Failed, Self::Passed, Self::Unknown, Self::Skipped];

    fn of(verdict: &Verdict) -> Self {
        match verdict {
            _ if !verdict.failures.is_empty() => Self::Failed,
            Verdict { is_incomplete: true, .. } => Self::Unknown,
            Verdict { hosts: 0, .. } => Self::Skipped,
            _ => Self::Passed,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Passed => "passed",
            Self::Unknown => "unknown",
            Self::Skipped => "skipped",
        }
    }
}

pub(super) fn render(sites: &[Results<'_>], format: Format, color: bool) -> String {
    let each = sites
        .iter()
        .flat_map(|site| site.all.iter().map(move |(test, verdict)| (site, *test, *verdict)));
    let unchecked = sites.iter().flat_map(|site| site.unchecked.iter());
    let summaries = sites.iter().map(Results::summary);
    match format {
        Format::Text => {
            each.map(|(site, test, it)| site.text(test, it, color)).chain(summaries).collect()
        }
        Format::Github => {
            let failures = each.map(|(site, test, it)| site.annotations(test, it));
            failures.chain(unchecked.map(github::notice)).chain(summaries).collect()
        }
        Format::Junit => {
            let cases = each.map(|(site, test, it)| site.case(test, it));
            let cases: Vec<_> = cases.chain(unchecked.map(junit::Case::of_notice)).collect();
            junit::report("strata test", &cases)
        }
        Format::Json => {
            let mut fields = vec![("hosts", number(sites.iter().map(|site| site.hosts).sum()))];
            if sites.iter().any(|site| site.fleet.has_samples()) {
                fields.push(("samples", Value::bool(true)));
            }
            fields.push(("sites", list(sites.iter().map(|results| results.site.record()))));
            fields.push(("tests", list(each.map(|(site, test, it)| site.record(test, it)))));
            let notes: Vec<_> = unchecked
                .map(|it| {
                    record([
                        ("code", Value::string(it.code)),
                        ("message", Value::string(&it.message)),
                    ])
                })
                .collect();
            if !notes.is_empty() {
                fields.push(("not_checked", list(notes)));
            }
            records::json(&record(fields)) + "\n"
        }
    }
}

impl Results<'_> {
    /// Adds the site to a text, if there are several.
    fn with_site(&self, text: &str) -> String {
        if self.is_one_of_several {
            one_line(&format!("{text} ({})", self.site.name()))
        } else {
            one_line(text)
        }
    }

    fn summary(&self) -> String {
        let counts = Outcome::ALL.into_iter().filter_map(|outcome| {
            let tests =
                self.all.iter().filter(|(_, verdict)| Outcome::of(verdict) == outcome).count();
            (tests > 0).then(|| format!("{tests} {}", outcome.name()))
        });
        let mut counts = counts.collect::<Vec<_>>().join(", ");
        if self.all.is_empty() {
            counts.push_str("there are none");
        }
        let undecided: BTreeSet<_> = self.all.iter().flat_map(|(_, it)| &it.undecided).collect();
        if !undecided.is_empty() {
            counts = format!("{counts}; not decided for {}", count(undecided.len(), "sample"));
        }
        if !self.unchecked.is_empty() {
            counts.push_str("; not everything was checked");
        }
        format!(
            "ran {} for {}: {counts}\n",
            count(self.all.len(), "test"),
            self.with_site(&count(self.hosts, self.fleet.noun()))
        )
    }

    fn text(&self, test: &Test, verdict: &Verdict, color: bool) -> String {
        if verdict.failures.is_empty() {
            return String::new();
        }
        let (failed, name) =
            (painted("failed", "1;31", color), painted(&self.with_site(test.name()), "1", color));
        format!("{failed}: {name}\n  {}\n\n", self.details(verdict).replace('\n', "\n  "))
    }

    fn annotations(&self, test: &Test, verdict: &Verdict) -> String {
        let name = self.with_site(test.name());
        let annotation = |failure: &Failure| {
            let message = format!("{name}: {}", self.problems(failure).join("\n"));
            github::annotation("error", &name, Some(self.place(&failure.location)), &message)
        };
        verdict.failures.iter().map(annotation).collect()
    }

    fn case(&self, test: &Test, verdict: &Verdict) -> junit::Case {
        let (outcome, place) = (Outcome::of(verdict), self.place(test.location()));
        let message = match (outcome, verdict.failures.first()) {
            (_, Some(failure)) => Some(self.problems(failure)[0].replace("\n  ", "; ")),
            (Outcome::Unknown, _) => Some("a value is unknown".to_owned()),
            (Outcome::Skipped, _) => {
                Some(format!("none of its {}s is selected", self.fleet.plain_noun()))
            }
            _ => None,
        };
        let problem = message.map(|message| junit::Problem {
            is_failure: outcome == Outcome::Failed,
            kind: outcome.name(),
            message,
            details: self.details(verdict),
        });
        let namesakes = self.all.iter().filter(|(other, _)| other.name() == test.name()).count();
        let line = if namesakes > 1 { format!(" (line {})", place.line) } else { String::new() };
        let name = self.with_site(test.name()) + &line;
        junit::Case { class: place.file.clone(), name, place: Some(place), problem }
    }

    fn record(&self, test: &Test, verdict: &Verdict) -> Value {
        let failures =
            verdict.failures.iter().flat_map(|it| problem::records(it, self.brief.names));
        record([
            ("name", Value::string(test.name())),
            ("location", records::location(test.location())),
            ("status", Value::string(Outcome::of(verdict).name())),
            ("hosts", number(verdict.hosts)),
            ("failures", list(failures)),
            ("site", Value::string(self.site.name())),
        ])
    }

    fn details(&self, verdict: &Verdict) -> String {
        let lines = verdict.failures.iter().flat_map(|failure| {
            let location = self.brief.locations([&failure.location]);
            self.problems(failure).into_iter().map(move |text| format!("{location}: {text}"))
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    fn problems(&self, failure: &Failure) -> Vec<String> {
        problems(failure, self.brief, self.fleet.plain_noun())
    }

    fn place(&self, location: &Location) -> Place {
        Place::start_of_line(self.repository.path_of(&location.file), location.line)
    }
}
