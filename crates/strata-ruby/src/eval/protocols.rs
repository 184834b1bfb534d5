//! The conversions and comparisons that built-in methods share.

use std::cmp::Ordering;

use strata_value::Key;

use super::Visibility;
use super::expressions::Values;
use crate::classes::Body;
use crate::errors::{ARGUMENT_ERROR, RANGE_ERROR, TYPE_ERROR};
use crate::{Call, Class, Result, Ruby, Stop, Type, Value, View, Vm};

impl Vm<'_> {
    /// Converts as interpolation does. The result is for [`Ruby::append`]: a string keeps its pieces, and an opaque value stays.
    pub fn to_s(&self, value: Value) -> Result {
        if value.is_opaque() || self.type_of(value)? == Type::String {
            return Ok(value);
        }
        let text = self.send(value, "to_s", &[])?;
        if self.type_of(text)? == Type::String {
            Ok(text)
        } else {
            Err(self.unsupported("a `to_s` that gives no string"))
        }
    }

    /// Like [`Self::to_s`], with `inspect`.
    pub fn inspect(&self, value: Value) -> Result {
        self.to_s(self.send(value, "inspect", &[])?)
    }

    /// Reads the result of `inspect`, for a message.
    pub(crate) fn shown(&self, value: Value) -> Result<String> {
        Ok(String::from(&*self.str(self.inspect(value)?)?))
    }

    /// `==`, as collections use it: an object equals itself.
    pub(crate) fn equal(&self, one: Value, other: Value) -> Result<bool> {
        self.spend(1)?;
        self.comparing(|| match (self.type_of(one)?, self.type_of(other)?) {
            _ if one.id().is_some() && one.id() == other.id() => Ok(true),
            (Type::String, Type::String) => Ok(self.text(one)? == self.text(other)?),
            (Type::Nil | Type::String, Type::Nil | Type::String | Type::Bool | Type::Symbol) => {
                Ok(self.is_nil(one)? && self.is_nil(other)?)
            }
            _ => {
                // The position of a secret in a list says what it is.
                self.note(self.join(one.trace, other.trace));
                self.is_true(self.send(one, "==", &[other])?)
            }
        })
    }

    /// `pattern === value`
    pub(crate) fn fits(&self, pattern: Value, value: Value) -> Result<bool> {
        self.is_true(self.send(pattern, "===", &[value])?)
    }

    /// `<=>`, which raises if the values have no order.
    pub(crate) fn compare(&self, one: Value, other: Value) -> Result<Ordering> {
        self.spend(1)?;
        self.comparing(|| match (self.view(one)?, self.view(other)?) {
            (View::Integer(one), View::Integer(other)) => Ok(one.cmp(&other)),
            (View::String(_), View::String(_)) => {
                Ok(self.text(one)?.bytes().cmp(self.text(other)?.bytes()))
            }
            _ => self.ordering(self.send(one, "<=>", &[other])?, one, other),
        })
    }

    /// Reads what `<=>` or a block has said about two values.
    pub(crate) fn ordering(&self, answer: Value, one: Value, other: Value) -> Result<Ordering> {
        let zero = [0_i64.into()];
        self.comparing(|| match self.view(answer)? {
            View::Integer(number) => Ok(number.cmp(&0)),
            View::Nil => Err(self.incomparable(one, other)?),
            _ if self.is_true(self.send(answer, ">", &zero)?)? => Ok(Ordering::Greater),
            _ if self.is_true(self.send(answer, "<", &zero)?)? => Ok(Ordering::Less),
            _ => Ok(Ordering::Equal),
        })
    }

    pub(crate) fn incomparable(&self, one: Value, other: Value) -> Result<Stop> {
        let one = self.class_name(self.class_of(one)?);
        let other = self.operand_name(other)?;
        Ok(self.error(&ARGUMENT_ERROR, format!("comparison of {one} with {other} failed")))
    }

    /// Names the wrong operand of an operator, for a message.
    pub(crate) fn operand_name(&self, value: Value) -> Result<String> {
        if value.id().is_some() { self.kind_name(value) } else { self.shown(value) }
    }

    /// Ruby's `respond_to?`.
    pub(crate) fn responds_to(&self, value: Value, name: &str) -> Result<bool> {
        self.has_method(value, Key::new(name), false)
    }

    pub(crate) fn has_method(&self, value: Value, name: Key, sees_private: bool) -> Result<bool> {
        if let Some(found) = self.find_method(value, name)? {
            return Ok(sees_private || found.visibility == Visibility::Public);
        }
        let hook = self.find_method(value, Key::new("respond_to_missing?"))?;
        if hook.is_some_and(|it| !matches!(it.body, Body::Lacking)) {
            return self.is_true(self.send(
                value,
                "respond_to_missing?",
                &[name.into(), sees_private.into()],
            )?);
        }
        self.confirm_missing(value, name).map(|()| false)
    }

    /// Returns an array for a value that is one, or that has the `conversion`, which is `to_ary` or `to_a`.
    pub(crate) fn as_array(&self, value: Value, conversion: &str) -> Result<Option<Value>> {
        match self.type_of(value)? {
            Type::Array => return Ok(Some(value)),
            Type::Object => {}
            Type::Nil | Type::Hash if conversion == "to_a" => {}
            _ if self.is_written_name(Key::new(conversion)) => {}
            _ => return Ok(None),
        }
        if self.has_written_method(value, "respond_to?") {
            return Err(self.unsupported("a conversion of an object with its own `respond_to?`"));
        }
        if self.find_method(value, Key::new(conversion))?.is_none() {
            if self.has_written_method(value, "method_missing")
                || self.has_written_method(value, "respond_to_missing?")
            {
                return Err(self.unsupported("a conversion through `method_missing`"));
            }
            return Ok(None);
        }
        let array = self.send(value, conversion, &[])?;
        match self.type_of(array)? {
            Type::Array => Ok(Some(array)),
            Type::Nil => Ok(None),
            _ => {
                Err(self
                    .error_in_own_words(&TYPE_ERROR, format!("`{conversion}` must give an Array")))
            }
        }
    }

    /// Takes a value apart for a splat or several targets. Each element gets the trace of the whole.
    pub(crate) fn spread(&self, value: Value, conversion: &str) -> Result<Values> {
        let take_apart = || {
            let Some(array) = self.as_array(value, conversion)? else {
                return Ok(Values::from([value]));
            };
            let items = self.items(array)?;
            self.spend(items.len() / 2)?;
            Ok(items.iter().map(|it| self.derived(*it)).collect())
        };
        self.reading(take_apart).0
    }

    /// Like [`Self::spread`], for a hash.
    pub(super) fn marked_pairs(&self, hash: Value) -> Result<Vec<(Value, Value)>> {
        let (table, trace) = self.reading(|| self.table(hash));
        let table = table?;
        self.spend(table.entries.len())?;
        Ok(table
            .pairs()
            .map(|(key, value)| (self.tainted(key, trace), self.tainted(value, trace)))
            .collect())
    }
}

impl Ruby {
    /// Reads an index or a count. A float loses its fraction.
    pub fn integer(&self, value: Value) -> Result<i64> {
        match self.view(value)? {
            View::Integer(number) => Ok(number),
            View::Float(number) if number.abs() < 2_f64.powi(63) => Ok(number as i64),
            View::Float(_) => Err(self.unsupported("a huge float as an integer")),
            View::Big(_) => Err(self.error(&RANGE_ERROR, "bignum too big to convert into `long'")),
            View::Nil => Err(self.error(&TYPE_ERROR, "no implicit conversion from nil to integer")),
            _ => Err(self.no_conversion(value, "Integer", "to_int")),
        }
    }

    /// Reads a symbol or a string that names a method, a variable or a file. Outputs show names, so a secret is an obstacle.
    pub fn name(&self, value: Value) -> Result<Key> {
        let (name, trace) = self.reading(|| match self.view(value)? {
            View::Symbol(name) => Ok(name),
            View::String(_) => Ok(Key::new(&self.str(value)?)),
            View::Object(_) => Err(self.unsupported("an object as a name")),
            _ => Err(self.error_in_own_words(&TYPE_ERROR, "a name must be a symbol or a string")),
        });
        if trace.is_secret() { Err(self.unsupported("a secret as a name")) } else { name }
    }

    /// Returns the other arguments of a call, and the values of these keywords. Any other keyword raises.
    pub(crate) fn keywords<'a, const N: usize>(
        &self,
        call: &Call<'a>,
        names: [&str; N],
    ) -> Result<(&'a [Value], [Option<Value>; N])> {
        let (positional, keywords) = call.split_keywords();
        let mut values = [None; N];
        if let Some(keywords) = keywords {
            let table = self.table(keywords)?;
            for (value, name) in values.iter_mut().zip(names) {
                *value = table.get(self, Value::symbol(name))?;
            }
            if values.iter().flatten().count() < table.entries.len() {
                return Err(self.error_in_own_words(&ARGUMENT_ERROR, "unknown keyword"));
            }
        }
        Ok((positional, values))
    }

    pub(crate) fn to_class(&self, value: Value) -> Result<Class> {
        self.type_of(value)?;
        value
            .as_class()
            .ok_or_else(|| self.error_in_own_words(&TYPE_ERROR, "class or module required"))
    }

    /// Names a value that cannot be converted, for a message.
    pub(crate) fn kind_name(&self, value: Value) -> Result<String> {
        Ok(match self.type_of(value)? {
            Type::Nil => "nil".to_owned(),
            Type::Bool => self.is_true(value)?.to_string(),
            _ => self.class_name(self.class_of(value)?).to_string(),
        })
    }

    /// The error for an argument of the wrong class. Ruby would try the `conversion`, which Strata does not.
    #[cold]
    pub(crate) fn no_conversion(&self, value: Value, wanted: &str, conversion: &str) -> Stop {
        let describe = || {
            let name = Key::new(conversion);
            if self.find_method(value, name)?.is_some()
                || self.has_written_method(value, "method_missing")
            {
                return Err(self.unsupported(format!("an implicit `{conversion}`")));
            }
            self.confirm_missing(value, name)?;
            self.kind_name(value)
        };
        match describe() {
            Ok(given) => {
                self.error(&TYPE_ERROR, format!("no implicit conversion of {given} into {wanted}"))
            }
            Err(stop) => stop,
        }
    }
}
