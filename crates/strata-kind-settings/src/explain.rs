//! Explains a lookup in plain settings: it says for each file of an environment whether its value wins, merges or is shadowed.

use strata_lookup::{Dialect, LevelReport, LookupKey, Outcome, Segment};
use strata_site::layers::{Choice, LayeredFleet, level_report};
use strata_site::model::HostId;
use strata_value::{Key, Map, Value};

use crate::Convention;
use crate::conventions::{convention_of, helm};

/// What one file has at a path.
struct Written {
    value: Option<Value>,
    /// Whether the file has something other than a map at the path or above it. That replaces the values of lower files.
    replaces: bool,
}

fn is_map(value: &Value) -> bool {
    value.as_map().is_some()
}

fn written(values: &Map, key: &LookupKey) -> Written {
    let mut value = values.get(key.root());
    let mut replaces = value.is_some_and(|value| !is_map(value));
    for segment in key.segments() {
        value = value.and_then(|outer| member(outer, segment));
        replaces |= value.is_some_and(|value| !is_map(value));
    }
    let mut value = value.cloned();
    // A path such as `env[NAME].value` has steps that the segments lack.
    if key.is_path() {
        value = values.get(key.root()).and_then(|root| key.dig(root, Dialect::Hiera).ok()?);
        replaces |= value.as_ref().is_some_and(|part| !is_map(part));
    }
    Written { value, replaces }
}

fn member<'v>(value: &'v Value, segment: &Segment) -> Option<&'v Value> {
    match (segment, value.as_seq()) {
        (Segment::Number(at), Some(list)) => list.get(usize::try_from(*at).ok()?),
        (Segment::Number(number), None) => {
            let map = value.as_map()?;
            let as_text = || map.get(Key::new(&number.to_string()));
            map.get(Key::of(&Value::int(*number))).or_else(as_text)
        }
        (Segment::Name(name), _) => value.as_map()?.get(*name),
    }
}

/// Reports on each file, highest first.
pub(crate) fn reports_on_plain_files(
    fleet: &LayeredFleet,
    host: HostId,
    key: &LookupKey,
) -> Vec<LevelReport> {
    let written_in = |values: &Map| written(values, &fleet.key_in(host, values, key));
    let result = fleet.result(host).as_ref().map(|values| written_in(values).value);
    let convention = convention_of(fleet, host);
    let merges_lists = convention == Some(Convention::AspNet);
    let can_merge = |value: &Value| is_map(value) || merges_lists && value.as_seq().is_some();
    let mut reports = Vec::new();
    // Whether a higher file has replaced the value, so that lower files no longer merge into it.
    let mut is_replaced = false;
    let choices = &fleet.table.choices[host as usize];
    for (level, choice) in fleet.table.levels.iter().zip(choices).rev() {
        let Choice::Read(id) = choice else { continue };
        let layer = &fleet.table.layers[*id];
        let Written { value, replaces } = written_in(&layer.values);
        // Helm merges the files first, and fills in the chart's defaults last. So if one file sets `a: 1` and a higher
        // one `a: {b: 2}`, the default `a.c` still counts.
        if convention == Some(Convention::Helm)
            && helm::chart_of(&layer.file, &*fleet.files).is_some()
        {
            is_replaced = false;
        }
        let outcome = match (value, layer.errors.iter().next()) {
            (_, Some(error)) => Outcome::Failed(error.message.clone()),
            (None, _) if layer.values.is_empty() => Outcome::NoKeys,
            (None, _) => Outcome::NoSuchKey,
            (Some(own), _) => match &result {
                Err(_) => Outcome::Present(own.origin()),
                Ok(Some(result)) if !is_replaced && can_merge(&own) && can_merge(result) => {
                    Outcome::Merged(own.origin())
                }
                Ok(Some(result)) if result.origin() == own.origin() => Outcome::Won(own.origin()),
                Ok(_) => Outcome::Shadowed(own.origin()),
            },
        };
        // In ASP.NET, no value removes the keys that lower files have below it.
        is_replaced |= replaces && !merges_lists;
        let place = Some(layer.name.clone());
        reports.push(level_report(&level.template, level.origin, place, outcome));
    }

    // A file that merges with no other has simply won.
    let mut merged =
        reports.iter_mut().filter(|report| matches!(report.outcome, Outcome::Merged(_)));
    if let (Some(only), None) = (merged.next(), merged.next())
        && let Outcome::Merged(origin) = only.outcome
    {
        only.outcome = Outcome::Won(origin);
    }
    reports
}
