//! Describes a target: its declaration, its comment and its values.

use std::ops::Range;

use crate::disclosure::PuppetScope;
use strata_kind_puppet::CodeIndex;
use strata_puppet::symbols::{BuiltIn, BuiltInKind, Name};

use super::navigator::{CodeText, Navigator, Target};
use crate::request::excerpt;
use crate::{Hover, values};

impl Navigator<'_> {
    pub(super) fn describe(&self, target: &Target) -> Option<Hover> {
        match target {
            // Hiera lets no lookup find it.
            Target::Named(Name::Key(key)) if key == "lookup_options" => None,
            Target::Named(Name::Key(key)) => {
                let shown = self.request.disclosure().values_of_key(key);
                let values = values::lines(self.request, &shown, "(not found)");
                Some(Hover { values, ..Hover::default() })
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
        let shown = self.request.disclosure().puppet_definition(scope_of(&file, occurrence.scope));
        let mut lines = vec![format!("{keyword} {written}")];
        for (parameter, ty) in scope.parameters.iter().zip(&shown.types) {
            let default = if parameter.default.is_some() { " = …" } else { "" };
            lines.push(format!("  {}{default},", head_of(ty, &parameter.name)));
        }
        if lines.len() > 1 {
            lines[0].push_str(" (");
            lines.push(")".to_owned());
        }
        Some(Hover {
            declaration: excerpt(&lines.join("\n")),
            documentation: shown.documentation,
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
        let scope = scope_of(file, occurrence.scope);
        let disclosure = self.request.disclosure();
        let parameters = &file.symbols.scopes[occurrence.scope].parameters;
        let Some(parameter) = parameters.iter().find(|it| it.name == name) else {
            let declaration = match &occurrence.value {
                _ if bindings.len() > 1 => {
                    format!("${name}  # it is set in {} places", bindings.len())
                }
                Some(code) => {
                    let value = disclosure.puppet_assignment(scope, name, code);
                    excerpt(&format!("${name} = {value}"))
                }
                None => format!("${name}"),
            };
            return Some(Hover { declaration, ..Hover::default() });
        };

        let shown = disclosure.puppet_parameter(scope, parameter);
        let mut declaration = head_of(&shown.ty.unwrap_or_default(), name);
        let mut missing = "(not found)";
        if let Some(default) = &shown.default {
            declaration.extend([" = ", default]);
            missing = "(default)";
        }
        Some(Hover {
            declaration: excerpt(&declaration),
            documentation: shown.documentation,
            values: values::lines(self.request, &shown.values, missing),
            ..Hover::default()
        })
    }
}

pub(super) fn scope_of(file: &CodeText, position: usize) -> PuppetScope<'_> {
    PuppetScope::new(&file.path, &file.text, &file.symbols, position)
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

pub(super) fn text_of<'f>(file: &'f CodeText, range: Option<&Range<usize>>) -> &'f str {
    range.and_then(|range| file.text.get(range.clone())).unwrap_or_default()
}
