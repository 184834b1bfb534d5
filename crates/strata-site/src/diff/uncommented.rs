//! Reads a text without its `#` comments. A diff uses that to see whether a file changes only in comments.

/// Lists the lines that are neither empty nor only a comment.
pub fn uncommented_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| !line.is_empty() && !is_only_comment(line))
}

fn is_only_comment(line: &str) -> bool {
    // In a template, a line that starts with `#` may still have code. A lone `\r` may end the comment.
    line.trim_start_matches(' ').starts_with('#') && !line.contains("<%") && !line.contains('\r')
}
