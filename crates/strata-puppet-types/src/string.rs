//! `String.new`.

use dashu_int::IBig;
use strata_ruby_text::case::{capitalize, downcase};
use strata_ruby_text::{Pattern, format};
use strata_value::Value;

use super::MAX_DEPTH;
use super::binary;
use super::code::type_text;
use super::error::Reason;
use super::format::Format;
use super::integer::truncate;
use super::quote::{double_quoted, single_quoted};
use super::string_container::{Indentation, formatted};
use super::string_formats::Formats;
use super::view::{View, type_name, view};
use crate::ruby::ruby_float;

/// Converts any value to a string. The argument is a format such as `%#x`, a map of them, or `default`.
pub(super) fn new(value: &Value, arguments: &[Value]) -> Result<Value, Reason> {
    text(value, arguments).map(Value::string)
}

/// Formats a value as Puppet source code.
pub(super) fn programmatic(value: &Value) -> Result<String, Reason> {
    text(value, &[Value::string("%p")])
}

fn text(value: &Value, arguments: &[Value]) -> Result<String, Reason> {
    formatted(value, &Formats::new(value, arguments)?, Indentation::TOP, MAX_DEPTH)
}

/// Whether [`new`] gives the result of Puppet, or fails as Puppet does.
pub(super) fn is_supported(value: &Value, arguments: &[Value]) -> bool {
    // Each element may be checked against all rules, and may get a long separator.
    const MAX_MAP_LEN: usize = 1000;
    const MAX_VALUE_LEN: usize = 20_000;
    match arguments {
        [] if !matches!(view(value), View::Array(_) | View::Hash(_) | View::Other(_)) => true,
        [map] if map.as_map().is_some() => {
            if map.content_len() as usize > MAX_MAP_LEN
                || value.content_len() as usize > MAX_VALUE_LEN
            {
                return false;
            }
            let formats = Formats::new(value, arguments).ok();
            has_known_form(value, formats.as_ref())
        }
        [format] if format.as_str() == Some("%s") => is_supported(value, &[]),
        _ => has_known_form(value, None),
    }
}

fn has_known_form(value: &Value, formats: Option<&Formats>) -> bool {
    if formats.is_some_and(|it| !it.is_certain(value)) {
        return false;
    }
    let is_known = |part: &Value| has_known_form(part, formats);
    match view(value) {
        View::Array(list) => list.iter().all(is_known),
        View::Hash(map) => map.iter().all(|it| is_known(&it.key.to_value()) && is_known(&it.value)),
        // An alias prints with its definition.
        View::Other(_) => type_text(value)
            .and_then(|it| super::parse(it).ok())
            .is_some_and(|it| !it.has_unknown()),
        View::SemVer(_)
        | View::SemVerRange(_)
        | View::Timestamp(_)
        | View::Timespan(_)
        | View::Uri(_) => false,
        _ => true,
    }
}

fn data_type(text: &str, format: &Format) -> Result<String, Reason> {
    format.check_for_ruby()?;
    match format.letter {
        's' if format.alt => Ok(format.pad(&format!("\"{text}\""))),
        's' | 'p' => Ok(format.pad(text)),
        _ => format.no_such_letter("Type", "sp"),
    }
}

pub(super) fn scalar(value: &Value, format: &Format) -> Result<String, Reason> {
    if let Some(text) = type_text(value) {
        return data_type(text, format);
    }
    let value = &view(value);
    match value {
        View::Int(n) => integer(&IBig::from(*n), format),
        View::BigInt(n) => integer(n, format),
        View::Float(n) => float(*n, format),
        View::Bool(b) => boolean(*b, format),
        View::Text(text) => text_by(text, format),
        View::Undef => undef(format),
        View::Default => default(format),
        View::Symbol(name) => match format.letter {
            's' => Ok((*name).to_owned()),
            'p' => Ok(single_quoted(name)),
            _ => format.no_such_letter("Runtime", "s, p"),
        },
        View::Binary(text) => binary::format(text, format),
        View::Regexp(source) => regexp(source, format),
        View::Sensitive(_) => redacted(format),
        View::SemVer(text)
        | View::SemVerRange(text)
        | View::Timestamp(text)
        | View::Timespan(text)
        | View::Uri(text) => match format.letter {
            's' => {
                format.check_for_ruby()?;
                Ok(format.pad(text))
            }
            _ => format.no_such_letter(type_name(value), "s"),
        },
        View::Bytes(_) => Err("the string is not valid UTF-8".into()),
        View::Array(_) | View::Hash(_) | View::Other(_) => {
            Err("this type has no string form".into())
        }
    }
}

fn integer(n: &IBig, format: &Format) -> Result<String, Reason> {
    match format.letter {
        'd' | 'x' | 'X' | 'o' | 'b' | 'B' | 'p' | 's' => {
            format.check_for_ruby()?;
            Ok(match format.letter {
                's' if format.alt => format.pad(&format!("\"{n}\"")),
                'p' | 's' => format.pad(&n.to_string()),
                _ => format::integer(&format.layout(), n),
            })
        }
        'e' | 'E' | 'f' | 'g' | 'G' | 'a' | 'A' => {
            format.check_for_ruby()?;
            Ok(format::float(&format.layout(), n.to_f64().value()))
        }
        'c' => {
            format.check_for_ruby()?;
            let code = u32::try_from(n).ok().and_then(char::from_u32);
            let c = code.ok_or("the integer is not a Unicode code point")?;
            Ok(format.pad(&if format.alt { format!("\"{c}\"") } else { c.to_string() }))
        }
        _ => format.no_such_letter("Integer", "dxXobBeEfgGaAspc"),
    }
}

fn float(n: f64, format: &Format) -> Result<String, Reason> {
    let mut text = String::new();
    match format.letter {
        'd' | 'x' | 'X' | 'o' | 'b' | 'B' => {
            format.check_for_ruby()?;
            let whole = truncate(n).ok_or("infinity and NaN have no integer value")?;
            Ok(format::integer(&format.layout(), &whole))
        }
        'e' | 'E' | 'f' | 'g' | 'G' | 'a' | 'A' => {
            format.check_for_ruby()?;
            Ok(format::float(&format.layout(), n))
        }
        'p' | 's' => {
            format.check_for_ruby()?;
            ruby_float(n, &mut text);
            let quoted = format.alt && format.letter == 's';
            Ok(format.pad(&if quoted { format!("\"{text}\"") } else { text }))
        }
        _ => format.no_such_letter("Float", "dxXobBeEfgGaAsp"),
    }
}

fn boolean(b: bool, format: &Format) -> Result<String, Reason> {
    let words = match format.letter {
        't' | 's' | 'p' => ("true", "false"),
        'T' => ("True", "False"),
        'y' => ("yes", "no"),
        'Y' => ("Yes", "No"),
        'd' | 'x' | 'X' | 'o' | 'b' | 'B' => return integer(&IBig::from(u8::from(b)), format),
        'e' | 'E' | 'f' | 'g' | 'G' | 'a' | 'A' => return float(f64::from(u8::from(b)), format),
        _ => return format.no_such_letter("Boolean", "tTyYdxXobBeEfgGaAsp"),
    };
    let word = if b { words.0 } else { words.1 };
    let short = format.alt && !matches!(format.letter, 's' | 'p');
    Ok(format.pad(if short { &word[..1] } else { word }))
}

fn undef(format: &Format) -> Result<String, Reason> {
    let (plain, other) = match format.letter {
        'n' => ("nil", "null"),
        'u' => ("undef", "undefined"),
        'd' | 'x' | 'X' | 'o' | 'b' | 'B' | 'e' | 'E' | 'f' | 'g' | 'G' | 'a' | 'A' => {
            ("NaN", "NaN")
        }
        'v' => ("n/a", "n/a"),
        'V' => ("N/A", "N/A"),
        's' => ("", "\"\""),
        'p' => ("undef", "\"undef\""),
        _ => return format.no_such_letter("Undef", "nudxXobBeEfgGaAvVsp"),
    };
    Ok(format.pad(if format.alt { other } else { plain }))
}

fn default(format: &Format) -> Result<String, Reason> {
    let (plain, quoted) = match format.letter {
        'd' | 's' | 'p' => ("default", "\"default\""),
        'D' => ("Default", "\"Default\""),
        _ => return format.no_such_letter("Default", "dDsp"),
    };
    Ok(format.pad(if format.alt { quoted } else { plain }))
}

fn text_by(text: &str, format: &Format) -> Result<String, Reason> {
    let changed = match format.letter {
        's' => {
            format.check_for_ruby()?;
            return Ok(format.pad(text));
        }
        'p' if format.alt => return Ok(format.pad(&double_quoted(text))),
        'p' => return Ok(format.pad(&single_quoted(text))),
        'c' => capitalize(text),
        // Ruby's `split` drops trailing empty segments.
        'C' => {
            let segments = text.trim_end_matches("::").split("::");
            segments.map(capitalize).collect::<Vec<_>>().join("::")
        }
        'u' => text.to_uppercase(),
        'd' => downcase(text),
        't' => text.trim_matches(|c: char| matches!(c, '\0' | '\t'..='\r' | ' ')).to_owned(),
        _ => return format.no_such_letter("String", "cCudspt"),
    };
    if format.alt {
        return Ok(format.pad(&single_quoted(&changed)));
    }
    format.check_for_ruby()?;
    Ok(format.pad(&changed))
}

fn regexp(source: &str, format: &Format) -> Result<String, Reason> {
    let text = match format.letter {
        'p' => format!("/{}/", Pattern::escape_slashes(source)),
        's' if format.alt => single_quoted(source),
        's' => source.to_owned(),
        _ => return format.no_such_letter("Regexp", "sp"),
    };
    format.check_for_ruby()?;
    Ok(format.pad(&text))
}

fn redacted(format: &Format) -> Result<String, Reason> {
    format.check_for_ruby()?;
    match format.letter {
        's' => Ok(format.pad("Sensitive [value redacted]")),
        'p' => Ok(format.pad("#<Sensitive [value redacted]>")),
        _ => format.no_such_letter("Sensitive", "s, p"),
    }
}
