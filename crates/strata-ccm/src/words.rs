//! Splits command lines into words.

/// Splits at blanks and removes quotes (POSIX Shell Command Language, 2.2 "Quoting").
///
/// Nothing is expanded and, as in `ccm`, `#` does not start a comment. Returns the reason if there
/// is no word or a quote is not closed.
pub fn split(command: &str) -> Result<Vec<String>, &'static str> {
    let mut chars = command.chars();
    let (mut words, mut word) = (Vec::new(), None::<String>);
    while let Some(c) = chars.next() {
        match c {
            ' ' | '\t' | '\n' => words.extend(word.take()),
            '\\' => match chars.next().ok_or("it ends with a `\\`")? {
                '\n' => {}
                escaped => word.get_or_insert_default().push(escaped),
            },
            '\'' => {
                let (quoted, rest) = chars.as_str().split_once('\'').ok_or("unclosed `'`")?;
                word.get_or_insert_default().push_str(quoted);
                chars = rest.chars();
            }
            '"' => {
                double_quoted(&mut chars, word.get_or_insert_default()).ok_or("unclosed `\"`")?;
            }
            _ => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    if words.is_empty() { Err("it is empty") } else { Ok(words) }
}

fn double_quoted(chars: &mut std::str::Chars<'_>, word: &mut String) -> Option<()> {
    loop {
        match chars.next()? {
            '"' => return Some(()),
            '\\' => match chars.next()? {
                '\n' => {}
                escaped @ ('$' | '`' | '"' | '\\') => word.push(escaped),
                other => word.extend(['\\', other]),
            },
            other => word.push(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::split;

    #[test]
    fn valid_and_invalid_commands() {
        let words = split(r#" sh 'a " b' "c \" \d"e f\ g '' #$h"#).unwrap();
        assert_eq!(words, ["sh", "a \" b", "c \" \\de", "f g", "", "#$h"]);
        for command in ["", "  ", "echo 'a", "echo \"a", r"a\", "\\\n"] {
            assert!(split(command).is_err(), "{command}");
        }
    }
}
