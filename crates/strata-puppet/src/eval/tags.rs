//! Tags ("Tags" in Puppet's manual).
//!
//! A resource has its own, and those of its type and its title. It also has all those of the class or
//! the instance that declares it. A qualified tag such as `web::site` brings `web` and `site` with it.

use strata_value::Value;

use super::Evaluator;
use super::resources::{MAIN, NAMES, Resource, ResourceId};
use super::stop::{Outcome, Stop};
use crate::opaque;
use crate::value::text::{Text, shown};
use crate::value::{flattened, is_undef};

pub(super) fn add(resource: &mut Resource, tags: &Value) -> Outcome<()> {
    for tag in flattened([tags]).iter().filter(|tag| !is_undef(tag)) {
        let text = Text::of(tag).text.to_lowercase();
        if !opaque::is(tag) && !is_valid(&text) {
            return Err(Stop::error(
                resource.span,
                format!("`{}` is not a valid tag", shown(tag).escape_debug()),
            ));
        }
        resource.tags.push(text);
    }
    Ok(())
}

fn is_valid(tag: &str) -> bool {
    let is_word = |char: char| char.is_alphanumeric() || char == '_';
    tag.starts_with(is_word)
        && tag.chars().all(|char| is_word(char) || matches!(char, ':' | '.' | '-'))
}

fn has_own(resource: &Resource, wanted: &str) -> Option<bool> {
    let is_wanted = |tag: &str| {
        let is_or_has = tag.eq_ignore_ascii_case(wanted)
            || tag.split("::").any(|it| it.eq_ignore_ascii_case(wanted));
        is_or_has && is_valid(tag)
    };
    let own = [resource.ty.name.as_str().unwrap_or_default(), resource.title_text()];
    if own.into_iter().chain(resource.tags.iter().map(String::as_str)).any(is_wanted) {
        return Some(true);
    }
    // An opaque title is taken not to be the tag, or each such resource would be in every collection.
    let has_opaque_tag =
        resource.value(NAMES.tag).is_some_and(opaque::is_in) || resource.others.is_some();
    if has_opaque_tag { None } else { Some(false) }
}

impl Evaluator<'_> {
    pub(crate) fn add_tags(&mut self, id: ResourceId, tags: &Value) -> Outcome<()> {
        add(&mut self.resources[id], tags)
    }

    /// It is `None` if an opaque value decides.
    pub(crate) fn is_tagged(&self, id: ResourceId, tag: &str) -> Option<bool> {
        let declarer = |id: &ResourceId| {
            (*id != MAIN).then(|| self.scopes.all[self.resources[*id].scope].resource)
        };
        crate::value::compare::any(
            std::iter::successors(Some(id), declarer).map(|id| has_own(&self.resources[id], tag)),
        )
    }

    /// Whether any class so far has a tag. Puppet's `tagged` asks that too.
    pub(crate) fn is_any_class_tagged(&self, tag: &str) -> Option<bool> {
        let classes = self.resources.all.iter().filter(|it| it.is_class() || it.is_node());
        crate::value::compare::any(classes.map(|class| match has_own(class, tag) {
            Some(true) if !self.conditions.holds(class.condition) => None,
            answer => answer,
        }))
    }
}
