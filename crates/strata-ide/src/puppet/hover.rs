//! Describes a target: its declaration, its comment and its values.

use std::ops::Range;

use strata_puppet::symbols::{BuiltIn, BuiltInKind, Name, ScopeKind, ScopeParameter};
use strata_site::records::SENSITIVE;
use strata_site::secrets::{Secrecy, shown_code};
use strata_site::{AnyFleet, CodeIndex};

use super::navigator::{CodeText, Navigator, Target};
use crate::request::excerpt;
use crate::{Hover, values};

impl Navigator<'_> {
    pub(super) fn describe(&self, target: &Target) -> Option<Hover> {
        match target {
            // Hiera lets no lookup find it.
            Target::Named(Name::Key(key)) if key == "lookup_options" => None,
            Target::Named(Name::Key(key)) => {
                Some(Hover { values: self.values(key, "(not found)"), ..Hover::default() })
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
        let start = file.text[..occurrence.range.start].trim_end().rfind(char::is_whitespace);
        let start = start.map_or(0, |at| at + 1);
        let declaration = if let Some(value) = &occurrence.value {
            format!("type {written} = {}", text_of(&file, Some(value)))
        } else {
            let scope = &file.symbols.scopes[occurrence.scope];
            let keyword = file.text[scope.range.start..occurrence.range.start].trim();
            let mut lines = vec![format!("{keyword} {written}")];
            for parameter in &scope.parameters {
                let default = if parameter.default.is_some() { " = …" } else { "" };
                lines.push(format!("  {}{default},", head_of(&file, parameter)));
            }
            if lines.len() > 1 {
                lines[0].push_str(" (");
                lines.push(")".to_owned());
            }
            lines.join("\n")
        };
        let documentation =
            CodeIndex::documentation(file.text.get(..start)?, None).unwrap_or_default();
        Some(Hover { declaration: excerpt(&declaration), documentation, ..Hover::default() })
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
        let shown = |ty: &str, range: Option<&Range<usize>>| {
            let code = text_of(file, Some(range?));
            let shown = self
                .index
                .map_or_else(|| shown_code(name, code), |it| it.shown_member(&key, ty, code));
            Some(match self.secrecy(file, range.filter(|_| shown != SENSITIVE)) {
                Secrecy::Plain => shown,
                Secrecy::Secret => SENSITIVE,
                _ => values::MAY_BE_SECRET,
            })
        };
        let Some(parameter) = scope.parameters.iter().find(|it| it.name == name) else {
            let declaration = match shown("", occurrence.value.as_ref()) {
                Some(value) if bindings.len() == 1 => excerpt(&format!("${name} = {value}")),
                _ if bindings.len() == 1 => format!("${name}"),
                _ => format!("${name}  # it is set in {} places", bindings.len()),
            };
            return Some(Hover { declaration, ..Hover::default() });
        };

        let mut declaration = head_of(file, parameter);
        let mut documentation =
            CodeIndex::documentation(&file.text[..scope.range.start], Some(name));
        if let Some(default) =
            shown(text_of(file, parameter.ty.as_ref()), parameter.default.as_ref())
        {
            declaration = format!("{declaration} = {default}");
            let written = text_of(file, parameter.default.as_ref());
            if default != written {
                documentation = documentation.map(|it| values::without_default(&it, written));
            }
        }
        let missing = if parameter.default.is_some() { "(default)" } else { "(not found)" };
        Some(Hover {
            declaration: excerpt(&declaration),
            documentation: documentation.unwrap_or_default(),
            values: if scope.kind == ScopeKind::Class {
                self.values(&key, missing)
            } else {
                Vec::new()
            },
            ..Hover::default()
        })
    }

    /// Says whether other code makes some code secret. That of the open file is on the screen anyway.
    fn secrecy(&self, file: &CodeText, code: Option<&Range<usize>>) -> Secrecy {
        let is_open = self.own.as_ref().is_some_and(|it| it.path == file.path);
        let Some(code) = code.filter(|_| !is_open) else { return Secrecy::Plain };
        let fleet = self.request.tree().and_then(|it| it.fleet_around(self.request.path).ok());
        let fleet = fleet.as_deref().and_then(<dyn AnyFleet>::hiera);
        fleet.map_or(Secrecy::Unknown, |it| it.secrecy_of_code(&file.path, &file.text, code))
    }

    fn values(&self, key: &str, missing: &str) -> Vec<String> {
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
fn head_of(file: &CodeText, parameter: &ScopeParameter) -> String {
    let mut words: Vec<_> = text_of(file, parameter.ty.as_ref()).split_whitespace().collect();
    let name = format!("${}", parameter.name);
    words.push(&name);
    words.join(" ")
}

pub(super) fn text_of<'f>(file: &'f CodeText, range: Option<&Range<usize>>) -> &'f str {
    range.and_then(|range| file.text.get(range.clone())).unwrap_or_default()
}
