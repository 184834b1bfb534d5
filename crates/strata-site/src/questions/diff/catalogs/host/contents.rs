//! Shows each change of a file once, as its lines.
//!
//! One changed line of a fragment changes `Concat::Fragment[a]` and `Concat_fragment[a]`, and neither names the file.
//! So both are marked as repeated, and the assembled file gets an edit of its own.

use hashbrown::{HashMap, HashSet};
use strata_puppet::catalog::forms;
use strata_value::{Key, Value};

use super::{HostPair, NEW, OLD, change};
use crate::kinds::puppet::catalog::concat::{self, assemble, belongs};
use crate::kinds::puppet::catalog::{Resource, has_lines, reason_of};
use crate::model::diff::{Edit, Kind, Role};
use crate::questions::diff::catalogs::attributes;

impl HostPair<'_> {
    /// Compares an attribute by lines, if it has several and is a secret as a whole on neither side.
    pub(super) fn edit_of_texts(
        &self,
        resources: [&Resource; 2],
        name: Key,
        values: [Option<&Value>; 2],
    ) -> Option<Edit> {
        let values = [values[OLD]?, values[NEW]?];
        if !values.into_iter().any(has_lines) {
            return None;
        }
        let old = self.catalogs[OLD].catalog.content(values[OLD])?;
        let new = self.catalogs[NEW].catalog.content(values[NEW])?;
        let edit = attributes::of_contents(&resources[NEW].reference(), name, [&old, &new])?;
        Some(under_conditions(edit, resources))
    }

    pub(super) fn add_assembled_files(&mut self) {
        let keys = self.changes.iter().map(|it| &it.edit.key);
        let changed: HashSet<_> = keys.filter(|it| it.starts_with("Concat_")).cloned().collect();
        if changed.is_empty() {
            return;
        }
        let [old, new] = self.catalogs.map(|it| &it.catalog.resources);
        let is_changed =
            |it: &&Resource| it.ty.starts_with("Concat_") && changed.contains(&it.reference());
        let touched: Vec<_> = old.iter().chain(new).filter(is_changed).collect();
        for file in new.iter().filter(|it| is_written(it)) {
            if (is_changed(&file) || touched.iter().any(|it| belongs(it, file) == Some(true)))
                && let Some(earlier) =
                    old.iter().find(|it| is_written(it) && it.title == file.title)
            {
                self.add_assembled([earlier, file]);
            }
        }
    }

    fn add_assembled(&mut self, files: [&Resource; 2]) {
        let [old, new] = [OLD, NEW].map(|side| {
            assemble(
                self.catalogs[side],
                self.sides.fleets[side].tree(self.hosts[side]),
                files[side],
            )
        });
        // A fragment that is left out on one side would look like a certain change.
        if old.doubts != new.doubts {
            return;
        }
        let reference = format!("Concat[{}]", new.path);
        let contents = [&old.content, &new.content];
        let Some(edit) = attributes::of_contents(&reference, Key::new("content"), contents) else {
            return;
        };
        let mut references = HashSet::new();
        // An exported fragment matters to other hosts too.
        for fragment in old.fragments.iter().chain(&new.fragments).filter(|it| !it.is_exported) {
            references.insert(fragment.reference());
            references.insert(format!("Concat::Fragment[{}]", forms::bare(&fragment.title)));
        }
        let edit = Edit { role: Role::Assembled, ..under_conditions(edit, files) };
        let mut assembled = change(edit, self.causes.only_key(), (NEW, None));
        let mut causes = HashSet::new();
        for part in &mut self.changes {
            if references.contains(&part.edit.key) && changes_text(&part.edit) {
                part.edit.role = Role::Repeated;
                causes.insert(part.edit.cause.clone());
                // The other type is declared inside the module `concat`.
                if part.edit.key.starts_with("Concat::") || part.edit.path.ends_with(".source") {
                    assembled.old_locations.extend(part.old_locations.iter().cloned());
                    assembled.new_locations.extend(part.new_locations.iter().cloned());
                }
            }
        }
        if causes.len() == 1 {
            assembled.edit.cause = causes.into_iter().next().flatten();
        }
        self.changes.push(assembled);
    }

    /// Marks the edit of a class or a defined type as repeated, if a resource in it has the same changed lines.
    pub(super) fn mark_passed_texts(&mut self) {
        let texts = self.changes.iter().map(|it| &it.edit).filter(|it| it.is_excerpt);
        let mut by_resource: HashMap<&str, Vec<&Edit>> = HashMap::new();
        for edit in texts {
            by_resource.entry(&edit.key).or_default().push(edit);
        }
        if by_resource.len() < 2 {
            return;
        }
        let resources = &self.catalogs[NEW].catalog.resources;
        let edits_of =
            |it: &Resource| by_resource.get(it.reference().as_str()).into_iter().flatten();
        let mut repeated = HashSet::new();
        for resource in resources {
            let Some(declarer) = resource.declared_by else { continue };
            for inner in edits_of(resource) {
                for outer in edits_of(&resources[declarer]) {
                    if (&outer.old, &outer.new, &outer.doubt)
                        == (&inner.old, &inner.new, &inner.doubt)
                    {
                        repeated.insert(outer.path.clone());
                    }
                }
            }
        }
        drop(by_resource);
        for change in self.changes.iter_mut().filter(|it| repeated.contains(&it.edit.path)) {
            change.edit.role = Role::Repeated;
        }
    }
}

fn under_conditions(mut edit: Edit, resources: [&Resource; 2]) -> Edit {
    if edit.doubt.is_none() {
        edit.doubt = resources.iter().rev().find_map(|it| it.condition.as_ref()).map(reason_of);
    }
    edit
}

fn is_written(file: &Resource) -> bool {
    file.ty == concat::FILE
        && file.parameter("ensure").is_none_or(|it| it.as_str() == Some("present"))
}

/// Whether the edit of a fragment does nothing but change the text of its file.
fn changes_text(edit: &Edit) -> bool {
    match &edit.path[edit.key.len()..] {
        "" => edit.kind != Kind::Changed,
        attribute => matches!(attribute, ".content" | ".source" | ".order"),
    }
}
