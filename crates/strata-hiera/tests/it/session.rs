//! The quick lookups of a session give the results of the full search.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::select;
use strata_hiera::files::Memory;
use strata_hiera::{Facts, Session, Tree};

const KEYS: [&str; 4] = ["web::a", "web::b", "web::c", "web::d"];
const VALUES: [&str; 6] = ["1", "~", "[x]", "'%{role}'", r#""%{lookup('web::d')}""#, "'ENC[x]'"];
const ENDINGS: [&str; 6] = [
    "",
    "",
    "",
    "lookup_options: {web::b: {merge: unique}}",
    "lookup_options: {'^web::c': {convert_to: Sensitive}}",
    "broken: [",
];
const BACKENDS: [&str; 4] = [
    "data_hash: yaml_data",
    "lookup_key: eyaml_lookup_key",
    "lookup_key: vault",
    "options: {a: 1}",
];
const FILES: [&str; 4] =
    ["data/a.yaml", "data/b.yaml", "modules/web/data/a.yaml", "modules/web/data/b.yaml"];

fn data() -> impl Strategy<Value = String> {
    let entry = (select(&KEYS[..]), select(&VALUES[..]))
        .prop_map(|(key, value)| format!("{key}: {value}\n"));
    (prop::collection::vec(entry, 0..3), select(&ENDINGS[..]))
        .prop_map(|(entries, ending)| entries.concat() + ending)
}

proptest! {
    #[test]
    fn a_sibling_gets_the_result_of_a_full_lookup(
        texts in prop::collection::vec(data(), FILES.len()),
        backend in select(&BACKENDS[..]),
        defaults in select(&["", "default_hierarchy: [{name: b, path: b.yaml}]"][..]),
    ) {
        let levels = format!("{{name: a, path: a.yaml}}, {{name: b, path: b.yaml, {backend}}}");
        let own = format!("version: 5\nhierarchy: [{levels}]");
        let module = format!("version: 5\nhierarchy: [{{name: a, path: a.yaml}}]\n{defaults}");
        let configs = [("hiera.yaml", own), ("modules/web/hiera.yaml", module)];
        let files: Memory = FILES.into_iter().zip(texts).chain(configs).collect();
        let tree = Tree::open_in(".", Arc::new(files)).unwrap();
        let scope = tree.scope(&Facts::from([("role", "web")]));

        let mut quick = Session::default();
        let mut full = Session::default();
        for key in KEYS {
            let found = quick.lookup_sibling(&tree, &scope, key.into());
            let wanted = full.lookup(&tree, &scope, key, None);
            prop_assert_eq!(format!("{found:?}"), format!("{wanted:?}"), "{}", key);
        }
    }
}
