//! `render` and `write` (CCM's manual, "Scaffold", "Built-in functions").

use std::cell::RefCell;

use strata_expr::Environment as ExprEnvironment;
use strata_go::path::{base, clean};
use strata_value::{Key, Map, Type, Value};

use super::files::{render_go_with, render_jet_with};
use crate::environment::{ENVIRON, Environment};
use crate::go_template;
use crate::jet::Delimiters;
use crate::message::Unmarked;

/// A directory of Jet or Go templates.
#[derive(Clone, Debug)]
pub struct Scaffold {
    directory: String,
    delimiters: Delimiters,
    engine: Engine,
}

#[derive(Clone, Copy, Debug)]
enum Engine {
    Jet,
    Go,
}

impl Scaffold {
    /// Creates a scaffold of Jet templates.
    ///
    /// `directory` is a path for [`World::read_file`](crate::environment::World::read_file).
    pub const fn new(directory: String, delimiters: Delimiters) -> Self {
        Self { directory, delimiters, engine: Engine::Jet }
    }

    /// Creates a scaffold of Go templates, which can call the common functions of Sprig.
    pub const fn of_go_templates(directory: String, delimiters: Delimiters) -> Self {
        Self { directory, delimiters, engine: Engine::Go }
    }

    /// Renders one template. Returns its output, and the relative paths and contents that it passes
    /// to `write`. An error names the template, line and column.
    pub fn render(
        &self,
        name: &str,
        environment: &Environment<'_>,
    ) -> Result<(Value, Vec<(String, Value)>), String> {
        let functions = Functions {
            scaffold: self,
            environment,
            written: RefCell::default(),
            go: go_template::State::default(),
        };
        let output = functions.render(name, None)?;
        // A secret that the template branched on may have chosen the content.
        let written = functions.written.take().into_iter();
        let written =
            written.map(|(path, content)| (path, content.marked(output.marks()))).collect();
        Ok((output, written))
    }
}

struct Functions<'f> {
    scaffold: &'f Scaffold,
    environment: &'f Environment<'f>,
    written: RefCell<Vec<(String, Value)>>,
    go: go_template::State,
}

impl Functions<'_> {
    fn render(&self, name: &str, context: Option<&Value>) -> Result<Value, String> {
        let Scaffold { directory, delimiters, engine } = self.scaffold;
        let path = Unmarked::of(&Value::string(format!("{directory}/{name}")));
        match engine {
            Engine::Jet => render_jet_with(self.environment, &path, true, delimiters, |template| {
                template.render_in_scaffold(self, context)
            }),
            Engine::Go => render_go_with(self.environment, &path, |text, marks| {
                self.go.mark_output(marks);
                let data = context.cloned().unwrap_or_else(|| self.go_data());
                go_template::render(base(name), text, delimiters, &data, self, &self.go)
            }),
        }
    }

    /// Returns the first `.` of a Go template, with the names that Jet has as variables.
    fn go_data(&self) -> Value {
        // With the type, `index .environ "UNSET"` is an empty string, as in Go.
        let environ = self.environment.part(ENVIRON).as_map().cloned().unwrap_or_default();
        let environ = Value::map(environ.with_element_type(Type::String));
        let mut entries = Vec::new();
        for (names, value) in [
            (["facts", "Facts"], self.environment.facts()),
            (["data", "Data"], self.environment.data()),
            (["environ", "Environ"], &environ),
        ] {
            entries.extend(names.map(|name| (Key::new(name), value.clone())));
        }
        Value::map(Map::from_iter(entries))
    }
}

impl ExprEnvironment for Functions<'_> {
    fn variable(&self, name: Key) -> Option<&Value> {
        self.environment.variable(name)
    }

    fn call(&self, function: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        match (function, arguments) {
            ("render", [path, context @ ..]) => {
                Some(inside(path).and_then(|path| self.render(&path, context.first())))
            }
            ("write", [path, content]) => Some(inside(path).map(|path| {
                self.written.borrow_mut().push((path, content.clone()));
                Value::text("")
            })),
            _ => self.environment.call(function, arguments),
        }
    }

    fn method(&self, of: &Value, name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        self.environment.method(of, name, arguments)
    }

    fn tracks_missing(&self) -> bool {
        self.environment.tracks_missing()
    }

    fn omits_empty(&self, map: &Map, key: Key) -> bool {
        self.environment.omits_empty(map, key)
    }
}

fn inside(path: &Value) -> Result<String, String> {
    let path = clean(&format!("./{}", path.as_str().ok_or("the path cannot be a secret")?));
    if matches!(path.split('/').next(), Some("." | "..")) {
        return Err(format!("`{path}` is not a file inside the scaffold"));
    }
    Ok(path)
}
