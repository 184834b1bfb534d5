//! Levels with a backend that Strata cannot run, such as `hiera_vault`.
//!
//! A lookup that reaches such a level fails, unless the level cannot contain the key. A lookup that
//! stops at a higher level is unaffected.

use std::sync::OnceLock;

use fancy_regex::Regex;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_files::escape_glob;
use strata_lookup::{Layer, LookupKey, UnknownLevel};
use strata_value::{Key, Map};

use crate::backends::Source;
use crate::backends::functions::Backend;
use crate::config::{Entry, FunctionKind, FunctionName};
use crate::error::Outcome;
use crate::hierarchy::{Level, Provider};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::lookup_options::LOOKUP_OPTIONS;
use crate::tree::Tree;

fn not_run(entry: &Entry) -> String {
    format!("Strata cannot run `{}`", entry.function.name.text)
}

/// A backend that Strata cannot run.
pub(crate) struct Unknown {
    pub typo: Option<Diagnostic>,
    /// The compiled `confine_to_keys` option.
    confined: OnceLock<Option<Regex>>,
    pub is_assumed_missing: bool,
}

impl Tree {
    /// Treats the named levels as empty if Strata cannot run their functions.
    #[must_use]
    pub fn with_assumed_missing(mut self, levels: impl IntoIterator<Item = String>) -> Self {
        self.assumed_missing.extend(levels);
        self
    }

    /// Lists the levels whose functions Strata cannot run, in layer order.
    ///
    /// Skips any `hiera.yaml` that cannot be read.
    pub fn unknown_levels(&self) -> Vec<String> {
        let modules = self.modules().unwrap_or_default().into_iter().map(Layer::Module);
        let layers = [Layer::Global, Layer::Environment].into_iter().chain(modules);
        let mut names: Vec<String> = Vec::new();
        for config in layers.filter_map(|layer| self.config(&layer).ok().flatten()) {
            for entry in config.hierarchy.iter().chain(config.default_hierarchy.iter().flatten()) {
                if self.functions.find(&entry.function).is_none()
                    && !names.iter().any(|name| *name == entry.name.text)
                {
                    names.push(entry.name.text.to_string());
                }
            }
        }
        names
    }

    pub(crate) fn backend(&self, function: &FunctionName, level: &str) -> Backend {
        self.functions.find(function).unwrap_or_else(|| {
            Backend::Unknown(Box::new(Unknown {
                typo: self.functions.typo(function).filter(|_| !self.supplies(&function.name.text)),
                confined: OnceLock::new(),
                is_assumed_missing: self.assumed_missing.contains(level),
            }))
        })
    }

    /// Whether the environment or a module defines a function ("Custom functions" in Puppet's manual).
    fn supplies(&self, function: &str) -> bool {
        let (files, layout) = (self.files(), self.layout());
        let ruby = format!("lib/puppet/functions/{}.rb", escape_glob(function));
        let mut patterns =
            vec![format!("{}/{ruby}", escape_glob(&layout.environment_directory(files)))];
        patterns.extend(
            layout.module_path.iter().map(|base| format!("{}/*/{ruby}", escape_glob(base))),
        );
        function.contains("::")
            || patterns.iter().any(|it| files.glob(it).is_ok_and(|all| !all.is_empty()))
    }
}

impl Unknown {
    /// Whether the level might contain a key.
    ///
    /// Secret store backends conventionally accept `confine_to_keys`, a list of patterns. One of
    /// them must match the whole key.
    pub(crate) fn may_have(&self, key: &str, options: &Map) -> bool {
        if self.is_assumed_missing {
            return false;
        }
        is_within(self.confined.get_or_init(|| confined_to(options)).as_ref(), key)
    }
}

pub(super) fn is_within(confined: Option<&Regex>, key: &str) -> bool {
    let Some(pattern) = confined else { return true };
    pattern.find(key).map_or(true, |found| found.is_some_and(|found| found.as_str() == key))
}

pub(super) fn confined_to(options: &Map) -> Option<Regex> {
    let patterns = options.get(Key::new("confine_to_keys"))?.as_seq()?;
    let patterns: Option<Vec<String>> =
        patterns.iter().map(|pattern| Some(format!("(?:{})", pattern.as_str()?))).collect();
    // In Ruby, `^` and `$` match at line boundaries.
    Regex::new(&format!("(?m){}", patterns?.join("|"))).ok()
}

impl Host<'_> {
    pub(crate) fn find_unknown_levels(&self) -> Result<Vec<UnknownLevel>, Diagnostics> {
        let mut unknown = Vec::new();
        for layer in self.tree.layers()? {
            let Some(provider) = self.provider(&layer, &mut Invocation::default())? else {
                continue;
            };
            for level in provider.levels.iter().chain(&provider.default_levels) {
                let Some(function) = self.unknown_in(level) else { continue };
                let entry = provider.entry(level);
                unknown.push(UnknownLevel {
                    layer: layer.clone(),
                    name: entry.name.text.to_string(),
                    function: entry.function.name.text.to_string(),
                    origin: entry.function.name.origin,
                    mistake: function.typo.clone(),
                });
            }
        }
        Ok(unknown)
    }

    /// Returns the level's unknown backend, unless the level is known or assumed to be empty.
    fn unknown_in<'l>(&self, level: &'l Level) -> Option<&'l Unknown> {
        let Backend::Unknown(function) = &level.backend else { return None };
        let has_location =
            level.locations.iter().any(|it| it.hash.get().is_none() && !self.lacks_file(it));
        (has_location && !function.is_assumed_missing).then_some(&**function)
    }

    /// Fails if an unknown level may have the key.
    pub(crate) fn check_unknown(
        &self,
        source: Source<'_>,
        unknown: &Unknown,
        key: &LookupKey,
        reason: Option<String>,
        run: &Invocation<'_>,
    ) -> Outcome<()> {
        let Source { provider, level, location } = source;
        let entry = provider.entry(level);
        if self.lacks_file(location) {
            if let Some(typo) = &unknown.typo {
                let mut warning = typo.clone().note("the level's file does not exist yet");
                warning.severity = Severity::Warning;
                self.warn(warning.code, || warning);
            }
            return Ok(());
        }
        if !unknown.may_have(key.root_text(), &level.options) {
            return Ok(());
        }
        if let Some(typo) = &unknown.typo {
            let note = format!(
                "if this is a custom function, add `{}`",
                UnknownLevel::flag_for(&entry.name.text)
            );
            return Err(typo.clone().note(note).into());
        }
        let with_reason = |message| reason.into_iter().fold(message, Diagnostic::note);
        if key.root_text() == LOOKUP_OPTIONS {
            // Per-key backends usually hold secrets, not `lookup_options`.
            if entry.function.kind == FunctionKind::DataHash {
                self.warn(UnknownLevel::CODE, || with_reason(options_unknown(entry)));
            }
            return Ok(());
        }
        // The error supersedes the warning above.
        self.warnings.borrow_mut().forget(UnknownLevel::CODE);
        let message =
            format!("the result depends on the level `{}`, whose data is unknown", entry.name.text);
        let diagnostic = Diagnostic::error(UnknownLevel::CODE, message)
            .at(span(entry.function.name.origin), not_run(entry))
            .hint(format!(
                "if the level does not have the key, add `{}`",
                self.flags_from(provider, level)
            ));
        Err(run.with_chain(with_reason(diagnostic)).into())
    }

    /// The options that skip this level and every unknown level below it.
    fn flags_from(&self, provider: &Provider, level: &Level) -> String {
        let levels = if level.is_default { &provider.default_levels } else { &provider.levels };
        let next = levels.iter().filter(|other| other.at >= level.at);
        let next = next.filter(|level| self.unknown_in(level).is_some());
        next.map(|level| UnknownLevel::flag_for(&provider.entry(level).name.text))
            .collect::<Vec<_>>()
            .join(" ")
    }
}

fn options_unknown(entry: &Entry) -> Diagnostic {
    let message = format!("the `lookup_options` of the level `{}` are unknown", entry.name.text);
    Diagnostic::warning(UnknownLevel::CODE, message)
        .at(span(entry.function.name.origin), not_run(entry))
        .note("any merges and conversions set there are not applied")
        .hint(format!("if there are none, add `{}`", UnknownLevel::flag_for(&entry.name.text)))
}
