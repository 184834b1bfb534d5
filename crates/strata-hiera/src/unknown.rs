//! Levels whose function cannot be run, such as `hiera_vault`: what they have is unknown.
//!
//! A lookup that comes to such a level fails, unless the level cannot have the key. What was found
//! above it stands.

use std::cell::OnceCell;

use fancy_regex::Regex;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity};
use strata_value::{Key, Map, Origin};

use crate::config::{Entry, FunctionKind, FunctionName};
use crate::error::{Outcome, span};
use crate::function::Backend;
use crate::invocation::Invocation;
use crate::key::LookupKey;
use crate::layer::Layer;
use crate::level::Spot;
use crate::lookup_options::LOOKUP_OPTIONS;
use crate::node::{Level, Node, Provider};
use crate::tree::Tree;

/// A level whose data cannot be known, since its function cannot be run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownLevel {
    /// The layer.
    pub layer: Layer,
    /// The name of the level.
    pub name: String,
    /// The name of the function.
    pub function: String,
    /// Where the configuration names the function.
    pub origin: Origin,
    /// The error, if the name of the function is likely mistyped.
    pub mistake: Option<Diagnostic>,
}

impl UnknownLevel {
    /// The code of diagnostics about such a level.
    pub const CODE: Code = "hiera-unknown-level";

    /// The argument of `strata lookup` that treats the level as empty, quoted for a shell.
    pub fn flag(&self) -> String {
        flag(&self.name)
    }
}

/// The label of a level whose function cannot be run.
fn not_run(entry: &Entry) -> String {
    format!("Strata cannot run `{}`", entry.function.name.text)
}

/// What is known of a function that cannot be run.
pub(crate) struct Unknown {
    /// The error, if the name of the function is likely mistyped.
    mistake: Option<Diagnostic>,
    /// The keys that the level is confined to.
    confined: OnceCell<Option<Regex>>,
    /// Whether the user says that the level has no data.
    pub is_assumed_missing: bool,
}

impl Tree {
    /// With levels that count as having no data if their function cannot be run, by name.
    #[must_use]
    pub fn with_assumed_missing(mut self, levels: impl IntoIterator<Item = String>) -> Self {
        self.assumed_missing.extend(levels);
        self
    }

    /// The names of all levels whose function cannot be run, in order of the layers, modules last.
    /// Configurations that cannot be read are passed over.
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

    /// The function of a level.
    pub(crate) fn backend(&self, function: &FunctionName, level: &str) -> Backend {
        self.functions.find(function).unwrap_or_else(|| {
            Backend::Unknown(Box::new(Unknown {
                mistake: self.functions.mistake(function),
                confined: OnceCell::new(),
                is_assumed_missing: self.assumed_missing.contains(level),
            }))
        })
    }
}

impl Unknown {
    /// Whether the level may have a key.
    ///
    /// `confine_to_keys` is an option that the functions for secret stores share: patterns, one of
    /// which must match the whole key.
    pub(crate) fn may_have(&self, key: &str, options: &Map) -> bool {
        if self.is_assumed_missing {
            return false;
        }
        match self.confined.get_or_init(|| confined_to(options)) {
            Some(pattern) => pattern
                .find(key)
                .map_or(true, |found| found.is_some_and(|found| found.as_str() == key)),
            None => true,
        }
    }
}

fn confined_to(options: &Map) -> Option<Regex> {
    let patterns = options.get(Key::new("confine_to_keys"))?.as_seq()?;
    let patterns: Option<Vec<String>> =
        patterns.iter().map(|pattern| Some(format!("(?:{})", pattern.as_str()?))).collect();
    // `^` and `$` match at lines, as in Ruby.
    Regex::new(&format!("(?m){}", patterns?.join("|"))).ok()
}

impl Node<'_> {
    /// The levels of all layers whose data cannot be known for this node, in the order in which they
    /// are asked, modules last.
    pub fn unknown_levels(&self) -> Result<Vec<UnknownLevel>, Diagnostics> {
        let modules = self.tree.modules()?.into_iter().map(Layer::Module);
        let mut unknown = Vec::new();
        for layer in [Layer::Global, Layer::Environment].into_iter().chain(modules) {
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
                    mistake: function.mistake.clone(),
                });
            }
        }
        Ok(unknown)
    }

    /// The function of a level that is unknown for this node: it has a place, and is not taken for
    /// empty.
    fn unknown_in<'l>(&self, level: &'l Level) -> Option<&'l Unknown> {
        let Backend::Unknown(function) = &level.backend else { return None };
        let has_place = level.places.iter().any(|place| !self.lacks_file(place));
        (has_place && !function.is_assumed_missing).then_some(&**function)
    }

    /// Fails if an unknown level may have the key.
    pub(crate) fn check_unknown(
        &self,
        spot: Spot<'_>,
        unknown: &Unknown,
        key: &LookupKey,
        run: &Invocation<'_>,
    ) -> Outcome<()> {
        let Spot { provider, level, place } = spot;
        let entry = provider.entry(level);
        if self.lacks_file(place) {
            if let Some(mistake) = &unknown.mistake {
                let mut warning = mistake.clone().note("there is no file for it yet");
                warning.severity = Severity::Warning;
                self.warn(warning.code, || warning);
            }
            return Ok(());
        }
        if !unknown.may_have(key.root_text(), &level.options) {
            return Ok(());
        }
        if let Some(mistake) = &unknown.mistake {
            let note = format!("if it is a function of your own, add `{}`", flag(&entry.name.text));
            return Err(mistake.clone().note(note).into());
        }
        if key.root_text() == LOOKUP_OPTIONS {
            // Functions that give one key at a time are for secrets, not for options.
            if entry.function.kind == FunctionKind::DataHash {
                self.warn(UnknownLevel::CODE, || options_unknown(entry));
            }
            return Ok(());
        }
        // The error says more than the warning above.
        self.warnings.borrow_mut().forget(UnknownLevel::CODE);
        let message =
            format!("the answer depends on the level `{}`, which is unknown", entry.name.text);
        let finding = Diagnostic::error(UnknownLevel::CODE, message)
            .at(span(entry.function.name.origin), not_run(entry))
            .hint(format!(
                "if the level lacks the key, add `{}`",
                self.flags_from(provider, level)
            ));
        Err(run.with_chain(finding).into())
    }

    /// The flags that leave out an unknown level and those that a lookup would meet next.
    fn flags_from(&self, provider: &Provider, level: &Level) -> String {
        let levels = if level.is_default { &provider.default_levels } else { &provider.levels };
        let next = levels.iter().filter(|other| other.at >= level.at);
        let next = next.filter(|level| self.unknown_in(level).is_some());
        next.map(|level| flag(&provider.entry(level).name.text)).collect::<Vec<_>>().join(" ")
    }
}

/// The warning that the options of an unknown level do not count.
fn options_unknown(entry: &Entry) -> Diagnostic {
    let message = format!("`lookup_options` of the level `{}` are unknown", entry.name.text);
    Diagnostic::warning(UnknownLevel::CODE, message)
        .at(span(entry.function.name.origin), not_run(entry))
        .note("merges and conversions that are set there do not take place")
        .hint(format!("if there are none, add `{}`", flag(&entry.name.text)))
}

/// The flag that leaves out a level, as a shell takes it.
fn flag(level: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.' | '/' | ':');
    if level.chars().all(is_plain) {
        format!("--assume-missing {level}")
    } else {
        format!("--assume-missing '{}'", level.replace('\'', r"'\''"))
    }
}
