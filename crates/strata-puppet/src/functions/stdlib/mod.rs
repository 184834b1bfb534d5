//! The functions of the module puppetlabs-stdlib. They exist only where that module does.
//!
//! Each works as `NAME` and as `stdlib::NAME`. If one gives up on known arguments, the module's own Ruby runs, as it
//! does for all others.

mod catalog;
mod collections;
mod conversions;
mod json;
mod strings;
mod validation;

use std::sync::LazyLock;

use strata_codec::{Limits, json as codec};
use strata_diagnostics::{SourceFile, Span};
use strata_value::{Key, Value};

use super::{Builtin, Builtins, Effect, by_name};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;
use crate::opaque;

static KEPT: [&[Builtin]; 6] = [
    catalog::ALL,
    collections::ALL,
    conversions::ALL,
    json::ALL,
    strings::ALL,
    super::random::STDLIB,
];

/// The version to assume for a module that is not installed. It has both the old and the new functions.
const USUAL_VERSION: u32 = 8;

/// Finds a function that all versions have.
pub(super) fn kept_function(name: &str) -> Option<&'static Builtin> {
    static BY_NAME: LazyLock<Builtins> = LazyLock::new(|| by_name(&KEPT));
    BY_NAME.get(unqualified(name)).copied()
}

/// Lists the functions of all versions.
pub(super) fn entries() -> impl Iterator<Item = &'static Builtin> {
    KEPT.into_iter().flatten().chain(validation::REMOVED_IN_9)
}

pub(super) fn unqualified(name: &str) -> &str {
    name.strip_prefix("stdlib::").unwrap_or(name)
}

/// Whether a function that only computes has an opaque result for known arguments.
#[inline]
pub(super) fn has_given_up(builtin: &Builtin, arguments: &[Value], result: &Value) -> bool {
    opaque::is(result)
        && matches!(builtin.effect, Effect::Pure | Effect::JoinsLists | Effect::ParsesData)
        && !arguments.iter().any(opaque::is_in)
        && super::core_function(builtin.name).is_none()
}

impl Evaluator<'_> {
    /// Runs the installed Ruby of a built-in function. Returns `None` if that gets no further.
    pub(super) fn run_original(
        &mut self,
        name: Key,
        is_method: bool,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Option<Value>> {
        self.stop_recording();
        let reads = &mut self.log.reads;
        let script = if is_method {
            self.environment.script_of_api(name, true, reads)?
        } else {
            self.environment.script(name, reads)?
        };
        let Some(script) = script else { return Ok(None) };
        let arguments = if is_method {
            arguments.to_vec()
        } else {
            self.arguments_for(&script, arguments, span)?
        };
        Ok(self.run_function(&script, &arguments, None, span)?.ok())
    }

    pub(super) fn stdlib_function(&mut self, name: &str) -> Option<&'static Builtin> {
        if let Some(builtin) = kept_function(name) {
            return self.stdlib_version().map(|_| builtin);
        }
        let removed = validation::REMOVED_IN_9.iter().find(|it| it.name == unqualified(name))?;
        self.stdlib_version().filter(|version| *version < 9).map(|_| removed)
    }

    /// Returns the major version, or `None` if the environment does not have the module.
    fn stdlib_version(&mut self) -> Option<u32> {
        *self.known.stdlib_version.get_or_insert_with(|| {
            let environment = self.environment;
            let Some(directory) = environment.module("stdlib", &mut self.log.reads) else {
                // Nearly every server has it, so a sample does not fail without it.
                return (self.host.is_sample()
                    || environment.is_missing("stdlib", &mut self.log.reads))
                .then_some(USUAL_VERSION);
            };
            let path = format!("{directory}/metadata.json");
            let file = environment.text(&path, &mut self.log.reads).ok().flatten();
            let declared = environment.stdlib_version.get_or_init(|| major_version(&*file?));
            Some(declared.unwrap_or(USUAL_VERSION))
        })
    }
}

fn major_version(metadata: &SourceFile) -> Option<u32> {
    let metadata = codec::read(metadata, codec::Mode::Strict, &Limits::default()).ok()?.value;
    metadata.as_map()?.get(Key::new("version"))?.as_str()?.split('.').next()?.parse().ok()
}
