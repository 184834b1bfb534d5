//! The `--if` of `edit` and `query`, and the records that it tests.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span};
use strata_edit::select::Found;
use strata_eval::static_analysis::variables;
use strata_site::records::{list, number, record, writable};
use strata_syntax::{ast, schema};
use strata_terraform::Expression;
use strata_value::{Key, Map, Value};

use crate::evaluation::{Text, compile, scope};

pub(crate) struct Condition {
    expression: Expression,
    names: Vec<Key>,
    span: Span,
}

/// How a condition has fared so far.
///
/// It may fail for a record, as `count > 1` does where there is no `count`. If it fails for all, it is
/// probably wrong.
#[derive(Default)]
pub(crate) struct Trial {
    first_error: Option<Diagnostics>,
    has_worked: bool,
}

impl Trial {
    /// Returns the first error, if the condition has worked in none of the trials.
    pub(crate) fn failure<'t>(mut trials: impl Iterator<Item = &'t Self> + Clone) -> Diagnostics {
        if trials.clone().any(|trial| trial.has_worked) {
            return Diagnostics::new();
        }
        trials.find_map(|trial| trial.first_error.clone()).unwrap_or_default()
    }
}

impl Condition {
    pub(crate) fn new(text: &str, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let (file, tree) = (sources.add("--if", text.into()), Text::Expression.parse(text));
        let expression = compile(&tree, &file)?;
        let syntax = tree.root().expressions().filter_map(ast::Expression::cast);
        let references = syntax.flat_map(|it| variables(schema::Expression::Native(it)));
        let names = references.filter_map(|it| it.root().map(Key::new)).collect();
        Ok(Self { expression, names, span: file.span(0..text.len()) })
    }

    /// Whether it is true for a record. One for which it fails is left out.
    pub(crate) fn keeps(&self, record: &Value, trial: &mut Trial) -> bool {
        match self.holds(record) {
            Ok(holds) => {
                trial.has_worked = true;
                holds
            }
            Err(errors) => {
                trial.first_error.get_or_insert(errors);
                false
            }
        }
    }

    fn holds(&self, record: &Value) -> Result<bool, Diagnostics> {
        let get = |value: &Value, name: Key| {
            value.as_map().and_then(|it| it.get(name)).cloned().unwrap_or(Value::NULL)
        };
        let value = get(record, Key::new("value"));
        let names = self.names.iter().map(|name| match name.as_str() {
            Some("self") => (*name, value.clone()),
            Some("match") => (*name, record.clone()),
            _ => (*name, get(&value, *name)),
        });
        let result = self.expression.evaluate(&scope(names.collect::<Map>()));
        // The notes of an error show values, and the files may hold secrets.
        let result = result.map_err(|errors| {
            errors
                .into_iter()
                .map(|it| Diagnostic { notes: Vec::new(), ..it })
                .collect::<Diagnostics>()
        })?;
        result.as_bool().ok_or_else(|| {
            Diagnostic::error(
                "usage",
                format!("the condition is {}, not true or false", result.kind_phrase()),
            )
            .at(self.span, "")
            .hint("compare it, for example `count != null`")
            .into()
        })
    }
}

pub(crate) fn describe(found: Found<'_>, file: &SourceFile) -> Value {
    let [(line, column), (end_line, _)] =
        [found.range().start, found.range().end].map(|at| file.line_column(at as u32));
    let (name, labels) =
        found.names().split_first().map_or((None, &[][..]), |it| (Some(it.0), it.1));
    let kind = match name {
        _ if found.is_block() => "block",
        Some(_) => "attribute",
        None => "element",
    };
    record([
        ("file", Value::string(file.name())),
        ("line", number(line)),
        ("column", number(column)),
        ("end_line", number(end_line)),
        ("path", Value::string(found.path())),
        ("kind", Value::string(kind)),
        ("name", name.map_or(Value::NULL, Value::string)),
        ("labels", list(labels.iter().map(Value::string))),
        ("value", writable(&found.value())),
        ("source", Value::string(found.source())),
    ])
}
