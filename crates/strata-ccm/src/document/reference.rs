//! Warnings about expressions that are always empty.
//!
//! During resolution, expressions see only the facts. Any other reference is empty on every host,
//! which CCM does not report.

use std::collections::HashSet;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Severity, did_you_mean};
use strata_expr::Reference;
use strata_value::Origin;

use super::REFERENCE;
use super::hierarchy::Level;
use crate::environment::Scope;
use crate::interpolate::Template;
use crate::message::Locator;

/// Finds such expressions and reports each name once.
pub(super) struct Search<'p> {
    locator: &'p Locator,
    known: HashSet<String>,
    pub(super) found: Vec<Diagnostic>,
}

#[derive(Clone, Copy)]
enum Position {
    Order,
    Data,
}

impl<'p> Search<'p> {
    pub(super) fn new(locator: &'p Locator) -> Self {
        Self { locator, known: HashSet::new(), found: Vec::new() }
    }

    /// Checks an entry of `hierarchy.order`.
    pub(super) fn level(&mut self, level: &Level) {
        if let Some(Ok(template)) = &level.template {
            self.template(template, &level.text, level.origin, Position::Order);
        }
    }

    /// Checks a string in the data. Compile errors are reported later, when the string is used.
    pub(super) fn text(&mut self, text: &str, origin: Origin) {
        if may_be_empty(text)
            && let Some(Ok(template)) = Template::of(text, Scope::Resolution)
        {
            self.template(&template, text, origin, Position::Data);
        }
    }

    fn template(&mut self, template: &Template, text: &str, origin: Origin, position: Position) {
        for reference in template.references() {
            let Some((shown, range, hint)) = always_empty(&reference) else { continue };
            if self.known.insert(shown.clone()) {
                let message = format!("`{shown}` is always empty here");
                let warning = Diagnostic::warning(REFERENCE, message)
                    .at(self.locator.within(origin, text, &range), "")
                    .note("expressions in a document see only the facts")
                    .hint(hint);
                self.found.push(match position {
                    // The entry can never select the section that it is meant for.
                    Position::Order => Diagnostic { severity: Severity::Error, ..warning },
                    // The rest of the string may be a secret.
                    Position::Data => warning.hide_source(),
                });
            }
        }
    }
}

/// A quick check, since most strings have no expression, and most others only look up facts.
fn may_be_empty(text: &str) -> bool {
    let asks_for_fact = |(at, name): (usize, &str)| {
        let rest = &text[at + name.len()..];
        rest.starts_with("('facts.") || rest.starts_with("(\"facts.")
    };
    text.contains("Data")
        || text.contains("Environ")
        || !text.match_indices("lookup").all(asks_for_fact)
}

/// Returns the name, range and help for a reference that is always empty.
fn always_empty(reference: &Reference) -> Option<(String, Range<usize>, String)> {
    match reference {
        Reference::Variable { name, field, range } => {
            let field = field.map(|field| field.to_string());
            let shown = field.as_ref().map_or(name.to_string(), |field| format!("{name}.{field}"));
            let hint = match name.as_str()? {
                "Data" => AS_FACT.to_owned(),
                "Environ" => format!(
                    "write `Facts.{}`, and add `--env-facts`",
                    field.as_deref().unwrap_or("NAME")
                ),
                _ => return None,
            };
            Some((shown, range.clone(), hint))
        }
        Reference::Call { name, argument: Some(path), range }
            if name.as_str() == Some("lookup") =>
        {
            let path = path.as_str()?;
            let (first, rest) = path.split_once('.').unwrap_or((path, ""));
            let is_name = |c: char| c.is_alphanumeric() || c == '_' || c == '-';
            if first == "facts" || first.is_empty() || !first.chars().all(is_name) {
                return None;
            }
            let hint = match first {
                "data" => AS_FACT.to_owned(),
                "environ" => format!("write `lookup('facts.{rest}')`, and add `--env-facts`"),
                _ if !rest.is_empty() && did_you_mean(first, ["facts"]).is_some() => {
                    format!("write `lookup('facts.{rest}')`")
                }
                _ => format!("write `lookup('facts.{path}')`"),
            };
            Some((format!("lookup('{path}')"), range.clone(), hint))
        }
        Reference::Call { .. } => None,
    }
}

const AS_FACT: &str = "use a literal value, or pass it as a fact";
