//! Finds the files whose text has a name. A filter for each file spares most of them the search.

use std::hash::BuildHasher as _;
use std::sync::{Arc, LazyLock};

use hashbrown::DefaultHashBuilder;
use memchr::memmem::Finder;
use strata_puppet::Language;
use strata_puppet::follow::Survey;

use super::{CodeFile, LazyCode};
use crate::parallel;

/// A manifest with 200 distinct words sets one bit in twenty.
const BITS: usize = 4096;

/// The text of a file, also if it has an error or no known language.
pub(crate) struct Searchable {
    pub text: Arc<str>,
    pub survey: Survey,
    words: Box<Filter>,
}

/// A Bloom filter, with one bit for each word.
type Filter = [u64; BITS / 64];

/// The filter and the text of each file. One list of them is several times as fast to search as the files.
pub(crate) struct WordSearch<'c>(Vec<(&'c Filter, &'c str)>);

impl LazyCode {
    /// Takes the position of a file.
    pub(crate) fn text_at(&self, position: usize) -> &str {
        &self.searchable(position).text
    }

    /// Reads the files that no search has seen yet, on all cores.
    pub(crate) fn word_search(&self) -> WordSearch<'_> {
        let mut unseen: Vec<_> = (0..self.files.len()).collect();
        unseen.retain(|it| self.files[*it].searchable.get().is_none());
        parallel::map_deep(&unseen, |it| self.searchable(*it));
        let files = (0..self.files.len()).map(|it| self.searchable(it));
        WordSearch(files.map(|it| (&*it.words, &*it.text)).collect())
    }

    pub(crate) fn searchable(&self, position: usize) -> &Searchable {
        let file = &self.files[position];
        file.searchable.get_or_init(|| {
            // The index has reported a file that cannot be read.
            let read = || Some(Arc::clone(self.file(&file.place.path, u64::MAX).ok()??.source()));
            let source = file.source.clone().or_else(read);
            let text = source.map(|it| Arc::clone(it.text())).unwrap_or_default();
            let mut words = Box::new([0; BITS / 64]);
            for bit in bits_of(&text) {
                words[bit / 64] |= 1 << (bit % 64);
            }
            Searchable { survey: self.survey(file, &text), text, words }
        })
    }

    fn survey(&self, file: &CodeFile, text: &str) -> Survey {
        let place = &file.place;
        let home = place.path.rsplit_once(&format!("{}/", place.directory)).map_or("", |it| it.0);
        let is_in_module =
            |below: &str| !matches!(self.file(&format!("{home}{below}"), u64::MAX), Ok(None));
        // `template` renders a file of any name.
        Survey::of(&place.path, text, place.language.unwrap_or(Language::Erb), &is_in_module)
    }
}

impl WordSearch<'_> {
    /// Lists the files in which a name is between two texts that `fit`. It must not be the start of a longer word.
    pub(crate) fn files_naming(&self, name: &str, fit: impl Fn(&str, &str) -> bool) -> Vec<usize> {
        self.find(name, fit).collect()
    }

    pub(crate) fn files_with_word(&self, word: &str) -> impl Iterator<Item = usize> {
        self.find(word, |before, _| !before.bytes().next_back().is_some_and(is_in_word))
    }

    fn find(&self, name: &str, fit: impl Fn(&str, &str) -> bool) -> impl Iterator<Item = usize> {
        let bits: Vec<_> = bits_of(name).collect();
        let finder = Finder::new(name);
        (0..self.0.len()).filter(move |position| {
            let (words, text) = self.0[*position];
            let fits_at = |at: usize| {
                let after = &text[at + name.len()..];
                !after.bytes().next().is_some_and(is_in_word) && fit(&text[..at], after)
            };
            let may_have_words = bits.iter().all(|bit| words[bit / 64] & (1 << (bit % 64)) != 0);
            may_have_words && finder.find_iter(text.as_bytes()).any(fits_at)
        })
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
