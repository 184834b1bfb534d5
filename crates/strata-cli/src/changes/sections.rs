//! Turns the outline of a diff into headings and lines.

use std::collections::HashMap;

use strata_site::State;
use strata_site::diff::outline::{self, Entry, Item};

use super::lines::{self, Line};
use super::{Changes, Sides, hosts};
use crate::output::brief::{Brief, count, width};
use crate::report::one_line;

/// The other changes of a key follow its resources, which say more.
pub(super) const KEYS_ABOVE_RESOURCES: usize = 2;

/// A heading and its lines.
#[derive(Default)]
pub(super) struct Section {
    pub(super) heading: Option<Heading>,
    /// The lines of each change.
    pub(super) changes: Vec<Vec<Line>>,
    /// One line for each cause that puts several changes in doubt.
    pub(super) doubts: Vec<Line>,
}

pub(super) struct Heading {
    /// Their number, and any remark.
    pub(super) hosts: String,
    pub(super) names: String,
}

/// For each root key, the last changes that a section has shown: the paths, with their old and new values.
#[derive(Default)]
struct ShownKeys<'d>(HashMap<&'d str, Vec<(&'d str, &'d State, &'d State)>>);

impl Changes<'_> {
    pub(super) fn sections(&self, is_stat: bool, brief: Brief<'_>) -> Vec<Section> {
        if is_stat && !(self.diff.groups.is_empty() && self.diff.resources.is_empty()) {
            let changes = lines::of_keys(self.diff, self.sides, self.pair.is_none());
            return vec![Section { changes, ..Section::default() }];
        }
        let mut outline = self.diff.outline(brief.is_verbose);
        if brief.is_verbose {
            outline.sections.append(&mut outline.idle_keys);
        }
        let share_heading = |a: &outline::Section<'_>, b: &outline::Section<'_>| {
            self.pair.is_some()
                || a.remainder.is_none()
                    && b.remainder.is_none()
                    && a.hosts == b.hosts
                    && a.outlook.remark() == b.outlook.remark()
        };
        let mut sections = Vec::new();
        let mut shown = ShownKeys::default();
        for parts in outline.sections.chunk_by(share_heading) {
            let heading =
                self.pair.is_none().then(|| Heading::new(&parts[0], self.diff.noun(), brief));
            let mut section = Section { heading, ..Section::default() };
            for part in parts {
                section.add_entries(&part.entries, &mut shown, self.sides, brief);
                section.doubts.extend(part.doubts.iter().map(|it| Line::of_doubt(it, brief)));
            }
            sections.push(section);
        }
        sections
    }
}

impl Section {
    fn add_entries<'d>(
        &mut self,
        entries: &[Entry<'d>],
        shown: &mut ShownKeys<'d>,
        sides: Sides,
        brief: Brief<'_>,
    ) {
        // A resource may refer to the one above it, so those without a key are laid out together.
        let has_no_key = |entry: &Entry<'_>| entry.cause.is_none() && entry.keys.is_empty();
        for run in entries.chunk_by(|a, b| has_no_key(a) && has_no_key(b)) {
            let items: Vec<_> = run.iter().flat_map(|it| &it.resources).copied().collect();
            let resources = lines::of_resources(&items, sides, brief);
            let mut keys = shown.lines(&run[0].keys, sides, brief);
            let Some(cause) = run[0].cause else {
                self.changes.extend(keys.into_iter().chain(resources));
                continue;
            };
            if keys.is_empty() {
                keys.push(vec![Line::of_cause(cause)]);
            }
            let later_keys = keys.split_off(brief.at_most(KEYS_ABOVE_RESOURCES).min(keys.len()));
            self.changes.extend(keys);
            self.changes.extend(resources.into_iter().map(lines::indented));
            self.changes.extend(later_keys);
        }
    }
}

impl<'d> ShownKeys<'d> {
    /// Returns the lines of each change. A key that takes many lines has them only once.
    fn lines(&mut self, keys: &[Item<'d>], sides: Sides, brief: Brief<'_>) -> Vec<Vec<Line>> {
        let lines = lines::of_changes(keys, sides, brief);
        let edits = || keys.iter().map(|it| &it.change.edit);
        let is_long = lines.iter().flatten().count() > brief.at_most(KEYS_ABOVE_RESOURCES);
        if !is_long || edits().any(|it| it.key != keys[0].change.edit.key) {
            // "As above" must mean the nearest lines of the key.
            for edit in edits() {
                self.0.remove(edit.key.as_str());
            }
            return lines;
        }
        let key = keys[0].change.edit.key.as_str();
        let values: Vec<_> = edits().map(|it| (it.path.as_str(), &it.old, &it.new)).collect();
        if self.0.get(key) == Some(&values) {
            return vec![vec![Line::of_repeated(key)]];
        }
        self.0.insert(key, values);
        lines
    }
}

impl Heading {
    fn new(section: &outline::Section<'_>, noun: &str, brief: Brief<'_>) -> Self {
        if let Some(remainder) = section.remainder
            && section.hosts.is_empty()
        {
            return Self {
                hosts: one_line(remainder.title()),
                names: one_line(&remainder.subject),
            };
        }
        let mut hosts = count(section.hosts.len(), noun);
        if let Some(remainder) = section.remainder {
            hosts = format!("{}, read by {hosts}", remainder.title());
        } else if let Some(remark) = section.outlook.remark() {
            hosts = format!("{hosts} {remark}");
        }
        // The first line says if the hosts are samples.
        let names = section.hosts.iter().map(|host| brief.names[*host as usize]);
        let mut names: Vec<_> = names.map(strata_site::samples::label).collect();
        // The name of a host says more than a role, and that more than a pattern or several variables.
        names.sort_by_key(|it| (it.contains([' ', ',']), it.contains(['=', ':'])));
        Self { names: hosts::shortened(&names, width().saturating_sub(hosts.len() + 2)), hosts }
    }
}
