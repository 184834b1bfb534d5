//! The output of a node classifier ("Classifying nodes" in Puppet's manual).

use strata_codec::yaml;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Key, Map, Value};

/// The members of a classifier's output, and those that `puppet node find` adds.
const MEMBERS: [&str; 10] = [
    "classes",
    "parameters",
    "environment",
    "name",
    "facts",
    "trusted_data",
    "server_facts",
    "time",
    "expiration",
    "ipaddress",
];

const AS_YAML: &str = "as_yaml";

/// What a classifier says about one host.
#[derive(Clone, Default)]
pub struct Classification {
    /// Variables of the top scope.
    pub parameters: Map,
    /// Each class with its parameters, or with null.
    pub classes: Map,
    /// The environment that it chooses.
    pub environment: Option<String>,
    /// The parameters that `strata fetch` has left out of the saved output. Their values are unknown.
    pub dropped_parameters: Vec<Key>,
}

impl Classification {
    /// The code of its errors.
    pub const CODE: &str = "site-classifier";

    /// The member that has [`Self::dropped_parameters`].
    pub const DROPPED: &str = "dropped_parameters";

    /// Prepares an output to be saved as JSON. If some key is not a string, a further member has all of it as YAML.
    pub fn for_json(members: Map) -> Value {
        let mut pairs: Vec<_> = members.iter().map(|it| (it.key, it.value.clone())).collect();
        let output = Value::map(members);
        let mut has_other_key = false;
        output.visit(&mut |_, part| {
            has_other_key |=
                part.as_map().is_some_and(|map| map.iter().any(|it| !it.key.is_text()));
        });
        if has_other_key {
            pairs.push((Key::new(AS_YAML), Value::string(yaml::write(&output))));
        }
        Value::map(Map::from_iter(pairs))
    }

    /// Reads the map that a classifier prints.
    pub fn of_output(members: &Map) -> Result<Self, Diagnostics> {
        let classification = Self::of(&without_colons(members))?;
        for name in ["facts", "trusted", "server_facts"] {
            if let Some(value) = classification.parameters.get(Key::new(name)) {
                return Err(wrong(&format!("the parameter `{name}` has a reserved name"), value));
            }
        }
        Ok(classification)
    }

    /// Reads a file of `--scope`. Returns `None` if it only has variables.
    pub fn of_scope(file: &Map) -> Result<Option<Self>, Diagnostics> {
        let members = without_colons(file);
        let is_member = |key: Key| key.as_str().is_some_and(|name| MEMBERS.contains(&name));
        let has = |name| members.get(Key::new(name)).is_some_and(|it| it.as_str().is_none());
        let has_only_environment = members.len() == 1
            && members.get(Key::new("environment")).is_some_and(|it| it.as_str().is_some());
        let has_content = has("parameters") || has("classes") || has_only_environment;
        let has_both = has("parameters") && has("classes");
        if has_both || has_content && members.iter().all(|entry| is_member(entry.key)) {
            return Self::of(&members).map(Some);
        }
        Ok(None)
    }

    fn of(members: &Map) -> Result<Self, Diagnostics> {
        let members = with_exact_keys(members)?;
        let member = |name| members.get(Key::new(name)).filter(|value| !is_falsy(value));
        let mut classification = Self::default();
        if let Some(parameters) = member("parameters") {
            let map = parameters
                .as_map()
                .ok_or_else(|| wrong("`parameters` must be a map", parameters))?;
            classification.parameters = without_colons(map);
        }
        if let Some(classes) = member("classes") {
            classification.classes = classes_in(classes)?;
        }
        let dropped = member(Self::DROPPED).and_then(Value::as_seq);
        classification.dropped_parameters.extend(dropped.into_iter().flatten().map(Key::of));
        if let Some(environment) = member("environment") {
            let name = environment
                .as_str()
                .ok_or_else(|| wrong("`environment` must be a string", environment))?;
            classification.environment = Some(name.to_owned());
        }
        Ok(classification)
    }
}

/// Reverses [`Classification::for_json`].
fn with_exact_keys(members: &Map) -> Result<Map, Diagnostics> {
    let Some(text) = members.get(Key::new(AS_YAML)).and_then(Value::as_str) else {
        return Ok(members.clone());
    };
    let file = SourceFile::without_place("", text.into());
    let exact = crate::read_document(&file, yaml::Flavor::PsychObjects)?.value;
    Ok(Map::new(members.iter().chain(exact.as_map().into_iter().flatten()).cloned().collect()))
}

fn is_falsy(value: &Value) -> bool {
    value.is_null() || value.as_bool() == Some(false)
}

/// Whether Puppet takes a value for "no parameters" (`evaluate_node_classes` in its compiler).
fn is_empty(value: &Value) -> bool {
    is_falsy(value) || value.as_str() == Some("") || value.as_seq().is_some_and(|it| it.is_empty())
}

/// Reads a list of names, or a map from each name to its parameters.
fn classes_in(classes: &Value) -> Result<Map, Diagnostics> {
    let mut all = Vec::new();
    match (classes.as_seq(), classes.as_map()) {
        (Some(names), _) => {
            for name in names {
                let text = name
                    .as_str()
                    .ok_or_else(|| wrong("the name of a class must be a string", name))?;
                all.push((Key::new(text), Value::NULL));
            }
        }
        (_, Some(map)) => {
            for class in map {
                let parameters = match class.value.as_map() {
                    Some(parameters) => Value::map(without_colons(parameters)),
                    None if is_empty(&class.value) => Value::NULL,
                    None => {
                        return Err(wrong("the parameters of a class must be a map", &class.value));
                    }
                };
                all.push((class.key, parameters));
            }
        }
        _ => return Err(wrong("`classes` must be a list or a map", classes)),
    }
    Ok(all.into_iter().collect())
}

/// Turns Ruby's symbols, such as `:classes`, into strings.
fn without_colons(map: &Map) -> Map {
    let plain = |key: Key| Key::new(key.to_string().trim_start_matches(':'));
    map.iter().map(|entry| (plain(entry.key), entry.value.clone())).collect()
}

fn wrong(message: &str, value: &Value) -> Diagnostics {
    let span = strata_codec::span(value.origin());
    Diagnostic::error(Classification::CODE, message)
        .at(span, "")
        .hint("Puppet refuses such output too")
        .into()
}
