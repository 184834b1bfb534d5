//! Hides values in a finished diff that have no mark.
//!
//! A value is hidden for its *place*, which is its path from the root key, or because it has the text of a secret.
//! For `db: {password: orchid-one, url: "app:orchid-one@db"}`, [`Filter::collect`] finds the text in the secret place
//! `db.password`. `Filter::hide` then hides that place, and the URL for its text.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_value::{Entry, Key, Map, Value, json};

use super::names::naming_entries;
use super::texts::{TextSearch, distinctive_among, is_plain_word, text_of};
use super::words::{has_hash_or_token, is_exempt_at};
use super::{Names, content, is_suspect_path, lines};
use crate::diff::{self, Diff, Edit, Excerpt, MissingInput};
use crate::model::marks::{hidden_if, redacted};
use crate::model::records::SENSITIVE;
use crate::model::{Error, Row, SecretInputs, State};

/// Says which places are secret, and hides the values there.
#[derive(Default)]
pub struct Filter<'f> {
    /// The names that suggest a secret. Without them, nothing is guessed.
    pub names: Option<&'f Names>,
    /// The inputs that code uses as secrets.
    pub inputs: Option<&'f SecretInputs>,
    /// Whether root keys are the ids of resources and `output.NAME`, as in a bundle.
    pub has_resources: bool,
}

/// A place in a value, and what the names on the way to it say.
#[derive(Clone)]
pub struct Place {
    /// The names from the root key on, joined with dots. Positions in lists are left out.
    path: String,
    is_secret: bool,
    /// Whether this is a resource with a name such as `file.db_password`. That describes its `content`,
    /// but not its owner or mode.
    has_secret_content: bool,
}

impl Place {
    fn hides(&self, leaf: &Value) -> bool {
        self.is_secret && !leaf.as_str().is_some_and(|text| is_exempt_at(&self.path, text))
    }
}

impl Names {
    /// Hides what these names, or the names of its files, suggest to be a secret in a row of a key.
    pub fn hidden_in(&self, key: &str, row: &Row) -> State {
        let filter = Filter { names: Some(self), ..Filter::default() };
        let mut place = filter.place_at(key);
        place.is_secret |= row.locations.iter().any(|location| is_suspect_path(&location.file));
        // Another part of the value may repeat its password.
        let mut texts = Vec::new();
        if let Some(value) = row.state.value() {
            filter.collect(&place, value, &mut texts);
        }
        let texts = distinctive_among(texts);
        filter.hidden_state(&place, &row.state, &TextSearch::new(&texts))
    }

    /// Lists the texts that some values have with a mark, or under a secret name.
    pub fn secret_texts_in(&self, values: &[Value]) -> HashSet<String> {
        let filter = Filter { names: Some(self), ..Filter::default() };
        let mut texts = Vec::new();
        for value in values {
            filter.collect(&filter.root(""), value, &mut texts);
        }
        texts.into_iter().collect()
    }
}

impl Filter<'_> {
    /// Hides the values in secret places, and all that has one of the texts.
    pub(crate) fn hide(&self, diff: &mut Diff, texts: &HashSet<String>) {
        let search = TextSearch::new(texts);
        let with_lines = LazyCell::new(|| lines::with_their_lines(texts));
        let search_in_lines = LazyCell::new(|| TextSearch::new(&with_lines));
        for edit in diff.edits_mut() {
            let place = self.place_of(edit);
            let is_untraced = self.names.is_some() && edit.excerpt.has_untraced_lines;
            if place.is_secret || is_untraced || edit.excerpt.hunks.is_empty() {
                self.hide_values(edit, &place, &search);
            } else {
                edit.excerpt.hide(|line, above| self.hides_line(line, above, &search_in_lines));
                edit.take_lines();
            }
            if let Some(attributes) = &mut edit.declared.attributes {
                *attributes = self.hidden_value(&place, attributes, &search);
            }
            edit.member_names
                .retain(|member| !place.is_secret && !self.has_secret(&member.name, &search));
            Self::hide_path(edit, &search);
        }
        for remainder in &mut diff.remainders {
            if search.finds(&remainder.subject) {
                SENSITIVE.clone_into(&mut remainder.subject);
            }
        }
        for change in diff.changes_mut() {
            change.refreshes.hide(|name| search.finds(name) || self.guesses_secret_in(name));
            change.templates.retain(|path| !search.finds(path));
            change.scopes.retain(|scope| !search.finds(scope));
            if let Some(MissingInput::Module(name) | MissingInput::Fact(name)) =
                &change.missing_input
                && search.finds(name)
            {
                change.missing_input = None;
            }
        }
    }

    fn hides_line(&self, line: &str, above: &str, search: &TextSearch<'_>) -> bool {
        lines::has_text(line, search)
            || self.names.is_some_and(|names| lines::has_named_value(line, above, names))
    }

    fn guesses_secret_in(&self, text: &str) -> bool {
        self.names.is_some_and(|names| names.is_guessed_in(text))
    }

    /// Whether any part of a value would be hidden, apart from its place.
    fn has_secret(&self, value: &Value, search: &TextSearch<'_>) -> bool {
        self.hidden_value(&self.root(""), value, search).contains_marks()
    }

    /// Adds the texts of the leaves that are marked, or are under a secret name.
    pub fn collect(&self, place: &Place, value: &Value, texts: &mut Vec<String>) {
        // The names in there are those of other keys, and `convert_to: Sensitive` is no password.
        if place.path == "lookup_options" {
            return;
        }
        if !value.marks().is_empty() {
            let (plain, _) = value.unmark_deep();
            for (_, leaf) in plain.leaves() {
                let Some(text) = text_of(leaf) else { continue };
                texts.extend(content::url_passwords(&text).map(str::to_owned));
                texts.push(text);
            }
        } else if let Some(map) = value.as_map() {
            for entry in map {
                self.collect(&self.of_entry(place, map, entry), &entry.value, texts);
            }
        } else if let Some(list) = value.as_seq() {
            for (place, member) in self.of_members(place, list) {
                self.collect(&place, member, texts);
            }
        } else if place.hides(value) {
            // With `repmgr_password: repmgr`, hiding each line about that program would give the password away.
            let is_in_own_name = |text: &String| is_plain_word(text) && place.path.contains(text);
            texts.extend(text_of(value).filter(|text| !is_in_own_name(text)));
        } else if self.names.is_some() && value.as_str().is_some_and(has_hash_or_token) {
            texts.extend(text_of(value));
        }
    }

    fn hide_values(&self, edit: &mut Edit, place: &Place, search: &TextSearch<'_>) {
        edit.excerpt = Excerpt::default();
        edit.old = self.hidden_state(place, &edit.old, search);
        edit.new = self.hidden_state(place, &edit.new, search);

        // The other side of a hidden value is often nearly the same, or is the secret that it replaces.
        if edit.kind == diff::Kind::Changed && (is_hidden(&edit.old) || is_hidden(&edit.new)) {
            edit.old = edit.old.map(placeholder);
            edit.new = edit.new.map(placeholder);
        }
    }

    /// Hides the title of a resource, the steps of a path and the reason of a doubt, if they come from a secret.
    fn hide_path(edit: &mut Edit, search: &TextSearch<'_>) {
        let mut key = edit.key.clone();
        // `for_each` may have made a URL the key of an instance.
        for password in content::url_passwords(&edit.key) {
            key = key.replace(password, SENSITIVE);
        }
        let has_title = edit.is_of_resource() && key != diff::WHOLE_HOST;
        if has_title && search.finds(&key) || has_plain_secret(&key) {
            key = format!("{}[{SENSITIVE}]", key.split('[').next().unwrap_or_default());
        }
        if let Some(doubt) = &edit.doubt
            && (search.finds_in_prose(doubt) || has_plain_secret(doubt))
        {
            edit.doubt = Some(SENSITIVE.to_owned());
        }
        let mut path = key.clone();
        for step in edit.steps() {
            path.push('.');
            path.push_str(if search.finds(unquoted(step)) { SENSITIVE } else { step });
        }
        edit.key = key;
        edit.path = path;
    }

    pub(crate) fn hidden_state(
        &self,
        place: &Place,
        state: &State,
        search: &TextSearch<'_>,
    ) -> State {
        let Some(error) = state.error() else {
            return state.map(|value| self.hidden_value(place, value, search));
        };
        // An error may quote the value that it is about.
        let quotes_secret = has_plain_secret(&error.message)
            || search.finds(&error.message)
            || self.names.is_some() && has_hash_or_token(&error.message)
            || error.hint.as_deref().is_some_and(|hint| search.finds(hint));
        if !place.is_secret && !quotes_secret {
            return state.clone();
        }
        let message = match self.names {
            Some(_) => "the message may quote a secret, so it is left out",
            None => "the message quotes a secret",
        };
        State::Failed(Arc::new(Error {
            code: error.code,
            message: message.to_owned(),
            hint: None,
            location: error.location.clone(),
        }))
    }

    fn hidden_value(&self, place: &Place, value: &Value, search: &TextSearch<'_>) -> Value {
        if let Some(map) = value.as_map() {
            if map.iter().any(|entry| search.finds_in_key(&entry.key.to_string())) {
                return placeholder(value);
            }
            return Value::map(map.map_values(|_, entry| {
                self.hidden_value(&self.of_entry(place, map, entry), &entry.value, search)
            }));
        }
        if let Some(list) = value.as_seq() {
            let mut members = Vec::new();
            for (place, member) in self.of_members(place, list) {
                members.push(self.hidden_value(&place, member, search));
            }
            return Value::list(members);
        }
        // A switch such as `manage_password: true` is not a secret.
        if value.is_null() || value.as_bool().is_some() {
            return value.clone();
        }
        if let Some(inputs) = self.inputs
            && (inputs.has_place(&place.path) || inputs.has_leaf(value))
        {
            return placeholder(value);
        }
        let has_secret = |text: String| search.finds(&text) || self.is_guessed_in(&text, search);
        if place.hides(value) || text_of(value).is_some_and(has_secret) {
            return placeholder(value);
        }
        value.clone()
    }

    /// Whether a string has a guessed secret. A string of JSON is judged as the data that it has.
    fn is_guessed_in(&self, text: &str, search: &TextSearch<'_>) -> bool {
        let Some(names) = self.names else { return false };
        if text.starts_with(['[', '{'])
            && let Ok(data) = json::parse(text)
        {
            return self.has_secret(&data, search);
        }
        names.is_guessed_in(text)
    }

    /// Returns the place of a dotted key, such as `db.password`.
    pub(crate) fn place_at(&self, key: &str) -> Place {
        let mut names = key.split('.');
        let mut place = self.root(names.next().unwrap_or_default());
        for name in names {
            place = self.below(&place, unquoted(name));
        }
        place
    }

    pub fn verdict(&self, name: &str, path: &str) -> Option<bool> {
        self.names?.verdict(name, path)
    }

    /// Returns the place of a root key or of a resource.
    pub fn root(&self, key: &str) -> Place {
        let is_named = self.verdict(key, key) == Some(true);
        let is_value = matches!(key.split_once('.'), Some(("output" | "var" | "local", _)));
        let is_resource = self.has_resources && !is_value;
        Place {
            path: key.to_owned(),
            is_secret: is_named && !is_resource,
            has_secret_content: is_named && is_resource,
        }
    }

    /// Returns the place of a member. It is secret like its parent, unless its own name decides.
    fn below(&self, above: &Place, name: &str) -> Place {
        let path =
            if above.path.is_empty() { name.to_owned() } else { format!("{}.{name}", above.path) };
        let inherited = above.is_secret || above.has_secret_content && name == "content";
        let is_secret = self.verdict(name, &path).unwrap_or(inherited);
        Place { path, is_secret, has_secret_content: false }
    }

    /// Returns the place of an entry. In `{name: DB_PASSWORD, value: orchid}`, the name beside the value counts.
    fn of_entry(&self, above: &Place, map: &Map, entry: &Entry) -> Place {
        let mut place = self.below(above, &entry.key.to_string());
        for beside in naming_entries(entry.key.as_str().unwrap_or_default()) {
            if let Some(name) = map.get(Key::new(beside)).and_then(Value::as_str) {
                place.is_secret |= self.below(above, name).is_secret;
            }
        }
        place
    }

    /// Yields each member of a list with its place. In `[--password, orchid]`, the option before a member counts.
    fn of_members<'a>(
        &'a self,
        place: &'a Place,
        list: &'a [Value],
    ) -> impl Iterator<Item = (Cow<'a, Place>, &'a Value)> {
        list.iter().enumerate().map(move |(at, member)| {
            let before = list[..at].last().and_then(Value::as_str).unwrap_or_default();
            if self.names.is_some_and(|names| names.is_secret_option(before)) {
                (Cow::Owned(Place { is_secret: true, ..place.clone() }), member)
            } else {
                (Cow::Borrowed(place), member)
            }
        })
    }

    pub(crate) fn place_of(&self, edit: &Edit) -> Place {
        let mut place = self.root(&edit.key);
        for step in edit.steps() {
            let is_position = step.bytes().all(|byte| byte.is_ascii_digit());
            if !is_position {
                place = self.below(&place, unquoted(step));
            }
        }
        place
    }
}

/// Whether prose quotes a private key or the password of a URL. It may well speak of `ENC[…]`.
fn has_plain_secret(text: &str) -> bool {
    text.contains("PRIVATE KEY-----")
        || content::url_passwords(text).any(|password| password != SENSITIVE)
}

fn is_hidden(state: &State) -> bool {
    state.value().is_some_and(|value| !value.marks().is_empty())
}

fn placeholder(value: &Value) -> Value {
    redacted(&hidden_if(true, value))
}

fn unquoted(step: &str) -> &str {
    let inside = |quote| step.strip_prefix(quote)?.strip_suffix(quote);
    inside('\'').or_else(|| inside('"')).unwrap_or(step)
}
