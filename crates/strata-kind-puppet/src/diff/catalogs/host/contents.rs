//! Shows each change of a file once, as its lines.
//!
//! The module `concat` assembles a file from fragments. One changed line of a fragment changes
//! `Concat::Fragment[a]` and `Concat_fragment[a]`, and neither names the file. So both are marked as
//! repeated, and the assembled file gets an edit of its own.

use hashbrown::{HashMap, HashSet};
use strata_files::OldAndNew;
use strata_puppet::catalog::{Resource, forms};
use strata_site::diff::{Change, Edit, Kind, Role};
use strata_value::{Key, Value};

use super::HostPair;
use super::attributes::newest_condition;
use crate::catalog::concat::{self, assemble, belongs};
use crate::catalog::{has_lines, reason_of};
use crate::diff::catalogs::changes::{SideLocation, catalog_change};
use crate::diff::catalogs::contents::of_contents;
use crate::diff::catalogs::order::declarer;

/// The start of the types `Concat_file` and `Concat_fragment`.
const CONCAT_PREFIX: &str = "Concat_";

impl HostPair<'_> {
    /// Compares an attribute line by line. Returns `None` if it has a single line, or is a secret as a whole.
    pub(super) fn edit_of_texts(
        &self,
        resources: OldAndNew<&Resource>,
        name: Key,
        values: OldAndNew<Option<&Value>>,
    ) -> Option<Edit> {
        let old_value = values.old?;
        let new_value = values.new?;
        if !has_lines(old_value) && !has_lines(new_value) {
            return None;
        }
        let contents = OldAndNew {
            old: self.catalogs.old.catalog.content(old_value)?,
            new: self.catalogs.new.catalog.content(new_value)?,
        };
        let edit = of_contents(&resources.new.reference(), name, contents.as_ref())?;
        Some(with_doubt_of_condition(edit, resources))
    }

    /// Adds an edit for each file of `concat` that changes, or has a fragment that changes.
    pub(super) fn add_assembled_files(&mut self) {
        let references = self.changes.iter().map(|change| &change.edit.key);
        let changed_references: HashSet<_> =
            references.filter(|key| key.starts_with(CONCAT_PREFIX)).cloned().collect();
        if changed_references.is_empty() {
            return;
        }
        let is_changed = |resource: &&Resource| {
            resource.ty.starts_with(CONCAT_PREFIX)
                && changed_references.contains(&resource.reference())
        };
        let OldAndNew { old, new } = self.resources();
        let changed_parts: Vec<_> = old.iter().chain(new).filter(is_changed).collect();
        for file in new.iter().filter(|file| is_written_by_concat(file)) {
            let is_affected = is_changed(&file)
                || changed_parts.iter().any(|part| belongs(part, file) == Some(true));
            if is_affected
                && let Some(earlier) =
                    old.iter().find(|old| is_written_by_concat(old) && old.title == file.title)
            {
                self.add_assembled_file(OldAndNew { old: earlier, new: file });
            }
        }
    }

    fn add_assembled_file(&mut self, files: OldAndNew<&Resource>) {
        let fleets = self.comparison.fleets;
        let old = assemble(self.catalogs.old, fleets.old.tree(self.hosts.old), files.old);
        let new = assemble(self.catalogs.new, fleets.new.tree(self.hosts.new), files.new);
        // If the doubts differ, one side may leave out a fragment. That would look like a certain change, so add no edit.
        if old.doubts != new.doubts {
            return;
        }
        let reference = format!("Concat[{}]", new.path);
        let contents = OldAndNew { old: &old.content, new: &new.content };
        let Some(edit) = of_contents(&reference, Key::new("content"), contents) else {
            return;
        };
        let mut fragments = HashSet::new();
        for fragment in old.fragments.iter().chain(&new.fragments) {
            // An exported fragment matters to other hosts too, so its own change is not marked as repeated.
            if !fragment.is_exported {
                fragments.insert(fragment.reference());
                fragments.insert(format!("Concat::Fragment[{}]", forms::bare(&fragment.title)));
            }
        }
        let edit = Edit { role: Role::Assembled, ..with_doubt_of_condition(edit, files) };
        let mut assembled = catalog_change(edit, self.causes.only_key(), SideLocation::NONE);
        self.absorb_fragments(&fragments, &mut assembled);
        self.changes.push(assembled);
    }

    /// Marks the changes of some fragments as repeated. Their file gets their locations, and their cause if they agree.
    fn absorb_fragments(&mut self, references: &HashSet<String>, file: &mut Change) {
        let mut causes = HashSet::new();
        for change in &mut self.changes {
            if !references.contains(&change.edit.key) || !only_changes_text(&change.edit) {
                continue;
            }
            change.edit.role = Role::Repeated;
            causes.insert(change.edit.cause.clone());
            // `Concat_fragment` is declared inside the module `concat`, and that location helps nobody.
            if change.edit.key.starts_with("Concat::") || change.edit.path.ends_with(".source") {
                file.old_locations.extend(change.old_locations.iter().cloned());
                file.new_locations.extend(change.new_locations.iter().cloned());
            }
        }
        if causes.len() == 1 {
            file.edit.cause = causes.into_iter().next().flatten();
        }
    }

    /// Marks the edit of a class or a defined type as repeated, if a resource in it has the same changed lines.
    ///
    /// For example, `Class[Motd]` only passes its parameter `content` on to `File[/etc/motd]`.
    pub(super) fn mark_passed_texts(&mut self) {
        let mut by_resource: HashMap<&str, Vec<&Edit>> = HashMap::new();
        for Change { edit, .. } in &self.changes {
            if edit.is_excerpt {
                by_resource.entry(&edit.key).or_default().push(edit);
            }
        }
        if by_resource.len() < 2 {
            return;
        }
        let resources = self.resources().new;
        let mut passed = HashSet::new();
        for resource in resources {
            let Some(container) = declarer(resources, resource) else { continue };
            let Some(inner_edits) = by_resource.get(resource.reference().as_str()) else {
                continue;
            };
            let Some(outer_edits) = by_resource.get(container.reference().as_str()) else {
                continue;
            };
            for outer in outer_edits {
                if inner_edits.iter().any(|inner| has_same_lines(outer, inner)) {
                    passed.insert(outer.path.clone());
                }
            }
        }
        drop(by_resource);
        for change in &mut self.changes {
            if passed.contains(&change.edit.path) {
                change.edit.role = Role::Repeated;
            }
        }
    }
}

fn has_same_lines(outer: &Edit, inner: &Edit) -> bool {
    outer.old == inner.old && outer.new == inner.new && outer.doubt == inner.doubt
}

/// Gives an edit a doubt if an opaque value decides whether the host gets its resource.
fn with_doubt_of_condition(mut edit: Edit, resources: OldAndNew<&Resource>) -> Edit {
    if edit.doubt.is_none() {
        edit.doubt = newest_condition(resources).map(reason_of);
    }
    edit
}

fn is_written_by_concat(file: &Resource) -> bool {
    file.ty == concat::FILE
        && file.parameter("ensure").is_none_or(|ensure| ensure.as_str() == Some("present"))
}

/// Whether the edit of a fragment does nothing but change the text of its file.
fn only_changes_text(edit: &Edit) -> bool {
    match &edit.path[edit.key.len()..] {
        // The whole fragment comes or goes.
        "" => edit.kind != Kind::Changed,
        attribute => matches!(attribute, ".content" | ".source" | ".order"),
    }
}
