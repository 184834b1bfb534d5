//! Collects the secrets of a Hiera site for a diff that will be published, such as a comment on a pull request.
//!
//! A [`PublishingFilter`] then hides these texts wherever the diff has them. Besides the declared secrets, there are
//! *guessed* ones: the values that the *judge*, [`Secrets`], suspects by their names or forms, such as `db_password`.

use hashbrown::{HashMap, HashSet};
use strata_hiera::index::Outcome;
use strata_site::model::marks::{has_leaf, hidden_if};
use strata_site::model::parallel;
use strata_site::secrets::{PublishingFilter, SecretTexts, Secrets, dig, scalar_text};
use strata_value::{Origin, Value};

use crate::data_file::DataFile;
use crate::keys::IndexedKey;
use crate::question::Question;
use crate::{Fleet, Site};

/// The guessed secrets of the data files, by their origins. A string that only gets one through a token has `None`.
pub(crate) type GuessedLeaves = HashMap<Origin, Option<Value>>;

impl Site {
    /// Asks the judge about all data files, once.
    pub(crate) fn guessed_leaves(&self, judge: &Secrets) -> &GuessedLeaves {
        self.verdicts.guessed.get_or_init(|| {
            let mut guessed = GuessedLeaves::new();
            for file in &self.hierarchy.files {
                for (_, name, entry) in file.entries() {
                    let leaves = judge.leaves_in(name, &entry.value);
                    guessed.extend(leaves.into_iter().map(|leaf| (leaf.origin(), Some(leaf))));
                }
            }
            guessed.remove(&Origin::NONE);
            while self.follow_tokens(&mut guessed) {}
            guessed
        })
    }

    /// Adds the strings whose tokens take a guessed secret, as `"app:%{lookup('password')}"` does. Returns whether any is new.
    fn follow_tokens(&self, guessed: &mut GuessedLeaves) -> bool {
        let known_before = guessed.len();
        let files = self.hierarchy.files.iter();
        for token in files.flat_map(|file| file.tokens.iter()).flat_map(|tokens| &tokens.keys) {
            let is_guessed = |leaf: &Value| guessed.contains_key(&leaf.origin());
            let source = self.key(token.name.root());
            let takes_secret = self.definitions(&source).any(|written| {
                let parts = dig(&written.entry.value, token.name.segments());
                parts.into_iter().any(|part| has_leaf(part, &is_guessed))
            });
            if takes_secret && token.origin != Origin::NONE {
                guessed.entry(token.origin).or_default();
            }
        }
        guessed.len() > known_before
    }
}

/// Collects the secrets of one side of [`Fleet::diff`], also from files that no host reads.
pub(crate) fn add_fleet(filter: &mut PublishingFilter, fleet: &Fleet) {
    add_written(filter, fleet);
    // The tokens of a typical host have other values than those of its sample, so search the typical hosts too.
    let typical = fleet.twin.get().into_iter().flat_map(|twin| twin.sites());
    for site in fleet.sites().chain(typical) {
        for (origin, leaf) in filter.guesses.iter().flat_map(|judge| site.guessed_leaves(judge)) {
            match leaf {
                Some(leaf) => filter.texts.add_guessed(&scalar_text(leaf).unwrap_or_default()),
                None => drop(filter.origins.insert(*origin)),
            }
        }
        for texts in parallel::map_cheap(&site.keys.all, |key| in_lookups(filter, site, key)) {
            filter.texts.extend(texts);
        }
    }
}

/// Collects the declared secrets as the files have them, with their tokens.
pub(crate) fn add_written(filter: &mut PublishingFilter, fleet: &Fleet) {
    for site in fleet.sites() {
        site.code.read();
        for texts in parallel::map_cheap(&site.hierarchy.files, |file| in_file(site, file)) {
            filter.texts.extend(texts);
        }
    }
}

fn in_file(site: &Site, file: &DataFile) -> SecretTexts {
    let secrets = site.secrets();
    let mut texts = SecretTexts::default();
    for (_, name, entry) in file.entries() {
        // `mark` knows only the `lookup_options` of the files that some host reads. For another file, ask its own.
        let is_secret = !file.is_read && secrets.of_key_in(file, entry.key);
        texts.add_named(None, name, &hidden_if(is_secret, &secrets.mark(entry.key, &entry.value)));
    }
    texts
}

/// Collects the secrets that tokens produce, as in `password: "%{lookup('shared')}"`.
fn in_lookups(filter: &PublishingFilter, site: &Site, key: &IndexedKey) -> SecretTexts {
    let guesses = filter.guesses.as_ref();
    let is_secret_token = |leaf: &Value| {
        let is_guessed =
            |judge| matches!(site.guessed_leaves(judge).get(&leaf.origin()), Some(Some(_)));
        let has_token = leaf.as_str().is_some_and(|text| text.contains("%{"));
        leaf.contains_marks() || has_token && guesses.is_some_and(is_guessed)
    };
    let mut has_secret_token = false;
    for written in site.definitions(key) {
        if !written.tokens.keys.is_empty() || !written.tokens.variables.is_empty() {
            let value = site.secrets().mark(key.name.root(), &written.entry.value);
            has_secret_token |= has_leaf(&value, &is_secret_token);
        }
    }
    let mut texts = SecretTexts::default();
    if has_secret_token {
        let question = Question::new(site, &key.name, None);
        let mut seen = HashSet::new();
        for hosts in question.groups() {
            if let Outcome::Value(value) = question.outcome(hosts[0])
                && seen.insert(value.clone())
            {
                texts.add_named(guesses, key.name.as_str(), &value);
            }
        }
    }
    texts
}
