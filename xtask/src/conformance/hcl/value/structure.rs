//! Translates the value encoding of `hcl-structure.md` into that of `README.md`.

use serde_json::{Map, Value as Json, json};

/// Converts a self-describing value to `{"type", "value"}`.
pub(super) fn typed(value: &Json) -> Result<Json, String> {
    let invalid = || format!("invalid value: {value}");
    let object = value.as_object().ok_or_else(invalid)?;
    // `of` is the element type of a `list`, `set` or `map`.
    let (kind, content) = object.iter().find(|(kind, _)| *kind != "of").ok_or_else(invalid)?;
    let collection =
        |value: Json| json!({ "type": [kind, value_of(object, "of")], "value": value });
    let result = match kind.as_str() {
        "string" | "number" | "bool" => json!({ "type": kind, "value": content }),
        "null" => json!({ "type": content, "value": null }),
        "unknown" => json!({ "type": content, "value": { "$unknown": {} } }),
        "tuple" => {
            let elements = all(content)?;
            let part = |name: &str| elements.iter().map(|e| e[name].clone()).collect::<Json>();
            json!({ "type": ["tuple", part("type")], "value": part("value") })
        }
        "list" | "set" => {
            collection(all(content)?.iter().map(|e| e["value"].clone()).collect::<Json>())
        }
        "object" => {
            let (types, values) = entries(content)?;
            json!({ "type": ["object", types], "value": values })
        }
        "map" => collection(Json::Object(entries(content)?.1)),
        _ => return Err(invalid()),
    };
    Ok(result)
}

fn value_of(object: &Map<String, Json>, name: &str) -> Json {
    object.get(name).cloned().unwrap_or_default()
}

fn all(elements: &Json) -> Result<Vec<Json>, String> {
    elements.as_array().ok_or("expected a list")?.iter().map(typed).collect()
}

type Entries = Map<String, Json>;

/// Returns the types and the values, each by key.
fn entries(content: &Json) -> Result<(Entries, Entries), String> {
    let (mut types, mut values) = (Map::new(), Map::new());
    for (name, value) in content.as_object().ok_or("expected an object")? {
        let entry = typed(value)?;
        types.insert(name.clone(), entry["type"].clone());
        let escape = if name.starts_with('$') { "$" } else { "" };
        values.insert(format!("{escape}{name}"), entry["value"].clone());
    }
    Ok((types, values))
}
