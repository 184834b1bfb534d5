//! Finds the lines of one statement in code or data of any language, without parsing it.
//!
//! Whenever it is unsure, it takes more lines, because its callers hide them.

/// Returns the number of lines of the statement that starts on the first of `lines`.
///
/// It goes on inside brackets, quotes and heredocs, after an operator, and over lines that are indented further.
pub(super) fn statement_length(lines: &[&str]) -> usize {
    let outer_indent = indent(lines[0]);
    let mut open_brackets = 0_usize;
    // The text that closes the open string or heredoc.
    let mut awaited: Option<&str> = None;
    for (position, line) in lines.iter().enumerate() {
        if let Some(end) = awaited {
            if !has_end(line, end) {
                continue;
            }
            awaited = None;
        } else {
            awaited = awaited_end(line);
        }
        open_brackets += line.matches(['{', '[', '(']).count();
        open_brackets = open_brackets.saturating_sub(line.matches(['}', ']', ')']).count());

        let code = line.trim_end();
        let has_operator =
            code.ends_with(['\\', '=']) && !code.ends_with("==") || code.ends_with("=>");
        let next = lines[position + 1..].iter().find(|next| !next.trim().is_empty());
        let has_inner_line = next.is_some_and(|next| indent(next) > outer_indent);
        if awaited.is_none() && open_brackets == 0 && !has_operator && !has_inner_line {
            return position + 1;
        }
    }
    lines.len()
}

/// Splits a line at its braces and commas. Each part comes with the sign that ends it.
///
/// Returns `None` for a line without braces, or with syntax that could hide what a sign means.
pub(super) fn members(line: &str) -> Option<Vec<(&str, &str)>> {
    if !line.contains('{') || line.contains(['\\', '$', '%']) {
        return None;
    }
    let mut parts = Vec::new();
    let mut start = 0;
    let mut is_quoted = false;
    for (at, character) in line.char_indices() {
        match character {
            '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            '{' | '}' | ',' => {
                parts.push((&line[start..at], &line[at..=at]));
                start = at + 1;
            }
            _ if character.is_alphanumeric() || " \t=_.-".contains(character) => {}
            _ => return None,
        }
    }
    parts.push((&line[start..], ""));
    Some(parts)
}

/// Returns the width of a line's indentation. The `- ` of a YAML list counts as indentation.
///
/// So `- b` belongs to the statement `a:` above it, and `  c: 2` does not belong to `- b: 1`.
pub(super) fn indent(line: &str) -> usize {
    let code = line.trim_start();
    line.len() - code.len() + if code.starts_with("- ") { 2 } else { 0 }
}

pub(super) fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start().len()]
}

/// Returns the text that closes a string which a line leaves open.
fn awaited_end(line: &str) -> Option<&str> {
    const END_OF_KEY: &str = "-----END";
    if line.contains("-----BEGIN") && !line.contains(END_OF_KEY) {
        return Some(END_OF_KEY);
    }
    // HCL and Ruby start a heredoc with `<<`, and Puppet with `@(`.
    for start in ["<<", "@("] {
        if let Some((_, rest)) = line.split_once(start) {
            let tag = rest.trim_start_matches(['-', '~', '"', '\'']);
            let length = tag.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(tag.len());
            if length > 0 {
                return Some(&tag[..length]);
            }
        }
    }
    let unescaped = line.replace("\\\"", "").replace("\\'", "");
    let first_quote = line.find(['"', '\'']).map(|at| &line[at..=at]);
    let quotes = ["\"\"\"", "'''"].into_iter().chain(first_quote);
    quotes.into_iter().find(|quote| unescaped.matches(quote).count() % 2 == 1)
}

fn has_end(line: &str, end: &str) -> bool {
    if end.starts_with(char::is_alphanumeric) {
        // In Puppet, `|` and `-` may come before the tag.
        line.trim_start_matches([' ', '\t', '|', '-']).trim_end() == end
    } else {
        line.replace("\\\"", "").replace("\\'", "").contains(end)
    }
}

#[cfg(test)]
mod tests {
    use super::statement_length;

    #[test]
    fn a_statement_ends_before_the_next_one() {
        for statement in [
            "a = \"it's\"",
            "a = <<-EOT\nEOT is no end\n  EOT",
            "a = [\n\"b\",\n]",
            "a = \"\"\"\nb \"c\"\n\"\"\"",
            "$a = 'b\nc'",
            "$a = @(\"END\"/L)\nb\n|- END",
            "a=b\\\nc",
            "a: !vault |\n  b\n\n  c",
            "a:\n- b\n- c",
            "-----BEGIN KEY-----\nb\n-----END KEY-----",
        ] {
            let text = format!("{statement}\nnext = 1");
            let lines: Vec<_> = text.lines().collect();
            assert_eq!(statement_length(&lines), lines.len() - 1, "{statement}");
        }
    }
}
