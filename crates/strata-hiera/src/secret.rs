//! The mark for decrypted values.
//!
//! It is separate from `SENSITIVE` because Puppet returns eyaml plaintext to the caller. A lookup's
//! output may show it, but an explanation never does. Strings inherit it through interpolation.

use strata_lookup::DECRYPTED;
use strata_value::Value;

/// Marks every leaf as decrypted.
pub(crate) fn decrypted(value: &Value) -> Value {
    value.map_leaves(|leaf| Some(leaf.clone().marked(DECRYPTED)))
}

/// Removes the [`DECRYPTED`] mark throughout a value, and keeps other marks.
pub fn reveal_decrypted(value: &Value) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    value.map_leaves(|leaf| {
        let revealed = leaf.reveal(DECRYPTED);
        // A marked collection counts as a leaf, and its contents may be marked too.
        let revealed = if leaf.marks().contains(DECRYPTED) && revealed.contains_marks() {
            reveal_decrypted(&revealed)
        } else {
            revealed
        };
        Some(revealed)
    })
}

#[cfg(test)]
mod tests {
    use strata_value::Marks;

    use super::*;

    #[test]
    fn only_decrypted_text_is_revealed() {
        let list = Value::list(vec![
            Value::string("a").marked(DECRYPTED),
            Value::string("b").marked(Marks::SENSITIVE),
        ]);
        let revealed = reveal_decrypted(&list);
        let elements = revealed.as_seq().unwrap();
        assert_eq!(elements[0].as_str(), Some("a"));
        assert_eq!(elements[1].marks(), Marks::SENSITIVE);
        assert!(decrypted(&revealed).as_seq().unwrap()[0].marks().contains(DECRYPTED));
    }
}
