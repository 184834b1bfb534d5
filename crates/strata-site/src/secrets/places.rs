//! The attributes of Puppet and the arguments of Terraform that make their value a secret, such as a user's `password`.
//!
//! The list for layered projects is in `strata_manifest::credentials`, because bundles need them too.

use base64ct::{Base64, Encoding as _};
use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_lookup::facts::string_at;
use strata_value::{Map, Value, json};

use super::kubernetes::{has_kubernetes_data, lines_of_kubernetes_secrets};

/// The properties that their types in Puppet always redact.
pub const PASSWORDS: [(&str, &str); 3] =
    [("User", "password"), ("Service", "logonpassword"), ("Mysql_user", "password_hash")];

/// The attributes that say what goes into a file, as for `file`, `ini_setting` and `augeas`.
pub const CONTENTS: [&str; 8] =
    ["content", "value", "values", "changes", "onlyif", "line", "data", "settings"];

/// Whether common providers take an argument as a secret, although it has a name such as `value`.
///
/// `above` has the type of the resource and of the blocks around the argument. `arguments` are those of its block.
fn is_secret_of_provider(above: &[&str], name: &str, arguments: &Map) -> bool {
    let has = |other, wanted| string_at(arguments, other) == Some(wanted);
    match name {
        "value" => {
            above.contains(&"set_sensitive")
                || above.contains(&"azurerm_key_vault_secret")
                || has("type", "SecureString")
        }
        "plaintext_value" | "stringData" => true,
        "data" | "binary_data" => {
            above.contains(&"kubernetes_secret")
                || above.contains(&"kubernetes_secret_v1")
                || has("kind", "Secret")
        }
        _ => false,
    }
}

/// Lists the arguments that providers take as secrets, at any depth of a block and in the manifests that it renders.
///
/// For each one in Base64, the list also has the decoded text, which is probably its source.
pub fn secrets_with_sources(address: &str, block: &Value) -> Vec<Value> {
    let mut secrets = Vec::new();
    for secret in secrets_below(&address.split('.').collect::<Vec<_>>(), block) {
        secrets.push(secret.clone());
        let decoded = |leaf: &Value| leaf.as_str().and_then(from_base64).or(Some(Value::NULL));
        secrets.push(secret.map_leaves(decoded));
    }
    for (_, leaf) in block.leaves() {
        let yaml = leaf.as_str().unwrap_or_default();
        if !has_kubernetes_data(yaml) {
            continue;
        }
        for document in yaml.split("\n---").filter_map(parse_document) {
            // A document is one manifest of Kubernetes, or a list of them.
            for manifest in with_members(&document) {
                secrets.extend(secrets_below(&[], manifest).into_iter().cloned());
            }
        }
        // A manifest with an unknown part may not parse, so also search its lines for Base64.
        for line in lines_of_kubernetes_secrets(yaml) {
            let words = line.split([' ', '"', '\'', ',', '}']);
            secrets.push(Value::list(words.filter_map(from_base64).collect::<Vec<_>>()));
        }
    }
    secrets
}

/// Parses JSON, or YAML with a single document.
fn parse_document(text: &str) -> Option<Value> {
    json::parse(text).ok().or_else(|| {
        let file = SourceFile::without_place("", text.into());
        let document = yaml::read(&file, Flavor::Cty, &Limits::default()).ok()?;
        (document.documents == 1).then_some(document.value)
    })
}

/// Lists the members of a value that is a list, and then the value itself.
fn with_members(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_seq().into_iter().flatten().chain([value])
}

fn from_base64(word: &str) -> Option<Value> {
    let bytes = Base64::decode_vec(word).ok().filter(|bytes| !bytes.is_empty())?;
    Some(Value::text(str::from_utf8(&bytes).ok()?))
}

fn secrets_below<'v>(above: &[&str], block: &'v Value) -> Vec<&'v Value> {
    let Some(arguments) = block.as_map() else { return Vec::new() };
    let mut secrets = Vec::new();
    for argument in arguments {
        let name = argument.key.as_str().unwrap_or_default();
        if is_secret_of_provider(above, name, arguments) {
            secrets.push(&argument.value);
        }
        for inner in with_members(&argument.value) {
            secrets.extend(secrets_below(&[name], inner));
        }
    }
    secrets
}
