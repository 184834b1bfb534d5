//! Resource defaults: `File { mode => '0644' }`.
//!
//! They hold in their scope, and in all classes and instances that it declares.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::resources::Attribute;
use super::scopes::{Defaults, ScopeId};
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Setting};
use crate::opaque;
use crate::value::{View, reference, view};

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn set_defaults(
        &mut self,
        ty: &Expr,
        settings: &[Setting],
        span: Span,
    ) -> Outcome<Value> {
        let ty = self.eval(ty)?;
        self.add_default_settings(&ty, settings, span)?;
        Ok(ty)
    }

    pub(super) fn add_default_settings(
        &mut self,
        ty: &Value,
        settings: &[Setting],
        span: Span,
    ) -> Outcome<()> {
        self.stop_recording_outside_body();
        let View::Type(name) = view(ty) else {
            return Err(Stop::error(span, "expected a resource type"));
        };
        let ty = Key::new(&reference::capitalized(name));
        let attributes = self.attributes(settings)?;
        self.scopes.types_with_defaults.insert(ty);
        if let Some(others) = attributes.others {
            self.add_gap(others, span);
        }
        let is_certain = self.is_certain_within(self.scopes.current().resource);
        let cause = self.conditions.cause(self.conditions.current).clone();
        for mut attribute in attributes.known {
            let without = nearest(self.scopes.defaults(self.scopes.current), ty, attribute.name);
            let without = without.map_or(Value::NULL, |it| it.value.clone());
            let defaults = &mut self.scopes.current_mut().defaults;
            let earlier =
                defaults.iter().position(|(own, it)| *own == ty && it.name == attribute.name);
            if earlier.is_some_and(|at| is_certain && !opaque::is(&defaults[at].1.value)) {
                return Err(Stop::error(
                    attribute.span,
                    format!("`{ty}` already has a default for `{}`", attribute.name),
                ));
            }
            if !is_certain {
                attribute.value = opaque::derived("default", &[&cause, &attribute.value, &without]);
            }
            match earlier {
                Some(at) => defaults[at].1 = attribute,
                None => defaults.push((ty, attribute)),
            }
        }
        Ok(())
    }

    /// Adds the defaults that a scope sees for a type. The nearest one wins.
    pub(super) fn add_defaults(&self, scope: ScopeId, ty: Key, attributes: &mut Vec<Attribute>) {
        if !self.scopes.types_with_defaults.contains(&ty) {
            return;
        }
        for (_, default) in self.scopes.defaults(scope).filter(|it| it.0 == ty) {
            if attributes.iter().all(|own| own.name != default.name) {
                attributes.push(default.clone());
            }
        }
    }

    /// Lets a class inherit `other` instead of `first` if `cause` says so, also for what it has already declared.
    pub(super) fn inherit_defaults_perhaps(
        &mut self,
        class: ScopeId,
        [first, other]: [&Defaults; 2],
        cause: &Value,
        span: Span,
    ) {
        for (ty, default) in first.iter().chain(other) {
            let [old, second] = [first, other].map(|it| nearest(it, *ty, default.name));
            let [one, two] = [old, second].map(|it| it.map_or(Value::NULL, |it| it.value.clone()));
            if one == two {
                continue;
            }
            let new = Attribute { value: opaque::either(cause, &one, &two), ..default.clone() };
            for id in self.resources.by_type.get(ty).cloned().unwrap_or_default() {
                let resource = &self.resources[id];
                let has_old =
                    resource.attribute(new.name).map(|it| it.span) == old.map(|it| it.span);
                if has_old && self.scopes.is_inside(resource.scope, class) {
                    self.resources[id].set(new.clone());
                    if self.resources[id].has_begun {
                        self.blur(id, span);
                    }
                }
            }
            let own = &mut self.scopes.all[class].defaults;
            if nearest(&*own, *ty, new.name).is_none() {
                own.push((*ty, new));
            }
        }
    }
}

fn nearest<'d>(
    defaults: impl IntoIterator<Item = &'d (Key, Attribute)>,
    ty: Key,
    name: Key,
) -> Option<&'d Attribute> {
    defaults.into_iter().find(|(own, it)| *own == ty && it.name == name).map(|(_, it)| it)
}
