//! The list of Puppet's classes, and the modules that only hold utilities.

use strata_ruby::{Builtin, Call, MANY, Method, OBJECT, Result, Type, Value, Vm, hosted, method};
use strata_value::Key;

use super::backend::data_files;
use super::{
    Session, catalog, errors, foreign, functions, legacy, loaders, name_in, scope, templates,
    unsupported,
};
use crate::ast::Variable;
use crate::eval::scopes::TOP;

/// Those that code can name.
pub(super) static CLASSES: &[&Builtin] = &[
    &PUPPET,
    &DATA_BINDING,
    &PACKAGE,
    &PARSER,
    &POPS,
    &SENSITIVE_TYPE,
    &TYPES,
    &UTIL,
    &JSON,
    &data_files::CONFIG,
    &data_files::LOOKUP,
    &data_files::YAML,
    &data_files::YAML_ERROR,
    &catalog::MODULE,
    &catalog::RESOURCE,
    &errors::DEV_ERROR,
    &errors::ERROR,
    &errors::EXECUTION_FAILURE,
    &errors::LOOKUP_ERROR,
    &errors::PARSE_ERROR,
    &errors::PREFORMATTED_ERROR,
    &errors::TYPE_ASSERTION_ERROR,
    &errors::WITH_ISSUE,
    &foreign::CLASS_TYPE,
    &foreign::REFERENCE,
    &foreign::RESOURCE_TYPE,
    &foreign::SENSITIVE,
    &foreign::TYPE,
    &foreign::TYPE_CALCULATOR,
    &foreign::TYPE_PARSER,
    &functions::FUNCTION,
    &functions::FUNCTIONS,
    &functions::INTERNAL_FUNCTION,
    &legacy::FUNCTIONS,
    &loaders::FILES,
    &loaders::FILE_SYSTEM,
    &scope::SCOPE,
    &templates::TEMPLATE,
];

static PUPPET: Builtin = Builtin::module("Puppet").class_methods(&[
    LOGGING,
    &[
        method("deprecation_warning warn_once log_exception", 1..=MANY, |_, _| Ok(Value::NIL)),
        method("[] []= settings features runtime", 0..=MANY, |vm, call| {
            Err(vm.outside(format!("`Puppet.{}`", call.word())))
        }),
        hosted("version", 0..=0),
        hosted("lookup", 1..=1),
    ],
]);
static DATA_BINDING: Builtin = Builtin::class("Puppet::DataBinding", &OBJECT);
static PARSER: Builtin = Builtin::module("Puppet::Parser");
static POPS: Builtin = Builtin::module("Puppet::Pops");
static TYPES: Builtin = Builtin::module("Puppet::Pops::Types");
static SENSITIVE_TYPE: Builtin =
    Builtin::class("Puppet::Pops::Types::PSensitiveType", &foreign::TYPE);
static UTIL: Builtin = Builtin::module("Puppet::Util").functions(&[UTILITIES]);
static PACKAGE: Builtin =
    Builtin::module("Puppet::Util::Package").class_methods(&[&[hosted("versioncmp", 2..=3)]]);
static JSON: Builtin =
    Builtin::module("Puppet::Util::Json").class_methods(&[&[method("load", 1..=1, |vm, call| {
        // Puppet has its own class for the errors.
        match vm.send(constant(vm, "JSON")?, "parse", call.arguments) {
            Err(strata_ruby::Stop::Raise(_)) if vm.is_rescuing() => Err(unsupported(vm, call)),
            result => result,
        }
    })]]);

/// The server's log is not part of a catalog.
pub(super) const LOGGING: &[Method] =
    &[method("debug info notice warning err alert emerg crit", 0..=MANY, |_, _| Ok(Value::NIL))];

pub(super) const UTILITIES: &[Method] = &[
    method("absolute_path?", 1..=2, is_absolute_path),
    method("deterministic_rand_int", 2..=2, seeded_number),
    method("deterministic_rand", 2..=2, |vm, call| vm.to_s(seeded_number(vm, call)?)),
];

pub(crate) fn constant(vm: &Vm<'_>, name: &str) -> Result {
    vm.send((&OBJECT).into(), "const_get", &[Value::symbol(name)])
}

fn seeded_number(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let generator = vm.send(constant(vm, "Random")?, "new", &[call.get(0)])?;
    vm.send(generator, "rand", &[call.get(1)])
}

fn is_absolute_path(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let platform = if vm.is_nil(call.get(1))? { "posix" } else { name_in(vm, call.get(1))? };
    if vm.type_of(call.get(0))? != Type::String || !matches!(platform, "posix" | "windows") {
        return Err(unsupported(vm, call));
    }
    Ok(is_absolute(&vm.str(call.get(0))?, platform == "windows").into())
}

/// Puppet's test for an absolute path, which any line of the text can pass.
pub(crate) fn is_absolute(path: &str, is_windows: bool) -> bool {
    path.split('\n').any(|line| {
        if !is_windows {
            return line.starts_with('/');
        }
        match line.split(['/', '\\']).collect::<Vec<_>>()[..] {
            ["", "", server, share, ..] => !server.is_empty() && !share.is_empty(),
            [drive, _, ..] => {
                matches!(drive.as_bytes(), [letter, b':'] if letter.is_ascii_alphabetic())
            }
            _ => false,
        }
    })
}

impl Session<'_, '_> {
    pub(super) fn call_on_class(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        match call.word() {
            "create_function" => self.create_function(call),
            "dispatch" | "argument_mismatch" | "local_types" | "name" => {
                self.call_on_function_class(call)
            }
            "newfunction" => self.define_legacy(call),
            "function" => self.legacy_method_name(call),
            "versioncmp" => self.call_puppet(TOP, Key::new("versioncmp"), call.arguments, None),
            "new" => self.conceal(call.get(0)),
            "find" => self.find_module(call),
            "version" => match self.variable(TOP, Variable::named("::serverversion"), &[]) {
                Some(version) => self.value_of(&version),
                None => Err(ruby.outside("`Puppet.version`")),
            },
            "lookup" => match name_in(ruby, call.get(0))? {
                "global_scope" => Ok(self.scope_object(TOP)),
                "current_environment" => Ok(catalog::Part::Environment.wrap(ruby)),
                _ => Err(unsupported(ruby, call)),
            },
            _ => self.call_about_types(call),
        }
    }
}
