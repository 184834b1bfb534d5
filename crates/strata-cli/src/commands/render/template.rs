//! Chooses and runs the template engine.

use std::path::Path;
use std::sync::Arc;

use clap::ValueEnum;
use strata_ccm::environment::{Environment, Scope};
use strata_ccm::interpolate::Template;
use strata_ccm::jet;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_expr::missing::Missing;
use strata_value::{Key, Kind, Map, Marks, Value};

use super::{Context, at_this_time};
use crate::evaluation::{render, scope};
use crate::input;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Engine {
    /// Text with `{{ }}` and `${ }`.
    Expr,
    /// Jet, with `[[ ]]`.
    Jet,
    /// HCL, with `${ }` and `%{ }`.
    Hcl,
}

impl Engine {
    /// Extensions match in any letter case.
    pub(super) fn of_path(path: &Path) -> Self {
        match input::extension(path).as_deref() {
            Some("jet") => Self::Jet,
            Some("hcl" | "tmpl" | "tftpl") => Self::Hcl,
            _ => Self::Expr,
        }
    }

    /// Warns about `{{ }}` in a file whose extension implies HCL. CCM would render it regardless of
    /// the name.
    pub(super) fn mismatch_warning(self, file: &SourceFile) -> Option<Diagnostic> {
        let text = file.text();
        let at = text.find("{{").filter(|at| self == Self::Hcl && text[*at..].contains("}}"))?;
        let message = "`{{ }}` is not rendered, because the file extension implies an HCL template";
        Some(
            Diagnostic::warning("template-engine", message)
                .at(file.span(at..at + 2), "")
                .hint("add `--engine expr` to render it, or `--engine hcl` to keep it as is"),
        )
    }

    pub(super) fn render(
        self,
        file: &Arc<SourceFile>,
        context: &Context<'_>,
    ) -> Result<Value, Diagnostics> {
        let data = context.data.as_ref().and_then(Value::as_map).cloned().unwrap_or_default();
        let (facts, environ) = (context.facts.clone(), context.environ.clone());
        if self == Self::Hcl {
            let variables = [
                ("facts", facts),
                ("data", without_missing(&data)),
                ("environ", without_empty(&environ)),
            ];
            let variables: Map = variables
                .into_iter()
                .map(|(name, map)| (Key::new(name), Value::object(map)))
                .collect();
            // Errors quote values unless they are marked, so render again with all strings marked.
            return render(file, &scope(variables.clone())).map_err(|errors| {
                render(file, &scope(with_secret_strings(&variables))).err().unwrap_or(errors)
            });
        }
        let environment = at_this_time(Environment::new(facts, data, environ, context.outside))
            .tracking_missing();
        if self == Self::Jet {
            return jet::Template::parse(file, &jet::Delimiters::default())
                .and_then(|template| template.render(&environment))
                .map_err(|error| Diagnostics::from(*error));
        }
        Template::compile(file.text(), Scope::Full)
            .and_then(|template| template.text(&environment))
            .map_err(|error| error.diagnostic(file.span(error.range.clone())).into())
    }
}

/// Any engine would print such a template as it is.
pub(super) fn refuse_puppet(path: &Path) -> Result<(), Diagnostics> {
    if !matches!(input::extension(path).as_deref(), Some("erb" | "epp")) {
        return Ok(());
    }
    Err(Diagnostic::error("template-engine", "`render` cannot run a template of Puppet")
        .note("it needs the variables of the class that uses it")
        .hint("`strata catalog --node HOST --file PATH` shows the file that it makes")
        .into())
}

/// HCL refuses to print any null, and would misread the type of a missing value.
fn without_missing(data: &Map) -> Map {
    fn plain(value: &Value) -> Value {
        match value.kind() {
            Kind::List(list) => Value::list(list.iter().map(plain).collect::<Vec<_>>()),
            Kind::Map(map) => Value::map(without_missing(map)),
            _ if Missing::of(value).is_some() => Value::NULL,
            _ => value.clone(),
        }
    }
    data.map_values(|_, entry| plain(&entry.value))
}

/// As in CCM's languages, an empty variable is not there.
fn without_empty(environ: &Map) -> Map {
    Map::new(environ.iter().filter(|entry| entry.value.as_str() != Some("")).cloned().collect())
}

fn with_secret_strings(map: &Map) -> Map {
    fn marked(value: &Value) -> Value {
        match value.kind() {
            Kind::String(_) => value.clone().marked(Marks::SENSITIVE),
            Kind::List(list) => Value::list(list.iter().map(marked).collect::<Vec<_>>()),
            Kind::Map(map) => Value::map(with_secret_strings(map)),
            Kind::Object(map) => Value::object(with_secret_strings(map)),
            _ => value.clone(),
        }
    }
    map.iter().map(|entry| (entry.key, marked(&entry.value))).collect()
}
