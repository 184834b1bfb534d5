//! XML test reports, as GitLab and Jenkins read them.

use strata_diagnostics::Diagnostic;

use crate::output::place::Place;
use crate::report::one_line;

pub(crate) struct Case {
    pub(crate) class: String,
    /// GitLab keeps only one case of each name in a class.
    pub(crate) name: String,
    pub(crate) place: Option<Place>,
    /// `None` if the case passes.
    pub(crate) problem: Option<Problem>,
}

pub(crate) struct Problem {
    /// Otherwise the case is skipped.
    pub(crate) is_failure: bool,
    pub(crate) kind: &'static str,
    pub(crate) message: String,
    pub(crate) details: String,
}

impl Case {
    /// A skipped case that stands for something that was not checked.
    pub(crate) fn of_notice(notice: &Diagnostic) -> Self {
        let message = one_line(&notice.message);
        let details = notice.hint.clone().unwrap_or_default();
        let problem =
            Problem { is_failure: false, kind: "not checked", message: message.clone(), details };
        Self { class: notice.code.to_owned(), name: message, place: None, problem: Some(problem) }
    }
}

pub(crate) fn report(suite: &str, cases: &[Case]) -> String {
    let problems = cases.iter().filter_map(|case| case.problem.as_ref());
    let failures = problems.clone().filter(|problem| problem.is_failure).count();
    let (tests, skipped) = (cases.len(), problems.count() - failures);
    let totals = format!(r#"name="{suite}" tests="{tests}" failures="{failures}" errors="0""#);
    let cases: String = cases.iter().map(case).collect();
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<testsuites {totals}>
  <testsuite {totals} skipped="{skipped}">
{cases}  </testsuite>
</testsuites>
"#
    )
}

fn case(Case { class, name, place, problem }: &Case) -> String {
    let place =
        place.as_ref().map(|it| format!(r#" file="{}" line="{}""#, escape(&it.file), it.line));
    let (class, name, place) = (escape(class), escape(name), place.unwrap_or_default());
    let start = format!(r#"    <testcase classname="{class}" name="{name}"{place}"#);
    let Some(Problem { is_failure, kind, message, details }) = problem else {
        return start + "/>\n";
    };
    let result = if *is_failure { "failure" } else { "skipped" };
    let (message, details) = (escape(message), escape(details));
    format!(
        r#"{start}>
      <{result} type="{kind}" message="{message}">{details}</{result}>
    </testcase>
"#
    )
}

/// XML 1.0, section 2.2, has no way to write most control characters. This suits HTML too.
pub(crate) fn escape(text: &str) -> String {
    let is_invalid = |c| c != '\n' && matches!(c, ..' ' | '\u{fffe}' | '\u{ffff}');
    let entities = [('&', "&amp;"), ('<', "&lt;"), ('>', "&gt;"), ('"', "&quot;")];
    entities
        .iter()
        .fold(text.replace(is_invalid, "\u{fffd}"), |text, (c, entity)| text.replace(*c, entity))
}
