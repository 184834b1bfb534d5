//! Changes attributes after a declaration: `File['/a'] { mode => '0600' }`.
//!
//! Code may add attributes to its own resources. Only a class that inherits from it, or a collector,
//! may replace them.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::ConditionId;
use super::declarations::Attributes;
use super::resources::{Attribute, NAMES, ResourceId};
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Setting};
use crate::opaque;
use crate::value::compare::same;
use crate::value::{self, View, flattened, reference, type_phrase, view};

/// An override whose resource is not declared yet.
pub(super) struct Override {
    target: Value,
    change: Change,
    condition: ConditionId,
}

#[derive(Clone)]
pub(super) struct Change {
    pub attributes: Attributes,
    pub source: Key,
    pub is_of_collector: bool,
    pub span: Span,
}

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn override_statement(
        &mut self,
        target: &Expr,
        settings: &[Setting],
        span: Span,
    ) -> Outcome<Value> {
        let targets = self.eval(target)?;
        // `Resource['file'] { … }` sets defaults.
        if matches!(view(&targets), View::Type(_)) {
            self.add_default_settings(&targets, settings, span)?;
            return Ok(targets);
        }
        self.stop_recording();
        let attributes = self.attributes(settings)?;
        let change = Change {
            attributes,
            source: self.scopes.current().source,
            is_of_collector: false,
            span,
        };
        for target in flattened([&targets]) {
            match reference::text_of(&target).map(|text| self.find_resource(text)) {
                Some(Some(id)) => self.apply_change(id, &change)?,
                Some(None) => {
                    let condition = self.conditions.current;
                    self.waiting.overrides.push(Override {
                        target,
                        change: change.clone(),
                        condition,
                    });
                }
                None if opaque::is(&target) => self.add_gap(target, span),
                None => {
                    return Err(Stop::error(
                        span,
                        format!("cannot override {}", type_phrase(&target)),
                    ));
                }
            }
        }
        Ok(targets)
    }

    pub(super) fn apply_waiting_overrides(&mut self) -> Outcome<()> {
        for Override { target, change, condition } in std::mem::take(&mut self.waiting.overrides) {
            self.under(condition, |this| match this.resolve_reference(&target, change.span)? {
                Some(id) => this.apply_change(id, &change),
                None => this.change_candidates(&target, &change),
            })?;
        }
        Ok(())
    }

    fn change_candidates(&mut self, target: &Value, change: &Change) -> Outcome<()> {
        for (id, cause) in self.candidates(target) {
            let resource = &self.resources[id];
            if change.source == resource.source || self.inherits(change.source, resource.source) {
                if resource.has_begun {
                    self.blur(id, change.span);
                }
                self.perhaps(&cause, change.span, &mut |this| {
                    this.apply_change(id, change).map(|()| Value::NULL)
                })?;
            }
        }
        Ok(())
    }

    pub(super) fn apply_change(&mut self, id: ResourceId, change: &Change) -> Outcome<()> {
        let resource = &self.resources[id];
        let may_replace =
            |this: &Self, owner: Key| change.is_of_collector || this.inherits(change.source, owner);
        if change.source != resource.source && !may_replace(self, resource.source) {
            let message = format!(
                "only a class that inherits from its own can override {}",
                resource.shown()
            );
            return Err(Stop::error(change.span, message).via(resource.span, "declared here"));
        }
        if resource.has_begun {
            self.refuse_if_strict(|| {
                Stop::error(change.span, format!("{} has already been evaluated", resource.shown()))
                    .hint("set the attribute in its declaration")
            })?;
        }
        if let Some(others) = &change.attributes.others {
            self.resources[id].others = Some(others.clone());
        }
        for new in &change.attributes.known {
            let mut new = new.clone();
            if let Some(old) = self.resources[id].attribute(new.name) {
                if self.is_default(id, &new) {
                    continue;
                }
                let replaces_default = old.source == new.source && self.is_default(id, old);
                if !replaces_default
                    && !may_replace(self, old.source)
                    && !opaque::is_any(&old.value)
                {
                    let message =
                        format!("`{}` of {} is already set", new.name, self.resources[id].shown());
                    return Err(Stop::error(new.span, message).via(old.span, "set here"));
                }
                if new.is_append {
                    new.value = appended(&old.value, &new.value);
                }
            }
            self.set_attribute(id, new)?;
        }
        Ok(())
    }

    /// Sets an attribute under the current condition, which the resource may be declared without.
    pub(crate) fn set_attribute(&mut self, id: ResourceId, mut new: Attribute) -> Outcome<()> {
        if let Some(cause) =
            self.conditions.doubt(self.conditions.current, self.resources[id].condition)
        {
            let old = self.attribute_of(id, new.name);
            new.value = opaque::either(cause, &new.value, &old);
        }
        if new.name == NAMES.tag {
            self.add_tags(id, &new.value)?;
        }
        self.resources[id].set(new);
        Ok(())
    }

    /// Whether the scope of a resource has this value as a default.
    fn is_default(&self, id: ResourceId, attribute: &Attribute) -> bool {
        let resource = &self.resources[id];
        let mut defaults = self.scopes.defaults(resource.scope);
        defaults.any(|(ty, it)| {
            *ty == resource.ty.name
                && it.name == attribute.name
                && same(&it.value, &attribute.value)
        })
    }

    fn inherits(&self, class: Key, ancestor: Key) -> bool {
        let parent = |name: &Key| self.known.definitions.get(name)?.as_ref()?.parent;
        std::iter::successors(parent(&class), parent)
            .take(self.known.definitions.len())
            .any(|it| it == ancestor)
    }
}

/// Implements `+>`. Only among references may an opaque element stand for several.
fn appended(old: &Value, new: &Value) -> Value {
    let all = flattened([old, new]);
    let is_plain = |it: &Value| !opaque::is_any(it) && reference::text_of(it).is_none();
    if all.iter().any(opaque::is_any) && all.iter().any(is_plain) {
        return opaque::derived("+>", &[old, new]);
    }
    value::array(all)
}
