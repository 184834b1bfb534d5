//! Spares a collector the resources that cannot match it.
//!
//! A site may have a collector such as `File <| tag == $title |>` in each of a thousand instances. Once a few collectors
//! of a round have asked for the same attribute of the same type, its resources are indexed by that attribute.
//! The index only names candidates. The query is still tested on each of them.

use hashbrown::HashMap;
use strata_value::{Key, Value};

use super::Evaluator;
use super::collectors::Query;
use super::overrides::Change;
use super::resources::{NAMES, ResourceId};
use crate::value::{View, flat, text_of, view};

/// To build an index takes about as long as this many searches without one.
const SEARCHES_WITHOUT_INDEX: usize = 8;

/// For one round of collectors, by type and attribute. No resource is added during a round.
#[derive(Default)]
pub(super) struct CollectorIndex(HashMap<(Key, Key), AttributeIndex>);

#[derive(Default)]
struct AttributeIndex {
    searches: usize,
    /// The strings are in lower case.
    by_text: HashMap<String, Vec<ResourceId>>,
    /// The resources that may match any string, for example because the attribute is opaque.
    unsure: Vec<ResourceId>,
}

impl AttributeIndex {
    const fn is_built(&self) -> bool {
        self.searches > SEARCHES_WITHOUT_INDEX
    }
}

impl Evaluator<'_> {
    /// Lists the resources of a type that may match a query, in the order of their declarations.
    pub(super) fn possible_matches(
        &self,
        index: &mut CollectorIndex,
        ty: Key,
        query: Option<&Query>,
    ) -> Vec<ResourceId> {
        let Some(narrowed) = query.and_then(|query| self.narrow(index, ty, query)) else {
            return self.resources.by_type.get(&ty).cloned().unwrap_or_default();
        };
        let mut ids = narrowed.lists(index).concat();
        ids.sort_unstable();
        ids.dedup();
        ids
    }

    /// Returns `None` if any resource of the type may match.
    fn narrow(&self, index: &mut CollectorIndex, ty: Key, query: &Query) -> Option<Wanted> {
        match query {
            Query::All(parts) => {
                let parts: Vec<_> =
                    parts.iter().filter_map(|it| self.narrow(index, ty, it)).collect();
                parts.into_iter().min_by_key(|it| it.count(index))
            }
            Query::Any(parts) => {
                let mut all = Wanted { ty, texts: Vec::new() };
                for part in parts {
                    all.texts.extend(self.narrow(index, ty, part)?.texts);
                }
                Some(all)
            }
            Query::Has(name, wanted) => {
                let text = text_of(wanted)?.to_ascii_lowercase();
                let own = index.0.entry((ty, *name)).or_default();
                let was_built = own.is_built();
                own.searches += 1;
                if own.is_built() && !was_built {
                    for &id in self.resources.by_type.get(&ty).into_iter().flatten() {
                        self.add_to_index(own, id, *name);
                    }
                }
                own.is_built().then(|| Wanted { ty, texts: vec![(*name, text)] })
            }
            Query::Differs(..) => None,
        }
    }

    /// Follows the change that a collector has made to a resource. Entries that no longer hold stay, and do no harm.
    pub(super) fn update_index(&self, index: &mut CollectorIndex, id: ResourceId, change: &Change) {
        let resource = &self.resources[id];
        let changes_tags = change.attributes.known.iter().any(|it| it.name == NAMES.tag);
        // The resources of a body inherit the tags of its instance, and an opaque hash may set anything.
        if changes_tags && resource.has_begun || change.attributes.others.is_some() {
            index.0.clear();
        }
        for attribute in &change.attributes.known {
            if let Some(own) = index.0.get_mut(&(resource.ty.name, attribute.name))
                && own.is_built()
            {
                self.add_to_index(own, id, attribute.name);
            }
        }
    }

    fn add_to_index(&self, index: &mut AttributeIndex, id: ResourceId, name: Key) {
        let texts = if name == NAMES.tag {
            self.possible_tags(id)
        } else {
            equal_texts(&self.attribute_of(id, name))
        };
        let Some(texts) = texts else { return index.unsure.push(id) };
        for text in texts {
            index.by_text.entry(text).or_default().push(id);
        }
    }
}

/// A resource can match only if one of these attributes has its string.
struct Wanted {
    ty: Key,
    texts: Vec<(Key, String)>,
}

impl Wanted {
    fn lists<'i>(&self, index: &'i CollectorIndex) -> Vec<&'i [ResourceId]> {
        let mut lists = Vec::new();
        for (name, text) in &self.texts {
            let own = &index.0[&(self.ty, *name)];
            lists.push(own.unsure.as_slice());
            lists.extend(own.by_text.get(text).map(Vec::as_slice));
        }
        lists
    }

    fn count(&self, index: &CollectorIndex) -> usize {
        self.lists(index).iter().map(|it| it.len()).sum()
    }
}

/// Lists the strings that a value is or has, in lower case. It is `None` if the value may match others too.
fn equal_texts(value: &Value) -> Option<Vec<String>> {
    let mut texts = Vec::new();
    for element in flat(value).iter() {
        match view(element) {
            View::String(text) => texts.push(text.to_ascii_lowercase()),
            View::Undef | View::Bool(_) | View::Int(_) => {}
            _ => return None,
        }
    }
    Some(texts)
}
