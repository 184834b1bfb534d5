//! Holds `docs/limits.md` to the limits in the source.
//!
//! Most of the constants are private, so this test reads the source as text. In each row of a
//! table, the second cell has the limit and a comment in one of these forms:
//!
//! * `<!-- FILE NAME -->` refers to `const NAME` in `crates/FILE`.
//! * `<!-- FILE after "TEXT" -->` refers to a literal that has no name, by the text before it.
//! * `<!-- no constant: REASON -->` exempts the row.
//!
//! The first figure in the cell must equal that value. A line outside a table may have such a
//! comment too.

use std::fs;
use std::path::Path;

const PAGE: &str = include_str!("../../../docs/limits.md");

/// The source counts sizes in bytes, and times in seconds.
const UNITS: [(&str, u64); 5] =
    [("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30), ("minute", 60), ("hour", 3600)];

#[test]
fn the_page_matches_the_source() {
    let mut errors = Vec::new();
    for (index, line) in PAGE.lines().enumerate() {
        if let Err(error) = check_line(line) {
            errors.push(format!("docs/limits.md:{}: {error}", index + 1));
        }
    }
    assert!(errors.is_empty(), "\n{}", errors.join("\n"));
}

#[test]
fn a_wrong_row_is_an_error() {
    let source = "<!-- strata-value/src/value.rs MAX_DEPTH -->";
    for (limit, expected) in [
        (format!("7 levels {source}"), "the page says 7,"),
        (format!("1,000 KiB {source}"), "the page says 1024000,"),
        (format!("7; 8 {source}"), "one row for each limit"),
        (format!("none {source}"), "no figure"),
        ("7".to_owned(), "no comment"),
        ("7 <!-- strata-value/src/value.rs MAX_NOTHING -->".to_owned(), "0 times"),
    ] {
        let error = check_line(&format!("| nesting | {limit} |")).unwrap_err();
        assert!(error.contains(expected), "{limit}: {error}");
    }
}

fn check_line(line: &str) -> Result<(), String> {
    let is_header = line.starts_with("| what |") || line.starts_with("| --- |");
    if line.starts_with('|') && !is_header {
        check_limit(line.split('|').nth(2).unwrap_or_default())
    } else if line.contains("<!-- strata-") {
        check_limit(line)
    } else {
        Ok(())
    }
}

/// Checks a limit with its comment, such as `64 MiB <!-- strata-codec/src/limits.rs BYTES -->`.
fn check_limit(text: &str) -> Result<(), String> {
    let (limit, rest) = text.split_once("<!-- ").ok_or("no comment names the limit's source")?;
    let (comment, _) = rest.split_once(" -->").ok_or("the comment does not end")?;
    if limit.contains(';') {
        return Err("write one row for each limit".to_owned());
    }
    if comment.starts_with("no constant: ") {
        return Ok(());
    }
    let documented = first_figure(limit).ok_or("the limit has no figure")?;
    let actual = value_in_source(comment)?;
    if documented != actual {
        return Err(format!("the page says {documented}, but `{comment}` is {actual}"));
    }
    Ok(())
}

/// Returns the first number in `text`, multiplied by the unit that follows it.
fn first_figure(text: &str) -> Option<u64> {
    let start = text.find(|c: char| c.is_ascii_digit())?;
    let mut words = text[start..].split_whitespace();
    let number: u64 = words.next()?.replace(',', "").parse().ok()?;
    let next_word = words.next().unwrap_or_default();
    let unit = UNITS.iter().find(|(name, _)| next_word.starts_with(name));
    Some(number * unit.map_or(1, |(_, factor)| *factor))
}

/// Returns the value that a comment refers to.
fn value_in_source(comment: &str) -> Result<u64, String> {
    let (file, item) = comment.split_once(' ').ok_or("the comment needs a file and a name")?;
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates").join(file);
    let source = fs::read_to_string(path).map_err(|why| format!("cannot read {file}: {why}"))?;

    let rest = if let Some(quoted) = item.strip_prefix("after ") {
        text_after(&source, quoted.trim_matches('"'))?
    } else {
        let declaration = text_after(&source, &format!("const {item}:"))?;
        declaration.split_once('=').ok_or("the constant has no value")?.1
    };
    let expression = rest.split([';', ',', '}', ']', '"']).next().unwrap_or_default();
    evaluate(expression).ok_or_else(|| format!("cannot evaluate `{}`", expression.trim()))
}

/// Returns the rest of `source` after `marker`, which must occur exactly once.
fn text_after<'a>(source: &'a str, marker: &str) -> Result<&'a str, String> {
    let parts: Vec<&str> = source.split(marker).collect();
    match parts[..] {
        [_, rest] => Ok(rest),
        _ => Err(format!("the file has `{marker}` {} times", parts.len() - 1)),
    }
}

/// Evaluates integers, `*`, `<<` and durations, which count in seconds.
fn evaluate(expression: &str) -> Option<u64> {
    let expression = expression.trim();
    if let Some(seconds) = expression.strip_prefix("Duration::from_secs(") {
        evaluate(seconds.strip_suffix(')')?)
    } else if let Some(minutes) = expression.strip_prefix("Duration::from_mins(") {
        Some(evaluate(minutes.strip_suffix(')')?)? * 60)
    } else if let Some(hours) = expression.strip_prefix("Duration::from_hours(") {
        Some(evaluate(hours.strip_suffix(')')?)? * 3600)
    } else if let Some((left, right)) = expression.rsplit_once("<<") {
        Some(evaluate(left)? << evaluate(right)?)
    } else if let Some((left, right)) = expression.rsplit_once('*') {
        Some(evaluate(left)? * evaluate(right)?)
    } else {
        expression.replace('_', "").parse().ok()
    }
}
