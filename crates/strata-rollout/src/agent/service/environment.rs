//! Tries the variables that the unit's next start will get, such as the credentials of the store.
//!
//! Libraries read them from the process, so only a new process can try others.

use std::env;
use std::iter::Peekable;
use std::process::{self, Command, Stdio};
use std::str::Chars;

use crate::agent::guarded_file::{GuardedFile, on_disk};

/// The hidden option of the program that calls [`check_sources`](crate::agent::check_sources).
const CHECK_OPTION: &str = "--check-sources";

const BLANKS: [char; 3] = [' ', '\t', '\r'];

type Variables = Vec<(String, String)>;

#[derive(Clone, Copy, PartialEq)]
enum Comments {
    EndWithLine,
    /// Before systemd 254.
    GoOnAfterBackslash,
}

/// Whether an `EnvironmentFile=` now has other variables.
pub(in crate::agent) fn has_changed(file: &GuardedFile) -> bool {
    readings(file).iter().any(|[old, new]| old != new)
}

/// Whether the agent can fetch with the variables and the settings that are on the disk now.
pub(in crate::agent) fn can_fetch(file: &GuardedFile) -> bool {
    readings(file).into_iter().all(can_fetch_with)
}

fn can_fetch_with([old, new]: [Variables; 2]) -> bool {
    // systemd does not expand `PATH=/opt/bin:$PATH`, which leaves the agent without its programs.
    const SCRIPT: &str = r#"systemctl --version >/dev/null && exec "$0" "$@""#;
    let mut check = Command::new("/bin/sh");
    check.args(["-c", SCRIPT, &format!("/proc/{}/exe", process::id())]);
    check.args(env::args_os().skip(1)).arg(CHECK_OPTION);
    for (name, _) in &old {
        check.env_remove(name);
    }
    // Its error goes to the journal.
    check.envs(new).stdin(Stdio::null()).status().is_ok_and(|it| it.success())
}

/// Lists the old and the new variables, for each way in which a version of systemd reads them.
fn readings(file: &GuardedFile) -> Vec<[Variables; 2]> {
    let contents = [file.content.clone(), on_disk(&file.path)].map(Option::unwrap_or_default);
    let texts = contents.each_ref().map(|it| str::from_utf8(it).unwrap_or_default());
    let mut all = vec![
        texts.map(|it| variables(it, Comments::EndWithLine)),
        texts.map(|it| variables(it, Comments::GoOnAfterBackslash)),
    ];
    all.dedup();
    all
}

/// Reads the syntax of `systemd.exec(5)`. It differs from that of a shell: `export A=1` sets nothing.
fn variables(text: &str, comments: Comments) -> Variables {
    let mut all = Vec::new();
    let mut rest = text.chars().peekable();
    let mut start = String::new();
    while let Some(next) = rest.next() {
        let is_comment = start.trim_start_matches(BLANKS).starts_with(['#', ';']);
        match next {
            '\n' => start.clear(),
            '\\' if is_comment && comments == Comments::GoOnAfterBackslash => drop(rest.next()),
            '=' if !is_comment => {
                let value = value(&mut rest);
                let name = std::mem::take(&mut start).trim_matches(BLANKS).to_owned();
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
            ("A=1\n\u{a0}A=2", "1"),
            ("A= 'b\n\\$ ' ", "b\n\\$ "),
            ("A=\"\\$\\\"\\n\\\n=\"", "$\"\\n="),
        ] {
            let found = super::variables(text, super::Comments::EndWithLine);
            assert_eq!(found, [("A".to_owned(), wanted.to_owned())]);
        }
    }
}
