//! Splits an unfinished command line into words.

use super::Shell;

/// A line without its quotes. Nothing in it is expanded.
#[derive(Default)]
pub(super) struct Line {
    pub(super) before: Vec<String>,
    /// The word at the cursor, which may be empty.
    pub(super) word: String,
    open_quote: Option<char>,
}

impl Line {
    pub(super) fn parse(text: &str, shell: Shell) -> Self {
        let escape = if shell == Shell::Powershell { '`' } else { '\\' };
        let (mut line, mut has_word) = (Self::default(), false);
        let mut chars = text.chars();
        while let Some(c) = chars.next() {
            match line.open_quote {
                None if c.is_ascii_whitespace() => {
                    if std::mem::take(&mut has_word) {
                        line.before.push(std::mem::take(&mut line.word));
                    }
                    continue;
                }
                None | Some('"') if c == escape => match chars.next() {
                    Some('\n') | None => continue,
                    Some(escaped) => line.word.push(escaped),
                },
                None if c == '\'' || c == '"' => line.open_quote = Some(c),
                Some(quote) if c == quote => line.open_quote = None,
                _ => line.word.push(c),
            }
            has_word = true;
        }
        line
    }

    /// Bash inserts a candidate as it is, so a key such as `$(reboot)` must not become a command.
    pub(super) fn quote_for_bash(&self, value: &str) -> String {
        let quoted = |c: char| match (self.open_quote, c) {
            (Some('\''), '\'') => r"'\''".to_owned(),
            (Some('"'), '!') => r#""\!""#.to_owned(),
            (Some('"'), '"' | '$' | '`' | '\\') => format!("\\{c}"),
            (None, _) if !c.is_alphanumeric() && !"%+,-./:=@_~".contains(c) => format!("\\{c}"),
            _ => c.to_string(),
        };
        value.chars().map(quoted).collect()
    }
}
