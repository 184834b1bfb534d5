//! Hides the secrets in the defaults, the types and the comments of Puppet code.

use std::ops::Range;

use strata_kind_puppet::{CodeIndex, Site};
use strata_puppet::symbols::{FileSymbols, Scope, ScopeKind, ScopeParameter};
use strata_site::records::{SENSITIVE, json};
use strata_site::secrets::{without_texts, without_values};
use strata_value::Value;

use super::{Disclosure, ShownValues, ShownVariable};

/// A class, a defined type or another scope, in its file.
#[derive(Clone, Copy)]
pub(crate) struct PuppetScope<'f> {
    path: &'f str,
    text: &'f str,
    symbols: &'f FileSymbols,
    position: usize,
}

/// What a hover may say about a class, a defined type or a function.
pub(crate) struct ShownDefinition {
    /// One for each parameter. It is empty if that has no type.
    pub types: Vec<String>,
    pub documentation: String,
}

impl<'f> PuppetScope<'f> {
    /// `position` is one in the scopes of `symbols`, which are those of `text`.
    pub(crate) const fn new(
        path: &'f str,
        text: &'f str,
        symbols: &'f FileSymbols,
        position: usize,
    ) -> Self {
        Self { path, text, symbols, position }
    }

    fn scope(self) -> &'f Scope {
        &self.symbols.scopes[self.position]
    }

    fn text_of(self, range: Option<&Range<usize>>) -> &'f str {
        range.and_then(|range| self.text.get(range.clone())).unwrap_or_default()
    }

    /// Returns what the comment above it says about it, or about a parameter.
    fn comment(self, parameter: Option<&str>) -> String {
        let before = &self.text[..self.scope().range.start];
        CodeIndex::documentation(before, parameter).unwrap_or_default()
    }

    /// For a variable of a class, this is its key in Hiera.
    pub(crate) fn key_of(self, variable: &str) -> String {
        match self.scope() {
            Scope { kind: ScopeKind::Class | ScopeKind::DefinedType, name, .. } => {
                format!("{name}::{variable}")
            }
            _ => variable.to_owned(),
        }
    }
}

impl Disclosure<'_> {
    /// Describes the definition that opens a scope. Its defaults are never shown.
    pub(crate) fn puppet_definition(&self, scope: PuppetScope<'_>) -> ShownDefinition {
        let parameters = scope.scope().parameters.iter();
        ShownDefinition {
            types: parameters.map(|it| without_values(scope.text_of(it.ty.as_ref()))).collect(),
            documentation: without_texts(&scope.comment(None), &self.hidden_literals(scope)),
        }
    }

    /// Describes a parameter of a scope.
    pub(crate) fn puppet_parameter(
        &self,
        scope: PuppetScope<'_>,
        parameter: &ScopeParameter,
    ) -> ShownVariable {
        let values = match scope.scope().kind {
            ScopeKind::Class if self.site().is_some() => {
                self.values_of_key(&scope.key_of(&parameter.name))
            }
            _ => ShownValues::None,
        };
        let secrets = self.hidden_literals(scope);
        let default =
            parameter.default.as_ref().map(|it| self.puppet_assignment(scope, &parameter.name, it));
        let mut ty = without_texts(scope.text_of(parameter.ty.as_ref()), &secrets);
        if !self.is_open(scope.path) && (default == Some(SENSITIVE) || values.has_secret()) {
            ty = without_values(&ty);
        }
        ShownVariable {
            ty: parameter.ty.is_some().then_some(ty),
            default: default.map(str::to_owned),
            documentation: without_texts(&scope.comment(Some(&parameter.name)), &secrets),
            values,
        }
    }

    /// Lists the strings that the type of a key allows by name, and that are no secrets.
    ///
    /// `scope` is the one that has it as a parameter. Without one, a call that looks it up may have a type.
    pub(crate) fn puppet_choices(&self, key: &str, scope: Option<PuppetScope<'_>>) -> Vec<String> {
        let Some(index) = self.site().map(Site::code_index) else { return Vec::new() };
        let of_parameter = scope.and_then(|scope| {
            let parameter =
                scope.scope().parameters.iter().find(|it| scope.key_of(&it.name) == key)?;
            Some(scope.text_of(Some(parameter.ty.as_ref()?)))
        });
        let ty = of_parameter.or_else(|| index.type_of(key)).unwrap_or_default();
        let mut choices = index.choices(ty);
        if choices.is_empty()
            || self.judge().is_in_code(key, ty)
            || index.declares_secret(key, ty, ty)
        {
            return Vec::new();
        }
        let secrets = scope.map_or_default(|it| self.hidden_literals(it));
        choices.retain(|it| without_texts(it, &secrets) == *it);
        choices
    }

    /// Returns the code that a scope assigns to a variable, or a placeholder.
    pub(crate) fn puppet_assignment<'f>(
        &self,
        scope: PuppetScope<'f>,
        variable: &str,
        code: &Range<usize>,
    ) -> &'f str {
        let code = scope.text_of(Some(code));
        let key = scope.key_of(variable);
        let parameter = scope.scope().parameters.iter().find(|it| it.name == variable);
        let ty = scope.text_of(parameter.and_then(|it| it.ty.as_ref()));
        let is_secret = self.judge().is_in_code(&key, code)
            || self.site().is_some_and(|it| it.code_index().declares_secret(&key, ty, code));
        if is_secret && !self.is_open(scope.path) { SENSITIVE } else { code }
    }

    /// Lists the literals in the hidden code of a scope, which its comments and types often repeat.
    fn hidden_literals(&self, scope: PuppetScope<'_>) -> Vec<String> {
        let mut all = Vec::new();
        for (name, binding) in scope.symbols.bindings(scope.position) {
            let parameter = scope.scope().parameters.iter().find(|it| it.name == name);
            if let Some(code) = parameter.map_or(&binding.value, |it| &it.default)
                && self.puppet_assignment(scope, name, code) == SENSITIVE
            {
                all.extend(literals(scope.text_of(Some(code))));
            }
        }
        all
    }

    fn site(&self) -> Option<&Site> {
        self.tree?.index().ok()
    }
}

/// Lists the strings and the whole numbers in some code.
fn literals(code: &str) -> Vec<String> {
    let text = |leaf: &Value| leaf.as_str().map_or_else(|| json(leaf), str::to_owned);
    strata_puppet::literals(code).leaves().map(|(_, leaf)| text(leaf)).collect()
}
