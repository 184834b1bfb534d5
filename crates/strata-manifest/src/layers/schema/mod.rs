//! Reads the manifest, which lists the layers and says how to merge them.

mod layers;
mod removals;

use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, did_you_mean};
use strata_value::{Entry, Key, Map, Origin, Value};

use super::layer;
use super::template::Template;
use crate::Variables;
use crate::types::TypeKind;

/// A manifest, checked against the variables.
#[derive(Debug, Default)]
pub(super) struct Manifest {
    /// Whether each variable is deep-merged.
    pub(super) deep: Vec<bool>,
    /// The section `merge`, kept for its locations.
    pub(super) merge: Map,
    /// Lowest first.
    pub(super) layers: Vec<Layer>,
}

#[derive(Debug)]
pub(super) struct Layer {
    pub(super) template: Template,
    /// Kept for its location.
    pub(super) path: Value,
    pub(super) is_optional: bool,
    pub(super) is_encrypted: bool,
    pub(super) removals: Vec<Removal>,
}

/// A member to remove from the lower layers.
#[derive(Debug)]
pub(super) struct Removal {
    /// The variable's index.
    pub(super) variable: usize,
    /// The path inside the variable. Never empty.
    pub(super) path: Vec<Key>,
    pub(super) origin: Origin,
}

const CODE: Code = "manifest-schema";
const REMOVE: Code = "manifest-remove";

pub(super) fn read(
    file: &SourceFile,
    map: &Map,
    variables: &Variables,
) -> Result<Manifest, Diagnostics> {
    let mut reader = Reader { file, variables, errors: Diagnostics::new() };
    let manifest = reader.manifest(map);
    if reader.errors.is_empty() { Ok(manifest) } else { Err(reader.errors) }
}

struct Reader<'a> {
    file: &'a SourceFile,
    variables: &'a Variables,
    errors: Diagnostics,
}

impl Reader<'_> {
    fn manifest(&mut self, map: &Map) -> Manifest {
        self.fields(map, "the manifest", &["layers", "merge"]);
        let deep = match map.get(Key::new("merge")) {
            Some(merge) => self.merge(merge),
            None => vec![false; self.variables.len()],
        };
        let Some(layers) = map.get(Key::new("layers")) else {
            let hint = "list the files: `layers: [{path: common.yaml}]`; the list may be empty";
            let error = Diagnostic::error(CODE, "the manifest has no `layers`");
            self.errors.push(error.at(self.file.span(0..0), "").hint(hint));
            return Manifest::default();
        };
        let layers = self.layers(layers, &deep);
        let merge = map.get(Key::new("merge")).and_then(Value::as_map).cloned();
        Manifest { deep, merge: merge.unwrap_or_default(), layers }
    }

    /// Returns whether each variable is deep-merged.
    fn merge(&mut self, merge: &Value) -> Vec<bool> {
        let mut deep = vec![false; self.variables.len()];
        let Some(map) = merge.as_map() else {
            self.invalid(CODE, merge, "`merge` must map variable names to `deep` or `replace`");
            return deep;
        };
        for entry in map {
            let Some(at) = self.variable(entry.key, entry.key_origin) else { continue };
            match entry.value.as_str() {
                Some("replace") => {}
                Some("deep") => deep[at] = self.can_be_deep(at, entry),
                _ => {
                    self.invalid(
                        CODE,
                        &entry.value,
                        "a merge strategy must be `deep` or `replace`",
                    );
                }
            }
        }
        deep
    }

    fn can_be_deep(&mut self, variable: usize, entry: &Entry) -> bool {
        let ty = &self.variables[variable].ty;
        let is_deep = matches!(ty.kind(), TypeKind::Map(_) | TypeKind::Object(_));
        if !is_deep {
            let what = ty.kind().phrase();
            let message = format!("`{}` is {what} and cannot be deep-merged", entry.key);
            let error = Diagnostic::error(CODE, message)
                .at(span(entry.value.origin()), "")
                .label(ty.span(), "declared here")
                .hint("use `replace`; only maps and objects can be deep-merged");
            self.errors.push(error);
        }
        is_deep
    }

    fn variable(&mut self, name: Key, at: Origin) -> Option<usize> {
        let found = self.variables.position(name);
        if found.is_none() {
            self.errors.push(layer::unknown_variable(self.variables, name, at));
        }
        found
    }

    /// Reports unknown fields.
    fn fields(&mut self, map: &Map, owner: &str, known: &[&str]) {
        for entry in map {
            let name = entry.key.as_str().unwrap_or_default();
            if known.contains(&name) {
                continue;
            }
            let hint = match did_you_mean(name, known.iter().copied()) {
                Some(close) => format!("did you mean `{close}`?"),
                None => format!("the valid fields are `{}`", known.join("`, `")),
            };
            let error = Diagnostic::error(CODE, format!("{owner} has no field `{name}`"));
            self.errors.push(error.at(span(entry.key_origin), "").hint(hint));
        }
    }

    fn invalid(&mut self, code: Code, value: &Value, message: impl Into<String>) {
        let error = Diagnostic::error(code, message)
            .at(span(value.origin()), format!("this is {}", value.kind_phrase()))
            .hint("correct the manifest");
        self.errors.push(error);
    }
}
