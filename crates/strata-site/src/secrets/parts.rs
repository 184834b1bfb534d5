//! Tells which inputs of a secret text may be the secret itself.
//!
//! Code such as `Sensitive("${user}:${pin}@${host}")` makes a whole text secret. A diff must hide `pin` wherever it is
//! written, but should still show `user` and `host`. The more inputs a text has, the more one must look like a password.

use strata_guess::{describes_setting, is_address, is_harmless};
use strata_lookup::Segment;
use strata_value::secret_content::Tie;
use strata_value::{Kind, Value};

use super::texts::{is_distinctive, may_be_password};
use super::{place_of, scalar_text};
use crate::model::SecretInputs;

/// Whether a value is clearly not the secret in its text: a switch, a small number, a path or an address.
pub fn is_harmless_part(leaf: &Value) -> bool {
    match leaf.kind() {
        Kind::Int(number) => u16::try_from(number).is_ok(),
        Kind::String(text) => is_harmless(text) || is_address(text),
        _ => true,
    }
}

/// Whether a value that one stack shows may be a secret of another. `place` has the names down to it.
pub fn may_be_secret(place: &str, leaf: &Value) -> bool {
    leaf.as_str().is_some_and(may_be_password)
        && !is_harmless_part(leaf)
        && !describes_setting(place)
}

/// Whether a value may be the secret among the many inputs of a template. `place` has the names down to it.
fn looks_like_password(place: &str, leaf: &Value) -> bool {
    let Some(text) = leaf.as_str().map(str::trim) else { return false };
    let is_one_word = !text.contains(char::is_whitespace) && !text.contains("%{");
    is_one_word && is_distinctive(text) && may_be_secret(place, leaf)
}

/// Adds the leaves of a key's value that go into a secret. `segments` lead to the part that does.
pub fn add_used(
    key: &str,
    value: &Value,
    (segments, tie): (&[Segment], Tie),
    found: &mut SecretInputs,
) {
    let used: Vec<_> = dig(value, segments).into_iter().flat_map(Value::leaves).collect();
    for (path, leaf) in value.leaves() {
        let Some(text) = scalar_text(leaf) else { continue };
        let place = place_of(key, &path);
        let is_secret = match tie {
            Tie::Whole => true,
            Tie::InString => !is_harmless_part(leaf) && !describes_setting(&place),
            Tie::Part => looks_like_password(&place, leaf),
        };
        if is_secret && used.iter().any(|(_, other)| std::ptr::eq(*other, leaf)) {
            found.add(Some(place), &text, leaf.origin());
        }
    }
}

/// Follows a path as far as the value is written out. A string on the way may be a token for the rest.
///
/// The name `*` leads to each element.
pub fn dig<'v>(value: &'v Value, segments: &[Segment]) -> Vec<&'v Value> {
    let Some((segment, rest)) = segments.split_first() else { return vec![value] };
    let is_any = matches!(segment, Segment::Name(name) if name.as_str() == Some("*"));
    let parts: Vec<_> = match (segment, value.as_map(), value.as_seq()) {
        (_, Some(map), _) if is_any => map.iter().map(|entry| &entry.value).collect(),
        (_, _, Some(list)) if is_any => list.iter().collect(),
        (Segment::Name(name), Some(map), _) => map.get(*name).into_iter().collect(),
        (Segment::Number(index), _, Some(list)) => {
            usize::try_from(*index).ok().and_then(|at| list.get(at)).into_iter().collect()
        }
        _ => return vec![value],
    };
    parts.into_iter().flat_map(|part| dig(part, rest)).collect()
}
