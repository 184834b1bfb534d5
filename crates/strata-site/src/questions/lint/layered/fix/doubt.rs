//! Finds the reasons to keep a redundant value in a layer.
//!
//! Comparing the hosts' values cannot show these. Each is about a host that Strata does not know, or a reader that
//! takes the file differently.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use strata_codec::yaml::Outline;
use strata_diagnostics::Diagnostics;
use strata_settings::shared::Format;
use strata_value::{Key, Value};

use super::LayerEntry;
use super::syntax::{Layout, Syntax};
use crate::kinds::project::{Choice, Layer, LayerId, LayeredFleet};
use crate::kinds::puppet::data_file::{offset, span};
use crate::kinds::settings::spelling::{difference, is_for_helm};
use crate::kinds::settings::{Convention, SettingsForm};
use crate::model::{HostId, host_name};

pub(super) struct Doubts<'f> {
    fleet: &'f LayeredFleet,
    /// For each layer. It is `None` if the layer has no text.
    layouts: Vec<OnceCell<Option<Layout>>>,
    /// All layers, the lowest level first.
    by_level: Vec<LayerId>,
    /// A host that fails before it has chosen any layer.
    unresolved_host: Option<HostId>,
    /// A layer that no host reads, which suggests that the facts lack a host.
    unread_layer: Option<&'f Layer>,
}

impl<'f> Doubts<'f> {
    pub(super) fn new(fleet: &'f LayeredFleet) -> Self {
        let table = &fleet.table;
        let unresolved_host = fleet.all_hosts().into_iter().find(|host| {
            let choices = &table.choices[*host as usize];
            fleet.result(*host).is_err() && choices.iter().all(|choice| choice.layer().is_none())
        });
        let mut layers = table.layers.iter().zip(&fleet.readers);
        let unread =
            layers.find(|(layer, readers)| readers.is_empty() && fleet.unread(layer).is_some());
        let mut by_level: Vec<_> = (0..table.layers.len()).collect();
        by_level.sort_by_key(|id| table.layers[*id].level);
        Self {
            fleet,
            by_level,
            layouts: table.layers.iter().map(|_| OnceCell::new()).collect(),
            unresolved_host,
            unread_layer: unread.map(|(layer, _)| layer),
        }
    }

    pub(super) fn layout(&self, layer: LayerId) -> Option<&Layout> {
        // The sections of a document share one text.
        let layers = &self.fleet.table.layers;
        let first = self.fleet.by_file[&layers[layer].file][0];
        let read = || {
            let file = layers[first].source.as_ref()?;
            Some(Syntax::of(self.fleet, file).layout(file))
        };
        self.layouts[first].get_or_init(read).as_ref()
    }

    fn outline(&self, layer: LayerId) -> Option<&Outline> {
        match self.layout(layer)? {
            Layout::Data(outline) => Some(outline),
            Layout::Hcl { .. } => None,
        }
    }

    /// Returns the reason why an entry has no fix. `at` is the offset of its key.
    pub(super) fn of_entry(&self, entry: &LayerEntry<'_>, at: usize) -> Option<String> {
        if self.fleet.convention_of_layer(entry.layer) == Some(Convention::Spring) {
            return Some(
                "Spring may combine this profile with one that sets another value".to_owned(),
            );
        }
        let source = self.fleet.table.layers[entry.layer].source.as_deref();
        if source.is_some_and(|file| Format::of(file) == Format::Toml) {
            return Some("Strata does not edit TOML".to_owned());
        }
        if let Some(outline) = self.outline(entry.layer)
            && outline.around(at).any(|written| written.is_shared)
        {
            return Some("an alias refers to it".to_owned());
        }
        if let Some(host) = self.unresolved_host {
            let name = host_name(&self.fleet.hosts[host as usize]);
            return Some(format!("the files of `{name}` are unknown, and it may need the value"));
        }
        if let Some(unread) = self.unread_layer
            && !self.is_redundant_for_any_host(entry)
        {
            let name = &unread.name;
            return Some(format!(
                "the facts may lack a host that needs it: none of them reads `{name}`"
            ));
        }
        let SettingsForm { warnings, .. } = self.fleet.form()?;
        self.of_other_readers(entry, warnings).map(str::to_owned)
    }

    /// Whether a file was decrypted, or has the metadata of `sops`. The reader drops that key only from such a file.
    pub(super) fn is_encrypted(&self, file: &str) -> bool {
        let Some(&id) = self.fleet.by_file.get(file).and_then(|layers| layers.first()) else {
            return false;
        };
        let layer = &self.fleet.table.layers[id];
        let sops = Key::new("sops");
        let mut written = self.outline(id).into_iter().flat_map(|outline| &outline.entries);
        layer.is_secret
            || layer.values.get(sops).is_none()
                && written.any(|entry| entry.parent.is_none() && entry.name == Some(sops))
    }

    /// Whether all hosts read an equal value below the entry, and no layer that could come between has another one.
    fn is_redundant_for_any_host(&self, entry: &LayerEntry<'_>) -> bool {
        let layers = &self.fleet.table.layers;
        let own_level = layers[entry.layer].level;
        let mut has_floor = false;
        for &id in &self.by_level {
            // All sections of a document have level 0, because any entry of its order may name them.
            if layers[id].level >= own_level.max(1) {
                break;
            }
            if id != entry.layer
                && let Some(value) = value_at(&layers[id], &entry.path)
            {
                if value != entry.value {
                    return false;
                }
                has_floor |= self.fleet.readers[id].len() == self.fleet.hosts.len();
            }
        }
        has_floor
    }

    /// Another program reads plain settings, and may see a difference where Strata sees none.
    fn of_other_readers(
        &self,
        entry: &LayerEntry<'_>,
        warnings: &[Diagnostics],
    ) -> Option<&'static str> {
        let layers = &self.fleet.table.layers;
        let has_tags = |id: LayerId| warnings[id].iter().any(|warning| warning.code == "yaml-tag");
        let is_helm = |id: LayerId| layers[id].source.as_deref().is_some_and(is_for_helm);
        for lower in self.layers_below(entry.layer) {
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
                    is_respelled |= self.spelling(entry.layer, own) != self.spelling(lower, other);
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
    fn layers_below(&self, layer: LayerId) -> BTreeSet<LayerId> {
        let mut below = BTreeSet::new();
        for host in &self.fleet.readers[layer] {
            let chain = self.fleet.table.choices[*host as usize].iter().filter_map(Choice::layer);
            below.extend(chain.take_while(|other| *other != layer));
        }
        below
    }

    /// Returns the text of an unquoted scalar, unless every reader takes it as a string.
    fn spelling(&self, layer: LayerId, value: &Value) -> Option<&str> {
        if value.as_map().is_some() || value.as_seq().is_some() {
            return None;
        }
        let file = self.fleet.table.layers[layer].source.as_ref()?;
        let outline = self.outline(layer)?;
        let text = &file.text()[outline.plain_at(offset(file, span(value.origin())))?];
        let is_ambiguous = value.as_str().is_none()
            || difference(text, true).is_some()
            || difference(text, false).is_some()
            || starts_like_date(text);
        is_ambiguous.then_some(text)
    }
}

fn value_at<'l>(layer: &'l Layer, path: &[Key]) -> Option<&'l Value> {
    let (root, inner) = path.split_first()?;
    let mut value = layer.values.get(*root)?;
    for key in inner {
        value = value.as_map()?.get(*key)?;
    }
    Some(value)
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
