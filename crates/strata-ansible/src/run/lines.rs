//! Cuts the pieces of a rendered file into lines.

use std::sync::Arc;

use crate::jinja::{Piece, PieceKind, add_new};

const HIDDEN: &str = "(sensitive)";

/// One line of a file on a host, with its line break.
#[derive(Clone, Default)]
pub struct Line {
    /// A secret is hidden, and an unknown piece is its expression between `«` and `»`.
    pub shown: String,
    /// It is equal for lines that are, as far as Strata can tell. It has the secrets.
    pub identity: String,
    /// The text of its secret pieces.
    pub secret: Option<String>,
    /// Why a piece is unknown, or why the file may lack the line.
    pub doubt: Option<String>,
    /// Whether an unknown condition or loop decides about a part of it.
    pub is_optional: bool,
    /// The template, the file or the task that writes it.
    pub file: Arc<str>,
    /// Its number there.
    pub number: usize,
    /// The variables behind its text.
    pub names: Vec<String>,
    /// The variables behind the conditions and the loops around it.
    pub conditions: Vec<String>,
}

/// `is_hidden` makes each line a secret.
pub(super) fn lines_of(pieces: &[Piece], is_hidden: bool) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    for piece in pieces {
        // How many lines a secret has is a secret too.
        let parts: Vec<_> = match piece.text.as_str() {
            text if piece.is_secret || text.is_empty() => vec![text],
            text => text.split_inclusive('\n').collect(),
        };
        for (position, part) in parts.into_iter().enumerate() {
            if lines.last().is_none_or(|line| line.shown.ends_with('\n')) {
                let number =
                    piece.line + if piece.kind == PieceKind::Verbatim { position } else { 0 };
                lines.push(Line { file: Arc::clone(&piece.file), number, ..Line::default() });
            }
            let last = lines.len() - 1;
            lines[last].add(piece, part);
        }
    }
    lines.pop_if(|line| line.shown.is_empty());
    if is_hidden {
        lines.iter_mut().for_each(Line::hide);
    }
    lines
}

impl Line {
    fn add(&mut self, piece: &Piece, text: &str) {
        if let PieceKind::Unknown(fingerprint) = piece.kind {
            self.identity += &fingerprint.to_string();
        }
        self.identity += text;
        if piece.is_secret {
            *self.secret.get_or_insert_default() += text;
            self.shown.extend([HIDDEN, if text.ends_with('\n') { "\n" } else { "" }]);
        } else {
            self.shown += text;
        }
        self.is_optional |= piece.is_optional;
        if self.doubt.is_none() {
            self.doubt.clone_from(&piece.doubt);
        }
        add_new(&mut self.names, &piece.names);
        add_new(&mut self.conditions, &piece.conditions);
    }

    /// Makes all of it a secret.
    pub fn hide(&mut self) {
        self.secret = Some(self.identity.clone());
        self.shown = format!("{HIDDEN}\n");
    }
}
