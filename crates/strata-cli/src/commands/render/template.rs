//! Templates, each in its language.

use std::ffi::OsStr;
use std::path::Path;
use std::sync::Arc;

use clap::ValueEnum;
use strata_ccm::environment::{Environment, Scope};
use strata_ccm::interpolate::Template;
use strata_ccm::jet;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Key, Kind, Map, Marks, Value};

use super::{Seen, at_this_time};
use crate::evaluation::{render, scope};

/// The language of a template.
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
    /// The language that a file's extension stands for, in any letter case.
    pub(super) fn of_path(path: &Path) -> Self {
        let ending = path.extension().and_then(OsStr::to_str).map(str::to_ascii_lowercase);
        match ending.as_deref() {
            Some("jet") => Self::Jet,
            Some("hcl" | "tmpl" | "tftpl") => Self::Hcl,
            _ => Self::Expr,
        }
    }

    /// A warning for a template that is read as HCL because of its extension, but has `{{ }}`. Choria CCM
    /// renders these whatever the file is called.
    pub(super) fn doubt(self, file: &SourceFile) -> Option<Diagnostic> {
        let text = file.text();
        let at = text.find("{{").filter(|at| self == Self::Hcl && text[*at..].contains("}}"))?;
        let message =
            "`{{ }}` is not rendered: the extension of the file stands for a template in HCL";
        Some(
            Diagnostic::warning("template-engine", message)
                .at(file.span(at..at + 2), "")
                .hint("add `--engine expr` to render it, or `--engine hcl` if it is text"),
        )
    }

    /// The text of a template.
    pub(super) fn render(
        self,
        file: &Arc<SourceFile>,
        seen: &Seen<'_>,
    ) -> Result<Value, Diagnostics> {
        let data = seen.data.as_ref().and_then(Value::as_map).cloned().unwrap_or_default();
        let (facts, environ) = (seen.facts.clone(), seen.environ.clone());
        if self == Self::Hcl {
            let variables = [("facts", facts), ("data", data), ("environ", environ)];
            let variables: Map = variables
                .into_iter()
                .map(|(name, map)| (Key::new(name), Value::object(map)))
                .collect();
            // Errors quote the values that they are about, unless these are marked.
            return render(file, &scope(variables.clone())).map_err(|errors| {
                render(file, &scope(with_secret_strings(&variables))).err().unwrap_or(errors)
            });
        }
        let environment = at_this_time(Environment::new(facts, data, environ, seen.outside));
        if self == Self::Jet {
            return jet::Template::parse(file, &jet::Delimiters::default())
                .and_then(|template| template.render(&environment))
                .map_err(|mistake| Diagnostics::from(*mistake));
        }
        Template::compile(file.text(), Scope::Full)
            .and_then(|template| template.text(&environment))
            .map_err(|mistake| mistake.diagnostic(file.span(mistake.range.clone())).into())
    }
}

/// The map with every string in it marked as sensitive.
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
