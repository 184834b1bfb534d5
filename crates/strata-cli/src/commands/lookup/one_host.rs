//! Prints the lookup of one host.

use std::io::Write as _;

use strata_diagnostics::Diagnostics;
use strata_hiera::{DECRYPTED, LookupKey, Terms};
use strata_repository::lookup::HostAnswers;
use strata_site::AnyFleet;
use strata_site::records::{SENSITIVE, redacted_as};
use strata_value::{Key, Map, Marks, Value};
use strata_workspace::Workspace;
use strata_workspace::lookup::{Lookup, LookupStatus, Output};

use super::explain::Explainer;
use super::{Args, variables};
use crate::layers;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};
use crate::terminal;

struct Printer<'a> {
    args: &'a Args,
    report: &'a Report,
    workspace: &'a Workspace,
    host: &'a HostAnswers,
}

pub(super) fn run(args: &Args, workspace: &Workspace, report: &Report) -> Result<Status, Failure> {
    let failed = |errors: Diagnostics| {
        report.show(&errors, workspace.sources());
        Failure::Shown(LookupStatus::of_errors(&errors).into())
    };
    let host = || workspace.one_host(args.single_host_option().unwrap_or("--node"));
    let (facts, warnings) =
        report.while_asking(workspace, "finding the host", host).map_err(failed)?;
    report.show(&warnings, workspace.sources());
    if warnings.has_errors() {
        return Ok(Status::Invalid);
    }
    report.may_go_on()?;
    let request = args.for_one_host(report.global).map_err(failed)?;
    let lookup = workspace.lookup(&facts, &request).map_err(failed)?;
    Printer { args, report, workspace, host: &lookup.host }.print(&lookup)?;
    Ok(lookup.status(&request).into())
}

impl Printer<'_> {
    fn print(&self, lookup: &Lookup) -> Result<(), Failure> {
        self.report.show_warnings(self.workspace);
        self.show(&lookup.warnings);
        self.show(&lookup.errors);
        // A script must not get a value that a warning puts in doubt.
        let warns_first = self.report.global.strict && matches!(lookup.output, Output::Value(..));
        if warns_first {
            self.show(&self.host.warnings);
            self.report.may_go_on()?;
        }
        self.print_output(&lookup.output)?;
        self.show(&lookup.doubts);
        self.show(&self.host.unread_levels);
        if !warns_first {
            self.show(&self.host.warnings);
        }
        for note in &self.host.notes {
            self.show(note);
        }
        self.report.list_files(self.report.global.verbose || self.args.debug, &self.host.sources);
        Ok(())
    }

    fn print_output(&self, output: &Output) -> Result<(), Failure> {
        let format = self.args.format();
        match output {
            Output::Nothing => Ok(()),
            Output::Explanations => self.print_explanations(),
            Output::Value(key, value) if self.args.blame => {
                self.blame(&[(key.clone(), value.clone())])
            }
            Output::Value(_, value) => self.print_answer(value),
            Output::All { values, .. } if self.args.blame => self.blame(values),
            // A shell would go on with the variables that it gets.
            Output::All { is_whole: false, .. } if format.is_bare() => Ok(()),
            Output::All { values, .. } => {
                let entries = values.iter().map(|(key, value)| (key.root(), value.clone()));
                let all = Value::map(entries.collect::<Map>());
                self.print_value(&all, &output::as_data(&all, self.revealed(), format)?)
            }
        }
    }

    fn show(&self, messages: &Diagnostics) {
        self.report.show(messages, &self.host.sources);
    }

    fn blame(&self, found: &[(LookupKey, Value)]) -> Result<(), Failure> {
        if found.is_empty() {
            return Ok(());
        }
        let revealed = if self.args.reveal { DECRYPTED | Marks::SENSITIVE } else { Marks::NONE };
        let entry = |(key, value): &(LookupKey, Value)| {
            (Key::new(key.as_str()), redacted_as(value, revealed, SENSITIVE))
        };
        let value = Value::map(found.iter().map(entry).collect::<Map>());
        let is_settings = self.workspace.about().is_plain;
        let blame = if is_settings { output::settings::blame } else { output::blame::text };
        terminal::show_data(
            &blame(&value, &self.host.sources, self.report.global),
            self.report.global,
        )
    }

    fn revealed(&self) -> Marks {
        if self.args.reveal {
            DECRYPTED | Marks::SENSITIVE
        } else if self.args.all {
            Marks::NONE
        } else {
            DECRYPTED
        }
    }

    fn print_answer(&self, value: &Value) -> Result<(), Failure> {
        self.print_value(value, &output::as_answer(value, self.revealed(), self.args.format())?)
    }

    /// Prints `shown`, which is `marked` without its secrets.
    fn print_value(&self, marked: &Value, shown: &Value) -> Result<(), Failure> {
        // Plain settings read as they do in `merge`.
        let about = self.workspace.about();
        let mut warnings = Diagnostics::new();
        if about.is_plain && about.decrypts && marked.contains_marks() && !self.args.reveal {
            warnings.push(layers::hidden_secrets(marked));
        }
        match self.args.format() {
            Format::Env if about.is_plain => {
                let text = output::shell::assignments(shown, "", &mut warnings)?;
                std::io::stdout().write_all(text.as_bytes())?;
            }
            Format::Yaml if about.is_plain => {
                let text = output::settings::yaml(shown, &self.host.sources);
                terminal::show_data(&text, self.report.global)?;
            }
            format => output::print(shown, format, self.report.global)?,
        }
        self.show(&warnings);
        Ok(())
    }

    fn print_explanations(&self) -> Result<(), Failure> {
        let HostAnswers { sources, options, keys, after_explanation, .. } = self.host;
        let fleet = self.host.fleet.as_deref();
        let explained = keys.iter().filter_map(|it| Some((&it.key, it.explanation.as_ref()?)));
        if self.args.wants_data() {
            let terms = fleet.map_or(Terms::Hiera, <dyn AnyFleet>::terms);
            let mut values = Vec::from_iter(options.as_ref().map(|(_, value)| value.clone()));
            for (_, explanation) in explained {
                let value = explanation.to_value_in(terms, sources);
                values.push(fleet.map_or(value.clone(), |it| variables::added_to(&value, it, 0)));
            }
            let one = if values.len() == 1 { values.pop() } else { None };
            return self.print_answer(&one.unwrap_or_else(|| Value::list(values)));
        }

        let mut parts = Vec::from_iter(options.as_ref().map(|(text, _)| text.clone()));
        for (key, explanation) in explained {
            let writer = Explainer { fleet, host: 0, key, sources, global: self.report.global };
            let mut text = writer.text(explanation, self.args.detail());
            if let Some(fleet) = fleet.filter(|_| !self.args.all) {
                text.push_str(&variables::text(fleet, 0, self.report.global.verbose));
            }
            parts.push(text);
        }
        terminal::show_text(&(parts.join("\n") + after_explanation), self.report.global)
    }
}
