//! Finds what the comment above a definition says about it, or about one of its parameters.
//!
//! ```puppet
//! # @param port The port to listen on.
//! #   It must be free.
//! # [*user*]
//! #   The account, in the style before Puppet Strings.
//! class web (Integer $port, String $user) { }
//! ```

/// Returns the description of the parameter `name`, on one line. `before` is the file up to the keyword `class`.
pub(crate) fn parameter_text(before: &str, name: &str) -> Option<String> {
    let lines = comment_lines(before);
    let mut numbered = lines.iter().enumerate();
    let (start, first) =
        numbered.find_map(|(at, line)| Some((at, after_tag(line.trim(), name)?)))?;
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_continued = |line: &&&str| line.trim().is_empty() || indent(line) > indent(lines[start]);
    let rest = lines[start + 1..].iter().take_while(is_continued);
    let words: Vec<_> =
        [&first].into_iter().chain(rest).flat_map(|line| line.split_whitespace()).collect();
    if words.is_empty() { None } else { Some(words.join(" ")) }
}

/// Returns the `@summary` of the comment that ends `before`, or else its first paragraph. Headings are left out.
pub(crate) fn summary(before: &str) -> Option<String> {
    let mut lines: Vec<_> = comment_lines(before).into_iter().map(str::trim).collect();
    if let Some(at) = lines.iter().position(|line| line.starts_with("@summary")) {
        lines.drain(..at);
        lines[0] = lines[0].trim_start_matches("@summary");
    }
    let is_filler = |line: &str| {
        !line.contains(char::is_alphanumeric)
            || ["=", "#", "Class:", "Define:", "SPDX-", "frozen_string"]
                .iter()
                .any(|start| line.starts_with(start))
    };
    let paragraph = lines.iter().skip_while(|line| is_filler(line));
    let paragraph = paragraph.take_while(|line| !is_filler(line) && !line.starts_with(['@', '[']));
    let words: Vec<_> = paragraph.flat_map(|line| line.split_whitespace()).collect();
    if words.is_empty() { None } else { Some(words.join(" ")) }
}

/// Lists the lines of the comment that ends a text, without their `#`.
fn comment_lines(before: &str) -> Vec<&str> {
    let above = before.lines().rev().map(str::trim);
    let comment = above.skip_while(|line| line.is_empty()).map_while(|line| line.strip_prefix('#'));
    let mut lines: Vec<_> = comment.collect();
    lines.reverse();
    lines
}

/// Returns the text after `@param NAME`, which may have a type in brackets on either side, or after `[*NAME*]`.
fn after_tag<'l>(line: &'l str, name: &str) -> Option<&'l str> {
    if let Some(rest) = line.strip_prefix("[*") {
        return rest.strip_prefix(name)?.strip_prefix("*]");
    }
    let rest = after_type(line.strip_prefix("@param")?.trim_start());
    let rest = rest.trim_start_matches('$').strip_prefix(name)?;
    let is_whole_name = rest.chars().next().is_none_or(char::is_whitespace);
    is_whole_name.then(|| after_type(rest.trim_start()))
}

/// Skips a leading type in brackets, such as `[Array[String]]`.
fn after_type(text: &str) -> &str {
    let mut depth = 0;
    for (at, character) in text.char_indices() {
        match character {
            '[' => depth += 1,
            ']' if depth == 1 && !text[at + 1..].starts_with('(') => {
                return text[at + 1..].trim_start();
            }
            ']' if depth > 1 => depth -= 1,
            // There is no type if the text does not start with a bracket, or starts with a Markdown link such as `[a](b)`.
            ']' => break,
            _ if depth == 0 => break,
            _ => {}
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::{parameter_text, summary};

    const CLASS: &str = "\
# @summary A server.
#
# @param port The port.
#   It must be free.
#
#   Really.
# @param [Array[String]] names Other names.
# @param root [String] A directory.
# @param manual [Its manual](https://example.com) says more.
# @param bare
# [*user*]
#   The account.
#
# @example
#   include web

";

    #[test]
    fn each_style_of_comment_is_read() {
        let text = |name| parameter_text(CLASS, name);
        assert_eq!(summary(CLASS).unwrap(), "A server.");
        assert_eq!(
            summary("# == Class: web\n#\n# Serves\n# pages.\n#\n# More.\n").unwrap(),
            "Serves pages."
        );
        assert_eq!(text("port").unwrap(), "The port. It must be free. Really.");
        assert_eq!(text("names").unwrap(), "Other names.");
        assert_eq!(text("root").unwrap(), "A directory.");
        assert_eq!(text("manual").unwrap(), "[Its manual](https://example.com) says more.");
        assert_eq!(text("user").unwrap(), "The account.");
        assert_eq!([text("bare"), text("por"), text("other")], [None, None, None]);
    }
}
