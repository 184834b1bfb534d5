//! `templatefile`.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_eval::{Custom, FunctionError, Functions, Program, Scope, functions};
use strata_syntax::parse_template;
use strata_value::{Kind, Map, Type, Value, secret_content};

use super::cache::{Content, FileCache};
use super::{path_parameter, variables_parameter};
use crate::BY_CONTENT;
use crate::limits::MAX_TEMPLATE_STEPS;

/// A placeholder name. Templates are not in the configuration's source map.
const NAME: &str = "template";

/// `templatefile(path, vars)`. The template sees only `vars`, and may call any function except
/// `templatefile`.
pub(super) fn function(
    cache: &Arc<FileCache>,
    directory: &str,
    shared: &Arc<Functions>,
    per_host: Functions,
) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    let shared = Arc::clone(shared);
    Custom {
        description: "Renders a file in the module as a template.".to_owned(),
        parameters: vec![path_parameter(), variables_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::Dynamic)),
        body: Box::new(move |arguments| {
            let content = cache.file(&directory, arguments)?;
            let program = content.template()?;
            // A declared secret marks the whole result. One by its content marks it only if the template prints it.
            let (plain, marks) = arguments[1].unmark_deep();
            let is_traced = marks == BY_CONTENT && arguments[1].marks().is_empty();
            let variables = variables(if is_traced { &arguments[1] } else { &plain })?;
            let standard = Scope::new().with_functions(functions::terraform());
            let of_module = standard.child().with_functions(&shared);
            let scope = of_module.child().with_functions(&per_host).with_variables(variables);
            let text = program.evaluate_within(&scope, MAX_TEMPLATE_STEPS).map_err(|errors| {
                let error = FunctionError::argument(0, "the template cannot be evaluated");
                // Keep the inner code: only that distinguishes a missing file from a broken
                // template.
                let code = errors.first().map_or("config-template", |error| match error.code {
                    code if code.starts_with("config-") => code,
                    _ => "config-template",
                });
                error.code(code).detail(summarize(content.text_of_template(), &errors))
            })?;
            let text = secret_content::marked(&text, BY_CONTENT);
            Ok(if is_traced { text } else { text.marked(marks) })
        }),
    }
}

fn variables(value: &Value) -> Result<Map, FunctionError> {
    match value.kind() {
        Kind::Object(map) | Kind::Map(map) => Ok(map.clone()),
        _ => Err(FunctionError::argument(1, "it must be an object or a map")
            .hint("pass the template's variables, for example `{ name = local.name }`")),
    }
}

impl Content {
    fn template(&self) -> Result<&Program, FunctionError> {
        let text = self.text()?.as_str().unwrap_or_default();
        let template = self.template.get_or_init(|| {
            let tree = parse_template(text);
            let alone = SourceMap::default();
            let file = alone.add(NAME, tree.text().clone());
            if tree.errors().is_empty() {
                return Ok(Program::of_tree(&tree, &file));
            }
            let errors: Vec<Diagnostic> = tree.diagnostics(&file).iter().cloned().collect();
            Err(summarize(text, &errors))
        });
        template.as_ref().map_err(|why| {
            FunctionError::argument(0, "the file is not a valid template")
                .code("config-template")
                .detail(why.clone())
        })
    }

    fn text_of_template(&self) -> &str {
        self.text().ok().and_then(Value::as_str).unwrap_or_default()
    }
}

fn summarize(text: &str, errors: &[Diagnostic]) -> String {
    let alone = SourceMap::default();
    alone.add(NAME, text.into());
    let mut lines = Vec::new();
    for error in errors.iter().take(5) {
        let location = error.primary.as_ref().and_then(|label| alone.locate(label.span.start));
        lines.push(match location {
            Some(location) => {
                format!("line {}, column {}: {}", location.line, location.column, error.message)
            }
            None => error.message.clone(),
        });
    }
    lines.join("; ")
}
