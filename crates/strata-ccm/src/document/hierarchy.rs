//! The `hierarchy` section, which selects the overrides and the merge mode.

use std::fmt::Write as _;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_expr::{Environment, ExprError, FieldReads, Reference};
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::explain::{LevelReport, OrderEntry, Outcome};
use super::{PLACEHOLDER, fact_names, hierarchy_error};
use crate::environment::Scope;
use crate::interpolate::Template;

/// How the selected sections are merged over the data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Merge {
    /// Only the first matching section applies. It replaces top-level keys.
    First,
    /// All matching sections are merged recursively, and lists are concatenated.
    Deep,
    /// An invalid mode. It is reported only if a section matches.
    Unknown(String),
}

#[derive(Debug)]
pub(super) struct Hierarchy {
    pub(super) order: Vec<Level>,
    pub(super) merge: Merge,
    pub(super) merge_origin: Origin,
}

/// An entry of `order`.
#[derive(Debug)]
pub(super) struct Level {
    pub(super) text: String,
    pub(super) origin: Origin,
    /// `None` if the entry has no expressions. A compile error is reported when the level is used.
    pub(super) template: Option<Result<Template, ExprError>>,
}

impl Level {
    fn new(text: &str, origin: Origin) -> Self {
        let template = Template::of(text, Scope::Resolution);
        Self { text: text.to_owned(), origin, template }
    }

    /// Renders the section name, keeping marks. Returns `None` if the level is empty.
    pub(super) fn name(&self, environment: &dyn Environment) -> Result<Option<Value>, ExprError> {
        match &self.template {
            None => Ok((!self.text.is_empty()).then(|| Value::text(&self.text))),
            Some(Ok(template)) => {
                let entry = template.entry(environment)?;
                Ok(entry.matched.then_some(entry.text))
            }
            Some(Err(error)) => Err(error.clone()),
        }
    }

    /// Whether the level can select a section on some host.
    pub(super) fn may_select(&self, section: &str) -> bool {
        match &self.template {
            None => self.text == section,
            Some(Ok(template)) => template.may_give(section),
            // The error is reported when the level is used.
            Some(Err(_)) => true,
        }
    }

    /// Whether a section's name starts almost as the names that the level gives: `rol:web` for `role:{{ … }}`.
    pub(super) fn resembles(&self, section: &str) -> bool {
        let stem = first_word(&self.text);
        let other = first_word(section);
        self.template.is_some()
            && !stem.is_empty()
            && (stem == other || did_you_mean(other, [stem]).is_some())
    }

    /// Returns the facts that the level reads.
    pub(super) fn fact_reads(&self) -> FieldReads {
        match &self.template {
            Some(Ok(template)) => template.reads(fact_names::source()),
            _ => FieldReads::default(),
        }
    }

    pub(super) fn outline(&self) -> OrderEntry {
        let mut facts = Vec::new();
        for reference in self.template.iter().flatten().flat_map(Template::references) {
            match reference {
                Reference::Variable { name, field, .. } if name.as_str() == Some("Facts") => {
                    facts.extend(field.map(|field| field.to_string()));
                }
                Reference::Call { argument: Some(path), .. } => {
                    let fact = path.as_str().and_then(|path| path.strip_prefix("facts."));
                    facts.extend(fact.map(str::to_owned));
                }
                _ => {}
            }
        }
        OrderEntry { text: self.text.clone(), origin: self.origin, facts }
    }

    /// Omits the name if it is a secret.
    pub(super) fn report(&self, name: Option<&Value>, outcome: Outcome) -> LevelReport {
        let name = name.and_then(Value::as_str).map(str::to_owned);
        LevelReport { entry: self.text.clone(), origin: self.origin, name, outcome }
    }
}

impl Hierarchy {
    /// Reads `hierarchy`, which defaults to `order: [default]`.
    ///
    /// Hiera's `%{…}` is literal text here, so it is a slip.
    pub(super) fn read(root: &Map, findings: &mut Diagnostics) -> Result<Self, Diagnostics> {
        let Some(entry) = root.entry(Key::new("hierarchy")) else {
            return Ok(Self {
                order: vec![Level::new("default", Origin::NONE)],
                merge: Merge::First,
                merge_origin: Origin::NONE,
            });
        };
        let Some(section) = entry.value.as_map() else {
            let found = entry.value.kind_phrase();
            let message = format!("`hierarchy` must be a map, found {found}");
            return Err(hierarchy_error(message, entry.key_origin)
                .hint("write `hierarchy: {order: [default]}`, or leave it out")
                .into());
        };
        let (merge, merge_origin) = merge(section);
        let order = order(section, entry.key_origin, findings)?;
        Ok(Self { order, merge, merge_origin })
    }
}

fn first_word(text: &str) -> &str {
    text.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default()
}

/// Ignores a `merge` that is not a string.
fn merge(section: &Map) -> (Merge, Origin) {
    let Some(value) = section.get(Key::new("merge")) else { return (Merge::First, Origin::NONE) };
    let mode = match value.as_str().map(str::to_lowercase).as_deref() {
        None | Some("" | "first") => Merge::First,
        Some("deep") => Merge::Deep,
        Some(other) => Merge::Unknown(other.to_owned()),
    };
    (mode, value.origin())
}

fn order(
    section: &Map,
    origin: Origin,
    findings: &mut Diagnostics,
) -> Result<Vec<Level>, Diagnostics> {
    let hint = "list sections of `overrides`, for example `order: [default]`";
    let order = section.get(Key::new("order"));
    let Some(list) = order.and_then(Value::as_seq) else {
        let found = order.map_or_else(|| "missing".to_owned(), Value::kind_phrase);
        let message = format!("`hierarchy.order` must be a list, but it is {found}");
        if let Some(misspelled) = misspelled(section, "order").filter(|_| order.is_none()) {
            let hint = format!("did you mean `order` instead of `{}`?", misspelled.key);
            return Err(hierarchy_error(message, misspelled.key_origin).hint(hint).into());
        }
        let at = order.map_or(origin, |order| order.origin().or(origin));
        return Err(hierarchy_error(message, at).hint(hint).into());
    };
    let mut levels = Vec::with_capacity(list.len());
    let mut errors = Diagnostics::new();
    for element in list {
        let Kind::String(text) = element.kind() else {
            let found = element.kind_phrase();
            let message = format!("an entry of `hierarchy.order` must be a string, found {found}");
            errors.push(hierarchy_error(message, element.origin()).hint(hint));
            continue;
        };
        if text.contains("%{") {
            findings.push(placeholder(text, element.origin()));
        }
        levels.push(Level::new(text, element.origin()));
    }
    if errors.is_empty() { Ok(levels) } else { Err(errors) }
}

fn misspelled<'m>(map: &'m Map, name: &str) -> Option<&'m Entry> {
    let near = did_you_mean(name, map.iter().filter_map(|entry| entry.key.as_str()))?;
    map.entry(Key::known(near)?)
}

/// People migrating from Hiera often keep entries such as `os/%{facts.os}.yaml`.
fn placeholder(text: &str, origin: Origin) -> Diagnostic {
    Diagnostic::error(PLACEHOLDER, "`%{…}` is not interpolated in a document")
        .at(span(origin), "matches only a section with this literal name")
        .hint(format!("write `{}`", as_expression(text)))
}

/// Rewrites Hiera interpolation as `lookup` expressions.
fn as_expression(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text;
    while let Some((before, token)) = rest.split_once("%{") {
        out.push_str(before);
        let Some((name, after)) = token.split_once('}') else {
            out.push_str("%{");
            rest = token;
            break;
        };
        let name = name.trim().trim_start_matches("::");
        let name =
            if name.starts_with("facts.") { name.to_owned() } else { format!("facts.{name}") };
        let _ = write!(out, "{{{{ lookup('{name}') }}}}");
        rest = after;
    }
    out.push_str(rest);
    out
}

#[cfg(test)]
mod tests {
    use super::as_expression;

    #[test]
    fn hiera_interpolation_is_rewritten() {
        assert_eq!(
            as_expression("os:%{facts.os}-%{env}"),
            "os:{{ lookup('facts.os') }}-{{ lookup('facts.env') }}"
        );
        assert_eq!(as_expression("a%{b"), "a%{b");
    }
}
