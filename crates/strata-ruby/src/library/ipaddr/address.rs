//! An address with its mask, and its written forms.

use std::net::{Ipv4Addr, Ipv6Addr};

use arcstr::ArcStr;

use super::{FAMILY_ERROR, INVALID_ADDRESS, INVALID_PREFIX};
use crate::{Native, Result, Ruby, Stop, Value};

/// The numbers are those of Linux.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Family {
    V4 = 2,
    V6 = 10,
}

impl Family {
    pub(super) const fn width(self) -> u32 {
        match self {
            Self::V4 => 32,
            Self::V6 => 128,
        }
    }

    pub(super) const fn ones(self) -> u128 {
        u128::MAX >> (128 - self.width())
    }

    /// Writes all digits.
    pub(super) fn in_full(self, bits: u128) -> String {
        match self {
            Self::V4 => Ipv4Addr::from(bits as u32).to_string(),
            Self::V6 => Ipv6Addr::from(bits).segments().map(|it| format!("{it:04x}")).join(":"),
        }
    }
}

#[derive(Clone)]
pub(super) struct Address {
    pub(super) family: Family,
    pub(super) bits: u128,
    pub(super) mask: u128,
    /// Such as `%eth0`, or empty.
    pub(super) zone: ArcStr,
}

impl Native for Address {
    fn parts(&self, ruby: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![
            (self.family as i64).into(),
            ruby.big(self.bits.into())?,
            ruby.big(self.mask.into())?,
            ruby.string(self.zone.clone()),
        ]))
    }

    fn variable(&self, ruby: &Ruby, name: &str) -> Option<Result> {
        match name {
            "addr" => Some(ruby.big(self.bits.into())),
            "mask_addr" => Some(ruby.big(self.mask.into())),
            "family" => Some(Ok((self.family as i64).into())),
            _ => None,
        }
    }
}

/// Ruby 3.1 and 3.2 show no address in this message, and other releases do.
pub(super) fn invalid(ruby: &Ruby) -> Stop {
    ruby.error_in_own_words(&INVALID_ADDRESS, "invalid address")
}

pub(super) fn invalid_prefix(ruby: &Ruby) -> Stop {
    ruby.error_in_own_words(&INVALID_PREFIX, "invalid prefix length or netmask")
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit())
}

impl Address {
    pub(super) const fn host(family: Family, bits: u128) -> Self {
        Self { family, bits, mask: family.ones(), zone: ArcStr::new() }
    }

    pub(super) fn parse(ruby: &Ruby, text: &str, mut family: Option<Family>) -> Result<Self> {
        let (mut text, mask) = text.split_once('/').map_or((text, None), |it| (it.0, Some(it.1)));
        if let Some(inner) = text.strip_circumfix('[', ']') {
            text = inner;
            family = Some(Family::V6);
        }
        let mut zone = "";
        if let Some((before, name)) = text.rsplit_once('%')
            && !name.is_empty()
            && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
        {
            // Ruby shortens the zeros of such a name along with the address.
            if name.starts_with('0') {
                return Err(ruby.unsupported("this zone of an address"));
            }
            (text, zone) = text.split_at(before.len());
            family = Some(Family::V6);
        }
        let is_dotted = text.split('.').count() == 4 && text.split('.').all(is_number);
        let host = match family {
            None | Some(Family::V4) if is_dotted => Self::host(
                Family::V4,
                text.parse::<Ipv4Addr>().map_err(|_| invalid(ruby))?.to_bits().into(),
            ),
            Some(Family::V4) => return Err(ruby.error(&FAMILY_ERROR, "address family mismatch")),
            // Unlike the standard, Ruby refuses `::1:2:3:4:5:1.2.3.4`.
            _ if text.contains('.') && text.matches(':').count() > 6 => return Err(invalid(ruby)),
            _ => {
                Self::host(Family::V6, text.parse::<Ipv6Addr>().map_err(|_| invalid(ruby))?.into())
            }
        };
        let address = Self { zone: zone.into(), ..host };
        match mask {
            Some(mask) => address.with_written_mask(ruby, mask),
            None => Ok(address),
        }
    }

    /// Takes a prefix length or a netmask.
    pub(super) fn with_written_mask(&self, ruby: &Ruby, text: &str) -> Result<Self> {
        if text.contains('/') {
            return Err(ruby.unsupported("a netmask with a prefix length"));
        }
        if is_number(text) {
            return match text.parse() {
                Ok(length) if text == "0" || !text.starts_with('0') => {
                    self.with_prefix(ruby, length)
                }
                _ => Err(invalid_prefix(ruby)),
            };
        }
        let mask = Self::parse(ruby, text, None)?;
        let network = self.with_prefix(ruby, mask.bits.count_ones().into())?;
        if mask.family == self.family && mask.bits == network.mask {
            Ok(network)
        } else {
            Err(invalid_prefix(ruby))
        }
    }

    pub(super) fn with_prefix(&self, ruby: &Ruby, length: i64) -> Result<Self> {
        let length = u32::try_from(length)
            .ok()
            .filter(|it| *it <= self.family.width())
            .ok_or_else(|| invalid_prefix(ruby))?;
        let mask = self.family.ones() ^ self.family.ones().unbounded_shr(length);
        Ok(Self { bits: self.bits & mask, mask, ..self.clone() })
    }

    pub(super) const fn first(&self) -> u128 {
        self.bits & self.mask
    }

    pub(super) const fn last(&self) -> u128 {
        self.bits | (self.family.ones() ^ self.mask)
    }

    pub(super) fn is_mapped(&self) -> bool {
        self.bits >> 32 == 0xffff
    }

    pub(super) fn is_compatible(&self) -> bool {
        self.family == Family::V6 && (2..1 << 32).contains(&self.bits)
    }

    pub(super) fn long(&self) -> String {
        self.family.in_full(self.bits) + &self.zone
    }

    /// Returns `None` for an embedded IPv4 address with a zone, which Ruby writes in its own way.
    pub(super) fn short(&self) -> Option<String> {
        match self.family {
            Family::V4 => Some(self.long()),
            Family::V6 if !self.zone.is_empty() && self.bits >> 48 == 0 && self.bits != 1 => None,
            Family::V6 if self.is_compatible() && self.bits > 0xffff => {
                Some(format!("::{}", Family::V4.in_full(self.bits)))
            }
            Family::V6 => Some(format!("{}{}", Ipv6Addr::from(self.bits), self.zone)),
        }
    }

    /// The name for a reverse lookup.
    pub(super) fn reversed(&self) -> String {
        match self.family {
            Family::V4 => {
                format!("{}.in-addr.arpa", Ipv4Addr::from((self.bits as u32).swap_bytes()))
            }
            Family::V6 => {
                format!("{:032x}", self.bits)
                    .chars()
                    .rev()
                    .flat_map(|it| [it, '.'])
                    .collect::<String>()
                    + "ip6.arpa"
            }
        }
    }
}
