//! Reads JSON lines: one object after another, as `jq -c '.[]'` prints them.

use strata_codec::json::outline::{Outline, skip_space};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};

/// Rewrites the objects as one JSON list. Returns `None` unless the file has several.
pub(super) fn as_list(file: &SourceFile) -> Result<Option<SourceFile>, Diagnostics> {
    let text = &**file.text();
    let mut objects = Vec::new();
    let mut at = skip_space(text.as_bytes(), 0);
    while text[at..].starts_with('{') {
        let length = match Outline::of(&text.as_bytes()[at..], 0) {
            Ok(outline) => outline.end(),
            Err(_) if objects.is_empty() => return Ok(None),
            Err(_) => return Err(invalid_line(file, at)),
        };
        objects.push(&text[at..at + length]);
        at = skip_space(text.as_bytes(), at + length);
    }
    if objects.len() < 2 {
        return Ok(None);
    }
    if at < text.len() {
        return Err(invalid_line(file, at));
    }
    let list = format!("[{}]", objects.join(","));
    Ok(Some(SourceFile::without_place(file.name(), list.into())))
}

fn invalid_line(file: &SourceFile, start: usize) -> Diagnostics {
    Diagnostic::error("json-syntax", "this host is not a valid JSON object")
        .at(file.span(start..start), "")
        .hint("check whether the file is truncated")
        .into()
}
