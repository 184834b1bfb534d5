//! `value[key]`: elements, substrings, parameters of types, references and attributes.

use std::borrow::Cow;
use std::ops::Range;

use strata_diagnostics::Span;
use strata_puppet_types::Pattern;
use strata_value::{Key, Value};

use super::Evaluator;
use super::budget::BYTES_OF_A_STEP;
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Form};
use crate::lower::is_data_type;
use crate::opaque;
use crate::value::text::{Text, quoted, shown};
use crate::value::{
    self, View, flattened, key_of, key_value, marks_in, reference, secrecy, type_phrase, view,
};

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn access(&mut self, target: &Expr, keys: &[Expr], span: Span) -> Outcome<Value> {
        if let (Form::Type(written), [title]) = (&target.kind, keys)
            && !matches!(title.kind, Form::Splat(_))
            && let ty = self.written_type(written, target.span)?
            && ty.takes_title
            && ty.alias.is_none()
            && let View::Type(name) = view(&ty.value)
        {
            let is_constant = matches!((&ty, &title.kind), (Cow::Borrowed(_), Form::Literal(_)));
            let title = self.eval(title)?;
            let Some(text) = value::text_of(&title).filter(|_| name != "Resource") else {
                return self.references(name, &[title], span);
            };
            let make = || reference::new(reference::of_type(name, text), secrecy(title.marks()));
            let reference =
                if is_constant { written.reference.get_or_init(make).clone() } else { make() };
            return Ok(self.provenance.computed(reference, span, [title.origin()]));
        }
        let target = self.eval(target)?;
        if let (View::Hash(map), [Expr { kind: Form::Literal(key), .. }]) = (view(&target), keys) {
            let value = map.get(key_of(key)).cloned().unwrap_or(Value::NULL);
            return Ok(self.provenance.part_of(value.marked(secrecy(target.marks())), &target));
        }
        let keys = match view(&target) {
            // A hash takes `*$list` as one key.
            View::Hash(_) => Ok(keys.iter().map(|key| self.eval(key)).collect::<Outcome<_>>()?),
            _ => self.unfolded(keys)?,
        };
        let keys = match keys {
            Ok(keys) => keys,
            Err(keys) => return Ok(opaque::derived("[]", &[&target, &keys])),
        };
        let is_opaque = opaque::is(&target) || keys.iter().any(opaque::is_in);
        let value = match view(&target) {
            // Only an alias of an object type takes parameters.
            View::Type(name) if self.type_named(name, span)?.alias.is_some() => {
                return Ok(opaque::derived("[]", &[&target, &Value::list(keys)]));
            }
            View::Type(name) if !is_data_type(name) => return self.references(name, &keys, span),
            _ if is_opaque => return Ok(opaque::derived("[]", &[&target, &Value::list(keys)])),
            View::Hash(map) if keys.len() == 1 => {
                map.get(key_of(&keys[0])).cloned().unwrap_or(Value::NULL)
            }
            View::Hash(map) => {
                let found = keys.iter().filter_map(|key| map.get(key_of(key)));
                value::array(found.filter(|it| !value::is_undef(it)).cloned())
            }
            View::Array(list) => match self.positions(&keys, span)?[..] {
                [at] => index(at, list.len()).map_or(Value::NULL, |at| list[at].clone()),
                [at, count] => Value::list(list[slice(at, count, list.len())].to_vec()),
                _ => return Err(Stop::error(span, "an Array takes one or two indexes")),
            },
            View::String(text) => {
                self.spend(text.len() / BYTES_OF_A_STEP, span)?;
                let length = text.chars().count();
                let range = match self.positions(&keys, span)?[..] {
                    [at] => index(at, length).map_or(0..0, |at| at..at + 1),
                    [at, count] => slice(at, count, length),
                    _ => return Err(Stop::error(span, "a String takes one or two indexes")),
                };
                Value::string(text.chars().skip(range.start).take(range.len()).collect::<String>())
            }
            View::Type(name) => self.with_parameters(name, &keys, span)?,
            View::Reference(text) => self.attributes_of(text, &keys, span)?,
            View::Deferred | View::Other(..) => {
                opaque::derived("[]", &[&target, &Value::list(keys)])
            }
            _ => {
                return Err(Stop::error(
                    span,
                    format!("cannot use `[]` on {}", type_phrase(&target)),
                ));
            }
        };
        Ok(self.provenance.part_of(value.marked(secrecy(target.marks())), &target))
    }

    fn positions(&self, keys: &[Value], span: Span) -> Outcome<Vec<i64>> {
        let mut positions = Vec::new();
        for key in flattened(keys) {
            let number = self.number(&key, span);
            let Ok(View::Int(at)) = number.as_ref().map(view) else {
                let message = format!("an index must be an Integer, not {}", type_phrase(&key));
                return Err(Stop::error(span, message));
            };
            positions.push(at);
        }
        Ok(positions)
    }

    /// Writes the parameters as code, so that types have one parser.
    fn with_parameters(&mut self, name: &str, parameters: &[Value], span: Span) -> Outcome<Value> {
        let mut text = name.to_owned();
        let list = Value::list(parameters.to_vec());
        self.spend(list.content_len() as usize, span)?;
        // The text of a type is not a secret.
        if marks_in(&list).contains(crate::SECRET) || write_code(&list, &mut text).is_none() {
            return Ok(opaque::derived("type", &[&Value::string(name), &list]));
        }
        let ty = self.type_named(&text, span)?;
        Ok(self.type_as_value(&ty, &text))
    }

    /// `File['/a']`, `Class['web', 'db']` and `Resource['file', '/a']`.
    fn references(&mut self, ty: &str, keys: &[Value], span: Span) -> Outcome<Value> {
        if let ("Resource", [first, titles @ ..]) = (ty, keys) {
            let (View::String(name) | View::Type(name)) = view(first) else {
                return Ok(opaque::derived("Resource", &[&Value::list(keys.to_vec())]));
            };
            // Puppet checks only the form of the name here.
            let ty = match self.type_named(&reference::capitalized(name), span) {
                Err(Stop::Error(_)) if is_name_of_type(name) => {
                    opaque::derived("Resource", &[first])
                }
                found => found?.value.clone(),
            };
            return if titles.is_empty() { Ok(ty) } else { self.references(name, titles, span) };
        }
        let mut references = Vec::with_capacity(keys.len());
        for title in flattened(keys) {
            let text = match view(&title) {
                View::Type(name) if ty == "Class" && !is_data_type(name) => {
                    Text { text: name.to_string(), ..Text::default() }
                }
                View::String(_) | View::Opaque => Text::of(&title),
                View::Undef => continue,
                _ => {
                    let message = format!("a title must be a String, not {}", type_phrase(&title));
                    return Err(Stop::error(span, message));
                }
            };
            let reference = reference::new(reference::text(ty, &text.text), text.marks);
            references.push(self.provenance.computed(reference, span, [title.origin()]));
        }
        Ok(match keys {
            [key] if !matches!(view(key), View::Array(_)) => {
                references.pop().unwrap_or(Value::NULL)
            }
            _ => Value::list(references),
        })
    }

    /// `File['/a']['owner']`
    fn attributes_of(&mut self, text: &str, names: &[Value], span: Span) -> Outcome<Value> {
        let Some(id) = self.find_resource(text) else {
            if let Some(cause) = self.may_exist(text) {
                return Ok(opaque::derived(
                    "[]",
                    &[&cause, &Value::string(text), &Value::list(names.to_vec())],
                ));
            }
            return Err(Stop::error(
                span,
                "the resource is not declared, so its attributes cannot be read",
            ));
        };
        let mut values = Vec::new();
        for name in flattened(names) {
            let key = Key::new(&Text::of(&name).text);
            let resource = &self.resources[id];
            if !opaque::is(&name) && resource.ty.lacks_attribute(key) {
                let message = format!("{} has no attribute `{}`", resource.shown(), shown(&name));
                return Err(Stop::error(span, message));
            }
            values.push(self.attribute_of(id, key));
        }
        Ok(if values.len() == 1 { values.swap_remove(0) } else { Value::list(values) })
    }
}

fn is_name_of_type(name: &str) -> bool {
    name.trim_start_matches("::").split("::").all(|segment| {
        segment.starts_with(|it: char| it.is_ascii_alphabetic())
            && segment.bytes().all(crate::lexer::is_word)
    })
}

fn write_code(value: &Value, out: &mut String) -> Option<()> {
    match view(value) {
        View::Type(_) if value::is_inferred(value) => return None,
        View::Undef => out.push_str("undef"),
        View::String(text) => out.push_str(&quoted(text)),
        View::Regexp(source) => out.extend(["/", &Pattern::escape_slashes(source), "/"]),
        View::Array(list) => {
            out.push('[');
            for element in list {
                write_code(element, out)?;
                out.push(',');
            }
            out.push(']');
        }
        View::Hash(map) => {
            out.push('{');
            for entry in map {
                write_code(&key_value(entry), out)?;
                out.push_str("=>");
                write_code(&entry.value, out)?;
                out.push(',');
            }
            out.push('}');
        }
        View::Default
        | View::Bool(_)
        | View::Int(_)
        | View::Float(_)
        | View::Type(_)
        | View::Reference(_) => {
            out.push_str(&Text::of(value).text);
        }
        _ => return None,
    }
    Some(())
}

/// A negative index counts from the end.
pub(crate) fn index(at: i64, length: usize) -> Option<usize> {
    let distance = usize::try_from(at.unsigned_abs()).ok()?;
    if at < 0 { length.checked_sub(distance) } else { (distance < length).then_some(distance) }
}

/// A negative count names the last position instead. The part outside the value is cut off.
fn slice(at: i64, count: i64, length: usize) -> Range<usize> {
    let length = length as i128;
    let start = if at < 0 { length + i128::from(at) } else { i128::from(at) };
    let end = if count < 0 { length + i128::from(count) + 1 } else { start + i128::from(count) };
    let clamped = |position: i128| usize::try_from(position.clamp(0, length)).unwrap_or(0);
    clamped(start)..clamped(end.max(start))
}
