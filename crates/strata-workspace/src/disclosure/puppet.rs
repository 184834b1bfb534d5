//! Hides the secrets in the defaults, the types and the comments of Puppet code.

use std::cell::LazyCell;
use std::ops::Range;

use strata_puppet::follow;
use strata_puppet::symbols::{FileSymbols, Scope, ScopeKind, ScopeParameter};
use strata_site::records::{MAY_BE_SECRET, SENSITIVE, json};
use strata_site::secrets::{Prose, Secrecy, shown_code, without_values};
use strata_site::{AnyFleet, CodeIndex, Site};
use strata_value::Value;

use super::{Disclosure, ShownValues, ShownVariable};

/// A class, a defined type or another scope, in its file.
#[derive(Clone, Copy)]
pub struct PuppetScope<'f> {
    path: &'f str,
    text: &'f str,
    symbols: &'f FileSymbols,
    position: usize,
}

/// What a hover may say about a class, a defined type or a function.
#[non_exhaustive]
pub struct ShownDefinition {
    /// One for each parameter. It is empty if that has no type.
    pub types: Vec<String>,
    pub documentation: String,
}

impl<'f> PuppetScope<'f> {
    /// `position` is one in the scopes of `symbols`, which are those of `text`.
    pub const fn new(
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
    fn key_of(self, variable: &str) -> String {
        match self.scope() {
            Scope { kind: ScopeKind::Class, name, .. } => format!("{name}::{variable}"),
            _ => variable.to_owned(),
        }
    }
}

impl Disclosure<'_> {
    /// Describes the definition that opens a scope. Its defaults are never shown.
    pub fn puppet_definition(&self, scope: PuppetScope<'_>) -> ShownDefinition {
        let mut types = Vec::new();
        let mut visible = String::new();
        for parameter in &scope.scope().parameters {
            let ty = without_values(scope.text_of(parameter.ty.as_ref()));
            visible.extend([&ty, " ", &parameter.name, " "]);
            types.push(ty);
        }
        let mut comment = Prose::new(scope.comment(None), self.site());
        self.hide_literals_of(scope, &mut [&mut comment]);
        hide_words_of_body(scope, &mut comment, &visible);
        ShownDefinition { types, documentation: comment.text }
    }

    /// Describes a parameter of a scope.
    pub fn puppet_parameter(
        &self,
        scope: PuppetScope<'_>,
        parameter: &ScopeParameter,
    ) -> ShownVariable {
        let key = scope.key_of(&parameter.name);
        let values = match scope.scope().kind {
            ScopeKind::Class if self.site().is_some() => self.values_of_key(&key),
            _ => ShownValues::None,
        };
        let written_type = scope.text_of(parameter.ty.as_ref());
        let written_default = scope.text_of(parameter.default.as_ref());
        let placeholder = parameter
            .default
            .as_ref()
            .and_then(|code| self.placeholder(scope, &parameter.name, written_type, code));
        let default = placeholder.unwrap_or(written_default);
        let has_secret = placeholder.is_some() || values.has_secret();

        let ty = if has_secret { without_values(written_type) } else { written_type.to_owned() };
        let mut ty = Prose::new(ty, self.site());
        let mut comment = Prose::new(scope.comment(Some(&parameter.name)), self.site());
        self.hide_literals_of(scope, &mut [&mut ty, &mut comment]);
        let visible = format!("{} {} {default}", ty.text, parameter.name);
        hide_words_of_body(scope, &mut comment, &visible);
        if placeholder.is_some() {
            comment.hide(written_default.trim_matches(['\'', '"']));
        }
        if has_secret || written_default.contains('$') {
            // The comment may repeat a default from `params.pp`, or from the module's data.
            comment.hide_cryptic_words(|word| !key.contains(&word.to_lowercase()));
        }
        ShownVariable {
            ty: parameter.ty.is_some().then_some(ty.text),
            default: parameter.default.is_some().then(|| default.to_owned()),
            documentation: comment.text,
            values,
        }
    }

    /// Returns the code that a scope assigns to a variable, or a placeholder.
    pub fn puppet_assignment<'f>(
        &self,
        scope: PuppetScope<'f>,
        variable: &str,
        code: &Range<usize>,
    ) -> &'f str {
        self.placeholder(scope, variable, "", code).unwrap_or_else(|| scope.text_of(Some(code)))
    }

    /// Takes the literals of a scope's hidden variables out of some texts.
    fn hide_literals_of(&self, scope: PuppetScope<'_>, texts: &mut [&mut Prose<'_>]) {
        if texts.iter().all(|it| it.text.is_empty()) {
            return;
        }
        for (name, binding) in scope.symbols.bindings(scope.position) {
            let (ty, code) = match scope.scope().parameters.iter().find(|it| it.name == name) {
                Some(parameter) => (scope.text_of(parameter.ty.as_ref()), &parameter.default),
                None => ("", &binding.value),
            };
            let Some(code) = code else { continue };
            let literals = literals(scope.text_of(Some(code)));
            let is_hidden = LazyCell::new(|| self.placeholder(scope, name, ty, code).is_some());
            for text in &mut *texts {
                text.hide_literals(&literals, || *is_hidden);
            }
        }
    }

    /// Returns what to show instead of the code that sets a variable, if that may have a secret.
    fn placeholder(
        &self,
        scope: PuppetScope<'_>,
        variable: &str,
        ty: &str,
        range: &Range<usize>,
    ) -> Option<&'static str> {
        let key = scope.key_of(variable);
        let code = scope.text_of(Some(range));
        let shown = match self.site() {
            Some(site) => site.code_index().shown_member(&key, ty, code),
            None => shown_code(&key, code),
        };
        if shown != code {
            return Some(SENSITIVE);
        }
        match self.secrecy(scope, range) {
            Secrecy::Plain => None,
            Secrecy::Secret => Some(SENSITIVE),
            _ => Some(MAY_BE_SECRET),
        }
    }

    /// Says whether other code makes the literals in some code secret.
    fn secrecy(&self, scope: PuppetScope<'_>, code: &Range<usize>) -> Secrecy {
        if self.is_open(scope.path) {
            return Secrecy::Plain;
        }
        let fleet = self.workspace.and_then(|it| it.fleet_around(self.open_file.as_ref()).ok());
        match fleet.as_deref().and_then(<dyn AnyFleet>::hiera) {
            Some(fleet) => fleet.secrecy_of_code(scope.path, scope.text, code, self.data_state()),
            None => Secrecy::Unknown,
        }
    }

    fn site(&self) -> Option<&Site> {
        self.workspace.filter(|it| it.project().is_none())?.site().ok()
    }
}

/// Hides the cryptic words that a comment shares with the code below it, unless the hover has them as `visible` code.
///
/// Besides a default, a secret may be in a heredoc, in an attribute or in a half-typed statement.
fn hide_words_of_body(scope: PuppetScope<'_>, comment: &mut Prose<'_>, visible: &str) {
    let below = &scope.text[scope.scope().range.start..];
    let visible = format!("{} {visible}", scope.scope().name).to_lowercase();
    comment.hide_cryptic_words(|it| below.contains(it) && !visible.contains(&it.to_lowercase()));
}

/// Lists the strings and the whole numbers in some code.
fn literals(code: &str) -> Vec<String> {
    let text = |leaf: &Value| leaf.as_str().map_or_else(|| json(leaf), str::to_owned);
    follow::literals(code).leaves().map(|(_, leaf)| text(leaf)).collect()
}
