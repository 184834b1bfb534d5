//! Property tests for reading and merging.

use proptest::prelude::*;
use strata_codec::yaml::Flavor;
use strata_diagnostics::SourceMap;
use strata_facts::{Hosts, merged, read_facts};
use strata_value::json::{Options, write};
use strata_value::{Key, Map, Value};

use super::any_text;

/// Uses few distinct names, so that keys collide.
fn facts() -> impl Strategy<Value = Value> {
    map_of(value())
}

fn map_of(values: impl Strategy<Value = Value>) -> impl Strategy<Value = Value> {
    prop::collection::vec(("[a-d]", values), 0..4).prop_map(|entries| {
        Value::map(entries.into_iter().map(|(k, v)| (Key::new(&k), v)).collect::<Map>())
    })
}

fn value() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        Just(Value::NULL),
        any::<bool>().prop_map(Value::bool),
        any::<i64>().prop_map(Value::int),
        "[a-z]{0,3}".prop_map(Value::string),
    ];
    leaf.prop_recursive(3, 16, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(Value::list),
            map_of(inner),
        ]
    })
}

proptest! {
    #[test]
    fn merging_an_empty_map_changes_nothing(facts in facts()) {
        let nothing = Value::map(Map::default());
        prop_assert_eq!(&merged(&facts, &nothing).unwrap(), &facts);
        prop_assert_eq!(&merged(&nothing, &facts).unwrap(), &facts);
    }

    #[test]
    fn merging_keeps_all_keys_and_the_higher_scalar_wins(low in facts(), high in facts()) {
        let all = merged(&low, &high).unwrap();
        let (all, low, high) = (all.as_map().unwrap(), low.as_map().unwrap(), high.as_map().unwrap());
        prop_assert!(all.iter().all(|e| low.get(e.key).is_some() || high.get(e.key).is_some()));
        for entry in high.iter().filter(|e| e.value.as_map().is_none() && e.value.as_seq().is_none()) {
            prop_assert_eq!(all.get(entry.key), Some(&entry.value));
        }
        for entry in low.iter().filter(|e| high.get(e.key).is_none()) {
            prop_assert_eq!(all.get(entry.key), Some(&entry.value));
        }
    }

    #[test]
    fn every_form_of_a_host_gives_its_facts(facts in facts()) {
        let json = |value: &Value| write(value, &Options::default()).expect("plain data");
        let all = json(&facts);
        let rows = facts.as_map().into_iter().flatten().map(|fact| {
            let name = fact.key.as_str().unwrap_or_default();
            format!("{{\"certname\": \"web1\", \"name\": \"{name}\", \"value\": {}}}", json(&fact.value))
        });
        let rows = rows.collect::<Vec<_>>().join(",");
        let mut forms = vec![
            all.clone(),
            format!("{{\"name\": \"web1\", \"values\": {all}}}"),
            format!("[{{\"certname\": \"db1\", \"facts\": {{}}}}, {{\"certname\": \"web1\", \"facts\": {all}}}]"),
        ];
        if !rows.is_empty() {
            forms.push(format!("[{rows}]"));
        }
        for text in forms {
            for flavor in [Flavor::PsychObjects, Flavor::Goccy, Flavor::Strict] {
                let file = SourceMap::default().add("facts", text.as_str().into());
                let host = Hosts::read(&file, flavor).expect("facts").one(Some("web1"), "facts");
                prop_assert_eq!(&Value::map(host.expect("a host").facts), &facts, "{}", text);
            }
        }
    }

    #[test]
    fn any_text_is_hosts_or_an_error(text in "[-a-c:{}\\[\\], \n!\"'&*#0-9]{0,60}") {
        any_text::is_hosts_or_an_error(&text);
    }

    #[test]
    fn any_bytes_are_facts_or_a_warning(bytes in any::<Vec<u8>>(), is_json: bool) {
        if let Ok(facts) = read_facts("any", bytes, is_json) {
            prop_assert!(facts.as_map().is_some());
        }
    }
}
