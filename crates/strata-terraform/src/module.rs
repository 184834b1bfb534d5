//! [`Module`]: a root module, and the questions that can be asked of it.

use std::collections::HashMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::Scope;
use strata_files::path;
use strata_value::{Key, Map, Value};

use crate::configuration::{Configuration, Declared, object};
use crate::resolve::Target;
use crate::run::Run;
use crate::state::{Kind, Node, Place, State, View};
use crate::{Expression, Host, Inputs, Purpose, RemoteCall, Source, Unreached, VariableFile};

/// A root module with values for its variables, and the local modules that it calls.
#[derive(Debug)]
pub struct Module {
    pub(crate) configuration: Arc<Configuration>,
    pub(crate) state: State,
    directory: String,
}

impl Module {
    /// Reads the module in `directory`, and adds its files to `sources`.
    pub fn load(
        host: &dyn Host,
        directory: &str,
        inputs: &Inputs,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let configuration = Arc::new(Configuration::load(host, directory, inputs, sources)?);
        Ok(Self { configuration, state: State::default(), directory: directory.to_owned() })
    }

    /// Returns the same module with nothing evaluated yet. It reads no file again.
    ///
    /// Its [items](Self::items) and its [review](Self::review) leave out what is `skipped`.
    #[must_use]
    pub fn restarted(&self, purpose: Purpose, skipped: Unreached) -> Self {
        let mut state = State::default();
        state.purpose = purpose;
        state.skipped = skipped;
        let configuration = Arc::clone(&self.configuration);
        Self { configuration, state, directory: self.directory.clone() }
    }

    /// Returns the warnings from loading, such as a value for a variable that does not exist.
    pub fn warnings(&self) -> &Diagnostics {
        &self.configuration.warnings
    }

    /// Lists its own directory and those of its local modules.
    pub fn directories(&self) -> Vec<String> {
        self.configuration
            .modules
            .iter()
            .map(|it| path::join(&self.directory, &it.directory))
            .collect()
    }

    /// Lists the names of the sensitive variables, for each of its [directories](Self::directories).
    pub fn secret_variables(&self) -> Vec<Vec<String>> {
        let of_module = |module: &Declared| {
            let all = module.declarations.variables.iter();
            all.filter(|(_, it)| !it.marks.is_empty()).map(|(name, _)| name.clone()).collect()
        };
        self.configuration.modules.iter().map(of_module).collect()
    }

    /// Lists the calls of modules that it could fetch, if its inputs let it enter any.
    pub fn remote_calls(&self) -> &[RemoteCall] {
        &self.configuration.remote_calls
    }

    /// Lists the files of code and of variables that it was loaded from.
    pub fn files(&self) -> Vec<String> {
        let code = self.configuration.modules.iter().flat_map(|it| &it.declarations.paths);
        let data = self.configuration.variable_files.iter();
        let data = data.filter(|it| it.kind != VariableFile::INPUTS);
        let data = data.map(|it| it.source.name().to_owned());
        code.cloned().chain(data).collect()
    }

    /// Returns the names that expressions can use, with unknown values for the locals and outputs that none
    /// has needed yet.
    pub fn names(&self) -> Map {
        let Configuration { modules, variables, given, .. } = &*self.configuration;
        let declared = &modules[0].declarations;
        let value =
            |kind, name: &str| self.view().value(Node { frame: 0, kind, name: Key::new(name) });
        let local = declared.locals.keys().map(|name| (&**name, value(Kind::Local, name)));
        let output = declared.outputs.keys().map(|name| (&**name, value(Kind::Output, name)));
        let var = variables
            .iter()
            .map(|(name, it)| (&**name, it.clone().unwrap_or_else(|_| Value::dynamic())));
        let entries =
            |map: &Map| map.iter().map(|it| (it.key, it.value.clone())).collect::<Vec<_>>();

        let mut names = entries(&modules[0].names);
        names.push((Key::new("local"), object(local)));
        if !declared.outputs.is_empty() {
            names.push((Key::new("output"), object(output)));
        }
        names.extend(entries(given));
        names.push((Key::new("var"), object(var)));
        names.into_iter().collect()
    }

    /// Evaluates an expression in the module, with the functions of `scope`.
    ///
    /// Only the expression itself sees the variables of `scope`, which hide the module's names.
    pub fn evaluate(
        &mut self,
        expression: &Expression,
        scope: &Scope<'_>,
    ) -> Result<Value, Diagnostics> {
        // A file that an expression failed to read may be there now.
        self.state.failures.clear();
        let place = place_in(scope, expression);
        Run::new(&self.configuration, &mut self.state, scope)
            .validated(|run| run.prepare(&place, expression))?;
        expression.evaluate(&scope.child().with_variables(self.names_for(
            expression,
            scope,
            &HashMap::new(),
        )))
    }

    /// Like [`Self::evaluate`], but shows the arguments of resources, as in `aws_instance.web[0].tags`.
    ///
    /// A provider adds attributes that are not written, and converts those that are. So a result that needs
    /// another attribute or calls a function is that of [`Self::evaluate`], for which resources are unknown.
    pub fn inspect(
        &mut self,
        expression: &Expression,
        scope: &Scope<'_>,
    ) -> Result<Value, Diagnostics> {
        let value = self.evaluate(expression, scope)?;
        if !value.contains_unknown() {
            return Ok(value);
        }
        let place = place_in(scope, expression);
        let mut written = HashMap::new();
        for reference in &expression.references {
            let Ok(Target::Objects(objects)) = self.configuration.target(0, reference) else {
                continue;
            };
            for object in objects.iter().filter(|it| it.source != Source::Module) {
                let node = Node { frame: 0, kind: Kind::Instances, name: object.key };
                // The arguments may fail where the expression needs none of them.
                if place.names.get(reference.root).is_none()
                    && let Ok((arguments, _)) =
                        Run::new(&self.configuration, &mut self.state, scope).arguments_of(node)
                {
                    written.insert(node.name, arguments);
                }
            }
        }
        let mut names = self.names_for(expression, scope, &written).entries().to_vec();
        names.retain(|it| place.names.get(it.key).is_none());
        names.extend(place.names.iter().cloned());
        let without_functions = Scope::new().with_variables(Map::new(names)).keeping_marks();
        Ok(expression.evaluate(&without_functions).unwrap_or(value))
    }

    pub(crate) fn view(&self) -> View<'_> {
        View { configuration: &self.configuration, state: &self.state }
    }

    /// Returns the names of the module that `scope` does not hide.
    fn names_for(
        &self,
        expression: &Expression,
        scope: &Scope<'_>,
        objects: &HashMap<Key, Value>,
    ) -> Map {
        let names = self
            .view()
            .names(&place_in(scope, expression), expression, &|it| objects.get(&it).cloned());
        let visible =
            names.iter().filter(|it| it.key == Key::new("var") || scope.variable(it.key).is_none());
        visible.map(|it| (it.key, it.value.clone())).collect()
    }
}

/// Returns the place of an expression in the root module, with the variables of `scope` that it uses.
fn place_in(scope: &Scope<'_>, expression: &Expression) -> Place<'static> {
    let roots =
        expression.references.iter().map(|it| it.root).filter(|root| *root != Key::new("var"));
    let names = roots.filter_map(|root| Some((root, scope.variable(root)?.clone())));
    Place { names: names.collect(), ..Place::default() }
}
