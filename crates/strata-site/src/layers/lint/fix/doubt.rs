//! Finds the reasons why `--fix` must keep a redundant value in a layer.
//!
//! The value is redundant for the hosts that Strata knows. A reason is a sign of another host, or of a program that
//! reads the file differently. The user sees it as "there is no fix, because …".

use std::cell::OnceCell;

use strata_codec::yaml::Outline;
use strata_settings::shared::Format;
use strata_value::{Key, Value};

use super::LayerEntry;
use super::syntax::{Layout, Syntax};
use crate::layers::lint::LayerLint;
use crate::layers::{Layer, LayerId, LayeredFleet};
use crate::model::{HostId, host_name};

pub struct Doubts<'f> {
    pub fleet: &'f LayeredFleet,
    lint: &'f LayerLint<'f>,
    /// The layout of each layer, made on first use. It is `None` if the layer has no text.
    layouts: Vec<OnceCell<Option<Layout>>>,
    /// All layers, the lowest level first.
    by_level: Vec<LayerId>,
    /// A host that fails before it has chosen any layer.
    unresolved_host: Option<HostId>,
    /// A layer that no host reads, which suggests that the facts lack a host.
    unread_layer: Option<&'f Layer>,
}

impl<'f> Doubts<'f> {
    pub(super) fn new(lint: &'f LayerLint<'f>) -> Self {
        let fleet = lint.fleet;
        let table = &fleet.table;
        let is_unresolved =
            |host| fleet.result(host).is_err() && table.layers_of(host).next().is_none();
        let unresolved_host = fleet.all_hosts().into_iter().find(|host| is_unresolved(*host));
        let mut layers = table.layers.iter().zip(&fleet.readers);
        let unread =
            layers.find(|(layer, readers)| readers.is_empty() && lint.unread(layer).is_some());
        let mut by_level: Vec<_> = (0..table.layers.len()).collect();
        by_level.sort_by_key(|id| table.layers[*id].level);
        Self {
            fleet,
            lint,
            by_level,
            layouts: table.layers.iter().map(|_| OnceCell::new()).collect(),
            unresolved_host,
            unread_layer: unread.map(|(layer, _)| layer),
        }
    }

    pub(super) fn layout(&self, layer: LayerId) -> Option<&Layout> {
        // The sections of a document share one text, so they all use the layout of the first.
        let layers = &self.fleet.table.layers;
        let first = self.fleet.by_file[&layers[layer].file][0];
        let read = || {
            let file = layers[first].source.as_ref()?;
            Some(Syntax::of(self.fleet, file).layout(file))
        };
        self.layouts[first].get_or_init(read).as_ref()
    }

    pub fn outline(&self, layer: LayerId) -> Option<&Outline> {
        match self.layout(layer)? {
            Layout::Data(outline) => Some(outline),
            Layout::Hcl { .. } => None,
        }
    }

    /// Returns the reason why an entry has no fix. `at` is the offset of its key.
    pub(super) fn of_entry(&self, entry: &LayerEntry<'_>, at: usize) -> Option<String> {
        if let Some(reason) = (self.lint.keeps_layer)(self.fleet, entry.layer) {
            return Some(reason.to_owned());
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
        (self.lint.keeps_entry)(self, entry).map(str::to_owned)
    }

    /// Whether a file was decrypted, or is a file of `sops`. Such a file has the key `sops` in its text, but not in its values.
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

    /// Whether an entry would be redundant even for an unknown host: a lower layer that all hosts read has an equal
    /// value, and no lower layer has a different one.
    fn is_redundant_for_any_host(&self, entry: &LayerEntry<'_>) -> bool {
        let layers = &self.fleet.table.layers;
        let own_level = layers[entry.layer].level;
        let mut has_common_value = false;
        for &id in &self.by_level {
            // All sections of a document have level 0, because any entry of its order may name them. So level 0 is always searched.
            if layers[id].level >= own_level.max(1) {
                break;
            }
            if id != entry.layer
                && let Some(value) = value_at(&layers[id], &entry.path)
            {
                if value != entry.value {
                    return false;
                }
                has_common_value |= self.fleet.readers[id].len() == self.fleet.hosts.len();
            }
        }
        has_common_value
    }
}

/// Follows a path of keys into a layer's values.
pub fn value_at<'l>(layer: &'l Layer, path: &[Key]) -> Option<&'l Value> {
    let (root, inner) = path.split_first()?;
    let mut value = layer.values.get(*root)?;
    for key in inner {
        value = value.as_map()?.get(*key)?;
    }
    Some(value)
}
