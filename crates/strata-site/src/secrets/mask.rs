//! Shows the shape of a data file without any value, for the diff that `lint` prints of its fixes.
//!
//! `db: {pin: 4711}` becomes `db: …`.

use std::collections::{BTreeSet, HashMap};

use strata_codec::yaml::Outline;

/// Keeps the lines, their indentation, and top-level and duplicate keys. Anything else may be a secret.
///
/// `with_duplicates` has the top-level keys whose duplicate keys may be shown.
pub fn masked(text: &str, with_duplicates: &BTreeSet<String>) -> String {
    let outline = Outline::new(text);
    let mut counts = HashMap::new();
    for entry in &outline.entries {
        *counts.entry((entry.parent, entry.name)).or_insert(0) += 1;
    }

    let mut out = String::new();
    // The bytes of the text that `out` covers.
    let mut done = 0;
    for entry in &outline.entries {
        let is_shown_duplicate = counts[&(entry.parent, entry.name)] > 1
            && outline
                .root(entry.key.start)
                .is_some_and(|root| with_duplicates.contains(&root.to_string()));
        if entry.parent.is_some() && !is_shown_duplicate {
            continue;
        }
        if let Some(gap) = text.get(done..entry.key.start)
            && let Some(key) = text.get(entry.key.clone())
            && !key.contains(char::is_control)
        {
            mask(gap, &mut out);
            // GitHub Actions takes a line that starts with `::` for a command.
            let quote = if key.starts_with("::") { "'" } else { "" };
            out.extend([quote, key, quote]);
            done = entry.key.end;
        }
    }
    mask(&text[done..], &mut out);
    out
}

/// Writes each line with `…` instead of its content. Indentation and punctuation stay.
fn mask(text: &str, out: &mut String) {
    for line in text.split_inclusive('\n') {
        let content = line.trim_start_matches([' ', '\t']);
        let mut marks = [": ", "- ", "# "].into_iter();
        let hidden = marks.find_map(|mark| content.strip_prefix(mark)).unwrap_or(content);
        if matches!(content.trim_end(), "" | ":" | "-" | "---" | "{" | "}" | "{}") {
            out.push_str(line);
        } else {
            let line_break = if line.ends_with('\n') { "\n" } else { "" };
            out.extend([&line[..line.len() - hidden.len()], "…", line_break]);
        }
    }
}
