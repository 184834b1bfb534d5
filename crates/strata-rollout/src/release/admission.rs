//! The conditions under which a host can be in a release. They need no store, so `lint` checks them too.

use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_manifest::Catalog;
use strata_manifest::bundle::{self, Encoded};
use strata_value::{Map, Value};

use super::seal::HostKey;
use crate::{Result, code};

/// The size of a published bundle. A larger one is an error, because a host reads no larger file
/// from its own disk.
const MAX_BUNDLE_BYTES: usize = 1000 << 20;

/// Fails if no release can take this host. Returns a note for each refusal that an option of `publish` lifts.
pub fn check_host(name: &str, facts: &Map, catalog: &Catalog) -> Result<Diagnostics> {
    let mut refusals = require_name(name).err().unwrap_or_default();
    if HostKey::of(facts)?.is_none() {
        refusals.extend(require_no_secrets(catalog).err().unwrap_or_default());
    }
    let as_note = |refusal: Diagnostic| {
        let message = format!("`strata publish` needs an option: {}", refusal.message);
        Diagnostic { severity: Severity::Note, message, ..refusal }
    };
    Ok(refusals.into_iter().map(as_note).collect())
}

/// Fails if a catalog gives its host a file of signers that no agent can read.
pub fn check_signers(catalog: &Catalog) -> Result<()> {
    super::lockout::signers_in(catalog).map(drop)
}

/// Fails if a catalog does not fit into a bundle of a release. Unknown values count as null.
pub fn check_bundle(catalog: &Catalog) -> Result<()> {
    let known = |value: &Value| if value.contains_unknown() { Value::NULL } else { value.clone() };
    let mut catalog = catalog.clone();
    for resource in &mut catalog.resources {
        resource.attributes = resource.attributes.map_values(|_, entry| known(&entry.value));
    }
    for output in &mut catalog.outputs {
        output.value = known(&output.value);
    }
    // Copying the assets for each host would take most of the time.
    let assets = std::mem::take(&mut catalog.assets);
    encode(&catalog, None, assets.values().map(|asset| asset.content.len()).sum()).map(drop)
}

pub(super) fn require_name(host: &str) -> Result<()> {
    if host.is_empty() {
        let error = Diagnostic::error("usage", "the host has no name");
        return Err(error.hint("pass `--node NAME`").into());
    }
    Ok(())
}

pub(super) fn require_no_secrets(catalog: &Catalog) -> Result<()> {
    if catalog.has_secrets() {
        let message =
            "the bundle has secrets, but the host's facts have no SSH key to encrypt it to";
        let hint =
            "get `ssh.ed25519.key` with `strata deploy --plan --save-facts`, or pass `--plaintext`";
        return Err(Diagnostic::error(code::PLAINTEXT, message).hint(hint).into());
    }
    Ok(())
}

/// `omitted_bytes` is the size of the assets that the caller has taken out of the catalog.
pub(super) fn encode(
    catalog: &Catalog,
    host: Option<&str>,
    omitted_bytes: usize,
) -> Result<Encoded> {
    let encoded = bundle::encode_for(catalog, host)
        .map_err(|error| Diagnostic::error("bundle-value", error.to_string()))?;
    if encoded.bytes.len() + omitted_bytes > MAX_BUNDLE_BYTES {
        let message = format!("the bundle is larger than {MAX_BUNDLE_BYTES} bytes");
        let error = Diagnostic::error("limit-bytes", message);
        return Err(error.hint("let the host download the large files").into());
    }
    Ok(encoded)
}

#[cfg(test)]
mod tests {
    use strata_manifest::{Asset, Catalog};

    #[test]
    fn assets_count_towards_the_size_of_a_bundle() {
        let asset = Asset { content: vec![0; 4 << 20].into() };
        let with_assets = |count: u8| Catalog {
            assets: (0..count).map(|at| ([at; 32], asset.clone())).collect(),
            ..Catalog::default()
        };
        assert!(super::check_bundle(&with_assets(249)).is_ok());
        assert!(super::check_bundle(&with_assets(250)).is_err());
    }
}
