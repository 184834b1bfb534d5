//! Lists a host's keys, for `--all` and for spelling suggestions.

use std::collections::BTreeSet;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_lookup::{Layer, LookupKey};
use strata_value::Map;

use super::is_in_layer;
use crate::backends::Source;
use crate::backends::functions::{Backend, Format};
use crate::config::FunctionKind;
use crate::error::{Kind, Outcome, code};
use crate::hierarchy::{Level, Provider};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::lookup_options::LOOKUP_OPTIONS;

impl Host<'_> {
    pub(crate) fn keys_of_layers(
        &self,
        modules: impl IntoIterator<Item = String>,
    ) -> Result<Vec<LookupKey>, Diagnostics> {
        let mut run = Invocation::default();
        let mut names = BTreeSet::new();
        let layers = [Layer::Global, Layer::Environment];
        for layer in layers.into_iter().chain(modules.into_iter().map(Layer::Module)) {
            if let Some(provider) = self.provider(&layer, &mut run)? {
                for level in provider.levels.iter().chain(&provider.default_levels) {
                    self.keys_of_level(&provider, level, &mut names, &mut run)?;
                }
            }
        }
        Ok(names.into_iter().map(LookupKey::root_only).collect())
    }

    fn keys_of_level(
        &self,
        provider: &Provider,
        level: &Level,
        names: &mut BTreeSet<&'static str>,
        run: &mut Invocation<'_>,
    ) -> Outcome<()> {
        level.is_searched.set(true);
        for location in &level.locations {
            let Some(map) = self.data_at(Source { provider, level, location }, run)? else {
                continue;
            };
            let keys = map.iter().filter_map(|entry| entry.key.as_str());
            names.extend(
                keys.filter(|key| *key != LOOKUP_OPTIONS && is_in_layer(key, &provider.layer)),
            );
        }
        Ok(())
    }

    fn data_at(&self, source: Source<'_>, run: &mut Invocation<'_>) -> Outcome<Option<Map>> {
        let Source { provider, level, location } = source;
        let format = match &level.backend {
            Backend::File(format) => *format,
            Backend::Eyaml => Format::Yaml,
            Backend::DataHash(_) => {
                // Looking up any key calls the function and caches its result.
                self.value_at(source, &LookupKey::root_only(""), run)?;
                return location.hash.get().cloned().transpose();
            }
            Backend::LookupKey(_) | Backend::DataDig(_) => {
                let entry = provider.entry(level);
                let message = format!("cannot list the keys of the level `{}`", entry.name.text);
                self.warn(code(Kind::Backend), || {
                    Diagnostic::warning(code(Kind::Backend), message)
                        .at(
                            span(entry.function.name.origin),
                            "this function returns one key at a time",
                        )
                        .hint("look up its keys by name")
                });
                return Ok(None);
            }
            Backend::Unknown(unknown) => {
                if provider.entry(level).function.kind == FunctionKind::DataHash {
                    self.interpret(source, unknown, &LookupKey::root_only(""), run)?;
                }
                return location.hash.get().cloned().transpose();
            }
        };
        Ok(self.file(location, format)?.map(|file| file.map.clone()))
    }
}
