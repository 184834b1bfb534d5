//! Tries the variables that the unit's next start will get, such as the credentials of the store.
//!
//! Libraries read them from the process, so only a new process can try others.

use std::env;
use std::iter::Peekable;
use std::process::{Command, Stdio};
use std::str::Chars;

use super::OWN_PROGRAM;

/// The hidden option of the program that calls [`check_sources`](crate::agent::check_sources).
const CHECK_OPTION: &str = "--check-sources";

const BLANKS: [char; 3] = [' ', '\t', '\r'];

/// Whether the agent can fetch with the old content of an `EnvironmentFile=`, but not with the new one.
pub(in crate::agent) fn cuts_off(old: &[u8], new: &[u8]) -> bool {
    let [old, new] = [old, new].map(|it| variables(str::from_utf8(it).unwrap_or_default()));
    let can_fetch = |variables: &[(String, String)]| {
        let mut check = Command::new(OWN_PROGRAM);
        check.args(env::args_os().skip(1)).arg(CHECK_OPTION);
        for (name, _) in &old {
            check.env_remove(name);
        }
        check.envs(variables.iter().cloned());
        // Its error goes to the journal.
        check.stdin(Stdio::null()).status().is_ok_and(|it| it.success())
    };
    old != new && !can_fetch(&new) && can_fetch(&old)
}

/// Reads the syntax of `systemd.exec(5)`. It differs from that of a shell: `export A=1` sets nothing.
fn variables(text: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    let mut rest = text.chars().peekable();
    let mut start = String::new();
    while let Some(next) = rest.next() {
        match next {
            '\n' => start.clear(),
            '=' if !start.trim_start().starts_with(['#', ';']) => {
                let value = value(&mut rest);
                let name = std::mem::take(&mut start).trim().to_owned();
                if !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
                    all.push((name, value));
                }
            }
            _ => start.push(next),
        }
    }
    all
}

/// Reads any quoted parts, and then the rest of the line.
fn value(rest: &mut Peekable<Chars<'_>>) -> String {
    let mut value = String::new();
    while let Some(next) = rest.next_if(|c| BLANKS.contains(c) || matches!(c, '"' | '\'')) {
        if !BLANKS.contains(&next) {
            add_quoted(next, rest, &mut value);
        }
    }
    let mut end = value.len();
    while let Some(next) = rest.next_if(|c| *c != '\n') {
        if next == '\\' {
            value.extend(rest.next().filter(|c| *c != '\n'));
        } else {
            value.push(next);
        }
        if !BLANKS.contains(&next) {
            end = value.len();
        }
    }
    value.truncate(end);
    value
}

fn add_quoted(quote: char, rest: &mut Peekable<Chars<'_>>, value: &mut String) {
    while let Some(next) = rest.next().filter(|c| *c != quote) {
        let is_escape = next == '\\' && quote == '"';
        match rest.next_if(|c| is_escape && "\"\\`$\n".contains(*c)) {
            Some('\n') => {}
            escaped => value.push(escaped.unwrap_or(next)),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn values_follow_the_manual_of_systemd() {
        for (text, wanted) in [
            (" A = b  \"c\" # d \r\n", "b  \"c\" # d"),
            ("# A='1\n;A=2\nexport A=3\nA\nA=4", "4"),
            ("A=b\\\nc\\\\\\ ", "bc\\ "),
            ("A= 'b\n\\$ ' ", "b\n\\$ "),
            ("A=\"\\$\\\"\\n\\\n=\"", "$\"\\n="),
        ] {
            assert_eq!(super::variables(text), [("A".to_owned(), wanted.to_owned())]);
        }
    }
}
