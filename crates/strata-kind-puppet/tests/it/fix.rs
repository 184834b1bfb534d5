//! `--fix`.

use std::collections::BTreeMap;

use proptest::prelude::*;
use strata_kind_puppet::lint::changes;
use strata_site::lint::Rule;

use crate::documents::{COMMON, JSON, READ_TWICE, only};
use crate::{Files, hosts, site, tree};

type Texts = BTreeMap<String, String>;

const CODE: (&str, &str) = ("manifests/site.pp", "lookup('a') lookup('b')");
const HARMLESS: &[Rule] = &[Rule::Redundant, Rule::DuplicateKey];

fn borrowed(texts: &Texts) -> Vec<(&str, &str)> {
    texts.iter().map(|(path, text)| (&**path, &**text)).collect()
}

fn fixed(rules: &[Rule], files: &Files<'_>) -> Texts {
    let mut texts: Texts = files.iter().map(|&(path, text)| (path.into(), text.into())).collect();
    loop {
        let site = site(&borrowed(&texts));
        let changes = changes(&site, &site.lint(&only(rules)).findings);
        if changes.is_empty() {
            return texts;
        }
        texts.extend(changes.into_iter().map(|it| (it.path, String::from_utf8(it.bytes).unwrap())));
    }
}

/// Checks that exactly the parts in `«…»` are removed.
fn assert_removes(path: &str, marked: &str, others: &Files<'_>) {
    for marked in [marked.to_owned(), format!("\u{feff}{}", marked.replace('\n', "\r\n"))] {
        let before = marked.replace(['«', '»'], "");
        let after: String = marked.split(['«', '»']).step_by(2).collect();
        let files = [&[(path, &*before), CODE], others].concat();
        assert_eq!(fixed(Rule::ALL, &files)[path], after, "{marked}");
    }
}

#[test]
fn only_the_entry_is_removed_from_yaml() {
    for marked in [
        "---\n# ü\n«x: 1 »# why\n\n# next\na: 1",
        "a: 1\n«'x': 'one\n  two'»",
        "«x: |\n  one\n\n  # text\n»\n# comment\n«y: >-\n»a: 1\n",
        "«x: [\n  1, »# one\n«]\n»# comment\n«y:\n»«z: [k: v]\n»a: 1\n",
        "«x:\n- 1\n»# inside\n«- k: v\n»  # after\na: 1\n",
        "«x:\n- 1\n-\n»a: 1\n",
        "«x: \"v\"  »# one\n  # two\na: 1\n",
        "---\n«x: [&i 1, *i]\n»...\n",
        "«x: &i 1\ny: *i\n»",
        "lookup_options:\n  a: {merge: deep}\na: {}\nlookup_options: {}\n",
        "  a: 1\n«  x: 1\n»",
        "a:\n- «k: 1\n  »k: 2\n  j: 1\n",
        // The first one decides the position of the key.
        "a:\n- k: 1\n  j: 1\n  k: 2\n",
        "«a: {k: 1, k: 2}\n»a: {«k: 1, »k: 2}\n",
        "{«x: 1, »a: 1«, y: 2, z: [3]»}",
        "{\n  a: 1«,» # one\n  «x: 2 »# two\n}",
        "a:\n- «k: 1 »# one\n  k: 2\n",
        "a: |\n  text\n«x:\n  »# one\n«  k: 1 »# two",
    ] {
        assert_removes(COMMON, marked, &[]);
    }
    assert_removes(COMMON, "«a: 1\nx: 1\n»a: 2\n", &[READ_TWICE]);
}

#[test]
fn json_keeps_its_commas_right() {
    for marked in [
        "{\n«\t\"a\": {\n\t},\n»\t\"a\": 1«,» // one\n«\t\"x\": 1,\n\t\"y\": 1\n»}\n",
        "{«\"x\":1,\"y\":null»}",
    ] {
        assert_removes("data/common.json", marked, &[JSON]);
    }
}

#[test]
fn a_fix_that_would_change_other_data_is_left_out() {
    for marked in [
        "x: {k: &i 1}\na: *i\n",
        "a: &i {x: 1}\n<<: *i\n",
        "«y: 1\n»a: |\n  text\nx: 1\n  # comment\n«z: 1\n»",
        "a: |+\n  text\nx: 1\n\nb: 1\n",
        "x: 1\n---\na: 1\n",
    ] {
        assert_removes(COMMON, marked, &[]);
    }
}

#[test]
fn an_entry_with_an_allow_comment_stays() {
    for marked in [
        "«y: 1\n»# strata: allow(yaml-surprise)\nx: no\n«z: 1\n»a: no\n",
        "«y: 1\n»x: 1 # strata: allow(unused-key)\nx: 2\n",
        "x:\n- 1\n# strata: allow(yaml-surprise)\n- no\n",
    ] {
        assert_removes(COMMON, marked, &[]);
    }
}

#[test]
fn removals_are_judged_again_after_a_rename() {
    let (node, role) = ("data/nodes/one.yaml", "data/roles/web.yaml");
    let texts = fixed(
        Rule::ALL,
        &[
            ("modules/m/manifests/init.pp", "class m ($timeout = 0) {}"),
            ("facts/one", "role: web"),
            (node, "m::timeout: 1"),
            (role, "'m::timeot' : 2 # slow\nm::timout: 3"),
            (COMMON, "m::timeout: 1"),
        ],
    );
    assert_eq!(texts[role], "'m::timeout' : 2 # slow\nm::timout: 3");
    assert_eq!(texts[node], "m::timeout: 1");
}

fn data() -> impl Strategy<Value = String> {
    const ENTRIES: &[&str] = &[
        "a: 1",
        "'a': 2 # two",
        "a: |+\n  x",
        "a: ~",
        "b: \"%{alias('a')}\"",
        "b: 1",
        "b: '%{role}'",
        "b: web",
        "list: [x]",
        "list:\n- x\n- y",
        "list: [y,\n  x]",
        "list: &l [y]\nb: *l",
        "<<: {a: 1}",
        "map: {k: 2, k: 1}",
        "map:\n  k: 2\n  j: [x]",
        "map: &m {j: [y]}\nb: *m",
        "map: {}",
        "  # note",
        "",
    ];
    prop::collection::vec(prop::sample::select(ENTRIES), 0..7).prop_map(|lines| lines.join("\n"))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(128), ..ProptestConfig::default() })]

    #[test]
    fn hosts_keep_their_values([node, web, db, common] in prop::array::uniform4(data()), has_facts: bool) {
        let common = "lookup_options: {list: {merge: unique}, map: {merge: deep}}\n".to_owned() + &common;
        let files = [
            ("data/nodes/one.yaml", &*node),
            ("data/roles/web.yaml", &web),
            ("data/roles/db.yaml", &db),
            (COMMON, &common),
            ("facts/one", "role: web"),
            ("facts/two", "role: web"),
            ("facts/three", "role: db"),
        ];
        let texts = fixed(HARMLESS, if has_facts { &files } else { &files[..4] });
        let (before, after) = (tree(&files), tree(&borrowed(&texts)));
        for facts in hosts(&files) {
            let (before, after) = (before.host(facts.clone()), after.host(facts));
            for key in ["a", "b", "list", "map"] {
                prop_assert_eq!(before.lookup(key).ok(), after.lookup(key).ok(), "{}", key);
            }
        }
    }
}
