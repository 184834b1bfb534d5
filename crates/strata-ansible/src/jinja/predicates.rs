//! The tests, as in `x is defined`.

use hashbrown::HashSet;
use strata_value::{Kind, Value};

use super::arguments::Arguments;
use super::render::Rendering;
use super::{Outcome, operators, python, special};

impl Rendering<'_> {
    pub(super) fn test(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        if matches!(name, "defined" | "undefined") && arguments.is_empty() {
            let is_undefined =
                special::is(special::UNDEFINED, subject) || special::is(special::BLANK, subject);
            if !is_undefined {
                special::raise(subject)?;
            }
            return Ok(Some(Value::bool(is_undefined == (name == "undefined"))));
        }
        special::raise(subject)?;
        arguments.raise()?;
        if arguments.is_empty()
            && let Some(holds) = of_type(name, subject)
        {
            return Ok(Some(Value::bool(holds)));
        }
        if let ([other], []) = (arguments.positional, arguments.named) {
            if let Some(symbol) = comparison(name) {
                return self.binary(symbol, subject, other).map(Some);
            }
            match name {
                "in" => return self.binary("in", subject, other).map(Some),
                "contains" => return self.binary("in", other, subject).map(Some),
                _ => {}
            }
        }
        arguments.with_resolved(self.evaluator, subject, &|subject, arguments| {
            self.of_content(name, subject, arguments).map(Value::bool)
        })
    }

    fn of_content(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Option<bool> {
        match (name, arguments.positional) {
            ("match" | "search" | "regex", _) => {
                let [pattern, ignorecase, multiline] =
                    arguments.bind(["pattern", "ignorecase", "multiline"])?;
                let text = python::text(subject)?;
                let regex = self.regex(pattern.text()?, &text, ignorecase, multiline)?;
                let found = regex.find(&*text).ok()?;
                Some(found.is_some_and(|found| name != "match" || found.start() == 0))
            }
            ("version" | "version_compare", _) => {
                let [other, operator] = arguments.bind(["version", "operator"])?;
                let operator = operator.text_or("eq").filter(|operator| operator.len() <= 2)?;
                let symbol = if operator == "=" { "==" } else { comparison(operator)? };
                operators::compare(symbol, &version(subject)?, &version(other.0?)?)
            }
            _ if !arguments.named.is_empty() => None,
            ("even", []) => Some(subject.as_int()? % 2 == 0),
            ("odd", []) => Some(subject.as_int()? % 2 != 0),
            ("divisibleby", [divisor]) => {
                Some(subject.as_int()?.checked_rem(divisor.as_int()?)? == 0)
            }
            ("sameas", [other]) if other.is_null() || other.as_bool().is_some() => {
                Some(subject == other)
            }
            ("subset" | "issubset", [other]) => Some(members(subject)?.is_subset(&members(other)?)),
            ("superset" | "issuperset", [other]) => {
                Some(members(other)?.is_subset(&members(subject)?))
            }
            ("any" | "all", []) => {
                let truths: Vec<bool> =
                    subject.as_seq()?.iter().map(python::truth).collect::<Option<_>>()?;
                Some(if name == "any" { truths.contains(&true) } else { !truths.contains(&false) })
            }
            _ => None,
        }
    }
}

fn of_type(name: &str, subject: &Value) -> Option<bool> {
    let kind = subject.kind();
    if !python::is_data(subject)
        && !matches!(kind, Kind::Set(_))
        && !special::is(special::METHOD, subject)
    {
        return None;
    }
    Some(match name {
        "none" => subject.is_null(),
        "boolean" => matches!(kind, Kind::Bool(_)),
        "true" => matches!(kind, Kind::Bool(true)),
        "false" => matches!(kind, Kind::Bool(false)),
        "integer" => matches!(kind, Kind::Int(_)),
        "float" => matches!(kind, Kind::Float(_)),
        "number" => matches!(kind, Kind::Bool(_) | Kind::Int(_) | Kind::Float(_)),
        "string" => matches!(kind, Kind::String(_)),
        "mapping" => matches!(kind, Kind::Map(_)),
        "sequence" | "iterable" => !python::is_atom(subject) && !matches!(kind, Kind::Capsule(_)),
        "truthy" => python::truth(subject)?,
        "falsy" => !python::truth(subject)?,
        _ => return None,
    })
}

fn comparison(name: &str) -> Option<&'static str> {
    Some(match name {
        "==" | "eq" | "equalto" => "==",
        "!=" | "ne" => "!=",
        "<" | "lt" | "lessthan" => "<",
        "<=" | "le" => "<=",
        ">" | "gt" | "greaterthan" => ">",
        ">=" | "ge" => ">=",
        _ => return None,
    })
}

fn members(list: &Value) -> Option<HashSet<Value>> {
    let elements = list.as_seq().filter(|_| list.depth() == 1)?;
    elements.iter().map(python::identity).collect()
}

/// Splits a version into its runs of digits, of small letters, and of other characters. Dots only separate.
fn version(value: &Value) -> Option<Value> {
    let text =
        python::text(value).filter(|text| text.is_ascii() && python::truth(value) == Some(true))?;
    let class = |byte: &u8| (byte.is_ascii_digit(), byte.is_ascii_lowercase(), *byte == b'.');
    let mut parts = Vec::new();
    for run in text.as_bytes().chunk_by(|left, right| class(left) == class(right)) {
        let part = str::from_utf8(run).ok()?;
        if run[0].is_ascii_digit() {
            parts.push(Value::int(part.parse().ok()?));
        } else if run[0] != b'.' {
            parts.push(python::string(part));
        }
    }
    Some(Value::list(parts))
}
