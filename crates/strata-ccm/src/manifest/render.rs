//! Renders a manifest to data and resources.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_expr::missing::{Missing, StandIn};
use strata_merge::NoLog;
use strata_value::{Key, Map, Value};

use super::field::Phase;
use super::inputs::Inputs;
use super::list::{self, Written};
use super::read::{Manifest, check_schema};
use super::resource::Resource;
use super::template::Renderer;
use super::{check, jet_file, lint, structure_error};
use crate::document::{Document, REFERENCE, put_over, refuse_ciphertext};
use crate::environment::Environment;
use crate::message::Locator;

/// A manifest rendered for one host.
#[derive(Clone, Debug)]
pub struct Rendered {
    /// The merged data, as a map.
    pub data: Value,
    /// The resources in source order. Never empty.
    pub resources: Vec<Resource>,
    /// Whether to stop at the first resource that fails.
    pub fail_on_error: bool,
    /// The string to print before applying the resources. May be empty.
    pub pre_message: Value,
    /// The string to print afterwards. May be empty.
    pub post_message: Value,
}

impl Manifest {
    /// Renders the manifest for a host.
    ///
    /// Resolves the data, merges the [`Inputs`], checks the rules, and merges external data. Then
    /// renders the messages and non-deferred fields, and validates the resources. Returns all
    /// errors from the first step that fails.
    pub fn render(&self, inputs: &Inputs<'_>) -> Result<Rendered, Diagnostics> {
        self.render_with_warnings(inputs, &mut Diagnostics::new())
    }

    /// Like [`Manifest::render`], but also collects warnings about `resources_jet_file`.
    ///
    /// Warnings about inline resources are in [`Document::warnings`].
    pub fn render_with_warnings(
        &self,
        inputs: &Inputs<'_>,
        warnings: &mut Diagnostics,
    ) -> Result<Rendered, Diagnostics> {
        self.render_known(inputs, warnings, &|| false)
    }

    /// Returns the errors of [`Manifest::render`] that hold although the world lacks some answers.
    ///
    /// `has_guessed` says whether the world has lacked an answer since the last call. The resource or
    /// the message that asked for it is not checked.
    pub fn check(&self, inputs: &Inputs<'_>, has_guessed: &dyn Fn() -> bool) -> Diagnostics {
        self.render_known(inputs, &mut Diagnostics::new(), has_guessed).err().unwrap_or_default()
    }

    fn render_known(
        &self,
        inputs: &Inputs<'_>,
        warnings: &mut Diagnostics,
        has_guessed: &dyn Fn() -> bool,
    ) -> Result<Rendered, Diagnostics> {
        let data = self.data(inputs)?;
        refuse_missing_text(&data)?;
        let environment = self.environment(inputs, &data);
        let listed = self.list(inputs, &environment, warnings);
        if has_guessed() {
            // The Jet file may give any resources, so there is neither a result nor an error.
            return Err(Diagnostics::new());
        }
        let (list, file) = listed?;
        let locator = file.as_deref().map_or_else(|| self.locator.clone(), Locator::of);
        let mut errors = Diagnostics::new();
        if file.is_some() {
            let findings = Diagnostics::from_iter(lint::of_resources(&list, &locator));
            inputs.report(&findings, warnings)?;
        }
        let messages = Renderer { environment: &environment, locator: &self.locator };
        let mut message = |text: &Value, name: &str| {
            match messages.text(text, &format!("ccm.{name}")) {
                _ if has_guessed() => {}
                Ok(text) => return text,
                Err(failures) => errors.extend(failures),
            }
            Value::NULL
        };
        let pre_message = message(&self.ccm.pre_message, "pre_message");
        let post_message = message(&self.ccm.post_message, "post_message");
        let written = list::read(&list)?;
        let is_empty = written.is_empty();
        let mut resources = Vec::with_capacity(written.len());
        for written in written {
            match render(written, &environment, &locator, inputs.checks_schema) {
                _ if has_guessed() => {}
                Ok(resource) => resources.push(resource),
                Err(failures) => errors.extend(failures),
            }
        }
        if inputs.checks_schema {
            errors.extend(check_schema(self.document.root()));
        }
        if !errors.is_empty() {
            errors.sort();
            return Err(errors);
        }
        if is_empty {
            return Err(no_resources(&list));
        }
        let fail_on_error = self.ccm.fail_on_error;
        Ok(Rendered { data, resources, fail_on_error, pre_message, post_message })
    }

    /// Creates the environment for [`Resource::is_managed`] and [`Resource::settle`]. Create a new
    /// one for each resource.
    pub fn environment<'a>(&self, inputs: &Inputs<'a>, data: &Value) -> Environment<'a> {
        inputs.environment(data)
    }

    /// Returns the unrendered resources, and their source if a Jet file generates them.
    pub(super) fn list(
        &self,
        inputs: &Inputs<'_>,
        environment: &Environment<'_>,
        warnings: &mut Diagnostics,
    ) -> Result<(Value, Option<Arc<SourceFile>>), Diagnostics> {
        Ok(match (&self.ccm.resources, &self.ccm.jet_file) {
            (Some(list), _) => (list.clone(), None),
            (None, Some(path)) => {
                let (list, file) = jet_file::resources(path, inputs, environment, warnings)?;
                (list, Some(file))
            }
            (None, None) => {
                return Err(structure_error("`ccm` has no resources", self.ccm.origin)
                    .hint("add a `ccm.resources` list, or set `resources_jet_file`")
                    .into());
            }
        })
    }

    /// Resolves, merges and checks the data.
    pub(super) fn data(&self, inputs: &Inputs<'_>) -> Result<Value, Diagnostics> {
        let mut data = resolve(&self.document, inputs)?;
        if let Some(overriding) = inputs.overriding {
            let over = resolve(overriding, inputs)?;
            let violations = overriding.rules().check(&over);
            if !violations.is_empty() {
                return Err(violations);
            }
            data = put_over(&data, &over, &mut NoLog)?;
        }
        if let Some(over) = inputs.handed_in {
            data = put_over(&data, over, &mut NoLog)?;
        }
        let mut violations = self.document.rules().check(&data);
        if let Some(overriding) = inputs.overriding {
            violations.extend(overriding.rules().check(&data));
        }
        if !violations.is_empty() {
            return Err(violations);
        }
        if let Some(over) = inputs.external {
            data = put_over(&data, over, &mut NoLog)?;
        }
        if inputs.is_checked {
            refuse_ciphertext(&data)?;
        }
        Ok(data)
    }
}

/// The result shows all the data. A missing value can be null there, but not a part of a string.
fn refuse_missing_text(data: &Value) -> Result<(), Diagnostics> {
    let mut errors = Diagnostics::new();
    for (path, leaf) in data.leaves() {
        if let Some(missing) = Missing::of(leaf)
            && missing.stand_in() != StandIn::Nil
        {
            let error = Diagnostic::error(REFERENCE, missing.message()).at(span(leaf.origin()), "");
            errors.push(error.path(path.to_string()).hint("set the fact, or add a default"));
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

pub(super) fn no_resources(list: &Value) -> Diagnostics {
    structure_error("a manifest needs at least one resource", list.origin())
        .hint("add one to `ccm.resources`, for example `- package: {name: zsh, ensure: present}`")
        .into()
}

fn resolve(document: &Document, inputs: &Inputs<'_>) -> Result<Value, Diagnostics> {
    if inputs.is_checked {
        document.refuse_misspelled_levels(inputs.fact_names())?;
    }
    let environment = inputs.configure(Environment::of_facts(inputs.facts.clone()));
    let errors = document.ungathered_levels(&environment, inputs.ungathered);
    if errors.is_empty() { document.resolve(&environment) } else { Err(errors) }
}

/// Renders a resource's early fields and validates it.
fn render(
    written: Written,
    environment: &Environment<'_>,
    locator: &Locator,
    checks_schema: bool,
) -> Result<Resource, Diagnostics> {
    let Written { kind, fields, origin, path } = written;
    let renderer = Renderer { environment, locator };
    let early = |renderer: &Renderer<'_>| {
        let fields = renderer.fields(kind.fields(), &fields, Phase::Early, &path)?;
        Ok::<_, Diagnostics>(Resource {
            kind,
            fields,
            origin,
            path: path.clone(),
            locator: locator.clone(),
        })
    };
    let resource = match early(&renderer) {
        // The condition guards the missing value. The resource is shown as written, and not with `<nil>`.
        Err(_) if renderer.may_overlook_missing(&fields) => {
            let environment = &environment.lenient_in(environment.world);
            return Ok(Resource {
                fields: fields.clone(),
                ..early(&Renderer { environment, locator })?
            });
        }
        resource => resource?,
    };
    let found = check::check(&resource, checks_schema);
    if found.is_empty() { Ok(resource) } else { Err(found) }
}

impl Rendered {
    /// Returns the structure that `ccm apply --render` prints: the `ccm` section and the data. Each
    /// resource has the form `KIND: {name: …}`.
    pub fn to_value(&self) -> Value {
        let resource = |resource: &Resource| {
            let kind = Key::new(resource.kind().name());
            Value::map(Map::from_iter([(kind, resource.properties())]))
        };
        let resources = self.resources.iter().map(resource).collect::<Vec<_>>();
        let ccm = Map::from_iter([
            (Key::new("fail_on_error"), Value::bool(self.fail_on_error)),
            (Key::new("resources"), Value::list(resources)),
        ]);
        Value::map(Map::from_iter([
            (Key::new("ccm"), Value::map(ccm)),
            (Key::new("data"), self.data.clone()),
        ]))
    }
}
