//! Chooses among the Ruby functions that several modules define under one name.
//!
//! Puppet searches the environment, the calling module, that module's dependencies, and then the module path.
//! It tries both APIs in each module before the next. So a module that ships its own `to_bool` gets that one.
//!
//! All legacy functions share one namespace, so among those the first one that is loaded serves all callers.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_files::path;
use strata_value::Key;

use super::ruby::path_in_module;
use super::{Callee, stdlib};
use crate::dependencies::of_module;
use crate::environment::{Environment, Reads};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;

/// One of the files that define a function.
pub(crate) struct Namesake {
    /// The directory of its module, or of the environment.
    home: String,
    path: String,
    is_legacy: bool,
}

impl Environment {
    /// Lists the files that define a function in Ruby, in the order of the module path.
    fn namesakes(&self, name: Key) -> Arc<[Namesake]> {
        self.namesakes.get(name, || {
            let mut all = Vec::new();
            for home in [&self.layout.directory].into_iter().chain(self.module_directories()) {
                for is_legacy in [false, true] {
                    let Some(below) = path_in_module(name, is_legacy) else { continue };
                    let path = path::join(home, &below);
                    if self.files.exists(&path) {
                        all.push(Namesake { home: home.clone(), path, is_legacy });
                        break;
                    }
                }
            }
            all.into()
        })
    }

    /// Lists the directories that Puppet searches before the module path, for the calls in a file.
    fn nearest_homes(&self, file: &str, reads: &mut Reads) -> Arc<[String]> {
        self.nearest_homes.find(Key::new(file), reads, |reads| {
            let mut homes = vec![self.layout.directory.clone()];
            let has_file = |home: &&String| file.starts_with(&format!("{home}/"));
            if let Some(own) = self.module_directories().iter().find(has_file) {
                homes.push(own.clone());
                if let Ok(Some(metadata)) = self.text(&path::join(own, "metadata.json"), reads) {
                    for dependency in of_module::metadata(metadata.content()).names() {
                        homes.extend(self.module(dependency, reads).as_deref().map(str::to_owned));
                    }
                }
            }
            homes.into()
        })
    }

    /// Whether the function that a call at `span` has found serves all later calls too.
    pub(super) fn serves_all_callers(&self, name: Key, span: Span) -> bool {
        let Some(namesakes) = self.namesakes.known(name) else { return true };
        namesakes.len() < 2 || (!span.is_none() && namesakes.iter().all(|file| file.is_legacy))
    }
}

impl Evaluator<'_> {
    /// Returns the function that a call at `span` gets, if several modules define it.
    pub(super) fn choose_namesake(&mut self, name: Key, span: Span) -> Outcome<Option<Callee>> {
        let environment = self.environment;
        let text = name.as_str().unwrap_or_default();
        // Only one module can define a qualified name.
        if text.contains("::") {
            return Ok(None);
        }
        let namesakes = environment.namesakes(name);
        let [first, _, ..] = &namesakes[..] else { return Ok(None) };

        let caller = environment.sources.file_at(span.start);
        let caller = caller.as_ref().map_or("", |file| file.name());
        let homes = environment.nearest_homes(caller, &mut self.log.reads);
        let in_home = |home: &String| namesakes.iter().find(|namesake| namesake.home == *home);
        let Namesake { home, path, is_legacy } = homes.iter().find_map(in_home).unwrap_or(first);
        if home.ends_with("/stdlib")
            && let Some(builtin) = stdlib::function_of_any_version(text)
        {
            return Ok(Some(Callee::Builtin(builtin)));
        }
        // A recording lists only the scripts that serve all callers.
        self.stop_recording();
        if let Some(loaded) = self.known.functions.get(&name) {
            return Ok(Some(loaded.clone()));
        }
        let script = environment.scripts.find(Key::new(path), &mut self.log.reads, |reads| {
            environment.read_script(name, path, *is_legacy, reads)
        })?;
        Ok(script.map(Callee::Script))
    }
}
