//! The attributes that an instance or a class hands down to what it contains, such as `noop`.

use std::collections::VecDeque;
use std::sync::LazyLock;

use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::{ALWAYS, ConditionId};
use super::resources::{FIRST_DECLARED, MAIN, ResourceId};
use crate::opaque;

static INHERITED: LazyLock<[Key; 6]> =
    LazyLock::new(|| ["alias", "audit", "loglevel", "noop", "schedule", "tag"].map(Key::new));

impl Evaluator<'_> {
    /// Puppet goes breadth first from the top scope, and does not pass through a class unless it is contained.
    pub(super) fn hand_down_attributes(&mut self) {
        let contents = self.contents();
        let mut is_done = vec![false; self.resources.all.len()];
        // Each has the opaque value that decides whether the walk gets there.
        let mut pending = VecDeque::from([(MAIN, None)]);
        while let Some((source, doubt)) = pending.pop_front() {
            let rest = &contents[contents.partition_point(|it| it.0 < source)..];
            let targets = &rest[..rest.partition_point(|it| it.0 == source)];
            if std::mem::replace(&mut is_done[source], true) || targets.is_empty() {
                continue;
            }
            let resource = &self.resources[source];
            let own = |name: &Key| Some((*name, resource.value(*name)?.clone()));
            let gifts: Vec<_> = INHERITED.iter().filter_map(own).collect();
            let others = resource.others.clone();
            for &(_, id, condition) in targets {
                let own_doubt = self.conditions.doubt(condition, self.resources[id].condition);
                let doubt: Option<Value> = own_doubt.or(doubt.as_ref()).cloned();
                let target = &mut self.resources[id];
                for (name, gift) in &gifts {
                    if target.value(*name).is_none() {
                        let perhaps =
                            doubt.as_ref().map(|it| opaque::either(it, gift, &Value::NULL));
                        target.set_value(*name, perhaps.unwrap_or_else(|| gift.clone()));
                    }
                }
                if target.others.is_none() {
                    target.others.clone_from(&others);
                }
                pending.push_back((id, doubt));
            }
        }
    }

    /// Lists each container with a resource in it, and the condition for that. They are sorted by container.
    fn contents(&self) -> Vec<(ResourceId, ResourceId, ConditionId)> {
        let mut contents = Vec::with_capacity(self.resources.all.len());
        for (id, resource) in self.resources.all.iter().enumerate().skip(FIRST_DECLARED) {
            if !resource.is_class() {
                contents.push((self.scopes.all[resource.scope].resource, id, ALWAYS));
            }
            for &(container, condition, _) in &resource.containers {
                if self.conditions.is_possible(condition) {
                    contents.push((container, id, condition));
                }
            }
        }
        contents.sort_by_key(|it| it.0);
        contents
    }
}
