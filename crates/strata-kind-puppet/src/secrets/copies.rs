//! Finds the other places that have the value of a declared secret.
//!
//! A value travels in three ways, and a secret at either end makes the other end one:
//!
//! * A YAML alias shares the leaves of its anchor, which then have the same origin.
//! * A HOCON substitution copies text within its file.
//! * A string that is one token, such as `%{alias('shared')}`, takes the value of another key. A longer
//!   string does not count, because most of its parts are harmless, such as the host in a URL.
//!
//! Each find can lead to more, so the search repeats until it finds nothing new.

use hashbrown::{HashMap, HashSet};
use strata_hiera::LookupKey;
use strata_hiera::index::Reader;
use strata_puppet::Tie;
use strata_site::secrets::{dig, is_harmless_part};
use strata_value::{Key, Origin, Step, Value};

use super::{DeclaredSecrets, is_declared_by};
use crate::code::SecretMember;
use crate::data_file::DataFile;

/// The shortest secret that is searched for inside other strings. A shorter one would be found by chance.
const MIN_CONTAINED_BYTES: usize = 4;

#[derive(Default)]
pub(super) struct Copies {
    /// The root keys whose whole value a secret takes.
    pub keys: HashSet<Key>,
    /// The origins of the leaves that are in a secret too.
    pub leaves: HashSet<Origin>,
}

struct Search<'s> {
    secrets: DeclaredSecrets<'s>,
    copies: Copies,
    is_declared: HashMap<Key, bool>,
}

impl Copies {
    pub(super) fn find(secrets: DeclaredSecrets<'_>) -> Self {
        let files = &secrets.site.hierarchy.files;
        let has_keys_in_tokens =
            |file: &&DataFile| file.tokens.iter().any(|tokens| !tokens.keys.is_empty());
        let referring: Vec<_> = files.iter().filter(has_keys_in_tokens).collect();
        let with_anchors = files.iter().filter(|file| file.text.text().contains('&'));
        let shared: Vec<_> = with_anchors.map(|file| (file, shared_leaves(file))).collect();
        let substituting = |file: &&DataFile| {
            file.reader == Some(Reader::Hocon) && file.text.text().contains("${")
        };
        let substituting: Vec<_> = files.iter().filter(substituting).collect();

        let mut search = Search { secrets, copies: Self::default(), is_declared: HashMap::new() };
        for file in files.iter().filter(|file| file.text.text().contains("-----BEGIN ")) {
            search.copies.add_lines_of_keys(file);
        }
        loop {
            let before = search.copies.len();
            for file in &referring {
                search.follow_tokens(file);
            }
            for (file, leaves) in &shared {
                for (origin, key) in leaves {
                    if search.is_whole(file, *key) {
                        search.copies.leaves.insert(*origin);
                    }
                }
            }
            for file in &substituting {
                search.follow_substitutions(file);
            }
            // This comes last, because the questions above may have searched further modules.
            for member in secrets.site.code.sensitive_members() {
                search.add_member(member);
            }
            if search.copies.len() == before {
                return search.copies;
            }
        }
    }

    /// Adds each line of a private key that is written as a list of lines.
    ///
    /// Only the first line shows what it is, and a lookup or a loop can take the others alone.
    fn add_lines_of_keys(&mut self, file: &DataFile) {
        for (_, _, entry) in file.entries() {
            entry.value.visit(&mut |_, part| {
                if strata_value::secret_content::is_key_in_lines(part) {
                    self.leaves.extend(part.leaves().map(|(_, line)| line.origin()));
                }
            });
        }
        self.leaves.remove(&Origin::NONE);
    }

    fn len(&self) -> usize {
        self.keys.len() + self.leaves.len()
    }
}

impl Search<'_> {
    /// Whether a root key's whole value is a secret, as far as the search has come.
    fn is_whole(&mut self, file: &DataFile, key: Key) -> bool {
        let secrets = self.secrets;
        let is_declared = || secrets.is_declared(&secrets.site.key(key));
        self.copies.keys.contains(&key)
            || *self.is_declared.entry(key).or_insert_with(is_declared)
            || !file.is_read && is_declared_by(file, key)
    }

    /// For each secret that is a single token, such as `%{alias('shared')}`, adds the key that it looks up.
    fn follow_tokens(&mut self, file: &DataFile) {
        for (at, _, entry) in file.entries() {
            let tokens = &file.tokens[at].keys;
            if tokens.is_empty() {
                continue;
            }
            let is_whole = self.is_whole(file, entry.key);
            if !is_whole && self.copies.leaves.is_empty() {
                continue;
            }
            let leaves =
                entry.value.leaves().filter(|(_, leaf)| leaf.as_str().is_some_and(is_one_token));
            let origins: HashSet<_> = leaves.map(|(_, leaf)| leaf.origin()).collect();
            for token in tokens.iter().filter(|token| origins.contains(&token.origin)) {
                if is_whole || self.copies.leaves.contains(&token.origin) {
                    self.add_source(&token.name);
                }
            }
        }
    }

    /// Adds the leaves of a member that code makes secret, as `Sensitive($config['password'])` does.
    ///
    /// The keys of a map cannot be marked. So if the whole member is secret and has a map, its root key is added.
    fn add_member(&mut self, member: &SecretMember) {
        let SecretMember { key, tie } = member;
        for file in &self.secrets.site.hierarchy.files {
            let Some(root) = file.map.get(key.root()) else { continue };
            for (path, leaf) in dig(root, key.segments()).into_iter().flat_map(Value::leaves) {
                if *tie != Tie::Whole && is_harmless_part(leaf) {
                    continue;
                }
                let has_names = path.steps().iter().any(|step| matches!(step, Step::Key(_)));
                if leaf.origin() == Origin::NONE || has_names && *tie == Tie::Whole {
                    self.copies.keys.insert(key.root());
                } else {
                    self.copies.leaves.insert(leaf.origin());
                }
            }
        }
    }

    /// Adds a key, or for a dotted one, the leaves below its path.
    fn add_source(&mut self, source: &LookupKey) {
        if source.segments().is_empty() {
            self.copies.keys.insert(source.root());
            return;
        }
        let site = self.secrets.site;
        for written in site.definitions(&site.key(source.root())) {
            let parts = dig(&written.entry.value, source.segments());
            let leaves = parts.into_iter().flat_map(Value::leaves);
            self.copies.leaves.extend(leaves.map(|(_, leaf)| leaf.origin()));
        }
        self.copies.leaves.remove(&Origin::NONE);
    }

    /// Adds the leaves of a HOCON file that contain the text of a secret. A `${…}` leaves no other trace in a value.
    fn follow_substitutions(&mut self, file: &DataFile) {
        let mut leaves = Vec::new();
        let mut secret_texts = Vec::new();
        for (_, _, entry) in file.entries() {
            let is_whole = self.is_whole(file, entry.key);
            for (_, leaf) in entry.value.leaves() {
                let Some(text) = text_of(leaf) else { continue };
                if is_whole || self.copies.leaves.contains(&leaf.origin()) {
                    secret_texts.push(text.clone());
                }
                leaves.push((leaf.origin(), text));
            }
        }
        for (origin, text) in leaves {
            let is_in_text = |secret: &String| {
                *secret == text || secret.len() >= MIN_CONTAINED_BYTES && text.contains(secret)
            };
            if origin != Origin::NONE && secret_texts.iter().any(is_in_text) {
                self.copies.leaves.insert(origin);
            }
        }
    }
}

/// Lists the leaves that are in several root keys, once with each key.
fn shared_leaves(file: &DataFile) -> Vec<(Origin, Key)> {
    let mut owners = HashMap::new();
    let mut shared = Vec::new();
    for (_, _, entry) in file.entries() {
        for (_, leaf) in entry.value.leaves().filter(|(_, leaf)| leaf.origin() != Origin::NONE) {
            let first = *owners.entry(leaf.origin()).or_insert(entry.key);
            if first != entry.key {
                shared.extend([(leaf.origin(), first), (leaf.origin(), entry.key)]);
            }
        }
    }
    shared
}

fn is_one_token(text: &str) -> bool {
    text.trim().strip_circumfix("%{", '}').is_some_and(|inner| !inner.contains('}'))
}

fn text_of(leaf: &Value) -> Option<String> {
    match leaf.kind() {
        strata_value::Kind::Int(number) => Some(number.to_string()),
        _ => leaf.as_str().filter(|text| !text.is_empty()).map(str::to_owned),
    }
}
