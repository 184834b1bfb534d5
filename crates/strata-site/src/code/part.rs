//! Reads a part of the code, for a question that few files can answer.

use memchr::memmem::Finder;
use strata_hiera::Tree;

use super::file::lossy;
use super::layout::{Layout, Place};
use super::{Code, CodeFile};
use crate::parallel;

impl Code {
    /// Parses only the files that have a word, in any case. It can go on to those that name an alias in one of them.
    pub(crate) fn read_part(tree: &Tree, word: &str, follows_aliases: bool) -> Self {
        let layout = Layout::find(tree);
        let lower_case = |place: &Place| {
            let bytes = tree.files().read(&place.path, u64::MAX).ok().flatten();
            let bytes = bytes.as_deref().unwrap_or_default();
            // In UTF-16, a zero is next to each letter.
            if bytes.contains(&0) {
                lossy(bytes).to_ascii_lowercase().into_bytes()
            } else {
                bytes.to_ascii_lowercase()
            }
        };
        let mut texts = parallel::map_cheap(&layout.places, lower_case);
        let mut files: Vec<_> = layout.places.iter().map(CodeFile::empty).collect();
        let mut words = vec![word.to_ascii_lowercase()];
        while let Some(word) = words.pop() {
            let finder = Finder::new(&word);
            let wanted: Vec<_> =
                (0..texts.len()).filter(|at| finder.find(&texts[*at]).is_some()).collect();
            let parsed =
                parallel::map_cheap(&wanted, |at| CodeFile::read(tree, &layout.places[*at]));
            for (at, file) in wanted.into_iter().zip(parsed) {
                if follows_aliases {
                    let names =
                        file.found.aliases.iter().map(|it| it.name.trim_start_matches("::"));
                    words.extend(names.map(str::to_lowercase));
                }
                texts[at].clear();
                files[at] = file;
            }
        }
        Self::of_files(layout, files)
    }
}
