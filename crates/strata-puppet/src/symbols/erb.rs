//! Finds the variables, facts, keys and templates that an ERB template names.
//!
//! Ruby's parser gives no tree for a half-typed template, so this looks only at the text of each tag.

use super::{FileSymbols, Name, root_key};
use crate::lexer::{is_word, run};

/// How the code before a quoted name ends, without its spaces.
const VARIABLE_READERS: [&str; 4] = ["scope[", "lookupvar(", "lookupvar", "exist?("];
const KEY_READERS: [&str; 6] =
    ["'lookup',[", "\"lookup\",[", "'hiera',[", "\"hiera\",[", "_hiera([", "_lookup(["];
const TEMPLATE_READERS: [&str; 3] = ["'template',[", "\"template\",[", "_template(["];

/// The longest of those, with room for spaces.
const MAX_LEAD: usize = 24;

pub(super) fn add(text: &str, symbols: &mut FileSymbols) {
    for (tag, _) in text.match_indices("<%") {
        let start = tag + "<%".len();
        let code = text[start..].split("<%").next().unwrap_or_default();
        let code = code.split("%>").next().unwrap_or_default();
        if !code.starts_with(['#', '%']) {
            add_code(code, start, symbols);
        }
    }
}

fn add_code(code: &str, shift: usize, symbols: &mut FileSymbols) {
    // The path after `@facts[` so far, and where its next `[` would be.
    let mut fact: Option<(Vec<String>, usize)> = None;
    for (at, mark) in code.match_indices(['@', '\'', '"']) {
        let start = at + mark.len();
        let is_in_name = |byte| is_word(byte) || mark != "@" && b":./-".contains(&byte);
        let end = start + run(&code.as_bytes()[start..], is_in_name);
        let text = &code[start..end];
        let before = &code.as_bytes()[..at];
        // An `@` after a word is part of an address.
        if text.is_empty() || before.last().is_some_and(|it| is_word(*it)) {
            continue;
        }
        let mut lead = before[at.saturating_sub(MAX_LEAD)..].to_vec();
        lead.retain(|byte| *byte != b' ');
        let follows = |all: &[&str]| all.iter().any(|it| lead.ends_with(it.as_bytes()));
        let after_index = end + "']".len();
        let name = if mark == "@" || follows(&VARIABLE_READERS) {
            let is_facts = text.trim_start_matches("::") == "facts";
            fact = is_facts.then(|| (Vec::new(), if mark == "@" { end } else { after_index }));
            Name::Variable(text.to_owned())
        } else if let Some((path, next)) = fact.as_mut().filter(|(_, next)| next + 1 == at) {
            path.push(text.to_owned());
            *next = after_index;
            Name::Fact(path.clone())
        } else if follows(&KEY_READERS) {
            Name::Key(root_key(text).to_owned())
        } else if follows(&TEMPLATE_READERS) {
            Name::Template(text.to_owned())
        } else {
            continue;
        };
        symbols.add(name, shift + start..shift + end, 0);
    }
}
