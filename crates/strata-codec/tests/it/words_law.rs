//! The property that reading YAML loses no content. Shared with the fuzzer.

use std::fmt::Write as _;

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits};
use strata_diagnostics::SourceMap;
use strata_value::{CapsuleData, KeyName, Kind, Value};

/// Input fragments; each `w` becomes a unique word. Anchors, tags and directives are omitted
/// because their names appear in no value.
const PIECES: &[&str] = &[
    "w", "w ", "w\n", "w: ", "w: w\n", "- ", "- w\n", " ", "  ", "\n", "\n  ", ":", ": ", "? ",
    "[", "]", "{", "}", ",", ", ", "'", "\"", "'w'", "\"w\"", "'w' ", "\"w\": ", "|\n", ">-\n",
    " #", "# w\n", "\n---\n", "\n...\n", "\t", "\r\n", "[w, w]", "{w: w}", "\u{a0}", "\u{85}",
    "\r---\r", "\r",
];

/// Builds an input from fragments. Every word must end up in the value or a comment, unless there
/// is a diagnostic.
pub(crate) fn keeps_every_word(pieces: &[u8], flavor: Flavor) -> Result<(), String> {
    let mut text = String::new();
    let mut words = Vec::new();
    for piece in pieces {
        for c in PIECES[usize::from(*piece) % PIECES.len()].chars() {
            if c == 'w' {
                let word = format!("w{}z", words.len());
                text.push_str(&word);
                words.push(word);
            } else {
                text.push(c);
            }
        }
    }
    let file = SourceMap::default().add("test.yaml", text.as_str().into());
    let Ok(document) = yaml::read(&file, flavor, &Limits::default()) else { return Ok(()) };
    // Psych drops everything after a quoted symbol, as in `:'a' b`
    // (`Psych::ScalarScanner#tokenize`).
    let has_symbols = flavor == Flavor::Psych && (text.contains(":'") || text.contains(":\""));
    if document.documents > 1 || !document.warnings.is_empty() || has_symbols {
        return Ok(());
    }
    let mut kept = all_text(&document);
    // Comments after `...` belong to no document.
    kept.extend(text.split(['\n', '\r']).filter(|line| line.starts_with('#')));
    match words.iter().find(|word| !kept.contains(word.as_str())) {
        Some(word) => Err(format!("{flavor:?} loses {word} of {text:?}: {kept}")),
        None => Ok(()),
    }
}

fn all_text(document: &Document) -> String {
    let mut out = String::new();
    collect(&document.value, &mut out);
    for comment in document.comments.all() {
        let _ = writeln!(out, "{}", document.comments.text(comment));
    }
    out
}

fn collect(value: &Value, out: &mut String) {
    match value.kind() {
        Kind::String(text) => drop(writeln!(out, "{text}")),
        Kind::Capsule(capsule) => {
            if let CapsuleData::Text(symbol) = &capsule.data {
                let _ = writeln!(out, "{symbol}");
            }
        }
        Kind::List(elements) => elements.iter().for_each(|element| collect(element, out)),
        Kind::Map(map) => {
            for entry in map {
                match entry.key.name() {
                    KeyName::Text(key) => drop(writeln!(out, "{key}")),
                    KeyName::Other(key) => collect(key, out),
                }
                collect(&entry.value, out);
            }
        }
        _ => {}
    }
}
