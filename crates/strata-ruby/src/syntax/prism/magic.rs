//! Magic comments, such as `# coding: utf-8`.

use strata_diagnostics::without_bom;

/// Returns the part of a template in which ERB looks for a setting.
/// It reaches from a leading `<%#` to the last `%>` of that line, even across other tags.
pub(super) fn template_comment(template: &str) -> &str {
    let line = template.strip_prefix("<%#").and_then(|rest| rest.lines().next());
    let Some((comment, _)) = line.and_then(|it| it.rsplit_once("%>")) else { return "" };
    match comment.split_once("-*-") {
        Some((_, settings)) if settings.ends_with('-') => settings.trim_end_matches('-'),
        _ => comment,
    }
}

/// Returns the value of `frozen_string_literal` in a template's comment. ERB ignores it beside an encoding.
pub(super) fn frozen_setting(comment: &str) -> Option<String> {
    if encoding(comment).is_some() {
        return None;
    }
    setting(&comment.replace('-', "_"), "frozen_string_literal", &[':'], &[]).map(str::to_owned)
}

pub(super) fn is_utf8_script(script: &str) -> bool {
    let script = without_bom(script);
    let line = script.lines().nth(usize::from(script.starts_with("#!"))).unwrap_or_default();
    !line.trim_start().starts_with('#') || keeps_utf8(&line.to_ascii_lowercase())
}

pub(super) fn keeps_utf8(comment: &str) -> bool {
    let names = ["utf-8", "utf-8-unix", "utf-8-dos"];
    encoding(comment).is_none_or(|name| names.iter().any(|it| name.eq_ignore_ascii_case(it)))
}

fn encoding(comment: &str) -> Option<&str> {
    setting(comment, "coding", &[':', '='], &['-', '_'])
}

/// Finds the value in `name: value`, which consists of letters, digits and `signs`.
fn setting<'c>(
    comment: &'c str,
    name: &str,
    separators: &[char],
    signs: &[char],
) -> Option<&'c str> {
    let ends_value = |it: char| !it.is_ascii_alphanumeric() && !signs.contains(&it);
    comment.match_indices(name).find_map(|(at, _)| {
        let rest = comment[at + name.len()..].trim_ascii_start().strip_prefix(separators)?;
        rest.trim_ascii_start().split(ends_value).next().filter(|it| !it.is_empty())
    })
}
