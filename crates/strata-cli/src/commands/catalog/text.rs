//! A catalog for people.

use std::fmt::Write as _;

use strata_diagnostics::Span;
use strata_hiera::Tree;
use strata_kind_puppet::catalog::{Content, HostCatalog, Resource, forms, reason_of};
use strata_kind_puppet::samples::Assumption;
use strata_site::Location;
use strata_site::model::reason::Reason;
use strata_value::Value;

use super::listing::Listing;
use crate::output::brief::{Brief, aligned, count, painted, width};
use crate::report::one_line;

const MAX_REASONS: usize = 4;

pub(super) struct Page<'c> {
    pub text: String,
    compiled: &'c HostCatalog,
    explains: bool,
    brief: Brief<'static>,
    listing: Listing,
}

impl<'c> Page<'c> {
    pub(super) fn new(compiled: &'c HostCatalog, explains: bool, listing: Listing) -> Self {
        let brief = Brief { names: &[], is_verbose: listing.is_verbose };
        Self { text: String::new(), compiled, explains, brief, listing }
    }

    pub(super) fn heading(&mut self, host: &str) {
        let _ = writeln!(self.text, "{}", painted(&format!("# {host}"), "1", self.listing.color));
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
        let _ =
            writeln!(self.text, "{}  {}", painted(host, "1", self.listing.color), parts.join(", "));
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
        for resource in resources {
            self.resource(resource, false);
        }

        let gaps = catalog.gaps.iter().map(|gap| (gap.span, reason_of(&gap.cause)));
        self.places("These places may declare more, or override attributes:", gaps);
        let errors = catalog.possible_errors.iter().map(|error| {
            (error.primary.as_ref().map_or(Span::NONE, |label| label.span), error.message.clone())
        });
        let assumptions = &self.compiled.assumptions;
        if assumptions.is_empty() {
            return self.places("An opaque value decides whether the host fails here:", errors);
        }
        self.places("A real host may fail here:", errors);
        let assumptions = one_line(&Assumption::summary(assumptions));
        self.text.extend(["\nThe sample assumes ", &assumptions, ".\n"]);
    }

    /// Writes resources that the user has named, with their texts and their files as lines.
    pub(super) fn named(&mut self, resources: &[&Resource], tree: &Tree) {
        for resource in resources {
            self.resource(resource, true);
            if resource.parameter("content").is_none()
                && let Some(file) = self.compiled.file_of(tree, resource)
            {
                if !file.content.lines.is_empty() {
                    self.lines("(the file)", &file.content);
                }
                for doubt in &file.doubts {
                    let _ = writeln!(self.text, "  (not known)  {}", one_line(doubt));
                }
            }
        }
    }

    fn lines(&mut self, name: &str, content: &Content) {
        let lines = if self.explains {
            self.listing.explained(&self.compiled.explain_lines(content), "    ")
        } else {
            self.listing.plain(content.lines.iter().map(|line| &line.shown), "    ")
        };
        let _ = write!(self.text, "  {name}\n{lines}");
    }

    fn resource(&mut self, resource: &Resource, shows_lines: bool) {
        let reference = one_line(&resource.reference());
        let mut line = painted(&reference, "1", self.listing.color);
        if let Some(location) = self.compiled.location(resource) {
            line.extend(["  ", &self.listing.faint(&location.to_string())]);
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
        let mut rows = Vec::new();
        let mut texts = Vec::new();
        for (name, value) in named.chain(others) {
            let line = match self.compiled.lines_of(value) {
                Some(content) if shows_lines => {
                    texts.push((name, content));
                    continue;
                }
                Some(content) => forms::line(&Value::string(content.shown())),
                None => forms::line(value),
            };
            rows.push([
                name,
                self.brief.cut(&one_line(&line)),
                self.listing.faint(&self.origin(value)),
            ]);
        }
        for [name, value, origin] in aligned(rows) {
            let _ = writeln!(self.text, "{}", format!("  {name}  {value}  {origin}").trim_end());
        }
        for (name, content) in texts {
            self.lines(&name, &content);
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
        phrases(reasons.iter(), self.brief.at_most(MAX_REASONS))
    }

    fn places(&mut self, heading: &str, places: impl Iterator<Item = (Span, String)>) {
        let mut rows = Vec::new();
        for (span, reason) in places {
            let location =
                Location::at(span.start, &self.compiled.sources).filter(|_| !span.is_none());
            let row = [location.map_or_default(|it| one_line(&it.to_string())), one_line(&reason)];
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
}

/// Names the first reasons, and counts the others.
pub(super) fn phrases<'r>(mut reasons: impl Iterator<Item = &'r Reason>, most: usize) -> String {
    let mut phrases: Vec<_> = reasons.by_ref().take(most).map(phrase).collect();
    let more = reasons.count();
    if more > 0 {
        phrases.push(format!("{more} more"));
    }
    phrases.join("; ")
}

fn phrase(reason: &Reason) -> String {
    let subject = match reason {
        Reason::Data(key, _) => Some(key.clone()),
        Reason::Default(name, _) => Some(format!("the default of `${name}`")),
        Reason::Host(name) => Some(format!("the host's `{name}`")),
        Reason::Line(_) => None,
    };
    let parts = subject.into_iter().chain(reason.location().map(ToString::to_string));
    parts.collect::<Vec<_>>().join(", ")
}
