//! Tags ("Tags" in Puppet's manual).
//!
//! A resource has its own, and those of its type and its title. It also has all those of the class or
//! the instance that declares it. A qualified tag such as `web::site` brings `web` and `site` with it.

use arcstr::ArcStr;
use hashbrown::HashSet;
use strata_value::Value;

use super::Evaluator;
use super::resources::{MAIN, Resource, ResourceId};
use super::stop::{Outcome, Stop};
use crate::opaque;
use crate::value::text::{Text, is_lower_case, shown};
use crate::value::{compare, flat, is_undef, text_of};

/// The text is in lower case.
#[derive(Clone)]
pub(crate) enum Tag {
    Certain(ArcStr),
    /// It was added under an opaque condition.
    Possible(ArcStr),
    Opaque,
}

impl Tag {
    pub(crate) fn to_value(&self) -> Value {
        match self {
            Self::Certain(name) | Self::Possible(name) => Value::string(name.clone()),
            Self::Opaque => Value::NULL,
        }
    }
}

pub(super) fn add(resource: &mut Resource, tags: &Value, is_certain: bool) -> Outcome<()> {
    for tag in flat(tags).iter().filter(|tag| !is_undef(tag)) {
        if opaque::is(tag) {
            resource.tags.push(Tag::Opaque);
            continue;
        }
        let text = match text_of(tag) {
            Some(text) if is_lower_case(text) => text.clone(),
            _ => Text::of(tag).text.to_lowercase().into(),
        };
        if !is_valid(&text) {
            return Err(Stop::error(resource.span, format!("`{}` is not a valid tag", shown(tag))));
        }
        resource.tags.push(if is_certain { Tag::Certain(text) } else { Tag::Possible(text) });
    }
    Ok(())
}

fn is_valid(tag: &str) -> bool {
    let is_word = |char: char| char.is_alphanumeric() || char == '_';
    tag.starts_with(is_word)
        && tag.chars().all(|char| is_word(char) || matches!(char, ':' | '.' | '-'))
}

fn has_own(resource: &Resource, wanted: &str) -> Option<bool> {
    has_among(resource, &resource.tags, wanted)
}

/// Whether a tag is one of `added`, or comes from the type or the title.
fn has_among(resource: &Resource, added: &[Tag], wanted: &str) -> Option<bool> {
    // Collectors ask this for each resource and class, and a search for `::` is slow to start.
    let start = wanted.as_bytes().split(|it| *it == b':').next().unwrap_or_default();
    let is_start = |part: &[u8]| part.eq_ignore_ascii_case(start);
    let is_wanted = |tag: &str| {
        let is_or_has = tag.eq_ignore_ascii_case(wanted)
            || tag.len() > wanted.len()
                && memchr::memchr(b':', tag.as_bytes()).is_some()
                && tag.as_bytes().split(|it| *it == b':').any(is_start)
                && tag.split("::").any(|it| it.eq_ignore_ascii_case(wanted));
        is_or_has && is_valid(tag)
    };
    let own = [resource.ty.name.as_str().unwrap_or_default(), resource.title_text()];
    // An opaque title is taken not to be the tag, or each such resource would be in every collection.
    if own.into_iter().any(is_wanted) {
        return Some(true);
    }
    let added = added.iter().map(|tag| match tag {
        Tag::Certain(text) => Some(is_wanted(text)),
        Tag::Possible(text) if !is_wanted(text) => Some(false),
        Tag::Possible(_) | Tag::Opaque => None,
    });
    compare::any(added.chain(resource.others.as_ref().map(|_| None)))
}

impl Evaluator<'_> {
    pub(crate) fn add_tags(&mut self, id: ResourceId, tags: &Value) -> Outcome<()> {
        let is_certain = self.is_certain_within(id);
        add(&mut self.resources[id], tags, is_certain)
    }

    /// It is `None` if an opaque value decides.
    pub(crate) fn is_tagged(&self, id: ResourceId, tag: &str) -> Option<bool> {
        let mut answer = Some(false);
        let mut next = id;
        loop {
            let resource = &self.resources[next];
            answer = compare::any([answer, has_own(resource, tag)]);
            if answer == Some(true) || next == MAIN {
                return answer;
            }
            if resource.other_declarers.iter().any(|it| it.scope != resource.scope) {
                return answer.filter(|_| !self.may_inherit_tag(next, tag));
            }
            next = self.scopes.all[resource.scope].resource;
        }
    }

    /// Lists each tag for which [`Self::is_tagged`] may hold, in lower case. It is `None` if that may be any.
    pub(super) fn possible_tags(&self, mut id: ResourceId) -> Option<Vec<String>> {
        let mut tags = Vec::new();
        loop {
            let resource = &self.resources[id];
            if resource.others.is_some() || !resource.other_declarers.is_empty() {
                return None;
            }
            let mut own = vec![resource.ty.name.as_str()?, resource.title_text()];
            for tag in &resource.tags {
                let (Tag::Certain(text) | Tag::Possible(text)) = tag else { return None };
                own.push(text);
            }
            for tag in own {
                tags.push(tag.to_ascii_lowercase());
                if tag.contains("::") {
                    tags.extend(tag.split("::").map(str::to_ascii_lowercase));
                }
            }
            if id == MAIN {
                return Some(tags);
            }
            id = self.scopes.all[resource.scope].resource;
        }
    }

    /// Lists the tags of a resource and of all that declare it, without the parts of the qualified ones.
    pub(super) fn all_tags(&self, mut id: ResourceId) -> Vec<Value> {
        let mut tags = Vec::new();
        while id != MAIN {
            let resource = &self.resources[id];
            tags.push(resource.ty.name.to_value());
            if is_valid(resource.title_text()) {
                tags.push(resource.title.clone());
            }
            tags.extend(resource.tags.iter().map(Tag::to_value));
            let has_doubt = resource.others.is_some()
                || resource.tags.iter().any(|it| matches!(it, Tag::Possible(_)))
                || resource.other_declarers.iter().any(|it| it.scope != resource.scope);
            if has_doubt {
                tags.push(Value::NULL);
            }
            id = self.scopes.all[resource.scope].resource;
        }
        tags.extend(self.resources[MAIN].tags.iter().map(Tag::to_value));
        tags
    }

    /// Whether any of the classes that may have declared one, directly or not, may have a tag.
    fn may_inherit_tag(&self, class: ResourceId, tag: &str) -> bool {
        let mut seen = HashSet::new();
        let mut pending = vec![class];
        while let Some(id) = pending.pop() {
            let resource = &self.resources[id];
            if has_own(resource, tag) != Some(false) {
                return true;
            }
            let scopes = resource.other_declarers.iter().map(|it| it.scope).chain([resource.scope]);
            pending.extend(
                scopes.map(|it| self.scopes.all[it].resource).filter(|it| seen.insert(*it)),
            );
        }
        false
    }

    /// Whether any class so far was declared with a tag. Puppet's `tagged` asks that too.
    pub(crate) fn is_any_class_tagged(&self, tag: &str) -> Option<bool> {
        let classes = self.resources.all.iter().filter(|it| it.is_class() || it.is_node());
        compare::any(classes.map(|class| {
            match has_among(class, &class.tags[..class.declared_tags], tag) {
                Some(true) if !self.conditions.holds(class.condition) => None,
                answer => answer,
            }
        }))
    }
}
