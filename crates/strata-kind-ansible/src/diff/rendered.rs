//! Compares the files that the tasks of each host write, and finds the tasks that start failing.

use std::collections::{BTreeMap, BTreeSet};

use strata_ansible::{Line, RenderedFile, RunChanges, RunInputs, SharedChanges, TaskFailure};
use strata_diagnostics::Diagnostic;
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::attributes::{self, Forms, attribute_path};
use strata_site::diff::change::{edit_without_values, host_fails};
use strata_site::diff::excerpt::compare::TextLine;
use strata_site::diff::{Change, Edit, Excerpt, Kind};
use strata_site::model::{HostId, Location};
use strata_site::secrets::{Audience, Names, suggests_secret};
use strata_value::{Key, Value};

use super::{HostChanges, Side};
use crate::fleet::distinct_files;

pub(super) const FORMS: Forms = Forms { has_secret: Value::contains_marks, plain: Value::clone };

pub(super) struct RunComparison<'c, 'f> {
    pub sides: &'c OldAndNew<Side<'f>>,
    /// The changed files that may be templates or sources.
    pub files: &'c BTreeSet<String>,
    /// The top of the repository.
    pub root: &'c str,
    pub audience: Audience,
}

/// The files of one host, while they are compared.
struct FileComparison<'c, 'f> {
    all: &'c RunComparison<'c, 'f>,
    /// The variables that differ for the host, or may.
    keys: &'c BTreeSet<String>,
    /// The changes of its variables, roles and source files.
    causes: &'c [Change],
}

impl RunComparison<'_, '_> {
    pub(super) fn changes_of(
        &self,
        host: HostId,
        found: &HostChanges,
        shared: &SharedChanges,
    ) -> Vec<Change> {
        let Some(new) = self.sides.new.form.values_of(host) else { return Vec::new() };
        if found.changes.is_empty() && found.keys.is_empty() {
            return Vec::new();
        }
        let keys = found.keys.iter().map(Key::to_string).collect();
        let inputs = RunInputs { keys: &keys, files: self.files, shared };
        let reaches = self.sides.as_ref().map(|side| &side.reach);
        let run = RunChanges::of(reaches, self.sides.old.form.values_of(host), new, inputs);

        let comparison = FileComparison { all: self, keys: &keys, causes: &found.changes };
        let mut changes = comparison.compare(run.files.map(distinct_files));
        changes.extend(self.compare_tasks(run.tasks, &found.changes));
        // An error in a value is among the changes of the variables.
        if !found.changes.iter().any(Change::fails) {
            changes
                .extend(run.failures.iter().filter_map(|failure| self.change_of_failure(failure)));
        }
        changes
    }

    fn change_of_failure(&self, failure: &TaskFailure) -> Option<Change> {
        let side = &self.sides.new;
        let error = Diagnostic::error("ansible-task", failure.message.clone()).at(failure.span, "");
        (!side.has_ignored(self.root, &failure.places))
            .then(|| host_fails(error, &side.fleet.sources))
    }
}

impl FileComparison<'_, '_> {
    fn compare(&self, mut files: OldAndNew<BTreeMap<String, Vec<RenderedFile>>>) -> Vec<Change> {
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
                    |other: &&RenderedFile| other.source == file.source && old.len() != new.len();
                if let Some(old) = old.iter().find(is_same).or(old.get(position)).or(old.last()) {
                    changes.extend(self.compare_file(&key, OldAndNew { old, new: file }));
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
        let lines = OldAndNew::from_fn(|side| self.comparable(&files[side].lines, side));
        let texts = lines.as_ref().map(|lines| lines.iter().map(text_line).collect::<Vec<_>>());
        let (mut excerpt, doubt) = Excerpt::between(texts.as_ref().map(Vec::as_slice));
        if excerpt.hunks.is_empty() {
            return changes;
        }
        // A file without any variable may be anything, such as a list of keys.
        let is_static = lines.iter().flatten().all(|line| line.names.is_empty());
        excerpt.has_untraced_lines =
            is_static && lines.iter().flatten().any(|line| suggests_secret(&line.shown));
        let mut differing = Vec::new();
        for side in [DiffSide::New, DiffSide::Old] {
            let others: BTreeSet<_> =
                lines[side.other()].iter().map(|line| &line.identity).collect();
            differing.extend(lines[side].iter().filter(|line| !others.contains(&line.identity)));
        }
        // A known line that comes or goes is a change, whatever the others are.
        let doubt = doubt.filter(|_| {
            differing.iter().all(|line| line.doubt.is_some() && !is_visibly_new(line, &lines))
        });
        let path = attribute_path(key, Key::new("content"));
        let edit = Edit { path, doubt, ..attributes::of_excerpt(key, excerpt) };
        changes.push(self.change(edit, DiffSide::New, files.new, &differing));
        changes
    }

    /// Lets an unknown piece differ if it reads a changed variable, and hides what a publication must not have.
    fn comparable(&self, lines: &[Line], side: DiffSide) -> Vec<Line> {
        let mut lines = lines.to_vec();
        for line in &mut lines {
            if self.all.audience == Audience::Published
                && line.names.iter().any(|name| Names::default().is_secret(name))
            {
                line.hide();
            }
            if side == DiffSide::New
                && line.unknown_names.iter().any(|name| self.keys.contains(name))
            {
                line.identity.push('?');
            }
        }
        lines
    }

    /// `lines` are those that only one side has.
    fn change(
        &self,
        mut edit: Edit,
        side: DiffSide,
        file: &RenderedFile,
        lines: &[&Line],
    ) -> Change {
        let names = lines.iter().flat_map(|line| &line.names);
        let conditions = lines.iter().flat_map(|line| &line.conditions);
        let sources = lines.iter().map(|line| &*line.file);
        let mut inputs =
            names.chain(conditions).chain(&file.inputs).map(String::as_str).chain(sources);
        let cause = inputs.find(|input| self.causes.iter().any(|change| change.edit.key == *input));
        edit.cause = cause.map(str::to_owned);
        edit.is_of_resource = true;
        edit.doubt = edit.doubt.or(file.doubt.clone());
        let mut change = Change::new(edit);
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

fn text_line(line: &Line) -> TextLine<'_> {
    TextLine {
        identity: &line.identity,
        shown: &line.shown,
        secret: line.secret.as_deref(),
        doubt: line.doubt.as_deref(),
    }
}

/// Whether a line is certainly in its file, and its known pieces tell it from all lines of the other side.
fn is_visibly_new(line: &Line, lines: &OldAndNew<Vec<Line>>) -> bool {
    let is_in = |side: &Vec<Line>| side.iter().any(|other| other.shown == line.shown);
    let has_known_text = !line.shown.starts_with('«') || !line.shown.trim_end().ends_with('»');
    !line.is_optional && has_known_text && !(is_in(&lines.old) && is_in(&lines.new))
}
