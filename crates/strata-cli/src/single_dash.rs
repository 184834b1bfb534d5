//! Accepts Terraform's spelling of its options, such as `-check` and `-var-file=FILE`.

use std::ffi::OsString;

/// Rewrites the options of `fmt`, `eval`, `console` and `diff`. `words` starts with the program's name.
pub(crate) fn respell(words: &mut Vec<OsString>) {
    let takes_value = |word: &OsString| {
        ["-C", "--directory", "--color", "--message-format", "--log-format"]
            .iter()
            .any(|it| word == it)
    };
    let is_operand = |pair: &&[OsString]| {
        !takes_value(&pair[0]) && !pair[1].as_encoded_bytes().starts_with(b"-")
    };
    let command = words.windows(2).find(is_operand).and_then(|pair| pair[1].to_str());
    let Some(command) =
        ["fmt", "eval", "console", "diff"].into_iter().find(|it| Some(*it) == command)
    else {
        return;
    };
    let end = words.iter().position(|word| word == "--").unwrap_or(words.len());
    let mut defaults = Vec::new();
    let mut respelled = Vec::with_capacity(words.len());
    for word in words.drain(..end) {
        let option = word.to_str().and_then(|word| word.strip_prefix('-')).unwrap_or_default();
        let (name, value) = option.split_at(option.find('=').unwrap_or(option.len()));
        respelled.push(match (command, name, value) {
            ("fmt", "check" | "diff", "=false") => continue,
            ("fmt", "check", "" | "=true") => "--check".into(),
            ("fmt", "diff", "" | "=true") => {
                defaults = vec!["--write", "--list"];
                "--diff".into()
            }
            ("fmt", "write" | "list" | "recursive", _)
            | ("eval" | "console" | "diff", "var-file", _) => format!("--{option}").into(),
            ("eval" | "console" | "diff", "var", _) => format!("--set{value}").into(),
            (_, "no-color", "") => "--color=never".into(),
            // A misspelled word gets a suggestion, where a run of letters would get none.
            ("fmt", ..) if name.len() > 3 && name.bytes().all(|it| it.is_ascii_lowercase()) => {
                format!("--{option}").into()
            }
            _ => word,
        });
    }
    // Unlike `--diff`, Terraform's `-diff` still writes and lists the files.
    defaults.retain(|name| {
        !respelled.iter().any(|it| it.as_encoded_bytes().starts_with(name.as_bytes()))
    });
    respelled.extend(defaults.into_iter().map(OsString::from));
    words.splice(..0, respelled);
}
