//! The output of `:help`, `:functions` and `:vars`.

use std::fmt::{Display, Write as _};

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_eval::type_expression::type_string;
use strata_value::{Key, Map};

use super::command::COMMANDS;
use crate::evaluation::all_functions;

pub(super) fn overview() -> String {
    let mut text = String::from("Type an expression to evaluate it, for example `upper(\"a\")`.\n");
    text.push_str("`name = expression` defines a variable for this session.\n\n");
    let rows = COMMANDS.iter().map(|(_, name, argument, does)| {
        (format!(":{name} {argument}").trim_end().to_owned(), *does)
    });
    let keys = [
        ("Tab", "complete a variable, an attribute or a function"),
        ("Ctrl-R", "search the history"),
        ("Ctrl-C", "discard the line"),
        ("Ctrl-D", "exit"),
    ];
    let keys = keys.map(|(key, does)| (key.to_owned(), does));
    text + &columns(&rows.chain(keys).collect::<Vec<_>>())
}

pub(super) fn function(name: &str) -> Result<String, Box<Diagnostic>> {
    let table = all_functions();
    let Some(function) = table.get(Key::new(name)) else {
        let error = Diagnostic::error("usage", format!("unknown function `{name}`"));
        return Err(Box::new(match did_you_mean(name, table.names()) {
            Some(close) => error.hint(format!("did you mean `{close}`?")),
            None => error.hint(format!("search the descriptions with `:functions {name}`")),
        }));
    };
    let mut text = format!("{}\n\n{}\n", function.signature(name), function.description());
    let rows: Vec<_> = function.parameters().map(|it| (it.name, it.description)).collect();
    if !rows.is_empty() {
        let _ = write!(text, "\n{}", columns(&rows));
    }
    Ok(text)
}

pub(super) fn functions(part: &str) -> String {
    let part = part.to_lowercase();
    let table = all_functions();
    let mut rows = Vec::new();
    for name in table.names() {
        let Some(function) = table.get(Key::new(name)) else { continue };
        if name.contains(&part) || function.description().to_lowercase().contains(&part) {
            rows.push((name, function.description()));
        }
    }
    if rows.is_empty() { format!("no function matches `{part}`") } else { columns(&rows) }
}

pub(super) fn variables(variables: &Map) -> String {
    if variables.is_empty() {
        return "no variables; define one with `name = expression`".to_owned();
    }
    let rows = variables.sorted().into_iter();
    let rows = rows.map(|entry| (entry.key.to_string(), type_string(&entry.value.ty())));
    columns(&rows.collect::<Vec<_>>())
}

fn columns(rows: &[(impl AsRef<str>, impl Display)]) -> String {
    let width = rows.iter().map(|(first, _)| first.as_ref().chars().count()).max().unwrap_or(0);
    let mut text = String::new();
    for (first, second) in rows {
        let _ = writeln!(text, "  {:width$}  {second}", first.as_ref());
    }
    text
}
