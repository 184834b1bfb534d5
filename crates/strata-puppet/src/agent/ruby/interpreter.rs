//! Runs the file of one type on top of `model.rb`, apart from the Ruby of any catalog.

use std::sync::{Arc, LazyLock};

use strata_files::path;
use strata_ruby::errors::{ARGUMENT_ERROR, RUNTIME_ERROR, error};
use strata_ruby::{
    Builtin, Call, Cause, OBJECT, Options, Program, Result, Ruby, Stop, Value, Version, View, Vm,
    hosted, method,
};
use strata_value::{Key, Map, Marks, Value as Data};

use super::{Refusal, RubyType, Schema, Verdict};
use crate::agent::platform::Platform;
use crate::agent::values;
use crate::bridge::{constant, is_absolute, shown_message};
use crate::environment::Reads;
use crate::functions::version_order;
use crate::ruby::nodes::word;
use crate::ruby::types::may_add_attributes;
use crate::value::{self, reference};
use crate::{Environment, Language, SECRET, opaque};

static MODEL: LazyLock<crate::ruby::Parsed> =
    LazyLock::new(|| crate::ruby::parse_text(include_str!("model.rb"), Language::Ruby));

/// The agent has the plugins of all modules in one directory.
const PLUGINS: &str = "/plugins";

static CLASSES: &[&Builtin] = &[
    &STRATA,
    &PUPPET,
    &FACTER,
    &TYPE,
    &PARAMETER,
    &UTIL,
    &PLATFORM,
    &PACKAGE,
    &CHECKSUMS,
    &EXECUTION,
    &ERROR,
    &PARSE_ERROR,
    &DEV_ERROR,
    &RESOURCE_ERROR,
];
static FACTER: Builtin =
    Builtin::module("Facter").class_methods(&[&[method("value", 1..=1, |vm, _| {
        Ok(vm.opaque(opaque::value("a fact", &[])))
    })]]);
static PUPPET: Builtin = Builtin::module("Puppet");
static TYPE: Builtin = Builtin::class("Puppet::Type", &OBJECT).open();
static PARAMETER: Builtin = Builtin::class("Puppet::Parameter", &OBJECT).open();
static UTIL: Builtin = Builtin::module("Puppet::Util");
static PLATFORM: Builtin = Builtin::module("Puppet::Util::Platform");
static CHECKSUMS: Builtin = Builtin::module("Puppet::Util::Checksums");
static EXECUTION: Builtin = Builtin::module("Puppet::Util::Execution");
static PACKAGE: Builtin = Builtin::module("Puppet::Util::Package").class_methods(&[&[method(
    "versioncmp",
    2..=2,
    |vm, call| Ok((version_order(&vm.str(call.get(0))?, &vm.str(call.get(1))?) as i64).into()),
)]]);
static ERROR: Builtin = error("Puppet::Error", &RUNTIME_ERROR);
static PARSE_ERROR: Builtin = error("Puppet::ParseError", &ERROR);
static DEV_ERROR: Builtin = error("Puppet::DevError", &ERROR);
static RESOURCE_ERROR: Builtin = error("Puppet::ResourceError", &ERROR);

static STRATA: Builtin = Builtin::module("Strata").class_methods(&[&[
    method("attempt", 0..=0, attempt),
    method("unknown", 1..=1, |vm, call| Ok(vm.opaque(opaque::value(&vm.str(call.get(0))?, &[])))),
    method("absolute?", 2..=2, |vm, call| {
        let View::String(_) = vm.view(call.get(0))? else { return Ok(false.into()) };
        Ok(is_absolute(&vm.str(call.get(0))?, vm.is_true(call.get(1))?).into())
    }),
    method("check_mode", 1..=1, |vm, call| {
        let mode = Data::string(&*vm.str(call.get(0))?);
        match values::of_attribute("File", "mode").filter(|it| it.refuses(&mode, Platform::Unknown))
        {
            Some(rule) => {
                Err(vm.error(&ARGUMENT_ERROR, format!("it must be {}", rule.expectation())))
            }
            None => Ok(Value::NIL),
        }
    }),
    hosted("version windows? defines_defaults_by_hand? give_up_if_attributes_set_others", 0..=0),
    hosted("feature? name_is now_at skipped", 1..=1),
    hosted("relate", 3..=3),
]]);

fn attempt(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match vm.call_block(call.block.into(), &[]) {
        Err(stop @ Stop::Opaque(_)) => {
            vm.send(call.this, "skipped", &[vm.string(reason_of(&stop))])?;
            Ok(false.into())
        }
        other => other.map(|_| true.into()),
    }
}

fn reason_of(stop: &Stop) -> String {
    match stop {
        Stop::Opaque(obstacle) => match &obstacle.cause {
            Cause::Outside(construct) | Cause::Unsupported(construct) => {
                format!("it uses {construct}")
            }
            Cause::Input(data) => {
                format!("it depends on {}", opaque::reason(data).unwrap_or_default())
            }
        },
        Stop::Limit(name, _) => format!("it passes `{name}`"),
        _ => "its file raises an error here".to_owned(),
    }
}

/// A run of Ruby frees nothing, and all its checks share one limit on steps.
const MAX_CHECKS: usize = 200;

/// A type that has been loaded.
pub(super) struct Interpreter {
    ruby: Ruby,
    class: Value,
    platform: Platform,
    files: LoadedFiles,
    checks: usize,
}

struct LoadedFiles {
    /// The paths of the helpers that have begun to run.
    helpers: Vec<String>,
    /// Whether one of them or the type's own file may define the method `default` without `defaultto`.
    define_defaults_by_hand: bool,
    /// Whether any of that code has asked for the platform.
    know_platform: bool,
}

/// What the Ruby of a type sees of the world, and what it has reported.
struct Agent<'t> {
    environment: &'t Environment,
    ty: &'t RubyType,
    platform: Platform,
    files: &'t mut LoadedFiles,
    /// The attribute that is being set.
    attribute: Option<Key>,
    verdict: Verdict,
}

impl<'t> Agent<'t> {
    fn new(
        environment: &'t Environment,
        ty: &'t RubyType,
        platform: Platform,
        files: &'t mut LoadedFiles,
    ) -> Self {
        Self { environment, ty, platform, files, attribute: None, verdict: Verdict::default() }
    }
}

impl Interpreter {
    /// The error says why the type cannot be loaded.
    pub(super) fn load(
        environment: &Environment,
        ty: &RubyType,
        platform: Platform,
    ) -> std::result::Result<Self, String> {
        let (Ok(model), Ok(program)) = (&*MODEL, ty.file.program(Language::Ruby)) else {
            return Err("Strata cannot parse it".to_owned());
        };
        let version = if environment.layout.is_strict { Version::Ruby32 } else { Version::Ruby31 };
        let ruby = Ruby::new(Options { version, classes: CLASSES, ..Options::default() });
        let mut files = LoadedFiles {
            helpers: Vec::new(),
            define_defaults_by_hand: may_define_default(&program),
            know_platform: false,
        };
        let mut agent = Agent::new(environment, ty, platform, &mut files);
        let vm = ruby.with(&mut agent);
        let run = || {
            vm.run(model, vm.object(&OBJECT), &[])?;
            vm.run(&program, vm.object(&OBJECT), &[])?;
            for provider in &ty.providers_with_constants {
                run_helper(&vm, provider)?;
            }
            vm.send(constant(&vm, "Strata::TYPES")?, "fetch", &[Value::symbol(&ty.name)])
        };
        let class = run().map_err(|it| reason_of(&it))?;
        Ok(Self { ruby, class, platform, files, checks: 0 })
    }

    /// Makes it one for a platform, unless it knows of another.
    pub(super) fn adapt_to(&mut self, platform: Platform) -> bool {
        if !self.files.know_platform {
            self.platform = platform;
        }
        self.platform == platform
    }

    pub(super) const fn is_used_up(&self) -> bool {
        self.checks >= MAX_CHECKS
    }

    pub(super) fn schema(
        &mut self,
        environment: &Environment,
        ty: &RubyType,
    ) -> std::result::Result<Schema, String> {
        let mut agent = Agent::new(environment, ty, self.platform, &mut self.files);
        let vm = self.ruby.with(&mut agent);
        let part = |name| {
            vm.table(vm.send(
                vm.send(self.class, "definition", &[])?,
                "[]",
                &[Value::symbol(name)],
            )?)
        };
        let read = || {
            let mut schema =
                Schema { attributes: vec![Key::new("provider")], data_types: Vec::new() };
            for (name, _) in part("attributes")?.pairs() {
                schema.attributes.push(vm.name(name)?);
            }
            for (name, text) in part("data_types")?.pairs() {
                schema.data_types.push((vm.name(name)?, environment.type_info(&vm.str(text)?)));
            }
            if vm.items(vm.send(self.class, "key_attributes", &[])?)?.is_empty() {
                return Err(vm.unsupported("a name that Strata cannot find"));
            }
            Ok(schema)
        };
        read().map_err(|it| reason_of(&it))
    }

    pub(super) fn check(
        &mut self,
        environment: &Environment,
        ty: &RubyType,
        title: &Data,
        attributes: &Map,
    ) -> Verdict {
        self.checks += 1;
        let mut agent = Agent::new(environment, ty, self.platform, &mut self.files);
        let vm = self.ruby.with(&mut agent);
        let run = || {
            let mut pairs = Vec::new();
            for entry in attributes {
                pairs.push((entry.key.into(), twin(&vm, &entry.value)?));
            }
            vm.send(self.class, "check_declaration", &[twin(&vm, title)?, vm.hash(pairs)?])
        };
        let result = vm.apart(|| match run() {
            Err(Stop::Raise(exception)) => shown_message(&vm, vm.report(exception)?.0).map(Some),
            other => other.map(|_| None),
        });
        let Agent { mut verdict, attribute, .. } = agent;
        match result {
            Ok(message) => {
                verdict.refusal = message.map(|message| Refusal { attribute, message });
            }
            Err(stop) => {
                if matches!(stop, Stop::Limit(..)) {
                    self.checks = MAX_CHECKS;
                }
                verdict.skipped.get_or_insert_with(|| reason_of(&stop));
            }
        }
        verdict
    }
}

fn may_define_default(program: &Program) -> bool {
    ["def default", "method(:default", "method :default"].iter().any(|it| program.text.contains(it))
}

/// A helper may stop at an obstacle. Whatever it has not defined is then one too.
fn run_helper(vm: &Vm<'_>, program: &Arc<Program>) -> Result<()> {
    match vm.run(program, vm.object(&OBJECT), &[]) {
        Err(Stop::Opaque(_)) if !may_add_attributes(&program.text) => Ok(()),
        result => result.map(drop),
    }
}

/// Copies a value to Ruby. The agent unwraps an attribute that is `Sensitive`, so the caller must too.
fn twin(ruby: &Ruby, data: &Data) -> Result {
    let unknown = |what| ruby.opaque(opaque::value(what, &[]));
    let copy = match value::view(data) {
        value::View::Bool(flag) => flag.into(),
        value::View::Int(number) => number.into(),
        value::View::Float(number) => number.into(),
        // Strata's `Pathname` and `File` know only the paths of Unix.
        value::View::String(text) if is_absolute(text, true) => unknown("a path of Windows"),
        value::View::String(text) => ruby.string(text.clone()),
        value::View::Array(list) => {
            ruby.array(list.iter().map(|it| twin(ruby, it)).collect::<Result<Vec<_>>>()?)
        }
        value::View::Hash(map) => {
            let mut pairs = Vec::new();
            for entry in map {
                pairs.push((twin(ruby, &entry.key.to_value())?, twin(ruby, &entry.value)?));
            }
            ruby.hash(pairs)?
        }
        _ => unknown("an opaque value"),
    };
    let marks = data.marks();
    Ok(if marks.contains(SECRET) || marks.contains(Marks::SENSITIVE) {
        copy.secret()
    } else {
        copy
    })
}

impl strata_ruby::Host for Agent<'_> {
    fn call(&mut self, ruby: &Ruby, call: &Call<'_>) -> Result {
        let first = call.get(0);
        self.files.know_platform |= call.word() == "windows?";
        match call.word() {
            "_" => return Ok(first),
            "version" if self.environment.layout.is_strict => return Ok(ruby.string("8.10.0")),
            "version" => return Ok(ruby.string("7.23.0")),
            "windows?" if self.platform == Platform::Unknown => {
                return Err(ruby.outside("the fact `kernel`"));
            }
            "windows?" => return Ok((self.platform == Platform::Windows).into()),
            "defines_defaults_by_hand?" => return Ok(self.files.define_defaults_by_hand.into()),
            "feature?" => return Ok(self.ty.features.contains(&ruby.name(first)?).into()),
            "give_up_if_attributes_set_others" if self.ty.sets_other_attributes => {
                return Err(Stop::Host);
            }
            "now_at" => {
                self.attribute = if ruby.is_nil(first)? { None } else { Some(ruby.name(first)?) }
            }
            "skipped" => {
                self.verdict.skipped.get_or_insert(ruby.str(first)?.to_string());
            }
            "name_is" => self.verdict.name = joined_name(ruby, first)?,
            "relate" => {
                let is_before = matches!(word(ruby.name(first)?), "before" | "notify");
                let ty = word(Key::new(&reference::capitalized(word(ruby.name(call.get(1))?))));
                let name = ruby.str(call.get(2))?;
                let name =
                    if ty == "Class" { reference::capitalized(&name) } else { name.to_string() };
                self.verdict.requirements.push((ty, name, is_before));
            }
            _ => {}
        }
        Ok(Value::NIL)
    }

    fn require(&mut self, ruby: &Ruby, name: &str, _: &[String]) -> Result<Option<Arc<Program>>> {
        let name = path::clean(name);
        let below = name.rsplit_once("/lib/").map_or(&*name, |(_, below)| below);
        let refusal = || ruby.outside(format!("`require '{below}'`"));
        if path::is_absolute(below) || below.contains("..") {
            return Err(refusal());
        }
        let Some(path) = self.environment.plugin(&format!("lib/{below}.rb"), &mut Reads::new())
        else {
            let is_built_in =
                matches!(below.split('/').next(), Some("puppet" | "facter" | "socket"));
            return if is_built_in { Ok(None) } else { Err(refusal()) };
        };
        let file = self.environment.file(&path).ok().flatten().ok_or_else(refusal)?;
        let program = file.program(Language::Ruby).map_err(|_| refusal())?;
        if !self.files.helpers.contains(&path) {
            self.files.helpers.push(path);
            self.files.define_defaults_by_hand |= may_define_default(&program);
            run_helper(&ruby.with(self), &program)?;
        }
        Ok(None)
    }

    fn file_name(&mut self, ruby: &Ruby, program: &Program) -> Result {
        let path = format!("/{}", program.path);
        let (_, below) = path.rsplit_once("/lib/").ok_or_else(|| ruby.outside("`__FILE__`"))?;
        Ok(ruby.string(format!("{PLUGINS}/lib/{below}")))
    }
}

/// Joins the parts of a name, if all are strings. A part that is not set may still get a default.
fn joined_name(ruby: &Ruby, parts: Value) -> Result<Option<String>> {
    let mut texts = Vec::new();
    for part in ruby.items(parts)?.iter() {
        let View::String(_) = ruby.view(*part)? else { return Ok(None) };
        texts.push(ruby.str(*part)?.to_string());
    }
    Ok(Some(texts.join("\n")))
}
