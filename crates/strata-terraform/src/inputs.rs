//! The values of variables (Terraform, "Variable definition precedence").

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span, did_you_mean};
use strata_files::{Files, path};
use strata_syntax::{Parsed, ast, schema};
use strata_value::{Entry, Key, Map, Value};

use crate::declarations::{diagnostics, with_body};
use crate::located::origin;
use crate::overlay::Overlay;
use crate::passed::{input_files, passed};
use crate::terragrunt::{Argument, Handover};
use crate::traces::{Trace, Traces};
use crate::variable::{Assigned, Variable, constant};
use crate::variable_files::variable_file;
use crate::{
    FetchedPackages, Host, InstalledModule, ParsedModules, VariableFile, arguments, digest,
    encrypted,
};

/// What the caller adds to the module's own files and the environment.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// The options of Terraform's command line, in order.
    pub options: Vec<Input>,
    /// Names that all expressions see. They override everything, including resources.
    /// Each is also available under `var`, as is each entry of one called `var`.
    pub given: Map,
    /// Whether `terraform.workspace` is unknown instead of `default`, unless the user has chosen one.
    pub is_any_workspace: bool,
    /// The modules that were read already.
    pub parsed: Arc<ParsedModules>,
    /// The modules that are not local, and that a call may enter.
    pub installed: Vec<InstalledModule>,
    /// The [places](crate::RemoteCall::place) of the fetched modules that no call may enter.
    pub opaque: BTreeSet<String>,
    /// The files of the host, if they have fetched modules or those of a unit.
    pub(crate) overlay: Option<Arc<Overlay>>,
    pub(crate) unit: Option<Arc<Handover>>,
    pub(crate) workspace: WorkspaceChoice,
    /// Whether `path.cwd` is the directory of the root module, wherever the user is.
    pub(crate) starts_in_root: bool,
}

impl Inputs {
    /// Lets calls enter fetched modules, and lists the remote ones. The host must have the returned files instead of `files`.
    pub fn enter_fetched(
        &mut self,
        files: Arc<dyn Files>,
        fetched: Option<Arc<dyn FetchedPackages>>,
    ) -> Arc<dyn Files> {
        self.overlay.insert(Arc::new(Overlay::new(files, fetched))).clone()
    }
}

/// Decides the form of [items](crate::Module::items).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purpose {
    /// They are what a provider gets.
    #[default]
    Values,
    /// A call of `jsonencode` or `yamlencode` stands for its argument, whose known members can be compared.
    Comparison,
    /// Likewise, and an unknown attribute or variable is a string with its name. Such values are only illustrations.
    Sketch,
}

#[derive(Clone, Debug, Default)]
pub(crate) enum WorkspaceChoice {
    /// That of `TF_WORKSPACE` or of `terraform workspace select`, if any.
    #[default]
    OfMachine,
    Named(String),
    None,
}

/// An option that sets variables.
#[derive(Clone, Debug)]
pub enum Input {
    /// `-var-file=FILE`
    File(Arc<SourceFile>),
    /// `-var NAME=VALUE`. The file holds only the value.
    Variable(String, Arc<SourceFile>),
}

pub(crate) struct Assignments<'m> {
    variables: &'m BTreeMap<String, Variable>,
    /// For each variable, the places that set it. The last one wins.
    pub(crate) settings: BTreeMap<String, Vec<Setting>>,
    pub(crate) messages: Diagnostics,
    pub(crate) files: Vec<VariableFile>,
    pub(crate) traces: Traces,
    /// Whether code that Strata has not read may declare further variables.
    takes_any: bool,
}

/// One place that sets a variable of the root module.
#[derive(Debug)]
pub(crate) struct Setting {
    /// The kind of place, such as `-var-file`.
    pub(crate) kind: &'static str,
    pub(crate) span: Span,
    /// An invalid value only matters if nothing replaces it, and if an expression uses it.
    pub(crate) assigned: Result<Assigned, Diagnostics>,
}

impl<'m> Assignments<'m> {
    /// `names` are the entries of the directory.
    pub(crate) fn read(
        variables: &'m BTreeMap<String, Variable>,
        host: &dyn Host,
        (directory, names): (&str, &[String]),
        inputs: &Inputs,
        sources: &SourceMap,
    ) -> Self {
        let unit = inputs.unit.as_deref();
        let mut all = Self {
            variables,
            settings: BTreeMap::new(),
            messages: Diagnostics::new(),
            files: Vec::new(),
            traces: unit.map_or_default(|it| it.traces.clone()),
            takes_any: unit.is_some_and(|it| it.has_unread_code),
        };
        if let Some(unit) = unit {
            if let Some(unknown) = &unit.other_inputs {
                all.cover(None, "inputs", unknown);
            }
            all.pass(&unit.inputs, "inputs");
            all.files = input_files(unit, sources);
        }
        for (name, variable) in variables {
            let key = format!("TF_VAR_{name}");
            if let Some(text) = host.environment(&key) {
                let file = sources.add_private(format!("<{key}>"), text.into());
                all.set_text(name, "environment", variable, &file);
            }
        }
        if let Some(unit) = unit {
            all.pass(&unit.environment, "env_vars");
        }
        let is_main =
            |name: &&String| matches!(&***name, "terraform.tfvars" | "terraform.tfvars.json");
        let is_auto = |name: &&String| {
            [".auto.tfvars", ".auto.tfvars.json"].iter().any(|it| name.ends_with(it))
        };
        for name in names.iter().filter(is_main).chain(names.iter().filter(is_auto)) {
            match variable_file(host.files(), &path::join(directory, name), sources) {
                Ok(file) => {
                    let kind = if is_main(&name) { "terraform.tfvars" } else { "*.auto.tfvars" };
                    all.file(&file, kind, &inputs.given);
                }
                Err(errors) => all.messages.extend(errors),
            }
        }
        let from_environment = arguments::inputs(host, directory, sources, &mut all.messages);
        for option in &from_environment {
            all.option(option, &inputs.given);
        }
        for argument in unit.iter().flat_map(|it| &it.arguments) {
            match argument {
                Argument::Known(option) => all.option(option, &inputs.given),
                Argument::Unknown(name, value) => all.cover(name.as_deref(), "-var", value),
            }
        }
        for option in &inputs.options {
            all.option(option, &inputs.given);
        }
        let (var, others): (Vec<_>, _) =
            inputs.given.iter().partition(|it| it.key == Key::new("var"));
        for entry in
            others.into_iter().chain(var.iter().filter_map(|it| it.value.as_map()).flatten())
        {
            let span = strata_codec::span(entry.value.origin());
            let assigned = Ok(Assigned { value: entry.value.clone(), span });
            all.set(&entry.key.to_string(), Setting { kind: "--var or --scope", span, assigned });
        }
        all
    }

    fn option(&mut self, option: &Input, given: &Map) {
        match option {
            Input::File(file) => self.file(file, "-var-file", given),
            Input::Variable(name, file) => match self.variables.get(name) {
                Some(variable) => self.set_text(name, "-var", variable, file),
                None if self.takes_any => {
                    self.pass(
                        &Map::from_iter([(Key::new(name), Value::text(file.text()))]),
                        "-var",
                    );
                }
                None => self.messages.push(self.undeclared(Diagnostic::error, name)),
            },
        }
    }

    /// Sets the variables as Terragrunt does. Terraform ignores those that the module lacks.
    fn pass(&mut self, values: &Map, kind: &'static str) {
        for Entry { key, value, .. } in values {
            let variable = self.variables.get(key.as_str().unwrap_or_default());
            if variable.is_some() || self.takes_any {
                let span = strata_codec::span(value.origin());
                let assigned = passed(value, variable, &mut self.traces);
                self.set(&key.to_string(), Setting { kind, span, assigned });
            }
        }
    }

    /// Lets an unknown value stand over one variable, or else over all. It may as well leave the value below it.
    fn cover(&mut self, only: Option<&str>, kind: &'static str, unknown: &Value) {
        let names: BTreeSet<_> = match only {
            Some(name) => [name.to_owned()].into(),
            None => self.variables.keys().chain(self.settings.keys()).cloned().collect(),
        };
        for name in names {
            let last = self.settings.get(&name).and_then(|it| it.last()?.assigned.as_ref().ok());
            let below = last.or_else(|| self.variables.get(&name)?.default.as_ref());
            let value = match below {
                Some(below) => self.traces.joined(&[&below.value, unknown]),
                None => Value::dynamic().at(unknown.origin()),
            };
            let span = strata_codec::span(unknown.origin());
            self.set(&name, Setting { kind, span, assigned: Ok(Assigned { value, span }) });
        }
    }

    fn set(&mut self, name: &str, setting: Setting) {
        self.settings.entry(name.to_owned()).or_default().push(setting);
    }

    fn set_text(
        &mut self,
        name: &str,
        kind: &'static str,
        variable: &Variable,
        file: &Arc<SourceFile>,
    ) {
        let span = file.span(0..file.text().len());
        self.set(name, Setting { kind, span, assigned: of_text(variable, file) });
    }

    fn file(&mut self, file: &Arc<SourceFile>, kind: &'static str, given: &Map) {
        file.hide_values();
        if encrypted::is_stand_in(file.text()) {
            let trace = Trace { identity: digest::of(file.text()), causes: Vec::new() };
            let unknown = self.traces.attach(Value::dynamic(), origin(file.span(0..0)), trace);
            self.cover(None, kind, &unknown);
            let message = format!("`{}` is encrypted, so the variables are unknown", file.name());
            let hint = "to see their values, decrypt it";
            if **file.text() != *encrypted::OF_IGNORED_FILE {
                self.messages.push(Diagnostic::warning("module-variable", message).hint(hint));
            }
            let values = Map::default();
            return self.files.push(VariableFile { source: Arc::clone(file), kind, values });
        }
        let mut entries = Vec::new();
        let read = with_body(file, |body| {
            let (attributes, errors) = body.just_attributes();
            self.messages.extend(diagnostics(&errors, file));
            for attribute in attributes {
                let (name, Some(expression)) = (&*attribute.name, attribute.expression) else {
                    continue;
                };
                let assigned = constant(expression, file);
                if let Ok(Assigned { value, .. }) = &assigned {
                    let key_origin = origin(file.span(attribute.name_range.clone()));
                    entries.push(Entry { key: Key::new(name), key_origin, value: value.clone() });
                }
                if self.variables.contains_key(name) || self.takes_any {
                    self.set(name, Setting { kind, span: file.span(expression.range()), assigned });
                } else if given.get(Key::new(name)).is_none() {
                    let warning = self.undeclared(Diagnostic::warning, name);
                    self.messages
                        .push(warning.at(file.span(attribute.name_range), "this is ignored"));
                }
            }
        });
        self.messages.extend(read.err().into_iter().flatten());
        self.files.push(VariableFile { source: Arc::clone(file), kind, values: Map::new(entries) });
    }

    fn undeclared(&self, new: fn(&'static str, String) -> Diagnostic, name: &str) -> Diagnostic {
        let found = new("module-undeclared", format!("the module has no variable `{name}`"));
        match did_you_mean(name, self.variables.keys().map(String::as_str)) {
            Some(close) => found.hint(format!("did you mean `{close}`?")),
            None => found.hint(format!("declare it with `variable \"{name}\" {{}}`")),
        }
    }
}

/// Reads a value from the command line or the environment.
pub(crate) fn of_text(
    variable: &Variable,
    file: &Arc<SourceFile>,
) -> Result<Assigned, Diagnostics> {
    let span = file.span(0..file.text().len());
    if variable.takes_text() {
        return Ok(Assigned { value: Value::text(file.text()), span });
    }
    let parsed = Parsed::expression(Arc::clone(file));
    let expression = parsed.root().expressions().find_map(ast::Expression::cast);
    let expression =
        expression.filter(|_| parsed.errors().is_empty()).map(schema::Expression::Native);
    // The errors themselves could quote a secret.
    expression.and_then(|it| constant(it, file).ok()).ok_or_else(|| {
        Diagnostic::error("module-variable", "the value is not a constant in HCL syntax")
            .at(span, "")
            .label(variable.span, "this variable has a complex type")
            .hint("write it as in a `.tfvars` file, for example `[\"a\", \"b\"]`")
            .into()
    })
}
