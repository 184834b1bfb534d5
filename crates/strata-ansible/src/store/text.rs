//! Decodes a file for the [`Store`], and detects whether it is encrypted.
//!
//! Ansible's reader of YAML skips a byte order mark, but its readers of JSON and INI do not. So a text
//! remembers whether its file had one.

use std::sync::Arc;

use strata_codec::Limits;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile};
use strata_value::Value;

use super::{Store, data};

/// A file of any format.
#[derive(Clone)]
pub(crate) enum Text {
    Plain(PlainText),
    Encrypted,
}

#[derive(Clone)]
pub(crate) struct PlainText {
    /// The text after the byte order mark.
    pub source: Arc<SourceFile>,
    has_byte_order_mark: bool,
}

impl Text {
    /// Returns `None` if there is no such file.
    pub(super) fn read(store: &Store, path: &str) -> Result<Option<Self>, Diagnostics> {
        let name = store.files.display(path);
        let bytes = match store.files.read(path, Limits::BYTES as u64) {
            Ok(Some(bytes)) => bytes,
            Ok(None) => return Ok(None),
            Err(error) => {
                let code = if error.too_large { "limit-bytes" } else { "io" };
                let mut found = Diagnostic::error(code, format!("cannot read `{name}`: {error}"));
                found.hint = error.hint;
                return Err(found.into());
            }
        };
        let start = strata_codec::text_start(&bytes);
        let content = &bytes[start..];
        if content.starts_with(b"$ANSIBLE_VAULT")
            || content.starts_with(b"\0GITCRYPT")
            || data::is_sops(content)
        {
            return Ok(Some(Self::Encrypted));
        }
        let text = strata_codec::decode(&name, bytes.into_vec())?;
        let source = if store.files.is_secret(path) {
            store.sources.add_private(name, text)
        } else {
            store.sources.add(name, text)
        };
        source.hide_values();
        Ok(Some(Self::Plain(PlainText { source, has_byte_order_mark: start > 0 })))
    }
}

impl PlainText {
    /// Reads the text as JSON or else as YAML.
    pub(crate) fn parse(&self, warnings: &mut Diagnostics) -> Result<Value, Diagnostics> {
        if self.has_byte_order_mark {
            data::parse_yaml(&self.source, warnings)
        } else {
            data::parse(&self.source, warnings)
        }
    }

    /// Fails with `code` and `message` if Ansible's reader of INI refuses the encoding of the file.
    pub(crate) fn check_encoding(&self, code: Code, message: &str) -> Result<(), Diagnostics> {
        if !self.has_byte_order_mark {
            return Ok(());
        }
        let error = Diagnostic::error(code, message).at(self.source.span(0..0), "");
        Err(error.hint("save the file as UTF-8 without one").into())
    }
}
