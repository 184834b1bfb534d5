//! Says whether a stack can get the path of a file from its data or its templates.
//!
//! Suppose that `shop/main.tf` reads `shop/config.json`, which has the string `../dns/zone.txt`. No code of the shop has
//! an [exit](super::outlook), and yet it may read that file. So this takes the exits of every file in the directories of
//! the stack, then those of the files to which these lead, and so on.

use std::collections::BTreeSet;

use strata_files::{Entries, path};

use super::outlook::{Exits, Outlook};
use super::{Reach, StackDefinition, Survey, below};

/// The entries below a hidden or linked directory, beyond which its files may name any path.
const MAX_ENTRIES: usize = 500;

impl Survey<'_> {
    /// Whether the data or the templates of a stack may name one of some paths outside its directories.
    pub fn may_name_in_data(&self, stack: &StackDefinition, reach: &Reach, paths: &[&str]) -> bool {
        let has_absolute_path = |directory: &String| {
            let module = self.modules.get(directory.as_str());
            module.is_none_or(|it| Outlook::of(&it.declared).has_absolute_path)
        };
        // Code can cut an absolute path instead of adding `..`, and Terragrunt has functions for any directory.
        if self.listing.terragrunt_units.contains(&stack.directory)
            || reach.directories.iter().any(has_absolute_path)
        {
            return true;
        }
        let mut exits = reach.exits.clone();
        for text in stack.vars.iter().chain(stack.environment.values()) {
            exits.extend(&Exits::of(text));
        }
        let mut unread: BTreeSet<usize> = (0..self.listing.other_files.len()).collect();
        loop {
            if paths.iter().any(|it| exits.may_lead_to(it)) {
                return true;
            }
            let is_reached = |at: &usize| {
                let path = &self.listing.other_files[*at];
                reach.directories.iter().any(|it| below(it, path).is_some())
                    || !exits.is_empty() && exits.may_lead_to(path)
            };
            let reached: Vec<usize> = unread.iter().copied().filter(is_reached).collect();
            if reached.is_empty() {
                return false;
            }
            for at in reached {
                unread.remove(&at);
                exits.extend(self.exits_of_file(at));
            }
        }
    }

    fn exits_of_file(&self, at: usize) -> &Exits {
        self.exits_of_files[at].get_or_init(|| {
            let mut exits = Exits::default();
            let mut pending = vec![self.repository.locate(&self.listing.other_files[at])];
            for _ in 0..MAX_ENTRIES {
                let Some(path) = pending.pop() else { return exits };
                if let Ok(Some(bytes)) = self.files.read(&path, u64::MAX) {
                    // Terraform's functions refuse a text that is not UTF-8.
                    exits.extend(&exits_of_text(std::str::from_utf8(&bytes).unwrap_or_default()));
                } else if let Ok(Some(names)) = self.files.list(&path, Entries::All) {
                    pending.extend(names.iter().map(|it| path::join(&path, it)));
                } else {
                    break;
                }
            }
            exits.open();
            exits
        })
    }
}

fn exits_of_text(text: &str) -> Exits {
    let mut exits = Exits::of(text);
    let may_be_template = text.contains("${") || text.contains("%{");
    if may_be_template && ["dirname(", "abspath("].iter().any(|it| text.contains(it)) {
        exits.open();
    }
    exits
}
