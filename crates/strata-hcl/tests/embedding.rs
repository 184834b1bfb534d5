//! Uses the crate as an embedding program would, with serde as the only other dependency.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use strata_hcl::edit::{BlockPath, Expr};
use strata_hcl::value::Marks;
use strata_hcl::{Block, File, Result, Value, evaluate, from_str, scope};

type TestResult = Result<(), Box<dyn std::error::Error + Send + Sync>>;

#[derive(Debug, Deserialize, PartialEq, Serialize)]
struct Config {
    service: Block<BTreeMap<String, Service>>,
}

#[derive(Debug, Deserialize, PartialEq, Serialize)]
struct Service {
    port: u16,
}

const WEB: &str = "service \"web\" {\n  port = 80\n}\n";

#[test]
fn both_syntaxes_deserialize_and_round_trip() -> TestResult {
    let config: Config = from_str(WEB)?;
    assert_eq!(strata_hcl::to_string(&config)?, WEB);
    assert_eq!(config, strata_hcl::from_json(r#"{"service": {"web": {"port": "${8 * 10}"}}}"#)?);
    assert_eq!(config, strata_hcl::from_value(&strata_hcl::to_value(&config)?)?);
    Ok(())
}

#[test]
fn an_edited_file_evaluates_with_variables() -> TestResult {
    let mut document = strata_hcl::parse("port  =  80 # keep\n")?.edit();
    document.set_attribute(&BlockPath::root(), "port", &Expr::text("base + 1"))?;
    assert_eq!(document.text(), "port  =  base + 1 # keep\n");

    let scope = scope([("base", Value::int(8000))]);
    assert_eq!(strata_hcl::parse(document.text())?.deserialize::<Service>(&scope)?.port, 8001);
    assert_eq!(strata_hcl::evaluate_template("${base}", &scope)?.as_str(), Some("8000"));
    Ok(())
}

#[test]
fn errors_have_a_location() {
    for port in ["'80'", "nope", "65536"] {
        let file = File::parse("app.hcl", WEB.replace("80", port));
        let error = file.and_then(|file| file.deserialize::<Config>(&scope([]))).unwrap_err();
        assert!(error.to_string().starts_with("app.hcl:2:10: "), "{error}");
    }
    assert!(strata_hcl::format("a = '1'").unwrap_err().to_string().starts_with("<input>:1:5: "));
    let error = strata_hcl::to_string(&BTreeMap::from([("ratio", f64::NAN)])).unwrap_err();
    assert_eq!(error.to_string(), "HCL cannot represent NaN (at `ratio`)");
}

#[test]
fn errors_never_point_into_the_wrong_file() -> TestResult {
    let (file, empty) = (File::parse("a.hcl", "\nport = nope")?, File::parse("b.hcl", "")?);
    assert_eq!(empty.body().items().count(), 0);
    let port = file.body().attribute("port").unwrap().expression().unwrap();
    for (file, location) in [(&file, "a.hcl:2:8: "), (&empty, "<input>:2:8: ")] {
        assert!(file.evaluate(port, &scope([])).unwrap_err().to_string().starts_with(location));
    }
    Ok(())
}

#[test]
fn secrets_stay_out_of_errors_and_debug_output() -> TestResult {
    let passwords = strata_hcl::to_value(&["hunter2"])?.marked(Marks::SENSITIVE);
    let error = evaluate("[for p in list : p + 1]", &scope([("list", passwords)])).unwrap_err();
    let file = strata_hcl::parse("password = \"hunter2\"")?;
    assert!(!format!("{error} {:?} {file:?}", error.diagnostics()).contains("hunter2"));
    Ok(())
}

// Another crate in the same build can enable these features, so both outcomes are valid.
#[test]
fn optional_functions_work_or_name_their_feature() {
    for (call, feature, enabled) in [
        ("can(md5(1))", "`hashes`", cfg!(feature = "hashes")),
        ("can(regex(1, 1))", "`regex`", cfg!(feature = "regex")),
        ("try(replace(1, \"/./\", 2), 0) == \"2\"", "`regex`", cfg!(feature = "regex")),
        ("can(yamlencode(null))", "`yaml`", cfg!(feature = "yaml")),
    ] {
        match evaluate(call, &scope([])) {
            Ok(value) => assert_eq!(value.as_bool(), Some(true), "{call}"),
            Err(error) => assert!(!enabled && error.to_string().contains(feature), "{error}"),
        }
    }
}
