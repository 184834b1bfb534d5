//! Writes values, paths and locations.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use strata_diagnostics::one_line;
use strata_terraform::{addresses_in_placeholder, placeholder};
use strata_value::{Key, Map, Step, Value};

use super::node::Detail;
use super::{LayoutOptions, Piece, Style, length, width};
use crate::model::diff::{Change, Edit, Kind};
use crate::model::records::{SENSITIVE, json};
use crate::model::{Location, State};

/// The attributes that say most about a new resource on a host.
const DECIDING: [&str; 7] = ["ensure", "command", "content", "source", "target", "line", "value"];

/// A longer map or list is written by its parts, and further locations are counted.
const SHORT: usize = 60;

impl LayoutOptions<'_> {
    pub(super) fn text(&self, value: &Value) -> String {
        if !value.marks().is_empty() {
            return SENSITIVE.to_owned();
        }
        if self.has_plans() && !self.is_whole() {
            match value.as_str().and_then(addresses_in_placeholder).as_deref() {
                Some([only]) => return one_line(&format!("(from {only})")),
                // It may read only some of them.
                Some(_) => return placeholder(&[]),
                None => {}
            }
            if let Some(list) = value.as_seq() {
                return format!(
                    "[{}]",
                    list.iter().map(|it| self.text(it)).collect::<Vec<_>>().join(",")
                );
            }
        }
        one_line(&json(value))
    }

    /// Leaves out the quotes of a plain word.
    pub(super) fn word(&self, value: &Value) -> String {
        match value.as_str() {
            Some(text) if is_word(text) => text.to_owned(),
            _ => self.text(value),
        }
    }

    /// Writes one value between some words.
    pub(super) fn value(&self, start: &str, value: &Value, end: &str) -> Detail {
        let text = self.text(value);
        let ([open, close], items) = match value.as_seq() {
            _ if self.is_whole() || length(&text) <= SHORT || value.depth() == 0 => {
                (["", ""], vec![text])
            }
            Some(list) if value.depth() == 1 => {
                (["[", "]"], list.iter().map(|it| self.text(it)).collect())
            }
            _ => (["{", "}"], self.entries("", value)),
        };
        Detail::List {
            start: format!("{start}{open}"),
            items,
            end: format!("{close}{end}"),
            lines: 3,
        }
    }

    /// Lists the leaves of a value as `path: leaf`. A list of scalars is one leaf.
    pub(super) fn entries(&self, path: &str, value: &Value) -> Vec<String> {
        let below = |step: Step, inner| {
            self.entries(format!("{path}.{step}").trim_start_matches('.'), inner)
        };
        if let Some(map) = value.as_map().filter(|it| !it.is_empty()) {
            // Nested blocks and unknown values would push the plain attributes out of sight.
            let mut entries: Vec<_> = map.iter().collect();
            let is_unknown = |it: &Value| it.as_str().and_then(addresses_in_placeholder).is_some();
            entries.sort_by_key(|it| (it.value.depth() > 1, is_unknown(&it.value)));
            return entries.iter().flat_map(|it| below(Step::Key(it.key), &it.value)).collect();
        }
        match value.as_seq().filter(|_| value.depth() > 1) {
            Some(list) if list.len() == 1 => self.entries(path, &list[0]),
            Some(list) => {
                list.iter().enumerate().flat_map(|(at, it)| below(Step::Index(at), it)).collect()
            }
            None if path.is_empty() => vec![self.text(value)],
            None => vec![format!("{}: {}", one_line(path), self.text(value))],
        }
    }

    /// Says what a new resource does. If it has no deciding attribute, any may matter.
    pub(super) fn gist(&self, attributes: &Map, is_absent: bool) -> Detail {
        let wanted = if is_absent { &DECIDING[..1] } else { &DECIDING };
        let mut entries: Vec<_> =
            wanted.iter().filter_map(|it| attributes.entry(Key::new(it))).collect();
        if entries.is_empty() || self.is_whole() {
            entries = attributes.iter().collect();
        }
        let mut items = Vec::new();
        for entry in entries {
            let text = match entry.value.as_str() {
                _ if entry.key.as_str() == Some("ensure") => self.word(&entry.value),
                Some(text) if !self.is_whole() => self.text(&Value::string(start_of(text))),
                _ => self.text(&entry.value),
            };
            items.push(one_line(&format!("{}: {text}", entry.key)));
        }
        Detail::list("", items, 1)
    }

    /// Says where the new value is written, and where the old one was if that differs.
    pub(super) fn place(&self, change: &Change) -> Vec<Piece> {
        let edit = &change.edit;
        let mut pieces = Vec::new();
        for path in &change.templates {
            push_listed(&mut pieces, Style::Plain.on(one_line(path)));
        }
        if !pieces.is_empty() && !self.is_whole() {
            pieces.truncate(1);
            return pieces;
        }
        let new = locations(&edit.new, &change.new_locations);
        let old = locations(&edit.old, &change.old_locations);
        self.push_locations(
            &mut pieces,
            new.iter().map(|it| Style::Place((*it).clone()).on(one_line(&it.to_string()))),
        );
        // Any edit above a resource moves it to another line.
        let ignores_line = self.is_resource(edit) && !self.is_whole();
        let is_kept = |it: &&Location| {
            new.iter().any(|other| other.file == it.file && (other == it || ignores_line))
        };
        if !old.iter().all(is_kept) && (edit.kind != Kind::StillFails || self.is_whole()) {
            let mut earlier = Vec::new();
            self.push_locations(
                &mut earlier,
                old.iter().map(|it| Style::Plain.on(one_line(&it.to_string()))),
            );
            push_listed(&mut pieces, Style::Plain.on("was "));
            pieces.extend(earlier);
        }
        pieces
    }

    fn push_locations(&self, pieces: &mut Vec<Piece>, all: impl ExactSizeIterator<Item = Piece>) {
        let total = all.len();
        for (at, piece) in all.enumerate() {
            if at > 0 && !self.is_whole() && width(pieces) + length(&piece.text) > SHORT {
                return pieces.push(Style::Plain.on(format!(" and {} more", total - at)));
            }
            push_listed(pieces, piece);
        }
    }

    /// Writes each step after the key, as `.port`, or as `[web]` for a member with a name.
    pub(super) fn steps(&self, edit: &Edit) -> Vec<String> {
        let mut steps: Vec<_> =
            edit.steps().iter().map(|it| format!(".{}", one_line(it))).collect();
        for member in &edit.member_names {
            let Some(step) = steps.iter_mut().nth_back(member.steps_below) else { continue };
            if !self.is_whole() {
                step.clear();
            }
            if let Some(name) = member.name.as_str() {
                let _ = write!(step, "[{}]", one_line(name));
            }
        }
        // In `{name: PORT, value: 80}`, the name says it all.
        let has_name = edit.member_names.iter().any(|it| it.steps_below == 1 && !it.name.is_null());
        steps.pop_if(|last| has_name && last == ".value" && !self.is_whole());
        steps
    }
}

fn push_listed(pieces: &mut Vec<Piece>, piece: Piece) {
    if !pieces.is_empty() {
        pieces.push(Style::Plain.on(", "));
    }
    pieces.push(piece);
}

fn locations<'l>(state: &'l State, written: &'l BTreeSet<Location>) -> Vec<&'l Location> {
    written.iter().chain(state.error().and_then(|it| it.location.as_ref())).collect()
}

/// Whether nobody could take a string without quotes for another value.
fn is_word(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-.:@/[]".contains(c))
        && !matches!(text, "true" | "false" | "null" | "unset")
}

/// Returns the first line of a text. It skips comments, which many files have in common.
fn start_of(text: &str) -> String {
    let mut lines = text.lines().map(str::trim).filter(|it| !it.is_empty());
    let first = lines.clone().find(|it| !it.starts_with('#')).or(lines.next()).unwrap_or(text);
    if lines.next().is_some() { format!("{first} …") } else { first.to_owned() }
}
