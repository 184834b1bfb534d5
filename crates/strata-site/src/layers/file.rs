//! One file of a layered fleet: a layer, or a whole document.

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostics, Report, SourceFile};
use strata_settings::shared::Format;
use strata_value::{Entry, Key, Marks, Origin, Value};

use super::{Choice, Layer, LayerId, LayeredFleet, Table, name_of};
use crate::fleet::listing::{Contents, Parsed, RootValue, line_in};
use crate::model::source::outline;
use crate::model::{HostId, Location};
use crate::{AnyFile, Fate, LevelName, Line};

pub(super) struct File<'f> {
    pub fleet: &'f LayeredFleet,
    /// The layers that the file holds. There is at least one.
    pub layers: &'f [LayerId],
}

impl<'f> File<'f> {
    fn first(&self) -> &'f Layer {
        &self.fleet.table.layers[self.layers[0]]
    }

    fn entries(&self) -> impl Iterator<Item = (LayerId, &'f Entry)> {
        let of_layer =
            |id: &LayerId| std::iter::repeat(*id).zip(&self.fleet.table.layers[*id].values);
        self.layers.iter().flat_map(of_layer)
    }

    /// Whether the outline of the text, as YAML or JSON, has the keys of its values.
    ///
    /// That is not so in another format, nor if a framework takes only a section or respells the keys.
    fn has_outline(&self, text: &SourceFile) -> bool {
        let Table { rules, layers, .. } = &self.fleet.table;
        !rules.has_hcl_layers
            && self.layers.iter().all(|id| layers[*id].is_whole_file)
            && Format::of(text) != Format::Toml
    }

    /// Whether it is the lowest level of a host that has other files too.
    pub(super) fn is_base(&self) -> bool {
        let is_own = |layer: LayerId| self.layers.contains(&layer);
        let start = self.fleet.table.levels.iter().take_while(|level| level.is_code).count();
        let is_lowest_of_several = |host: HostId| {
            let choices = &self.fleet.table.choices[host as usize][start..];
            let Some((lowest, higher)) = choices.split_first() else { return false };
            lowest.layer().is_some_and(is_own)
                && higher.iter().filter_map(Choice::layer).any(|layer| !is_own(layer))
        };
        self.readers().into_iter().any(is_lowest_of_several)
    }

    fn line_of(&self, entry: &Entry) -> usize {
        self.fleet.location_of(entry).map_or(1, |location| location.line)
    }
}

impl LayeredFleet {
    pub(super) fn location_of(&self, entry: &Entry) -> Option<Location> {
        self.place(entry.key_origin)
    }

    pub fn place(&self, origin: Origin) -> Option<Location> {
        Location::at(origin.address()?, &self.sources)
    }
}

impl AnyFile for File<'_> {
    fn path(&self) -> &str {
        &self.first().file
    }

    fn level(&self) -> LevelName<'_> {
        self.fleet.level_name(self.first().level)
    }

    fn readers(&self) -> Vec<HostId> {
        let mut hosts: Vec<_> =
            self.layers.iter().flat_map(|id| &self.fleet.readers[*id]).copied().collect();
        hosts.sort_unstable();
        hosts.dedup();
        hosts
    }

    fn messages(&self) -> Report {
        let mut messages: Diagnostics = self.first().errors.clone();
        messages.extend(self.fleet.table.warnings.clone());
        Report::new(messages, &self.fleet.sources)
    }

    fn keys(&self) -> Vec<(&'static str, usize)> {
        self.entries().map(|(_, entry)| (name_of(entry), self.line_of(entry))).collect()
    }

    fn fate(&self, key: &str, line: usize) -> Fate {
        let fleet = self.fleet;
        let mut fate = Fate::default();
        let is_meant =
            |(_, entry): &(_, &Entry)| name_of(entry) == key && self.line_of(entry) == line;
        let Some((layer, entry)) = self.entries().find(is_meant) else { return fate };
        let is_deep = fleet.key(entry.key).is_some_and(|key| key.deep_merge.is_some());
        for host in &fleet.readers[layer] {
            let chain = fleet.chain(*host, entry.key);
            let mut values =
                chain.iter().rev().filter_map(|it| Some((it.layer, fleet.entry(*it, entry.key)?)));
            let Some((top, winner)) = values.next() else { continue };
            // Where keys are free, as in plain settings, each has a deep merge. But only maps merge there, and lists in some frameworks.
            let merges_lists = fleet.rules_of(*host).merges_lists_by_position;
            let may_merge = !fleet.has_free_keys()
                || merges_lists && entry.value.as_seq().is_some()
                || entry.value.as_map().is_some() && winner.value.as_map().is_some();
            if fleet.result(*host).is_err() {
                fate.failed += 1;
            } else if is_deep && may_merge && values.next().is_some() {
                fate.merged += 1;
            } else if top == layer {
                fate.won += 1;
            } else if let Some(location) = fleet.location_of(winner) {
                *fate.shadowed.entry(location).or_default() += 1;
            }
        }
        fate
    }

    fn listing(&self) -> Option<Vec<Line>> {
        let fleet = self.fleet;
        let Contents { text, mut values } = self.contents()?;
        if !self.has_outline(text) {
            return None;
        }
        let outline = outline_of(text);
        // A section such as `sops` is not data. Add it as a secret value, so that the listing hides its lines.
        let section = fleet.table.rules.hidden_section;
        for entry in outline.entries.iter().filter(|entry| entry.parent.is_none()) {
            if entry.name == Some(Key::new(section)) {
                let start = entry.key.start as u32;
                let value =
                    Value::NULL.marked(Marks::SENSITIVE).at(Origin::at(text.base() + start));
                values.push(RootValue { name: section, line: text.line_at(start), value });
            }
        }
        let is_secret = |key: &str| Key::known(key).is_some_and(|key| fleet.is_secret_key(key));
        Parsed { text, outline: &outline }.listing(&values, is_secret)
    }

    fn last_line(&self, line: usize) -> usize {
        let Some(text) = &self.first().source else { return line };
        if !self.has_outline(text) {
            let own = self.entries().filter(|(_, entry)| self.line_of(entry) == line);
            let leaves = own.flat_map(|(_, entry)| entry.value.leaves());
            return leaves.filter_map(|(_, it)| line_in(text, it.origin())).fold(line, usize::max);
        }
        Parsed { text, outline: &outline_of(text) }.last_line(line)
    }

    fn contents(&self) -> Option<Contents<'_>> {
        let value = |(_, entry)| RootValue {
            name: name_of(entry),
            line: self.line_of(entry),
            value: self.fleet.as_written(entry),
        };
        // In a broken file, keys cannot be told from secrets, so show none of it.
        if self.first().errors.has_errors() {
            return None;
        }
        let text = self.first().source.as_deref()?;
        Some(Contents { text, values: self.entries().map(value).collect() })
    }
}

fn outline_of(text: &SourceFile) -> Outline {
    let is_json = text.text().trim_start().starts_with('{');
    outline(text, is_json)
}
