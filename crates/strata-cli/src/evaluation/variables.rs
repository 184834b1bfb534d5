//! The variables that expressions see, from files and the command line.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_syntax::{Tree, is_identifier};
use strata_value::{Entry, Key, Map, Origin};

use super::{Text, compile, file, scope};

#[derive(clap::Args, Debug)]
pub(crate) struct Variables {
    /// A YAML, JSON or HCL file of variables; repeatable, and the last file wins
    #[arg(
        short = 's',
        long = "scope",
        alias = "vars",
        value_name = "FILE",
        help_heading = "Variables"
    )]
    vars: Vec<PathBuf>,
    /// Set a variable, for example `port=80` or `name='"web"'`; it can use and override those from
    /// files and earlier options
    #[arg(long, value_name = "NAME=EXPR", value_parser = assignment, help_heading = "Variables")]
    var: Vec<(String, String)>,
}

fn assignment(text: &str) -> Result<(String, String), String> {
    let (name, expression) =
        text.split_once('=').ok_or("write `NAME=EXPR`, for example `port=80`")?;
    if is_identifier(name) {
        Ok((name.to_owned(), expression.to_owned()))
    } else {
        Err(format!("`{name}` is not a valid variable name"))
    }
}

impl Variables {
    /// Errors in all files are reported together.
    pub(crate) fn load(&self, sources: &SourceMap) -> Result<Map, Diagnostics> {
        let mut entries: Vec<Entry> = Vec::new();
        let mut errors = Diagnostics::new();
        for path in &self.vars {
            match file::variables(path, sources) {
                Ok(variables) => entries.extend(variables.iter().cloned()),
                Err(more) => errors.extend(more),
            }
        }
        let mut variables = Map::new(entries);
        if !errors.is_empty() {
            return Err(errors);
        }
        for (name, expression) in &self.var {
            let file = sources.add(format!("--var {name}"), expression.as_str().into());
            let tree = Text::Expression.parse(expression);
            match compile(&tree, &file).and_then(|it| it.evaluate(&scope(variables.clone()))) {
                Ok(value) => variables = with(&variables, name, value),
                Err(more) if is_perhaps_text(&tree, &more) => {
                    errors.push(no_expression(name, &file));
                }
                Err(more) => errors.extend(more),
            }
        }
        if errors.is_empty() { Ok(variables) } else { Err(errors) }
    }
}

/// Whether the quotes of a string were likely forgotten. Errors would then quote the string, which may be a secret.
fn is_perhaps_text(tree: &Tree, errors: &Diagnostics) -> bool {
    !tree.errors().is_empty() || errors.iter().any(|error| error.code == "hcl-unknown-variable")
}

fn no_expression(name: &str, file: &SourceFile) -> Diagnostic {
    let message = format!("the value of `--var {name}` is not a valid expression");
    Diagnostic::error("hcl-unknown-variable", message)
        .at(file.span(0..0), "")
        .hint(format!("if it is a string, put it in quotes twice: `--var '{name}=\"…\"'`"))
        .note("for a variable of a Terraform module, `-var` with one dash needs no quotes")
        .hide_source()
}

pub(crate) fn with(variables: &Map, name: &str, value: strata_value::Value) -> Map {
    let entry = Entry { key: Key::new(name), key_origin: Origin::NONE, value };
    variables.with_changes([], vec![entry])
}
