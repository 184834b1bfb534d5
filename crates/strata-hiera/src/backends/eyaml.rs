//! `eyaml_lookup_key`: YAML files with encrypted strings.
//!
//! A lookup decrypts the root key's whole value, interpolates it, and only then digs into it.

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_lookup::{DECRYPTED, LookupKey};
use strata_value::{Capsule, CapsuleData, Entry, Kind as ValueKind, Value};

use crate::backends::data_file::{is_rich_data, rejected};
use crate::backends::functions::Format;
use crate::backends::{Source, invalid_file_level};
use crate::error::{Kind, Outcome, code, error};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::secret::decrypted;
use crate::types::UNKNOWN;

impl Host<'_> {
    pub(crate) fn value_in_eyaml(
        &self,
        source: Source<'_>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let location = source.location;
        if location.path().is_none() {
            return Err(invalid_file_level(source));
        }
        let Some(file) = self.file(location, Format::Yaml)? else { return Ok(None) };
        let Some(found) = file.get(key.root()) else { return Ok(None) };
        location.cached(key.root_text(), run, |run| {
            let value = self.decrypt(&found.entry.value, Some(source), key, run)?;
            if is_rich_data(&value) { Ok(Some(value)) } else { Err(rejected(found.entry).into()) }
        })
    }

    /// Decrypts and then interpolates every string in a value.
    ///
    /// Without a source there is no private key, and ciphertext stands in for the unknown secret.
    pub(crate) fn decrypt(
        &self,
        value: &Value,
        source: Option<Source<'_>>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Value> {
        match value.kind() {
            ValueKind::String(text) if text.contains("ENC[") => {
                let Some(source) = source else {
                    return Ok(value.clone().marked(DECRYPTED | UNKNOWN));
                };
                let Some(decrypt) = &self.tree.decrypt else {
                    let message = format!("the value of `{}` is encrypted", key.as_str());
                    return Err(error(Kind::Decrypt, message)
                        .at(span(value.origin()), "")
                        .hint("enable decryption with `Tree::with_decrypt`")
                        .into());
                };
                let strict = self.dialect.is_puppet();
                let root = &source.provider.config.root;
                let bytes = decrypt.decrypt(text, &source.level.options, root, strict).map_err(
                    |failure| {
                        let mut diagnostic = error(Kind::Decrypt, failure.message)
                            .at(span(value.origin()), "")
                            .path(key.as_str());
                        diagnostic.hint = failure.hint;
                        run.with_chain(diagnostic)
                    },
                )?;
                let Some(bytes) = bytes else {
                    if is_truncated(text) {
                        self.warn(code(Kind::Decrypt), || run.with_chain(truncated(value)));
                    }
                    return self.interpolate(value, run);
                };
                let value = match String::from_utf8(bytes) {
                    Ok(text) => Value::string(text),
                    Err(bytes) => Value::capsule(Capsule {
                        type_name: "bytes",
                        data: CapsuleData::Bytes(bytes.into_bytes().into()),
                    }),
                }
                .at(value.origin());
                Ok(decrypted(&self.interpolate(&value, run)?))
            }
            ValueKind::String(_) => self.interpolate(value, run),
            ValueKind::List(list) => {
                let elements = list
                    .iter()
                    .map(|element| self.decrypt(element, source, key, run))
                    .collect::<Outcome<Vec<_>>>()?;
                Ok(Value::list(elements).at(value.origin()))
            }
            ValueKind::Map(map) => {
                let mut entries = Vec::with_capacity(map.len());
                for entry in map {
                    let name = self.interpolate_key(entry, run)?;
                    let value = self.decrypt(&entry.value, source, key, run)?;
                    entries.push(Entry { key: name, key_origin: entry.key_origin, value });
                }
                Ok(Value::map(entries).at(value.origin()))
            }
            _ => Ok(value.clone()),
        }
    }
}

fn is_truncated(text: &str) -> bool {
    text.trim_start().starts_with("ENC[PKCS7,") && !text.contains(']')
}

/// hiera-eyaml treats a truncated value as plaintext and returns it unchanged.
fn truncated(value: &Value) -> Diagnostic {
    Diagnostic::warning(code(Kind::Decrypt), "the encrypted value has no closing `]`")
        .at(span(value.origin()), "")
        .note("as with hiera-eyaml, the result is the ciphertext")
        .hint("copy the whole value again, from `ENC[` to `]`")
}
