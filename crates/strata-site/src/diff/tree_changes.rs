//! Accounts for every file that differs between two revisions: it was compared, or it is a [`Gap`].
//!
//! Each side of each tree says what a changed file is to it. `data/common.yaml` is data that hosts read,
//! so the lookups have covered it. `data/roles/wbe.yaml` is data that no host reads, which gets a note.
//! `manifests/site.pp` is code, and so a gap. `README.md` is none of these, and cannot change a host.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::Changes;
use strata_files::path::PathExt as _;

use super::gaps::{Gap, Gaps};
use super::side::{Side, is_for_tests};
use super::{Diff, is_same_order};
use crate::code::puppetfile;
use crate::fleet::Part;
use crate::hierarchy::{absent, is_data};
use crate::{Fleet, HostId};
use strata_value::Value;

/// The changed files, as far as the trees so far account for them.
pub(super) struct Ledger<'c> {
    changes: &'c Changes,
    gaps: Gaps,
    /// The hosts that read a data file whose content has changed. `None` if a hierarchy has.
    readers: Option<BTreeSet<HostId>>,
    /// The changed data files, by identity.
    data: BTreeMap<&'c str, ChangedData>,
}

struct ChangedData {
    /// The path as the user knows it.
    name: String,
    /// Whether some host reads the file, on either side.
    is_read: bool,
}

impl<'c> Ledger<'c> {
    pub(super) fn of([old, new]: [&Fleet; 2], changes: &'c Changes) -> Self {
        let mut ledger = Self {
            changes,
            gaps: Gaps::new(),
            readers: Some(BTreeSet::new()),
            data: BTreeMap::new(),
        };
        for (old, new) in old.parts.iter().zip(&new.parts) {
            ledger.add([old, new]);
        }
        ledger
    }

    pub(super) fn add_to(&self, diff: &mut Diff) {
        diff.unread = self.unread();
        diff.add_gaps(self.gaps.clone());
    }

    /// Whether a changed file is neither data nor meant for people or tools. Ruby or the server may read it.
    pub(super) fn has_unknown_files(&self) -> bool {
        self.changes.changed.iter().any(|path| {
            !self.data.contains_key(path.as_str()) && !is_incidental(path, self.changes)
        })
    }

    pub(super) fn readers(&self) -> Option<BTreeSet<HostId>> {
        self.readers.clone()
    }

    /// Adds the old and the new state of one tree.
    fn add(&mut self, parts: [&Part; 2]) {
        let sides = parts.map(Side::new);
        for side in &sides {
            for path in &self.changes.changed {
                self.add_changed(side, path);
            }
            self.add_unseen(side);
        }
        for path in &self.changes.changed {
            self.add_readers(parts, &sides, path);
        }
        let mut compared = self.changes.modules.clone();
        compared.retain(|module| sides.iter().all(|side| side.uses_as_listed(module)));
        for line in puppetfile::changed_lines(parts.map(|part| &part.site.tree), &compared) {
            self.add_gap(Gap::Puppetfile, line);
        }
    }

    /// Lists the changed data files that no host reads.
    fn unread(&self) -> BTreeSet<String> {
        let mut unread = BTreeSet::new();
        for file in self.data.values() {
            // A file in a gap may have readers that Strata does not know.
            let is_in_gap = self.gaps.values().any(|items| items.contains(&file.name));
            if !file.is_read && !is_in_gap {
                unread.insert(file.name.clone());
            }
        }
        unread
    }

    fn add_readers(&mut self, parts: [&Part; 2], sides: &[Side<'_>; 2], path: &str) {
        if sides.iter().any(|side| side.configs.contains_key(path)) {
            self.readers = None;
        }
        let Some(readers) = &mut self.readers else { return };
        let ids = sides.each_ref().map(|side| side.files.get(path).copied());
        let content = |at: usize| {
            let file = &sides[at].site.hierarchy.files[ids[at]?];
            file.diagnostics.is_empty().then(|| Value::map(file.map.clone()))
        };
        if let (Some(old), Some(new)) = (content(0), content(1))
            && old == new
            && is_same_order(&old, &new)
        {
            return;
        }
        for (part, id) in parts.into_iter().zip(ids).filter(|(_, id)| id.is_some()) {
            let sources = part.site.hierarchy.sources.iter().filter(|it| it.file == id);
            readers.extend(sources.flat_map(|source| part.in_fleet(&source.hosts)));
        }
    }

    fn add_changed(&mut self, side: &Side<'_>, path: &'c str) {
        let hierarchy = &side.site.hierarchy;
        let name = side.name(path, self.changes);
        if is_data(path) && side.site.code.loads(path) {
            self.add_gap(Gap::Loaded, name.clone());
        }
        if self.changes.absent.iter().any(|submodule| submodule == path) {
            self.add_gap(Gap::Submodule, name);
        } else if let Some(&id) = side.files.get(path) {
            let file = &hierarchy.files[id];
            let name = file.text.name();
            if let Some(gap) = side.gap_of(&hierarchy.levels[hierarchy.named_by[id]]) {
                self.add_gap(gap, name.to_owned());
            } else if file.is_read && file.has_no_keys() {
                self.add_gap(Gap::NoKeys, name.to_owned());
            }
            let unread = ChangedData { name: name.to_owned(), is_read: false };
            self.data.entry(path).or_insert(unread).is_read |= file.is_read;
        } else if let Some(layer) = side.configs.get(path) {
            let levels = hierarchy.levels.iter().filter(|level| level.layer() == layer);
            for level in levels {
                if let Some(gap) = side.gap_of(level) {
                    self.add_gap(gap, name.clone());
                }
                for absent in
                    absent(&side.site.tree, level).into_iter().filter(|it| it.position.is_none())
                {
                    self.add_gap(Gap::Datadir, absent.path);
                }
            }
            self.data.insert(path, ChangedData { name, is_read: true });
        } else if let Some(gap) =
            side.gap_of_unnamed(path).or_else(|| side.gap_of_linked_code(path, self.changes))
        {
            self.add_gap(gap, name);
        } else if is_data(path)
            && !is_incidental(path, self.changes)
            && may_be_deployed(side, &name)
        {
            self.add_gap(Gap::Layout, name);
        } else if is_data(path) && side.is_in_some_tree(path) {
            self.data.entry(path).or_insert(ChangedData { name, is_read: false });
        }
    }

    /// Notes the data that is the same on both sides only because git does not have it.
    fn add_unseen(&mut self, side: &Side<'_>) {
        let Changes { root, changed, untracked, absent, has_working_tree, .. } = self.changes;
        // Installed modules are expected to be outside git.
        let mut own_files: Vec<&Path> = Vec::new();
        for (path, id) in &side.files {
            let file = &side.site.hierarchy.files[*id];
            if file.is_read && !file.layer.is_module() {
                own_files.push(Path::new(path));
            }
        }
        let untracked: BTreeSet<&Path> = untracked.iter().map(Path::new).collect();
        let untracked_around = |file: &Path| file.ancestors().find_map(|up| untracked.get(up));
        let has_no_history = own_files
            .iter()
            .all(|file| !file.starts_with(root) || untracked_around(file).is_some());
        for file in own_files {
            let is_changed = changed.iter().any(|path| Path::new(path) == file);
            // Between two commits, untracked data is no part of the change, unless git has no data at all.
            let unseen = match untracked_around(file) {
                Some(around) if *has_working_tree || has_no_history || is_changed => around,
                None if has_no_history => file,
                _ => continue,
            };
            self.add_gap(Gap::Untracked, side.name(&unseen.slashed(), self.changes));
        }
        // An absent file may have the options that decide whether a change counts. A changed hierarchy
        // may also start or stop reading it.
        if changed
            .iter()
            .any(|path| side.files.contains_key(path) || side.configs.contains_key(path))
        {
            for submodule in absent.iter().filter(|submodule| side.may_have_data(submodule)) {
                self.add_gap(Gap::Submodule, side.name(submodule, self.changes));
            }
        }
    }

    fn add_gap(&mut self, gap: Gap, item: String) {
        self.gaps.entry(gap).or_default().insert(item);
    }
}

/// Whether a file may end up in a `datadir` that the checkout lacks, as `hieradata/a.yaml` in `/etc/puppet/hieradata`.
fn may_be_deployed(side: &Side<'_>, path: &str) -> bool {
    let mut levels = side.site.hierarchy.levels.iter().filter(|level| !level.layer().is_module());
    levels.any(|level| {
        let datadir = level.datadir().0;
        let last = datadir.rsplit('/').find(|name| !name.is_empty() && !name.contains("%{"));
        path.split('/').any(|name| Some(name) == last)
            && !Path::new(path).starts_with(datadir)
            && absent(&side.site.tree, level).iter().any(|it| it.position.is_none())
    })
}

/// Whether a file is a document or a test, or has a name such as `.github`.
pub(super) fn is_incidental(path: &str, changes: &Changes) -> bool {
    let path = Path::new(path);
    let path = path.strip_prefix(&changes.root).unwrap_or(path);
    path.extension().is_some_and(|it| it == "md")
        || is_for_tests(path)
        || path.iter().any(|name| name.as_encoded_bytes().starts_with(b"."))
}
