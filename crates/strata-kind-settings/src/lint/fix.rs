//! Gives the reasons why `--fix` must keep a redundant value of plain settings.
//!
//! Another program reads these files, and may see a difference between two values where Strata sees none.

use std::collections::BTreeSet;

use strata_codec::span;
use strata_site::layers::lint::fix::LayerEntry;
use strata_site::layers::lint::fix::doubt::{Doubts, value_at};
use strata_site::layers::{Choice, LayerId, LayeredFleet};
use strata_site::model::source::offset;
use strata_value::Value;

use crate::Convention;
use crate::conventions::convention_of_layer;
use crate::fleet::SettingsForm;
use crate::spelling::difference;

/// Compares an entry with the equal values below it as other readers would, such as `yes` with `true`.
pub(crate) fn of_other_readers(
    doubts: &Doubts<'_>,
    entry: &LayerEntry<'_>,
) -> Option<&'static str> {
    let SettingsForm { warnings, .. } = doubts.fleet.form()?;
    let layers = &doubts.fleet.table.layers;
    let has_tags = |id: LayerId| warnings[id].iter().any(|warning| warning.code == "yaml-tag");
    let is_helm = |id: LayerId| convention_of_layer(doubts.fleet, id) == Some(Convention::Helm);
    for lower in layers_below(doubts, entry.layer) {
        let Some(lower_value) = value_at(&layers[lower], &entry.path) else { continue };
        if has_tags(entry.layer) || has_tags(lower) {
            return Some("Strata ignores custom tags, which may make the values differ");
        }
        if (is_helm(entry.layer) || is_helm(lower)) && has_null_member(entry.value) {
            return Some("Helm deletes a key that is set to `null`");
        }
        let mut is_respelled = false;
        entry.value.visit(&mut |path, own| {
            if let Some(other) = path.get(lower_value)
                && other == own
            {
                is_respelled |=
                    spelling(doubts, entry.layer, own) != spelling(doubts, lower, other);
            }
        });
        if is_respelled {
            return Some(
                "the values are spelled differently, and may differ for another reader of YAML",
            );
        }
    }
    None
}

/// Lists the layers that any host reads before this one.
fn layers_below(doubts: &Doubts<'_>, layer: LayerId) -> BTreeSet<LayerId> {
    let mut below = BTreeSet::new();
    for host in &doubts.fleet.readers[layer] {
        let chain = doubts.fleet.table.choices[*host as usize].iter().filter_map(Choice::layer);
        below.extend(chain.take_while(|other| *other != layer));
    }
    below
}

/// Returns the text of an unquoted scalar. Returns `None` if its spelling does not matter, as all readers see a string.
fn spelling<'d>(doubts: &'d Doubts<'_>, layer: LayerId, value: &Value) -> Option<&'d str> {
    if value.as_map().is_some() || value.as_seq().is_some() {
        return None;
    }
    let file = doubts.fleet.table.layers[layer].source.as_ref()?;
    let outline = doubts.outline(layer)?;
    let text = &file.text()[outline.plain_at(offset(file, span(value.origin())))?];
    let is_ambiguous = value.as_str().is_none()
        || difference(text, true).is_some()
        || difference(text, false).is_some()
        || starts_like_date(text);
    is_ambiguous.then_some(text)
}

/// Whether a value is null, or has null in one of its maps. Helm leaves the members of a list alone.
fn has_null_member(value: &Value) -> bool {
    match value.as_map() {
        Some(map) => map.iter().any(|entry| has_null_member(&entry.value)),
        None => value.is_null(),
    }
}

/// YAML 1.1 has dates and times, such as `2026-01-31`.
fn starts_like_date(text: &str) -> bool {
    let Some((year, _)) = text.split_once('-') else { return false };
    year.len() == 4 && year.bytes().all(|byte| byte.is_ascii_digit())
}

/// Keeps all values of a profile of Spring.
pub(super) fn of_profile(fleet: &LayeredFleet, layer: LayerId) -> Option<&'static str> {
    let is_spring = convention_of_layer(fleet, layer) == Some(Convention::Spring);
    is_spring.then_some("Spring may combine this profile with one that sets another value")
}
