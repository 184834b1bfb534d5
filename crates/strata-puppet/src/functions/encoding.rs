//! Files and templates that are not UTF-8.
//!
//! Puppet refuses all such EPP. `file` and `template` refuse UTF-16 and UTF-32, and pass other bytes
//! through, unless they are in the Ruby of a template.

use strata_value::Value;

use crate::ruby::{has_stray_bytes, parse_text};
use crate::{Language, opaque};

pub(super) struct RawFile {
    pub name: String,
    pub bytes: Vec<u8>,
}

impl RawFile {
    /// Returns an opaque string that stands for the bytes.
    pub(super) fn content(&self) -> Value {
        let escaped = Value::string(self.bytes.escape_ascii().to_string());
        opaque::string(&format!("`{}` is not valid UTF-8", self.name), &[&escaped])
    }

    pub(super) fn lossy_text(&self) -> String {
        String::from_utf8_lossy(&self.bytes).into_owned()
    }

    /// Whether it starts with the byte order mark of UTF-16 or UTF-32.
    pub(super) fn is_wide(&self) -> bool {
        matches!(self.bytes[..], [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..] | [0, 0, 0xFE, 0xFF, ..])
    }

    pub(super) fn is_refused_as_erb(&self) -> bool {
        if self.is_wide() {
            return true;
        }
        let text = self.lossy_text();
        // `<%# coding: iso-8859-1 %>` tells Ruby how to read the code.
        if text.starts_with("<%#") && text.lines().next().is_some_and(|it| it.contains("coding")) {
            return false;
        }
        parse_text(&text, Language::Erb).is_ok_and(|program| has_stray_bytes(&program))
    }
}
