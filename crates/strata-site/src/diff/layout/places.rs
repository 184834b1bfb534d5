//! Writes the *place* of a change: the locations at the right edge of its line.
//!
//! A value that moves to another file has a place such as `web.yaml:3, was common.yaml:8`.

use std::collections::BTreeSet;

use strata_diagnostics::one_line;
use strata_files::DiffSide;

use super::{LayoutOptions, Piece, Style, length, width};
use crate::diff::gaps::and_more;
use crate::diff::{Change, Kind};
use crate::model::{Location, State};

/// The text between two locations. A long place may wrap after it.
pub(super) const LOCATION_SEPARATOR: &str = ", ";

/// The most columns for the locations of one side. Further locations are counted.
const MAX_LOCATIONS_WIDTH: usize = 60;

impl LayoutOptions<'_> {
    /// Says where the new value is written, and where the old one was if that differs.
    pub(super) fn place(&self, change: &Change) -> Vec<Piece> {
        // A brief layout only names the first template that writes the changed lines.
        if let Some(template) = change.templates.first()
            && !self.is_whole()
        {
            return vec![Style::Plain.on(one_line(template))];
        }
        let mut pieces = Vec::new();
        for template in &change.templates {
            push_separated(&mut pieces, Style::Plain.on(one_line(template)));
        }

        let edit = &change.edit;
        let new = locations(&edit.new, &change.new_locations);
        let old = locations(&edit.old, &change.old_locations);
        self.push_locations(&mut pieces, &new, DiffSide::New);

        // Any edit above a resource moves it to another line, so only its file matters.
        let ignores_line = self.is_resource(edit) && !self.is_whole();
        let has_moved = if ignores_line {
            old.iter().any(|location| !has_file(&new, &location.file))
        } else {
            old.iter().any(|location| !new.contains(location))
        };
        if has_moved && (edit.kind != Kind::StillFails || self.is_whole()) {
            let mut old_pieces = Vec::new();
            self.push_locations(&mut old_pieces, &old, DiffSide::Old);
            push_separated(&mut pieces, Style::Plain.on("was "));
            pieces.extend(old_pieces);
        }
        self.push_scopes(&mut pieces, &change.scopes);
        if change.is_conditional {
            push_separated(&mut pieces, Style::Plain.on("when it runs"));
        }
        pieces
    }

    /// Appends the plays and roles of a change. A brief layout names the first, and counts the others.
    fn push_scopes(&self, pieces: &mut Vec<Piece>, scopes: &BTreeSet<String>) {
        let shown = if self.is_whole() { scopes.len() } else { 1 };
        for scope in scopes.iter().take(shown) {
            push_separated(pieces, Style::Plain.on(one_line(scope)));
        }
        if scopes.len() > shown {
            pieces.push(Style::Plain.on(and_more(scopes.len() - shown)));
        }
    }

    /// Appends the locations of one side, at least one, and counts the ones that do not fit.
    fn push_locations(&self, pieces: &mut Vec<Piece>, locations: &[&Location], side: DiffSide) {
        for (position, &location) in locations.iter().enumerate() {
            let text = one_line(&location.to_string());
            if position > 0
                && !self.is_whole()
                && width(pieces) + length(&text) > MAX_LOCATIONS_WIDTH
            {
                pieces.push(Style::Plain.on(and_more(locations.len() - position)));
                return;
            }
            let style = match side {
                DiffSide::Old => Style::Plain,
                DiffSide::New => Style::Place(location.clone()),
            };
            push_separated(pieces, style.on(text));
        }
    }
}

/// Appends a piece, after a comma unless it is the first.
fn push_separated(pieces: &mut Vec<Piece>, piece: Piece) {
    if !pieces.is_empty() {
        pieces.push(Style::Plain.on(LOCATION_SEPARATOR));
    }
    pieces.push(piece);
}

/// Lists the locations of one side: where its value is `written`, and where its error is.
fn locations<'l>(state: &'l State, written: &'l BTreeSet<Location>) -> Vec<&'l Location> {
    let mut locations: Vec<_> = written.iter().collect();
    if let Some(error) = state.error() {
        locations.extend(error.location.as_ref());
    }
    locations
}

fn has_file(locations: &[&Location], file: &str) -> bool {
    locations.iter().any(|location| location.file == file)
}
