//! Shows the shape of a data file, without any value.

use std::collections::{BTreeSet, HashMap};

use strata_codec::yaml::{Outline, WrittenEntry};

/// Keeps the lines, their indentation, and top-level and duplicate keys. Anything else may be a secret.
///
/// `with_duplicates` has the top-level keys whose duplicate keys may be shown.
pub fn masked(text: &str, with_duplicates: &BTreeSet<String>) -> String {
    let (outline, mut is_repeated) = (Outline::new(text), HashMap::new());
    for entry in &outline.entries {
        is_repeated.entry((entry.parent, entry.name)).and_modify(|it| *it = true).or_insert(false);
    }
    let is_shown = |entry: &&WrittenEntry| {
        entry.parent.is_none()
            || is_repeated[&(entry.parent, entry.name)]
                && outline
                    .root(entry.key.start)
                    .is_some_and(|root| with_duplicates.contains(&root.to_string()))
    };
    let (mut out, mut done) = (String::new(), 0);
    for entry in outline.entries.iter().filter(is_shown) {
        let key = text.get(entry.key.clone()).filter(|key| !key.contains(char::is_control));
        if let Some((gap, key)) = text.get(done..entry.key.start).zip(key) {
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

fn mask(text: &str, out: &mut String) {
    for line in text.split_inclusive('\n') {
        let content = line.trim_start_matches([' ', '\t']);
        let mut marks = [": ", "- ", "# "].into_iter();
        let hidden = marks.find_map(|mark| content.strip_prefix(mark)).unwrap_or(content);
        if matches!(content.trim_end(), "" | ":" | "-" | "---" | "{" | "}" | "{}") {
            out.push_str(line);
        } else {
            out.extend([
                &line[..line.len() - hidden.len()],
                "…",
                if line.ends_with('\n') { "\n" } else { "" },
            ]);
        }
    }
}
