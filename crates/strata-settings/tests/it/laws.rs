use proptest::prelude::*;
use proptest::sample::select;
use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{SourceFile, SourceMap};
use strata_merge::{Lists, NoLog, Strategy as MergeStrategy};
use strata_settings::shared::{AsWritten, overlay, read};
use strata_value::{Map, Origin, Value};

/// Scalars that readers of YAML disagree on, with the forms that hide their spelling.
const SCALARS: &[&str] = &[
    "no",
    "\"no\"",
    "'no'",
    "On",
    "3.10",
    "'3.10'",
    "0755",
    "1e3",
    "~",
    "1_000",
    "12:30",
    "0x1F",
    "-a",
    "a b",
    "\"a\\tb\"",
    "'it''s'",
    "''",
    "é",
    "!!str no",
    "!!str 0755",
    "&anchor yes",
    "&anchor !!str no",
    "!!str &anchor no",
    "!!str # a comment\n  # another\n  no",
    "a#b",
    "a:b",
    "two\n  lines",
];

/// Makes a map in flow style. Few keys make the layers overlap.
fn map_text(keys: &'static [&'static str]) -> impl Strategy<Value = String> {
    let map_of = move |values: BoxedStrategy<String>| {
        prop::collection::btree_map(select(keys), values, 0..4).prop_map(|map| {
            let entries: Vec<_> =
                map.iter().map(|(key, value)| format!("{key}: {value}")).collect();
            format!("{{{}}}", entries.join(",\n "))
        })
    };
    let value = select(SCALARS).prop_map(str::to_owned).prop_recursive(3, 20, 3, move |inner| {
        let list = prop::collection::vec(inner.clone(), 0..3);
        prop_oneof![3 => map_of(inner), 1 => list.prop_map(|all| format!("[{}]", all.join(", ")))]
    });
    map_of(value.boxed())
}

/// Lists the path and the origin of each value, and the origins of the keys of each map.
fn origins(map: &Map) -> Vec<(String, Origin, Vec<Origin>)> {
    let mut all = Vec::new();
    Value::map(map.clone()).visit(&mut |path, value| {
        let keys = value.as_map().into_iter().flatten().map(|entry| entry.key_origin);
        all.push((path.to_string(), value.origin(), keys.collect()));
    });
    all
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(strata_testing::cases(3000)))]

    #[test]
    fn the_rule_is_the_strategy_overlay(low in map_text(&["a", "b", "c"]), high in map_text(&["a", "b", "c"])) {
        let sources = SourceMap::default();
        let (low, _) = read(&sources.add("low.yaml", low.into())).unwrap();
        let (high, _) = read(&sources.add("high.yaml", high.into())).unwrap();
        let layers = [Value::map(high.clone()), Value::map(low.clone())];
        let expected = strata_merge::merge(&MergeStrategy::Overlay(Lists::Replace), &layers, &mut NoLog);
        let expected = expected.unwrap().unwrap();
        let merged = overlay(&low, &high);
        prop_assert_eq!(origins(&merged), origins(expected.as_map().unwrap()));
        prop_assert_eq!(Value::map(merged), expected);
    }

    #[test]
    fn each_reader_gets_from_the_output_what_it_gets_from_the_file(
        text in map_text(&["a", "on", "'off'", "0644", "1.10", "!!str yes"]),
    ) {
        let sources = SourceMap::default();
        let file = sources.add("values.yaml", text.into());
        let (values, _) = read(&file).unwrap();
        let output = yaml::write_spelled(&Value::map(values), &mut AsWritten::new(&sources));
        let output = SourceFile::new("output.yaml", output);
        for flavor in [Flavor::Core, Flavor::Psych, Flavor::Goccy] {
            let value_of = |file| yaml::read(file, flavor, &Limits::default()).unwrap().value;
            prop_assert_eq!(value_of(&output), value_of(&file), "{:?}: {}", flavor, output.text());
        }
    }

    #[test]
    fn no_toml_causes_a_panic(text in r#"([a-b0-9._"'=,:+e\[\]{}#é -]|\r?\n|a = |"""){0,24}"#) {
        let _ = read(&SourceFile::new("a.toml", text));
    }
}
