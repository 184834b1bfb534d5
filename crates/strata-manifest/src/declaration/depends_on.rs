//! `depends_on`, in resources and module calls.

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_eval::body::Content;
use strata_eval::static_analysis::{absolute_traversal, list, variables};
use strata_syntax::{ast, schema};

use super::ExpansionKind;
use crate::expression::{Expression, RawReference};
use crate::reference::Uses;

#[derive(Debug, Default)]
pub(crate) struct DependsOn {
    /// The entries that are the same for all instances.
    pub(crate) fixed: Uses,
    pub(crate) keyed: Vec<KeyedEntry>,
}

/// An entry that computes the key of one instance, as in `resource.user.admin[each.key]`.
#[derive(Debug)]
pub(crate) struct KeyedEntry {
    /// The one resource or module.
    pub(crate) target: Uses,
    pub(crate) key: Expression,
    /// The references in the key.
    pub(crate) uses: Uses,
}

impl DependsOn {
    pub(super) fn read(
        content: &Content<'_>,
        expansion: Option<ExpansionKind>,
        errors: &mut Vec<Diagnostic>,
    ) -> Self {
        let Some(set) = content.attribute("depends_on") else { return Self::default() };
        let Some(syntax) = set.expression.syntax() else { return Self::default() };
        let file = set.expression.file();
        let elements = list(syntax).unwrap_or_else(|error| {
            errors.push(error.diagnostic(file));
            Vec::new()
        });
        let mut fixed = Vec::new();
        let mut keyed = Vec::new();
        for element in elements {
            match absolute_traversal(element) {
                Ok(traversal) => fixed.push(RawReference::new(traversal, file)),
                Err(error) => match KeyedEntry::read(element, file, expansion) {
                    Some(entry) => keyed.push(entry),
                    None => errors.push(error.diagnostic(file)),
                },
            }
        }
        Self { fixed: Uses::written(fixed, None), keyed }
    }

    pub(crate) fn all_uses(&self) -> impl Iterator<Item = &Uses> {
        let keyed = self.keyed.iter().flat_map(|entry| [&entry.target, &entry.uses]);
        [&self.fixed].into_iter().chain(keyed)
    }

    /// See [`Module::each_uses`](super::Module::each_uses).
    pub(crate) fn each_uses(&mut self, each: &mut impl FnMut(&mut Uses, bool)) {
        each(&mut self.fixed, true);
        for entry in &mut self.keyed {
            each(&mut entry.target, true);
            each(&mut entry.uses, false);
        }
    }
}

impl KeyedEntry {
    fn read(
        element: schema::Expression<'_>,
        file: &SourceFile,
        expansion: Option<ExpansionKind>,
    ) -> Option<Self> {
        let schema::Expression::Native(ast::Expression::Traversal(view)) = element else {
            return None;
        };
        let (_, ast::Step::Index(key)) = view.steps().last()? else { return None };
        let key = schema::Expression::Native(ast::Expression::cast(key)?);
        let target = variables(element).into_iter().next()?;
        // Nothing but the key may follow the name.
        let name_length = if target.root() == Some("module") { 2 } else { 3 };
        if target.steps.len() != name_length || view.steps().count() != name_length {
            return None;
        }
        Some(Self {
            target: Uses::written(vec![RawReference::new(target, file)], None),
            key: Expression::new(key, file),
            uses: Uses::written(RawReference::all(key, file), expansion),
        })
    }
}
