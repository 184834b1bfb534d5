//! Written YAML must read back the same in every flavor.

use proptest::prelude::*;
use strata_codec::yaml::{self, Profile};
use strata_value::{Key, Map, Value};

use crate::support::{dump, yaml};

/// Characters that YAML 1.1 treats as line breaks, rejects, or uses as syntax.
const ODD: &str = "[a1 \n\t\r:#,&*!|>'\"%@`?\\[\\]{}<=~.é\u{7f}\u{85}\u{9b}\u{a0}\u{2028}\u{2029}\u{feff}\u{ffff}\\-]{0,12}";

#[test]
fn long_keys_are_read_back() {
    let inner: Map = [(Key::new(&"k".repeat(2000)), Value::int(1))].into_iter().collect();
    let value = Value::list(vec![Value::map(inner.clone()), Value::map(inner)]);
    let text = yaml::write(&value);
    for profile in [Profile::Core, Profile::Psych, Profile::Goccy] {
        assert_eq!(dump(&yaml(&text, profile).expect("YAML").value), dump(&value), "{profile:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(1_000), ..ProptestConfig::default() })]

    #[test]
    fn strings_are_read_back(key in ODD, text in ODD) {
        let map: Map = [(Key::new(&key), Value::string(&*text))].into_iter().collect();
        let value = Value::list(vec![Value::map(map), Value::string(&*text)]);
        let written = yaml::write(&value);
        for profile in [Profile::Core, Profile::Psych, Profile::Goccy] {
            let read = yaml(&written, profile).expect("YAML");
            prop_assert_eq!(dump(&read.value), dump(&value), "{:?} {:?}", profile, written);
            prop_assert!(read.warnings.is_empty(), "{:?}", read.warnings);
        }
    }
}
