//! Options in the environment (Terraform, "`TF_CLI_ARGS` and `TF_CLI_ARGS_name`").

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::path;

use crate::declarations::source;
use crate::{Host, Input};

/// The variables that count for `console`. The later one wins.
const FOR_CONSOLE: [&str; 2] = ["TF_CLI_ARGS_console", "TF_CLI_ARGS"];

/// The variables with which a real run would have other values than the console.
const FOR_RUNS: [&str; 2] = ["TF_CLI_ARGS_plan", "TF_CLI_ARGS_apply"];

/// An option that sets variables, with its argument.
pub(crate) enum Setting {
    File(String),
    Variable(String),
}

/// Returns the `-var` and `-var-file` options that Terraform's console would get from the environment.
pub(crate) fn inputs(
    host: &dyn Host,
    directory: &str,
    sources: &SourceMap,
    messages: &mut Diagnostics,
) -> Vec<Input> {
    let mut inputs = Vec::new();
    for name in FOR_CONSOLE {
        let Some(text) = host.environment(name) else { continue };
        let Some(settings) = words(&text).and_then(settings) else {
            messages.push(malformed(name));
            continue;
        };
        for setting in settings {
            match setting {
                Setting::File(file) => {
                    match source(host.files(), &path::join(directory, &file), sources) {
                        Ok(file) => inputs.push(Input::File(file)),
                        Err(errors) => messages.extend(
                            errors.into_iter().map(|it| it.note(format!("`{name}` names it"))),
                        ),
                    }
                }
                Setting::Variable(assignment) => match assignment.split_once('=') {
                    Some((variable, value)) => {
                        let file = sources.add_private(format!("<{name}>"), value.into());
                        inputs.push(Input::Variable(variable.to_owned(), file));
                    }
                    None => messages.push(malformed(name)),
                },
            }
        }
    }
    for name in FOR_RUNS {
        let settings = host.environment(name).and_then(|text| settings(words(&text)?));
        if settings.is_some_and(|settings| !settings.is_empty()) {
            let message = format!("the variables in `{name}` do not count here");
            let hint = "to use them, put the same options in `TF_CLI_ARGS_console`";
            messages.push(Diagnostic::warning("module-arguments", message).hint(hint));
        }
    }
    inputs
}

/// The text is not quoted, because it may have a secret.
fn malformed(name: &str) -> Diagnostic {
    Diagnostic::error("module-arguments", format!("cannot read the options in `{name}`"))
        .hint("write them as in a shell, for example `-var 'zone=eu' -var-file=live.tfvars`")
}

/// Picks the settings from a command for a shell, which may have several parts.
pub(crate) fn settings_in(command: &str) -> Vec<Setting> {
    let roughly = || command.split_whitespace().map(|it| it.replace(['"', '\''], "")).collect();
    settings(words(command).unwrap_or_else(roughly)).unwrap_or_default()
}

/// Picks the settings from a command line. As in Go's `flag`, an option has one dash or two, and its
/// argument follows `=` or is the next word.
pub(crate) fn settings(words: Vec<String>) -> Option<Vec<Setting>> {
    let mut settings = Vec::new();
    let mut words = words.into_iter();
    while let Some(word) = words.next() {
        let Some(option) = word.strip_prefix("--").or_else(|| word.strip_prefix('-')) else {
            continue;
        };
        let (name, argument) = match option.split_once('=') {
            Some((name, argument)) => (name, Some(argument.to_owned())),
            None => (option, None),
        };
        match name {
            "var" => settings.push(Setting::Variable(argument.or_else(|| words.next())?)),
            "var-file" => settings.push(Setting::File(argument.or_else(|| words.next())?)),
            _ => {}
        }
    }
    Some(settings)
}

/// Splits a command line as `mattn/go-shellwords` does for Terraform. Unlike a shell, it has no
/// comments, and a backslash escapes any character between double quotes.
///
/// Returns `None` for an open quote, and for an operator of the shell, where Terraform fails or stops reading.
fn words(text: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match (quote, character) {
            (Some(open), _) if character == open => quote = None,
            (None | Some('"'), '\\') => word.get_or_insert_default().push(characters.next()?),
            (None, '\'' | '"') => {
                quote = Some(character);
                word.get_or_insert_default();
            }
            (None, ' ' | '\t' | '\r' | '\n') => words.extend(word.take()),
            (None, ';' | '&' | '|' | '<' | '>' | '(' | ')' | '`') => return None,
            _ => word.get_or_insert_default().push(character),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

#[cfg(test)]
mod tests {
    use super::words;

    /// OpenTofu 1.11 gives the same.
    #[test]
    fn splits_as_terraform_does() {
        assert_eq!(words(r##"--var=a="x y"#z\ w"##).unwrap(), ["--var=a=x y#z w"]);
        assert_eq!(words(r#" -var "a=\n\"" '\n' '' "#).unwrap(), ["-var", "a=n\"", "\\n", ""]);
        assert_eq!(words("-var a=(b)"), None);
        assert_eq!(words("-var \"a"), None);
    }
}
