//! Reads attributes, items and slices.

use strata_value::{Kind, Value};

use super::render::Rendering;
use super::special::{self, HOST, HOSTVARS, NAMESPACE, UNDEFINED, VARS};
use super::{Failure, Outcome, python};

const MAP_METHODS: &str = "clear copy fromkeys get items keys pop popitem setdefault update values";

/// The attributes of Python's lists, strings and numbers.
const OTHER_ATTRIBUTES: &str = "append as_integer_ratio bit_count bit_length capitalize casefold center clear \
    conjugate copy count denominator encode endswith expandtabs extend find format format_map from_bytes fromhex hex \
    imag index insert is_integer isalnum isalpha isascii isdecimal isdigit isidentifier islower isnumeric isprintable \
    isspace istitle isupper join ljust lower lstrip maketrans numerator partition pop real remove removeprefix \
    removesuffix replace reverse rfind rindex rjust rpartition rsplit rstrip sort split splitlines startswith strip \
    swapcase title to_bytes translate upper zfill";

impl Rendering<'_> {
    /// Reads `owner.name`, where a method wins over a key.
    pub(super) fn attribute(&self, owner: &Value, name: &str) -> Outcome {
        if name.starts_with("__") {
            return Err(Failure::unsupported(name));
        }
        if python::is_listed(name, MAP_METHODS)
            && (matches!(owner.kind(), Kind::Map(_)) || is_variables(owner))
        {
            return Ok(special::new(special::METHOD, ""));
        }
        self.item(owner, &Value::string(name))
    }

    /// Reads `owner[key]`, where a key wins over a method.
    pub(super) fn item(&self, owner: &Value, key: &Value) -> Outcome {
        if special::is_failure(owner) {
            return Ok(owner.clone());
        }
        if special::is_failure(key) && !matches!(owner.kind(), Kind::Map(_)) && !is_variables(owner)
        {
            special::raise(key).map_err(special::doubt)?;
        }
        special::raise(key)?;
        if let Some(value) = self.entry(owner, key)? {
            return Ok(value);
        }
        let Some(name) = key.as_str() else {
            return Ok(special::new(UNDEFINED, python::text(key).unwrap_or_default().as_ref()));
        };
        let attributes = if owner.as_map().is_some() || is_variables(owner) {
            MAP_METHODS
        } else {
            OTHER_ATTRIBUTES
        };
        if name.starts_with('_') || python::is_listed(name, attributes) {
            return Ok(special::failed(Failure::unsupported("[]")));
        }
        Ok(special::new(UNDEFINED, name))
    }

    /// Returns the evaluated value for a key or an index, if there is one.
    pub(super) fn entry(&self, owner: &Value, key: &Value) -> Outcome<Option<Value>> {
        let refusal = || special::refuse("[]", if python::is_scalar(key) { owner } else { key });
        if let (Some((type_name, text)), Some(name)) = (special::parts(owner), key.as_str()) {
            let value = match type_name {
                HOSTVARS => match self.evaluator.variables.has_host(name) {
                    Ok(has_host) => return Ok(has_host.then(|| special::new(HOST, name))),
                    Err(reason) => special::new(special::UNKNOWN, reason),
                },
                HOST | VARS if matches!(name, "hostvars" | "vars" | "omit") => {
                    return Err(refusal());
                }
                HOST => self.evaluator.variable(Some(text), name),
                VARS => self.evaluator.variable(None, name),
                NAMESPACE => {
                    return Ok(self.namespaces.get(text).ok_or_else(refusal)?.get(name).cloned());
                }
                _ => return Err(refusal()),
            };
            let is_missing = special::parts(&value) == Some((UNDEFINED, name));
            return Ok((!is_missing).then_some(value));
        }
        let index = match key.kind() {
            Kind::Int(index) => Some(index),
            Kind::Bool(flag) => Some(i64::from(flag)),
            _ if python::is_scalar(key) => None,
            _ => return Err(refusal()),
        };
        let found = match owner.kind() {
            Kind::Map(map) => python::get(map, key).cloned(),
            Kind::List(elements) | Kind::Tuple(elements) => {
                position(index, elements.len()).and_then(|at| elements.get(at)).cloned()
            }
            Kind::String(text) => {
                self.evaluator.budget.spend_on(owner)?;
                position(index, text.chars().count())
                    .and_then(|at| text.chars().nth(at))
                    .map(python::character)
            }
            _ if python::is_atom(owner) => None,
            _ => return Err(refusal()),
        };
        Ok(found.map(|value| self.evaluator.force(&value)))
    }
}

/// Whether it is a map of hosts or of variables.
pub(super) fn is_variables(value: &Value) -> bool {
    matches!(special::parts(value), Some((HOSTVARS | HOST | VARS, _)))
}

fn position(index: Option<i64>, length: usize) -> Option<usize> {
    let distance = usize::try_from(index?.unsigned_abs()).ok()?;
    if index? < 0 { length.checked_sub(distance) } else { Some(distance) }
}

pub(super) fn slice(owner: &Value, bounds: &[Value]) -> Option<Value> {
    let [start, end, step] = bounds else { return None };
    let elements = if owner.as_str().is_some() {
        python::elements(owner)?
    } else {
        python::sequence(owner)?.to_vec()
    };
    let length = i64::try_from(elements.len()).ok()?;
    let step = if step.is_null() { 1 } else { step.as_int().filter(|step| *step != 0)? };
    let (lowest, highest) = if step < 0 { (-1, length - 1) } else { (0, length) };
    let clamp = |bound: &Value, default: i64| match bound.kind() {
        Kind::Null => Some(default),
        Kind::Int(index) => {
            Some(if index < 0 { index + length } else { index }.clamp(lowest, highest))
        }
        _ => None,
    };
    let (first, last) = if step < 0 { (highest, lowest) } else { (lowest, highest) };
    let mut picked = Vec::new();
    for index in python::range(clamp(start, first)?, clamp(end, last)?, step)? {
        picked.push(elements.get(usize::try_from(index).ok()?)?.clone());
    }
    Some(match owner.kind() {
        Kind::String(_) => {
            Value::string(picked.iter().filter_map(Value::as_str).collect::<String>())
        }
        Kind::Tuple(_) => Value::tuple(picked),
        _ => Value::list(picked),
    })
}
