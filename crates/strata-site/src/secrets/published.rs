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
//! [`PublishingFilter`] first collects the hidden texts from both sides, here `orchid-one` and `tulip`. Then
//! it hides the command, which contains the first, and Ann's token. Her shell stays visible.

use std::cell::LazyCell;
use std::sync::{Mutex, PoisonError};

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_value::{Map, Marks, Value};

use super::filter::Filter;
use super::lines::with_inner_lines;
use super::marker::OF_SECRET_INPUT;
use super::texts::{TextSearch, is_distinctive, may_be_password, text_of};
use super::words::{is_computed, is_exempt, is_placeholder};
use super::{InputMarker, Names, is_harmless_part};
use crate::diff::{Change, Diff, Edit, Excerpt, Kind};
use crate::model::HostId;
use crate::model::records::SENSITIVE;

/// Prepares a diff for publishing. Add both of its sides, and then call [`Self::hide`].
///
/// It holds secrets in plain text, so it has no `Debug`.
pub struct PublishingFilter<'n> {
    pub filter: Filter<'n>,
    pub hidden_texts: HashSet<String>,
    searched: Mutex<HashSet<SearchedEntry>>,
}

/// All that decides the result of [`PublishingFilter::collect_once`].
#[derive(PartialEq, Eq, Hash)]
struct SearchedEntry {
    key: String,
    value: Value,
    has_resources: bool,
}

impl<'n> PublishingFilter<'n> {
    /// Starts a filter that knows no hidden value yet.
    pub fn new(names: &'n Names) -> Self {
        let filter = Filter { names: Some(names), ..Filter::default() };
        Self { filter, ..Self::without_guesses() }
    }

    /// Starts a filter that hides only the copies of declared and used secrets.
    pub fn without_guesses() -> Self {
        Self { filter: Filter::default(), hidden_texts: HashSet::new(), searched: Mutex::default() }
    }

    /// Adds the hidden texts in the value of a root key to `texts`, which the caller must add to the filter's own.
    ///
    /// It skips an entry that it has had before. Both sides of a diff have nearly all of them.
    pub fn collect_once(&self, key: &str, value: &Value, texts: &mut Vec<String>) {
        let entry = SearchedEntry {
            key: key.to_owned(),
            value: value.clone(),
            has_resources: self.filter.has_resources,
        };
        if self.searched.lock().unwrap_or_else(PoisonError::into_inner).insert(entry) {
            self.filter.collect(&self.filter.root(key), value, texts);
        }
    }

    /// Collects the hidden values of one bundle: its resources by id, and its values as `output.NAME`, `var.NAME` or `local.NAME`.
    pub fn add_resources(&mut self, resources: &Map) {
        self.filter.has_resources = true;
        let mut texts = Vec::new();
        for entry in resources {
            self.filter.collect(
                &self.filter.root(&entry.key.to_string()),
                &entry.value,
                &mut texts,
            );
        }
        self.hidden_texts.extend(texts);
    }

    /// Forgets the texts that other values may have by chance, such as `8080` and `postgres`.
    pub fn forget_common_texts(&mut self) {
        self.hidden_texts.retain(|text| is_distinctive(text));
    }

    /// Lists the texts that it has collected, and that no other value has by chance.
    pub fn secrets(&self) -> Vec<Value> {
        let texts = self.hidden_texts.iter().filter(|text| may_be_password(text));
        texts.map(|text| Value::string(text.as_str()).marked(Marks::SENSITIVE)).collect()
    }

    /// Returns a marker for the secrets that it has collected.
    pub fn marker(&self) -> InputMarker {
        InputMarker::new(self.hidden_texts.clone())
    }

    /// Collects what is computed from secrets, in the results of an evaluation with the [marker](Self::marker).
    ///
    /// Many functions mark their whole result. So a string stays visible if the results also have it without a mark.
    pub fn add_computed(&mut self, results: &[Value]) {
        let mut plain = HashSet::new();
        let mut computed = Vec::new();
        for (_, leaf) in results.iter().flat_map(Value::leaves) {
            plain.extend(text_of(leaf));
            if leaf.marks() == OF_SECRET_INPUT {
                for (_, part) in leaf.unmark_deep().0.leaves() {
                    computed.extend(text_of(part));
                }
            }
        }
        for text in computed {
            if is_distinctive(&text) && !is_exempt(&text) && !plain.contains(&text) {
                self.hidden_texts.insert(text);
            }
        }
    }

    /// Collects the lines that continue the value of a secret name, as the entries of `$passwords = {…}` do.
    ///
    /// A diff may show such a line without the one that has the name.
    pub fn add_blocks_of(&mut self, code: &str) {
        let Some(names) = self.filter.names else { return };
        // The title of a resource has no `=`, and says nothing about all its attributes.
        for line in with_inner_lines(code, |line| line.contains('=') && names.is_guessed_in(line)) {
            if line.contains(['\'', '"']) && !names.is_guessed_in(line) {
                self.hidden_texts.insert(line.to_owned());
            }
        }
    }

    /// Hides the secret names and the collected texts in a diff.
    pub fn hide(mut self, diff: &mut Diff) {
        diff.is_filtered = self.filter.names.is_some();
        self.reduce_to_lines(diff);
        // An edit may have tokens for each host's own strings, and then equals no text of either side.
        let mut texts = Vec::new();
        for edit in diff.edits_mut() {
            for value in edit.old.value().into_iter().chain(edit.new.value()) {
                self.filter.collect(&self.filter.place_of(edit), value, &mut texts);
            }
            texts.extend(self.assigned_passwords(edit));
        }
        self.hidden_texts.extend(texts);
        self.hidden_texts.extend(diff.secret_inputs.likely_passwords().cloned());
        self.hidden_texts.retain(|text| !is_placeholder(text));
        self.filter.hide(diff, &self.hidden_texts);
        if self.filter.has_resources {
            let parts = self.parts_of_secrets(diff);
            self.filter.hide(diff, &parts);
        }
    }

    /// Replaces a long string with its changed lines if only a guess would hide it, so that each line is judged alone.
    fn reduce_to_lines(&self, diff: &mut Diff) {
        let Some(names) = self.filter.names else { return };
        let search = LazyCell::new(|| TextSearch::new(&self.hidden_texts));
        for edit in diff.edits_mut() {
            if edit.kind != Kind::Changed || edit.is_excerpt {
                continue;
            }
            let Some(texts @ OldAndNew { old, new }) = edit.texts() else { continue };
            // JSON is judged as data, in which one line may name the next.
            let is_json = old.starts_with(['[', '{']) || new.starts_with(['[', '{']);
            let is_guessed = names.is_guessed_in(old) || names.is_guessed_in(new);
            if is_guessed && !is_json && !search.finds(old) && !search.finds(new) {
                edit.excerpt = without_guessed_blocks(texts, names);
                edit.is_excerpt = true;
                edit.take_lines();
            }
        }
    }

    /// Finds `orchid-one` in `PGPASSWORD=orchid-one` and in `--password orchid-one`, because the key that it comes from may have any name.
    fn assigned_passwords(&self, edit: &Edit) -> Vec<String> {
        let Some(names) = self.filter.names else { return Vec::new() };
        let mut passwords = Vec::new();
        for line in strings_of(edit).flat_map(str::lines) {
            let mut start = 0;
            for piece in line.split_inclusive(char::is_whitespace) {
                let word = piece.trim_end();
                // A bracket starts a list or a map, as in `"secrets": [{`.
                if !word.is_empty()
                    && !word.starts_with(['[', '{'])
                    && names.awaits_secret(&line[..start])
                {
                    passwords.push(word);
                }
                if let Some((_, value)) = word.split_once('=')
                    && names.is_guessed_in(word)
                {
                    passwords.push(value);
                }
                start += piece.len();
            }
        }
        let mut found = Vec::new();
        for quoted in passwords {
            let password = quoted.trim_matches(['"', '\'']);
            let is_harmless =
                is_exempt(password) || is_computed(quoted) || password.contains(SENSITIVE);
            if is_distinctive(password) && !is_harmless {
                found.push(password.to_owned());
            }
        }
        found
    }

    /// Lists the changed variables and locals that are part of a hidden string, and that nothing else shows.
    fn parts_of_secrets(&self, diff: &Diff) -> HashSet<String> {
        let mut inputs = HashSet::new();
        let mut shown = Vec::new();
        for Change { edit, .. } in diff.groups.iter().flat_map(|group| &group.changes) {
            if edit.key.starts_with("var.") || edit.key.starts_with("local.") {
                inputs.extend(
                    strings_of(edit).filter(|text| may_be_password(text)).map(str::to_owned),
                );
            } else {
                shown.extend(strings_of(edit).chain([edit.path.as_str()]));
            }
        }
        inputs.retain(|input| {
            !is_harmless_part(&Value::string(input.as_str()))
                && self.hidden_texts.iter().any(|text| text.contains(input))
                && !shown.iter().any(|text| text.contains(input))
        });
        inputs
    }
}

/// Compares two texts, and hides each line with a guessed secret and those that continue it.
fn without_guessed_blocks(texts: OldAndNew<&str>, names: &Names) -> Excerpt {
    let OldAndNew { old, new } = texts.map(|text| guessed_blocks(text, names));
    let mut excerpt = Excerpt::of_strings(texts);
    excerpt.hide(|line, _| old.contains(line.trim()) || new.contains(line.trim()));
    excerpt
}

/// Lists each line with a guessed secret, and the lines that continue it.
fn guessed_blocks<'t>(text: &'t str, names: &Names) -> HashSet<&'t str> {
    // With the blank, `password:` at the end of a line counts too.
    with_inner_lines(text, |line| names.is_guessed_in(&format!("{line} ")))
}

/// Lists the strings that an edit shows.
fn strings_of(edit: &Edit) -> impl Iterator<Item = &str> {
    edit.values().flat_map(Value::leaves).filter_map(|(_, leaf)| leaf.as_str())
}

impl Diff {
    /// Lists the hosts whose catalogs have the wanted changes. `count` is the number of hosts on one side.
    pub fn hosts_to_search(
        &self,
        count: usize,
        is_wanted: impl Fn(&Change) -> bool,
    ) -> Vec<HostId> {
        // The hosts of a group share their lines, so one speaks for all.
        let mut hosts = Vec::new();
        for group in &self.resources {
            if group.changes.iter().any(&is_wanted) {
                hosts.extend(group.hosts.first());
            }
        }
        hosts.sort_unstable();
        hosts.dedup();
        // A diff of two hosts counts them as one.
        if !hosts.is_empty() && count != self.hosts {
            hosts = (0..count as HostId).collect();
        }
        hosts
    }
}
