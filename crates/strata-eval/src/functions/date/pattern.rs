//! The format language of `formatdate`.

use std::fmt::Write;

use strata_go::calendar::Date;

use super::timestamp::Timestamp;
use crate::FunctionError;

/// A run of one letter selects a field. Quoted text and all other characters are literal.
pub(super) fn write(form: &str, time: &Timestamp) -> Result<String, FunctionError> {
    let mut out = String::with_capacity(form.len());
    let mut rest = form;
    while let Some(first) = rest.chars().next() {
        let end = match first {
            '\'' => quoted(rest, &mut out)?,
            'a'..='z' | 'A'..='Z' => {
                let end = rest.find(|c| c != first).unwrap_or(rest.len());
                verb(first, end, time, &mut out)?;
                end
            }
            _ => {
                let literal = |c: char| c == '\'' || c.is_ascii_alphabetic();
                let end = rest.find(literal).unwrap_or(rest.len());
                out.push_str(&rest[..end]);
                end
            }
        };
        rest = &rest[end..];
    }
    Ok(out)
}

/// Writes a quoted literal and returns its source length. A doubled quote is an escape.
fn quoted(text: &str, out: &mut String) -> Result<usize, FunctionError> {
    if text.starts_with("''") {
        out.push('\'');
        return Ok(2);
    }
    let mut at = 1;
    while let Some(quote) = text[at..].find('\'') {
        out.push_str(&text[at..at + quote]);
        at += quote + 1;
        match text[at..].strip_prefix('\'') {
            // As in go-cty, a doubled quote at the end of the format also closes the literal.
            Some(rest) => {
                out.push('\'');
                at += 1;
                if rest.is_empty() {
                    return Ok(at);
                }
            }
            None => return Ok(at),
        }
    }
    Err(FunctionError::argument(0, "unterminated quoted literal")
        .hint("close it with `'`, and write `''` for a single quote"))
}

fn verb(letter: char, len: usize, time: &Timestamp, out: &mut String) -> Result<(), FunctionError> {
    let date = time.date();
    let Date { year, month, day } = date;
    let (hour, minute, second) = time.time();
    let afternoon = hour >= 12;
    let _never_fails = match (letter, len) {
        ('Y', 2) => write!(out, "{:02}", year % 100),
        ('Y', 4) => write!(out, "{year:04}"),
        ('M', 1 | 2) => write!(out, "{month:0len$}"),
        ('M', 3) => out.write_str(&date.month_name()[..3]),
        ('M', 4) => out.write_str(date.month_name()),
        ('D', 1 | 2) => write!(out, "{day:0len$}"),
        ('E', 3) => out.write_str(&date.weekday_name()[..3]),
        ('E', 4) => out.write_str(date.weekday_name()),
        ('h', 1 | 2) => write!(out, "{hour:0len$}"),
        ('H', 1 | 2) => write!(out, "{:0len$}", (hour + 11) % 12 + 1),
        ('A', 2) => out.write_str(if afternoon { "PM" } else { "AM" }),
        ('a', 2) => out.write_str(if afternoon { "pm" } else { "am" }),
        ('m', 1 | 2) => write!(out, "{minute:0len$}"),
        ('s', 1 | 2) => write!(out, "{second:0len$}"),
        ('Z', 1) if time.is_utc() => out.write_str("Z"),
        ('Z', 3) if time.is_utc() => out.write_str("UTC"),
        ('Z', 1 | 3 | 4 | 5) => {
            let (sign, hours, minutes) = time.offset();
            let colon = if matches!(len, 1 | 5) { ":" } else { "" };
            write!(out, "{sign}{hours:02}{colon}{minutes:02}")
        }
        _ => return Err(invalid_verb(letter, len)),
    };
    Ok(())
}

fn invalid_verb(letter: char, len: usize) -> FunctionError {
    let forms = match letter {
        'Y' => "use `YY` or `YYYY` for the year",
        'M' => "use `M`, `MM`, `MMM` or `MMMM` for the month",
        'D' => "use `D` or `DD` for the day of the month",
        'E' => "use `EEE` or `EEEE` for the day of the week",
        'h' => "use `h` or `hh` for the hour from 0 to 23",
        'H' => "use `H` or `HH` for the hour from 1 to 12",
        'A' | 'a' => "use `AA` or `aa` for AM and PM",
        'm' => "use `m` or `mm` for the minute",
        's' => "use `s` or `ss` for the second",
        'Z' => "use `Z`, `ZZZ`, `ZZZZ` or `ZZZZZ` for the UTC offset",
        _ => "quote literal letters, for example `'T'`",
    };
    FunctionError::argument(0, "invalid date format verb")
        .detail(format!("found a run of `{letter}` of length {len}"))
        .hint(forms)
}
