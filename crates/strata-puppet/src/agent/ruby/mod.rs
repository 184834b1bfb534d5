//! Lets a type in Ruby check its own resources.
//!
//! Most hosts have the same resources, so they share the verdicts, and few need to load the type.

mod idle;
mod interpreter;

use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostic;
use strata_ruby::Program;
use strata_value::{Key, Map, Marks, Value};

use super::order::{Requirement, Wanted};
use super::platform::Platform;
use super::{Run, values};
use crate::catalog::Resource;
use crate::environment::Reads;
use crate::environment::types::TypeInfo;
use crate::ruby::types::{features_of, namevar_of, sets_other_attributes, shares_constant};
use crate::{Environment, Language, ParsedFile, SECRET, opaque};
use interpreter::Interpreter;

/// Bounds the memory for the verdicts of one type.
const MAX_VERDICTS: usize = 10_000;

pub(crate) struct RubyType {
    /// In lower case.
    name: String,
    file: Arc<ParsedFile>,
    /// The attribute that the title stands for, unless patterns take the title apart.
    namevar: Option<Key>,
    /// Those that all its providers have.
    features: Vec<Key>,
    providers_with_constants: Vec<Arc<Program>>,
    /// Whether the code of one attribute may set another.
    sets_other_attributes: bool,
    /// Whether its own file may have a provider, or an attribute of that name.
    defines_provider: bool,
    /// For each platform. The error says why it is unknown.
    schemas: [OnceLock<Result<Schema, String>>; 4],
    verdicts: RwLock<HashMap<Declaration, Arc<Verdict>>>,
}

struct Schema {
    attributes: Vec<Key>,
    /// Those of the Resource API.
    data_types: Vec<(Key, Arc<TypeInfo>)>,
}

/// All that a verdict depends on.
#[derive(PartialEq, Eq, Hash)]
struct Declaration {
    platform: Platform,
    title: Value,
    /// A map.
    attributes: Value,
}

/// What a type says about one resource.
#[derive(Default)]
struct Verdict {
    refusal: Option<Refusal>,
    /// No other resource of the type may have it.
    name: Option<String>,
    /// The type and the name of each, and whether it comes later.
    requirements: Vec<(&'static str, String, bool)>,
    /// Why the first check that has not run to its end has stopped.
    skipped: Option<String>,
}

struct Refusal {
    attribute: Option<Key>,
    message: String,
}

impl Environment {
    /// Returns `None` unless a module has the type's file.
    pub(crate) fn ruby_type(&self, ty: &str) -> Option<Arc<RubyType>> {
        self.ruby_types.get(Key::new(ty), || {
            let name = ty.to_ascii_lowercase();
            let path = self.plugin(&format!("lib/puppet/type/{name}.rb"), &mut Reads::new())?;
            let file = self.file(&path).ok()??;
            let providers = self.provider_files(ty);
            let sharing = providers.iter().filter(|it| shares_constant(it.text(), file.text()));
            let mut features = Vec::new();
            if file.text().contains("required_features") {
                let mut of_each = providers.iter().map(|it| features_of(it));
                features = of_each.next().unwrap_or_default();
                for others in of_each {
                    features.retain(|it| others.contains(it));
                }
            }
            Some(Arc::new(RubyType {
                name,
                namevar: namevar_of(&file),
                features,
                providers_with_constants: sharing
                    .filter_map(|it| it.program(Language::Ruby).ok())
                    .collect(),
                defines_provider: ["provide(", "provide :", "newparam(:provider"]
                    .iter()
                    .any(|it| file.text().contains(it)),
                sets_other_attributes: sets_other_attributes(&file),
                file,
                schemas: Default::default(),
                verdicts: RwLock::default(),
            }))
        })
    }
}

impl RubyType {
    /// Lists its attributes, if they are known and the same for all hosts.
    pub(crate) fn attributes(self: &Arc<Self>, environment: &Environment) -> Option<Vec<Key>> {
        Some(self.schema(environment, Platform::Unknown).ok()?.attributes.clone())
    }

    fn schema(
        self: &Arc<Self>,
        environment: &Environment,
        platform: Platform,
    ) -> Result<&Schema, &String> {
        let read = || {
            if environment.has_extending_provider(&self.name) {
                return Err("a provider adds attributes".to_owned());
            }
            let mut interpreter = Interpreter::load(environment, self, platform)?;
            let schema = interpreter.schema(environment, self)?;
            idle::keep(self, interpreter);
            Ok(schema)
        };
        self.schemas[platform as usize].get_or_init(read).as_ref()
    }

    fn judge(
        self: &Arc<Self>,
        environment: &Environment,
        platform: Platform,
        title: &Value,
        attributes: &Map,
    ) -> Verdict {
        let loaded = idle::take(self, platform);
        let mut interpreter =
            match loaded.map_or_else(|| Interpreter::load(environment, self, platform), Ok) {
                Ok(interpreter) => interpreter,
                Err(reason) => return Verdict { skipped: Some(reason), ..Verdict::default() },
            };
        let verdict = interpreter.check(environment, self, title, attributes);
        if !interpreter.is_used_up() {
            idle::keep(self, interpreter);
        }
        verdict
    }

    fn verdict(&self, declaration: Declaration, judge: impl FnOnce() -> Verdict) -> Arc<Verdict> {
        if let Some(known) =
            self.verdicts.read().unwrap_or_else(PoisonError::into_inner).get(&declaration)
        {
            return Arc::clone(known);
        }
        let verdict = Arc::new(judge());
        let mut all = self.verdicts.write().unwrap_or_else(PoisonError::into_inner);
        if all.len() < MAX_VERDICTS {
            all.insert(declaration, Arc::clone(&verdict));
        }
        verdict
    }
}

impl Run<'_> {
    /// The compiler checks the names of attributes in `all` resources, and the agent the rest in the `applied` ones.
    pub(super) fn check_ruby_type(
        &mut self,
        name: &'static str,
        ty: &Arc<RubyType>,
        all: &[usize],
        applied: &[usize],
    ) {
        if let Some(error) = ty.file.syntax_error(Language::Ruby) {
            let message = format!("the type `{}` cannot be loaded: {}", ty.name, error.message);
            return self.report.errors.push(Diagnostic { message, ..error });
        }
        let environment = self.environment;
        let platform = self.machine.platform;
        // Most types have the same attributes on each platform, which saves loading them again.
        let schema = ty.schema(environment, Platform::Unknown);
        let schema = match schema.or_else(|_| ty.schema(environment, platform)) {
            Ok(schema) => schema,
            Err(reason) => return self.skip(name, reason),
        };
        let has_usual_providers =
            !ty.defines_provider && !environment.provider_files(name).is_empty();
        for &at in all {
            let errors = self.report.errors.len();
            self.check_names(&[at], &schema.attributes);
            // With a misspelled attribute, the type would also miss the right one.
            if self.report.errors.len() > errors || applied.binary_search(&at).is_err() {
                continue;
            }
            self.check_metaparameters(at, &schema.attributes);
            self.check_data_types(at, ty, schema);
            if has_usual_providers {
                self.check_provider(at, "");
            }
            let resource = self.index.all[at];
            let Some(attributes) = self.attributes_for(resource, schema) else {
                self.skip(name, "it depends on an opaque value");
                continue;
            };
            let title = resource.title.clone();
            let declaration =
                Declaration { platform, title, attributes: Value::map(attributes.clone()) };
            let verdict = ty.verdict(declaration, || {
                ty.judge(environment, platform, &resource.title, &attributes)
            });
            self.follow(at, &verdict);
            if verdict.refusal.is_none() {
                self.check_beyond_ruby(at);
            }
        }
    }

    fn check_beyond_ruby(&mut self, at: usize) {
        let resource = self.index.all[at];
        for entry in &resource.parameters {
            let attribute = entry.key.as_str().unwrap_or_default();
            let rule = values::beyond_ruby(resource.ty, attribute);
            self.check_value(at, attribute, &entry.value, rule);
        }
    }

    /// Returns `None` if it is unknown which attributes are set.
    fn attributes_for(&self, resource: &Resource, schema: &Schema) -> Option<Map> {
        let mut all = Vec::new();
        for entry in &resource.parameters {
            let name = entry.key.as_str()?;
            if name != "name" && !schema.attributes.contains(&entry.key) {
                continue;
            }
            if opaque::is_any(&entry.value) {
                return None;
            }
            let mut value = entry.value.clone();
            if value.marks().contains(Marks::SENSITIVE) || (self.machine.suggests_secret)(name) {
                value = value.reveal(Marks::SENSITIVE).marked(SECRET);
            }
            all.push((entry.key, value));
        }
        (!resource.has_opaque_attributes).then(|| Map::from_iter(all))
    }

    fn check_data_types(&mut self, at: usize, owner: &RubyType, schema: &Schema) {
        let resource = self.index.all[at];
        for (name, ty) in &schema.data_types {
            let value = match name.as_str() {
                Some(text) if owner.namevar == Some(*name) => super::namevar_of(resource, text),
                _ => resource.parameters.get(*name),
            };
            if value.is_some_and(|it| !it.contains_marks() && ty.test(it) == Some(false)) {
                self.refuse(at, name.as_str(), &format!("is refused: `{name}` must be {}", ty.ty));
            }
        }
    }

    fn follow(&mut self, owner: usize, verdict: &Verdict) {
        if let Some(name) = &verdict.name {
            self.claim_name(owner, name.clone());
        }
        if let Some(Refusal { attribute, message }) = &verdict.refusal {
            let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
            let problem = match attribute {
                Some(attribute) => format!("has an invalid `{attribute}`: {message}"),
                None => format!("is refused: {message}"),
            };
            self.refuse(owner, attribute.and_then(Key::as_str), &problem);
        }
        for &(ty, ref name, is_before) in &verdict.requirements {
            self.requirements.push(Requirement {
                owner,
                other: Wanted::Named(ty, name.clone()),
                is_before,
            });
        }
        if let Some(reason) = &verdict.skipped {
            self.skip(self.index.all[owner].ty, reason);
        }
    }

    fn skip(&mut self, ty: &'static str, reason: &str) {
        self.report.unchecked.entry(ty).or_insert_with(|| reason.to_owned());
    }
}
