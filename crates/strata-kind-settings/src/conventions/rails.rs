//! The settings of Rails, as its gem `config` loads them. Ruby's YAML reads each file, and they merge by the plain rule.

use strata_codec::Document;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_settings::shared;
use strata_site::model::marks::replace_leaves;
use strata_value::{CapsuleData, Kind, Value};

pub(crate) fn is_base_file(path: &str) -> bool {
    path.rsplit('/').next() == Some("settings.yml")
}

pub(crate) fn parse(file: &SourceFile) -> Result<Document, Diagnostics> {
    let document = shared::parse_yaml(file, Flavor::PsychObjects)?;
    Ok(Document { value: replace_leaves(&document.value, symbol_as_string), ..document })
}

/// No output format has symbols, so `:info` stays as it is written. Ruby's YAML gives no other capsules.
fn symbol_as_string(leaf: &Value) -> Option<Value> {
    let Kind::Capsule(capsule) = leaf.kind() else { return None };
    let CapsuleData::Text(name) = &capsule.data else { return None };
    Some(Value::string(format!(":{name}")).at(leaf.origin()))
}
