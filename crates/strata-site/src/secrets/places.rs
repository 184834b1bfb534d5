//! The places that make a value a used secret, in Puppet and in Terraform.
//!
//! Those of a layered project are in [`strata_manifest::credentials`], because bundles need them too.

use base64ct::{Base64, Encoding as _};
use strata_value::{Key, Value};

use super::documents::data_in;
use super::kubernetes::{has_kubernetes_data, lines_of_kubernetes_secrets};

/// The properties that their types in Puppet always redact.
pub(crate) const PASSWORDS: [(&str, &str); 3] =
    [("User", "password"), ("Service", "logonpassword"), ("Mysql_user", "password_hash")];

/// The attributes that say what goes into a file, as for `file`, `ini_setting` and `augeas`.
pub(crate) const CONTENTS: [&str; 8] =
    ["content", "value", "values", "changes", "onlyif", "line", "data", "settings"];

/// Whether common providers take an argument as a secret, although it has a name such as `value`.
///
/// `above` has the type of the resource and of the blocks around the argument. `string_of` returns another argument beside it.
#[doc(hidden)]
pub fn is_secret_of_provider<T: AsRef<str>>(
    above: &[&str],
    name: &str,
    string_of: impl Fn(&str) -> Option<T>,
) -> bool {
    let has = |other: &str, value: &str| string_of(other).is_some_and(|it| it.as_ref() == value);
    match name {
        "value" => {
            above.iter().any(|it| matches!(*it, "set_sensitive" | "azurerm_key_vault_secret"))
                || has("type", "SecureString")
        }
        "plaintext_value" | "stringData" => true,
        "data" | "binary_data" => {
            above.iter().any(|it| matches!(*it, "kubernetes_secret" | "kubernetes_secret_v1"))
                || has("kind", "Secret")
        }
        _ => false,
    }
}

/// Lists those arguments of the block with an address, and of the blocks, the maps and the rendered manifests in it.
///
/// The list also has the texts that they have in Base64.
#[doc(hidden)]
pub fn secrets_with_sources(address: &str, block: &Value) -> Vec<Value> {
    let mut secrets = Vec::new();
    for secret in secrets_below(&address.split('.').collect::<Vec<_>>(), block) {
        secrets.push(secret.clone());
        secrets.extend(secret.leaves().filter_map(|(_, leaf)| from_base64(leaf.as_str()?)));
    }
    for (_, leaf) in block.leaves() {
        let Some(yaml) = leaf.as_str().filter(|it| has_kubernetes_data(it)) else { continue };
        for document in yaml.split("\n---").filter_map(data_in) {
            secrets.extend(secrets_of_manifests(&document).cloned());
        }
        // A manifest with an unknown part may not parse.
        let lines = lines_of_kubernetes_secrets(yaml);
        let words = lines.iter().flat_map(|line| line.split([' ', '"', '\'', ',', '}']));
        secrets.extend(words.filter_map(from_base64));
    }
    secrets
}

/// A document may be one manifest, or a list of them.
pub(super) fn secrets_of_manifests(document: &Value) -> impl Iterator<Item = &Value> {
    let manifests = document.as_seq().into_iter().flatten().chain([document]);
    manifests.flat_map(|manifest| secrets_below(&[], manifest))
}

fn from_base64(word: &str) -> Option<Value> {
    let bytes = Base64::decode_vec(word).ok().filter(|it| !it.is_empty())?;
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
