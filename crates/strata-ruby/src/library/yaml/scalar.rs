//! The text, the style and the tag that Psych gives a scalar.

use base64ct::{Base64, Encoding as _};
use strata_codec::yaml::ScalarStyle::{self, DoubleQuoted, Folded, Literal, Plain, SingleQuoted};
use strata_codec::yaml::is_psych_string;

use crate::call::word;
use crate::{Encoding, Result, Value, View, Vm};

pub(super) struct Scalar {
    pub(super) text: String,
    pub(super) style: ScalarStyle,
    pub(super) tag: Option<&'static str>,
}

impl Scalar {
    pub(super) fn plain(text: impl Into<String>) -> Self {
        Self { text: text.into(), style: Plain, tag: None }
    }

    /// A string of more than `fold_after` characters becomes a folded block.
    pub(super) fn of(vm: &Vm<'_>, value: Value, is_key: bool, fold_after: usize) -> Result<Self> {
        let tagged = |tag, text, style| Self { text, style, tag: Some(tag) };
        Ok(match vm.view(value)? {
            View::Nil if is_key => tagged("!", String::new(), SingleQuoted),
            View::Nil => Self::plain(""),
            View::Float(number) if number.is_nan() => Self::plain(".nan"),
            View::Float(number) if number.is_infinite() => {
                Self::plain(if number > 0.0 { ".inf" } else { "-.inf" })
            }
            View::Bool(_) | View::Integer(_) | View::Big(_) | View::Float(_) => {
                Self::plain(vm.shown(value)?)
            }
            View::Symbol(name) if word(name).is_empty() => {
                tagged("!ruby/symbol", String::new(), if is_key { SingleQuoted } else { Plain })
            }
            View::Symbol(name) => {
                let text = format!(":{}", word(name));
                match Plain.fitted(&text) {
                    Plain => Self::plain(text),
                    quotes => tagged("!", text, quotes),
                }
            }
            View::String(text)
                if text.encoding() == Encoding::Binary && text.valid().is_none() && !is_key =>
            {
                tagged("!binary", Base64::encode_string(text.bytes()), Literal)
            }
            View::String(text) if text.bytes() == b"<<" => {
                tagged("!!str", "<<".to_owned(), SingleQuoted)
            }
            View::String(_) => {
                let text = vm.str(value)?;
                let style = style_of(&text, fold_after)
                    .ok_or_else(|| vm.unsupported("YAML of an unusual date or number"))?;
                Self { text: (*text).to_owned(), style: style.fitted(&text), tag: None }
            }
            _ => return Err(vm.unsupported("YAML of an object, or of a collection as a key")),
        })
    }
}

/// The style that Psych asks libyaml for.
fn style_of(text: &str, fold_after: usize) -> Option<ScalarStyle> {
    // Up to two line feeds at the end do not make a block.
    if text.split_once('\n').is_some_and(|(_, rest)| !matches!(rest, "" | "\n")) {
        return Some(Literal);
    }
    if matches!(text, "y" | "n") {
        return Some(DoubleQuoted);
    }
    if text.len() > fold_after && text.chars().count() > fold_after {
        return Some(Folded);
    }
    let after_sign = text.strip_prefix(|it| !is_word(it));
    if after_sign.is_some_and(|it| !it.contains('"')) || text.ends_with("\n\n") {
        return Some(DoubleQuoted);
    }
    let is_bad_octal = text.starts_with('0')
        && text.trim_start_matches(|it| ('0'..='7').contains(&it)).starts_with(['8', '9']);
    let is_string = is_psych_string(text).or_else(|| Some(!is_valid_date(text)?))?;
    Some(if is_string && !is_bad_octal { Plain } else { SingleQuoted })
}

fn is_word(char: char) -> bool {
    regex_syntax::is_word_character(char) && !matches!(char, '\u{200c}' | '\u{200d}')
}

/// Judges a text that has the form of a date or a time. Returns `None` for the odd corners of Ruby's calendar.
fn is_valid_date(text: &str) -> Option<bool> {
    let fields = text.split(|it: char| !it.is_ascii_digit());
    let fields: Vec<u32> = fields.take(6).map_while(|it| it.parse().ok()).collect();
    match fields[..] {
        [_, 0, _, ..] | [_, _, 0, ..] => Some(false),
        [year @ 1583..=9999, month, day] if !text.contains(':') => {
            let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
            let days = match month {
                2 => 28 + u32::from(is_leap),
                4 | 6 | 9 | 11 => 30,
                _ => 31,
            };
            Some(day <= days)
        }
        [_, ..=12, ..=31, ..=23, ..=59, ..=59] => {
            let zone = text.split_once(':')?.1.split_once(['+', '-']).map_or("", |it| it.1);
            (zone.get(..2).unwrap_or_default() < "23").then_some(true)
        }
        _ => None,
    }
}
