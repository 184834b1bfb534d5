//! A change leaves each alias with its anchor and its meaning.

use strata_edit::select::{Change, NewValue, Outline};
use strata_syntax::SourceFile;

/// Runs an action as `strata edit` takes it. Returns `None` if it is refused.
fn edited(text: &str, action: &str) -> Option<String> {
    let words: Vec<_> = action.splitn(3, ' ').collect();
    let change = match words[0] {
        "set" => Change::Set(NewValue::source(words[2])),
        "mv" => Change::Move(words[2].parse().expect("a path")),
        _ => Change::Remove,
    };
    let outline = Outline::yaml(SourceFile::new("a.yaml", text)).expect(text);
    outline.change(&words[1].parse().expect("a path"), &change).ok().map(|it| it.text)
}

/// Ways to give `old.north` the anchor `z`.
const ANCHORS: [&str; 8] = [
    "old:\n  north: &z x\n",
    "old:\n  north:\n    &z x\n",
    "old:\n  north: [a, &z x]\n",
    "old:\n  &z north: x\n",
    "old:\n  !!str &z north: x\n",
    "old:\n  ? &z north\n  : x\n",
    "old: {a: 1, &z north: x}\n",
    "old:\n  north: {[a, &z x]: 1}\n",
];

const ALIASES: [&str; 9] = [
    "user: *z\n",
    "user: [a, *z]\n",
    "user:\n  *z : 1\n",
    "user:\n  ? *z\n  : 1\n",
    "user: {*z : 1}\n",
    "user: {a, *z}\n",
    "user: [*z : 1]\n",
    "user: {[a, *z]: 1}\n",
    "user:\n  ? - *z\n  : 1\n",
];

#[test]
fn an_alias_neither_loses_its_anchor_nor_gets_another() {
    let harmful = [
        "rm old",
        "rm old.north",
        "set old 1",
        "mv old.north last.north",
        "mv old last.old",
        "mv user first.user",
        "set middle &z other",
        "set middle {&z other: 1}",
    ];
    for earlier in ["", "shadowed: &z south\n", "&z south: 1\n"] {
        for anchor in ANCHORS {
            for alias in ALIASES {
                let text =
                    format!("{earlier}first:\n  a: 1\n{anchor}middle: 1\n{alias}last:\n  a: 1\n");
                for action in harmful {
                    assert_eq!(edited(&text, action), None, "{action} in\n{text}");
                }
                for action in ["rm user", "set middle 2", "mv old new", "mv user last.user"] {
                    assert!(edited(&text, action).is_some(), "{action} in\n{text}");
                }
            }
        }
    }
}

#[test]
fn a_change_that_reaches_other_data_through_an_alias_is_refused() {
    for (text, action) in [
        // The alias would get another value.
        ("&z north: 1\nb: *z\n", "mv north south"),
        ("&z north: 1\nb: {*z : 2}\n", "mv north south"),
        ("a: &z 010\nb: &z 10\nc: *z\n", "rm b"),
        ("a: &z {'1': x}\nb: &z {1: x}\nc: {<<: *z}\n", "rm b"),
        ("a: &z x\nb: {*z : 1}\nc: &z y\nd: {}\n", r#"mv b."*z" d."*z""#),
        // It would have no anchor, or be inside it.
        ("a: &z {k: 1}\nb: {<<: [*z]}\n", "rm a"),
        ("a: 1\n", "set a {*z : 1}"),
        ("a: 1\n", "set a {[*z]: 1}"),
        ("a: &z {k: 1}\n", "set a.k {*z : 1}"),
        ("a: &z x\nb: *z\n---\nc: 1\n", "mv [0].b [1].b"),
        ("&z a: x\nb: {*z : 1}\n---\nc: 1\n", "mv [0].b [1].b"),
        // A map would have a key twice, or one key would hide another.
        ("a: &z north\nb: {*z : 1}\n", "set b.north 2"),
        ("a: &z north\nb: {*z : 1, south: 2}\n", "mv b.south b.north"),
        ("a: &z north\nb: {*z : 1, south: 2}\n", "set a south"),
        ("a: &z north\nb: &y south\nc: {*z : 1, *y : 2}\n", "set a south"),
        ("a: &z north\nb: {<<: {south: 2}, *z : 1}\n", "set a south"),
        ("a: &z north\nb: &b {*z : {k: 1}}\nc: {<<: *b}\n", "set c.north.l 2"),
        ("a: &z north\nb: {*z : 1}\n", "set a [1]"),
    ] {
        assert_eq!(edited(text, action), None, "{action} in\n{text}");
    }
}

#[test]
fn other_changes_near_an_alias_are_made() {
    for (text, action, expected) in [
        ("a: &z north\nb: {*z : 1}\n", "set a south", "a: &z south\nb: {*z : 1}\n"),
        ("&z a: 1\nb: *z\n", "set a 2", "&z a: 2\nb: *z\n"),
        ("a: &z 1\nb: *z\n", "set b 2", "a: &z 1\nb: 2\n"),
        ("a: [0, &z 1]\nb: 2\n", "set b *z", "a: [0, &z 1]\nb: *z\n"),
        ("&z a: 1\nb: 2\n", "set b *z", "&z a: 1\nb: *z\n"),
        ("&z a: 1\nb:\n  c: 2\nd: *z\n", "mv a b.a", "b:\n  c: 2\n  &z a: 1\nd: *z\n"),
        ("a: &z x\n*z : 1\nb:\n  c: 2\n", r#"mv "*z" b."*z""#, "a: &z x\nb:\n  c: 2\n  *z : 1\n"),
        ("a: &z x\n'*z': 1\nb *z: 2\n", "rm a", "'*z': 1\nb *z: 2\n"),
    ] {
        assert_eq!(edited(text, action).as_deref(), Some(expected), "{action} in\n{text}");
    }
}
