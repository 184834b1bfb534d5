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

use hashbrown::HashSet;
use strata_hiera::index::Outcome;
use strata_value::{Map, Value};

use super::filter::Filter;
use super::marker::OF_SECRET_INPUT;
use super::marks::hidden_if;
use super::texts::{TextSearch, is_distinctive, may_be_password, text_of};
use super::words::is_exempt;
use super::{InputMarker, Names};
use crate::any_fleet::FleetKind;
use crate::catalog::{HostCatalog, Reason};
use crate::data_file::DataFile;
use crate::diff::{Change, Diff, Edit};
use crate::keys::IndexedKey;
use crate::layered::LayeredFleet;
use crate::question::Question;
use crate::records::SENSITIVE;
use crate::test::{Observed, Problem, Verdict};
use crate::{AnyFleet, Fleet, HostId, Location, Site, parallel};

/// Prepares a diff for publishing. Add both of its sides, and then call [`Self::hide`].
///
/// It holds secrets in plain text, so it has no `Debug`.
pub struct PublishingFilter<'n> {
    filter: Filter<'n>,
    hidden_texts: HashSet<String>,
}

impl<'n> PublishingFilter<'n> {
    /// Starts a filter that knows no hidden value yet.
    pub fn new(names: &'n Names) -> Self {
        let filter = Filter { names: Some(names), ..Filter::default() };
        Self { filter, hidden_texts: HashSet::new() }
    }

    /// Collects the hidden values of one side of [`Fleet::diff`], also from files that no host reads.
    pub fn add_fleet(&mut self, fleet: &Fleet) {
        self.add_written(fleet);
        for site in fleet.parts.iter().map(|it| &it.site) {
            let resolved = parallel::map_cheap(&site.keys.all, |it| self.in_lookups(site, it));
            self.hidden_texts.extend(resolved.into_iter().flatten());
        }
    }

    /// Collects them only as the files have them, with their tokens.
    pub(crate) fn add_written(&mut self, fleet: &Fleet) {
        for site in fleet.parts.iter().map(|it| &it.site) {
            site.code.read();
            let written = parallel::map_cheap(&site.hierarchy.files, |it| self.in_file(site, it));
            self.hidden_texts.extend(written.into_iter().flatten());
        }
    }

    /// Like [`Self::add_fleet`], for any kind of site.
    pub fn add_any_fleet(&mut self, fleet: &dyn AnyFleet) {
        match fleet.kind() {
            FleetKind::Hiera(fleet) => self.add_fleet(fleet),
            FleetKind::Layered(fleet) => self.add_layers(fleet),
        }
    }

    /// Collects what code has put into the changed contents and the refreshed commands of one side from values with secret names.
    ///
    /// The data does not have the default of `$password`, nor that which a template makes of a password.
    pub fn add_contents(&mut self, fleet: &Fleet, diff: &Diff) {
        let fleet = if diff.has_typical_hosts { fleet.typical().unwrap_or(fleet) } else { fleet };
        if fleet.is_typical() {
            // Its tokens have other values than those of the samples.
            self.add_fleet(fleet);
        }
        let is_of_content = |it: &Change| {
            !it.edit.excerpt.hunks.is_empty()
                || it.edit.path.ends_with(".content")
                || !it.refreshes.by_verb().is_empty()
        };
        // The hosts of a group share their lines, so one speaks for all.
        let groups = diff.resources.iter().filter(|it| it.changes.iter().any(is_of_content));
        let mut hosts: Vec<_> = groups.map(|it| it.hosts[0]).collect();
        hosts.sort_unstable();
        hosts.dedup();
        // A diff of two hosts counts them as one.
        if !hosts.is_empty() && fleet.hosts().len() != diff.hosts {
            hosts = (0..fleet.hosts().len() as HostId).collect();
        }
        self.add_catalogs(fleet, &hosts);
        if let Some(trials) = fleet.trials.get() {
            self.add_catalogs(trials, &(0..trials.hosts().len() as HostId).collect::<Vec<_>>());
        }
    }

    fn add_catalogs(&mut self, fleet: &Fleet, hosts: &[HostId]) {
        let texts = parallel::map_deep(hosts, |host| {
            // A host that fails has no contents.
            fleet.explained_catalog(*host).map(|it| self.in_catalog(&it)).unwrap_or_default()
        });
        self.hidden_texts.extend(texts.into_iter().flatten());
    }

    fn in_catalog(&self, host: &HostCatalog) -> Vec<String> {
        let mut hidden_places = HashSet::new();
        for (key, value) in host.found_values() {
            let mut hidden = Vec::new();
            self.filter.collect(&self.filter.root(&key.to_string()), value, &mut hidden);
            for (_, leaf) in value.leaves() {
                if text_of(leaf).is_some_and(|it| hidden.contains(&it)) {
                    hidden_places.extend(
                        leaf.origin().address().and_then(|it| Location::at(it, &host.sources)),
                    );
                }
            }
        }
        let has_secret_name = |reason: &Reason| match reason {
            Reason::Data(_, Some(place)) => hidden_places.contains(place),
            Reason::Default(path, _) | Reason::Host(path) => {
                path.split('.').any(|name| self.filter.verdict(name, path) == Some(true))
            }
            _ => false,
        };
        let parameters = host.catalog.resources.iter().flat_map(|it| &it.parameters);
        let mut texts = Vec::new();
        for entry in parameters.chain(&host.catalog.variables) {
            let name = entry.key.as_str().unwrap_or_default();
            if !entry.value.contains_marks() {
                self.filter.collect(&self.filter.root(name), &entry.value, &mut texts);
            }
            if name == "content"
                && let Some(content) = host.catalog.content(&entry.value)
            {
                for (line, explained) in content.lines.iter().zip(host.explain_lines(&content)) {
                    let shows_values = line.secret().is_none() && !explained.is_verbatim;
                    if shows_values && explained.reasons.iter().any(has_secret_name) {
                        texts.push(line.shown.trim().to_owned());
                    }
                }
            }
        }
        texts.retain(|text| may_be_password(text));
        texts
    }

    fn add_layers(&mut self, fleet: &LayeredFleet) {
        let mut texts = Vec::new();
        let written = fleet.table.layers.iter().flat_map(|layer| &layer.values);
        let written = written.filter_map(|entry| Some((fleet.key(entry.key)?, &entry.value)));
        let defaults = fleet.keys.values().filter_map(|key| Some((key, key.default.as_ref()?)));
        for (key, value) in written.chain(defaults) {
            let value = fleet.with_secrets_marked(&key.name, value);
            self.filter.collect(&self.filter.root(key.name.as_str()), &value, &mut texts);
        }
        self.hidden_texts.extend(texts);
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

    /// Returns a marker for the secrets that it has collected.
    pub fn marker(&self) -> InputMarker {
        InputMarker::new(self.hidden_texts.clone())
    }

    /// Collects what is computed from secrets, in the results of an evaluation with the [marker](Self::marker).
    ///
    /// Many functions mark their whole result. So a string stays visible if the results also have it without a mark.
    pub fn add_computed(&mut self, results: &[Value]) {
        let leaves = || results.iter().flat_map(Value::leaves).map(|(_, leaf)| leaf);
        let plain: HashSet<_> = leaves().filter_map(text_of).collect();
        for marked in leaves().filter(|it| it.marks() == OF_SECRET_INPUT) {
            for (_, leaf) in marked.unmark_deep().0.leaves() {
                let Some(text) = text_of(leaf) else { continue };
                if is_distinctive(&text) && !is_exempt(&text) && !plain.contains(&text) {
                    self.hidden_texts.insert(text);
                }
            }
        }
    }

    /// Like [`Self::hide`], for the results of tests.
    pub fn hide_in_verdicts(&self, verdicts: &mut [Verdict]) {
        let search = TextSearch::new(&self.hidden_texts);
        let hide = |observed: &mut Observed| {
            let place = self.filter.place_at(&observed.key);
            observed.state = self.filter.hidden_state(&place, &observed.state, &search);
        };
        let failures = verdicts.iter_mut().flat_map(|it| &mut it.failures);
        for (problem, _) in failures.flat_map(|it| &mut it.problems) {
            match problem {
                Problem::NoHost => {}
                Problem::Value { expected, actual } => {
                    hide(actual);
                    let place = self.filter.place_at(&actual.key);
                    *expected = self.filter.hidden_state(&place, expected, &search);
                }
                Problem::Condition { text, error, lookups } => {
                    let plain = lookups.clone();
                    lookups.iter_mut().for_each(hide);
                    // The condition and its error may quote what they read.
                    if *lookups != plain {
                        *text = None;
                        *error = error.take().map(|_| ("it cannot be evaluated".to_owned(), None));
                    }
                }
            }
        }
    }

    /// Hides the secret names and the collected texts in a diff.
    pub fn hide(mut self, diff: &mut Diff) {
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
        self.filter.hide(diff, &self.hidden_texts);
        if self.filter.has_resources {
            let parts = self.parts_of_secrets(diff);
            self.filter.hide(diff, &parts);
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
                if !word.is_empty() && names.awaits_secret(&line[..start]) {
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
        let unquoted = passwords.into_iter().map(|it| it.trim_matches(['"', '\'']));
        unquoted
            .filter(|it| is_distinctive(it) && !is_exempt(it) && !it.contains(SENSITIVE))
            .map(str::to_owned)
            .collect()
    }

    /// Lists the changed variables and locals that are part of a hidden string, and that nothing else shows.
    fn parts_of_secrets(&self, diff: &Diff) -> HashSet<String> {
        let mut inputs = HashSet::new();
        let mut shown = Vec::new();
        for Change { edit, .. } in diff.groups.iter().flat_map(|group| &group.changes) {
            if edit.key.starts_with("var.") || edit.key.starts_with("local.") {
                inputs.extend(strings_of(edit).filter(|it| may_be_password(it)).map(str::to_owned));
            } else {
                shown.extend(strings_of(edit).chain([edit.path.as_str()]));
            }
        }
        inputs.retain(|input| {
            self.hidden_texts.iter().any(|text| text.contains(input))
                && !shown.iter().any(|text| text.contains(input))
        });
        inputs
    }

    /// Lists the hidden texts in a file, as they are written.
    fn in_file(&self, site: &Site, file: &DataFile) -> Vec<String> {
        let secrets = site.secrets();
        let mut texts = Vec::new();
        for (_, name, entry) in file.entries() {
            // The index has the options of the files that are read.
            let is_secret = !file.is_read && secrets.of_key_in(file, entry.key);
            let value = hidden_if(is_secret, &secrets.mark(entry.key, &entry.value));
            self.filter.collect(&self.filter.root(name), &value, &mut texts);
        }
        texts
    }

    /// Lists the hidden texts that tokens produce, as in `password: "%{lookup('shared')}"`.
    fn in_lookups(&self, site: &Site, key: &IndexedKey) -> Vec<String> {
        let root = self.filter.root(key.name.as_str());
        let mut written = Vec::new();
        for definition in site.definitions(key) {
            let tokens = definition.tokens;
            if !tokens.keys.is_empty() || !tokens.variables.is_empty() {
                let value = site.secrets().mark(key.name.root(), &definition.entry.value);
                self.filter.collect(&root, &value, &mut written);
            }
        }
        let mut texts = Vec::new();
        if written.iter().any(|text| text.contains("%{")) {
            let question = Question::new(site, &key.name, None);
            for hosts in question.groups() {
                if let Outcome::Value(value) = question.outcome(hosts[0]) {
                    self.filter.collect(&root, &value, &mut texts);
                }
            }
        }
        texts
    }
}

/// Lists the strings that an edit shows.
fn strings_of(edit: &Edit) -> impl Iterator<Item = &str> {
    let values = edit.old.value().into_iter().chain(edit.new.value());
    values.flat_map(Value::leaves).filter_map(|(_, leaf)| leaf.as_str())
}
