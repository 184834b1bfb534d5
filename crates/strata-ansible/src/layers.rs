//! Sets of variables, and how they stack.
//!
//! A *layer* is one set as it is written: a file, a line of an inventory, or the `vars` of a play. A *level* is a layer
//! at its place in the order of precedence. A *segment* joins neighboring levels once, for all hosts that have them.

use std::sync::Arc;

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use crate::cache::Cache;
use crate::hidden::Hides;
use crate::jinja::{Templates, is_template};
use crate::store::{Content, EXTENSIONS, Store};
use crate::tagged;

/// In the name of a file of variables, this may come before the extension.
const SOPS: &str = ".sops";

/// One set of variables.
pub struct Layer {
    /// The file that has it.
    pub file: String,
    /// `None` if the file is encrypted, or cannot be read.
    pub source: Option<Arc<SourceFile>>,
    /// Whether the file has nothing else.
    pub is_whole_file: bool,
    /// As written. A value of Vault is a secret without its text.
    pub values: Map,
    /// With any error, it has no values.
    pub errors: Diagnostics,
    /// Whether the whole file is encrypted, so that even its names are unknown.
    pub is_encrypted: bool,
    pub(crate) hides: Hides,
    pub(crate) definitions: Vec<Arc<Definition>>,
}

/// One variable of a layer.
pub(crate) struct Definition {
    pub entry: Entry,
    /// `None` if the value needs no evaluation.
    pub reads: Option<Reads>,
}

/// What the templates in a value may read.
#[derive(Default)]
pub(crate) struct Reads {
    pub variables: Vec<Key>,
    /// Whether they may read any variable, or a file.
    pub is_open: bool,
}

/// The steps of precedence, weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Rank {
    RoleDefaults,
    GroupSection,
    AllFile,
    GroupFile,
    GroupFileOfPlay,
    HostLine,
    HostFile,
    Facts,
    Play,
    PlayFile,
    Role,
    Parameters,
    /// The variable of `-e` that puts a host into a play.
    Extra,
    Given,
}

/// A layer at its place in the order of precedence.
#[derive(Clone)]
pub struct Level {
    /// Its group, role or play, such as `group web`.
    pub owner: Arc<str>,
    /// Its variables.
    pub layer: Arc<Layer>,
    pub(crate) rank: Rank,
    /// For a group, its depth and its priority. The names decide between groups that agree on both.
    pub(crate) standing: Option<(usize, i64)>,
}

/// Some levels, with the variable that wins for each name.
#[derive(Default)]
pub(crate) struct Segment {
    /// Weakest first.
    pub levels: Vec<Level>,
    pub names: Vec<Key>,
    /// Those of the names whose values need an evaluation.
    pub computed: Vec<Key>,
    pub hides: Hides,
    winners: HashMap<Key, Arc<Definition>>,
}

/// Makes each layer once, so that its address identifies it.
pub(crate) struct Layers {
    pub store: Store,
    pub templates: Templates,
    /// `hash_behaviour = merge`
    pub merges_maps: bool,
    /// For a directory, whether its encrypted files have only names with `vault_`.
    pub conventions: Cache<String, bool>,
    of_files: Cache<String, Option<Arc<Layer>>>,
    of_lists: Cache<String, Option<Arc<Layer>>>,
    segments_of_files: Cache<String, Arc<Segment>>,
    of_sections: Cache<(Origin, Value), Arc<Layer>>,
}

impl Layer {
    pub(crate) fn definition(&self, name: Key) -> Option<&Arc<Definition>> {
        self.definitions.get(self.values.position(name)?)
    }
}

impl Level {
    /// The names of [the steps](Self::step), weakest first.
    pub const STEPS: [&str; 14] = [
        "role defaults",
        "inventory group",
        "group_vars/all",
        "group_vars",
        "playbook group_vars",
        "inventory host",
        "host_vars",
        "facts",
        "play vars",
        "vars_files",
        "role vars",
        "role parameters",
        "assumed",
        "extra vars",
    ];

    /// Its position in [`Self::STEPS`].
    pub const fn step(&self) -> usize {
        self.rank as usize
    }

    /// Whether it has the defaults, the variables or the parameters of a role.
    pub const fn is_of_role(&self) -> bool {
        matches!(self.rank, Rank::RoleDefaults | Rank::Role | Rank::Parameters)
    }

    /// Whether only the alphabet puts its group above that of another level.
    pub fn wins_by_name(&self, other: &Self) -> bool {
        self.standing.is_some()
            && self.standing == other.standing
            && self.rank == other.rank
            && self.owner != other.owner
    }

    pub(crate) fn new(rank: Rank, owner: &Arc<str>, layer: Arc<Layer>) -> Self {
        Self { owner: Arc::clone(owner), layer, rank, standing: None }
    }
}

impl Segment {
    pub(crate) fn get(&self, name: Key) -> Option<&Arc<Definition>> {
        self.winners.get(&name)
    }
}

impl Layers {
    pub(crate) fn new(store: Store, merges_maps: bool) -> Self {
        Self {
            store,
            templates: Templates::default(),
            merges_maps,
            conventions: Cache::default(),
            of_files: Cache::default(),
            of_lists: Cache::default(),
            segments_of_files: Cache::default(),
            of_sections: Cache::default(),
        }
    }

    /// Returns `None` if there is no such file.
    pub(crate) fn of_file(&self, path: &str) -> Option<Arc<Layer>> {
        self.of_files.get_or_make(path, || self.read(path).map(Arc::new))
    }

    /// Like [`Self::of_file`], for an entry of `vars_files`. Only such a file may have a list of maps.
    pub(crate) fn of_vars_files(&self, file: &str) -> Option<Arc<Layer>> {
        let document = self.store.document(file)?;
        match &document.content {
            Content::Plain(value) | Content::Decrypted(value)
                if let Some(values) = variables_in(value).filter(|_| value.as_seq().is_some()) =>
            {
                let layer = || Some(Arc::new(self.layer(file, document.source.clone(), &values)));
                self.of_lists.get_or_make(file, layer)
            }
            _ => self.of_file(file),
        }
    }

    /// Returns the segment for one of the `vars_files` in a playbook.
    pub(crate) fn segment_of_vars_files(&self, playbook: &str, layer: Arc<Layer>) -> Arc<Segment> {
        self.segments_of_files.get_or_make(&format!("{playbook}\n{}", layer.file), || {
            self.segment(vec![Level::new(
                Rank::PlayFile,
                &format!("play in {playbook}").into(),
                layer,
            )])
        })
    }

    /// Reads the files that a directory such as `group_vars` has for a name, weakest first.
    pub(crate) fn named(&self, directory: &str, name: &str) -> Vec<Arc<Layer>> {
        let mut paths = self.store.variable_files(directory, name);
        // The plug-in of `community.sops` reads these.
        paths.extend(self.store.variable_files(directory, &format!("{name}{SOPS}")));
        paths.iter().filter_map(|path| self.of_file(path)).collect()
    }

    /// Returns the layer for a part of a file, unless that has no variables.
    pub(crate) fn of_section(&self, file: &str, values: &Map) -> Option<Arc<Layer>> {
        let start = values.iter().next()?.key_origin;
        Some(self.of_sections.get_or_make(&(start, Value::map(values.clone())), || {
            let source = start.address().and_then(|address| self.store.sources.file_at(address));
            Arc::new(Layer { is_whole_file: false, ..self.layer(file, source, values) })
        }))
    }

    /// Whether a file has been read as variables so far.
    pub(crate) fn has_read(&self, file: &str) -> bool {
        self.of_files.get(file).or_else(|| self.of_lists.get(file)).flatten().is_some()
    }

    /// Lists the layers so far that are whole files, by path.
    pub(crate) fn files(&self) -> Vec<Arc<Layer>> {
        let mut layers: Vec<_> = self.of_files.values().into_iter().flatten().collect();
        layers.sort_by(|a, b| a.file.cmp(&b.file));
        layers
    }

    pub(crate) fn segment(&self, levels: Vec<Level>) -> Arc<Segment> {
        let mut segment = Segment::default();
        for level in &levels {
            segment.hides = segment.hides.max(level.layer.hides);
            for definition in &level.layer.definitions {
                let name = definition.entry.key;
                let winner = if let Some(below) = segment.winners.get(&name) {
                    self.joined(below, definition)
                } else {
                    segment.names.push(name);
                    Arc::clone(definition)
                };
                segment.winners.insert(name, winner);
            }
        }
        for name in &segment.names {
            if segment.winners[name].reads.is_some() {
                segment.computed.push(*name);
            }
        }
        Arc::new(Segment { levels, ..segment })
    }

    /// Returns what is left of two definitions of a name.
    pub(crate) fn joined(&self, below: &Definition, above: &Arc<Definition>) -> Arc<Definition> {
        if !self.merges_maps || above.entry.value.as_map().is_none() {
            return Arc::clone(above);
        }
        self.definition(Entry {
            value: merged(&below.entry.value, &above.entry.value),
            ..above.entry
        })
    }

    fn read(&self, path: &str) -> Option<Layer> {
        let document = self.store.document(path)?;
        let empty = self.layer(path, document.source.clone(), &Map::default());
        Some(match &document.content {
            Content::Encrypted => {
                Layer { is_encrypted: true, hides: self.hidden_in(path), ..empty }
            }
            Content::Broken(errors) => Layer { errors: errors.clone(), ..empty },
            Content::Plain(value) | Content::Decrypted(value) => {
                let is_list = value.as_seq().is_some_and(|members| !members.is_empty());
                if let Some(values) = variables_in(value).filter(|_| !is_list) {
                    return Some(self.layer(path, document.source.clone(), &values));
                }
                let error = Diagnostic::error("ansible-structure", "variables must be a map")
                    .at(span(value.origin()), "")
                    .hint("write each as `name: value`")
                    .hide_source();
                Layer { errors: error.into(), ..empty }
            }
        })
    }

    fn layer(&self, file: &str, source: Option<Arc<SourceFile>>, values: &Map) -> Layer {
        Layer {
            file: file.to_owned(),
            source,
            is_whole_file: true,
            values: values.map_values(|_, entry| tagged::untagged(&entry.value)),
            errors: Diagnostics::new(),
            is_encrypted: false,
            hides: Hides::Nothing,
            definitions: values.iter().map(|entry| self.definition(entry.clone())).collect(),
        }
    }

    fn definition(&self, entry: Entry) -> Arc<Definition> {
        if let Some(trail) = &self.templates.trail {
            trail.add_named(&entry.key.to_string(), &entry.value);
        }
        let mut reads: Option<Reads> = None;
        for (_, leaf) in entry.value.leaves() {
            let plain = leaf.as_str().filter(|text| is_template(text));
            if let Some(text) = plain.or(tagged::text_of(tagged::SECRET_TEMPLATE, leaf)) {
                let mentions = self.templates.mentions(text);
                let reads = reads.get_or_insert_default();
                reads.variables.extend(mentions.variables.iter().map(|name| Key::new(name)));
                reads.is_open |= mentions.is_open;
            } else if matches!(leaf.kind(), Kind::Capsule(_)) {
                reads.get_or_insert_default();
            }
        }
        Arc::new(Definition { entry, reads })
    }
}

/// Returns the group or the host that an entry of `group_vars` or `host_vars` is for.
pub(crate) fn owner_of(entry: &str) -> &str {
    let stem = EXTENSIONS[1..].iter().find_map(|end| entry.strip_suffix(end));
    stem.unwrap_or(entry).trim_end_matches(SOPS)
}

/// Reads a map of variables, or a list of such maps. Nothing at all is an empty map.
pub(crate) fn variables_in(value: &Value) -> Option<Map> {
    if value.is_null() {
        return Some(Map::default());
    }
    let Some(list) = value.as_seq() else { return value.as_map().cloned() };
    let mut entries = Vec::new();
    for member in list {
        entries.extend(member.as_map()?.iter().cloned());
    }
    Some(Map::new(entries))
}

/// Merges maps at any depth. Anything else replaces what is below.
fn merged(below: &Value, above: &Value) -> Value {
    let (Some(lower), Some(upper)) = (below.as_map(), above.as_map()) else { return above.clone() };
    let mut entries = Vec::new();
    for entry in lower {
        entries.push(match upper.entry(entry.key) {
            Some(own) => Entry { value: merged(&entry.value, &own.value), ..*own },
            None => entry.clone(),
        });
    }
    entries.extend(upper.iter().filter(|entry| lower.get(entry.key).is_none()).cloned());
    Value::map(entries).at(above.origin())
}
