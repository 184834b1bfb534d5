//! Renders ERB. The `self` of a template has an instance variable for each variable in scope that is not undef.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_ruby::errors::NOT_IMPLEMENTED_ERROR;
use strata_ruby::{Builtin, Call, Native, OBJECT, Result, Type, Value, hosted, method};
use strata_value::Key;

use super::catalog::Part;
use super::library::{LOGGING, UTILITIES};
use super::renderings::Read;
use super::{Attempt, Data, Session, name_in, unsupported};
use crate::ast::{Place, Variable};
use crate::eval::Evaluator;
use crate::eval::scopes::ScopeId;
use crate::eval::stop::Outcome;
use crate::functions::erb::ErbFile;
use crate::lexer::is_word;
use crate::value::is_undef;

pub(super) static TEMPLATE: Builtin = Builtin::class("Puppet::Parser::TemplateWrapper", &OBJECT)
    .methods(&[LOGGING, UTILITIES, &[
        hosted("scope file classes all_tags", 0..=0),
        hosted("has_variable?", 1..=1),
        method("tags", 0..=0, |vm, _| Err(vm.error_in_own_words(&NOT_IMPLEMENTED_ERROR, "use `all_tags` instead of `tags`"))),
    ]])
    .lacking(
        "benchmark clear_environment create_erb default_env exit_on_fail file= get_env get_environment \
        merge_environment path_to_uri replace_file result rfc2396_escape safe_posix_fork script_line set_env \
        skip_external_facts symbolizehash thinmark uri_encode uri_query_encode uri_to_path uri_unescape which \
        withenv string template template_source escaped_template_source",
    );

#[derive(Default)]
pub(super) struct Templates {
    /// Those that have run and that define methods or keep a state, which outlives them.
    lasting: Vec<Arc<ErbFile>>,
    /// The variables that Ruby has set, each with the value that its name had before.
    pub hidden: Vec<(Key, Option<Data>)>,
    /// For a fact such as `rack-row`, `rack_row` and its real name.
    renamed: Option<Vec<(Key, Key)>>,
}

#[derive(Clone, Copy)]
struct Rendering {
    scope: ScopeId,
    /// Later entries of [`Templates::hidden`] are newer than the instance variables.
    assignments: usize,
}

impl Native for Rendering {}

impl Evaluator<'_> {
    pub(crate) fn run_template(&mut self, template: &Arc<ErbFile>, span: Span) -> Outcome<Attempt> {
        self.note_ruby(template.renderings.as_ref().map(|it| &it.isolation));
        if !template.lasting_names.is_empty() {
            self.stop_recording();
        }

        let templates = &mut self.bridge.templates;
        if !template.lasting_names.is_empty()
            && !templates.lasting.iter().any(|it| Arc::ptr_eq(it, template))
        {
            templates.lasting.push(Arc::clone(template));
        }
        let rendering =
            Rendering { scope: self.scopes.current, assignments: templates.hidden.len() };
        self.attempt(span, Some(template), |session| match &template.renderings {
            Some(renderings) => {
                session.define_helpers(template, rendering)?;
                session.render_once(renderings, |it| it.render(template, rendering))
            }
            None => session.render(template, rendering),
        })
    }

    /// See [`Templates::renamed`].
    pub(crate) fn renamed_facts(&mut self) -> &[(Key, Key)] {
        self.bridge.templates.renamed.get_or_insert_with(|| {
            let odd = self.host.variable_names().into_iter().filter(|it| !it.bytes().all(is_word));
            odd.map(|it| (instance_name(it), Key::new(it))).collect()
        })
    }

    /// Lists the earlier templates whose methods or state one may use.
    pub(crate) fn templates_behind(&self, template: &Arc<ErbFile>) -> Vec<Arc<ErbFile>> {
        let mut all = self.bridge.templates.lasting.clone();
        all.retain(|it| !Arc::ptr_eq(it, template));
        let is_used = |name: &Key| template.text.contains(name.as_str().unwrap_or_default());
        // Their methods may call each other.
        if all.iter().any(|it| it.lasting_names.iter().any(is_used)) { all } else { Vec::new() }
    }
}

impl Session<'_, '_> {
    /// A shared text takes the place of a run, but later templates may call the methods that the run defines.
    fn define_helpers(&mut self, template: &ErbFile, rendering: Rendering) -> Result<()> {
        let ruby = self.ruby;
        match &template.program {
            Ok(program) if !template.lasting_names.is_empty() => {
                let this = ruby.wrap(&TEMPLATE, rendering);
                ruby.with(self).define_helpers(program, this, (&TEMPLATE).into())
            }
            _ => Ok(()),
        }
    }

    fn render(&mut self, template: &ErbFile, rendering: Rendering) -> Result<Data> {
        let ruby = self.ruby;
        let program =
            template.program.as_ref().map_err(|it| self.unparsed(it, template.origin.address()))?;
        let this = ruby.wrap(&TEMPLATE, rendering);
        let output = ruby.with(self).run(program, this, &[(&TEMPLATE).into()])?;
        if !template.lasting_names.is_empty() && self.evaluator.conditions.current_doubt().is_some()
        {
            ruby.spoil(this);
        }
        // After a `return`, the result is its value.
        if ruby.type_of(output)? == Type::String {
            return self.text_of(output);
        }
        let joined = ruby.with(self).send(ruby.array([output]), "join", &[])?;
        self.text_of(joined)
    }

    pub(super) fn call_on_template(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let scope = ruby.native::<Rendering>(call.this)?.scope;
        match (call.word(), self.template.map(|it| (it.origin.address(), &it.program))) {
            ("scope", _) => Ok(self.scope_object(scope)),
            ("has_variable?", _) => self.has_value(scope, name_in(ruby, call.get(0))?),
            ("classes", _) => self.class_names(),
            ("all_tags", _) => Ok(Part::Tags.wrap(ruby)),
            ("file", Some((None, _))) => Ok(Value::NIL),
            ("file", Some((_, Ok(program)))) => self.path_on_server(program),
            _ => Err(unsupported(ruby, call)),
        }
    }

    pub(super) fn variable_of_template(
        &mut self,
        object: Value,
        name: Key,
        path: &[Key],
    ) -> Result<Option<Value>> {
        let Some(rendering) = self.ruby.as_native::<Rendering>(object)? else { return Ok(None) };
        let newer = &self.evaluator.bridge.templates.hidden[rendering.assignments..];
        let found = if let Some((_, before)) = newer.iter().find(|it| it.0 == name) {
            before.clone()
        } else {
            self.visible_variable(rendering.scope, name, path)
        };
        self.record(|| Read::Instance(name, path.into()), found.as_ref());
        match (found, name.as_str()) {
            (None, Some("__scope__")) => Ok(Some(self.scope_object(rendering.scope))),
            (None, Some("__file__")) => {
                self.recording = None;
                self.call_on_template(&Call::new(object, Key::new("file"), &[])).map(Some)
            }
            (Some(data), _) if !is_undef(&data) => self.value_of_variable(name, &data).map(Some),
            _ => Ok(None),
        }
    }

    /// Finds the variable behind `@name`.
    pub(super) fn visible_variable(
        &mut self,
        scope: ScopeId,
        name: Key,
        path: &[Key],
    ) -> Option<Data> {
        let scope = self.evaluator.scopes.seen_by_template(scope, name);
        let plain = |name| Variable::new(name, Place::Nearest);
        match self.variable(scope, plain(name), path) {
            None => self.real_name(name).and_then(|it| self.variable(scope, plain(it), path)),
            found => found,
        }
    }

    fn real_name(&mut self, name: Key) -> Option<Key> {
        if !name.as_str()?.contains('_') {
            return None;
        }
        self.evaluator.note_renamed_facts();
        self.evaluator.renamed_facts().iter().find(|it| it.0 == name).map(|it| it.1)
    }

    pub(super) fn variables_of_template(&mut self, object: Value) -> Result<Vec<Key>> {
        let Some(rendering) = self.ruby.as_native::<Rendering>(object)? else {
            return Ok(Vec::new());
        };
        let mut names = vec![Key::new("__scope__")];
        if self.template.is_some_and(|it| it.origin.address().is_some()) {
            names.push(Key::new("__file__"));
        }
        for (name, _) in self.all_variables(rendering.scope, true)? {
            let newer = &self.evaluator.bridge.templates.hidden[rendering.assignments..];
            if !newer.iter().any(|it| it.0 == name && it.1.is_none()) {
                names.push(instance_name(name.as_str().unwrap_or_default()));
            }
        }
        Ok(names)
    }
}

fn instance_name(variable: &str) -> Key {
    Key::new(&variable.replace(|it: char| !it.is_ascii_alphanumeric(), "_"))
}
