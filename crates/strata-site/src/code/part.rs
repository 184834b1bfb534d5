//! Reads a part of the code, for a question that few files can answer.

use memchr::memmem::Finder;
use strata_files::Contents;
use strata_hiera::Tree;

use super::file::lossy;
use super::layout::{Layout, Place};
use super::{Code, CodeFile};
use crate::parallel;

impl Code {
    /// Parses only the files that have a word, in any case.
    ///
    /// If it `is_type`, it needs a capital first, and the search goes on to the files that name an alias in one of them.
    /// Few sites have such an alias, so reading the files again for it costs less than keeping them all.
    pub(crate) fn read_part(tree: &Tree, word: &str, is_type: bool) -> Self {
        let layout = Layout::find(tree);
        let mut files: Vec<_> = layout.places.iter().map(CodeFile::empty).collect();
        let mut unread: Vec<_> = (0..files.len()).collect();
        let mut words = vec![word.to_ascii_lowercase()];
        while !words.is_empty() {
            let finders: Vec<_> = words.iter().map(Finder::new).collect();
            let found = parallel::map_cheap(&unread, |at| {
                let place = &layout.places[*at];
                let text = bytes_of(tree, place);
                let lower_case = text.to_ascii_lowercase();
                let mut starts = finders.iter().flat_map(|finder| finder.find_iter(&lower_case));
                let is_wanted = starts.any(|at| !is_type || text[at].is_ascii_uppercase());
                is_wanted.then(|| CodeFile::read(tree, place))
            });
            words = Vec::new();
            for (at, file) in std::mem::take(&mut unread).into_iter().zip(found) {
                let Some(file) = file else {
                    unread.push(at);
                    continue;
                };
                if is_type {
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

fn bytes_of(tree: &Tree, place: &Place) -> Vec<u8> {
    let contents = tree.files().read(&place.path, u64::MAX).ok().flatten();
    let bytes = contents.map(Contents::into_vec).unwrap_or_default();
    // In UTF-16, a zero is next to each letter.
    if memchr::memchr(0, &bytes).is_some() { lossy(&bytes).into_bytes() } else { bytes }
}
