//! Reads a part of the code, for a question that few files can answer.

use memchr::memmem::Finder;
use strata_files::Contents;
use strata_hiera::Tree;

use super::file::lossy;
use super::layout::{Layout, Place};
use super::{Code, CodeFile};
use crate::parallel;

impl Code {
    /// Parses only the files that have a word, in any case. It can go on to those that name an alias in one of them.
    ///
    /// Few sites have such an alias, so reading the files again for it costs less than keeping them all.
    pub(crate) fn read_part(tree: &Tree, word: &str, follows_aliases: bool) -> Self {
        let layout = Layout::find(tree);
        let mut files: Vec<_> = layout.places.iter().map(CodeFile::empty).collect();
        let mut unread: Vec<_> = (0..files.len()).collect();
        let mut words = vec![word.to_ascii_lowercase()];
        while !words.is_empty() {
            let finders: Vec<_> = words.iter().map(Finder::new).collect();
            let found = parallel::map_cheap(&unread, |at| {
                let place = &layout.places[*at];
                let text = lower_case(tree, place);
                let is_wanted = finders.iter().any(|finder| finder.find(&text).is_some());
                is_wanted.then(|| CodeFile::read(tree, place))
            });
            words = Vec::new();
            for (at, file) in std::mem::take(&mut unread).into_iter().zip(found) {
                let Some(file) = file else {
                    unread.push(at);
                    continue;
                };
                if follows_aliases {
                    let names =
                        file.found.aliases.iter().map(|it| it.name.trim_start_matches("::"));
                    words.extend(names.map(str::to_lowercase));
                }
                files[at] = file;
            }
        }
        Self::of_files(layout, files)
    }
}

fn lower_case(tree: &Tree, place: &Place) -> Vec<u8> {
    let contents = tree.files().read(&place.path, u64::MAX).ok().flatten();
    let mut bytes = contents.map(Contents::into_vec).unwrap_or_default();
    // In UTF-16, a zero is next to each letter.
    if bytes.contains(&0) {
        bytes = lossy(&bytes).into_bytes();
    }
    bytes.make_ascii_lowercase();
    bytes
}
