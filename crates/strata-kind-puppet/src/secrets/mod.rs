//! Finds the declared secrets of a Hiera site.
//!
//! There are three ways to be one. Take this data, and a class `db (Sensitive[String] $password)`:
//!
//! ```yaml
//! shared: &login orchid
//! backup::login: *login
//! db::password: "%{alias('shared')}"
//! db::url: "postgres://app:%{lookup('shared')}@db"
//! ```
//!
//! 1. `db::password` is *declared* secret: by its type here, or else by `lookup_options`, by a call
//!    of `Sensitive(…)`, or by a filter of git.
//! 2. The others are *copies*. `shared` is the source of the alias, `backup::login` has the same anchor,
//!    and a token takes the value into `db::url`. See `copies`.
//! 3. Whatever its key, a string can be a secret by its [`content`], as a URL with a password is.

mod copies;
mod excerpts;
pub(crate) mod published;
mod tokens;

use std::borrow::Cow;
use std::sync::OnceLock;

use strata_value::{Key, Value};

use super::Site;
use super::data_file::DataFile;
use super::hierarchy::is_searched_for;
use super::keys::{IndexedKey, Keys, Link};
use copies::Copies;
use strata_site::model::marks::hidden_if;
use strata_site::secrets::{content, is_suspect_path};

/// Knows the declared secrets of one site.
#[derive(Clone, Copy)]
pub struct DeclaredSecrets<'s> {
    site: &'s Site,
}

/// What is known so far about the secrets of a site.
pub(crate) struct Verdicts {
    /// For each key of the index, the result of [`DeclaredSecrets::of_key`].
    of_keys: Vec<OnceLock<bool>>,
    copies: OnceLock<Copies>,
    guessed: OnceLock<published::GuessedLeaves>,
}

impl Verdicts {
    pub(crate) fn new(keys: &Keys) -> Self {
        Self {
            of_keys: vec![OnceLock::new(); keys.all.len()],
            copies: OnceLock::new(),
            guessed: OnceLock::new(),
        }
    }
}

impl Site {
    pub(crate) const fn secrets(&self) -> DeclaredSecrets<'_> {
        DeclaredSecrets { site: self }
    }
}

impl<'s> DeclaredSecrets<'s> {
    /// Whether a root key's whole value is a secret, for any host. Other keys may have secret leaves.
    pub(crate) fn of_key(self, key: Key) -> bool {
        let judge = || {
            let own = self.site.key(key);
            let references = self.site.inputs(&own).references;
            let leaks = |reference: &Key| self.leaks_into_tokens(&self.site.key(*reference));
            self.is_whole(&own) || references.iter().any(leaks)
        };
        match self.site.keys.positions.get(&key) {
            Some(at) => *self.site.verdicts.of_keys[*at].get_or_init(judge),
            None => judge(),
        }
    }

    /// Like [`Self::of_key`], but also true if code makes a member secret, as `Sensitive($config['password'])` does.
    ///
    /// In a value from a data file, that member is found by its origin. Use this for text and for other values.
    pub(crate) fn of_key_or_member(self, key: Key) -> bool {
        self.of_key(key)
            || key.as_str().is_some_and(|name| self.site.code.has_sensitive_member(name))
    }

    /// Like [`Self::of_key`], also for a file that no host reads, whose options are not in the index.
    pub(crate) fn of_key_in(self, file: &DataFile, key: Key) -> bool {
        self.of_key(key) || is_declared_by(file, key)
    }

    /// Marks all secrets in a value of a root key.
    pub(crate) fn mark(self, key: Key, value: &Value) -> Value {
        hidden_if(self.of_key(key), &self.mark_leaves(value))
    }

    /// Marks the leaves that are secrets under any key.
    pub(crate) fn mark_leaves(self, value: &Value) -> Value {
        let value = content::mark(value);
        if self.copies().leaves.is_empty() {
            return value;
        }
        value.map_leaves(|leaf| self.is_copy(leaf).then(|| hidden_if(true, leaf)))
    }

    /// Whether a leaf of a data file is a secret under any key.
    pub(crate) fn is_secret_leaf(self, leaf: &Value) -> bool {
        self.is_copy(leaf) || leaf.as_str().is_some_and(content::is_secret)
    }

    /// Whether any value of these keys has a secret leaf, even one that loses.
    pub(crate) fn may_reach(self, keys: &[Cow<'_, IndexedKey>]) -> bool {
        keys.iter().any(|key| self.has_leaf(key, |leaf| self.is_secret_leaf(leaf)))
    }

    /// Whether another site with the same files marks the values of some keys as this one does.
    pub(crate) fn agrees_with(self, other: Self, keys: &[Key]) -> bool {
        keys.is_empty()
            || self.copies().leaves == other.copies().leaves
                && keys.iter().all(|key| {
                    self.of_key(*key) == other.of_key(*key)
                        && self.of_key_or_member(*key) == other.of_key_or_member(*key)
                })
    }

    /// Whether `lookup_options` convert a key to `Sensitive` for any host, or might if their files were not broken.
    pub(crate) fn is_converted(self, key: &IndexedKey) -> bool {
        let invalid_layers = &self.site.hierarchy.invalid_layers;
        key.options.iter().any(|link| self.may_convert(*link))
            || invalid_layers.iter().any(|layer| is_searched_for(layer, &key.name))
    }

    /// Whether the key is declared secret, or is a copy of such a key. Its tokens do not count.
    fn is_whole(self, key: &IndexedKey) -> bool {
        self.is_declared(key) || self.copies().keys.contains(&key.name.root())
    }

    fn is_declared(self, key: &IndexedKey) -> bool {
        self.is_converted(key) || self.is_declared_outside(key)
    }

    /// Whether something that Hiera does not see makes the key a secret.
    fn is_declared_outside(self, key: &IndexedKey) -> bool {
        self.site.code.is_sensitive(key.name.as_str())
            || self.site.definitions(key).any(|written| written.file.is_secret)
    }

    /// Whether a token that looks up a key can put a secret into a string without marking it.
    fn leaks_into_tokens(self, key: &IndexedKey) -> bool {
        if self.is_declared_outside(key) {
            return true;
        }
        // Hiera gives a token only a placeholder for a converted value. So a key that is converted for every host leaks nothing.
        let is_for_all =
            |link: &Link| self.site.is_read_by_all(*link) && self.site.is_certain(*link);
        let is_always_converted = key.options.iter().all(|link| self.may_convert(*link))
            && key.options.iter().any(is_for_all);
        !is_always_converted
            && (self.is_whole(key) || self.has_leaf(key, |leaf| self.is_copy(leaf)))
    }

    fn has_leaf(self, key: &IndexedKey, is_wanted: impl Fn(&Value) -> bool) -> bool {
        let mut values = self.site.definitions(key).map(|written| &written.entry.value);
        values.any(|value| value.leaves().any(|(_, leaf)| is_wanted(leaf)))
    }

    fn is_copy(self, leaf: &Value) -> bool {
        self.copies().leaves.contains(&leaf.origin())
    }

    fn copies(self) -> &'s Copies {
        self.site.verdicts.copies.get_or_init(|| Copies::find(self))
    }

    /// Whether an entry of `lookup_options` converts to `Sensitive`. For a broken file, it is enough to have that word.
    fn may_convert(self, link: Link) -> bool {
        if let Some(entry) = self.site.options_entry(link) {
            return entry.is_secret();
        }
        let text = self.site.hierarchy.file_of_source(link.source).map(|file| file.text.text());
        // A file that cannot be read has no text, and may have any options.
        text.is_some_and(|text| text.is_empty() || text.to_ascii_lowercase().contains("sensitive"))
    }
}

/// Whether a file makes one of its own keys a secret.
fn is_declared_by(file: &DataFile, key: Key) -> bool {
    let name = key.as_str().unwrap_or_default();
    file.is_secret
        || file.options.iter().any(|options| options.is_secret() && options.matches(name))
}

/// Whether a file's name or directory says that it is for secrets.
pub(crate) fn is_suspect_file(file: &DataFile) -> bool {
    is_suspect_path(file.text.name())
}
