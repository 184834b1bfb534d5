//! The state of a running lookup, including cycle detection.

use arcstr::ArcStr;
use smallvec::SmallVec;
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_lookup::Reference;
use strata_merge::DecisionLog;
use strata_value::{Key, Map, Origin, Value};

use crate::error::{Kind, Outcome, error};
use crate::limits::{Budget, Limit, MAX_NAMES};

/// A running lookup, shared with the nested lookups that its tokens start.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Invocation<'q> {
    /// Values that take priority over the data, by full key.
    pub overrides: Option<&'q Map>,
    /// Fallback values, by full key.
    pub defaults: Option<&'q Map>,
    /// Restricts the search to the global layer (version 3 without an environment layer).
    pub global_only: bool,
    /// Merge decisions, recorded only for explanations.
    pub log: Option<DecisionLog>,
    /// Keys looked up by tokens, recorded only for explanations.
    pub references: Option<Vec<Reference>>,
    /// See [`crate::index::Resolution::trail`].
    pub trail: Vec<(Key, Origin)>,
    /// See [`crate::index::Resolution::is_partial`].
    pub is_partial: bool,
    /// Whether a value from an index had a string whose content is unknown.
    pub has_unknown_strings: bool,
    /// Set while interpolating `hiera.yaml`, where lookups are not allowed.
    pub in_location: bool,
    /// Set while interpolating a value of an [interpreted](crate::Interpreter) function.
    pub is_for_function: bool,
    /// Whether an unknown variable leaves a gap in a path, which makes it a pattern. Otherwise its token stays.
    pub wants_gaps: bool,
    /// The current element of `mapped_paths`.
    pub local: Option<(ArcStr, Value)>,
    /// The undefined variables in the current path.
    pub undefined: Vec<String>,
    /// The references that paths have read so far, each with its value. A hierarchy repeats them in many paths.
    pub path_variables: Vec<(String, Option<Value>)>,
    frames: SmallVec<Frame, 2>,
    budget: Budget,
}

/// A name that is being resolved.
struct Frame {
    name: ArcStr,
    /// The location of the reference.
    asked_at: Origin,
}

impl Invocation<'_> {
    /// Creates an invocation that records what an explanation needs.
    pub(crate) fn traced() -> Self {
        Self { log: Some(DecisionLog::new()), references: Some(Vec::new()), ..Self::default() }
    }

    /// Creates an invocation that turns paths with unknown variables into patterns.
    pub(crate) fn with_gaps() -> Self {
        Self { wants_gaps: true, ..Self::default() }
    }

    /// Runs `step` with `name` on the stack. Fails if it is already there, which means a cycle.
    pub(crate) fn guarded<T>(
        &mut self,
        name: &ArcStr,
        asked_at: Origin,
        step: impl FnOnce(&mut Self) -> Outcome<T>,
    ) -> Outcome<T> {
        if self.frames.iter().any(|frame| frame.name == *name) {
            return Err(self.loop_error(name, asked_at).into());
        }
        if self.frames.len() >= MAX_NAMES {
            let message = format!("more than {MAX_NAMES} names are resolved at once");
            let diagnostic = error(Kind::Recursion, message)
                .at(span(asked_at), "")
                .hint("shorten the chain of keys and variables that refer to each other");
            return Err(self.with_chain(diagnostic).into());
        }
        self.frames.push(Frame { name: name.clone(), asked_at });
        let result = step(self);
        self.frames.pop();
        result
    }

    /// Runs `step` as a nested lookup.
    pub(crate) fn nested<T>(
        &mut self,
        at: Origin,
        step: impl FnOnce(&mut Self) -> Outcome<T>,
    ) -> Outcome<T> {
        self.within(at, Budget::enter_lookup)?;
        let result = step(self);
        self.budget.leave_lookup();
        result
    }

    /// Runs `step` one container deeper.
    pub(crate) fn deeper<T>(
        &mut self,
        at: Origin,
        step: impl FnOnce(&mut Self) -> Outcome<T>,
    ) -> Outcome<T> {
        self.within(at, Budget::enter_container)?;
        let result = step(self);
        self.budget.leave_container();
        result
    }

    /// Charges the budget, and reports an exceeded limit at `at`.
    pub(crate) fn within(
        &mut self,
        at: Origin,
        count: impl FnOnce(&mut Budget) -> Result<(), Limit>,
    ) -> Outcome<()> {
        count(&mut self.budget)
            .map_err(|limit| self.with_chain(limit.diagnostic().at(span(at), "")).into())
    }

    /// Runs `step` under the rules for paths, without the query's overrides and defaults.
    pub(crate) fn in_locations<T>(&mut self, step: impl FnOnce(&mut Self) -> T) -> T {
        let (overrides, defaults) = (self.overrides.take(), self.defaults.take());
        let outer = std::mem::replace(&mut self.in_location, true);
        let result = step(self);
        self.in_location = outer;
        self.path_variables.clear();
        (self.overrides, self.defaults) = (overrides, defaults);
        result
    }

    /// Runs `step` with a variable bound to an element of `mapped_paths`.
    pub(crate) fn with_local<T>(
        &mut self,
        name: &ArcStr,
        value: Value,
        step: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let outer = self.local.replace((name.clone(), value));
        let result = step(self);
        self.local = outer;
        result
    }

    /// Runs `step` as an internal lookup, without overrides, defaults or tracing.
    pub(crate) fn meta<T>(&mut self, step: impl FnOnce(&mut Invocation<'_>) -> T) -> T {
        let mut meta = Invocation {
            frames: std::mem::take(&mut self.frames),
            global_only: self.global_only,
            budget: self.budget,
            ..Invocation::default()
        };
        let result = step(&mut meta);
        self.budget = meta.budget;
        self.frames = meta.frames;
        result
    }

    /// Adds the requested key and the chain of nested lookups to a diagnostic.
    pub(crate) fn with_chain(&self, diagnostic: Diagnostic) -> Diagnostic {
        let names: Vec<&str> = self.frames.iter().map(|frame| shown(&frame.name)).collect();
        match names.as_slice() {
            [] => diagnostic,
            [only] => diagnostic.path(*only),
            [first, ..] => {
                diagnostic.path(*first).note(format!("while resolving {}", quoted_chain(&names)))
            }
        }
    }

    fn loop_error(&self, name: &ArcStr, asked_at: Origin) -> Diagnostic {
        let from = self.frames.iter().position(|frame| frame.name == *name).unwrap_or(0);
        let mut names: Vec<&str> =
            self.frames[from..].iter().map(|frame| shown(&frame.name)).collect();
        names.push(shown(name));
        let message = format!("interpolation/lookup loop detected for key `{}`", shown(name));
        let mut diagnostic = error(Kind::Recursion, message)
            .at(span(asked_at), format!("refers to `{}` again", shown(name)));
        for frame in &self.frames[from..] {
            if frame.asked_at != asked_at {
                diagnostic = diagnostic
                    .label(span(frame.asked_at), format!("refers to `{}`", shown(&frame.name)));
            }
        }
        diagnostic
            .note(format!("the chain is {}", quoted_chain(&names)))
            .hint("break the loop by removing one of these references")
    }
}

fn quoted_chain(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(" → ")
}

/// Strips the prefix that distinguishes variables from keys on the stack.
fn shown(name: &str) -> &str {
    name.trim_prefix("scope:")
}
