//! Finds the inputs that code makes secret, although nothing declares them so.
//!
//! An evaluation lists the values that it has *concealed*, such as the argument of `Sensitive(…)` or the password of
//! a user. Take these, where each variable comes from the data:
//!
//! ```puppet
//! user { 'ann': password => $pin }
//! file { '/a': content => Sensitive("${licence}\n") }
//! file { '/b': content => "${owner}:${phrase}:${port}", owner => $owner, show_diff => false }
//! ```
//!
//! Each concealed value takes the inputs with the best evidence:
//!
//! 1. A value that is only passed on keeps its origin. So `$pin` is a secret, and an equal port is not.
//! 2. A computed string has no such origin, but may equal an input, as it does `$licence`.
//! 3. Otherwise some part of it is the secret. That is not `$owner`, which the host also gets in the open, and
//!    hardly a number. So it is `$phrase`.
//!
//! The last two do not apply to a string that has a known secret in it, which is reason enough to conceal it.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_value::{Kind, Origin, Path, Step, Value, opaque};

use super::content;
use super::filter::Filter;
use super::texts::{SecretTexts, is_distinctive, may_be_password};
use crate::diff::Diff;
use crate::model::SecretInputs;
use crate::model::marks::has_leaf;

/// The strings and numbers that an evaluation has made secret.
#[derive(Default)]
pub struct Concealed(Vec<ConcealedLeaf>);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ConcealedLeaf {
    text: String,
    origin: Origin,
    has_known_secret: bool,
}

/// Why an input counts as the source of a concealed value, weakest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    PartOfText,
    SameText,
    SameOrigin,
}

/// A string or a number inside an input.
struct InputLeaf<'i> {
    /// The key by which the input was looked up. An argument in code has none.
    key: Option<&'i str>,
    path: Path,
    origin: Origin,
}

type LeavesByText<'i> = BTreeMap<Cow<'i, str>, Vec<InputLeaf<'i>>>;

/// An input that a concealed value may come from.
struct Candidate<'c> {
    evidence: Evidence,
    text: &'c str,
    input: &'c InputLeaf<'c>,
}

impl Concealed {
    /// Adds the strings and numbers in a value. `has_known_secret` tells which parts contain a declared secret.
    pub fn add(&mut self, value: &Value, has_known_secret: impl Fn(&Value) -> bool) {
        for (_, part) in value.leaves() {
            let has_known_secret = has_known_secret(part);
            for (_, leaf) in part.unmark_deep().0.leaves() {
                if let Some(text) = scalar_text(leaf) {
                    let text = text.into_owned();
                    self.0.push(ConcealedLeaf { text, origin: leaf.origin(), has_known_secret });
                }
            }
        }
    }

    /// Adds the passwords of the URLs in a string, which are secrets by their content.
    pub fn add_url_passwords(&mut self, leaf: &Value) {
        let Some(text) = leaf.as_str() else { return };
        if !content::may_have_secret(text) {
            return;
        }
        for password in content::url_passwords(text) {
            self.add(&Value::string(password), |_| false);
        }
    }

    /// Finds the leaves that these values come from.
    ///
    /// Each input has the key by which it was looked up, if any. `written_at` turns the origin of an evaluated value
    /// into a location in a file. `is_shown` says whether a resource has a text outside of any secret.
    pub fn sources<'i>(
        &self,
        inputs: impl Iterator<Item = (Option<&'i str>, &'i Value)>,
        written_at: impl Fn(Origin) -> Origin,
        is_shown: impl Fn(&str) -> bool,
    ) -> SecretInputs {
        let mut found = SecretInputs::default();
        if self.0.is_empty() {
            return found;
        }
        let secrets: BTreeSet<_> = self.0.iter().collect();
        let leaves = leaves_inside(&secrets, inputs);
        let mut shown = BTreeMap::new();
        for secret in secrets {
            let candidates = secret.candidates(&leaves, &written_at);
            // An argument in code may itself be computed from the data, so only inputs from the data count for the best evidence.
            let of_data = candidates.iter().filter(|candidate| candidate.input.key.is_some());
            let best = of_data.map(|candidate| candidate.evidence).max();
            let is_one_line = !secret.text.contains('\n');
            if best.is_none() && is_one_line && !secret.has_known_secret {
                found.literals.insert(secret.text.clone());
            }
            for Candidate { evidence, text, input } in candidates {
                let is_source = match evidence {
                    _ if Some(evidence) < best => false,
                    Evidence::PartOfText => !*shown.entry(text).or_insert_with(|| is_shown(text)),
                    // Skip an argument of several lines. That is a rendered template, which is marked already, and too long to search for.
                    _ => input.key.is_some() || is_one_line,
                };
                if is_source {
                    let place = input.key.map(|key| place_of(key, &input.path));
                    found.add(place, text, written_at(input.origin));
                }
            }
        }
        found
    }
}

/// Lists the leaves of the inputs whose text is inside any of the secrets.
fn leaves_inside<'i>(
    secrets: &BTreeSet<&ConcealedLeaf>,
    inputs: impl Iterator<Item = (Option<&'i str>, &'i Value)>,
) -> LeavesByText<'i> {
    // Hardly any input is part of a secret, so one search rules most of them out.
    let all: String = secrets.iter().map(|secret| secret.text.as_str()).collect();
    let pairs = BytePairs::of(&all);
    // A large map may be passed to many resources, so the searches run once for each distinct text.
    let searched = RefCell::new(HashMap::<String, bool>::new());
    let is_in_any = |text: &str| {
        pairs.may_contain(text)
            && *searched.borrow_mut().entry_ref(text).or_insert_with(|| contains(&all, text))
    };
    let is_part = |leaf: &Value| scalar_text(leaf).is_some_and(|text| is_in_any(&text));

    let mut leaves = LeavesByText::new();
    for (key, value) in inputs {
        // This check is quicker than the loop, which makes a path for each leaf.
        if !has_leaf(value, &is_part) {
            continue;
        }
        for (path, leaf) in value.leaves() {
            if let Some(text) = scalar_text(leaf)
                && is_in_any(&text)
            {
                let input = InputLeaf { key, path, origin: leaf.origin() };
                leaves.entry(text).or_default().push(input);
            }
        }
    }
    leaves
}

/// Unlike [`str::contains`], this skips ahead to the rare bytes of `part`.
fn contains(text: &str, part: &str) -> bool {
    memchr::memmem::find(text.as_bytes(), part.as_bytes()).is_some()
}

/// A quick test of whether a text may contain another: it must have each pair of neighbouring bytes of that one.
///
/// Bit `second` of item `first` stands for a pair, by the low six bits of its bytes.
struct BytePairs([u64; 64]);

impl BytePairs {
    fn of(text: &str) -> Self {
        let mut followers = [0; 64];
        for (first, second) in text.bytes().zip(text.bytes().skip(1)) {
            followers[usize::from(first % 64)] |= 1 << (second % 64);
        }
        Self(followers)
    }

    fn may_contain(&self, part: &str) -> bool {
        for (first, second) in part.bytes().zip(part.bytes().skip(1)) {
            if self.0[usize::from(first % 64)] & (1 << (second % 64)) == 0 {
                return false;
            }
        }
        true
    }
}

impl ConcealedLeaf {
    fn candidates<'c>(
        &self,
        leaves: &'c LeavesByText<'_>,
        written_at: impl Fn(Origin) -> Origin,
    ) -> Vec<Candidate<'c>> {
        let mut candidates = Vec::new();
        let pairs = BytePairs::of(&self.text);
        for (text, inputs) in leaves {
            if !pairs.may_contain(text) || !self.may_come_from(text) {
                continue;
            }
            for input in inputs {
                if let Some(evidence) = self.evidence(text, input.origin, &written_at) {
                    candidates.push(Candidate { evidence, text, input });
                }
            }
        }
        candidates
    }

    fn may_come_from(&self, text: &str) -> bool {
        self.text == text || !self.has_known_secret && contains(&self.text, text)
    }

    /// Rates an input with this text and origin as the source. The caller has checked [`Self::may_come_from`].
    fn evidence(
        &self,
        text: &str,
        origin: Origin,
        written_at: impl Fn(Origin) -> Origin,
    ) -> Option<Evidence> {
        let is_equal = self.text == text;
        if is_equal && origin != Origin::NONE && written_at(origin) == written_at(self.origin) {
            return Some(Evidence::SameOrigin);
        }
        if self.has_known_secret || !may_be_password(text) {
            return None;
        }
        Some(if is_equal { Evidence::SameText } else { Evidence::PartOfText })
    }
}

impl SecretInputs {
    pub(crate) fn add(&mut self, place: Option<String>, text: &str, origin: Origin) {
        self.places.extend(place);
        self.origins.entry(text.to_owned()).or_default().insert(origin);
    }

    pub fn extend(&mut self, more: &Self) {
        self.places.extend(more.places.iter().cloned());
        self.guessed.extend(more.guessed.iter().cloned());
        self.literals.extend(more.literals.iter().cloned());
        for (text, origins) in &more.origins {
            self.origins.entry(text.clone()).or_default().extend(origins);
        }
    }

    pub fn forget_literals(&mut self, is_harmless: impl Fn(&str) -> bool) {
        self.literals.retain(|text| !is_harmless(text));
    }

    pub fn is_empty(&self) -> bool {
        self.origins.is_empty()
    }

    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.origins.keys().map(String::as_str)
    }

    /// Returns the texts that a publication hides wherever they are. No mark follows a literal, so even a word counts.
    pub(super) fn to_search(&self) -> SecretTexts {
        let mut texts = SecretTexts::default();
        let literals =
            self.literals.iter().map(String::as_str).filter(|text| may_be_password(text));
        for text in literals.chain(self.distinctive_texts()) {
            texts.add_certain(text);
        }
        texts
    }

    /// Lists the texts that are rare enough to be hidden wherever they appear.
    pub fn distinctive_texts(&self) -> Vec<&str> {
        let texts = self.origins.keys().chain(&self.literals);
        texts.map(String::as_str).filter(|text| is_distinctive(text)).collect()
    }

    /// Whether a leaf is one of the inputs itself, rather than equal to one.
    pub fn has_leaf(&self, leaf: &Value) -> bool {
        self.origins_of(leaf).is_some_and(|origins| origins.contains(&leaf.origin()))
    }

    /// Returns where the inputs are written that equal a leaf.
    pub fn origins_of(&self, leaf: &Value) -> Option<&BTreeSet<Origin>> {
        if self.is_empty() { None } else { self.origins.get(&*scalar_text(leaf)?) }
    }

    /// Whether a leaf is one of the inputs, or has the text of an input that is inside `source`.
    pub fn is_passed_on(&self, source: &Value, leaf: &Value) -> bool {
        let text = leaf.as_str().unwrap_or_default();
        let is_in_text = |part: &Value| {
            self.has_leaf(part) && scalar_text(part).is_some_and(|input| text.contains(&*input))
        };
        self.has_leaf(leaf) || has_leaf(source, &is_in_text)
    }

    /// Hides the inputs, their copies, and what other hosts or the other side have in their places.
    pub(crate) fn hide_in(&self, diff: &mut Diff) {
        if !self.is_empty() || !self.places.is_empty() {
            let mut texts = SecretTexts::default();
            for text in self.texts().filter(|text| is_distinctive(text)) {
                texts.add_certain(text);
            }
            Filter { inputs: Some(self), ..Filter::new(&texts) }.hide(diff);
        }
    }

    /// Whether an input is at a path, which has the names from a root key on, joined with dots.
    pub(super) fn has_place(&self, path: &str) -> bool {
        let place = place_of(path, &Path::ROOT);
        // A diff writes a host's own name as a token, also in a path. So let the token match any text.
        if let Some((start, rest)) = place.split_once("%{")
            && let Some((_, end)) = rest.rsplit_once('}')
        {
            let fits = |known: &String| known.starts_with(start) && known.ends_with(end);
            return self.places.iter().any(fits);
        }
        self.places.contains(&place)
    }
}

/// Joins a key, which may have dots, and a path into its value. Positions in lists are left out, because they shift.
pub(crate) fn place_of(key: &str, path: &Path) -> String {
    let mut names = vec![key];
    for step in path.steps() {
        if let Step::Key(name) = step {
            names.extend(name.as_str());
        }
    }
    let is_position = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    let parts = names.iter().flat_map(|name| name.split(['.', '\'', '"']));
    parts.filter(|part| !is_position(part)).collect::<Vec<_>>().join(".")
}

/// Returns the text of a string or a whole number. Nothing else can be a password.
pub fn scalar_text(leaf: &Value) -> Option<Cow<'_, str>> {
    match leaf.kind() {
        Kind::Int(number) => Some(number.to_string().into()),
        Kind::String(text) if !text.trim().is_empty() => Some(text.trim().into()),
        // The known part of a string may be the secret.
        Kind::Marked(marked) => match marked.reveal(opaque::UNKNOWN)? {
            Kind::String(text) if opaque::only_part(text).is_none() => Some(text.trim().into()),
            _ => None,
        },
        _ => None,
    }
}
