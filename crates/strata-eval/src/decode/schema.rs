//! The schema and result type that a spec implies.

use std::collections::HashMap;

use strata_syntax::schema::{AttributeSchema, BlockSchema, Schema};
use strata_value::Type;

use super::Spec;

impl Spec {
    /// Returns a schema with every attribute and block type that the spec reads.
    pub fn schema(&self) -> Schema {
        let mut schema = Schema::new();
        let mut known: HashMap<&str, usize> = HashMap::new();
        self.visit_same_body(&mut |spec| {
            if let Self::Attribute { name, required, .. } = spec {
                // Several specs may read the same attribute.
                let at = *known.entry(name).or_insert(schema.attributes.len());
                match schema.attributes.get_mut(at) {
                    Some(attribute) => attribute.required |= required,
                    None => schema
                        .attributes
                        .push(AttributeSchema { name: name.clone(), required: *required }),
                }
            }
            if let Some(block) = spec.block_schema() {
                schema.blocks.push(block);
            }
        });
        schema
    }

    /// Returns the nested spec for a block type, if there is one.
    pub fn of_blocks(&self, block_type: &str) -> Option<&Self> {
        let mut found = None;
        self.visit_same_body(&mut |spec| {
            found =
                found.or_else(|| spec.nested().filter(|_| spec.block_type() == Some(block_type)));
        });
        found
    }

    /// Visits every spec that applies to this body, without descending into blocks.
    pub(super) fn visit_same_body<'s>(&'s self, visit: &mut impl FnMut(&'s Self)) {
        visit(self);
        match self {
            Self::Object(attributes) => {
                for (_, spec) in attributes {
                    spec.visit_same_body(visit);
                }
            }
            Self::Tuple(elements) => {
                for spec in elements {
                    spec.visit_same_body(visit);
                }
            }
            Self::Default { primary, default } => {
                primary.visit_same_body(visit);
                default.visit_same_body(visit);
            }
            Self::Transform(wrapped, _) | Self::Validate(wrapped, _) => {
                wrapped.visit_same_body(visit);
            }
            _ => {}
        }
    }

    pub(super) fn block_type(&self) -> Option<&str> {
        match self {
            Self::Block { block_type, .. } | Self::BlockAttributes { block_type, .. } => {
                Some(block_type)
            }
            Self::BlockList(spec) | Self::BlockTuple(spec) | Self::BlockSet(spec) => {
                Some(&spec.block_type)
            }
            Self::BlockMap(spec) | Self::BlockObject(spec) => Some(&spec.block_type),
            _ => None,
        }
    }

    pub(super) fn nested(&self) -> Option<&Self> {
        match self {
            Self::Block { nested, .. } => Some(nested),
            Self::BlockList(spec) | Self::BlockTuple(spec) | Self::BlockSet(spec) => {
                Some(&spec.nested)
            }
            Self::BlockMap(spec) | Self::BlockObject(spec) => Some(&spec.nested),
            _ => None,
        }
    }

    fn block_schema(&self) -> Option<BlockSchema> {
        let mut labels = match self {
            Self::BlockMap(spec) | Self::BlockObject(spec) => spec.labels.clone(),
            _ => Vec::new(),
        };
        labels.extend(self.nested().map(Self::label_names).into_iter().flatten());
        Some(BlockSchema { block_type: self.block_type()?.to_owned(), labels })
    }

    /// Returns the names of the labels that the spec reads from its enclosing block.
    fn label_names(&self) -> Vec<String> {
        let mut names = Vec::new();
        self.visit_same_body(&mut |spec| {
            if let Self::BlockLabel { index, name } = spec {
                // Earlier labels are required even if no spec reads them.
                (names.len()..=*index).for_each(|at| names.push(format!("label {at}")));
                names[*index].clone_from(name);
            }
        });
        names
    }
}

impl Spec {
    /// Returns the type of the decoded value, as far as the spec determines it.
    ///
    /// Optional object attributes stay optional. Use [`Type::without_optional`] for the exact type
    /// of the value.
    pub fn implied_type(&self) -> Type {
        match self {
            Self::Object(attributes) => {
                Type::object(attributes.iter().map(|(name, spec)| (*name, spec.implied_type())))
            }
            Self::Tuple(elements) => {
                Type::tuple(elements.iter().map(Self::implied_type).collect::<Vec<_>>())
            }
            Self::Attribute { ty, .. } => ty.clone(),
            Self::Literal(value) => value.ty(),
            // These types depend on the body or the scope.
            Self::Expression(_) | Self::BlockTuple(_) | Self::BlockObject(_) => Type::Dynamic,
            Self::Block { nested, .. } => nested.implied_type(),
            Self::BlockList(spec) => Type::list(spec.nested.implied_type()),
            Self::BlockSet(spec) => Type::set(spec.nested.implied_type()),
            Self::BlockMap(spec) => {
                spec.labels.iter().fold(spec.nested.implied_type(), |ty, _| Type::map(ty))
            }
            Self::BlockAttributes { element, .. } => Type::map(element.clone()),
            Self::BlockLabel { .. } => Type::String,
            Self::Default { primary, .. } => primary.implied_type(),
            Self::Transform(wrapped, transform) => transform.implied_type(&wrapped.implied_type()),
            Self::Validate(wrapped, _) => wrapped.implied_type(),
        }
    }

    /// Returns the type of the placeholder for a value that failed to decode.
    pub(super) fn value_type(&self) -> Type {
        self.implied_type().without_optional()
    }
}
