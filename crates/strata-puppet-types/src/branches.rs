//! Flattens aliases, `Variant`, `Optional` and `NotUndef` into a list of alternatives.

use std::collections::BTreeSet;
use std::ptr;

use smallvec::SmallVec;

use super::{Aliases, Type};

/// A type in its context.
#[derive(Clone, Copy)]
pub(super) struct Branch<'t> {
    pub(super) ty: &'t Type,
    /// Whether it is written inside `Sensitive[…]`, where Puppet drops ranges. Aliases keep theirs.
    pub(super) is_loose: bool,
}

impl<'t> Branch<'t> {
    pub(super) const fn new(ty: &'t Type) -> Self {
        Self { ty, is_loose: false }
    }

    pub(super) const fn inner(self, ty: &'t Type) -> Self {
        Self { ty, ..self }
    }

    /// The alternatives in written order. Each alias is expanded once, so cycles end.
    ///
    /// If `is_undef`, `Optional` and `NotUndef` decide by themselves and are not expanded.
    pub(super) fn alternatives(
        self,
        aliases: Option<&'t Aliases>,
        is_undef: bool,
    ) -> impl Iterator<Item = Self> {
        let (mut next, mut pending, mut seen) =
            (Some(self), SmallVec::<Self, 4>::new(), BTreeSet::new());
        std::iter::from_fn(move || {
            loop {
                let branch = next.take().or_else(|| pending.pop())?;
                match branch.ty {
                    Type::Optional(Some(ty)) | Type::NotUndef(Some(ty)) if !is_undef => {
                        next = Some(branch.inner(ty));
                    }
                    Type::Variant(types) if !types.is_empty() => {
                        pending.extend(types.iter().rev().map(|ty| branch.inner(ty)));
                    }
                    Type::Unknown(name) => match aliases.and_then(|all| all.resolve(name)) {
                        Some(ty) => next = seen.insert(ptr::from_ref(ty)).then_some(Self::new(ty)),
                        None => return Some(branch),
                    },
                    _ => return Some(branch),
                }
            }
        })
    }
}
