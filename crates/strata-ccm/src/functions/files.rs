//! `readFile`, `file`, `template`, `jet`.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_value::{Marks, Value};

use super::Arguments;
use crate::environment::{Environment, Scope};
use crate::go_template;
use crate::interpolate;
use crate::jet::{self, Delimiters};
use crate::message::Unmarked;

/// The maximum depth of nested `template` and `jet` calls. Deeper calls are an error.
pub(crate) const MAX_NESTING: u32 = 8;

/// The maximum number of `template` and `jet` calls per environment. More are an error.
pub(crate) const MAX_RENDERINGS: u32 = 100_000;

/// Ignores extra arguments.
pub(super) fn read_file(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    read(environment, &arguments.text(0, "the path")?)
}

/// Renders an inline template, a `*.templ` file or a `*.jet` file.
pub(super) fn template(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    let given = arguments.text(0, "the template")?;
    if has_extension(&given, ".jet") {
        return render_jet(environment, &given, &Delimiters::default());
    }
    nested(environment, || {
        let is_file = has_extension(&given, ".templ");
        let source = Source::of(environment, &given, is_file)?;
        let render =
            |text: &str| interpolate::Template::compile(text, Scope::Full)?.value(environment);
        let value = render(source.text()).map_err(|error| {
            source.failed(&error.message, error.range.start as u32, error.hint.as_deref())
        })?;
        Ok(value.marked(source.marks))
    })
}

/// Renders an inline Jet template or a `*.jet` file, with optional delimiters.
pub(super) fn jet(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    if !matches!(arguments.len(), 1 | 3) {
        return Err(format!(
            "`jet` takes a template and optionally two delimiters, found {} arguments",
            arguments.len()
        ));
    }
    let template = arguments.text(0, "the template")?;
    if arguments.len() == 1 {
        return render_jet(environment, &template, &Delimiters::default());
    }
    let left = arguments.text(1, "the left delimiter")?;
    let right = arguments.text(2, "the right delimiter")?;
    let delimiters = Delimiters::new(left.as_str(), right.as_str());
    let value = render_jet(environment, &template, &delimiters)?;
    Ok(value.marked(left.marks | right.marks))
}

fn render_jet(
    environment: &Environment<'_>,
    given: &Unmarked,
    delimiters: &Delimiters,
) -> Result<Value, String> {
    render_jet_with(environment, given, has_extension(given, ".jet"), delimiters, |template| {
        template.render(environment)
    })
}

pub(super) fn render_jet_with(
    environment: &Environment<'_>,
    given: &Unmarked,
    is_file: bool,
    delimiters: &Delimiters,
    render: impl FnOnce(jet::Template) -> Result<Value, Box<Diagnostic>>,
) -> Result<Value, String> {
    nested(environment, || {
        let source = Source::of(environment, given, is_file)?;
        let value =
            jet::Template::parse(&source.file, delimiters).and_then(render).map_err(|error| {
                let Diagnostic { message, primary, hint, .. } = *error;
                let at = primary.map_or(0, |label| label.span.start - source.file.base());
                source.failed(&message, at, hint.as_deref())
            })?;
        Ok(value.marked(source.marks))
    })
}

/// Renders a file as a Go template. `render` gets its text and its marks.
pub(super) fn render_go_with(
    environment: &Environment<'_>,
    path: &Unmarked,
    render: impl FnOnce(&str, Marks) -> Result<Value, go_template::Error>,
) -> Result<Value, String> {
    nested(environment, || {
        let source = Source::of(environment, path, true)?;
        render(source.text(), source.marks)
            .map_err(|error| source.failed(&error.message, error.at as u32, None))
    })
}

fn has_extension(text: &Unmarked, extension: &str) -> bool {
    text.as_str().ends_with(extension)
}

fn read(environment: &Environment<'_>, path: &Unmarked) -> Result<Value, String> {
    match environment.world.read_file(path.as_str()) {
        Ok(text) => Ok(text.marked(path.marks)),
        Err(reason) if path.marks.is_empty() => Err(reason),
        Err(_) => {
            Err("cannot read a file; details are hidden because its path is secret".to_owned())
        }
    }
}

/// Runs `render` within [`MAX_NESTING`] and [`MAX_RENDERINGS`].
fn nested(
    environment: &Environment<'_>,
    render: impl FnOnce() -> Result<Value, String>,
) -> Result<Value, String> {
    let nesting = environment.nesting.get();
    if nesting >= MAX_NESTING {
        return Err(format!("template calls are nested more than {MAX_NESTING} levels deep"));
    }
    let renderings = environment.renderings.get();
    if renderings >= MAX_RENDERINGS {
        return Err(format!("more than {MAX_RENDERINGS} template calls"));
    }
    environment.renderings.set(renderings + 1);
    environment.nesting.set(nesting + 1);
    let result = render();
    environment.nesting.set(nesting);
    result
}

struct Source {
    /// The template's name in errors.
    name: String,
    file: Arc<SourceFile>,
    marks: Marks,
}

impl Source {
    fn of(environment: &Environment<'_>, given: &Unmarked, is_file: bool) -> Result<Self, String> {
        let source = |name: String, text: &str, marks| Self {
            name,
            file: SourceMap::default().add("", text.into()),
            marks,
        };
        if !is_file {
            return Ok(source("the template".to_owned(), given.as_str(), given.marks));
        }
        let (text, marks) = read(environment, given)?.unmark();
        match text.as_str() {
            Some(text) => Ok(source(given.shown(), text, marks)),
            None => Err(format!("the template {} is not valid UTF-8", given.shown())),
        }
    }

    fn text(&self) -> &str {
        self.file.text()
    }

    /// Formats an error with its location, unless the template is a secret.
    fn failed(&self, message: &str, at: u32, hint: Option<&str>) -> String {
        let name = &self.name;
        if !self.marks.is_empty() {
            return format!(
                "{name} has an error; details are hidden because its content is secret"
            );
        }
        let (line, column) = self.file.line_column(at);
        let hint = hint.map_or_default(|hint| format!(" ({hint})"));
        format!("in {name}, line {line}, column {column}: {message}{hint}")
    }
}
