//! Calls custom backends and caches their results for each host.

use strata_codec::span;
use strata_lookup::{LookupKey, Segment};
use strata_value::{Map, Value};

use crate::backends::Source;
use crate::backends::functions::{Backend, Call, FunctionError};
use crate::error::{Kind, Outcome, error};
use crate::hierarchy::locations::options_with_location;
use crate::host::Host;
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(crate) fn value_of_function(
        &self,
        source: Source<'_>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let Source { provider, level, location } = source;
        if self.lacks_file(location) {
            return Ok(None);
        }
        let backend = &level.backend;
        let options = options_with_location(&level.options, &location.target);
        let failed = |failure: FunctionError| match failure {
            FunctionError::Diagnostics(diagnostics) => diagnostics,
            FunctionError::Message(message) => {
                let function = &provider.entry(level).function.name;
                let message = format!("the function `{}` failed: {message}", function.text);
                error(Kind::Backend, message).at(span(function.origin), "").into()
            }
        };
        if let Backend::DataHash(function) = backend {
            if location.hash.get().is_none() {
                let value = self.call(&options, run, |call| function.data_hash(call));
                let map = value.map_err(failed).and_then(|value| match value.as_map() {
                    Some(map) => Ok(map.clone()),
                    None => Err(failed(FunctionError::Message(format!(
                        "it returned {} instead of a map",
                        value.kind_phrase()
                    )))),
                });
                location.hash.get_or_init(|| map);
            }
            let map = location.hash.get().map_or_else(|| Ok(Map::default()), Clone::clone)?;
            return match map.get(key.root()) {
                Some(value) => self.interpolate(value, run).map(Some),
                None => Ok(None),
            };
        }
        let whole = matches!(backend, Backend::DataDig(_));
        let name = if whole { key.text() } else { key.root_text() };
        location.cached(name, run, |run| {
            self.call(&options, run, |call| match backend {
                Backend::LookupKey(function) => function.lookup_key(key.root_text(), call),
                Backend::DataDig(function) => {
                    function.data_dig(key, call).map(|found| found.map(|value| undig(value, key)))
                }
                _ => Ok(None),
            })
            .map_err(failed)
        })
    }

    fn call<T>(
        &self,
        options: &Map,
        run: &mut Invocation<'_>,
        function: impl FnOnce(&mut Call<'_>) -> Result<T, FunctionError>,
    ) -> Result<T, FunctionError> {
        let mut interpolate = |value: &Value| self.interpolate(value, run);
        function(&mut Call { options, scope: self.scope(), interpolate: &mut interpolate })
    }
}

/// Nests a `data_dig` result so that digging with the key's segments finds it again.
pub(super) fn undig(value: Value, key: &LookupKey) -> Value {
    key.segments().iter().rev().fold(value, |value, segment| match segment {
        Segment::Number(n) => {
            // Cap the allocation: no real list has a larger index.
            let at = usize::try_from(*n).unwrap_or(0).min(1 << 16);
            let mut list = vec![Value::NULL; at];
            list.push(value);
            Value::list(list)
        }
        Segment::Name(name) => Value::map([(*name, value)].into_iter().collect::<Map>()),
    })
}
