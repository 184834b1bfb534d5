//! The functions of the module puppetlabs-stdlib. They exist only where that module does.
//!
//! The files of the installed module decide whether one exists as `NAME`, as `stdlib::NAME`, or not at all. Without
//! those, its version does. If one gives up on known arguments, the module's own Ruby runs, as it does for all others.

mod catalog;
mod collections;
mod conversions;
mod json;
mod releases;
pub(super) mod removed;
mod strings;
mod validation;

use std::sync::LazyLock;

use strata_codec::{Limits, json as codec};
use strata_diagnostics::{SourceFile, Span};
use strata_files::{Entries, Files, path};
use strata_value::{Key, Value};

use super::{Builtin, Builtins, Effect, by_name};
use crate::environment::Reads;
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

/// The version whose behavior to assume if the real one is unknown.
const USUAL_VERSION: u32 = 8;

/// Finds a function that stdlib 9 has not removed.
pub(super) fn kept_function(name: &str) -> Option<&'static Builtin> {
    static BY_NAME: LazyLock<Builtins> = LazyLock::new(|| by_name(&KEPT));
    BY_NAME.get(unqualified(name)).copied()
}

pub(super) fn function_of_any_version(name: &str) -> Option<&'static Builtin> {
    kept_function(name).or_else(|| validation::REMOVED_IN_9.iter().find(|it| it.name == name))
}

/// Lists the functions of all versions.
pub(super) fn entries() -> impl Iterator<Item = &'static Builtin> {
    KEPT.into_iter().flatten().chain(validation::REMOVED_IN_9)
}

pub(super) fn unqualified(name: &str) -> &str {
    name.trim_prefix("stdlib::")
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
        let builtin = function_of_any_version(name)?;
        self.stdlib_version()?;
        let environment = self.environment;
        let directory = environment.module("stdlib", &mut self.log.reads);
        let library = directory.map(|it| path::join(&it, "lib/puppet"));
        let exists = match (self.file_of_function(name), library) {
            // The site or another module may have its own function by this name.
            (Some(file), library) => library.is_some_and(|it| file.starts_with(&it)),
            (None, Some(library)) if has_entries(&*environment.files, &library) => false,
            (None, Some(_)) => {
                let major = environment.stdlib_version.get().copied().flatten();
                releases::has(major.map(|it| (it, u32::MAX)), name)
            }
            (None, None) => releases::has(environment.layout.stdlib_version, name),
        };
        exists.then_some(builtin)
    }

    /// Finds the Ruby of a function without reading it.
    ///
    /// The file must not count as read, or a diff would take a change of it for compared.
    fn file_of_function(&self, name: &str) -> Option<String> {
        let name = name.replace("::", "/");
        ["functions", "parser/functions"].into_iter().find_map(|api| {
            self.environment.plugin(&format!("lib/puppet/{api}/{name}.rb"), &mut Reads::new())
        })
    }

    /// Whether the pinned release lacks a function, and no other missing module may have it.
    pub(super) fn is_ruled_out_by_pin(&self, name: &str) -> bool {
        let layout = &self.environment.layout;
        let is_known =
            function_of_any_version(name).is_some() || removed::replacement(name).is_some();
        let lacks_others =
            layout.may_lack_modules || layout.missing_modules.iter().any(|it| it != "stdlib");
        is_known
            && layout.stdlib_version.is_some()
            && !releases::has(layout.stdlib_version, name)
            && (name.contains("::") || !lacks_others)
    }

    /// Returns the major version, or `None` if the environment does not have the module.
    fn stdlib_version(&mut self) -> Option<u32> {
        *self.known.stdlib_version.get_or_insert_with(|| {
            let environment = self.environment;
            let Some(directory) = environment.module("stdlib", &mut self.log.reads) else {
                if let Some((major, _)) = environment.layout.stdlib_version {
                    return Some(major);
                }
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

fn has_entries(files: &dyn Files, directory: &str) -> bool {
    matches!(files.list(directory, Entries::All), Ok(Some(names)) if !names.is_empty())
}

fn major_version(metadata: &SourceFile) -> Option<u32> {
    let metadata = codec::read(metadata, codec::Mode::Strict, &Limits::default()).ok()?.value;
    metadata.member("version")?.as_str()?.split('.').next()?.parse().ok()
}
