//! The outline of JSON accepts what the strict reader accepts.

use proptest::prelude::*;
use strata_codec::Limits;
use strata_codec::json::outline::{Outline, skip_space};
use strata_codec::json::{self, Mode};
use strata_diagnostics::SourceFile;

const SAMPLE: &str = r#"{"os": {"name": "Debian GNU/Linux é", "x": {"y": -1.5e+3}},
    "list": [true, false, null, 0, {}, [], {"z": "\n\u00e9\ud83d\ude00"}]}"#;

fn accepts(text: &str) -> bool {
    let outline = Outline::of(text.as_bytes(), 2);
    outline.is_ok_and(|outline| skip_space(text.as_bytes(), outline.end()) == text.len())
}

fn is_strict_json(text: &str) -> bool {
    json::read(&SourceFile::without_place("", text.into()), Mode::Strict, &Limits::default())
        .is_ok()
}

#[test]
fn lists_the_members_of_the_wanted_levels() {
    let outline = Outline::of(SAMPLE.as_bytes(), 2).unwrap();
    let [os, list] = <[_; 2]>::try_from(outline.members().collect::<Vec<_>>()).unwrap();
    assert_eq!((&SAMPLE[list.name], list.members.count()), ("list", 0));
    let inner = os.members.last().unwrap();
    assert_eq!((&SAMPLE[inner.name], &SAMPLE[inner.value]), ("x", r#"{"y": -1.5e+3}"#));
    assert_eq!(inner.members.count(), 0);
}

#[test]
fn a_cut_off_value_fails_at_its_length() {
    for length in 0..SAMPLE.len() {
        assert_eq!(Outline::of(&SAMPLE.as_bytes()[..length], 1).unwrap_err(), length);
    }
}

#[test]
fn has_the_depth_limit_of_the_reader() {
    for depth in [Limits::DEPTH, Limits::DEPTH + 1].map(|depth| depth as usize) {
        let text = "[".repeat(depth) + &"]".repeat(depth);
        assert_eq!(accepts(&text), is_strict_json(&text), "{depth}");
    }
}

proptest! {
    #[test]
    fn agrees_with_the_reader_after_an_edit(
        at in 0..SAMPLE.chars().count(),
        removed in 0..3_usize,
        inserted in r#"[\[\]{}",:\\ue0d.+\-\t/ ]{0,2}"#,
    ) {
        let before = SAMPLE.chars().take(at);
        let text: String = before.chain(inserted.chars()).chain(SAMPLE.chars().skip(at + removed)).collect();
        prop_assert_eq!(accepts(&text), is_strict_json(&text), "{}", text);
    }
}
