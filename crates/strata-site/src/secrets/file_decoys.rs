//! Puts [decoys](super::decoys) into the files that HCL reads.
//!
//! In `base64encode(file("app.env"))`, no variable and no local has the file's text. So the functions that read files
//! are replaced. They change only the secrets, so that the other values of a file stay visible. In most files that
//! means the lines that have one, and in CSV the cells. YAML and JSON must still parse, so they become new JSON:
//!
//! ```text
//! the file            with decoys
//!
//! HOST=db1            HOST=db1
//! PASSWORD=orchid     PASSWORD=psdije
//!
//! host: db1           {"host":"db1","password":"psdije"}
//! password: orchid
//! ```

use std::sync::Arc;

use base64ct::{Base64, Encoding as _};
use hashbrown::HashSet;
use strata_eval::{Custom, Function, Functions};
use strata_value::{Key, Value, json};

use super::decoys::{Decoys, decoy_of, long_text_of};
use super::documents::data_in;
use super::kubernetes::has_kubernetes_secret;
use super::providers::secrets_of_manifests;
use super::{Names, content, is_distinctive};

/// What tells a secret in a file.
pub(crate) struct FileDecoys {
    pub names: Names,
    /// Those that the evaluation has found elsewhere.
    pub secret_texts: HashSet<String>,
}

impl FileDecoys {
    /// Replaces the functions that return the text of a file.
    pub(crate) fn replace_readers(self: &Arc<Self>, functions: &mut Functions) {
        self.replace(functions, "file", Self::put_into);
        self.replace(functions, "templatefile", Self::put_into);
        self.replace(functions, "filebase64", Self::put_into_base64);
    }

    /// Makes a function pass its result through `change`.
    fn replace(
        self: &Arc<Self>,
        functions: &mut Functions,
        name: &str,
        change: fn(&Self, &str) -> String,
    ) {
        let Some(Function::Custom(original)) = functions.get(Key::new(name)) else { return };
        let decoys = Arc::clone(self);
        let for_result = Arc::clone(original);
        let for_body = Arc::clone(original);
        let replacement = Custom {
            description: original.description.clone(),
            parameters: original.parameters.clone(),
            variadic: original.variadic.clone(),
            result: Box::new(move |arguments| (for_result.result)(arguments)),
            body: Box::new(move |arguments| {
                let read = (for_body.body)(arguments)?;
                let changed = read.as_str().map(|text| Value::string(change(&decoys, text)));
                Ok(changed.unwrap_or(read))
            }),
        };
        functions.insert(name, Function::Custom(Arc::new(replacement)));
    }

    fn put_into(&self, text: &str) -> String {
        if self.secret_texts.contains(text.trim()) {
            return decoy_of(text);
        }
        let Some(data) = data_in(text) else { return self.put_into_lines(text) };
        // Decoys replace only values.
        if content::has_secret_key(&data) {
            return decoy_of(text);
        }
        let changed = self.put_into_data(&data);
        // A comment may have a secret too.
        if changed == data && !text.lines().any(|line| self.has_secret(line)) {
            return text.to_owned();
        }
        json::write(&changed, &json::Options::default()).unwrap_or_else(|_| decoy_of(text))
    }

    fn put_into_data(&self, data: &Value) -> Value {
        let mut texts = self.names.secret_texts_in(&[content::mark(data)]);
        let leaves = data.leaves().filter_map(|(_, leaf)| long_text_of(leaf));
        texts.extend(leaves.filter(|it| self.has_secret(it)));
        for secret in secrets_of_manifests(data) {
            texts.extend(secret.leaves().filter_map(|(_, leaf)| long_text_of(leaf)));
        }
        Decoys::of(texts).put_into(data)
    }

    fn put_into_lines(&self, text: &str) -> String {
        // In a private key or a secret of Kubernetes, no line is a secret by itself.
        let has_private_key = text.contains("-BEGIN ") && content::is_secret(text);
        if has_private_key || has_kubernetes_secret(text) {
            return decoy_of(text);
        }
        if let Some(table) = self.put_into_table(text) {
            return table;
        }
        let change =
            |line: &str| if self.has_secret(line) { decoy_of_line(line) } else { line.to_owned() };
        text.split('\n').map(change).collect::<Vec<_>>().join("\n")
    }

    /// Returns `None` unless the text is CSV, and a column has a secret name.
    fn put_into_table(&self, text: &str) -> Option<String> {
        let mut lines = split_outside_quotes(text, '\n');
        let header = lines.next().filter(|it| it.contains(',') && !self.has_secret(it))?;
        let is_secret = |name: &str| self.names.is_secret(name.trim_matches(['"', '\r']));
        let are_secret: Vec<_> = split_outside_quotes(header, ',').map(is_secret).collect();
        if !are_secret.contains(&true) {
            return None;
        }
        let mut changed = vec![header.to_owned()];
        for line in lines {
            changed.push(self.put_into_row(line, &are_secret)?);
        }
        Some(changed.join("\n"))
    }

    /// `are_secret` has one entry for each column. Returns `None` if the row has another number of cells.
    fn put_into_row(&self, line: &str, are_secret: &[bool]) -> Option<String> {
        let cells: Vec<_> = split_outside_quotes(line, ',').collect();
        if cells.len() != are_secret.len() && !line.trim().is_empty() {
            return None;
        }
        let mut changed = Vec::new();
        for (cell, is_in_secret_column) in cells.into_iter().zip(are_secret) {
            let is_named = *is_in_secret_column && !cell.trim().is_empty();
            let is_secret = is_named || self.has_secret(cell);
            changed.push(if is_secret { decoy_of(cell) } else { cell.to_owned() });
        }
        Some(changed.join(","))
    }

    fn put_into_base64(&self, encoded: &str) -> String {
        let bytes = Base64::decode_vec(encoded).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        let changed = self.put_into(&text);
        if changed == text { encoded.to_owned() } else { Base64::encode_string(changed.as_bytes()) }
    }

    fn has_secret(&self, text: &str) -> bool {
        content::is_secret(text)
            || self.names.is_assigned_in(text)
            || has_kubernetes_secret(text)
            || self.secret_texts.iter().any(|it| text.contains(it) && is_distinctive(it))
    }
}

fn split_outside_quotes(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    text.split(move |c: char| {
        is_quoted ^= c == '"';
        !is_quoted && c == separator
    })
}

/// Keeps a name at the start of the line, because code may select its value.
fn decoy_of_line(line: &str) -> String {
    let is_one_word = |end: &usize| line[..*end].split_whitespace().count() == 1;
    let (name, rest) = line.split_at(line.find([':', '=']).filter(is_one_word).unwrap_or_default());
    format!("{name}{}", decoy_of(rest))
}
