//! A number that a method has read.

use std::cmp::Ordering;
use std::rc::Rc;

use dashu_int::IBig;
use dashu_int::ops::BitTest as _;

use crate::core::integer::INTEGER;
use crate::errors::{FLOAT_DOMAIN_ERROR, TYPE_ERROR};
use crate::{Call, Result, Ruby, Stop, Value, View, Vm};

/// Comparisons are exact, also between a large integer and a float.
#[derive(Clone)]
pub(crate) enum Number {
    Small(i64),
    Big(Rc<IBig>),
    Float(f64),
}

impl Number {
    /// Reads a number. For a big one, this pays for a multiplication, a division or its digits.
    #[inline]
    pub(crate) fn read(ruby: &Ruby, value: Value) -> Result<Option<Self>> {
        Ok(match ruby.view(value)? {
            View::Integer(number) => Some(Self::Small(number)),
            View::Float(number) => Some(Self::Float(number)),
            View::Big(number) => {
                ruby.spend(Self::cost(number.bit_len()))?;
                Some(Self::Big(number))
            }
            View::Object(class) if class == (&INTEGER).into() => {
                return Err(ruby.outside("a random seed"));
            }
            _ => None,
        })
    }

    /// The steps of a quadratic algorithm on an integer.
    pub(crate) const fn cost(bits: usize) -> usize {
        1 + bits / 64 + (bits / 512).pow(2)
    }

    /// Reads a receiver, or an argument that Strata supports only as a number.
    #[inline]
    pub(crate) fn of(ruby: &Ruby, value: Value) -> Result<Self> {
        Self::read(ruby, value)?.ok_or_else(|| ruby.unsupported("this value instead of a number"))
    }

    /// Reads the right side of an operator. An object that might turn itself into a number is an obstacle.
    #[inline]
    pub(super) fn operand(vm: &Vm<'_>, value: Value) -> Result<Option<Self>> {
        let number = Self::read(vm, value)?;
        let hooks = ["infinite?", "method_missing", "respond_to?"];
        if number.is_none()
            && (vm.responds_to(value, "coerce")?
                || hooks.iter().any(|it| vm.has_written_method(value, it)))
        {
            return Err(vm.unsupported("an implicit `coerce`"));
        }
        Ok(number)
    }

    /// Reads both sides of an arithmetic operator.
    #[inline]
    pub(crate) fn pair(vm: &Vm<'_>, call: &Call<'_>) -> Result<(Self, Self)> {
        match Self::operand(vm, call.get(0))? {
            Some(other) => Ok((Self::of(vm, call.this)?, other)),
            None => Err(not_coerced(vm, call)?),
        }
    }

    pub(crate) const fn is_float(&self) -> bool {
        matches!(self, Self::Float(_))
    }

    #[expect(clippy::cast_precision_loss, reason = "Ruby rounds here too")]
    pub(crate) fn float(&self) -> f64 {
        match self {
            Self::Small(number) => *number as f64,
            Self::Big(number) => number.to_f64().value(),
            Self::Float(number) => *number,
        }
    }

    /// Drops the fraction. An infinity or NaN raises.
    pub(crate) fn whole(&self, ruby: &Ruby) -> Result<IBig> {
        self.truncated()
            .ok_or_else(|| ruby.error(&FLOAT_DOMAIN_ERROR, crate::core::float::text(self.float())))
    }

    fn truncated(&self) -> Option<IBig> {
        match self {
            Self::Small(number) => Some((*number).into()),
            Self::Big(number) => Some((**number).clone()),
            Self::Float(number) => IBig::try_from(number.trunc()).ok(),
        }
    }
}

#[cold]
fn not_coerced(vm: &Vm<'_>, call: &Call<'_>) -> Result<Stop> {
    let given = vm.operand_name(call.get(0))?;
    let wanted = vm.class_name(vm.class_of(call.this)?);
    Ok(vm.error(&TYPE_ERROR, format!("{given} can't be coerced into {wanted}")))
}

impl PartialEq for Number {
    fn eq(&self, other: &Self) -> bool {
        self.partial_cmp(other) == Some(Ordering::Equal)
    }
}

impl PartialOrd for Number {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match (self, other) {
            (Self::Small(one), Self::Small(other)) => one.partial_cmp(other),
            (Self::Float(one), Self::Float(other)) => one.partial_cmp(other),
            (Self::Float(one), _) if one.is_infinite() => one.partial_cmp(&0.0),
            (_, Self::Float(other)) if other.is_infinite() => 0.0.partial_cmp(other),
            _ => {
                (self.truncated()?, self.float()).partial_cmp(&(other.truncated()?, other.float()))
            }
        }
    }
}
