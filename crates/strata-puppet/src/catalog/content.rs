//! A text as lines that can be shown: each secret piece is `(sensitive)`, and each opaque one is `«reason»`.

use memchr::memmem::Finder;
use strata_value::{Key, Kind, Origin, Value};

use super::Catalog;
use super::compare::texts_differ;
use super::forms::{HIDDEN, has_secret};
use crate::texts::Piece;
use crate::value::content;
use crate::value::text::Text;
use crate::{SECRET, opaque};

/// The lines of a file, or of any other text. It holds secrets, so it has no `Debug`.
#[derive(Default)]
pub struct Content {
    /// A secret or opaque piece takes one line, however many it has on the host.
    pub lines: Vec<Line>,
}

/// One line of a [`Content`].
#[derive(Default)]
pub struct Line {
    /// With its line break, if it has one.
    pub shown: String,
    /// The reason of its first opaque piece.
    pub doubt: Option<String>,
    /// Those of all its pieces, in their order.
    pub origins: Vec<Origin>,
    /// Where those of its last piece start.
    pub last_piece: usize,
    /// Whether all of it is from the piece that ends the previous line.
    pub continues: bool,
    /// The path and the number of the line, if it is copied from a file that code has not read.
    pub copied_from: Option<(Key, usize)>,
    identity: String,
    secret: Option<String>,
}

impl Line {
    /// Lines are equal on the host if this is. Do not show it.
    pub fn identity(&self) -> &str {
        &self.identity
    }

    /// Like [`Self::identity`], for its secret pieces if it has any.
    pub fn secret(&self) -> Option<&str> {
        self.secret.as_deref()
    }
}

impl Content {
    /// Appends a value of a catalog.
    pub fn push(&mut self, catalog: &Catalog, value: &Value) {
        let Text { text, marks, .. } = Text::of(&value.reveal(strata_value::Marks::SENSITIVE));
        let whole =
            [Piece { range: 0..text.len(), is_secret: has_secret(value), origins: Vec::new() }];
        for piece in catalog.texts.pieces(value).unwrap_or(&whole) {
            let text = &text[piece.range.clone()];
            let origins =
                if piece.origins.is_empty() { &[value.origin()] } else { &piece.origins[..] };
            if piece.is_secret {
                self.push_secret(text, origins);
                continue;
            }
            let mut end = 0;
            if marks.contains(opaque::UNKNOWN) {
                for part in opaque::parts(text) {
                    self.push_known(&text[end..part.start], origins);
                    end = part.end;
                    let text = &text[part];
                    self.push_unseen(text, origins).shown.push_str(&opaque::readable(text));
                }
            }
            self.push_known(&text[end..], origins);
        }
    }

    /// Appends a text without secrets, which is all of the file at `path` if that is given.
    pub fn push_plain(&mut self, text: &str, path: Option<&str>) {
        let path = path.map(Key::new);
        for (at, part) in text.split_inclusive('\n').enumerate() {
            let line = self.push_part(part, &[]);
            if let Some(path) = path {
                line.copied_from = Some((path, at + 1));
            }
        }
    }

    /// Joins the lines as they are shown.
    pub fn shown(&self) -> String {
        self.lines.iter().map(|line| line.shown.as_str()).collect()
    }

    /// Whether any piece is hidden.
    pub fn has_secret(&self) -> bool {
        self.lines.iter().any(|line| line.secret.is_some())
    }

    /// Like [`differs`](super::differs).
    pub fn differs(&self, other: &Self) -> Option<bool> {
        let [old, new] =
            [self, other].map(|it| it.lines.iter().map(Line::identity).collect::<String>());
        texts_differ(&old, &new)
    }

    fn push_known(&mut self, text: &str, origins: &[Origin]) {
        for (at, part) in text.split_inclusive('\n').enumerate() {
            self.push_part(part, origins).continues = at > 0;
        }
    }

    fn push_part(&mut self, text: &str, origins: &[Origin]) -> &mut Line {
        let line = self.open_line(origins);
        line.shown.push_str(text);
        line.identity.push_str(text);
        line
    }

    fn push_secret(&mut self, text: &str, origins: &[Origin]) {
        let line = self.push_unseen(text, origins);
        line.secret.get_or_insert_default().push_str(&opaque::without_reasons(text));
        // The number of pieces in a row could give away the length of a secret.
        if !line.shown.ends_with(HIDDEN) {
            line.shown.push_str(HIDDEN);
        }
        if text.ends_with('\n') {
            line.shown.push('\n');
        }
    }

    fn push_unseen(&mut self, text: &str, origins: &[Origin]) -> &mut Line {
        let line = self.open_line(origins);
        line.identity.push_str(&opaque::without_reasons(text));
        if line.doubt.is_none() {
            line.doubt = opaque::reason(&Value::string(text).marked(opaque::UNKNOWN));
        }
        line
    }

    /// Returns the line that takes the next piece.
    fn open_line(&mut self, origins: &[Origin]) -> &mut Line {
        if self.lines.last().is_none_or(|it| it.shown.ends_with('\n')) {
            self.lines.push(Line::default());
        }
        let line = self.lines.last_mut().expect("there is one now");
        if !origins.is_empty() {
            line.continues = false;
            line.last_piece = line.origins.len();
            line.origins.extend(origins);
        }
        line
    }
}

impl Catalog {
    /// Returns the lines of a string, unless it is a secret as a whole.
    pub fn content(&self, value: &Value) -> Option<Content> {
        let is_hidden = has_secret(value) && self.texts.pieces(value).is_none();
        if is_hidden || !matches!(content(value), Kind::String(_)) {
            return None;
        }
        let mut lines = Content::default();
        lines.push(self, value);
        Some(lines)
    }

    /// If only some pieces of a string are secret, joins the others.
    pub fn open_text(&self, value: &Value) -> Option<String> {
        if !value.marks().contains(SECRET) {
            return None;
        }
        let Kind::String(text) = content(value) else { return None };
        let open = self.texts.pieces(value)?.iter().filter(|it| !it.is_secret);
        Some(open.map(|it| &text[it.range.clone()]).collect())
    }

    /// Hides all of a string that has secret pieces.
    pub fn hide_whole(&mut self, value: &Value) {
        self.texts.forget(value);
    }

    /// Makes some texts secret wherever they occur in the attributes that `is_wanted` selects.
    pub fn hide_texts(&mut self, secrets: &[&str], is_wanted: impl Fn(Key, &Value) -> bool) {
        let secrets: Vec<_> = secrets.iter().map(Finder::new).collect();
        for resource in &mut self.resources {
            for at in 0..resource.parameters.len() {
                let entry = &resource.parameters.entries()[at];
                if is_wanted(entry.key, &entry.value)
                    && let Some(hidden) = self.texts.with_hidden(&entry.value, &secrets)
                {
                    resource.parameters = resource.parameters.map_values(|position, it| {
                        if position == at { hidden.clone() } else { it.value.clone() }
                    });
                }
            }
        }
    }
}
