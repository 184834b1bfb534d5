//! Finds and calls functions.
//!
//! Each built-in function has a [`Flow`], which says how opaque and secret arguments reach its result.
//! So the functions themselves mostly see known values, and none can forget a mark.
//!
//! It also has an [`Effect`], which says what it reads or declares. One entry thus tells all passes
//! about a function:
//!
//! ```text
//! builtin("getvar", 1..=2, Own, getvar).with(ReadsVariable)
//! ```

mod call;
mod catalog;
pub mod clues;
mod collections;
mod deferred;
mod effect;
pub(crate) mod encoding;
pub(crate) mod erb;
mod growing;
mod iteration;
mod legacy;
mod lookup;
pub(crate) mod mentions;
pub(crate) mod namesakes;
mod numbers;
mod patterns;
mod random;
pub(crate) mod ruby;
mod sprintf;
mod stdlib;
mod strings;
mod templates;
mod types;
mod unevaluated;

use std::ops::RangeInclusive;
use std::sync::{Arc, LazyLock};

use hashbrown::HashMap;
use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_puppet_types::UNKNOWN;
use strata_value::{Key, Marks, Origin, Value};

use crate::ast::{Callable, Definition, Manifest};
use crate::eval::Evaluator;
use crate::eval::budget::bounded;
use crate::eval::stop::{Outcome, Stop};
use crate::value::{View, marks_in, secrecy, view};
use crate::{SECRET, opaque};
use call::Call;
pub(crate) use effect::{Effect, FileUse, LookupForm, template_arguments};
use mentions::Mentions;
pub(crate) use numbers::version_order;
use ruby::Script;
pub use stdlib::removed::replacement;

#[derive(Clone)]
pub(crate) enum Callee {
    Builtin(&'static Builtin),
    Written(Arc<Definition>),
    Script(Arc<Script>),
    /// Strata has no code for it. The text of the mentions is an opaque value with the reason.
    Opaque(Arc<Mentions>),
}

pub(crate) struct Builtin {
    name: &'static str,
    arity: RangeInclusive<usize>,
    flow: Flow,
    effect: Effect,
    maps: Maps,
    /// See [`legacy`].
    is_legacy: bool,
    /// Whether its time does not grow with the collection that is its first argument.
    is_shallow: bool,
    run: Run,
}

type Run = fn(&mut Call<'_, '_>) -> Outcome<Value>;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flow {
    /// It reads all of its arguments. An opaque part makes the result opaque, and a secret part secret.
    Reads,
    /// The same, and the result is a string even then.
    Writes,
    /// Like `Reads`, for names of files or facts. A catalog lists those, so a secret makes the result opaque.
    Names,
    /// It only moves the elements of its arguments, which keep their own marks.
    Moves,
    /// It deals with marks itself.
    Own,
}

/// The collections for which a function with [`Flow::Writes`] returns a collection of strings.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Maps {
    Arrays,
    ArraysAndHashes,
}

/// For an arity without an upper bound.
const MANY: usize = usize::MAX;

const fn builtin(
    name: &'static str,
    arity: RangeInclusive<usize>,
    flow: Flow,
    run: Run,
) -> Builtin {
    Builtin {
        name,
        arity,
        flow,
        effect: Effect::Pure,
        maps: Maps::Arrays,
        is_legacy: false,
        is_shallow: false,
        run,
    }
}

impl Builtin {
    const fn with(self, effect: Effect) -> Self {
        Self { effect, ..self }
    }

    const fn mapping(self, maps: Maps) -> Self {
        Self { maps, ..self }
    }

    const fn legacy(self) -> Self {
        Self { is_legacy: true, ..self }
    }

    const fn shallow(self) -> Self {
        Self { is_shallow: true, ..self }
    }

    /// Whether a [recording](crate::eval::replay) sees all that the function reads and does.
    fn can_be_recorded(&self) -> bool {
        match self.effect {
            Effect::Pure
            | Effect::JoinsLists
            | Effect::Digs
            | Effect::DigsDotted
            | Effect::ParsesData
            | Effect::Leaves
            | Effect::CallsByName
            | Effect::ReadsVariable
            | Effect::ReadsNamedFact
            | Effect::ReadsFacts(_)
            | Effect::TestsDefinition
            | Effect::RendersText(_)
            | Effect::ReadsFile(FileUse::Rendered(_) | FileUse::Metadata)
            | Effect::DeclaresTitles
            | Effect::DeclaresHash => true,
            // The others with these effects use tags, containers or the disk.
            Effect::Includes
            | Effect::ReadsCatalog
            | Effect::ChangesCatalog
            | Effect::ReadsFile(FileUse::Plain(_)) => matches!(
                self.name,
                "include"
                    | "require"
                    | "defined_with_params"
                    | "getparam"
                    | "ensure_packages"
                    | "file"
            ),
            Effect::LooksUp(_)
            | Effect::TestsFunction
            | Effect::LoadsData
            | Effect::RunsProgram => false,
        }
    }

    fn may_return_collection(&self, argument: &Value) -> bool {
        match view(argument) {
            View::Array(_) => true,
            View::Hash(_) => self.maps == Maps::ArraysAndHashes,
            _ => opaque::is_any(argument),
        }
    }
}

static YIELD: Builtin = builtin(crate::bridge::callbacks::YIELD, 1..=MANY, Flow::Own, |call| {
    let position = call.int(0)?;
    call.evaluator.yield_to_ruby(position, &call.arguments[1..], call.span)
});

static CORE: [&[Builtin]; 10] = [
    catalog::ALL,
    collections::ALL,
    iteration::ALL,
    lookup::ALL,
    numbers::ALL,
    patterns::ALL,
    random::CORE,
    strings::ALL,
    templates::ALL,
    types::ALL,
];

/// Lists every function that Strata knows, whether or not it runs it.
fn entries() -> impl Iterator<Item = &'static Builtin> {
    let lists = CORE.into_iter().chain([unevaluated::CORE, unevaluated::OF_MODULES]);
    lists.flatten().chain(stdlib::entries())
}

fn entry(name: &str) -> Option<&'static Builtin> {
    static BY_NAME: LazyLock<Builtins> =
        LazyLock::new(|| entries().map(|builtin| (builtin.name, builtin)).collect());
    BY_NAME.get(stdlib::unqualified(name)).copied()
}

/// Whether Strata has a function by this name itself.
pub(crate) fn is_builtin(name: &str) -> bool {
    core_function(name).is_some() || stdlib::kept_function(name).is_some()
}

/// Lists Puppet's own functions.
#[cfg(test)]
pub(crate) fn core_names() -> impl Iterator<Item = &'static str> {
    CORE.into_iter().chain([unevaluated::CORE]).flatten().map(|builtin| builtin.name)
}

/// Lists the functions of stdlib that Strata knows without its files.
pub(crate) fn stdlib_names() -> impl Iterator<Item = &'static str> {
    stdlib::entries().map(|builtin| builtin.name).filter(|it| stdlib::kept_function(it).is_some())
}

fn core_function(name: &str) -> Option<&'static Builtin> {
    static BY_NAME: LazyLock<Builtins> = LazyLock::new(|| by_name(&CORE));
    BY_NAME.get(name).copied()
}

type Builtins = HashMap<&'static str, &'static Builtin>;

fn by_name(lists: &[&'static [Builtin]]) -> Builtins {
    lists.iter().copied().flatten().map(|builtin| (builtin.name, builtin)).collect()
}

impl Evaluator<'_> {
    pub(crate) fn call_function(
        &mut self,
        name: Key,
        arguments: &[Value],
        block: Option<&Arc<Callable>>,
        span: Span,
    ) -> Outcome<Value> {
        let Some(callee) = self.function_at(name, span)? else {
            // `$uri.host` reads an attribute of an object.
            if let [object] = arguments
                && (opaque::is_any(object)
                    || matches!(view(object), View::Other(..) | View::Deferred))
            {
                return Ok(opaque::derived(name.as_str().unwrap_or_default(), &[object]));
            }
            let error = Stop::error(span, format!("unknown function `{name}`"));
            return Err(match name.as_str().and_then(replacement) {
                Some(advice) => error.hint(format!("stdlib 9 has removed it; {advice}")),
                None => error.hint("check its name, and that its module is installed"),
            });
        };
        let is_shallow = matches!(&callee, Callee::Builtin(it) if it.is_shallow)
            && arguments.first().is_some_and(|it| it.depth() > 0);
        for argument in &arguments[usize::from(is_shallow)..] {
            self.spend_on(argument, span)?;
        }
        let result = match &callee {
            Callee::Builtin(builtin) if builtin.is_legacy => {
                let converted: SmallVec<_, 4> = arguments.iter().map(legacy::argument).collect();
                let mut result = self.call_builtin(builtin, &converted, block, span)?;
                self.bridge.changes.separate(&mut result);
                result
            }
            Callee::Builtin(builtin) => self.call_builtin(builtin, arguments, block, span)?,
            Callee::Written(function) => {
                return self
                    .call_written(&function.code, arguments, span)
                    .map_err(|it| it.via(span, "called here"));
            }
            Callee::Script(script) => {
                let arguments = self.arguments_for(script, arguments, span)?;
                self.call_script(script, &arguments, block, span)?
            }
            Callee::Opaque(mentions) => {
                self.opaque_call(mentions, &Value::NULL, arguments, block, span)?
            }
        };
        let result = match callee {
            Callee::Builtin(builtin)
                if block.is_none() && stdlib::has_given_up(builtin, arguments, &result) =>
            {
                self.run_original(name, false, arguments, span)?.unwrap_or(result)
            }
            _ => result,
        };
        self.end_call(name, result, arguments, span)
    }

    /// Runs `scope.function_NAME` for Ruby, which converts no arguments.
    pub(crate) fn call_as_method(
        &mut self,
        name: Key,
        callee: &Callee,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Value> {
        let result = match callee {
            Callee::Script(script) => self.call_script(script, arguments, None, span)?,
            Callee::Builtin(builtin) => {
                let result = self.call_builtin(builtin, arguments, None, span)?;
                if stdlib::has_given_up(builtin, arguments, &result) {
                    self.run_original(name, true, arguments, span)?.unwrap_or(result)
                } else {
                    result
                }
            }
            _ => return self.call_function(name, arguments, None, span),
        };
        self.end_call(name, result, arguments, span)
    }

    #[inline]
    fn end_call(
        &mut self,
        name: Key,
        result: Value,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Value> {
        self.note_call(name, span);
        if opaque::is_any(&result) && name.as_str().is_some_and(is_check) {
            self.log.checks.push(result.clone());
        }
        if result.origin() != Origin::NONE {
            return Ok(result);
        }
        let result = bounded(result, span)?;
        self.spend_on(&result, span)?;
        Ok(self.provenance.computed(result, span, arguments.iter().map(Value::origin)))
    }

    fn call_builtin(
        &mut self,
        builtin: &Builtin,
        arguments: &[Value],
        block: Option<&Arc<Callable>>,
        span: Span,
    ) -> Outcome<Value> {
        let Builtin { name, arity, flow, run, .. } = builtin;
        if self.replay.is_recording() && !builtin.can_be_recorded() {
            self.stop_recording();
        }
        if !arity.contains(&arguments.len()) {
            return Err(Stop::error(
                span,
                format!("`{name}` cannot take {} arguments", arguments.len()),
            ));
        }
        let marks = arguments.iter().fold(Marks::NONE, |all, argument| match flow {
            Flow::Reads | Flow::Writes | Flow::Names => all | marks_in(argument),
            Flow::Moves => all | argument.marks(),
            Flow::Own => all,
        });
        let result = if marks.contains(UNKNOWN) || *flow == Flow::Names && marks.contains(SECRET) {
            Err(Stop::Unsupported)
        } else {
            run(&mut Call { evaluator: self, name, arguments, block, span })
        };
        match result {
            Ok(value) => Ok(value.marked(secrecy(marks))),
            Err(Stop::Unsupported) => {
                let code = block.map_or(Ok(Value::NULL), |block| self.identity_of_block(block))?;
                let inputs: SmallVec<_, 4> = arguments.iter().chain([&code]).collect();
                let is_string = *flow == Flow::Writes
                    && !arguments.first().is_some_and(|it| builtin.may_return_collection(it));
                let derive = if is_string { opaque::derived_string } else { opaque::derived };
                Ok(derive(name, &inputs).at(Origin::NONE))
            }
            Err(stop) => Err(stop),
        }
    }

    #[inline]
    pub(crate) fn function(&mut self, name: Key) -> Outcome<Option<Callee>> {
        self.function_at(name, Span::NONE)
    }

    /// Finds the function that a call at `span` gets.
    #[inline]
    fn function_at(&mut self, name: Key, span: Span) -> Outcome<Option<Callee>> {
        if let Some(known) = self.known.functions.get(&name) {
            return Ok(Some(known.clone()));
        }
        let callee = self.find_function(name, span)?;
        if self.environment.serves_all_callers(name, span) {
            self.known.functions.extend(callee.clone().map(|callee| (name, callee)));
        }
        Ok(callee)
    }

    #[inline(never)]
    fn find_function(&mut self, key: Key, span: Span) -> Outcome<Option<Callee>> {
        let name = key.as_str().unwrap_or_default();
        // Only the main manifest can replace one of Puppet's own functions.
        if let Ok(main) = self.environment.main()
            && let Some(own) = main.functions.get(&key)
        {
            return Ok(Some(Callee::Written(Arc::clone(own))));
        }
        if let Some(core) = core_function(name) {
            return Ok(Some(Callee::Builtin(core)));
        }
        if let Some(core) = unevaluated::CORE.iter().find(|it| it.name == name) {
            let code = opaque::value(&format!("Strata does not run `{name}`"), &[]);
            // It runs the program that its arguments name.
            let disk_reads =
                if core.effect == Effect::RunsProgram { vec![Value::NULL] } else { Vec::new() };
            return Ok(Some(Callee::Opaque(Arc::new(Mentions {
                text: Some(code),
                disk_reads,
                ..Mentions::default()
            }))));
        }
        if name == YIELD.name {
            return Ok(Some(Callee::Builtin(&YIELD)));
        }
        if let Some(written) = self.environment.function(key, &mut self.log.reads)? {
            return Ok(Some(Callee::Written(written)));
        }
        if let Some(chosen) = self.choose_namesake(key, span)? {
            return Ok(Some(chosen));
        }
        if let Some(builtin) = self.stdlib_function(name) {
            return Ok(Some(Callee::Builtin(builtin)));
        }
        if let Some(script) = self.environment.script(key, &mut self.log.reads)? {
            return Ok(Some(Callee::Script(script)));
        }
        // It comes with the server's connection to PuppetDB, and is in no module.
        if name == "puppetdb_query" {
            let text = Some(opaque::value("`puppetdb_query` needs PuppetDB", &[]));
            return Ok(Some(Callee::Opaque(Arc::new(Mentions { text, ..Mentions::default() }))));
        }
        Ok(self.function_without_file(key))
    }

    /// Finds the function of a module that Ruby calls as `scope.function_NAME`.
    pub(crate) fn legacy_function(&mut self, key: Key) -> Outcome<Option<Callee>> {
        let name = key.as_str().unwrap_or_default();
        let builtin = self.stdlib_function(name).map(Callee::Builtin);
        if let Some(script) = self.environment.script_of_api(key, true, &mut self.log.reads)? {
            return Ok(builtin.or(Some(Callee::Script(script))));
        }
        if self.environment.script(key, &mut self.log.reads)?.is_some() {
            return Ok(None);
        }
        Ok(builtin.or_else(|| self.function_without_file(key)))
    }

    /// Finds a function that the file of another has defined, or stands for one that a missing module may have.
    fn function_without_file(&mut self, key: Key) -> Option<Callee> {
        if let Some(script) = self.bridge.functions.siblings.get(&key) {
            return Some(Callee::Script(Arc::clone(script)));
        }
        let name = key.as_str().unwrap_or_default();
        if self.is_ruled_out_by_pin(name) {
            return None;
        }
        let is_wanted = |it: &&Arc<Definition>| {
            it.name == key && it.kind == crate::ast::DefinitionKind::Function
        };
        let find = |it: Arc<Manifest>| it.definitions.iter().find(is_wanted).cloned();
        let environment = self.environment;
        let reads = &mut self.log.reads;
        let written = environment.beside_class(name, reads, find).or_else(|| {
            // The file of `web` may also have `web_port`.
            let mut classes = name.match_indices('_').map(|(end, _)| &name[..end]);
            classes.find_map(|class| environment.in_files_of_class(class, reads, find))
        });
        if let Some(written) = written {
            return Some(Callee::Written(written));
        }
        let code = if name.contains("::") {
            self.missing_module(name)
        } else {
            self.environment.layout.lacks_modules().then(|| {
                opaque::value(&format!("`{name}` may be in a module that is not installed"), &[])
            })
        };
        Some(Callee::Opaque(Arc::new(Mentions {
            text: Some(code?),
            may_change_catalog: true,
            ..Mentions::default()
        })))
    }
}

/// Whether a function's name says that it is there to fail.
fn is_check(name: &str) -> bool {
    let last = name.rsplit(':').next().unwrap_or(name);
    last.starts_with("validate") || last.starts_with("assert")
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_function_has_one_entry() {
        let mut names = hashbrown::HashSet::new();
        for entry in super::entries() {
            assert!(names.insert(entry.name), "`{}` has two entries", entry.name);
        }
    }
}
