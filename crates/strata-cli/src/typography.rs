//! Detects arguments that a word processor, wiki or mail client changed, such as `–merge` for
//! `--merge`.
//!
//! Such an option would otherwise be read as an operand and silently ignored.

use std::ffi::OsStr;

use clap::error::ErrorKind;
use clap::{ArgMatches, Command, Error};

/// Each look-alike, its name and the ASCII character it replaces.
const SIGNS: [(char, &str, &str); 14] = [
    ('‐', "a typographic hyphen", "-"),
    ('‑', "a non-breaking hyphen", "-"),
    ('‒', "a figure dash", "-"),
    ('―', "a horizontal bar", "-"),
    ('－', "a full-width hyphen", "-"),
    ('–', "an en dash", "-"),
    ('—', "an em dash", "-"),
    ('−', "a minus sign", "-"),
    ('“', "a curly quote", "\""),
    ('”', "a curly quote", "\""),
    ('„', "a curly quote", "\""),
    ('‚', "a curly quote", "'"),
    ('‘', "a curly quote", "'"),
    ('’', "a curly quote", "'"),
];

/// Rejects a word that starts with a typographic dash or quote.
///
/// If parsing succeeded, only operands are checked, because an option's value may be any string.
pub(crate) fn check<'w>(
    command: &mut Command,
    parsed: Result<&ArgMatches, &Error>,
    words: &'w [impl AsRef<OsStr> + 'w],
) -> Option<Error> {
    // Words after `--` are literal.
    let words = words.iter().filter_map(|word| word.as_ref().to_str()).take_while(|w| *w != "--");
    let is_glued = |word: &str| {
        word.split_once('\u{a0}').is_some_and(|(before, after)| {
            let is_option = before.starts_with("--") && !before.contains('=');
            !before.contains(' ') && (is_option || after.starts_with("--"))
        })
    };
    if words.clone().any(is_glued) {
        let message = "a no-break space (U+00A0) joins an option to another word\n\n  tip: retype the spaces in the command";
        return Some(command.error(ErrorKind::UnknownArgument, message));
    }
    let changed = words.filter(|word| sign(word).is_some());
    let word = match parsed {
        Ok(matches) => {
            let operands = operands(command, matches);
            changed.into_iter().find(|word| operands.contains(word))?
        }
        Err(error) if error.use_stderr() => changed.into_iter().next()?,
        Err(_) => return None,
    };
    let (sign, name, typed) = sign(word)?;
    let rest = word.trim_start_matches(|c: char| c == '-' || SIGNS.iter().any(|(s, ..)| *s == c));
    let tip = match typed {
        "-" if rest.chars().count() < 2 => format!("type `-{rest}`"),
        "-" => format!("type `--{rest}`"),
        quote => format!("use plain quotes (`{quote}`)"),
    };
    let message = format!(
        "`{word}` begins with {name} (`{sign}`), probably from a word processor\n\n  tip: {tip}"
    );
    Some(command.error(ErrorKind::UnknownArgument, message))
}

fn sign(word: &str) -> Option<(char, &'static str, &'static str)> {
    SIGNS.into_iter().find(|(sign, ..)| word.trim_start_matches('-').starts_with(*sign))
}

/// Returns the subcommand's operands, except those that may start with a minus, such as
/// expressions.
fn operands<'m>(command: &Command, matches: &'m ArgMatches) -> Vec<&'m str> {
    if let Some((name, matches)) = matches.subcommand() {
        return command.find_subcommand(name).map_or_else(Vec::new, |sub| operands(sub, matches));
    }
    command
        .get_positionals()
        .filter(|arg| !arg.is_allow_negative_numbers_set() && !arg.is_allow_hyphen_values_set())
        .filter_map(|arg| matches.get_raw(arg.get_id().as_str()))
        .flatten()
        .filter_map(OsStr::to_str)
        .collect()
}
