//! The secrets that only a provider of Terraform would mark.

use strata_value::{Key, Value};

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
        "plaintext_value" => true,
        "data" | "binary_data" | "stringData" => {
            above.iter().any(|it| matches!(*it, "kubernetes_secret" | "kubernetes_secret_v1"))
                || has("kind", "Secret")
        }
        _ => false,
    }
}

/// Lists those arguments of the block with an address, and of the blocks and maps in it.
#[doc(hidden)]
pub fn secrets_of_providers<'v>(address: &str, block: &'v Value) -> Vec<&'v Value> {
    secrets_below(&address.split('.').collect::<Vec<_>>(), block)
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
