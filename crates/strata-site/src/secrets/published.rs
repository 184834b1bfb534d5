//! The stricter rule for a diff that is published, such as a comment on a pull request.
//!
//! It hides two more things: the values under [names](Names) such as `password`, and any text that has
//! a hidden value in it. Take this change, where nothing is declared secret:
//!
//! ```diff
//!  db::password: orchid-one
//! +backup::command: dump -p orchid-one
//! +users: {ann: {shell: sh, token: tulip}}
//! ```
//!
//! A [`Diff`] has neither the keys that stay the same nor the values that it already hides. So a
//! [`Publication`] first collects the hidden texts from both sides, here `orchid-one` and `tulip`. Then
//! it hides the command, which contains the first, and Ann's token. Her shell stays visible.

use std::sync::Arc;

use aho_corasick::AhoCorasick;
use hashbrown::HashSet;
use strata_hiera::index::Outcome;
use strata_value::{Entry, Key, Kind, Map, Value};

use super::marks::{hidden_if, redacted};
use super::{Names, content};
use crate::any_fleet::FleetKind;
use crate::data_file::DataFile;
use crate::diff::{self, Diff, Edit};
use crate::keys::IndexedKey;
use crate::layered::LayeredFleet;
use crate::question::Question;
use crate::records::SENSITIVE;
use crate::{AnyFleet, Error, Fleet, Site, State, parallel};

/// A shorter secret would be found inside other strings by chance. It hides only equal strings.
const MIN_CONTAINED_BYTES: usize = 6;

/// A longer run of letters is hardly the start of another word.
const MAX_WORD_BYTES: usize = 12;

/// A smaller number equals too many counts and ports to tell anything about a secret.
const MIN_SECRET_NUMBER: u64 = 1000;

/// Prepares a diff for publishing. Add both of its sides, and then call [`Self::hide`].
///
/// It holds secrets in plain text, so it has no `Debug`.
pub struct Publication<'n> {
    names: &'n Names,
    /// Whether root keys are the ids of resources and `output.NAME`, as in a bundle.
    has_resources: bool,
    hidden_texts: HashSet<String>,
}

/// A place in a value, and what the names on the way to it say.
#[derive(Clone)]
struct Place {
    /// The names from the root key on, joined with dots. Positions in lists are left out.
    path: String,
    is_secret: bool,
    /// Whether this is a resource with a name such as `file.db_password`. That describes its `content`,
    /// but not its owner or mode.
    has_secret_content: bool,
}

/// Finds the hidden texts in other texts.
struct TextSearch<'t> {
    texts: &'t HashSet<String>,
    /// Those of them that also count inside other texts.
    searched: Vec<&'t str>,
    /// Finds the `searched` ones. `None` if there are too many texts to search for. Then every text counts as hidden.
    parts: Option<AhoCorasick>,
}

impl<'n> Publication<'n> {
    /// Starts a publication that knows no hidden value yet.
    pub fn new(names: &'n Names) -> Self {
        Self { names, has_resources: false, hidden_texts: HashSet::new() }
    }

    /// Collects the hidden values of one side of [`Fleet::diff`], also from files that no host reads.
    pub fn add_fleet(&mut self, fleet: &Fleet) {
        for part in &fleet.parts {
            let site = &part.site;
            site.code.read();
            let written = parallel::map_cheap(&site.hierarchy.files, |it| self.in_file(site, it));
            let resolved = parallel::map_cheap(&site.keys.all, |it| self.in_lookups(site, it));
            self.hidden_texts.extend(written.into_iter().chain(resolved).flatten());
        }
    }

    /// Like [`Self::add_fleet`], for any kind of site.
    pub fn add_any_fleet(&mut self, fleet: &dyn AnyFleet) {
        match fleet.kind() {
            FleetKind::Hiera(fleet) => self.add_fleet(fleet),
            FleetKind::Layered(fleet) => self.add_layers(fleet),
        }
    }

    fn add_layers(&mut self, fleet: &LayeredFleet) {
        let mut texts = Vec::new();
        let written = fleet.table.layers.iter().flat_map(|layer| &layer.values);
        let written = written.filter_map(|entry| Some((fleet.key(entry.key)?, &entry.value)));
        let defaults = fleet.keys.values().filter_map(|key| Some((key, key.default.as_ref()?)));
        for (key, value) in written.chain(defaults) {
            let value = fleet.with_secrets_marked(&key.name, value);
            self.collect(&self.root(key.name.as_str()), &value, &mut texts);
        }
        self.hidden_texts.extend(texts);
    }

    /// Collects the hidden values of one bundle: its resources by id, and its values as `output.NAME`, `var.NAME` or `local.NAME`.
    pub fn add_resources(&mut self, resources: &Map) {
        self.has_resources = true;
        let mut texts = Vec::new();
        for entry in resources {
            self.collect(&self.root(&entry.key.to_string()), &entry.value, &mut texts);
        }
        self.hidden_texts.extend(texts);
    }

    /// Hides the secret names and the collected texts in a diff.
    pub fn hide(mut self, diff: &mut Diff) {
        // An edit may have tokens for each host's own strings, and then equals no text of either side.
        let mut texts = Vec::new();
        for edit in diff.edits_mut() {
            for value in edit.old.value().into_iter().chain(edit.new.value()) {
                self.collect(&self.place_of(edit), value, &mut texts);
            }
        }
        self.hidden_texts.extend(texts);

        let search = TextSearch::new(&self.hidden_texts);
        for edit in diff.edits_mut() {
            self.hide_edit(edit, &search);
        }
    }

    /// Lists the hidden texts in a file, as they are written.
    fn in_file(&self, site: &Site, file: &DataFile) -> Vec<String> {
        let secrets = site.secrets();
        let mut texts = Vec::new();
        for (_, name, entry) in file.entries() {
            // The index has the options of the files that are read.
            let is_secret = !file.is_read && secrets.of_key_in(file, entry.key);
            let value = hidden_if(is_secret, &secrets.mark(entry.key, &entry.value));
            self.collect(&self.root(name), &value, &mut texts);
        }
        texts
    }

    /// Lists the hidden texts that tokens produce, as in `password: "%{lookup('shared')}"`.
    fn in_lookups(&self, site: &Site, key: &IndexedKey) -> Vec<String> {
        let root = self.root(key.name.as_str());
        let mut written = Vec::new();
        for definition in site.definitions(key) {
            let tokens = definition.tokens;
            if !tokens.keys.is_empty() || !tokens.variables.is_empty() {
                let value = site.secrets().mark(key.name.root(), &definition.entry.value);
                self.collect(&root, &value, &mut written);
            }
        }
        let mut texts = Vec::new();
        if written.iter().any(|text| text.contains("%{")) {
            let question = Question::new(site, &key.name, None);
            for hosts in question.groups() {
                if let Outcome::Value(value) = question.outcome(hosts[0]) {
                    self.collect(&root, &value, &mut texts);
                }
            }
        }
        texts
    }

    /// Adds the texts of the leaves that are marked, or are under a secret name.
    fn collect(&self, place: &Place, value: &Value, texts: &mut Vec<String>) {
        if !value.marks().is_empty() {
            let (plain, _) = value.unmark_deep();
            for text in plain.leaves().filter_map(|(_, leaf)| text_of(leaf)) {
                texts.extend(content::url_passwords(&text).map(str::to_owned));
                texts.push(text);
            }
        } else if let Some(map) = value.as_map() {
            for entry in map {
                self.collect(&self.of_entry(place, map, entry), &entry.value, texts);
            }
        } else if let Some(list) = value.as_seq() {
            for member in list {
                self.collect(place, member, texts);
            }
        } else if place.is_secret {
            texts.extend(text_of(value));
        }
    }

    fn hide_edit(&self, edit: &mut Edit, search: &TextSearch<'_>) {
        let place = self.place_of(edit);
        edit.old = self.hidden_state(&place, &edit.old, search);
        edit.new = self.hidden_state(&place, &edit.new, search);

        // The other side of a hidden value is often nearly the same, or is the secret that it replaces.
        let is_hidden = |state: &State| state.value().is_some_and(|it| !it.marks().is_empty());
        if edit.kind == diff::Kind::Changed && (is_hidden(&edit.old) || is_hidden(&edit.new)) {
            edit.old = edit.old.map(placeholder);
            edit.new = edit.new.map(placeholder);
        }

        // A title or a reason may have been computed from a secret.
        let mut key = edit.key.clone();
        if edit.is_of_resource() && search.finds(&key) {
            key = format!("{}[{SENSITIVE}]", key.split('[').next().unwrap_or_default());
        }
        if edit.doubt.as_deref().is_some_and(|it| search.finds(it)) {
            edit.doubt = Some(SENSITIVE.to_owned());
        }
        let mut path = key.clone();
        for step in steps_of(edit) {
            path.push('.');
            path.push_str(if search.finds(unquoted(step)) { SENSITIVE } else { step });
        }
        edit.key = key;
        edit.path = path;
    }

    fn hidden_state(&self, place: &Place, state: &State, search: &TextSearch<'_>) -> State {
        let Some(error) = state.error() else {
            return state.map(|value| self.hidden_value(place, value, search));
        };
        // An error may quote the value that it is about.
        let quotes_secret = search.finds(&error.message)
            || error.hint.as_deref().is_some_and(|hint| search.finds(hint));
        if !place.is_secret && !quotes_secret {
            return state.clone();
        }
        State::Failed(Arc::new(Error {
            code: error.code,
            message: "the message may quote a secret; the text format shows it".to_owned(),
            hint: None,
            location: error.location.clone(),
        }))
    }

    fn hidden_value(&self, place: &Place, value: &Value, search: &TextSearch<'_>) -> Value {
        if let Some(map) = value.as_map() {
            if map.iter().any(|entry| search.finds(&entry.key.to_string())) {
                return placeholder(value);
            }
            return Value::map(map.map_values(|_, entry| {
                self.hidden_value(&self.of_entry(place, map, entry), &entry.value, search)
            }));
        }
        if let Some(list) = value.as_seq() {
            let members = list.iter().map(|member| self.hidden_value(place, member, search));
            return Value::list(members.collect::<Vec<_>>());
        }
        // A switch such as `manage_password: true` is no secret.
        if value.is_null() || value.as_bool().is_some() {
            return value.clone();
        }
        let has_secret = |text: String| search.finds(&text) || self.names.is_assigned_in(&text);
        if place.is_secret || text_of(value).is_some_and(has_secret) {
            return placeholder(value);
        }
        value.clone()
    }

    fn root(&self, key: &str) -> Place {
        let is_named = self.names.verdict(key, key) == Some(true);
        let is_value = ["output.", "var.", "local."].iter().any(|start| key.starts_with(start));
        let is_resource = self.has_resources && !is_value;
        Place {
            path: key.to_owned(),
            is_secret: is_named && !is_resource,
            has_secret_content: is_named && is_resource,
        }
    }

    fn below(&self, above: &Place, name: &str) -> Place {
        let path = format!("{}.{name}", above.path);
        let inherited = above.is_secret || above.has_secret_content && name == "content";
        let is_secret = self.names.verdict(name, &path).unwrap_or(inherited);
        Place { path, is_secret, has_secret_content: false }
    }

    /// In `{name: DB_PASSWORD, value: orchid}`, the value goes by the name beside it.
    fn of_entry(&self, above: &Place, map: &Map, entry: &Entry) -> Place {
        let mut place = self.below(above, &entry.key.to_string());
        if entry.key.as_str() == Some("value") {
            for beside in ["name", "key", "setting"] {
                let name = map.get(Key::new(beside)).and_then(Value::as_str);
                place.is_secret |= name.is_some_and(|name| self.below(above, name).is_secret);
            }
        }
        place
    }

    fn place_of(&self, edit: &Edit) -> Place {
        let mut place = self.root(&edit.key);
        for step in steps_of(edit) {
            let is_position = step.bytes().all(|byte| byte.is_ascii_digit());
            if !is_position {
                place = self.below(&place, unquoted(step));
            }
        }
        place
    }
}

impl<'t> TextSearch<'t> {
    fn new(texts: &'t HashSet<String>) -> Self {
        // A text that has ciphertext or a private key in it is already hidden for its content.
        let is_searched =
            |text: &&str| text.len() >= MIN_CONTAINED_BYTES && !content::is_secret(text);
        let searched: Vec<_> = texts.iter().map(String::as_str).filter(is_searched).collect();
        Self { texts, parts: AhoCorasick::new(&searched).ok(), searched }
    }

    fn finds(&self, text: &str) -> bool {
        self.texts.contains(text.trim()) || self.finds_inside(text) || self.finds_beside_token(text)
    }

    /// A password such as `postgres` is also the start of harmless words such as `postgresql`. Hiding
    /// those would only give it away.
    fn finds_inside(&self, text: &str) -> bool {
        let Some(parts) = &self.parts else { return true };
        parts.find_overlapping_iter(text).any(|found| {
            let secret = &text[found.range()];
            let is_plain_word = secret.len() <= MAX_WORD_BYTES
                && secret.bytes().all(|byte| byte.is_ascii_lowercase());
            let goes_on =
                text[found.end()..].starts_with(|c: char| c.is_alphanumeric() || c == '_');
            !(is_plain_word && goes_on)
        })
    }

    /// A diff writes a host's own strings as tokens, also inside a secret. For the secret `web1-orchid`, a
    /// command reads `dump -p %{trusted.hostname}-orchid`. So the text beside a token must be part of none.
    fn finds_beside_token(&self, text: &str) -> bool {
        text.match_indices("%{").any(|(start, _)| {
            let end = text[start..].find('}').map_or(text.len(), |at| start + at + 1);
            let before = start.checked_sub(MIN_CONTAINED_BYTES).and_then(|at| text.get(at..start));
            let after = text.get(end..end + MIN_CONTAINED_BYTES);
            before
                .into_iter()
                .chain(after)
                .any(|edge| self.searched.iter().any(|it| it.contains(edge)))
        })
    }
}

fn placeholder(value: &Value) -> Value {
    redacted(&hidden_if(true, value))
}

/// Returns the text by which a leaf is recognized elsewhere. A block of YAML adds a line break to it.
fn text_of(leaf: &Value) -> Option<String> {
    match leaf.kind() {
        Kind::Int(number) if number.unsigned_abs() >= MIN_SECRET_NUMBER => Some(number.to_string()),
        Kind::String(text) if !text.trim().is_empty() => Some(text.trim().to_owned()),
        _ => None,
    }
}

/// Splits an edit's path after its root key: `users.'a.b'.uid` gives `'a.b'` and `uid`.
fn steps_of(edit: &Edit) -> Vec<&str> {
    let mut steps = Vec::new();
    let mut rest = &edit.path[edit.key.len()..];
    while let Some(text) = rest.strip_prefix('.') {
        let end = match text.chars().next() {
            Some(quote @ ('\'' | '"')) => text[1..].find(&format!("{quote}.")).map(|at| at + 2),
            _ => text.find('.'),
        };
        let (step, after) = text.split_at(end.unwrap_or(text.len()));
        steps.push(step);
        rest = after;
    }
    steps
}

fn unquoted(step: &str) -> &str {
    let inside = |quote| step.strip_prefix(quote)?.strip_suffix(quote);
    inside('\'').or_else(|| inside('"')).unwrap_or(step)
}
