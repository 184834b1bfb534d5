//! Classes for which an opaque value decides where they are declared first.
//!
//! The first declaration gives a class its parameters, its tags and its resource defaults. Here
//! `File['/a']` in `web` may get the mode, so that attribute is opaque:
//!
//! ```puppet
//! class early { File { mode => '0600' }  if ready() { include web } }
//! include early
//! include web
//! ```

use strata_diagnostics::Span;
use strata_value::Value;

use super::Evaluator;
use super::conditions::ALWAYS;
use super::resources::{Resource, ResourceId};
use super::scopes::{Defaults, ScopeId};
use super::stop::Outcome;
use crate::opaque;
use crate::value::reference;
use crate::value::text::Text;

/// The declaration of a class whose name is opaque.
pub(super) struct UnseenClass {
    /// In lower case.
    name: String,
    declarer: Declarer,
    has_arguments: bool,
}

/// A place that may be the first to declare a class.
#[derive(Clone)]
pub(crate) struct Declarer {
    pub scope: ScopeId,
    /// Those that held there at that time.
    defaults: Defaults,
    /// The opaque value that decides.
    cause: Value,
}

impl Evaluator<'_> {
    /// Returns the classes that the name can stand for, if it is bounded, each with the value that decides on it.
    pub(super) fn add_unseen_class(
        &mut self,
        name: &Value,
        cause: Value,
        has_arguments: bool,
        span: Span,
    ) -> Vec<(Value, Value)> {
        let mut possible = Vec::new();
        let leaves = self.log.bounds.leaves(name);
        if !has_arguments && leaves.iter().all(|it| it.as_str().is_some()) {
            for leaf in leaves {
                let decision = opaque::derived("in", &[&cause, &leaf]);
                possible.push((leaf, decision));
            }
        } else {
            self.add_unseen_code(cause.clone(), span);
        }
        let name = Text::of(name).text.trim_start_matches("::").to_lowercase();
        self.add_wide_gap(cause.clone(), span);
        self.unseen_classes.push(UnseenClass {
            name,
            declarer: self.declarer(cause),
            has_arguments,
        });
        possible
    }

    /// Takes the result of [`Self::add_unseen_class`].
    pub(super) fn include_perhaps(
        &mut self,
        classes: Vec<(Value, Value)>,
        span: Span,
    ) -> Outcome<()> {
        for (name, decision) in classes {
            self.perhaps(&decision, span, &mut |this| {
                this.include(std::slice::from_ref(&name), span).map(|_| Value::NULL)
            })?;
        }
        Ok(())
    }

    /// Gives a new class what it gets if an opaque name has already meant it.
    pub(super) fn allow_for_unseen(&self, class: &mut Resource, name: &str) {
        for unseen in self.unseen_classes.iter().filter(|it| opaque::may_be_equal(&it.name, name)) {
            class.other_declarers.push(unseen.declarer.clone());
            if unseen.has_arguments {
                class.others.get_or_insert_with(|| unseen.declarer.cause.clone());
            }
        }
    }

    /// Notes that the running code includes a class that only an opaque branch has declared so far.
    pub(super) fn add_possible_declarer(&mut self, mut class: ResourceId, span: Span) {
        while let Some(cause) =
            self.conditions.doubt(self.resources[class].condition, self.conditions.current).cloned()
        {
            let here = self.declarer(cause);
            self.resources[class].other_declarers.push(here.clone());
            // Defaults reach a class through the one that it inherits from.
            if let Some(parent) = self.parent_of(class) {
                class = parent;
                continue;
            }
            let definition = self.resources[class].definition();
            if let Some(&scope) = definition.and_then(|it| self.scopes.of_classes.get(&it.name)) {
                let first = self.scopes.all[scope].inherited.clone();
                self.inherit_defaults_perhaps(scope, [&first, &here.defaults], &here.cause, span);
            }
            break;
        }
    }

    /// Prepares the new scope of a class for the other places that may declare it, now or later.
    pub(super) fn note_inherited_defaults(&mut self, class: ResourceId, scope: ScopeId) {
        let Resource { condition, ref other_declarers, span, .. } = self.resources[class];
        if condition == ALWAYS && other_declarers.is_empty() {
            return;
        }
        let first: Defaults = self.scopes.defaults(scope).cloned().collect();
        for other in other_declarers.clone() {
            self.inherit_defaults_perhaps(scope, [&first, &other.defaults], &other.cause, span);
        }
        self.scopes.all[scope].inherited = first;
    }

    fn declarer(&self, cause: Value) -> Declarer {
        let scope = self.scopes.current;
        Declarer { scope, defaults: self.scopes.defaults(scope).cloned().collect(), cause }
    }

    fn parent_of(&self, class: ResourceId) -> Option<ResourceId> {
        let parent = self.resources[class].definition()?.parent?;
        // A parent is declared first, so this cannot go round in circles.
        self.find_resource(&reference::text("Class", parent.as_str()?)).filter(|it| *it < class)
    }
}
