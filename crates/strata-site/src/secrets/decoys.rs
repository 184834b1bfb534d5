//! Finds the parts of a result that are computed from a secret without a mark.
//!
//! No search for its text finds a password in `base64encode("app:${var.pin}")`. So the caller evaluates the result again,
//! with a *decoy* in the place of each secret. The parts that differ depend on a secret, and the others do not:
//!
//! ```text
//! with the secret    {host: "db1", auth: "YXBwOm9yY2hpZA=="}
//! with a decoy       {host: "db1", auth: "YXBwOnBzZGlqZQ=="}
//! shown              {host: "db1", auth: (sensitive)}
//! ```

use std::cell::LazyCell;

use hashbrown::HashSet;
use strata_value::{Kind, Value};

use super::marks::{hidden_if, replace_leaves};
use super::texts::{MIN_CONTAINED_BYTES, text_of};
use super::{has_kubernetes_data, is_distinctive};
use crate::layered::of_hcl;

/// The texts of the secrets to replace.
pub(crate) struct Decoys(HashSet<String>);

/// What is known about a leaf of an input.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Suspicion {
    None,
    /// It may be a part of a secret.
    Part,
    /// It is in a map or a list of which some member is a secret.
    Member,
    Whole,
}

impl Decoys {
    pub(super) const fn of(texts: HashSet<String>) -> Self {
        Self(texts)
    }

    /// Chooses among the leaves of some inputs.
    ///
    /// A string such as `postgres` or `eu-west-1` may be in a secret and in much else. So unless a distinctive string
    /// is a whole secret, it counts only if it is not in the `shown` value.
    pub(crate) fn among<'v>(
        leaves: impl Iterator<Item = (&'v Value, Suspicion)>,
        shown: impl FnOnce() -> Value,
    ) -> Self {
        let shown = LazyCell::new(|| shown_text(&shown()));
        let mut texts = HashSet::new();
        for (leaf, suspicion) in leaves {
            let Some(text) = long_text_of(leaf) else { continue };
            let is_secret = match (suspicion, is_distinctive(&text)) {
                (Suspicion::Whole, true) => true,
                (Suspicion::Part, false) | (Suspicion::None, _) => false,
                _ => !shown.contains(&text),
            };
            if is_secret {
                texts.insert(text);
            }
        }
        Self(texts)
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &String> {
        self.0.iter()
    }

    /// Replaces the secrets in a value of HCL.
    pub(crate) fn put_into(&self, value: &Value) -> Value {
        replace_leaves(value, |leaf| {
            let leaf = of_hcl(leaf);
            if !self.0.contains(&long_text_of(&leaf)?) {
                return None;
            }
            match leaf.kind() {
                Kind::Int(number) => Some(Value::int(number / 2)),
                Kind::String(text) => Some(Value::string(decoy_of(text))),
                _ => Some(Value::int(1)),
            }
        })
    }
}

/// Returns the text of a leaf that is long enough to get a decoy.
pub(crate) fn long_text_of(leaf: &Value) -> Option<String> {
    text_of(leaf).or_else(|| leaf.number_text()).filter(|it| it.len() >= MIN_CONTAINED_BYTES)
}

/// Marks the parts of a result that are different with decoys.
pub(crate) fn without_differences(result: &Value, with_decoys: &Value) -> Value {
    if let (Some(own), Some(other)) = (result.as_seq(), with_decoys.as_seq())
        && own.len() == other.len()
    {
        let pairs = own.iter().zip(other);
        return Value::list(pairs.map(|(a, b)| without_differences(a, b)).collect::<Vec<_>>());
    }
    if let (Some(own), Some(other)) = (result.as_map(), with_decoys.as_map())
        && own.iter().map(|it| it.key).eq(other.iter().map(|it| it.key))
    {
        return Value::map(own.map_values(|_, entry| {
            without_differences(&entry.value, other.get(entry.key).unwrap_or(&Value::NULL))
        }));
    }
    hidden_if(result != with_decoys, result)
}

/// Keeps the separators and the kind of each character, so that most code that takes a string apart still works.
pub(super) fn decoy_of(text: &str) -> String {
    let decoy: String = text.chars().map(next).collect();
    // A password may have only punctuation.
    if decoy == text { "x".repeat(text.len()) } else { decoy }
}

fn next(c: char) -> char {
    match c {
        'z' => 'a',
        'Z' => 'A',
        '9' => '0',
        'a'..='y' | 'A'..='Y' | '0'..='8' => char::from(c as u8 + 1),
        _ if c.is_alphanumeric() => 'x',
        _ => c,
    }
}

/// Joins the texts of the leaves that are not hidden, and have no secret of Kubernetes.
fn shown_text(value: &Value) -> String {
    let mut texts: Vec<_> = value.leaves().filter_map(|(_, leaf)| long_text_of(leaf)).collect();
    texts.retain(|text| !has_kubernetes_data(text));
    texts.join("\0")
}
