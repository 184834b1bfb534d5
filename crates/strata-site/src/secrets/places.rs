//! The places that make a value a used secret, in Puppet and in Terraform.
//!
//! Those of a layered project are in `strata_manifest::credentials`, because bundles need them too.

use base64ct::{Base64, Encoding as _};
use strata_value::{Key, Value};

use super::documents::data_in;
use super::kubernetes::{has_kubernetes_data, lines_of_kubernetes_secrets};
use crate::model::marks::replace_leaves;

/// The properties that their types in Puppet always redact.
pub const PASSWORDS: [(&str, &str); 3] =
    [("User", "password"), ("Service", "logonpassword"), ("Mysql_user", "password_hash")];

/// The attributes that say what goes into a file, as for `file`, `ini_setting` and `augeas`.
pub const CONTENTS: [&str; 8] =
    ["content", "value", "values", "changes", "onlyif", "line", "data", "settings"];

/// Whether common providers take an argument as a secret, although it has a name such as `value`.
///
/// `above` has the type of the resource and of the blocks around the argument. `string_of` returns another argument beside it.
pub fn is_secret_of_provider<T: AsRef<str>>(
    above: &[&str],
    name: &str,
    string_of: impl Fn(&str) -> Option<T>,
) -> bool {
    let has =
        |other: &str, wanted: &str| string_of(other).is_some_and(|value| value.as_ref() == wanted);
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
        secrets.push(replace_leaves(secret, decoded));
    }
    for (_, leaf) in block.leaves() {
        let yaml = leaf.as_str().unwrap_or_default();
        if !has_kubernetes_data(yaml) {
            continue;
        }
        for document in yaml.split("\n---").filter_map(data_in) {
            secrets.extend(secrets_of_manifests(&document).cloned());
        }
        // A manifest with an unknown part may not parse.
        for line in lines_of_kubernetes_secrets(yaml) {
            let words = line.split([' ', '"', '\'', ',', '}']);
            secrets.push(Value::list(words.filter_map(from_base64).collect::<Vec<_>>()));
        }
    }
    secrets
}

/// Lists the secrets in a document, which is one manifest of Kubernetes or a list of them.
pub(super) fn secrets_of_manifests(document: &Value) -> impl Iterator<Item = &Value> {
    let manifests = document.as_seq().into_iter().flatten().chain([document]);
    manifests.flat_map(|manifest| secrets_below(&[], manifest))
}

fn from_base64(word: &str) -> Option<Value> {
    let bytes = Base64::decode_vec(word).ok().filter(|bytes| !bytes.is_empty())?;
    Some(Value::text(str::from_utf8(&bytes).ok()?))
}

fn secrets_below<'v>(above: &[&str], block: &'v Value) -> Vec<&'v Value> {
    let Some(arguments) = block.as_map() else { return Vec::new() };
    let string_of = |name: &str| arguments.get(Key::new(name))?.as_str();
    let mut secrets = Vec::new();
    for argument in arguments {
        let name = argument.key.as_str().unwrap_or_default();
        if is_secret_of_provider(above, name, string_of) {
            secrets.push(&argument.value);
        }
        for inner in argument.value.as_seq().into_iter().flatten().chain([&argument.value]) {
            secrets.extend(secrets_below(&[name], inner));
        }
    }
    secrets
}
