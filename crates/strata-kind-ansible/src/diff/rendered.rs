//! Compares the files that the tasks of each host write, and finds the tasks that start failing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_ansible::{Line, RenderedFile, RunChanges, TaskFailure};
use strata_diagnostics::Diagnostic;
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

pub(super) struct RunComparison<'c, 'f> {
    pub sides: &'c OldAndNew<Side<'f>>,
    /// The top of the repository.
    root: &'c str,
    /// By the addresses of the old and the new lines, which hosts share. The lines outlive this.
    contents: Mutex<HashMap<[usize; 2], Arc<ContentChange>>>,
}

/// How the lines of a file differ.
struct ContentChange {
    excerpt: Excerpt,
    doubt: Option<String>,
    /// The lines that only one side has, with the new ones first.
    lines: Vec<Line>,
}

/// The files of one host, while they are compared.
struct FileComparison<'c, 'f> {
    all: &'c RunComparison<'c, 'f>,
    /// The changes of its variables, roles and source files.
    causes: &'c [Change],
}

impl<'c, 'f> RunComparison<'c, 'f> {
    pub(super) fn new(sides: &'c OldAndNew<Side<'f>>, root: &'c str) -> Self {
        Self { sides, root, contents: Mutex::default() }
    }

    pub(super) fn changes_of(&self, run: &RunChanges, found: &HostChanges) -> Vec<Change> {
        let comparison = FileComparison { all: self, causes: &found.changes };
        let files =
            run.files.as_ref().map(|files| distinct_files(files.iter().collect(), |file| *file));
        let mut changes = comparison.compare(files);
        changes.extend(self.compare_tasks(run.tasks.clone(), &found.changes));
        // An error in a value is among the changes of the variables.
        if !found.changes.iter().any(Change::fails) {
            changes
                .extend(run.failures.iter().filter_map(|failure| self.change_of_failure(failure)));
        }
        changes
    }

    fn compare_lines(&self, lines: OldAndNew<&Arc<[Line]>>) -> Arc<ContentChange> {
        let key = [lines.old.as_ptr().addr(), lines.new.as_ptr().addr()];
        let known = || self.contents.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(content) = known().get(&key) {
            return Arc::clone(content);
        }
        let content = Arc::new(ContentChange::between(&lines.map(|lines| showable(lines))));
        Arc::clone(known().entry(key).or_insert(content))
    }

    fn change_of_failure(&self, failure: &TaskFailure) -> Option<Change> {
        let side = &self.sides.new;
        let error = Diagnostic::error("ansible-task", failure.message.clone()).at(failure.span, "");
        (!side.has_ignored(self.root, &failure.places))
            .then(|| host_fails(error, &side.fleet.sources))
    }
}

impl FileComparison<'_, '_> {
    fn compare(&self, mut files: OldAndNew<BTreeMap<String, Vec<&RenderedFile>>>) -> Vec<Change> {
        let destinations: BTreeSet<_> = files.old.keys().chain(files.new.keys()).cloned().collect();
        let mut changes = Vec::new();
        for destination in destinations {
            let key = format!("File[{destination}]");
            let old = files.old.remove(&destination).unwrap_or_default();
            let new = files.new.remove(&destination).unwrap_or_default();
            if let (Some(file), []) = (old.first(), &new[..]) {
                changes.push(self.change(
                    edit_without_values(&key, Kind::Removed),
                    DiffSide::Old,
                    file,
                    &[],
                ));
            }
            for (position, file) in new.iter().enumerate() {
                // If several tasks write the file, each is compared with its own earlier version.
                let is_same =
                    |other: &&&RenderedFile| other.source == file.source && old.len() != new.len();
                if let Some(old) = old.iter().find(is_same).or(old.get(position)).or(old.last()) {
                    changes.extend(self.compare_file(&key, OldAndNew { old: *old, new: *file }));
                } else {
                    let edit = attributes::of_new(&key, &file.attributes, FORMS);
                    changes.push(self.change(edit, DiffSide::New, file, &[]));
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
                    changes.push(self.change(edit, DiffSide::New, files.new, &[]));
                }
            }
        }
        let content = self.all.compare_lines(files.map(|file| &file.lines));
        let path = attribute_path(key, Key::new("content"));
        if !content.excerpt.hunks.is_empty() {
            let edit = attributes::of_excerpt(key, content.excerpt.clone());
            let doubt = content.doubt.clone().filter(|_| files.old.digest == files.new.digest);
            let edit = Edit { path, doubt, ..edit };
            changes.push(self.change(edit, DiffSide::New, files.new, &content.lines));
        } else if changes.is_empty() && files.old.symbol != files.new.symbol {
            let edit = Edit {
                doubt: Some(UNKNOWN_PART.to_owned()),
                ..edit_without_values(key, Kind::Changed)
            };
            changes.push(self.change(edit, DiffSide::New, files.new, &[]));
        }
        changes
    }

    /// `lines` are those that only one side has.
    fn change(
        &self,
        mut edit: Edit,
        side: DiffSide,
        file: &RenderedFile,
        lines: &[Line],
    ) -> Change {
        let names = lines.iter().flat_map(|line| &line.names);
        let conditions = lines.iter().flat_map(|line| &line.conditions);
        let sources = lines.iter().map(|line| &*line.file);
        // Without a differing line, any line may read the cause.
        let others = file.lines.iter().filter(|_| lines.is_empty()).flat_map(|line| &line.names);
        let mut inputs = names
            .chain(conditions)
            .map(String::as_str)
            .chain(sources)
            .chain(file.inputs.iter().chain(others).map(String::as_str));
        let cause = inputs.find(|input| self.causes.iter().any(|change| change.edit.key == *input));
        edit.cause = cause.map(str::to_owned);
        edit.is_of_resource = true;
        edit.doubt = file.guess.clone().or(edit.doubt);
        let is_conditional = file.doubt.is_some() && edit.doubt.is_none();
        let mut change = Change { is_conditional, ..Change::new(edit) };
        let location = match lines.first() {
            Some(line) => Some(Location { file: line.file.to_string(), line: line.number }),
            None => Location::at(file.span.start, &self.all.sides[side].fleet.sources),
        };
        if side == DiffSide::Old {
            change.old_locations.extend(location);
        } else {
            change.new_locations.extend(location);
            change
                .refreshes
                .certain
                .extend(file.handlers.iter().map(|name| format!("Handler[{name}]")));
        }
        change
    }
}

impl ContentChange {
    fn between(lines: &OldAndNew<Vec<Line>>) -> Self {
        let texts = lines.as_ref().map(|lines| lines.iter().map(text_line).collect::<Vec<_>>());
        let (excerpt, doubt) = Excerpt::between(texts.as_ref().map(Vec::as_slice));
        let mut differing = Vec::new();
        for side in [DiffSide::New, DiffSide::Old] {
            let others: HashSet<_> =
                lines[side.other()].iter().map(|line| &line.identity).collect();
            differing.extend(
                lines[side].iter().filter(|line| !others.contains(&line.identity)).cloned(),
            );
        }
        Self { excerpt, doubt, lines: differing }
    }
}

fn showable(lines: &[Line]) -> Vec<Line> {
    let mut lines = lines.to_vec();
    hide_secrets_by_content(&mut lines);
    lines
}

fn text_line(line: &Line) -> TextLine<'_> {
    TextLine {
        identity: &line.identity,
        shown: &line.shown,
        secret: line.secret.as_deref(),
        doubt: line.doubt.as_deref(),
    }
}
