//! `templatefile`.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_eval::{Custom, FunctionError, Functions, Program, Scope, TemplateTrace, functions};
use strata_syntax::parse_template;
use strata_value::{Kind, Map, Type, Value, secret_content};

use super::cache::{Content, FileCache};
use super::{path_parameter, variables_parameter};
use crate::BY_CONTENT;
use crate::limits::MAX_TEMPLATE_STEPS;

const CODE: &str = "config-template";

/// `templatefile(path, vars)`. The template sees only `vars`, and may call any function except
/// `templatefile`.
pub(super) fn function(
    cache: &Arc<FileCache>,
    directory: &str,
    shared: &Arc<Functions>,
    per_host: Functions,
    trace: Option<TemplateTrace>,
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
            let trace = trace.as_ref().map(|trace| trace.in_file(&content.source()));
            let standard =
                Scope::new().with_functions(functions::terraform()).with_trace(trace.as_ref());
            let of_module = standard.child().with_functions(&shared);
            let scope = || of_module.child().with_functions(&per_host);
            let given = variables(if is_traced { &arguments[1] } else { &plain })?;
            let render = |scope: Scope<'_>| program.evaluate_within(&scope, MAX_TEMPLATE_STEPS);
            let Ok(text) = render(scope().with_variables(given)) else {
                // With their marks, the secrets stay out of the messages.
                let marked = scope().keeping_marks().with_variables(variables(&arguments[1])?);
                return Err(content.failure(&render(marked).err().unwrap_or_default()));
            };
            let text = secret_content::marked(&text, BY_CONTENT);
            Ok(if is_traced { text } else { text.marked(marks) })
        }),
    }
}

/// Each variable gets the marks of the whole argument.
fn variables(argument: &Value) -> Result<Map, FunctionError> {
    let (value, marks) = argument.unmark();
    match value.kind() {
        Kind::Object(map) | Kind::Map(map) => {
            Ok(map.map_values(|_, entry| entry.value.clone().marked(marks)))
        }
        _ => Err(FunctionError::argument(1, "it must be an object or a map")
            .hint("pass the template's variables, for example `{ name = local.name }`")),
    }
}

impl Content {
    /// Returns the file that the spans of [`Self::template`] refer to.
    fn source(&self) -> Arc<SourceFile> {
        let text = self.text().ok().and_then(Value::as_str).unwrap_or_default();
        SourceMap::default().add(self.name.as_str(), text.into())
    }

    fn template(&self) -> Result<&Program, FunctionError> {
        let text = self.text()?.as_str().unwrap_or_default();
        let template = self.template.get_or_init(|| {
            let tree = parse_template(text);
            let file = SourceMap::default().add(self.name.as_str(), tree.text().clone());
            if tree.errors().is_empty() {
                return Ok(Program::of_tree(&tree, &file));
            }
            Err(self.failure(&tree.diagnostics(&file).into_iter().collect::<Vec<_>>()))
        });
        template.as_ref().map_err(Clone::clone)
    }

    /// Tells the first error of the template, with its line. Templates are not in the configuration's source map.
    fn failure(&self, errors: &[Diagnostic]) -> FunctionError {
        let Some(error) = errors.first() else {
            return FunctionError::new(format!("`{}` cannot be evaluated", self.name)).code(CODE);
        };
        let alone = SourceMap::default();
        let text = self.text().ok().and_then(Value::as_str).unwrap_or_default();
        alone.add(self.name.as_str(), text.into());
        let location = error.primary.as_ref().and_then(|label| alone.describe(label.span));
        let location = location.unwrap_or_else(|| self.name.clone());
        // Only the inner code tells a missing file from a broken template.
        let code = if error.code.starts_with("config-") { error.code } else { CODE };
        FunctionError {
            hint: error.hint.as_deref().map(Box::from),
            ..FunctionError::new(format!("{location}: {}", error.message)).code(code)
        }
    }
}
