//! Separates the code of an ERB template from its text ("Recognized Tags" in Ruby's `ERB`).

/// Blanks everything but the code, so that offsets stay the same.
pub(super) fn code(template: &str) -> String {
    let mut code = String::with_capacity(template.len());
    let mut at = 0;
    while let Some(offset) = template[at..].find("<%") {
        at += offset + 2;
        let rest = &template[at..];
        if rest.starts_with('%') {
            continue;
        }
        let mut candidates = rest.match_indices("%>").map(|(end, _)| &rest[..end]);
        let Some(tag) = candidates.find(|tag| !tag.ends_with('%')) else { break };
        if !tag.starts_with('#') {
            let inner = tag.strip_prefix(['=', '-']).unwrap_or(tag);
            let text = &template[code.len()..at + tag.len() - inner.len()];
            code.extend(text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }));
            code.extend([inner.strip_suffix('-').unwrap_or(inner), ";"]);
        }
        at += tag.len() + 2;
    }
    code
}
