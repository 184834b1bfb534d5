//! Compares the values of two catalogs.

use strata_value::{Marks, Value};

use crate::opaque;
use crate::value::compare::{any, same};
use crate::value::text::Text;
use crate::value::{View, view};

/// Whether two values differ. It is `None` if opaque parts decide. The order of keys does not count.
pub fn differs(old: &Value, new: &Value) -> Option<bool> {
    if same(old, new)
        || opaque::is_in(old) && same(&opaque::comparable(old), &opaque::comparable(new))
    {
        return Some(false);
    }
    match (view(old), view(new)) {
        (View::Sensitive, View::Sensitive) => {
            differs(&old.reveal(Marks::SENSITIVE), &new.reveal(Marks::SENSITIVE))
        }
        (View::Opaque | View::String(_), View::Opaque) | (View::Opaque, View::String(_)) => {
            if opaque::is_any(old) || opaque::is_any(new) {
                return None;
            }
            let [old, new] = [old, new].map(|it| opaque::without_reasons(&Text::of(it).text));
            texts_differ(&old, &new)
        }
        (View::Reference(old), View::Reference(new)) => Some(old != new),
        (View::Array(old), View::Array(new)) if old.len() == new.len() => {
            any(old.iter().zip(new).map(|(old, new)| differs(old, new)))
        }
        (View::Hash(old), View::Hash(new)) if old.len() == new.len() => any(old
            .iter()
            .map(|it| new.get(it.key).map_or(Some(true), |new| differs(&it.value, new)))),
        _ if opaque::is_in(old) || opaque::is_in(new) => None,
        _ => Some(true),
    }
}

/// Compares two texts whose opaque parts have no reasons.
///
/// Equal parts are equal texts, so they cancel out at both ends: `«a» 80 «b»` is certain not to be `«a» 443 «b»`.
/// They also cancel out in the lengths, so `«a»` is not `x «a» «c» y`.
pub(super) fn texts_differ(old: &str, new: &str) -> Option<bool> {
    if old == new {
        return Some(false);
    }
    let [old, new] = [old, new].map(runs);
    let start = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
    let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
    let end = ends.take_while(|(a, b)| a == b).count();
    let [old_rest, new_rest] = [&old, &new].map(|it| it[start..it.len() - end].concat());
    let may_be_equal = old.len() + new.len() > 2
        && opaque::may_be_equal(&old_rest, &new_rest)
        && !is_longer(&old, &new)
        && !is_longer(&new, &old);
    if may_be_equal { None } else { Some(true) }
}

/// Splits a text into known and opaque runs in turn. The first and the last are known, and may be empty.
fn runs(text: &str) -> Vec<&str> {
    let mut runs = Vec::new();
    let mut end = 0;
    for part in opaque::parts(text) {
        runs.extend([&text[end..part.start], &text[part.clone()]]);
        end = part.end;
    }
    runs.push(&text[end..]);
    runs
}

/// Whether the first runs have more known bytes than the second, and all of their opaque parts.
fn is_longer(first: &[&str], second: &[&str]) -> bool {
    let known = |runs: &[&str]| runs.iter().step_by(2).map(|it| it.len()).sum::<usize>();
    let mut parts = first.iter().skip(1).step_by(2);
    known(first) > known(second)
        && second.iter().skip(1).step_by(2).all(|part| parts.any(|it| it == part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certain_answer_holds_for_all_values_of_the_opaque_parts() {
        let mut texts = vec![String::new()];
        for at in 0..21 {
            texts.extend(["a", "b", "X", "Y"].map(|it| texts[at].clone() + it));
        }
        let [x, y] = ["x", "y"].map(|it| Text::of(&opaque::string(it, &[])).text);
        let fill = |text: &str, x: &str, y: &str| text.replace('X', x).replace('Y', y);
        let values = ["", "a", "b", "ab", "ba"];
        for (old, new) in texts.iter().flat_map(|old| texts.iter().map(move |new| (old, new))) {
            let Some(answer) = texts_differ(&fill(old, &x, &y), &fill(new, &x, &y)) else {
                continue;
            };
            for (x, y) in values.iter().flat_map(|x| values.map(|y| (x, y))) {
                assert_eq!(fill(old, x, y) != fill(new, x, y), answer, "{old} and {new}");
            }
        }
        assert_eq!(texts_differ(&fill("XaY", &x, &y), &fill("XbY", &x, &y)), Some(true));
    }
}
