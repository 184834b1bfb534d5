//! `--where`.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};
use strata_eval::static_analysis::variables;
use strata_syntax::{ast, schema};
use strata_terraform::Expression;
use strata_value::{Key, Map, Value};

use crate::evaluation::{Text, compile, scope};

pub(super) struct Condition {
    expression: Expression,
    names: Vec<Key>,
    span: Span,
}

impl Condition {
    pub(super) fn new(text: &str, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let (file, tree) = (sources.add("--where", text.into()), Text::Expression.parse(text));
        let expression = compile(&tree, &file)?;
        let syntax = tree.root().expressions().filter_map(ast::Expression::cast);
        let references = syntax.flat_map(|it| variables(schema::Expression::Native(it)));
        let names = references.filter_map(|it| it.root().map(Key::new)).collect();
        Ok(Self { expression, names, span: file.span(0..text.len()) })
    }

    /// Keeps the records for which it is true.
    ///
    /// It may fail for a record, as `count > 1` does where there is no `count`. If it fails for all,
    /// it is probably wrong, and this returns the first error.
    pub(super) fn retain(&self, records: &mut Vec<Value>) -> Result<(), Diagnostics> {
        let (mut error, mut has_worked) = (None, false);
        records.retain(|record| {
            let holds = self.holds(record).map_err(|it| _ = error.get_or_insert(it));
            has_worked |= holds.is_ok();
            holds == Ok(true)
        });
        error.filter(|_| !has_worked).map_or(Ok(()), Err)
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
            let mut bare = Diagnostics::new();
            bare.extend(errors.into_iter().map(|it| Diagnostic { notes: Vec::new(), ..it }));
            bare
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
