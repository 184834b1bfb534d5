//! Collectors and `realize`. They run after the classes, and again after each round of defined types.

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::collector_index::CollectorIndex;
use super::conditions::{ALWAYS, ConditionId};
use super::overrides::Change;
use super::resources::{NAMES, ResourceId};
use super::scopes::ScopeId;
use super::stop::{Outcome, Stop};
use crate::ast::{Collector, Expr, Form, Operator};
use crate::catalog::{Import, OpaquePlace};
use crate::opaque;
use crate::value::compare::{self, equals};
use crate::value::text::Text;
use crate::value::{self, View, flattened, reference, view};

/// The capsule of a collector, with its position. Only an arrow takes one.
pub(super) const COLLECTOR: &str = "collector";

pub(super) struct Collection {
    wanted: Wanted,
    change: Option<Change>,
    scope: ScopeId,
    condition: ConditionId,
    span: Span,
    /// Each with the condition under which it matches.
    pub members: Vec<(ResourceId, ConditionId)>,
    seen: HashSet<ResourceId>,
    /// In `a -> collector -> b`, this is `a`. It takes the place of an empty collection.
    pub left_of_it: Vec<Value>,
    /// The position of the gap that stands for the exports of other hosts.
    pub gap: Option<usize>,
}

enum Wanted {
    Matching {
        ty: Key,
        is_exported: bool,
        query: Option<Query>,
    },
    /// The references of `realize` that are not found yet.
    Named(Vec<Value>),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Query {
    All(Vec<Query>),
    Any(Vec<Query>),
    Has(Key, Value),
    Differs(Key, Value),
}

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn collector(&mut self, collector: &Collector, span: Span) -> Outcome<Value> {
        if collector.ty.eq_ignore_ascii_case("class") {
            return Err(Stop::error(span, "classes cannot be collected"));
        }
        let Some(ty) = self.resource_type(&collector.ty)? else {
            return Err(Stop::error(span, format!("unknown resource type `{}`", collector.ty)));
        };
        let mut change = None;
        if !collector.settings.is_empty() {
            change = Some(Change {
                attributes: self.attributes(&collector.settings)?,
                source: self.scopes.current().source,
                is_of_collector: true,
                span,
            });
        }
        let query = collector.query.as_ref().map(|query| self.query(query)).transpose()?;
        if collector.is_exported {
            let attributes = change.iter().flat_map(|it| &it.attributes.known);
            let attributes = attributes
                .flat_map(|it| [it.name.to_value(), Value::bool(it.is_append), it.value.clone()]);
            let inputs = [
                ty.name.to_value(),
                query.as_ref().map_or(Value::NULL, Query::to_value),
                value::array(
                    attributes.chain(change.iter().filter_map(|it| it.attributes.others.clone())),
                ),
                // The body of a defined type runs on the host that collects it.
                self.identity_of_type(ty.name, span)?,
            ];
            let cause = opaque::value(
                &format!("other hosts may export a `{}`", ty.name),
                &inputs.each_ref(),
            );
            self.push_gap(OpaquePlace {
                cause,
                is_exported: true,
                collects: ty.name.as_str(),
                import: ty.name.as_str().map(|ty| Import {
                    ty,
                    query: query.clone(),
                    is_certain: true,
                }),
                span,
                inside: None,
            });
        }
        self.add_collection(
            Wanted::Matching { ty: ty.name, is_exported: collector.is_exported, query },
            change,
            span,
        );
        let at = self.waiting.collections.len() - 1;
        if collector.is_exported {
            self.waiting.collections[at].gap = Some(self.log.gaps.len() - 1);
        }
        Ok(value::capsule(COLLECTOR, at.to_string()))
    }

    pub(crate) fn realize(&mut self, references: &[Value], span: Span) {
        self.add_collection(Wanted::Named(flattened(references)), None, span);
    }

    fn add_collection(&mut self, wanted: Wanted, change: Option<Change>, span: Span) {
        self.waiting.collections.push(Collection {
            wanted,
            change,
            scope: self.scopes.current,
            condition: self.conditions.current,
            span,
            members: Vec::new(),
            seen: HashSet::new(),
            left_of_it: Vec::new(),
            gap: None,
        });
    }

    fn query(&mut self, expr: &Expr) -> Outcome<Query> {
        let mut all =
            |parts: &[Expr]| parts.iter().map(|part| self.query(part)).collect::<Outcome<_>>();
        match &expr.kind {
            Form::And(parts) => all(parts).map(Query::All),
            Form::Or(parts) => all(parts).map(Query::Any),
            Form::Binary(operator @ (Operator::Equal | Operator::NotEqual), sides)
                if sides.len() == 2 =>
            {
                let name = Key::new(&Text::of(&self.eval(&sides[0])?).text);
                let value = self.eval(&sides[1])?;
                Ok(if *operator == Operator::Equal {
                    Query::Has(name, value)
                } else {
                    Query::Differs(name, value)
                })
            }
            _ => Err(Stop::error(expr.span, "a collector can only test with `==` and `!=`")),
        }
    }

    /// Returns whether any collection has found something new.
    pub(super) fn run_collections(&mut self) -> Outcome<bool> {
        let mut collections = std::mem::take(&mut self.waiting.collections);
        let mut index = CollectorIndex::default();
        let mut has_found = false;
        for collection in &mut collections {
            let before = collection.members.len();
            self.under(collection.condition, |this| this.collect(collection, &mut index))?;
            has_found |= collection.members.len() > before;
        }
        self.waiting.collections = collections;
        Ok(has_found)
    }

    fn collect(&mut self, collection: &mut Collection, index: &mut CollectorIndex) -> Outcome<()> {
        let found =
            self.search_new(&mut collection.wanted, &collection.seen, index, collection.span)?;
        if let (Some(change), Wanted::Matching { ty, .. }) =
            (&mut collection.change, &collection.wanted)
        {
            // Also those defaults count that stand after the collector.
            self.add_defaults(collection.scope, *ty, &mut change.attributes.known);
        }
        for (id, doubt) in found {
            let condition = match doubt {
                Some(cause) => self.conditions.split(&cause)[0],
                None => self.conditions.current,
            };
            collection.seen.insert(id);
            collection.members.push((id, condition));
            self.under(condition, |this| {
                this.make_real(id);
                collection.change.as_ref().map_or(Ok(()), |change| this.apply_change(id, change))
            })?;
            if let Some(change) = &collection.change {
                self.update_index(index, id, change);
            }
        }
        Ok(())
    }

    /// Lists the new members. One that only may match has an opaque value as the reason.
    fn search_new(
        &mut self,
        wanted: &mut Wanted,
        seen: &HashSet<ResourceId>,
        index: &mut CollectorIndex,
        span: Span,
    ) -> Outcome<Vec<(ResourceId, Option<Value>)>> {
        let mut found = Vec::new();
        match wanted {
            Wanted::Named(references) => references.retain(|wanted| {
                let id = reference_text(wanted).and_then(|text| self.find_resource(&text));
                if let Some(id) = id {
                    found.push((id, None));
                    return false;
                }
                let new = self.candidates(wanted).into_iter().filter(|it| !seen.contains(&it.0));
                found.extend(new.map(|(id, cause)| (id, Some(cause))));
                true
            }),
            Wanted::Matching { ty, is_exported, query } => {
                let candidates = self.possible_matches(index, *ty, query.as_ref());
                self.spend(candidates.len(), span)?;
                for id in candidates {
                    if seen.contains(&id) || *is_exported && !self.resources[id].is_exported {
                        continue;
                    }
                    let Some(query) = query else {
                        found.push((id, None));
                        continue;
                    };
                    match self.is_match(id, query, span)? {
                        Some(true) => found.push((id, None)),
                        Some(false) => {}
                        None => {
                            let resource = &self.resources[id];
                            let values =
                                value::array(resource.attributes.iter().map(|it| it.value.clone()));
                            let others = resource.others.as_ref().unwrap_or(&resource.title);
                            found.push((
                                id,
                                Some(opaque::derived(
                                    "collector",
                                    &[&query.to_value(), others, &values],
                                )),
                            ));
                        }
                    }
                }
            }
        }
        Ok(found)
    }

    fn is_match(&mut self, id: ResourceId, query: &Query, span: Span) -> Outcome<Option<bool>> {
        let mut all = |parts: &[Query]| {
            parts.iter().map(|it| self.is_match(id, it, span)).collect::<Outcome<Vec<_>>>()
        };
        Ok(match query {
            Query::All(parts) => compare::all(all(parts)?),
            Query::Any(parts) => compare::any(all(parts)?),
            Query::Has(_, wanted) if opaque::is_any(wanted) => None,
            Query::Has(name, wanted) if *name == NAMES.tag => {
                let is_tagged = |tag: &Value| {
                    self.is_tagged(id, &Text::of(tag).text).filter(|it| *it || !opaque::is(tag))
                };
                compare::any(flattened([wanted]).iter().map(is_tagged))
            }
            Query::Has(name, wanted) => {
                let value = self.attribute_of(id, *name);
                match (view(&value), view(wanted)) {
                    (View::Array(list), View::Reference(_)) => {
                        compare::any(list.iter().map(|it| equals(it, wanted)))
                    }
                    (View::Array(_), _) => self.includes(&value, wanted, span)?,
                    _ => equals(&value, wanted),
                }
            }
            Query::Differs(name, unwanted) => {
                equals(&self.attribute_of(id, *name), unwanted).map(|it| !it)
            }
        })
    }

    fn make_real(&mut self, id: ResourceId) {
        let resource = &mut self.resources.all[id];
        if std::mem::take(&mut resource.is_virtual) {
            let is_implied =
                self.conditions.holds_given(self.conditions.current, resource.condition);
            resource.realized = if is_implied { ALWAYS } else { self.conditions.join() };
        } else {
            self.conditions.extend(resource.realized);
        }
    }

    /// Fails if `realize` names a resource that no code declares.
    pub(super) fn check_realized(&mut self) -> Outcome<()> {
        for collection in std::mem::take(&mut self.waiting.collections) {
            let Wanted::Named(references) = &collection.wanted else { continue };
            for reference in references {
                self.under(collection.condition, |this| {
                    this.resolve_reference(reference, collection.span).map(drop)
                })?;
            }
        }
        Ok(())
    }

    /// Whether a collector takes the resources of this type that other hosts export.
    pub(super) fn collects_exported(&self, wanted: &str) -> bool {
        self.waiting.collections.iter().any(|collection| {
            matches!(collection.wanted, Wanted::Matching { ty, is_exported: true, .. } if ty.as_str() == Some(wanted))
        })
    }
}

impl Query {
    /// Returns a value that tells this query from all others.
    fn to_value(&self) -> Value {
        match self {
            Self::All(parts) => value::array(parts.iter().map(Self::to_value)),
            Self::Any(parts) => {
                value::array([Value::NULL, value::array(parts.iter().map(Self::to_value))])
            }
            Self::Has(name, value) => value::array([name.to_value(), value.clone()]),
            Self::Differs(name, value) => {
                value::array([name.to_value(), Value::NULL, value.clone()])
            }
        }
    }
}

/// Returns the text of a reference, or of a string such as `File[/a]` or `Class['web']`.
pub(crate) fn reference_text(value: &Value) -> Option<String> {
    if let Some(text) = reference::text_of(value) {
        return Some(text.to_string());
    }
    let (ty, title) = reference::parts(value::text_of(value)?)?;
    Some(reference::text(ty, title))
}
