//! Compares the files that the tasks of each host write, and finds the tasks that start failing.
//!
//! Each difference becomes the change of a resource, such as `File[/etc/motd]`. `tasks` does the same for the other tasks.
//! Files and tasks have two hashes: the `digest` covers their known parts, and the `symbol` their unknown parts.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_ansible::{Line, RenderedFile, RunChanges, TaskFailure};
use strata_diagnostics::{Diagnostic, Span};
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::attributes::{self, Forms, attribute_path};
use strata_site::diff::change::{edit_without_values, host_fails};
use strata_site::diff::excerpt::compare::TextLine;
use strata_site::diff::{Change, Edit, Excerpt, Kind};
use strata_site::model::Location;
use strata_value::{Key, Value};

use super::{HostChanges, Side};
use crate::fleet::{distinct_files, hide_secrets_by_content};

pub(super) const FORMS: Forms = Forms { has_secret: Value::contains_marks, plain: Value::clone };

/// The doubt about a file or a task whose known parts stay as they are.
pub(super) const UNKNOWN_PART: &str = "an unknown part of it may change";

/// Turns the differing tasks of any host into changes.
pub(super) struct RunComparison<'c, 'f> {
    sides: &'c OldAndNew<Side<'f>>,
    /// The top of the repository.
    root: &'c str,
    /// A cache, because hosts share their rendered lines. Its keys are the addresses of those, which outlive the cache.
    contents: Mutex<HashMap<OldAndNew<usize>, Arc<ContentChange>>>,
}

/// How the lines of a file differ.
struct ContentChange {
    excerpt: Excerpt,
    doubt: Option<String>,
    /// The lines that only one side has, with the new ones first.
    lines: Vec<Line>,
}

/// Compares the files and the tasks of one host.
pub(super) struct ResourceComparison<'c, 'f> {
    all: &'c RunComparison<'c, 'f>,
    /// The changes of the host's variables, roles and source files.
    causes: &'c [Change],
}

impl<'c, 'f> RunComparison<'c, 'f> {
    pub(super) fn new(sides: &'c OldAndNew<Side<'f>>, root: &'c str) -> Self {
        Self { sides, root, contents: Mutex::default() }
    }

    /// Lists the changes of one host's resources. `found` has its other changes.
    pub(super) fn changes_of(&self, run: &RunChanges, found: &HostChanges) -> Vec<Change> {
        let comparison = ResourceComparison { all: self, causes: &found.changes };
        let mut changes = comparison.compare_files(&run.files);
        changes.extend(comparison.compare_tasks(&run.tasks));
        // If a variable of the host starts failing, that error explains the failing tasks too.
        if found.changes.iter().any(Change::fails) {
            return changes;
        }
        let new = &self.sides.new;
        for TaskFailure { message, span, places, .. } in &run.failures {
            if !new.may_exist_elsewhere(self.root, places) {
                let error = Diagnostic::error("ansible-task", message.clone()).at(*span, "");
                changes.push(host_fails(error, &new.fleet.sources));
            }
        }
        changes
    }

    fn compare_lines(&self, lines: OldAndNew<&Arc<[Line]>>) -> Arc<ContentChange> {
        let key = lines.map(|lines| lines.as_ptr().addr());
        let known = || self.contents.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(content) = known().get(&key) {
            return Arc::clone(content);
        }
        let shown = lines.map(|lines| hide_secrets_by_content(lines));
        let content = Arc::new(ContentChange::between(&shown));
        Arc::clone(known().entry(key).or_insert(content))
    }
}

impl ResourceComparison<'_, '_> {
    fn compare_files(&self, files: &OldAndNew<Vec<RenderedFile>>) -> Vec<Change> {
        let mut files =
            files.as_ref().map(|all| distinct_files(all.iter().collect(), |file| *file));
        let destinations: BTreeSet<_> = files.old.keys().chain(files.new.keys()).cloned().collect();
        let mut changes = Vec::new();
        for destination in destinations {
            let key = format!("File[{destination}]");
            let old = files.old.remove(&destination).unwrap_or_default();
            let new = files.new.remove(&destination).unwrap_or_default();
            if new.is_empty()
                && let Some(file) = old.first()
            {
                let edit = edit_without_values(&key, Kind::Removed);
                changes.push(self.change_of_file(edit, DiffSide::Old, file, &[]));
            }
            for (position, file) in new.iter().enumerate() {
                // If several tasks write the file, pair them in their order. If their number changes, try the source first.
                let mut earlier = old.get(position).or(old.last());
                if old.len() != new.len() {
                    earlier = old.iter().find(|other| other.source == file.source).or(earlier);
                }
                if let Some(old) = earlier {
                    changes.extend(self.compare_file(&key, OldAndNew { old: *old, new: *file }));
                } else {
                    let edit = attributes::of_new(&key, &file.attributes, FORMS);
                    changes.push(self.change_of_file(edit, DiffSide::New, file, &[]));
                }
            }
        }
        changes
    }

    fn compare_file(&self, key: &str, files: OldAndNew<&RenderedFile>) -> Vec<Change> {
        let mut changes = Vec::new();
        for name in RenderedFile::ATTRIBUTES.map(Key::new) {
            let values = files.map(|file| file.attributes.get(name));
            let is_unknown = files.iter().any(|file| file.unknown_attributes.contains(&name));
            if values.old != values.new && !is_unknown {
                for edit in attributes::edits(key, name, values, FORMS) {
                    changes.push(self.change_of_file(edit, DiffSide::New, files.new, &[]));
                }
            }
        }
        let content = self.all.compare_lines(files.map(|file| &file.lines));
        let path = attribute_path(key, Key::new("content"));
        if !content.excerpt.hunks.is_empty() {
            let edit = attributes::of_excerpt(key, content.excerpt.clone());
            // If the known parts differ, the change is certain.
            let doubt =
                if files.old.digest == files.new.digest { content.doubt.clone() } else { None };
            let edit = Edit { path, doubt, ..edit };
            changes.push(self.change_of_file(edit, DiffSide::New, files.new, &content.lines));
        } else if changes.is_empty() && files.old.symbol != files.new.symbol {
            let doubt = Some(UNKNOWN_PART.to_owned());
            let edit = Edit { doubt, ..edit_without_values(key, Kind::Changed) };
            changes.push(self.change_of_file(edit, DiffSide::New, files.new, &[]));
        }
        changes
    }

    /// Gives the edit of a file its cause, its location and its handlers. `lines` are the lines that only one side has.
    fn change_of_file(
        &self,
        mut edit: Edit,
        side: DiffSide,
        file: &RenderedFile,
        lines: &[Line],
    ) -> Change {
        // The cause is most likely an input of a differing line. If no line differs, it may be an input of any line.
        let other_lines = if lines.is_empty() { &*file.lines } else { &[] };
        let names = lines.iter().flat_map(|line| &line.names);
        let conditions = lines.iter().flat_map(|line| &line.conditions);
        edit.cause = self
            .first_changed(names.chain(conditions))
            .or_else(|| self.first_changed(lines.iter().map(|line| &line.file)))
            .or_else(|| self.first_changed(&file.inputs))
            .or_else(|| self.first_changed(other_lines.iter().flat_map(|line| &line.names)));
        edit.doubt = file.guess.clone().or(edit.doubt);
        let location = match lines.first() {
            Some(line) => Some(Location { file: line.file.to_string(), line: line.number }),
            None => self.locate(file.span, side),
        };
        let mut change = resource_change(edit, side, location, file.doubt.as_deref());
        if side == DiffSide::New {
            let handlers = file.handlers.iter().map(|name| format!("Handler[{name}]"));
            change.refreshes.certain.extend(handlers);
        }
        change
    }

    /// Finds the first of some variables and source files that has changed for the host.
    pub(super) fn first_changed(
        &self,
        inputs: impl IntoIterator<Item: AsRef<str>>,
    ) -> Option<String> {
        let has_changed = |input: &str| self.causes.iter().any(|cause| cause.edit.key == input);
        let input = inputs.into_iter().find(|input| has_changed(input.as_ref()))?;
        Some(input.as_ref().to_owned())
    }

    pub(super) fn locate(&self, span: Span, side: DiffSide) -> Option<Location> {
        Location::at(span.start, &self.all.sides[side].fleet.sources)
    }
}

/// Makes the change of a file or a task at a location on one side. `task_doubt` says why the task may not run.
pub(super) fn resource_change(
    edit: Edit,
    side: DiffSide,
    location: Option<Location>,
    task_doubt: Option<&str>,
) -> Change {
    let mut change = Change::new(Edit { is_of_resource: true, ..edit });
    change.is_conditional = task_doubt.is_some() && change.edit.doubt.is_none();
    match side {
        DiffSide::Old => change.old_locations.extend(location),
        DiffSide::New => change.new_locations.extend(location),
    }
    change
}

impl ContentChange {
    fn between(lines: &OldAndNew<Vec<Line>>) -> Self {
        let texts = lines.as_ref().map(|lines| lines.iter().map(text_line).collect::<Vec<_>>());
        let (excerpt, doubt) = Excerpt::between(texts.as_ref().map(Vec::as_slice));
        let mut differing = Vec::new();
        for side in [DiffSide::New, DiffSide::Old] {
            let others: HashSet<_> =
                lines[side.other()].iter().map(|line| &line.identity).collect();
            let own = lines[side].iter().filter(|line| !others.contains(&line.identity));
            differing.extend(own.cloned());
        }
        Self { excerpt, doubt, lines: differing }
    }
}

fn text_line(line: &Line) -> TextLine<'_> {
    TextLine {
        identity: &line.identity,
        shown: &line.shown,
        secret: line.secret.as_deref(),
        doubt: line.doubt.as_deref(),
    }
}
