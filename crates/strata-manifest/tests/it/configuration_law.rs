//! Any source deterministically produces a catalog or errors. Resources follow their dependencies,
//! and errors contain no secrets. The fuzz target `configuration` checks this too.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::SourceMap;
use strata_manifest::{Configuration, Memory};
use strata_value::{Key, Map, Marks, Value};

/// Unlikely to occur in an input by chance.
const SECRET: &str = "Xq7$secret";

const MODULE: &str = "variable \"v\" {\n  type    = number\n  default = 1\n}\nresource \"r\" \"inner\" { v = var.v }\noutput \"o\" { value = var.v }\n";

/// Uses `text` as the root module, which may call the module in `m` and read `a.txt`.
pub(crate) fn any_text_is_a_configuration_or_not(text: &str) {
    let sources = SourceMap::default();
    let files =
        Memory::from_iter([("main.hcl", text), ("m/main.hcl", MODULE), ("a.txt", "${name}\n")]);
    let check_failure = |failure: &strata_manifest::Failure| {
        assert!(!failure.diagnostics.is_empty(), "a failure without an error");
        for error in &failure.diagnostics {
            let shown = format!("{error:?}");
            assert!(!shown.contains(SECRET), "a secret is shown: {shown}");
            for label in error.primary.iter().chain(&error.labels) {
                assert!(sources.resolve(label.span).is_some(), "unresolvable span: {shown}");
            }
        }
    };
    let configuration = match Configuration::new(&sources, Arc::new(files)) {
        Ok(configuration) => configuration,
        Err(failure) => return check_failure(&failure),
    };
    let secret = Value::string(SECRET).marked(Marks::SENSITIVE);
    let facts = [("n", Value::int(3)), ("secret", secret.clone()), ("name", Value::string("web"))];
    let facts: Map = facts.into_iter().map(|(name, value)| (Key::new(name), value)).collect();
    let facts = Value::object(facts);
    let variables = configuration.variables();
    let value = |default: Option<Value>| default.unwrap_or_else(|| secret.clone());
    let values: Map = variables
        .iter()
        .map(|v| (v.name, value(v.default.as_ref().map(|default| default.complete.clone()))))
        .collect();
    let compile = || configuration.compile(&facts, &values, &AtomicBool::new(false));
    let (first, second) = (compile(), compile());
    assert_eq!(format!("{first:?}"), format!("{second:?}"), "two evaluations differ");
    match first {
        Err(failure) => check_failure(&failure),
        Ok(catalog) => {
            let mut seen = HashSet::new();
            for resource in &catalog.resources {
                for needed in &resource.depends_on {
                    assert!(seen.contains(needed), "{needed} comes after {}", resource.id);
                }
                assert!(seen.insert(Arc::clone(&resource.id)), "{} appears twice", resource.id);
            }
        }
    }
}
