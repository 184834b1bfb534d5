//! The catalog of a layered manifest.

use std::fmt::Write as _;
use std::io;

use strata_diagnostics::Diagnostics;
use strata_hiera::{LevelReport, Outcome};
use strata_kind_project::catalog::{Compiled, CompiledResource, Derived, compile};
use strata_site::layers::LayeredFleet;
use strata_site::records::{Field, list, record};
use strata_site::{HostId, State};
use strata_value::{Key, Value};

use super::{Command, Format, Shown, select};
use crate::output::brief::{Brief, aligned, count, painted};
use crate::output::derivation::{self, Source, Step};
use crate::report::one_line;

impl Command<'_> {
    pub(super) fn of_layers(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
    ) -> Result<Shown, Diagnostics> {
        if let Some(files) = fleet.written_files(host) {
            fleet.result(host).as_ref().map_err(Clone::clone)?;
            return Ok(self.of_written_files(host, &files));
        }
        let compiled = compile(fleet, host)?;
        let (resources, matches) =
            select::among(&compiled.resources, &self.args.resources, |glob, resource| {
                glob.matches_id(&resource.ty.to_string(), &resource.id)
            });
        let color = self.global.colors(&io::stdout());
        let page = Page { command: self, host, compiled: &compiled, color };
        let text = match self.args.format {
            Format::Json => self.json(host, page.fields(&resources)),
            Format::Text => page.text(&resources),
        };
        Ok(Shown { text, matches, ..Shown::default() })
    }
}

struct Page<'p> {
    command: &'p Command<'p>,
    host: HostId,
    compiled: &'p Compiled<'p>,
    color: bool,
}

impl Page<'_> {
    fn text(&self, resources: &[&CompiledResource]) -> String {
        let Command { args, names, is_summary, .. } = self.command;
        let name = one_line(names[self.host as usize]);
        let mut text = String::new();
        if args.resources.is_empty() {
            let _ =
                writeln!(text, "{}  {}", painted(&name, "1", self.color), self.counts(resources));
            if *is_summary {
                return text;
            }
            text.push('\n');
        } else if *is_summary && !resources.is_empty() {
            let _ = writeln!(text, "{}", painted(&format!("# {name}"), "1", self.color));
        }
        for resource in resources {
            self.resource(resource, &mut text);
        }
        text
    }

    fn counts(&self, resources: &[&CompiledResource]) -> String {
        let outputs = resources.iter().filter(|it| it.is_output()).count();
        let mut parts = vec![count(resources.len() - outputs, "resource")];
        let opaque = self.compiled.opaque_names(resources).len();
        for (number, noun) in [(outputs, "output"), (opaque, "opaque value")] {
            if number > 0 {
                parts.push(count(number, noun));
            }
        }
        parts.join(", ")
    }

    fn resource(&self, resource: &CompiledResource, text: &mut String) {
        let is_verbose = self.command.global.verbose;
        text.push_str(&painted(&one_line(&resource.id), "1", self.color));
        if let Some(location) = self.compiled.location(resource) {
            text.extend(["  ", &painted(&one_line(&location.to_string()), "2", self.color)]);
        }
        text.push('\n');
        let attributes = self.compiled.attributes(resource);
        if self.command.args.explain {
            let names = attributes.iter().map(|entry| Some(entry.key));
            for name in [None].into_iter().chain(names) {
                for line in
                    derivation::text(&self.steps(resource, name), is_verbose, self.color).lines()
                {
                    let _ = writeln!(text, "  {line}");
                }
            }
            return;
        }
        let brief = Brief { names: &[], is_verbose };
        let rows =
            attributes.iter().map(|it| [one_line(&it.key.to_string()), brief.value(&it.value)]);
        for [name, value] in aligned(rows.collect()) {
            let _ = writeln!(text, "  {name}  {value}");
        }
    }

    fn fields(&self, resources: &[&CompiledResource]) -> Vec<Field> {
        let explains = self.command.args.explain;
        let resource = |resource: &&CompiledResource| {
            let mut fields = self.compiled.fields(resource, explains);
            if explains {
                let steps = |name| derivation::records(&self.steps(resource, name));
                let attributes = self.compiled.attributes(resource);
                fields.push(("via", steps(None)));
                fields.push((
                    "steps",
                    Value::map(attributes.map_values(|_, it| steps(Some(it.key)))),
                ));
            }
            record(fields)
        };
        let opaque = self.compiled.opaque_names(resources).into_iter().map(Value::string);
        vec![("resources", list(resources.iter().map(resource))), ("opaque", list(opaque))]
    }

    fn steps(&self, resource: &CompiledResource, attribute: Option<Key>) -> Vec<Step> {
        let step = |Derived { depth, name, value, location, sources, .. }| Step {
            depth,
            name,
            state: value.map_or(State::Missing, State::Value),
            location,
            sources: sources.into_iter().filter_map(|it| self.source(it)).collect(),
        };
        self.compiled.derivation(resource, attribute).into_iter().map(step).collect()
    }

    fn source(&self, (level, value): (LevelReport, Value)) -> Option<Source> {
        let (outcome, origin) = match level.outcome {
            Outcome::Won(origin) => (derivation::Outcome::Won, origin),
            Outcome::Merged(origin) => (derivation::Outcome::Merged, origin),
            Outcome::Shadowed(origin) => (derivation::Outcome::Shadowed, origin),
            _ => return None,
        };
        let location = self.command.fleet.locate(self.host, origin);
        Some(Source { outcome, name: level.name, value: Some(value), location })
    }
}
