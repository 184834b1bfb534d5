//! Describes a target: its declaration, its comment and its values.

use std::ops::Range;

use strata_puppet::follow;
use strata_puppet::symbols::{BuiltIn, BuiltInKind, Name, ScopeKind};
use strata_site::records::{MAY_BE_SECRET, SENSITIVE, json};
use strata_site::secrets::{Prose, Secrecy, shown_code, without_values};
use strata_site::{AnyFleet, CodeIndex};
use strata_value::Value;

use super::navigator::{CodeText, Navigator, Target};
use crate::request::excerpt;
use crate::values::ValueTable;
use crate::{Hover, values};

impl Navigator<'_> {
    pub(super) fn describe(&self, target: &Target) -> Option<Hover> {
        match target {
            // Hiera lets no lookup find it.
            Target::Named(Name::Key(key)) if key == "lookup_options" => None,
            Target::Named(Name::Key(key)) => {
                Some(Hover { values: self.values(key, "(not found)").lines, ..Hover::default() })
            }
            Target::Named(name @ Name::Function(text)) => {
                built_in(BuiltInKind::Function, text).or_else(|| self.describe_definition(name))
            }
            Target::Named(name @ Name::ResourceType(text)) => {
                built_in(BuiltInKind::ResourceType, text).or_else(|| self.describe_definition(name))
            }
            Target::Named(name @ Name::DataType(text)) => {
                built_in(BuiltInKind::DataType, text).or_else(|| self.describe_definition(name))
            }
            Target::Named(name @ Name::Class(_)) => self.describe_definition(name),
            Target::Named(_) => None,
            Target::Member(_, name) => self
                .describe_variable(target, name)
                .or_else(|| built_in(BuiltInKind::Metaparameter, name)),
            Target::Local(.., name) | Target::Top(name) => self
                .describe_variable(target, name)
                .or_else(|| built_in(BuiltInKind::Variable, name)),
        }
    }

    fn describe_definition(&self, name: &Name) -> Option<Hover> {
        let Some((file, at)) = self.definition(name) else {
            let (file, range) = self.ruby_definition(name)?;
            let documentation = CodeIndex::documentation(&file.text[..range.start], None)?;
            return Some(Hover { documentation, ..Hover::default() });
        };
        let occurrence = &file.symbols.occurrences[at];
        let written = &file.text[occurrence.range.clone()];
        if let Some(value) = &occurrence.value {
            let before = file.text[..occurrence.range.start].trim_end().trim_end_matches("type");
            return Some(Hover {
                declaration: excerpt(&format!("type {written} = {}", text_of(&file, Some(value)))),
                documentation: CodeIndex::documentation(before, None).unwrap_or_default(),
                ..Hover::default()
            });
        }
        let scope = &file.symbols.scopes[occurrence.scope];
        let keyword = file.text[scope.range.start..occurrence.range.start].trim();
        let mut lines = vec![format!("{keyword} {written}")];
        for parameter in &scope.parameters {
            let ty = without_values(text_of(&file, parameter.ty.as_ref()));
            let default = if parameter.default.is_some() { " = …" } else { "" };
            lines.push(format!("  {}{default},", head_of(&ty, &parameter.name)));
        }
        if lines.len() > 1 {
            lines[0].push_str(" (");
            lines.push(")".to_owned());
        }
        let declaration = lines.join("\n");
        Some(Hover {
            declaration: excerpt(&declaration),
            documentation: self.comment(&file, occurrence.scope, None, &declaration).text,
            ..Hover::default()
        })
    }

    fn describe_variable(&self, target: &Target, name: &str) -> Option<Hover> {
        let scopes = self.scopes_with(target);
        let mut bindings = Vec::new();
        for (file, at) in &scopes {
            let own = file.symbols.bindings(*at).filter(|(own, _)| *own == name);
            bindings.extend(own.map(|(_, occurrence)| (file, occurrence)));
        }
        let (file, occurrence) = *bindings.first()?;
        let scope = &file.symbols.scopes[occurrence.scope];
        let key = target.key().unwrap_or_else(|| name.to_owned());
        let Some(parameter) = scope.parameters.iter().find(|it| it.name == name) else {
            let declaration = match &occurrence.value {
                _ if bindings.len() > 1 => {
                    format!("${name}  # it is set in {} places", bindings.len())
                }
                Some(code) => {
                    let placeholder = self.placeholder(file, &key, "", code);
                    let value = placeholder.unwrap_or_else(|| text_of(file, Some(code)));
                    excerpt(&format!("${name} = {value}"))
                }
                None => format!("${name}"),
            };
            return Some(Hover { declaration, ..Hover::default() });
        };

        let default = parameter.default.as_ref();
        let values = match (scope.kind, default) {
            (ScopeKind::Class, Some(_)) => self.values(&key, "(default)"),
            (ScopeKind::Class, None) => self.values(&key, "(not found)"),
            _ => ValueTable::default(),
        };
        let ty = text_of(file, parameter.ty.as_ref());
        let placeholder = default.and_then(|code| self.placeholder(file, &key, ty, code));
        let has_secret = placeholder.is_some() || values.has_secret;
        let mut declaration = if has_secret {
            head_of(&without_values(ty), name)
        } else {
            head_of(&self.without_hidden_literals(ty.to_owned(), file, occurrence.scope).text, name)
        };
        if default.is_some() {
            declaration.extend([" = ", placeholder.unwrap_or_else(|| text_of(file, default))]);
        }
        let mut comment = self.comment(file, occurrence.scope, Some(name), &declaration);
        if placeholder.is_some() {
            comment.hide(text_of(file, default).trim_matches(['\'', '"']));
        }
        if has_secret {
            // The comment may repeat a default from `params.pp`, or from the module's data.
            comment.hide_cryptic_words(|word| !key.contains(&word.to_lowercase()));
        }
        Some(Hover {
            declaration: excerpt(&declaration),
            documentation: comment.text,
            values: values.lines,
            ..Hover::default()
        })
    }

    /// Returns what the comment above a scope says about it or about a parameter.
    ///
    /// `declaration` is the code that the hover shows anyway.
    fn comment(
        &self,
        file: &CodeText,
        at: usize,
        parameter: Option<&str>,
        declaration: &str,
    ) -> Prose<'_> {
        let scope = &file.symbols.scopes[at];
        let (before, rest) = file.text.split_at(scope.range.start);
        let text = CodeIndex::documentation(before, parameter).unwrap_or_default();
        let mut comment = self.without_hidden_literals(text, file, at);
        // A secret may also be in a heredoc, in an attribute or in a half-typed statement.
        let shown = format!("{} {declaration}", scope.name).to_lowercase();
        comment.hide_cryptic_words(|it| rest.contains(it) && !shown.contains(&it.to_lowercase()));
        comment
    }

    /// Takes the literals of a scope's hidden variables out of a text.
    fn without_hidden_literals(&self, text: String, file: &CodeText, at: usize) -> Prose<'_> {
        let scope = &file.symbols.scopes[at];
        let mut prose = Prose::new(text, self.request.tree().and_then(|it| it.site().ok()));
        if prose.text.is_empty() {
            return prose;
        }
        for (name, binding) in file.symbols.bindings(at) {
            let (ty, code) = match scope.parameters.iter().find(|it| it.name == name) {
                Some(it) => (text_of(file, it.ty.as_ref()), &it.default),
                None => ("", &binding.value),
            };
            let Some(code) = code else { continue };
            let key = match scope.kind {
                ScopeKind::Class => format!("{}::{name}", scope.name),
                _ => name.to_owned(),
            };
            let is_hidden = || self.placeholder(file, &key, ty, code).is_some();
            prose.hide_literals(literals(text_of(file, Some(code))), is_hidden);
        }
        prose
    }

    /// Returns what to show instead of the code that sets a variable, if that may have a secret.
    fn placeholder(
        &self,
        file: &CodeText,
        key: &str,
        ty: &str,
        range: &Range<usize>,
    ) -> Option<&'static str> {
        let code = text_of(file, Some(range));
        let shown = match self.index {
            Some(index) => index.shown_member(key, ty, code),
            None => shown_code(key, code),
        };
        if shown != code {
            return Some(SENSITIVE);
        }
        match self.secrecy(file, range) {
            Secrecy::Plain => None,
            Secrecy::Secret => Some(SENSITIVE),
            _ => Some(MAY_BE_SECRET),
        }
    }

    /// Says whether other code makes some code secret. That of the open file is on the screen anyway.
    fn secrecy(&self, file: &CodeText, code: &Range<usize>) -> Secrecy {
        if self.own.as_ref().is_some_and(|it| it.path == file.path) {
            return Secrecy::Plain;
        }
        let fleet = self.request.tree().and_then(|it| it.fleet_around(self.request.path).ok());
        let fleet = fleet.as_deref().and_then(<dyn AnyFleet>::hiera);
        let data = self.request.data_state();
        fleet.map_or(Secrecy::Unknown, |it| it.secrecy_of_code(&file.path, &file.text, code, data))
    }

    fn values(&self, key: &str, missing: &str) -> ValueTable {
        let fleet = self.request.tree().and_then(|it| it.fleet_around(self.request.path).ok());
        fleet.map(|fleet| values::of_key(self.request, &*fleet, key, missing)).unwrap_or_default()
    }
}

fn built_in(kind: BuiltInKind, name: &str) -> Option<Hover> {
    let BuiltIn { usage, description, .. } = BuiltIn::named(kind, name)?;
    let sigil = if kind == BuiltInKind::Variable { "$" } else { "" };
    let declaration = format!("{sigil}{usage}");
    Some(Hover { declaration, documentation: description.to_owned(), ..Hover::default() })
}

/// For example `Integer $port`.
fn head_of(ty: &str, name: &str) -> String {
    let mut words: Vec<_> = ty.split_whitespace().collect();
    let name = format!("${name}");
    words.push(&name);
    words.join(" ")
}

/// Lists the strings and the whole numbers in some code.
fn literals(code: &str) -> Vec<String> {
    let text = |leaf: &Value| leaf.as_str().map_or_else(|| json(leaf), str::to_owned);
    follow::literals(code).leaves().map(|(_, leaf)| text(leaf)).collect()
}

pub(super) fn text_of<'f>(file: &'f CodeText, range: Option<&Range<usize>>) -> &'f str {
    range.and_then(|range| file.text.get(range.clone())).unwrap_or_default()
}
