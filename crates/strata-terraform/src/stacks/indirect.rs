//! Checks whether a stack can get the path of a file from its data or its templates.
//!
//! Suppose that `shop/main.tf` reads `shop/config.json`, which has the string `../dns/zone.txt`. No
//! code of the shop has an [exit](super::outlook), and yet it may read that file. So this module
//! collects the exits of every file in the directories of the stack, then the exits of the files
//! that these lead to, and so on.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::Entries;
use strata_files::path::{self, below};

use super::outlook::{Exits, ModuleTextScan, may_lead_to};
use super::{Reach, StackDefinition, Survey};

/// The most entries to read below a hidden or linked directory. If it has more, assume that its
/// files name any path.
const MAX_ENTRIES: usize = 500;

impl Survey<'_> {
    /// Whether the data or the templates of a stack may name one of some paths outside its directories.
    ///
    /// An exit that may lead anywhere counts only for `data`. It is hardly meant for one of the `others`, such as code.
    pub fn may_name_in_data(
        &self,
        stack: &StackDefinition,
        reach: &Reach,
        data: &[&str],
        others: &[&str],
    ) -> bool {
        // Code can cut an absolute path, instead of adding `..` to it.
        if !data.is_empty() && self.may_have_absolute_path(reach) {
            return true;
        }
        let mut exits = reach.exits.clone();
        exits.extend(&reach.passed_exits);
        for text in stack.vars.iter().chain(stack.environment.values()) {
            exits.extend(&Exits::of(text));
        }
        // These are positions in `other_files`.
        let mut pending = Vec::new();
        for directory in reach.directories.iter().chain(&reach.passed) {
            let find = || self.positions_where(|path| below(directory, path).is_some());
            pending.extend_from_slice(&self.files_below.get_or_init(directory.clone(), find));
        }
        let mut read = BTreeSet::new();
        loop {
            let known = exits.without_any_path();
            if data.iter().any(|path| exits.may_lead_to(path))
                || others.iter().any(|path| known.may_lead_to(path))
            {
                return true;
            }
            for exit in known.iter() {
                let find = || self.positions_where(|path| may_lead_to(exit, path));
                pending.extend_from_slice(&self.files_behind.get_or_init(exit.to_owned(), find));
            }
            pending.retain(|position| read.insert(*position));
            if pending.is_empty() {
                return false;
            }
            for position in pending.drain(..) {
                exits.extend(self.exits_of_file(position));
            }
        }
    }

    fn positions_where(&self, is_wanted: impl Fn(&str) -> bool) -> Arc<[usize]> {
        let files = &self.listing.other_files;
        (0..files.len()).filter(|position| is_wanted(&files[*position])).collect()
    }

    /// Whether a module of a stack may get an absolute path. A module that the survey has not read may.
    fn may_have_absolute_path(&self, reach: &Reach) -> bool {
        reach.directories.iter().any(|directory| match self.modules.get(directory.as_str()) {
            Some(module) => ModuleTextScan::of(&module.declared).has_absolute_path,
            None => true,
        })
    }

    /// Returns the exits of one of the listing's other files. For a directory, they cover all files below it.
    fn exits_of_file(&self, position: usize) -> &Exits {
        self.exits_of_files[position].get_or_init(|| {
            let mut exits = Exits::default();
            let mut pending = vec![self.repository.locate(&self.listing.other_files[position])];
            for _ in 0..MAX_ENTRIES {
                let Some(path) = pending.pop() else { return exits };
                if let Ok(Some(bytes)) = self.files.read(&path, u64::MAX) {
                    // Terraform's functions refuse a text that is not UTF-8.
                    exits.extend(&Exits::of_data(std::str::from_utf8(&bytes).unwrap_or_default()));
                } else if let Ok(Some(names)) = self.files.list(&path, Entries::All) {
                    pending.extend(names.iter().map(|name| path::join(&path, name)));
                } else {
                    break;
                }
            }
            // There are too many entries, or one cannot be read.
            exits.allow_any_path();
            exits
        })
    }
}
