//! A catalog for people.

use std::fmt::Write as _;

use strata_diagnostics::Span;
use strata_site::Location;
use strata_site::catalog::{HostCatalog, Reason, Resource, forms, reason_of};
use strata_value::Value;

use crate::output::brief::{Brief, aligned, count, painted, width};
use crate::report::one_line;

const MAX_REASONS: usize = 4;

pub(super) struct Page<'c> {
    pub text: String,
    compiled: &'c HostCatalog,
    explains: bool,
    brief: Brief<'static>,
    color: bool,
}

impl<'c> Page<'c> {
    pub(super) fn new(
        compiled: &'c HostCatalog,
        explains: bool,
        is_verbose: bool,
        color: bool,
    ) -> Self {
        Self {
            text: String::new(),
            compiled,
            explains,
            brief: Brief { names: &[], is_verbose },
            color,
        }
    }

    pub(super) fn heading(&mut self, host: &str) {
        let _ = writeln!(self.text, "{}", painted(&format!("# {host}"), "1", self.color));
    }

    /// Writes one line with the counts, and with how much is not known.
    pub(super) fn summary(&mut self, host: &str) {
        let catalog = &self.compiled.catalog;
        let plain = catalog.resources.iter().filter(|it| it.ty != "Class");
        let uncertain = catalog.resources.iter().filter(|it| it.condition.is_some()).count();
        let attributes = catalog.resources.iter().flat_map(|it| &it.parameters);
        let opaque = attributes.filter(|it| forms::is_opaque(&it.value)).count();
        let classes = if catalog.classes.len() == 1 { "class" } else { "classes" };
        let mut parts =
            vec![format!("{} {classes}", catalog.classes.len()), count(plain.count(), "resource")];
        if uncertain > 0 {
            parts.push(format!("{uncertain} maybe"));
        }
        if opaque > 0 {
            parts.push(count(opaque, "opaque value"));
        }
        if !catalog.gaps.is_empty() {
            parts.push(format!("{} that may declare more", count(catalog.gaps.len(), "place")));
        }
        let _ = writeln!(self.text, "{}  {}", painted(host, "1", self.color), parts.join(", "));
    }

    pub(super) fn whole(&mut self, resources: &[&Resource]) {
        let catalog = &self.compiled.catalog;
        let mut line = String::from("classes");
        for class in &catalog.classes {
            let name =
                format!("{}{}", one_line(&class.name), if class.is_certain { "" } else { "?" });
            if line.len() + name.len() >= width() {
                let _ = writeln!(self.text, "{line}");
                line = " ".repeat("classes".len());
            }
            let _ = write!(line, "  {name}");
        }
        if !catalog.classes.is_empty() {
            let _ = writeln!(self.text, "{line}");
        }
        self.text.push('\n');
        self.resources(resources);

        let gaps = catalog.gaps.iter().map(|gap| (gap.span, reason_of(&gap.cause)));
        self.places("These places may declare more, or override attributes:", gaps);
        let errors = catalog.possible_errors.iter().map(|error| {
            (error.primary.as_ref().map_or(Span::NONE, |label| label.span), error.message.clone())
        });
        self.places("An opaque value decides whether the host fails here:", errors);
    }

    pub(super) fn resources(&mut self, resources: &[&Resource]) {
        for resource in resources {
            self.resource(resource);
        }
    }

    fn resource(&mut self, resource: &Resource) {
        let reference = one_line(&resource.reference());
        let mut line = painted(&reference, "1", self.color);
        if let Some(location) = self.compiled.location(resource) {
            line.extend(["  ", &self.faint(&location.to_string())]);
        }
        if resource.is_exported {
            line += if resource.is_collected { "  exported and collected" } else { "  exported" };
        }
        if let Some(condition) = &resource.condition {
            line.extend(["  maybe: ", &one_line(&reason_of(condition))]);
        }
        let _ = writeln!(self.text, "{line}");
        if self.explains {
            let _ = writeln!(self.text, "  via  {}", one_line(&self.chain(resource)));
        }
        let named = resource.parameters.iter().map(|it| (one_line(&it.key.to_string()), &it.value));
        let others = resource.other_parameters.iter().map(|value| ("*".to_owned(), value));
        let rows = named.chain(others).map(|(name, value)| {
            [name, self.brief.cut(&one_line(&forms::line(value))), self.faint(&self.origin(value))]
        });
        for [name, value, origin] in aligned(rows.collect()) {
            let _ = writeln!(self.text, "{}", format!("  {name}  {value}  {origin}").trim_end());
        }
    }

    fn chain(&self, resource: &Resource) -> String {
        let mut steps = Vec::new();
        for step in self.compiled.chain(resource) {
            let reasons = self.reasons(&step.reasons);
            steps.push(if reasons.is_empty() {
                step.name
            } else {
                format!("{} ({reasons})", step.name)
            });
        }
        steps.join(" → ")
    }

    fn origin(&self, value: &Value) -> String {
        if self.explains { self.reasons(&self.compiled.reasons(value)) } else { String::new() }
    }

    fn reasons(&self, reasons: &[Reason]) -> String {
        let shown = self.brief.at_most(MAX_REASONS);
        let mut phrases: Vec<_> = reasons.iter().take(shown).map(phrase).collect();
        if reasons.len() > shown {
            phrases.push(format!("{} more", reasons.len() - shown));
        }
        phrases.join("; ")
    }

    fn places(&mut self, heading: &str, places: impl Iterator<Item = (Span, String)>) {
        let mut rows = Vec::new();
        for (span, reason) in places {
            let location =
                Location::at(span.start, &self.compiled.sources).filter(|_| !span.is_none());
            let row = [
                location.map(|it| one_line(&it.to_string())).unwrap_or_default(),
                one_line(&reason),
            ];
            if !rows.contains(&row) {
                rows.push(row);
            }
        }
        if !rows.is_empty() {
            let _ = writeln!(self.text, "\n{heading}");
        }
        for [location, reason] in aligned(rows) {
            let _ = writeln!(self.text, "  {location}  {reason}");
        }
    }

    fn faint(&self, text: &str) -> String {
        painted(&one_line(text), "2", self.color)
    }
}

fn phrase(reason: &Reason) -> String {
    let subject = match reason {
        Reason::Data(key, _) => Some(key.clone()),
        Reason::Default(name, _) => Some(format!("the default of `${name}`")),
        Reason::Host(name) => Some(format!("the host's `{name}`")),
        _ => None,
    };
    let parts = subject.into_iter().chain(reason.location().map(ToString::to_string));
    parts.collect::<Vec<_>>().join(", ")
}
