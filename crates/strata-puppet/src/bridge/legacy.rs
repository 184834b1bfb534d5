//! The functions that `newfunction` makes, and the methods `function_NAME` of a scope.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_ruby::errors::{ARGUMENT_ERROR, NO_METHOD_ERROR};
use strata_ruby::{Builtin, Call, OBJECT, Result, Ruby, Type, Value, View, hosted, method};
use strata_value::Key;

use super::errors::PARSE_ERROR;
use super::functions::misnamed;
use super::{Session, name_in, unsupported};
use crate::eval::scopes::ScopeId;
use crate::functions::Callee;
use crate::functions::ruby::Script;

pub(super) static FUNCTIONS: Builtin =
    Builtin::module("Puppet::Parser::Functions").class_methods(&[&[
        hosted("newfunction function", 1..=2),
        method("autoloader", 0..=0, |vm, _| Ok(vm.object(&AUTOLOADER))),
    ]]);

/// A function is loaded when it is called, so there is nothing to do before.
static AUTOLOADER: Builtin = Builtin::class(
    "Puppet::Parser::Functions::AutoloaderDelegate",
    &OBJECT,
)
.methods(&[&[method("load loadall loaded?", 0..=2, |_, _| Ok(true.into()))]]);

/// Puppet's own functions that are also methods of a scope.
const OF_PUPPET: &[&str] = &[
    "alert",
    "create_resources",
    "crit",
    "debug",
    "digest",
    "emerg",
    "err",
    "fail",
    "file",
    "fqdn_rand",
    "generate",
    "contain",
    "include",
    "info",
    "inline_template",
    "md5",
    "notice",
    "realize",
    "require",
    "scanf",
    "sha1",
    "sha256",
    "shellquote",
    "sprintf",
    "tag",
    "tagged",
    "template",
    "versioncmp",
    "warning",
];

/// Those whose methods only raise.
const REFUSED: &[&str] = &[
    "assert_type",
    "binary_file",
    "break",
    "defined",
    "dig",
    "each",
    "epp",
    "filter",
    "find_file",
    "hiera",
    "hiera_array",
    "hiera_hash",
    "hiera_include",
    "inline_epp",
    "lest",
    "lookup",
    "map",
    "match",
    "new",
    "next",
    "reduce",
    "regsubst",
    "return",
    "reverse_each",
    "slice",
    "split",
    "step",
    "strftime",
    "then",
    "type",
    "with",
];

#[derive(Clone, Copy)]
pub(super) struct LegacyFunction {
    body: Value,
    /// `-2` means at least one.
    arity: i64,
    has_result: bool,
}

impl Session<'_, '_> {
    /// `newfunction`
    pub(super) fn define_legacy(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let option = |name| {
            call.optional(1).map_or(Ok(None), |it| ruby.table(it)?.get(ruby, Value::symbol(name)))
        };
        let function = LegacyFunction {
            body: call.block.ok_or_else(|| unsupported(ruby, call))?,
            arity: option("arity")?.map_or(Ok(-1), |it| ruby.integer(it))?,
            has_result: option("type")?.map(|it| name_in(ruby, it)).transpose()? == Some("rvalue"),
        };
        self.evaluator.bridge.functions.legacy.insert(ruby.name(call.get(0))?, function);
        ruby.hash([])
    }

    /// Runs the file of a function once, and notes the other functions that it defines.
    fn load_legacy(&mut self, script: &Script) -> Result<()> {
        let functions = &mut self.evaluator.bridge.functions;
        // A function's own file wins.
        if functions
            .siblings
            .get(&script.name)
            .is_some_and(|it| !Arc::ptr_eq(&it.file, &script.file))
        {
            functions.siblings.remove(&script.name);
        } else if functions.legacy.contains_key(&script.name) {
            return Ok(());
        }
        let earlier: HashSet<_> = functions.legacy.keys().copied().chain([script.name]).collect();
        let loaded = self.load(script);
        let functions = &mut self.evaluator.bridge.functions;
        for name in functions.legacy.keys().filter(|it| !earlier.contains(*it)) {
            self.ruby.spend(script.file.text().len() / 8)?;
            functions.siblings.insert(*name, Arc::new(script.sibling(*name)));
        }
        loaded.map(drop)
    }

    pub(super) fn run_legacy(
        &mut self,
        script: &Script,
        scope: Value,
        arguments: &[Value],
    ) -> Result {
        let ruby = self.ruby;
        self.load_legacy(script)?;
        let function = self.evaluator.bridge.functions.legacy.get(&script.name);
        let LegacyFunction { body, arity, has_result } =
            *function.ok_or_else(|| misnamed(ruby, script))?;
        let count = i64::from(arguments.len() as u32);
        if count != arity && (arity >= 0 || count < -(arity + 1)) {
            return Err(ruby.error_in_own_words(
                &ARGUMENT_ERROR,
                format!("`{}` cannot take {count} arguments", script.name),
            ));
        }
        let result = ruby
            .with(self)
            .call_as_method(body, &Call::new(scope, script.name, &[ruby.array(arguments)]))?;
        if has_result { returned(ruby, result) } else { Ok(Value::NIL) }
    }

    /// Finds the function behind `function_NAME`.
    fn legacy_callee(&mut self, name: &str) -> Result<Option<Callee>> {
        let found = if OF_PUPPET.contains(&name) {
            self.evaluator.function(Key::new(name))
        } else {
            self.evaluator.legacy_function(Key::new(name))
        };
        self.unless_stopped(found)
    }

    /// `Puppet::Parser::Functions.function`
    pub(super) fn legacy_method_name(&mut self, call: &Call<'_>) -> Result {
        let name = name_in(self.ruby, call.get(0))?;
        match self.legacy_callee(name)? {
            _ if REFUSED.contains(&name) || OF_PUPPET.contains(&name) => {}
            Some(Callee::Opaque(_)) => {
                return Err(self.ruby.outside("a function of a module that is not installed"));
            }
            Some(_) => {}
            None => return Ok(false.into()),
        }
        Ok(self.ruby.string(format!("function_{name}")))
    }

    /// The `method_missing` of a scope. Unlike a call in Puppet, it converts no arguments.
    pub(super) fn call_as_legacy(&mut self, scope: ScopeId, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let method = name_in(ruby, call.get(0))?;
        let name = method
            .strip_prefix("function_")
            .ok_or_else(|| ruby.unsupported(format!("`scope.{method}`")))?;
        // Before version 9, stdlib replaces this method with one that works.
        let is_replaced =
            name == "dig" && matches!(self.legacy_callee(name)?, Some(Callee::Script(_)));
        if REFUSED.contains(&name) && !is_replaced {
            return Err(ruby.error_in_own_words(
                &PARSE_ERROR,
                format!("`{name}` can only be called through `call_function`"),
            ));
        }
        let Some(callee) = self.legacy_callee(name)? else {
            return Err(ruby.error_in_own_words(
                &NO_METHOD_ERROR,
                format!("there is no legacy function `{name}`"),
            ));
        };
        if ruby.type_of(call.get(1))? != Type::Array {
            return Err(ruby.error_in_own_words(
                &ARGUMENT_ERROR,
                format!("`{method}` takes its arguments as one array"),
            ));
        }
        let arguments = self.arguments_in(call.get(1))?;
        let arguments = self.all_data_of(&arguments)?;
        let span = self.span;
        let key = Key::new(name);
        let result = self.call_back(scope, key, Some(&callee), &arguments, |it| {
            it.call_as_method(key, &callee, &arguments, span)
        })?;
        if matches!(name, "contain" | "create_resources" | "include" | "require") {
            return Ok(Value::NIL);
        }
        self.value_of(&result)
    }
}

/// Copies the collections of a result, and turns `:undef` into nil.
fn returned(ruby: &Ruby, value: Value) -> Result {
    if !matches!(ruby.type_of(value), Ok(Type::Symbol | Type::Array | Type::Hash)) {
        return Ok(value);
    }
    let inner = |value| ruby.nested(|| returned(ruby, value));
    ruby.traced(|| match ruby.view(value)? {
        View::Symbol(name) if name.as_str() == Some("undef") => Ok(Value::NIL),
        View::Array(items) => {
            Ok(ruby.array(items.iter().copied().map(inner).collect::<Result<Vec<_>>>()?))
        }
        View::Hash(table) => {
            let pairs = table.pairs().map(|(key, value)| Ok((inner(key)?, inner(value)?)));
            ruby.hash(pairs.collect::<Result<Vec<_>>>()?)
        }
        _ => Ok(value),
    })
}
