//! The methods of Python's strings, maps and lists that change nothing.

use strata_value::{Kind, Value};

use super::arguments::{Argument, Arguments};
use super::python::{self, is_space, string, strings};
use super::render::Rendering;
use super::{Failure, Outcome, access, format, limits, special};

/// After a call of one of these, any other value of the template may have changed.
const MUTATIONS: &str =
    "add append clear extend insert pop popitem remove reverse setdefault sort update";

pub(super) fn is_mutation(name: &str) -> bool {
    python::is_listed(name, MUTATIONS)
}

impl Rendering<'_> {
    pub(super) fn method(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome {
        if is_mutation(name) || name.starts_with('_') {
            return Err(Failure::Unknown(format!(
                "Strata does not evaluate `.{name}`, which changes a value"
            )));
        }
        Ok(self.capture(self.pure_method(name, subject, arguments)))
    }

    fn pure_method(&self, name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Outcome {
        if special::is_failure(subject) {
            arguments.raise().map_err(special::doubt)?;
            special::raise(subject)?;
        }
        let is_map = subject.as_map().is_some() || access::is_variables(subject);
        let result = match (name, subject.kind(), arguments.bind([""; 2])) {
            ("get", _, Some([Argument(Some(key)), default])) if is_map => {
                arguments.raise()?;
                Some(self.entry(subject, key)?.or(default.0.cloned()).unwrap_or(Value::NULL))
            }
            ("keys", Kind::Map(_), _) if arguments.is_empty() => {
                Some(Value::list(self.elements(name, subject)?))
            }
            ("values" | "items", Kind::Map(map), _) if arguments.is_empty() => {
                let mut listed = Vec::new();
                for (key, value) in self.entries(map).map_err(special::doubt)? {
                    listed.push(if name == "items" {
                        Value::tuple(vec![key, value])
                    } else {
                        value
                    });
                }
                Some(Value::list(listed))
            }
            _ => arguments.with_resolved(self.evaluator, subject, &|subject, arguments| {
                match subject.as_str() {
                    Some(text) => of_string(name, text, arguments),
                    None if name == "index" => index(python::sequence(subject)?, arguments),
                    None => None,
                }
            })?,
        };
        result.ok_or_else(|| special::refuse(name, subject))
    }
}

fn index(elements: &[Value], arguments: &Arguments<'_, '_>) -> Option<Value> {
    let wanted = python::identity(arguments.bind([""])?[0].0?)?;
    python::identities(elements)?.iter().position(|element| *element == wanted).map(python::count)
}

pub(super) fn of_string(name: &str, text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
    Some(match (name, arguments.positional) {
        ("format", _) => format::braces(text, arguments)?,
        ("split" | "rsplit", _) => split(name, text, arguments)?,
        _ if !arguments.named.is_empty() => return None,
        ("lower", []) => Value::string(text.to_lowercase()),
        ("upper", []) => Value::string(text.to_uppercase()),
        ("capitalize", []) => capitalized(text, |_| false)?,
        ("title", []) => capitalized(text, |c| !c.is_ascii_alphabetic())?,
        ("isdigit", []) if text.is_ascii() => {
            Value::bool(!text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit()))
        }
        ("splitlines", []) => strings(lines(text)?),
        ("strip" | "lstrip" | "rstrip", [] | [_]) => {
            strip(name, text, Argument(arguments.positional.first()))?
        }
        ("startswith" | "endswith", [wanted]) => {
            let choices = if let Kind::Tuple(choices) = wanted.kind() {
                choices
            } else {
                std::slice::from_ref(wanted)
            };
            let mut is_found = false;
            for choice in choices {
                let part = choice.as_str()?;
                is_found |= if name == "startswith" {
                    text.starts_with(part)
                } else {
                    text.ends_with(part)
                };
            }
            Value::bool(is_found)
        }
        ("replace", [old, new]) => replace(text, old.as_str()?, new.as_str()?, -1)?,
        ("replace", [old, new, count]) => {
            replace(text, old.as_str()?, new.as_str()?, count.as_int()?)?
        }
        ("find", [part]) => match text.find(part.as_str()?) {
            Some(at) => python::count(text[..at].chars().count()),
            None => Value::int(-1),
        },
        ("count", [part]) => python::count(text.matches(part.as_str()?).count()),
        ("removeprefix", [part]) => string(text.trim_prefix(part.as_str()?)),
        ("removesuffix", [part]) => string(text.trim_suffix(part.as_str()?)),
        ("zfill", [width]) => {
            let width = usize::try_from(width.as_int()?).ok()?;
            limits::fits(width, 1)?;
            Value::string(format::zero_filled(text, width))
        }
        ("join", [parts]) => {
            let parts = python::elements(parts)?;
            limits::fits(parts.len(), text.len())?;
            Value::string(parts.iter().map(Value::as_str).collect::<Option<Vec<_>>>()?.join(text))
        }
        _ => return None,
    })
}

/// Writes only the first letter of each word in upper case.
pub(super) fn capitalized(text: &str, ends_word: fn(char) -> bool) -> Option<Value> {
    let mut out = String::new();
    let mut is_start = true;
    for c in text.chars() {
        out.push(if is_start { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() });
        is_start = ends_word(c);
    }
    text.is_ascii().then(|| Value::string(out))
}

/// Refuses the rare characters at which only Python ends a line.
pub(super) fn lines(text: &str) -> Option<std::str::Lines<'_>> {
    let is_rare =
        |c| matches!(c, '\x0b'..='\r' | '\x1c'..='\x1e' | '\u{85}' | '\u{2028}' | '\u{2029}');
    (!text.contains(is_rare)).then(|| text.lines())
}

pub(super) fn strip(name: &str, mut text: &str, characters: Argument<'_>) -> Option<Value> {
    let characters = match characters.unless_null().0 {
        Some(value) => Some(value.as_str().filter(|characters| characters.len() <= 256)?),
        None => None,
    };
    let is_stripped = |c| characters.map_or(is_space(c), |characters| characters.contains(c));
    if name != "rstrip" {
        text = text.trim_start_matches(is_stripped);
    }
    if name != "lstrip" {
        text = text.trim_end_matches(is_stripped);
    }
    Some(string(text))
}

pub(super) fn replace(text: &str, old: &str, new: &str, count: i64) -> Option<Value> {
    limits::fits(text.matches(old).count(), new.len())?;
    Some(Value::string(text.replacen(old, new, usize::try_from(count).unwrap_or(usize::MAX))))
}

fn split(name: &str, text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [separator, limit] = arguments.bind(["sep", "maxsplit"])?;
    let most_parts =
        usize::try_from(limit.int_or(-1)?).map_or(usize::MAX, |limit| limit.saturating_add(1));
    if separator.unless_null().0.is_none() {
        return (most_parts == usize::MAX)
            .then(|| strings(text.split(is_space).filter(|part| !part.is_empty())));
    }
    let separator = separator.text().filter(|separator| !separator.is_empty())?;
    if name == "split" {
        return Some(strings(text.splitn(most_parts, separator)));
    }
    let parts: Vec<&str> = text.rsplitn(most_parts, separator).collect();
    Some(strings(parts.into_iter().rev()))
}
