//! Numeric conversions.

use strata_value::{BigNumber, Kind};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Num {
    Int(i64),
    Float(f64),
    /// An integer above `i64::MAX`. It wraps when used as an `i64`.
    Unsigned(u64),
}

impl Num {
    pub(crate) fn of(kind: Kind<'_>) -> Option<Self> {
        match kind {
            Kind::Int(n) => Some(Self::Int(n)),
            Kind::Float(n) => Some(Self::Float(n)),
            Kind::Big(BigNumber::Integer(n)) => match u64::try_from(n) {
                Ok(n) => Some(Self::Unsigned(n)),
                Err(_) => Some(Self::Float(BigNumber::Integer(n.clone()).to_f64())),
            },
            Kind::Big(n) => Some(Self::Float(n.to_f64())),
            _ => None,
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "Expr converts the same way")]
    pub(crate) const fn float(self) -> f64 {
        match self {
            Self::Int(n) => n as f64,
            Self::Unsigned(n) => n as f64,
            Self::Float(n) => n,
        }
    }

    /// Truncates a float. An out-of-range float becomes `i64::MIN`.
    pub(crate) fn int(self) -> i64 {
        match self {
            Self::Int(n) => n,
            Self::Unsigned(n) => n.cast_signed(),
            Self::Float(n) => strata_go::int64(n),
        }
    }

    pub(crate) const fn is_float(self) -> bool {
        matches!(self, Self::Float(_))
    }
}
