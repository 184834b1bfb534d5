//! [`SecretTrail`]: follows secrets through an evaluation, without changing it.
//!
//! A mark on a value can stop a `for_each`, and makes equal values differ. That is right for a secret that the user has
//! declared, but a guess must change no result. So the trail keeps its marks beside the values, and for each byte:
//!
//! ```text
//! var.password                          orchid              all of it
//! base64encode(var.password)            b3JjaGlk            all of it
//! "user=app\npass=${var.password}\n"    user=app…           only `orchid`
//! ```
//!
//! A value that is only passed on keeps its origin. That tells the password `postgres` from the user `postgres`.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use hashbrown::HashMap;

use crate::{Marks, Origin, Value, secret_content};

/// A shorter text would equal others, or be found in them, by chance.
const MIN_BYTES: usize = 4;

/// Lists the secret leaves in a value with a name.
type Finder = dyn Fn(&str, &Value) -> Vec<Value> + Send + Sync;

/// The secrets of some evaluations, and all that is computed from them. Clones share their records.
#[derive(Clone)]
pub struct SecretTrail {
    find: Arc<Finder>,
    records: Arc<RwLock<Records>>,
}

/// A line into which an evaluation has put a secret. It has that in plain text, so it has no `Debug`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SecretLine {
    /// The name of the variable or the attribute that has the line.
    pub name: String,
    /// The line without the blanks around it. `None` stands for any line with the secret.
    pub line: Option<String>,
    /// The secret part of the line.
    pub secret: String,
}

#[derive(Default)]
struct Records {
    by_text: HashMap<String, SecretText>,
    lines: BTreeSet<SecretLine>,
}

#[derive(Clone)]
struct SecretText {
    /// The secret bytes, in ascending order.
    pieces: Vec<Range<usize>>,
    /// For a word or a number, the locations where it is written as a secret. Any other text counts wherever it is from.
    origins: Option<BTreeSet<Origin>>,
}

impl SecretTrail {
    /// Starts a trail. `find` lists the secret leaves in a named value. Private keys and passwords in URLs count anyway.
    pub fn new(find: impl Fn(&str, &Value) -> Vec<Value> + Send + Sync + 'static) -> Self {
        Self { find: Arc::new(find), records: Arc::default() }
    }

    /// Starts another trail with the same finder.
    #[must_use]
    pub fn restarted(&self) -> Self {
        Self { find: Arc::clone(&self.find), records: Arc::default() }
    }

    /// Takes over the records of an earlier evaluation, whose results this one goes on with.
    pub fn extend(&self, earlier: &Self) {
        let earlier = earlier.read();
        let mut records = self.write();
        records.lines.extend(earlier.lines.iter().cloned());
        for (text, secret) in &earlier.by_text {
            let known = records.by_text.entry_ref(text).or_insert_with(|| secret.clone());
            if let Some(origins) = &mut known.origins {
                origins.extend(secret.origins.iter().flatten());
            }
        }
    }

    /// Marks the secrets in the value of a key, a variable or a local, before anything reads it.
    pub fn add_named(&self, name: &str, value: &Value) {
        for leaf in (self.find)(name, value) {
            self.add_input(&leaf);
        }
        if secret_content::is_in(value) {
            let marked = secret_content::marked(value, Marks::SENSITIVE);
            for (path, _) in marked.leaves().filter(|(_, part)| part.contains_marks()) {
                for (_, leaf) in path.get(value).into_iter().flat_map(Value::leaves) {
                    self.add_input(leaf);
                }
            }
        }
    }

    /// Whether the finder of the trail lists a leaf of a value without a name.
    pub fn finds_secret_in(&self, value: &Value) -> bool {
        !(self.find)("", value).is_empty()
    }

    fn add_input(&self, leaf: &Value) {
        let Some(text) = text_of(leaf).filter(|_| !self.has(leaf)) else { return };
        let is_word = !text.contains(|c: char| c.is_ascii_digit() || c == '\n');
        let mut records = self.write();
        let known = records.by_text.entry_ref(&*text).or_insert_with(|| SecretText {
            pieces: whole(&text),
            origins: if is_word { Some(BTreeSet::new()) } else { origins_of_number(&text) },
        });
        if let Some(origins) = &mut known.origins {
            origins.insert(leaf.origin());
        }
    }

    /// Follows a leaf that gets another origin.
    pub fn add_copy(&self, leaf: &Value, origin: Origin) {
        if leaf.origin() != origin && self.has(leaf) {
            self.add_input(&leaf.clone().at(origin));
        }
    }

    /// Marks some ranges of a computed text.
    pub fn add_computed(&self, text: &str, pieces: Vec<Range<usize>>) {
        if pieces.is_empty() || text.len() < MIN_BYTES {
            return;
        }
        let mut records = self.write();
        let origins = origins_of_number(text);
        let known = records.by_text.entry_ref(text).or_insert(SecretText { pieces, origins });
        // A function such as `trim` may return a word as it was.
        if let Some(origins) = &mut known.origins {
            origins.insert(Origin::NONE);
        }
    }

    /// Follows the secrets from the arguments of a function to the strings and numbers that it has made.
    pub fn add_call(&self, arguments: &[Value], result: &Value) {
        if result.depth() == 0 && text_of(result).is_none() {
            return;
        }
        let secrets = self.secrets_in(arguments);
        if secrets.is_empty() {
            return;
        }
        let public = self.public_text_of(arguments);
        for (_, leaf) in result.leaves() {
            if let Some(text) = text_of(leaf)
                && !self.has(leaf)
                && !public.contains(&*text)
            {
                self.add_computed(&text, pieces_in_result(&text, &secrets));
            }
        }
    }

    fn secrets_in(&self, values: &[Value]) -> Vec<String> {
        let records = self.read();
        let mut secrets = Vec::new();
        if records.by_text.is_empty() {
            return secrets;
        }
        for value in values {
            value.visit(&mut |_, part| {
                let Some(text) = text_of(part) else { return };
                for piece in records.pieces_of(&text, part.origin()) {
                    secrets.push(text[piece.clone()].to_owned());
                }
            });
        }
        secrets
    }

    /// Joins the keys of some values, and the parts of their leaves that are not secret.
    fn public_text_of(&self, values: &[Value]) -> String {
        let records = self.read();
        let mut public = String::new();
        for value in values {
            value.visit(&mut |path, part| {
                public.extend(path.steps().last().map(|key| format!("{key}\0")));
                let Some(text) = text_of(part) else { return };
                let mut end = 0;
                for piece in records.pieces_of(&text, part.origin()) {
                    public.extend([text.get(end..piece.start).unwrap_or_default(), "\0"]);
                    end = end.max(piece.end);
                }
                public.extend([&text[end..], "\0"]);
            });
        }
        public
    }

    /// Lists the secret ranges of a text with this origin.
    pub fn pieces_of(&self, text: &str, origin: Origin) -> Vec<Range<usize>> {
        self.read().pieces_of(text, origin).to_vec()
    }

    /// Whether a leaf has a secret.
    pub fn has(&self, leaf: &Value) -> bool {
        text_of(leaf).is_some_and(|text| !self.read().pieces_of(&text, leaf.origin()).is_empty())
    }

    /// Whether all of a leaf is a secret.
    pub fn has_whole(&self, leaf: &Value) -> bool {
        text_of(leaf).is_some_and(|text| self.pieces_of(&text, leaf.origin()) == whole(&text))
    }

    /// Keeps the lines of a result that have a secret, for [`Self::lines`]. Returns whether there are any.
    pub fn record(&self, name: &str, value: &Value) -> bool {
        let mut has_secret = false;
        if self.read().by_text.is_empty() {
            return has_secret;
        }
        value.visit(&mut |_, part| {
            let Some(text) = text_of(part) else { return };
            for piece in self.pieces_of(&text, part.origin()) {
                self.record_piece(name, &text, piece);
                has_secret = true;
            }
        });
        has_secret
    }

    /// Like [`Self::record`], for a secret range of a text.
    pub fn record_piece(&self, name: &str, text: &str, piece: Range<usize>) {
        let start = text[..piece.start].rfind('\n').map_or(0, |at| at + 1);
        for (line, secret) in text[start..].lines().zip(text[piece].lines().map(str::trim)) {
            if !secret.is_empty() {
                let line = Some(line.trim().to_owned());
                self.write().lines.insert(SecretLine {
                    name: name.into(),
                    line,
                    secret: secret.into(),
                });
            }
        }
    }

    /// Lists the recorded lines.
    pub fn lines(&self) -> BTreeSet<SecretLine> {
        self.read().lines.clone()
    }

    fn read(&self) -> RwLockReadGuard<'_, Records> {
        self.records.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, Records> {
        self.records.write().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Records {
    fn pieces_of(&self, text: &str, origin: Origin) -> &[Range<usize>] {
        let Some(known) = self.by_text.get(text) else { return &[] };
        let is_same = known.origins.as_ref().is_none_or(|origins| origins.contains(&origin));
        if is_same { &known.pieces } else { &[] }
    }
}

/// Leaves out the texts.
impl std::fmt::Debug for SecretTrail {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SecretTrail").finish_non_exhaustive()
    }
}

/// Locates the secrets in the result of a function such as `join` or `yamlencode`.
///
/// If one is missing, the function has changed it, and all of the result is secret.
fn pieces_in_result(text: &str, secrets: &[String]) -> Vec<Range<usize>> {
    let mut pieces = Vec::new();
    for secret in secrets {
        if secret.len() < MIN_BYTES || !text.contains(secret) {
            return whole(text);
        }
        pieces.extend(text.match_indices(secret).map(|(start, _)| start..start + secret.len()));
    }
    pieces.sort_unstable_by_key(|piece| piece.start);
    pieces
}

/// A port may equal a PIN. But a PIN loses its origin when it becomes a string.
fn origins_of_number(text: &str) -> Option<BTreeSet<Origin>> {
    text.parse::<u32>().is_ok().then(|| BTreeSet::from([Origin::NONE]))
}

fn whole(text: &str) -> Vec<Range<usize>> {
    std::iter::once(0..text.len()).collect()
}

fn text_of(leaf: &Value) -> Option<Cow<'_, str>> {
    leaf.as_str().map(Cow::Borrowed).or_else(|| leaf.number_text().map(Cow::Owned))
}
