//! `strata lookup`: looks up keys in a Hiera 5 tree.

mod all;
mod args;
mod facts;
mod layout;
mod modules;
mod options;

use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, did_you_mean};
use strata_hiera::{
    DECRYPTED, Detail, Explanation, Kind, LookupKey, MapScope, Node, Query, Tree, UnknownLevel,
    code,
};
use strata_secrets::HieraEyaml;
use strata_sources::Files;
use strata_value::{Marks, Value};

pub(crate) use args::{Args, DialectName};

use crate::global::Global;
use crate::output;
use crate::report::{Failure, Report, Status};

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    let mut warnings = Diagnostics::new();
    let (scope, environment) = match facts::scope(args, &sources, &mut warnings) {
        Ok(scope) => scope,
        Err(errors) => {
            report.show(&errors, &sources);
            return Ok(status_of(&errors));
        }
    };
    if args.strict() {
        warnings.deny_warnings();
    }
    report.show(&warnings, &sources);
    if warnings.has_errors() {
        return Ok(Status::Invalid);
    }
    let layout = layout::layout(args, environment.as_deref())?;
    let tree = Tree::new(layout, Arc::new(Files::unconfined()))
        .with_sources(Arc::clone(&sources))
        .with_decrypt(Arc::new(HieraEyaml::new()))
        .with_assumed_missing(args.assume_missing.iter().cloned());
    let tree = match &args.datadir {
        Some(directory) if directory.is_dir() => tree.with_datadir(layout::text(directory)),
        Some(directory) => return Err(no_directory(directory).into()),
        None => tree,
    };
    check_assumed(args, &tree)?;
    let command = Command { args, global, report, tree: &tree, scope: &scope };
    let status = command.run()?;
    Ok(status)
}

struct Command<'a> {
    args: &'a Args,
    global: Global,
    report: &'a Report,
    tree: &'a Tree,
    scope: &'a MapScope,
}

impl Command<'_> {
    fn run(&self) -> Result<Status, Failure> {
        let node = Node::new(self.tree, self.scope, self.args.dialect());
        let merge = self.args.merge_option()?;
        let default = self.args.default.as_deref().map(Value::string);
        let query = Query {
            merge: merge.as_ref(),
            value_type: self.args.value_type.as_deref(),
            default: default.as_ref(),
            ..Query::default()
        };
        let outcome = if self.args.all {
            self.all(&node, &query)
        } else if self.args.explain.is_some() || self.args.explain_options {
            self.explain(&node, &query)
        } else {
            self.value(&node, &query)
        }?;
        let warnings = self.warnings(&node);
        self.report.show(&warnings, self.tree.sources());
        let is_verbose = self.global.verbose || self.args.debug;
        self.report.list_files(is_verbose, self.tree.sources());
        Ok(if warnings.has_errors() && outcome == Status::Success {
            Status::Invalid
        } else {
            outcome
        })
    }

    fn warnings(&self, node: &Node<'_>) -> Diagnostics {
        let mut warnings = node.take_warnings();
        if self.args.strict() {
            warnings.deny_warnings();
        }
        warnings
    }

    fn value(&self, node: &Node<'_>, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let answer = match node.lookup(&keys, query) {
            Ok(answer) => answer,
            Err(errors) => return Ok(self.failed(&errors)),
        };
        let Some(answer) = answer else {
            // A warning may explain why the key is missing.
            self.report.show(&self.warnings(node), self.tree.sources());
            self.report.show(&not_found(node, &keys).into(), self.tree.sources());
            return Ok(Status::NotFound);
        };
        if self.args.strict() {
            // In strict mode a warning suppresses the value.
            let warnings = self.warnings(node);
            if warnings.has_errors() {
                return Ok(self.failed(&warnings));
            }
        }
        self.print(&answer.value)?;
        Ok(Status::Success)
    }

    fn print(&self, value: &Value) -> Result<(), Failure> {
        let revealed = if self.args.reveal { DECRYPTED | Marks::SENSITIVE } else { DECRYPTED };
        output::print(&output::redacted(value, revealed), self.args.format(), self.global)
    }

    fn explain(&self, node: &Node<'_>, query: &Query<'_>) -> Result<Status, Failure> {
        let keys: Vec<&str> = self.args.keys.iter().map(String::as_str).collect();
        let parsed = keys.iter().map(|key| LookupKey::parse(key, node.dialect()));
        let keys = match parsed.collect::<Result<Vec<_>, _>>() {
            Ok(keys) => keys,
            Err(error) => return Ok(self.failed(&(*error).into())),
        };
        let mut out = String::new();
        let mut values = Vec::new();
        let mut status = Status::NotFound;
        if self.args.explain_options {
            status = Status::Success;
            match options::explain(node, keys.first(), self.tree.sources()) {
                Ok((text, value)) => {
                    out.push_str(&text);
                    values.push(value);
                }
                Err(errors) => return Ok(self.failed(&errors)),
            }
        }
        let mut errors = Diagnostics::new();
        if let Some(detail) = self.args.explain {
            // Stop at the first key found, as the lookup does.
            for key in &keys {
                let explanation = node.explain(key, query);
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
        self.print_explanations(&out, values)?;
        self.report.show(&errors, self.tree.sources());
        Ok(status)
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
            values.push(explanation.to_value(sources));
        } else {
            let text = if self.global.verbose {
                explanation.full_text(detail, sources)
            } else {
                explanation.text(detail, sources)
            };
            out.push_str(&text);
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

    fn failed(&self, errors: &Diagnostics) -> Status {
        let mut errors = errors.clone();
        errors.sort();
        self.report.show(&errors, self.tree.sources());
        status_of(&errors)
    }
}

fn no_directory(path: &Path) -> Diagnostics {
    Diagnostic::error("usage", format!("cannot find the directory `{}`", path.display()))
        .hint("check `--datadir`")
        .into()
}

/// Rejects an `--assume-missing` that would have no effect.
fn check_assumed(args: &Args, tree: &Tree) -> Result<(), Diagnostics> {
    if args.assume_missing.is_empty() {
        return Ok(());
    }
    let unknown = tree.unknown_levels();
    let Some(wrong) = args.assume_missing.iter().find(|name| !unknown.contains(name)) else {
        return Ok(());
    };
    let message = format!("no level `{wrong}` has a function that Strata cannot run");
    let error = Diagnostic::error("usage", message);
    let error = match did_you_mean(wrong, unknown.iter().map(String::as_str)) {
        Some(close) => error.hint(format!("did you mean `{close}`?")),
        None if unknown.is_empty() => error.hint("remove `--assume-missing`"),
        None => error.hint(format!("the levels are `{}`", unknown.join("`, `"))),
    };
    Err(error.into())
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

fn not_found(node: &Node<'_>, keys: &[&str]) -> Diagnostic {
    let quoted: Vec<String> = keys.iter().map(|key| format!("`{key}`")).collect();
    let message = match quoted.as_slice() {
        [key] => format!("the key {key} was not found"),
        _ => format!("none of the keys {} was found", quoted.join(", ")),
    };
    let found = Diagnostic::error("hiera-not-found", message);
    let first = keys.first().copied().unwrap_or_default();
    let key =
        LookupKey::parse(first, node.dialect()).unwrap_or_else(|_| LookupKey::root_only(first));
    let names = node.keys_beside(&key).unwrap_or_default();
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
