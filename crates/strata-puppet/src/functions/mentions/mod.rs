//! What code reads that Strata does not run. That gives its result an identity.
//!
//! ERB may call a function in Puppet, which renders an EPP template, which looks up a key. Each of them
//! *mentions* the next. [`Evaluator::reach`] follows all mentions, and collects the texts and the values on its way.

mod calls;
mod ruby;

use std::sync::Arc;

use arcstr::ArcStr;
use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::templates::Source;
use super::{Callee, FileUse};
use crate::ast::{Callable, Declaration, Definition, DefinitionKind, Expr, Form, Place, Variable};
use crate::eval::Evaluator;
use crate::eval::resource_types::{ResourceType, TypeKind};
use crate::eval::stop::Outcome;
use crate::eval::tags::Tag;
use crate::value::{self, View, text_of, view};
use crate::{Language, lexer, opaque};
pub(crate) use ruby::variables_set;

/// What the text of one template or function names.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Mentions {
    /// It has the identity of the text. `None` for a template without code.
    pub text: Option<Value>,
    pub variables: Vec<Variable>,
    /// Whether it sees only the variables of the node and of the top scope.
    pub is_global: bool,
    pub functions: Vec<Key>,
    pub files: Vec<(FileUse, Value)>,
    pub inline_templates: Vec<(Language, String)>,
    /// The variables of classes that it renders as templates.
    pub rendered_variables: Vec<(Language, Variable)>,
    pub keys: Vec<String>,
    /// The classes that it includes, or whose existence it tests.
    pub classes: Vec<Key>,
    /// The classes of which it may read any variable.
    pub scopes: Vec<Key>,
    /// The resource types that it declares.
    pub types: Vec<Key>,
    /// The data types that it writes, which may name aliases.
    pub data_types: Vec<ArcStr>,
    /// Whether it may read any variable of its scope.
    pub reads_everything: bool,
    /// If a function in Ruby reads nothing of Puppet but some variables by their names, those names.
    pub only_reads: Option<Vec<Key>>,
    /// Whether it may also read those of any class.
    pub reads_all_classes: bool,
    /// Whether it reads the names or the tags of the classes so far.
    pub reads_tags: bool,
    /// Whether it reads the resources so far.
    pub reads_catalog: bool,
    /// Whether it may declare classes or instances of defined types.
    pub may_declare_code: bool,
    /// Whether it may add or change other resources.
    pub may_change_catalog: bool,
    /// The strings that may name a file which it reads. It is empty only if it reads none.
    pub disk_reads: Vec<Value>,
    pub may_read_any_file: bool,
    pub may_read_any_key: bool,
    pub may_run_any_code: bool,
    /// The variables whose values it may change in place. A name may be qualified.
    pub changed: Vec<Key>,
    /// Whether a method may change its arguments in place.
    pub changes_arguments: bool,
    /// Whether it may set a variable.
    pub may_set: bool,
    /// The names of those variables, as far as the text shows them.
    pub sets: Vec<Key>,
    /// Whether it can make the host fail on purpose.
    pub may_raise: bool,
    /// Whether it calls a method of its own or of the scope that the reader does not know, or hands the scope on.
    pub calls_unknown_method: bool,
    /// The files that it loads.
    pub helpers: Vec<ruby::Helper>,
}

/// All that some code may read, directly or not.
pub(crate) struct Reach {
    pub inputs: Vec<Value>,
    pub visited: SmallVec<Arc<Mentions>, 2>,
}

impl Mentions {
    pub(crate) fn identity_of(text: &str) -> Value {
        opaque::string("", &[&Value::string(text)]).reveal(opaque::UNKNOWN)
    }

    /// Returns an identity that comments and spacing do not change.
    fn identity_of_code(text: &str) -> Value {
        match lexer::tokenize(text, Language::Manifest) {
            // In a piece of EPP, `#` may be part of the output.
            Ok(tokens) if !text.contains("%>") && !text.contains("<%") => {
                let words: Vec<_> = tokens.iter().map(|it| (it.kind, &it.text)).collect();
                Self::identity_of(&format!("{words:?}"))
            }
            _ => Self::identity_of(text),
        }
    }

    fn of_unknown_text() -> Arc<Self> {
        let mut mentions = Self::default();
        mentions.add_unknown_reads();
        Arc::new(mentions)
    }

    /// Notes code that may read any variable, resource, key or file.
    const fn add_unknown_reads(&mut self) {
        self.reads_all_classes = true;
        self.reads_catalog = true;
        self.may_read_any_key = true;
        self.may_read_any_file = true;
    }

    /// Notes a call of a function or a class whose name is not known.
    const fn add_computed_call(&mut self) {
        self.add_unknown_reads();
        self.may_declare_code = true;
        self.may_run_any_code = true;
    }

    pub(super) fn add_variable(&mut self, variable: Variable) {
        if self.variables.iter().all(|it| it.id != variable.id || it.place != variable.place) {
            self.variables.push(variable);
        }
    }

    fn of_puppet(code: &Callable, text: &str, is_global: bool) -> Self {
        let mut mentions =
            Self { text: Some(Self::identity_of_code(text)), is_global, ..Self::default() };
        for default in code.parameters().iter().filter_map(|it| it.default.as_ref()) {
            mentions.add_expression(default);
        }
        mentions.add_signature(code);
        mentions.add_expression(&code.body);
        mentions
    }

    fn add_signature(&mut self, code: &Callable) {
        let of_parameters = code.parameters().iter().filter_map(|it| it.ty.as_ref());
        for ty in of_parameters.chain(&code.returns) {
            self.add_expression(ty);
        }
    }

    fn add_expression(&mut self, expr: &Expr) {
        match &expr.kind {
            Form::Variable(variable) => self.add_variable(variable.clone()),
            Form::Type(written) => self.data_types.push(written.text.clone()),
            Form::Call(call) => {
                self.add_puppet_call(call.name.as_str().unwrap_or_default(), &call.arguments);
                call.block.iter().for_each(|block| self.add_signature(block));
            }
            Form::Resource(declaration) => self.add_declaration(declaration),
            _ => {}
        }
        expr.for_each_child(&mut |child| self.add_expression(child));
    }

    fn add_declaration(&mut self, declaration: &Declaration) {
        self.may_change_catalog = true;
        match literal(&declaration.ty) {
            Some("class") => {
                declaration.bodies.iter().for_each(|(title, _)| self.add_class(literal(title)));
            }
            Some(ty) => self.types.push(Key::new(ty)),
            None => self.add_computed_call(),
        }
    }

    fn add_class(&mut self, name: Option<&str>) {
        match name {
            Some(name) => {
                self.classes.push(Key::new(&name.trim_start_matches("::").to_ascii_lowercase()));
            }
            None => self.add_computed_call(),
        }
    }

    /// Takes the start of the name of a variable, such as `web::params::`.
    fn add_computed_variable(&mut self, start: &str) {
        match start.trim_start_matches("::").rsplit_once("::") {
            Some((class, _)) => self.scopes.push(Key::new(&class.to_ascii_lowercase())),
            None => self.reads_all_classes = true,
        }
    }

    /// Notes all variables of the scope that would have the one with this name.
    fn add_scope_of(&mut self, name: &str) {
        match Variable::named(name).place {
            Place::Class(class) => self.scopes.push(class),
            Place::Nearest | Place::Top => self.reads_everything = true,
        }
    }
}

fn literal(expr: &Expr) -> Option<&str> {
    expr.literal_text().map(ArcStr::as_str)
}

impl Evaluator<'_> {
    pub(crate) fn reach(&mut self, first: &Arc<Mentions>) -> Outcome<Reach> {
        self.stop_recording();

        let inputs = Vec::with_capacity(first.variables.len() + 1);
        let mut reach = Reach { inputs, visited: SmallVec::from([Arc::clone(first)]) };
        let mut at = 0;
        while let Some(mentions) = reach.visited.get(at).cloned() {
            at += 1;
            self.add_values(&mentions, &mut reach.inputs);
            for class in &mentions.classes {
                if let Some(scope) = self.scopes.of_classes.get(class) {
                    reach.inputs.push(self.variables_from(*scope));
                } else if let Ok(Some(definition)) =
                    self.environment.definition(*class, &mut self.log.reads)
                {
                    reach.add(self.mentions_of(&definition));
                }
            }
            for name in &mentions.types {
                let ty = self.resource_type(name.as_str().unwrap_or_default());
                if let Ok(Some(ResourceType { kind: TypeKind::Written(definition), .. })) = ty {
                    reach.add(self.mentions_of(&definition));
                }
            }
            for name in &mentions.functions {
                match self.function(*name)? {
                    Some(Callee::Opaque(mentions)) => reach.add(mentions),
                    Some(Callee::Script(script)) => reach.add(self.mentions_of_script(&script)),
                    Some(Callee::Written(function)) => reach.add(self.mentions_of(&function)),
                    _ => {}
                }
            }
            for helper in &mentions.helpers {
                for file in self.environment.mentions_of_helper(*helper, &mut self.log.reads) {
                    reach.add(file);
                }
            }
            for (usage, name) in &mentions.files {
                self.add_file(*usage, name, &mut reach)?;
            }
            for (language, text) in &mentions.inline_templates {
                reach.add(self.mentions_of_text(*language, text, mentions.is_global));
            }
            for (language, variable) in &mentions.rendered_variables {
                let value = self.mentioned(variable);
                reach.add(match value.as_str() {
                    Some(text) if !opaque::is_in(&value) => {
                        self.mentions_of_text(*language, text, mentions.is_global)
                    }
                    _ => Mentions::of_unknown_text(),
                });
            }
        }
        Ok(reach)
    }

    /// Notes the blind spots of code that has computed a result.
    pub(crate) fn add_blind_spots(&mut self, reach: &Reach, result: &Value, span: Span) {
        if reach.visited.iter().any(|it| it.may_run_any_code) {
            self.add_unseen_code(result.clone(), span);
        } else if reach.visited.iter().any(|it| it.may_read_any_key) {
            self.add_unseen_lookup(result.clone(), span);
        }
        if reach.visited.iter().any(|it| it.may_read_any_file) {
            self.add_unseen_file(result.clone(), span);
        }
    }

    /// Stands for a lambda that does not run: its text, and all that it reads.
    pub(super) fn identity_of_block(&mut self, block: &Callable) -> Outcome<Value> {
        let mentions = Mentions::of_puppet(block, &self.text_at(block.body.span), false);
        let reach = self.reach(&Arc::new(mentions))?;
        let cause = opaque::value("Strata does not run this lambda", &[]);
        self.add_blind_spots(&reach, &cause, block.body.span);
        Ok(Value::list(reach.inputs))
    }

    /// Stands for the body of a defined type, with all that it reads.
    pub(crate) fn identity_of_type(&mut self, ty: Key, span: Span) -> Outcome<Value> {
        let reach = self.reach(&Arc::new(Mentions { types: vec![ty], ..Mentions::default() }))?;
        self.add_blind_spots(
            &reach,
            &opaque::value(&format!("other hosts may export a `{ty}`"), &[]),
            span,
        );
        Ok(Value::list(reach.inputs))
    }

    fn add_values(&mut self, mentions: &Mentions, inputs: &mut Vec<Value>) {
        inputs.extend(mentions.text.clone());
        let mut add_variables = |this: &mut Self| {
            inputs.extend(mentions.variables.iter().map(|it| this.mentioned(it)));
        };
        if mentions.is_global {
            self.in_bare_scope(self.scopes.current().global, add_variables);
        } else {
            add_variables(self);
        }
        inputs.extend(mentions.keys.iter().map(|key| self.read_by_ruby(key)));
        for text in &mentions.data_types {
            let info = self.environment.type_info(text);
            if info.has_names {
                self.log.reads.extend(&info.reads);
                inputs.push(info.identity().clone());
            }
        }
        if mentions.reads_everything || mentions.may_read_any_key {
            inputs.push(self.whole_scope());
        }
        if mentions.reads_all_classes {
            inputs.extend([self.whole_scope(), self.variables_of_classes()]);
        }
        for scope in mentions.scopes.iter().filter_map(|class| self.scopes.of_classes.get(class)) {
            inputs.push(self.variables_from(*scope));
        }
        if mentions.reads_catalog {
            inputs.push(self.resources_so_far());
        }
        if mentions.reads_tags || mentions.reads_catalog {
            inputs.push(self.tags_so_far());
        }
        self.log.unseen_paths.extend_from_slice(&mentions.disk_reads);
    }

    pub(super) fn variables_of_classes(&self) -> Value {
        let mut scopes: Vec<_> = self.scopes.of_classes.values().collect();
        scopes.sort_unstable();
        let bindings = scopes.into_iter().flat_map(|scope| &self.scopes.all[*scope].variables);
        value::array(bindings.flat_map(|it| [it.name.to_value(), it.value.clone()]))
    }

    /// Stands for all resources and their attributes.
    fn resources_so_far(&self) -> Value {
        let mut all = Vec::new();
        for resource in &self.resources.all {
            all.push(resource.as_value());
            all.extend(resource.others.clone());
            for attribute in resource.attributes.iter() {
                all.extend([attribute.name.to_value(), attribute.value.clone()]);
            }
        }
        opaque::string("", &[&Value::list(all)]).reveal(opaque::UNKNOWN)
    }

    /// Lists each class and the running instance, with the tags that code has given it.
    fn tags_so_far(&self) -> Value {
        let mut scopes: Vec<_> =
            self.scopes.of_classes.values().chain([&self.scopes.current]).collect();
        scopes.sort_unstable();
        let mut all = Vec::new();
        for resource in
            scopes.into_iter().map(|scope| &self.resources[self.scopes.all[*scope].resource])
        {
            all.push(resource.title.clone());
            all.extend(resource.tags.iter().map(Tag::to_value));
        }
        Value::list(all)
    }

    fn mentioned(&mut self, variable: &Variable) -> Value {
        let mut value = self.find_variable(variable).unwrap_or(Value::NULL);
        for key in &variable.path {
            let View::Hash(map) = view(&value) else { break };
            value = map.get(*key).cloned().unwrap_or(Value::NULL).marked(value.marks());
        }
        value
    }

    fn add_file(&mut self, usage: FileUse, name: &Value, reach: &mut Reach) -> Outcome<()> {
        let text = text_of(name).map_or("", ArcStr::as_str);
        let kind = match usage {
            FileUse::Plain(directory) => directory,
            FileUse::Rendered(_) => "templates",
            FileUse::Metadata => return self.add_metadata(text, reach),
        };
        let mut found = self.source(kind, name, text)?;
        if usage == FileUse::Rendered(Language::Epp) && matches!(found, Source::Missing) {
            found = self.source(kind, name, &format!("{text}.epp"))?;
        }
        let file = match found {
            Source::File(file) => file,
            Source::NotUtf8(file) => {
                reach.inputs.push(file.content());
                if usage == FileUse::Rendered(Language::Erb) {
                    reach.add(self.mentions_of_text(Language::Erb, &file.lossy_text(), false));
                }
                return Ok(());
            }
            Source::Unseen(content) => {
                reach.inputs.push(content);
                return Ok(());
            }
            Source::Missing => return Ok(()),
        };
        let environment = self.environment;
        let id = Key::new(file.name());
        reach.inputs.push(environment.identities.get(id, || Mentions::identity_of(file.text())));
        if usage == FileUse::Rendered(Language::Erb) {
            let read = || Mentions::of_erb(file.text(), || environment.erb_program(&file));
            reach.add(environment.mentions.get(id, || Arc::new(read())));
        } else if usage == FileUse::Rendered(Language::Epp)
            && let Ok(code) = environment.template(id, || Arc::clone(&file))
        {
            let read = || Arc::new(Mentions::of_puppet(&code, "", true));
            reach.add(environment.mentions.get(Key::new(&format!("epp\0{id}")), read));
        }
        Ok(())
    }

    fn add_metadata(&mut self, module: &str, reach: &mut Reach) -> Outcome<()> {
        let reads = &mut self.log.reads;
        if let Some(directory) = self.environment.module(module, reads)
            && let Some(file) =
                self.environment.text(&format!("{directory}/metadata.json"), reads)?
        {
            reach.inputs.push(Mentions::identity_of(file.text()));
        }
        Ok(())
    }

    /// Reads an inline template, which sees the variables of the code that renders it.
    fn mentions_of_text(&self, language: Language, text: &str, is_global: bool) -> Arc<Mentions> {
        let environment = self.environment;
        environment.mentions.get(Key::new(&format!("{language:?} {is_global}\0{text}")), || {
            if language == Language::Erb {
                let mentions = Mentions::of_erb(text, || crate::ruby::parse_text(text, language));
                return Arc::new(Mentions { is_global, ..mentions });
            }
            let add = || environment.sources.add("(inline template)", text.into());
            if let Ok(code) = environment.template(Key::new(&format!("\0{text}")), add) {
                return Arc::new(Mentions::of_puppet(&code, "", is_global));
            }
            Mentions::of_unknown_text()
        })
    }

    fn mentions_of(&self, definition: &Definition) -> Arc<Mentions> {
        let Definition { kind, name, parent, code, span, .. } = definition;
        self.environment.mentions.get(Key::new(&format!("definition\0{}", span.start)), || {
            let text = self.text_at(Span::new(span.start, code.body.span.end.max(span.end)));
            let mut mentions = Mentions::of_puppet(code, &text, true);
            mentions.classes.extend(*parent);
            if *kind == DefinitionKind::Class {
                mentions
                    .keys
                    .extend(code.parameters().iter().map(|it| format!("{name}::{}", it.name)));
            }
            Arc::new(mentions)
        })
    }

    fn text_at(&self, span: Span) -> String {
        let found = self.environment.sources.resolve(span);
        found.map_or_default(|(file, range)| file.text()[range].to_owned())
    }
}

impl Reach {
    fn add(&mut self, mentions: Arc<Mentions>) {
        if !self.visited.iter().any(|it| Arc::ptr_eq(it, &mentions)) {
            self.visited.push(mentions);
        }
    }
}
