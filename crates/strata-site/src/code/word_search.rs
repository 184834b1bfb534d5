//! Finds the files whose text has a name. A filter for each file spares most of them the search.

use std::hash::BuildHasher as _;
use std::sync::{Arc, LazyLock};

use hashbrown::DefaultHashBuilder;
use memchr::memmem::Finder;

use super::LazyCode;

/// A manifest with 200 distinct words sets one bit in twenty.
const BITS: usize = 4096;

/// The text of a file, also if it has an error or no known language.
pub(crate) struct Searchable {
    pub text: Arc<str>,
    /// Whether it may read the attribute of a resource, as in `File['a']['mode']`.
    pub reads_attributes: bool,
    /// Whether it may compute the name of a variable.
    pub computes_variables: bool,
    /// A Bloom filter, with one bit for each word.
    words: Box<[u64; BITS / 64]>,
}

impl LazyCode {
    /// Takes the position of a file.
    pub(crate) fn text_at(&self, position: usize) -> &str {
        &self.searchable(position).text
    }

    /// Lists the positions of the files that may have all words of a name, and whose texts `fit`.
    fn files_with(&self, name: &str, fit: impl Fn(&str) -> bool) -> Vec<usize> {
        let bits: Vec<_> = bits_of(name).collect();
        let mut positions = Vec::new();
        for position in 0..self.files.len() {
            let Searchable { text, words, .. } = self.searchable(position);
            if bits.iter().all(|bit| words[bit / 64] & (1 << (bit % 64)) != 0) && fit(text) {
                positions.push(position);
            }
        }
        positions
    }

    /// Lists the files in which a name is between two texts that `fit`. It must not be the start of a longer word.
    pub(crate) fn files_naming(&self, name: &str, fit: impl Fn(&str, &str) -> bool) -> Vec<usize> {
        let finder = Finder::new(name);
        self.files_with(name, |text| {
            finder.find_iter(text.as_bytes()).any(|at| {
                let after = &text[at + name.len()..];
                !after.bytes().next().is_some_and(is_in_word) && fit(&text[..at], after)
            })
        })
    }

    pub(crate) fn searchable(&self, position: usize) -> &Searchable {
        let file = &self.files[position];
        file.searchable.get_or_init(|| {
            // The index has reported a file that cannot be read.
            let read = || Some(Arc::clone(self.file(&file.place.path, u64::MAX).ok()??.source()));
            let source = file.source.clone().or_else(read);
            Searchable::new(source.map(|it| Arc::clone(it.text())).unwrap_or_default())
        })
    }
}

impl Searchable {
    fn new(text: Arc<str>) -> Self {
        let mut words = Box::new([0; BITS / 64]);
        for bit in bits_of(&text) {
            words[bit / 64] |= 1 << (bit % 64);
        }
        let follows_reference = |(at, _): (usize, &str)| {
            let before_title = text[..at].rsplit_once('[').map_or("", |(it, _)| it);
            let ty = before_title.bytes().rev().take_while(|it| is_in_word(*it)).last();
            ty.is_some_and(|first| first.is_ascii_uppercase())
        };
        let reads_attributes =
            text.contains("getparam") || text.match_indices("][").any(follows_reference);
        let computes_variables =
            text.split("getvar(").skip(1).any(|it| !it.trim_start().starts_with('\''));
        Self { text, reads_attributes, computes_variables, words }
    }
}

/// `web::port` has two words.
fn bits_of(text: &str) -> impl Iterator<Item = usize> {
    static HASHER: LazyLock<DefaultHashBuilder> = LazyLock::new(DefaultHashBuilder::default);
    let words = text.as_bytes().split(|byte| !is_in_word(*byte)).filter(|it| !it.is_empty());
    words.map(|word| (HASHER.hash_one(word) % BITS as u64) as usize)
}

const fn is_in_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}
