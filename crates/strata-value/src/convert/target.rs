//! The target of a conversion.

use std::sync::Arc;

use crate::{Attribute, Key, ObjectType, Type};

/// The target type, paired with the result type: the same type with all attributes required.
///
/// Walking both together lets new values share their type instead of allocating one.
#[derive(Clone, Copy)]
pub(super) struct Target<'a> {
    pub(super) wanted: &'a Type,
    pub(super) bare: &'a Type,
}

/// A [`Target`] for the elements of a collection.
#[derive(Clone, Copy)]
pub(super) struct Element<'a> {
    wanted: &'a Type,
    bare: &'a Arc<Type>,
}

/// A [`Target`] that is an object type.
#[derive(Clone, Copy)]
pub(super) struct Object<'a> {
    wanted: &'a ObjectType,
    bare: &'a ObjectType,
}

pub(super) enum Shape<'a> {
    List(Element<'a>),
    Set(Element<'a>),
    Map(Element<'a>),
    Object(Object<'a>),
    Tuple(Vec<Target<'a>>),
    /// Neither collection nor structure.
    Single,
}

impl<'a> Target<'a> {
    /// `ty` must have no optional attributes.
    pub(super) const fn exact(ty: &'a Type) -> Self {
        Self { wanted: ty, bare: ty }
    }

    pub(super) fn shape(self) -> Shape<'a> {
        match (self.wanted, self.bare) {
            (Type::List(wanted), Type::List(bare)) => Shape::List(Element { wanted, bare }),
            (Type::Set(wanted), Type::Set(bare)) => Shape::Set(Element { wanted, bare }),
            (Type::Map(wanted), Type::Map(bare)) => Shape::Map(Element { wanted, bare }),
            (Type::Object(wanted), Type::Object(bare)) => Shape::Object(Object { wanted, bare }),
            (Type::Tuple(wanted), Type::Tuple(bare)) => {
                let pairs = wanted.iter().zip(&**bare);
                Shape::Tuple(pairs.map(|(wanted, bare)| Target { wanted, bare }).collect())
            }
            _ => Shape::Single,
        }
    }
}

impl<'a> Element<'a> {
    pub(super) fn target(self) -> Target<'a> {
        Target { wanted: self.wanted, bare: self.bare }
    }

    /// Returns the element type of the result.
    pub(super) const fn shared(self) -> &'a Arc<Type> {
        self.bare
    }
}

impl<'a> Object<'a> {
    /// Iterates over the attributes, sorted by name.
    pub(super) fn attributes(self) -> impl ExactSizeIterator<Item = (Key, TargetAttribute<'a>)> {
        let pairs = self.wanted.iter().zip(self.bare.iter());
        pairs.map(|((name, Attribute { ty, optional }), (_, bare))| {
            let target = Target { wanted: ty, bare: &bare.ty };
            (name, TargetAttribute { target, optional: *optional })
        })
    }

    pub(super) fn len(self) -> usize {
        self.wanted.len()
    }
}

/// An attribute of the target.
#[derive(Clone, Copy)]
pub(super) struct TargetAttribute<'a> {
    pub(super) target: Target<'a>,
    pub(super) optional: bool,
}
