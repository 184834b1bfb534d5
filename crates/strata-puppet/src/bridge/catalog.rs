//! What Ruby sees of the compiler, and of the catalog so far.

use strata_ruby::{Builtin, Call, Cause, Native, OBJECT, Result, Ruby, Value, hosted};
use strata_value::Key;

use super::{Data, Session, name_in, unsupported};
use crate::ast::{DefinitionKind, Variable};
use crate::eval::collectors::reference_text;
use crate::eval::resource_types::RELATIONSHIPS;
use crate::eval::resources::{FIRST_DECLARED, MAIN, NAMES, ResourceId};
use crate::eval::scopes::{ScopeId, TOP};
use crate::opaque;
use crate::value::{View, array, flattened, is_undef, reference, view};

static COMPILER: Builtin = Builtin::class("Puppet::Parser::Compiler", &OBJECT).methods(&[&[
    hosted("topscope catalog environment node resources", 0..=0),
    hosted("findresource", 1..=2),
]]);
static CATALOG: Builtin = Builtin::class("Puppet::Resource::Catalog", &OBJECT)
    .methods(&[&[hosted("classes resources tags name", 0..=0), hosted("resource", 1..=2)]]);
static ENVIRONMENT: Builtin = Builtin::class("Puppet::Node::Environment", &OBJECT)
    .methods(&[&[hosted("name to_s", 0..=0), hosted("module", 1..=1)]]);
static NODE: Builtin =
    Builtin::class("Puppet::Node", &OBJECT).methods(&[&[hosted("name environment", 0..=0)]]);
static TAGS: Builtin = Builtin::class("Puppet::Util::TagSet", &OBJECT).methods(&[&[
    hosted("include? member?", 1..=1),
    hosted("to_a each map collect sort join grep select any? size", 0..=1),
]]);
static SOURCE: Builtin = Builtin::class("Puppet::Resource::Type", &OBJECT)
    .methods(&[&[hosted("name type module_name", 0..=0)]]);
pub(super) static MODULE: Builtin = Builtin::class("Puppet::Module", &OBJECT)
    .methods(&[&[hosted("name path", 0..=0)]])
    .class_methods(&[&[hosted("find", 1..=2)]]);
pub(super) static RESOURCE: Builtin =
    Builtin::class("Puppet::Parser::Resource", &super::foreign::REFERENCE).methods(&[&[
        hosted(
            "type title name ref to_s virtual virtual? exported exported? class? to_hash",
            0..=0,
        ),
        hosted("[] == tagged?", 1..=1),
    ]]);

/// The state of an object of one of these classes.
#[derive(PartialEq)]
pub(super) enum Part {
    Compiler,
    Catalog,
    Environment,
    Node,
    Tags,
    Module(&'static str),
    /// The definition whose body has this scope.
    Source(ScopeId),
    /// A class by its name, whether or not it is declared.
    Class(Key),
    Resource(ResourceId),
    /// `Class[Settings]`, which Strata's catalog lacks.
    Settings,
}

impl Native for Part {}

impl Part {
    pub(super) fn wrap(self, ruby: &Ruby) -> Value {
        let class = match self {
            Self::Compiler => &COMPILER,
            Self::Catalog => &CATALOG,
            Self::Environment => &ENVIRONMENT,
            Self::Node => &NODE,
            Self::Tags => &TAGS,
            Self::Module(_) => &MODULE,
            Self::Source(_) | Self::Class(_) => &SOURCE,
            Self::Resource(_) | Self::Settings => &RESOURCE,
        };
        ruby.wrap(class, self)
    }
}

impl Session<'_, '_> {
    pub(super) fn call_on_catalog(&mut self, part: &Part, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        Ok(match (part, call.word()) {
            (_, "==") => ruby.as_native::<Part>(call.get(0))?.is_some_and(|it| *it == *part).into(),
            (Part::Resource(id), _) => self.call_on_resource(*id, call)?,
            (Part::Source(scope), _) => self.call_on_source(*scope, call),
            (Part::Settings, "type") => ruby.string("Class"),
            (Part::Settings, "title" | "name") => ruby.string("Settings"),
            (Part::Settings, "ref" | "to_s") => ruby.string("Class[Settings]"),
            (Part::Settings, "[]") => Value::NIL,
            (Part::Settings, "virtual?" | "exported?") => false.into(),
            (Part::Class(name), "name") => ruby.string(name.to_string()),
            (Part::Module(name), "name") => ruby.string(*name),
            (Part::Module(name), "path") => self.module_on_server(name),
            (Part::Catalog | Part::Node, "name") => {
                let path = [Key::new("certname")];
                let trusted =
                    self.variable(TOP, Variable::named("trusted"), &path).unwrap_or(Data::NULL);
                let trusted = self.import(&trusted, true)?;
                ruby.table(trusted)?.get(ruby, ruby.string("certname"))?.into()
            }
            (Part::Environment, "name" | "to_s") => {
                let name =
                    self.variable(TOP, Variable::named("::environment"), &[]).unwrap_or(Data::NULL);
                let name = ruby.name(self.value_of(&name)?)?;
                if call.word() == "name" { name.into() } else { ruby.string(name.to_string()) }
            }
            (Part::Tags, "include?" | "member?") => {
                self.require_known(self.evaluator.resources.unseen.clone())?;
                let tag = name_in(ruby, call.get(0))?;
                let answer = self
                    .evaluator
                    .is_any_class_tagged(tag)
                    .ok_or_else(|| unsupported(ruby, call))?;
                (tag == "settings" || answer && tag != "main" && !tag.contains(char::is_uppercase))
                    .into()
            }
            (Part::Tags, _) => {
                let mut on_list = *call;
                on_list.this = self.all_tags()?;
                ruby.with(self).call(&on_list)?
            }
            (_, "topscope") => self.scope_object(TOP),
            (_, "catalog") => Part::Catalog.wrap(ruby),
            (_, "environment") => Part::Environment.wrap(ruby),
            (_, "node") => Part::Node.wrap(ruby),
            (_, "tags") => Part::Tags.wrap(ruby),
            (_, "module") => self.find_module(call)?,
            (_, "classes") => self.class_names()?,
            (_, "resources") => self.all_resources()?,
            (_, "resource" | "findresource") => self.find_resource(call)?,
            (_, "find_hostclass") => self.find_class(call)?,
            (_, "class_scope") => self.class_scope(call)?,
            _ => return Err(unsupported(ruby, call)),
        })
    }

    pub(super) fn require_known(&self, doubt: Option<Data>) -> Result<()> {
        doubt.map_or(Ok(()), |it| Err(self.ruby.obstacle(Cause::Input(it))))
    }

    /// Whether a resource is in the catalog.
    fn exists(&self, id: ResourceId) -> Result<bool> {
        let conditions = &self.evaluator.conditions;
        let condition = self.evaluator.resources[id].condition;
        if !conditions.is_possible(condition) {
            return Ok(false);
        }
        self.ruby.spend(1)?;
        self.require_known(conditions.doubt(condition, conditions.current).cloned())?;
        Ok(true)
    }

    /// Lists the classes and the node definition, in the order in which they began.
    pub(super) fn class_names(&self) -> Result {
        let evaluator = &*self.evaluator;
        self.require_known(evaluator.resources.unseen.clone())?;
        self.ruby.spend(evaluator.scopes.all.len() / 4)?;
        let mut names: Vec<_> = evaluator.host.classes().into_iter().map(|it| it.0).collect();
        names.push("settings".to_owned());
        for scope in &evaluator.scopes.all[TOP + 1..] {
            let resource = &evaluator.resources[scope.resource];
            if (resource.is_class() || resource.is_node()) && self.exists(scope.resource)? {
                names.push(resource.title_text().to_lowercase());
            }
        }
        Ok(self.ruby.array(names.into_iter().map(|it| self.ruby.string(it)).collect::<Vec<_>>()))
    }

    /// Lists the tags of the catalog, if they are only those that come from the names of its classes.
    fn all_tags(&self) -> Result {
        let evaluator = &*self.evaluator;
        self.require_known(evaluator.resources.unseen.clone())?;
        let refusal = || self.ruby.unsupported("this list of tags");
        if !evaluator.host.classes().is_empty() {
            return Err(refusal());
        }
        let mut tags = vec!["settings".to_owned()];
        for (id, resource) in evaluator.resources.all.iter().enumerate().skip(FIRST_DECLARED) {
            self.ruby.spend(1)?;
            if !resource.is_class() && !resource.is_node() || !self.exists(id)? {
                continue;
            }
            let declarer = &evaluator.resources[evaluator.scopes.all[resource.scope].resource];
            if !resource.tags.is_empty()
                || !declarer.tags.is_empty()
                || !declarer.is_class() && !declarer.is_node()
            {
                return Err(refusal());
            }
            let name = resource.title_text().to_lowercase();
            let ty = if resource.is_node() { "node" } else { "class" };
            tags.extend([ty, &name].into_iter().chain(name.split("::")).map(str::to_owned));
        }
        let mut seen = hashbrown::HashSet::new();
        tags.retain(|it| seen.insert(it.clone()));
        Ok(self.ruby.array(tags.into_iter().map(|it| self.ruby.string(it)).collect::<Vec<_>>()))
    }

    fn all_resources(&self) -> Result {
        const MAIN_STAGE: ResourceId = 1;
        self.require_known(self.evaluator.resources.unseen.clone())?;
        let mut all = vec![Part::Resource(MAIN_STAGE), Part::Settings, Part::Resource(MAIN)];
        for id in FIRST_DECLARED..self.evaluator.resources.all.len() {
            if self.exists(id)? {
                all.push(Part::Resource(id));
            }
        }
        Ok(self.ruby.array(all.into_iter().map(|it| it.wrap(self.ruby)).collect::<Vec<_>>()))
    }

    fn find_resource(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let wanted = if ruby.is_nil(call.get(1))? {
            let given = self.data_of(call.get(0))?;
            reference_text(&given)
                .filter(|_| !given.contains_marks())
                .ok_or_else(|| unsupported(ruby, call))?
        } else {
            reference::text(name_in(ruby, call.get(0))?, &ruby.str(call.get(1))?)
        };
        match self.evaluator.find_resource(&wanted) {
            Some(id) if self.exists(id)? => Ok(Part::Resource(id).wrap(ruby)),
            _ => self.require_known(self.evaluator.may_exist(&wanted)).map(|()| Value::NIL),
        }
    }

    pub(super) fn find_module(&mut self, call: &Call<'_>) -> Result {
        let name = name_in(self.ruby, call.get(0))?;
        let missing = self.evaluator.missing_module(name);
        self.require_known(missing)?;
        let reads = &mut self.evaluator.log.reads;
        let Some(directory) = self.evaluator.environment.module(name, reads) else {
            return Ok(Value::NIL);
        };
        reads.insert(Key::new(&directory));
        Ok(Part::Module(name).wrap(self.ruby))
    }

    fn find_class(&mut self, call: &Call<'_>) -> Result {
        let name = name_in(self.ruby, call.get(0))?.trim_start_matches("::").to_lowercase();
        let missing = self.evaluator.missing_module(&name);
        self.require_known(missing)?;
        let found = self.evaluator.definition(Key::new(&name));
        let class = self.unless_stopped(found)?.filter(|it| it.kind == DefinitionKind::Class);
        Ok(class.map(|it| Part::Class(it.name).wrap(self.ruby)).into())
    }

    fn class_scope(&mut self, call: &Call<'_>) -> Result {
        let name = match self.ruby.as_native::<Part>(call.get(0))?.as_deref() {
            Some(Part::Class(name)) => *name,
            _ if self.ruby.is_nil(call.get(0))? => return Ok(Value::NIL),
            _ => self.ruby.name(call.get(0))?,
        };
        match self.evaluator.scopes.of_classes.get(&name).copied() {
            Some(scope) if self.exists(self.evaluator.scopes.all[scope].resource)? => {
                Ok(self.scope_object(scope))
            }
            _ => self.require_known(self.evaluator.resources.unseen.clone()).map(|()| Value::NIL),
        }
    }

    pub(super) fn module_name(&self, scope: ScopeId) -> Value {
        self.ruby.string(
            self.evaluator.scopes.all[scope].module.and_then(Key::as_str).unwrap_or_default(),
        )
    }

    fn call_on_source(&self, id: ScopeId, call: &Call<'_>) -> Value {
        let scope = &self.evaluator.scopes.all[id];
        let resource = &self.evaluator.resources[scope.resource];
        match call.word() {
            "name" if resource.is_node() => self.ruby.string(resource.title_text()),
            "name" => self.ruby.string(scope.source.to_string()),
            "type" if resource.is_node() => Value::symbol("node"),
            "type" if resource.is_class() => Value::symbol("hostclass"),
            "type" => Value::symbol("definition"),
            _ => self.module_name(id),
        }
    }

    /// Returns the name and the defined attributes of a class or an instance.
    fn hash_of_resource(&mut self, id: ResourceId) -> Result {
        let ruby = self.ruby;
        let resource = &self.evaluator.resources[id];
        self.require_known(resource.others.clone())?;
        let defaults =
            self.evaluator.scopes.defaults(resource.scope).filter(|it| it.0 == resource.ty.name);
        let sources: hashbrown::HashSet<_> = defaults.map(|it| it.1.source).collect();
        if sources.len() > 1 {
            return Err(ruby.unsupported("the order of defaults from several scopes"));
        }
        let (title, attributes) = (resource.title.clone(), resource.attributes.clone());
        let mut pairs = vec![(NAMES.name.into(), self.value_of(&title)?)];
        for attribute in attributes.iter().filter(|it| !is_undef(&it.value)) {
            let mut data = reference::as_passed(&attribute.value);
            // If it is undef, its key is absent. A typical host is taken to have a value.
            if opaque::is_any(&data) && !self.evaluator.host.is_typical() {
                self.require_known(Some(data.clone()))?;
            }
            if RELATIONSHIPS.contains(&attribute.name) && matches!(view(&data), View::Array(_)) {
                self.require_known(
                    opaque::is_in(&data).then(|| opaque::derived("flatten", &[&data])),
                )?;
                data = array(flattened([&data]).into_iter().filter(|it| !is_undef(it)));
            }
            pairs.push((attribute.name.into(), self.value_of(&data)?));
        }
        ruby.hash(pairs)
    }

    fn call_on_resource(&mut self, id: ResourceId, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let resource = &self.evaluator.resources[id];
        let data = match call.word() {
            "type" => return Ok(ruby.string(resource.ty.name.to_string())),
            "to_hash" if resource.definition().is_some() && !resource.is_node() => {
                return self.hash_of_resource(id);
            }
            "title" => resource.title.clone(),
            "ref" | "to_s" => {
                Data::string(resource.reference.as_str()).marked(resource.title.marks())
            }
            "class?" => Data::bool(resource.is_class()),
            "virtual" | "virtual?" if self.evaluator.conditions.holds(resource.realized) => {
                Data::bool(resource.is_virtual)
            }
            "exported" | "exported?" => Data::bool(resource.is_exported),
            "name" => Some(self.evaluator.attribute_of(id, NAMES.name))
                .filter(|it| !is_undef(it))
                .unwrap_or_else(|| resource.title.clone()),
            "[]" => self
                .evaluator
                .attribute_of(id, Key::new(&name_in(ruby, call.get(0))?.to_lowercase())),
            "tagged?" => Data::bool(
                self.evaluator
                    .is_tagged(id, name_in(ruby, call.get(0))?)
                    .ok_or_else(|| unsupported(ruby, call))?,
            ),
            _ => return Err(unsupported(ruby, call)),
        };
        self.value_of(&data)
    }
}
