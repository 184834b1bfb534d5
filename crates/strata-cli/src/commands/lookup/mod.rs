//! `strata lookup`: looks up keys in any kind of site.

mod all;
mod args;
mod explain;
mod format;
mod hosts;
mod not_found;
pub(crate) mod open;
mod table;
mod variables;
mod vault;

use std::io::Write as _;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::{
    DECRYPTED, Detail, Explanation, Facts, Kind, LookupKey, Query, Terms, UnknownLevel, code,
};
use strata_kind_puppet::repository::PuppetSite;
use strata_repository::Settings;
use strata_repository::lookup::HostLookup;
use strata_site::AnyFleet;
use strata_site::records::{SENSITIVE, redacted_as};
use strata_site::search::similar_key;
use strata_value::{Key, Marks, Value};
use strata_workspace::Workspace;

use crate::global::Global;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};
use crate::terminal::{self, Lines, Screen};
use crate::{fleet, layers};
pub(crate) use args::Args;
use explain::Explainer;

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    // Freeing a large site takes time, and the program is about to end.
    let sites = &*args.sites(site)?.leak();
    if args.wants_table() {
        return table::run(args, sites, global, report);
    }
    if args.wants_hosts(&sites[0]) {
        return hosts::run(args, sites, global, report);
    }
    let workspace = &fleet::only_first(sites, report)[0];
    let failed = |errors: Diagnostics| {
        report.show(&errors, workspace.sources());
        Ok(status_of(&errors))
    };
    let host = || workspace.one_host(args.single_host_option().unwrap_or("--node"));
    let (facts, warnings) = match report.while_asking(workspace, "finding the host", host) {
        Ok(host) => host,
        Err(errors) => return failed(errors),
    };
    report.show(&warnings, workspace.sources());
    if warnings.has_errors() {
        return Ok(Status::Invalid);
    }
    report.may_go_on()?;
    let ask = |host: &dyn HostLookup| {
        Command { args, global, report, workspace, facts: &facts, host }.run()
    };
    args.for_one_host(global)
        .and_then(|options| workspace.look_up(&facts, options, ask))
        .unwrap_or_else(failed)
}

struct Command<'a> {
    args: &'a Args,
    global: Global,
    report: &'a Report,
    workspace: &'a Workspace,
    facts: &'a Facts,
    host: &'a dyn HostLookup,
}

impl Command<'_> {
    fn run(&self) -> Result<Status, Failure> {
        for warnings in self.workspace.take_warnings() {
            self.report.show(warnings.diagnostics(), warnings.sources());
        }
        let default = self.args.default.as_deref().map(Value::string);
        let query = Query {
            merge: self.host.merge(),
            value_type: self.args.value_type.as_deref(),
            default: default.as_ref(),
            ..Query::default()
        };
        let outcome = if self.args.all {
            self.all(&query)
        } else if self.args.explain.is_some() || self.args.explain_options {
            self.explain(&query)
        } else {
            self.value(&query)
        }?;
        let unread = self.host.unread_levels();
        self.show(&unread);
        let warnings = self.host.take_warnings();
        self.show(&warnings);
        let outcome = with_unread_levels(outcome, &unread);
        let found = match (&self.args.keys[..], outcome) {
            ([key], Status::Success) => Some(key.as_str()),
            _ => None,
        };
        for note in self.host.notes(found) {
            self.show(&note);
        }
        let is_verbose = self.global.verbose || self.args.debug;
        self.report.list_files(is_verbose, self.host.sources());
        Ok(if warnings.has_errors() && outcome == Status::Success {
            Status::Invalid
        } else {
            outcome
        })
    }

    fn show(&self, messages: &Diagnostics) {
        self.report.show(messages, self.host.sources());
    }

    fn value(&self, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let answer = match self.host.query(&keys, query) {
            Ok(answer) => answer,
            Err(errors) => return Ok(self.failed(errors)),
        };
        let is_past_unread_level = !self.host.unread_levels().is_empty();
        let Some(answer) = answer else {
            if is_past_unread_level {
                return Ok(Status::Operational);
            }
            // A warning may explain why the key is missing.
            self.show(&self.host.take_warnings());
            let doubts = self.host.doubts(&self.host.typed_key(keys[0])?);
            if !doubts.is_empty() {
                self.show(&doubts);
                return Ok(Status::Operational);
            }
            self.show(&self.not_found(&keys, query.merge).into());
            return Ok(Status::NotFound);
        };
        if self.global.strict {
            // A script must not get a value that a warning puts in doubt.
            self.show(&self.host.take_warnings());
            self.report.may_go_on()?;
        }
        let key = self.host.typed_key(&answer.key)?;
        let doubts = self.host.doubts(&key);
        if self.args.blame {
            self.blame(&[(key, answer.value)])?;
        } else {
            let shown = output::as_answer(&answer.value, self.revealed(), self.args.format())?;
            self.print(&answer.value, &shown)?;
        }
        self.show(&doubts);
        Ok(if doubts.is_empty() { Status::Success } else { Status::Operational })
    }

    fn not_found(&self, keys: &[&str], merge: Option<&Value>) -> Diagnostic {
        let error = not_found::with_other_sites(
            missing_keys(self.host, keys),
            self.workspace,
            &self.args.keys,
        );
        let key = self.host.typed_key(keys[0]).ok();
        let Some(key) = key.filter(not_found::may_have_reason) else { return error };
        if let Some(fleet) = self.host.fleet() {
            return not_found::with_reasons(error, fleet, 0, &key, merge);
        }
        match PuppetSite::of(self.workspace).and_then(|tree| tree.fleet_of_one(self.facts)) {
            Ok(fleet) => not_found::with_reasons(error, &fleet, 0, &key, merge),
            Err(_) => error,
        }
    }

    fn blame(&self, found: &[(LookupKey, Value)]) -> Result<(), Failure> {
        if found.is_empty() {
            return Ok(());
        }
        let revealed = if self.args.reveal { DECRYPTED | Marks::SENSITIVE } else { Marks::NONE };
        let entry = |(key, value): &(LookupKey, Value)| {
            let marked = self.host.with_secrets_marked(key, value);
            (Key::new(key.as_str()), redacted_as(&marked, revealed, SENSITIVE))
        };
        let value = Value::map(found.iter().map(entry).collect::<strata_value::Map>());
        let mut screen = Screen::new(self.global, Lines::Verbatim);
        let is_settings = self.workspace.about().is_plain();
        let blame = if is_settings { output::settings::blame } else { output::blame::text };
        screen.write_all(blame(&value, self.host.sources(), self.global).as_bytes())?;
        Ok(screen.finish()?)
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

    /// Prints `shown`, which is `marked` without its secrets.
    fn print(&self, marked: &Value, shown: &Value) -> Result<(), Failure> {
        // Plain settings read as they do in `merge`.
        let about = self.workspace.about();
        let mut warnings = Diagnostics::new();
        if about.is_plain() && about.decrypts && marked.contains_marks() && !self.args.reveal {
            warnings.push(layers::hidden_secrets(marked));
        }
        match self.args.format() {
            Format::Env if about.is_plain() => {
                let text = output::shell::assignments(shown, "", &mut warnings)?;
                std::io::stdout().write_all(text.as_bytes())?;
            }
            Format::Yaml if about.is_plain() => {
                output::settings::print_yaml(shown, self.host.sources(), self.global)?;
            }
            format => output::print(shown, format, self.global)?,
        }
        self.show(&warnings);
        Ok(())
    }

    fn explain(&self, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let parsed = keys.iter().map(|key| self.host.typed_key(key));
        let keys = match parsed.collect::<Result<Vec<_>, _>>() {
            Ok(keys) => keys,
            Err(errors) => return Ok(self.failed(errors)),
        };
        let mut out = String::new();
        let mut values = Vec::new();
        let mut status = Status::NotFound;
        if self.args.explain_options {
            status = Status::Success;
            match self.host.explain_options(keys.first()) {
                Ok((text, value)) => {
                    out.push_str(&text);
                    values.push(value);
                }
                Err(errors) => return Ok(self.failed(errors)),
            }
        }
        let mut errors = Diagnostics::new();
        if let Some(detail) = self.args.explain {
            // Stop at the first key found, as the lookup does.
            for key in &keys {
                let explanation = self.host.explain(key, query);
                status = status_of_explanation(&explanation);
                self.add_explanation(key, &explanation, detail.into(), &mut out, &mut values);
                if let Err(more) = &explanation.result {
                    errors.extend(more.clone());
                }
                if explanation.result.is_ok()
                    && let doubts = self.host.doubts(key)
                    && !doubts.is_empty()
                {
                    errors.extend(doubts);
                    status = Status::Operational;
                }
                if status != Status::NotFound {
                    break;
                }
            }
        }
        out.push_str(&self.host.after_explanation());
        self.print_explanations(&out, values)?;
        self.show(&errors);
        Ok(status)
    }

    fn add_explanation(
        &self,
        key: &LookupKey,
        explanation: &Explanation,
        detail: Detail,
        out: &mut String,
        values: &mut Vec<Value>,
    ) {
        let sources = self.host.sources();
        let fleet = self.host.fleet();
        let terms = fleet.map_or(Terms::Hiera, <dyn AnyFleet>::terms);
        if !out.is_empty() {
            out.push('\n');
        }
        if self.args.wants_data() {
            let value = explanation.to_value_in(terms, sources);
            values.push(fleet.map_or(value.clone(), |it| variables::added_to(&value, it, 0)));
        } else {
            let explainer = Explainer { fleet, host: 0, key, sources, global: self.global };
            out.push_str(&explainer.text(explanation, detail));
            if let Some(fleet) = fleet.filter(|_| !self.args.all) {
                out.push_str(&variables::text(fleet, 0, self.global.verbose));
            }
        }
    }

    fn print_explanations(&self, text: &str, mut values: Vec<Value>) -> Result<(), Failure> {
        if !self.args.wants_data() {
            return terminal::show_text(text, self.global);
        }
        let one = if values.len() == 1 { values.pop() } else { None };
        let value = one.unwrap_or_else(|| Value::list(values));
        self.print(&value, &output::as_answer(&value, self.revealed(), self.args.format())?)
    }

    fn failed(&self, errors: Diagnostics) -> Status {
        let mut errors = self.host.safe_to_show(errors);
        errors.sort();
        self.show(&errors);
        status_of(&errors)
    }
}

/// Read errors, decryption errors and unknown levels are operational. Anything else is invalid
/// input.
fn status_of(errors: &Diagnostics) -> Status {
    Status::of_errors(
        errors,
        &[
            "io",
            code(Kind::Io),
            code(Kind::Decrypt),
            "sops-decrypt",
            "value-unknown",
            UnknownLevel::CODE,
        ],
    )
}

/// Past a level that Strata cannot read, neither a value nor its absence is certain.
fn with_unread_levels(status: Status, unread: &Diagnostics) -> Status {
    if unread.is_empty() { status } else { status.joined(Status::Operational) }
}

fn status_of_explanation(explanation: &Explanation) -> Status {
    match &explanation.result {
        Ok(Some(_)) => Status::Success,
        Ok(None) => Status::NotFound,
        Err(errors) => status_of(errors),
    }
}

const NOT_FOUND_HINT: &str =
    "add `--explain` to see which levels were searched, or find the key with `strata search`";

fn missing_keys(host: &dyn HostLookup, keys: &[&str]) -> Diagnostic {
    let quoted: Vec<String> = keys.iter().map(|key| format!("`{key}`")).collect();
    let message = match quoted.as_slice() {
        [key] => format!("the key {key} was not found"),
        _ => format!("none of the keys {} was found", quoted.join(", ")),
    };
    let found = Diagnostic::error("hiera-not-found", message);
    let first = keys.first().copied().unwrap_or_default();
    let key = host.typed_key(first).unwrap_or_else(|_| LookupKey::root_only(first));
    let names = host.sibling_keys(&key);
    let root = key.root().to_string();
    if names.iter().any(|name| name.as_str() == root) {
        return found.hint(format!(
            "`{root}` exists, but has nothing at that path; look up `{root}` to see its value"
        ));
    }
    match similar_key(first, names.iter().map(LookupKey::as_str)) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found.hint(NOT_FOUND_HINT),
    }
}
