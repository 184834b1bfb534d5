//! Masks the values in lines of data files.
//!
//! Any value in a data file may be a password, so diagnostics show only structure and code:
//! indentation, the leading key, expressions, and rules in comments. They also show `true`,
//! `false`, `null` and names of data files. Everything else becomes `…`, including numbers, which
//! may be PINs.

use std::ffi::OsStr;
use std::ops::Range;
use std::path::Path;

const HIDDEN: char = '…';

/// A line with its values masked.
pub(crate) struct DataLine {
    pub(crate) text: String,
    /// The visible ranges of the original line, each with its offset in `text`.
    shown: Vec<(Range<usize>, usize)>,
}

impl DataLine {
    /// Masks a line for a source excerpt.
    pub(crate) fn of(line: &str) -> Self {
        Self::with(line, false)
    }

    /// Masks a line for a help message. Numbers of up to five digits, such as ports, stay visible
    /// unless the key suggests a secret.
    pub(crate) fn in_help(line: &str) -> Self {
        let lower = line.to_ascii_lowercase();
        let secret = ["code", "key", "pass", "pin", "pw", "secret", "token"];
        Self::with(line, !secret.iter().any(|word| lower.contains(word)))
    }

    fn with(line: &str, shows_ports: bool) -> Self {
        let mut this = Self { text: String::new(), shown: Vec::new() };
        let rule = [" # @", " #@"].iter().find_map(|begin| line.find(begin)).unwrap_or(line.len());
        let data = &line[..rule];
        let mut from = structure_len(data, shows_ports);
        this.show(line, 0..from);
        while let Some(expression) = next_expression(data, from) {
            from = expression.end;
            this.show(line, expression);
        }
        this.show(line, rule..line.len());
        this
    }

    /// Appends a visible range. The gap before it is masked unless it is only punctuation.
    fn show(&mut self, line: &str, mut part: Range<usize>) {
        let before = self.shown.last().map_or(0, |(last, _)| last.end);
        if line[before..part.start].chars().all(|c| is_punctuation(c) || matches!(c, '"' | '\'')) {
            part.start = before;
        } else {
            self.text.push(HIDDEN);
        }
        self.shown.push((part.clone(), self.text.len()));
        self.text.push_str(&line[part]);
    }

    /// Maps a range of the original line to a range of `text`.
    #[cfg(any(feature = "terminal", test))]
    pub(crate) fn map_range(&self, range: Range<usize>) -> Range<usize> {
        // An offset inside a masked gap expands to cover the whole gap.
        let before = self.shown.partition_point(|(part, _)| part.start <= range.start);
        let (part, at) = &self.shown[before - 1];
        let start = at + range.start.min(part.end) - part.start;
        let after = self.shown.partition_point(|(part, _)| part.end < range.end);
        let (part, at) = &self.shown[after];
        let end = at + range.end.max(part.start) - part.start;
        start..end.max(start)
    }
}

fn is_punctuation(c: char) -> bool {
    c.is_whitespace() || matches!(c, '{' | '}' | '[' | ']' | ',')
}

/// Returns the length of the prefix that is safe to show: whitespace, punctuation and `key:`.
fn structure_len(line: &str, shows_ports: bool) -> usize {
    let mut rest = line.trim_start_matches(is_punctuation);
    while let Some(element) = rest.strip_prefix(['-', '?']).filter(|rest| rest.starts_with(' ')) {
        rest = element.trim_start_matches(is_punctuation);
    }
    let is_rule = rest.strip_prefix('#').is_some_and(|text| text.trim_start().starts_with('@'));
    if is_rule || rest.starts_with("<<<<<<< ") || matches!(rest.trim_end(), "---" | "...") {
        return line.len();
    }
    while let Some(value) = after_key(rest) {
        rest = value.trim_start_matches(is_punctuation);
        if !value.starts_with('{') {
            break;
        }
    }
    if rest.len() == line.len() {
        rest = after_class_parameter(rest).unwrap_or(rest);
    }
    let value = rest.trim_end_matches(is_punctuation);
    let is_block = value
        .strip_prefix(['|', '>'])
        .is_some_and(|indicator| indicator.chars().all(|c| matches!(c, '+' | '-' | '1'..='9')));
    let is_port = value.len() <= 5 && value.bytes().all(|byte| byte.is_ascii_digit());
    let is_plain = matches!(value, "true" | "false" | "null") || shows_ports && is_port;
    let bare = value.trim_matches(['"', '\'']);
    let is_file = has_data_extension(bare) && !bare.contains(char::is_whitespace);
    if is_block || is_plain || is_file { line.len() } else { line.len() - rest.len() }
}

/// Strips a leading `key: `, `"key": ` or `key = `.
fn after_key(text: &str) -> Option<&str> {
    let is_end = |at: usize, c: char| {
        // Base64 ends in `=` too.
        let separates = c == ':' || c == '=' && text[..at].ends_with(' ');
        separates && text[at + 1..].chars().next().is_none_or(char::is_whitespace)
    };
    let (end, _) = text.char_indices().find(|(at, c)| is_end(*at, *c))?;
    let key = text[..end].trim_end();
    let bare = ['"', '\''].iter().find_map(|q| key.strip_prefix(*q)?.strip_suffix(*q));
    let is_name = |c: char| c.is_alphanumeric() || "_-.:/$@*".contains(c);
    bare.unwrap_or(key).chars().all(is_name).then(|| text[end + 1..].trim_start())
}

/// Strips a leading `class::parameter:`, which is a key even without a space after it.
fn after_class_parameter(text: &str) -> Option<&str> {
    let is_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
    let mut rest = text.trim_start_matches(is_name).strip_prefix("::")?;
    while let Some(next) = rest.trim_start_matches(is_name).strip_prefix("::") {
        rest = next;
    }
    rest.trim_start_matches(is_name).strip_prefix(':')
}

/// Checks for a data file extension. `.tf.json` and `.hcl.json` files are code, not data.
pub(crate) fn has_data_extension(name: &str) -> bool {
    let has = |name: &Path, extensions: &[&str]| {
        let extension = name.extension().and_then(OsStr::to_str).unwrap_or_default();
        extensions.iter().any(|one| extension.eq_ignore_ascii_case(one))
    };
    let name = Path::new(name);
    let is_code = || has(Path::new(name.file_stem().unwrap_or_default()), &["tf", "hcl"]);
    has(name, &["yaml", "yml", "eyaml", "env"]) || has(name, &["json"]) && !is_code()
}

/// Finds the next `%{…}`, `${…}` or `{{…}}`. Stopping at an unclosed one keeps the search linear.
fn next_expression(line: &str, from: usize) -> Option<Range<usize>> {
    let mut brace = from;
    loop {
        brace += line[brace..].find('{')?;
        let (start, close) = match &line[from..brace] {
            _ if line[brace..].starts_with("{{") => (brace, "}}"),
            before if before.ends_with(['%', '$']) => (brace - 1, "}"),
            _ => {
                brace += 1;
                continue;
            }
        };
        return Some(start..brace + line[brace..].find(close)? + close.len());
    }
}

#[cfg(test)]
mod tests {
    use super::DataLine;

    #[test]
    fn values_are_hidden() {
        for (line, shown) in [
            ("password: hunter2", "password: …"),
            ("  - db::password: \"hunter2\" # old: hunter1", "  - db::password: …"),
            ("  \"password\": \"hunter2\",", "  \"password\": …"),
            ("{\"a\": 1, \"password\": \"hunter2\"}", "{\"a\": …"),
            ("password = \"hunter2\"", "password = …"),
            ("password:hunter2", "…"),
            ("db::user::password:hunter2:x", "db::user::password:…"),
            ("- hunter2", "- …"),
            ("- \"hunter2\"", "- …"),
            ("hunter2", "…"),
            ("c2VjcmV0MQ==", "…"),
            ("# hunter2", "…"),
            ("p: hunter2 # @validate x > 1", "p: … # @validate x > 1"),
            ("hunter2 is: it", "…"),
            ("url: https://a:b@c/%{facts.host}/x", "url: …%{facts.host}…"),
            ("a: \"{{ b }}\", {{ c }} d", "a: \"{{ b }}\", {{ c }}…"),
            ("a: ${b", "a: …"),
            ("a: {b: {c: d}}", "a: {b: {c: …"),
            ("password: hunter2: x", "password: …"),
            ("pin: 4711", "pin: …"),
        ] {
            assert_eq!(DataLine::of(line).text, shown, "{line}");
        }
    }

    #[test]
    fn help_keeps_short_numbers() {
        assert_eq!(DataLine::in_help("port: 443").text, "port: 443");
        assert_eq!(DataLine::in_help("id: 493021").text, "id: …");
        assert_eq!(DataLine::in_help("pin: 4930").text, "pin: …");
    }

    #[test]
    fn structure_is_shown() {
        for line in [
            "",
            "  ",
            "a:",
            "key: |",
            "key: >-2",
            "---",
            "  }, {",
            "- a: [",
            "\"on\": true,",
            "# @validate x > 12",
        ] {
            assert_eq!(DataLine::of(line).text, line);
        }
    }

    #[test]
    fn ranges_map_into_the_masked_line() {
        let line = "a: secret %{b} secret";
        let shown = DataLine::of(line);
        let map_range = |part: &str| {
            let start = line.find(part).expect("the line contains it");
            &shown.text[shown.map_range(start..start + part.len())]
        };
        assert_eq!(shown.text, "a: …%{b}…");
        for (part, expected) in [
            ("a", "a"),
            ("secret", "…"),
            ("cre", "…"),
            ("%{b}", "%{b}"),
            ("b", "b"),
            (" secret", " …"),
            ("secret %{b}", "…%{b}"),
            ("a: s", "a: …"),
            (line, "a: …%{b}…"),
        ] {
            assert_eq!(map_range(part), expected, "{part}");
        }
        assert_eq!(shown.map_range(line.len()..line.len()), shown.text.len()..shown.text.len());
    }
}
