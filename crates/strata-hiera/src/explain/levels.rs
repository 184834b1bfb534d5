//! Checks every level for a key.

use std::rc::Rc;

use strata_diagnostics::{Diagnostics, redact_url};
use strata_lookup::{Explanation, Layer, LevelReport, LookupKey, Outcome};
use strata_value::{Origin, Value};

use crate::backends::Source;
use crate::backends::functions::{Backend, Format};
use crate::backends::interpreted::Reply;
use crate::hierarchy::locations::Target;
use crate::hierarchy::{Level, Provider};
use crate::host::Host;
use crate::lookup::invocation::Invocation;

enum Presence {
    Here(Origin, Value),
    Not(Outcome),
}

impl Host<'_> {
    /// Reports on each location of each level, in search order.
    pub(super) fn add_level_reports(&self, key: &LookupKey, explanation: &mut Explanation) {
        let mut reports = Vec::new();
        let mut present = Vec::new();
        let mut run = Invocation::default();
        for provider in self.layers_of(key, &mut run) {
            for level in &provider.levels {
                self.report_level(&provider, level, key, &mut run, &mut reports, &mut present);
            }
        }
        if present.is_empty()
            && let Some(module) = key.module()
            && let Ok(Some(provider)) = self.provider(&Layer::Module(module.to_owned()), &mut run)
        {
            for level in &provider.default_levels {
                self.report_level(&provider, level, key, &mut run, &mut reports, &mut present);
            }
        }
        // The outcomes depend on how many levels have the key.
        let is_merge = explanation.strategy != "first" && present.len() > 1;
        for (nth, &(at, origin, _)) in present.iter().enumerate() {
            reports[at].outcome = match nth {
                _ if explanation.result.is_err() => Outcome::Present(origin),
                _ if is_merge => Outcome::Merged(origin),
                0 => Outcome::Won(origin),
                _ => Outcome::Shadowed(origin),
            };
        }
        explanation.levels = reports;
        explanation.credit_part(key, true, |position, _| {
            present.iter().find(|(at, ..)| *at == position).map(|(.., value)| value.clone())
        });
    }

    fn layers_of(&self, key: &LookupKey, run: &mut Invocation<'_>) -> Vec<Rc<Provider>> {
        let module = key.module().map(|module| Layer::Module(module.to_owned()));
        [Some(Layer::Global), Some(Layer::Environment), module]
            .into_iter()
            .flatten()
            .filter_map(|layer| self.provider(&layer, run).ok().flatten())
            .collect()
    }

    fn report_level(
        &self,
        provider: &Provider,
        level: &Level,
        key: &LookupKey,
        run: &mut Invocation<'_>,
        reports: &mut Vec<LevelReport>,
        present: &mut Vec<(usize, Origin, Value)>,
    ) {
        let entry = provider.entry(level);
        let report = |location: Option<String>, template: &str, origin, outcome| LevelReport {
            layer: provider.layer.clone(),
            root: provider.config.root.clone(),
            is_default: level.is_default,
            name: entry.name.text.to_string(),
            place: location,
            template: redact_url(template),
            template_origin: origin,
            outcome,
        };
        if level.locations.is_empty() {
            let outcome = match &level.undefined_source {
                Some(variable) => Outcome::Undefined(vec![variable.clone()]),
                None => Outcome::NoMatch,
            };
            reports.push(report(None, &entry.locations.text(), entry.name.origin, outcome));
        }
        for location in &level.locations {
            let shown = match &location.target {
                Target::Nowhere => None,
                Target::Path(text) | Target::Uri(text) => Some(redact_url(text)),
            };
            let outcome = match self.presence(Source { provider, level, location }, key, run) {
                Presence::Here(origin, value) => {
                    present.push((reports.len(), origin, value));
                    Outcome::Won(origin)
                }
                Presence::Not(outcome) => outcome,
            };
            reports.push(report(shown, &location.original, location.origin, outcome));
        }
    }

    fn presence(&self, source: Source<'_>, key: &LookupKey, run: &mut Invocation<'_>) -> Presence {
        let Source { provider, level, location } = source;
        let missing = || match location.undefined.as_slice() {
            [] => Outcome::Missing,
            names => Outcome::Undefined(names.to_vec()),
        };
        let format = match &level.backend {
            Backend::File(format) => *format,
            Backend::Eyaml => Format::Yaml,
            _ if self.lacks_file(location) => return Presence::Not(missing()),
            Backend::Unknown(unknown) => {
                let reason = match self.interpret(source, unknown, key, run) {
                    Ok(Reply::Found(value)) => return Presence::Here(value.origin(), value),
                    Ok(Reply::Missing) => return Presence::Not(Outcome::NoSuchKey),
                    Ok(Reply::Unknown(reason)) => reason,
                    Err(diagnostics) => return Presence::Not(failed(&diagnostics)),
                };
                return Presence::Not(if unknown.is_assumed_missing {
                    Outcome::Failed("assumed missing".to_owned())
                } else if unknown.may_have(key.root_text(), &level.options) {
                    let function = &provider.entry(level).function.name.text;
                    Outcome::Failed(reason.unwrap_or_else(|| format!("cannot run `{function}`")))
                } else {
                    Outcome::NoSuchKey
                });
            }
            _ => {
                return match self.value_at(source, key, run) {
                    Ok(Some(value)) => Presence::Here(value.origin(), value),
                    Ok(None) => Presence::Not(Outcome::NoSuchKey),
                    Err(diagnostics) => Presence::Not(failed(&diagnostics)),
                };
            }
        };
        match self.file(location, format) {
            Ok(Some(file)) => match file.map.entry(key.root()) {
                Some(entry) => {
                    Presence::Here(entry.value.origin().or(entry.key_origin), entry.value.clone())
                }
                None if file.map.is_empty() => Presence::Not(Outcome::NoKeys),
                None => Presence::Not(Outcome::NoSuchKey),
            },
            Ok(None) => Presence::Not(missing()),
            Err(diagnostics) => Presence::Not(failed(&diagnostics)),
        }
    }
}

fn failed(diagnostics: &Diagnostics) -> Outcome {
    let message = diagnostics.iter().next().map(|diagnostic| diagnostic.message.clone());
    Outcome::Failed(message.unwrap_or_default())
}
