//! `strata lookup`: looks up keys in a Hiera 5 tree.

mod all;
mod args;
mod blame;
mod hosts;
mod merge_in_code;
mod missing;
pub(crate) mod open;
mod options;
mod variables;
mod vault;

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::mem::ManuallyDrop;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_fetch::vault::Vault;
use strata_files::Decrypt;
use strata_hiera::{
    DECRYPTED, Detail, Explanation, Facts, Host, Kind, LookupKey, Query, Tree, UnknownLevel, code,
};
use strata_secrets::HieraEyaml;
use strata_site::{Ciphertext, Fleet};
use strata_value::{Marks, Value};
use strata_workspace::{Settings, Workspace};

pub(crate) use args::Args;
use missing::Summary;

use crate::global::{Global, MessageFormat};
use crate::output;
use crate::report::{Failure, Report, Status};

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    // Freeing a large site takes time, and the program is about to end.
    let workspace = ManuallyDrop::new(args.workspace(site)?);
    if args.wants_hosts(&workspace) {
        return hosts::run(args, &workspace, global, report);
    }
    let failed = |errors: Diagnostics| {
        report.show(&errors, workspace.sources());
        Ok(status_of(&errors))
    };
    let host = || workspace.one_host(args.single_host_option().unwrap_or("--node"));
    let (facts, mut warnings) = match report.while_asking(&workspace, "finding the host", host) {
        Ok(host) => host,
        Err(errors) => return failed(errors),
    };
    let is_for_people =
        !args.strict() && !global.verbose && global.message_format == MessageFormat::Full;
    let summary = (is_for_people && workspace.lacks_facts())
        .then(|| Summary::new(workspace.is_found_in_checkout()));
    if args.strict() {
        warnings.deny_warnings();
    }
    report.show(&warnings, workspace.sources());
    if warnings.has_errors() {
        return Ok(Status::Invalid);
    }
    match report.while_asking(&workspace, "reading the site", || open(args, &workspace, &facts)) {
        Ok((tree, judge)) => {
            let code = if args.follows_code() && judge.is_none() {
                Some(workspace.fleet_of_one(&facts)?)
            } else {
                None
            };
            let merge = args.merge_option(judge.as_ref().or(code.as_ref()))?;
            let mut vault_paths = Vec::new();
            if args.explain.is_some() && !tree.unknown_levels().is_empty() {
                let without_key = tree.twin().with_decrypt(Arc::new(Ciphertext));
                vault_paths = vault::paths(without_key, &facts, &args.keys);
            }
            let vault = vault::open(args.vault)?;
            let tree = match &vault {
                Some(vault) => tree.with_functions(vault.functions()),
                None => tree,
            };
            let command =
                Command { args, global, report, tree: &tree, judge, vault, vault_paths, summary };
            command.run(&tree.host(facts), merge.as_ref())
        }
        Err(errors) => failed(errors),
    }
}

/// Returns the host's tree and, unless this is a plain lookup, the fleet that knows its secrets.
fn open(
    args: &Args,
    workspace: &Workspace,
    host: &Facts,
) -> Result<(Tree, Option<Fleet>), Diagnostics> {
    let is_plain = !args.blame && args.explain.is_none();
    let judge = if is_plain { None } else { Some(workspace.fleet_of_one(host)?) };
    // `--blame` hides secrets, so it needs no key.
    let decrypt: Arc<dyn Decrypt> =
        if args.blame && !args.reveal { Arc::new(Ciphertext) } else { Arc::new(HieraEyaml::new()) };
    Ok((workspace.tree(host)?.with_decrypt(decrypt), judge))
}

struct Command<'a> {
    args: &'a Args,
    global: Global,
    report: &'a Report,
    tree: &'a Tree,
    /// Marks the secrets that a lookup does not know. A plain lookup prints them, as Puppet does.
    judge: Option<Fleet>,
    vault: Option<Vault>,
    /// For `--explain`.
    vault_paths: Vec<String>,
    /// For a host without facts.
    summary: Option<Summary>,
}

impl Command<'_> {
    fn run(&self, host: &Host<'_>, merge: Option<&Value>) -> Result<Status, Failure> {
        let default = self.args.default.as_deref().map(Value::string);
        let query = Query {
            merge,
            value_type: self.args.value_type.as_deref(),
            default: default.as_ref(),
            ..Query::default()
        };
        let outcome = if self.args.all {
            self.all(host, &query)
        } else if self.args.explain.is_some() || self.args.explain_options {
            self.explain(host, &query)
        } else {
            self.value(host, &query)
        }?;
        let warnings = self.warnings(host);
        self.report.show(&warnings, self.tree.sources());
        if !self.summary.as_ref().is_some_and(Summary::is_given) {
            let warning = strata_site::missing_modules_warning(&self.missing_modules());
            self.report
                .show(&warning.map(Diagnostics::from).unwrap_or_default(), self.tree.sources());
        }
        if let ([key], None, Status::Success) = (&self.args.keys[..], &self.args.merge, outcome)
            && let Some(note) = merge_in_code::note(self.tree, host, key)
        {
            self.report.show(&note.into(), self.tree.sources());
        }
        let is_verbose = self.global.verbose || self.args.debug;
        self.report.list_files(is_verbose, self.tree.sources());
        Ok(if warnings.has_errors() && outcome == Status::Success {
            Status::Invalid
        } else {
            outcome
        })
    }

    /// Lists the modules that the lookup needed, and that the Puppetfile has and the checkout lacks.
    fn missing_modules(&self) -> BTreeSet<String> {
        let needed = self.tree.absent_modules();
        if needed.is_empty() {
            return BTreeSet::new();
        }
        let mut missing = strata_site::missing_modules(self.tree);
        missing.retain(|name| needed.contains(name));
        missing
    }

    fn warnings(&self, host: &Host<'_>) -> Diagnostics {
        let warnings = match &self.summary {
            Some(summary) => summary.warnings(host, self.judge.as_ref(), &self.missing_modules()),
            None => host.take_warnings().into_diagnostics(),
        };
        let mut warnings = self.safe_to_show(warnings);
        warnings.extend(self.vault.iter().flat_map(Vault::take_warnings));
        if self.args.strict() {
            warnings.deny_warnings();
        }
        warnings
    }

    fn value(&self, host: &Host<'_>, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let answer = match host.query(&keys, query) {
            Ok(answer) => answer,
            Err(errors) => return Ok(self.failed(errors.diagnostics())),
        };
        let Some(answer) = answer else {
            // A warning may explain why the key is missing.
            self.report.show(&self.warnings(host), self.tree.sources());
            self.report.show(&not_found(host, &keys).into(), self.tree.sources());
            return Ok(Status::NotFound);
        };
        if self.args.strict() {
            // In strict mode a warning suppresses the value.
            let warnings = self.warnings(host);
            if warnings.has_errors() {
                return Ok(self.failed(&warnings));
            }
        }
        if self.args.blame {
            let key = LookupKey::parse(&answer.key, host.dialect())
                .map_err(|it| Diagnostics::from(*it))?;
            self.blame(&[(key, answer.value)])?;
        } else {
            self.print(&answer.value)?;
        }
        Ok(Status::Success)
    }

    fn print(&self, value: &Value) -> Result<(), Failure> {
        let revealed = if self.args.reveal { DECRYPTED | Marks::SENSITIVE } else { DECRYPTED };
        output::print(&output::redacted(value, revealed), self.args.format(), self.global)
    }

    fn explain(&self, host: &Host<'_>, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let parsed = keys.iter().map(|key| LookupKey::parse(key, host.dialect()));
        let keys = match parsed.collect::<Result<Vec<_>, _>>() {
            Ok(keys) => keys,
            Err(error) => return Ok(self.failed(&(*error).into())),
        };
        let mut out = String::new();
        let mut values = Vec::new();
        let mut status = Status::NotFound;
        if self.args.explain_options {
            status = Status::Success;
            match options::explain(host, keys.first(), self.tree.sources()) {
                Ok((text, value)) => {
                    out.push_str(&text);
                    values.push(value);
                }
                Err(errors) => return Ok(self.failed(errors.diagnostics())),
            }
        }
        let mut errors = Diagnostics::new();
        if let Some(detail) = self.args.explain {
            // Stop at the first key found, as the lookup does.
            for key in &keys {
                let explanation = self.explanation(host, key, query);
                status = status_of_explanation(&explanation);
                self.add_explanation(&explanation, detail.into(), &mut out, &mut values);
                if let Err(more) = &explanation.result {
                    errors.extend(more.clone());
                }
                if status != Status::NotFound {
                    break;
                }
            }
        }
        out.push_str(&vault::text(&self.vault_paths));
        self.print_explanations(&out, values)?;
        self.report.show(&errors, self.tree.sources());
        Ok(status)
    }

    fn explanation(&self, host: &Host<'_>, key: &LookupKey, query: &Query<'_>) -> Explanation {
        let explanation = host.explain(key, query);
        match &self.judge {
            Some(judge) => judge.with_explanation_marked(key, explanation),
            None => explanation,
        }
    }

    fn add_explanation(
        &self,
        explanation: &Explanation,
        detail: Detail,
        out: &mut String,
        values: &mut Vec<Value>,
    ) {
        let sources = self.tree.sources();
        if !out.is_empty() {
            out.push('\n');
        }
        if self.args.wants_data() {
            let value = explanation.to_value(sources);
            values.push(
                self.judge.as_ref().map_or(value.clone(), |it| variables::added_to(&value, it, 0)),
            );
        } else {
            let text = if self.global.verbose {
                explanation.full_text(detail, sources)
            } else {
                explanation.text(detail, sources)
            };
            out.push_str(&text);
            if let Some(judge) = self.judge.as_ref().filter(|_| !self.args.all) {
                out.push_str(&variables::text(judge, 0, self.global.verbose));
            }
        }
    }

    fn print_explanations(&self, text: &str, mut values: Vec<Value>) -> Result<(), Failure> {
        if !self.args.wants_data() {
            io::stdout().lock().write_all(text.as_bytes())?;
            return Ok(());
        }
        let one = if values.len() == 1 { values.pop() } else { None };
        self.print(&one.unwrap_or_else(|| Value::list(values)))
    }

    fn safe_to_show(&self, messages: Diagnostics) -> Diagnostics {
        match &self.judge {
            Some(judge) => judge.with_tokens_hidden(messages),
            None => messages,
        }
    }

    fn failed(&self, errors: &Diagnostics) -> Status {
        let mut errors = self.safe_to_show(errors.clone());
        errors.sort();
        self.report.show(&errors, self.tree.sources());
        status_of(&errors)
    }
}

/// Read errors, decryption errors and unknown levels are operational. Anything else is invalid
/// input.
fn status_of(errors: &Diagnostics) -> Status {
    Status::of_errors(errors, &["io", code(Kind::Io), code(Kind::Decrypt), UnknownLevel::CODE])
}

fn status_of_explanation(explanation: &Explanation) -> Status {
    match &explanation.result {
        Ok(Some(_)) => Status::Success,
        Ok(None) => Status::NotFound,
        Err(errors) => status_of(errors),
    }
}

fn not_found(host: &Host<'_>, keys: &[&str]) -> Diagnostic {
    let quoted: Vec<String> = keys.iter().map(|key| format!("`{key}`")).collect();
    let message = match quoted.as_slice() {
        [key] => format!("the key {key} was not found"),
        _ => format!("none of the keys {} was found", quoted.join(", ")),
    };
    let found = Diagnostic::error("hiera-not-found", message);
    let first = keys.first().copied().unwrap_or_default();
    let key =
        LookupKey::parse(first, host.dialect()).unwrap_or_else(|_| LookupKey::root_only(first));
    let names = host.sibling_keys(&key).unwrap_or_default();
    let root = key.root().to_string();
    if names.iter().any(|name| name.as_str() == root) {
        return found.hint(format!(
            "`{root}` exists, but has nothing at that path; look up `{root}` to see its value"
        ));
    }
    match did_you_mean(first, names.iter().map(LookupKey::as_str)) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found.hint("add `--explain` to see which levels were searched"),
    }
}
