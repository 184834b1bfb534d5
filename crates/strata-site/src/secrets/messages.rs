//! Takes likely passwords out of the errors of code, which may quote a title or an attribute.

use std::cmp::Reverse;

use strata_diagnostics::Diagnostic;
use strata_value::Value;

use super::{is_distinctive, suggests_secret};
use crate::Site;

impl Site {
    /// Hides the strings that the data has under a name such as `password`.
    pub(crate) fn hide_passwords(&self, errors: Vec<&mut Diagnostic>) {
        if errors.is_empty() {
            return;
        }
        let mut passwords = Vec::new();
        for file in self.hierarchy.files_in_use() {
            collect(&Value::map(file.map.clone()), false, &mut passwords);
        }
        // One password may be the start of another.
        passwords.sort_unstable_by_key(|it| Reverse(it.len()));
        for error in errors {
            let labels = error.primary.iter_mut().chain(&mut error.labels);
            let labels = labels.map(|it| it.message.to_mut());
            let others = error.notes.iter_mut().chain(&mut error.hint);
            for text in labels.chain(others).chain([&mut error.message]) {
                for password in &passwords {
                    if text.contains(password.as_str()) {
                        *text = text.replace(password.as_str(), "(sensitive)");
                    }
                }
            }
        }
    }
}

fn collect(value: &Value, has_secret_name: bool, passwords: &mut Vec<String>) {
    if let Some(map) = value.as_map() {
        for entry in map {
            collect(&entry.value, is_name_of_password(&entry.key.to_string()), passwords);
        }
    } else if let Some(list) = value.as_seq() {
        for element in list {
            collect(element, has_secret_name, passwords);
        }
    } else if let Some(text) = value.as_str().filter(|it| has_secret_name && is_distinctive(it)) {
        passwords.push(text.to_owned());
    }
}

/// A key such as `tls_key_name` only refers to a secret. Its value is often the name of a host or a role.
fn is_name_of_password(key: &str) -> bool {
    const REFERENCES: [&str; 6] = ["_name", "_file", "_path", "_dir", "_user", "_type"];
    suggests_secret(key) && !REFERENCES.iter().any(|it| key.ends_with(it))
}
