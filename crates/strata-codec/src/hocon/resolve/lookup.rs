//! Substitution lookup.

use strata_diagnostics::Diagnostic;
use strata_value::Key;

use super::{Active, Found, Resolver};
use crate::hocon::SUBSTITUTION;
use crate::hocon::tree::{Kind, Text, Unresolved};
use crate::source::ReadError;

impl<'r> Resolver<'r, '_> {
    /// `path` starts at the root.
    pub(super) fn value_at(&mut self, path: &[Key], at: usize) -> Result<Found, ReadError> {
        self.deeper(at)?;
        let layers = self.layers_at(path, true, at)?;
        let found = self.layers(&layers, Some(path))?;
        self.depth -= 1;
        Ok(found)
    }

    /// Returns all layers of a path, earliest first.
    pub(super) fn layers_at(
        &mut self,
        path: &[Key],
        is_target: bool,
        at: usize,
    ) -> Result<Vec<&'r Unresolved>, ReadError> {
        self.deeper(at)?;
        let mut found = Vec::new();
        match path.split_last() {
            None => found.push(self.root),
            Some((key, parent)) => {
                for layer in self.layers_at(parent, false, at)? {
                    self.active.push(Active {
                        path: parent.to_vec(),
                        at: layer.at,
                        is_intermediate: true,
                    });
                    let result = self.children(layer, *key, &mut found);
                    self.active.pop();
                    result?;
                }
            }
        }
        // Inside an active layer, its own path refers to the earlier layers.
        for active in &self.active {
            if (is_target || active.is_intermediate)
                && active.path == path
                && let Some(position) = found.iter().position(|layer| layer.at == active.at)
            {
                found.truncate(position);
            }
        }
        self.budget.count(found.len() as u64, at, self.source)?;
        self.depth -= 1;
        Ok(found)
    }

    /// Adds the layers that a node contributes to one key. A value that is not a map hides the
    /// earlier ones.
    pub(super) fn children(
        &mut self,
        node: &'r Unresolved,
        key: Key,
        found: &mut Vec<&'r Unresolved>,
    ) -> Result<(), ReadError> {
        match &node.kind {
            Kind::Object(object) => {
                found.extend(object.field(key).into_iter().flat_map(|field| &field.layers));
            }
            Kind::Concat(pieces) => {
                for piece in pieces {
                    self.children(piece, key, found)?;
                }
            }
            Kind::Reference { path, .. } => {
                let mut path = path.clone();
                path.push(key);
                found.extend(self.layers_at(&path, true, node.at)?);
            }
            Kind::Scalar(_, Text::Space) => {}
            Kind::Scalar(..) | Kind::List(_) | Kind::Append(_) => found.clear(),
        }
        Ok(())
    }

    #[cold]
    pub(super) fn undefined(&self, node: &Unresolved, target: &[Key]) -> ReadError {
        let path: Vec<String> = target.iter().map(Key::to_string).collect();
        let path = path.join(".");
        let is_own = self.active.iter().any(|active| active.path == target);
        let text = &self.source.text()[node.at..];
        let end = node.at + text.find('}').map_or(0, |i| i + 1);
        let error = if is_own {
            Diagnostic::error(SUBSTITUTION, format!("`${{{path}}}` refers to itself"))
                .note("the key has no earlier value to refer to")
        } else {
            Diagnostic::error(SUBSTITUTION, format!("`${{{path}}}` is undefined"))
                .note("substitutions can only refer to this file, not to environment variables")
        };
        error
            .at(self.source.span(node.at..end), "")
            .hint(format!(
                "define `{path}` in this file, or write `${{?{path}}}` if it may be missing"
            ))
            .into()
    }
}
