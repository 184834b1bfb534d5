//! IP networks.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Prefix {
    /// The first address.
    pub(super) start: u128,
    /// The prefix length in bits.
    pub(super) length: u32,
    /// The address width: 32 or 128.
    pub(super) bits: u32,
}

impl Prefix {
    /// Parses CIDR notation such as `10.0.0.0/8`, ignoring the host bits.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (address, length) = text.split_once('/')?;
        let Self { start, bits, .. } = Self::of_address(address)?;
        let digits = !length.starts_with('+') && (length.len() == 1 || !length.starts_with('0'));
        let length = length.parse().ok().filter(|length| digits && *length <= bits)?;
        let prefix = Self { start, length, bits };
        Some(Self { start: start & !prefix.host_mask(length), ..prefix })
    }

    /// Parses an address as a single-host network.
    pub(super) fn of_address(text: &str) -> Option<Self> {
        Some(match text.parse().or_else(|_| without_zeros(text).parse()).ok()? {
            IpAddr::V4(address) => Self { start: u32::from(address).into(), length: 32, bits: 32 },
            IpAddr::V6(address) => Self { start: address.into(), length: 128, bits: 128 },
        })
    }

    pub(super) fn host_mask(&self, length: u32) -> u128 {
        1u128.checked_shl(self.bits - length).map_or(u128::MAX, |size| size - 1)
    }

    pub(super) fn last(&self) -> u128 {
        self.start | self.host_mask(self.length)
    }

    /// Formats an address in this network's IP version.
    pub(super) fn address_text(&self, address: u128) -> String {
        if self.bits == 32 {
            Ipv4Addr::from(address as u32).to_string()
        } else {
            Ipv6Addr::from(address).to_string()
        }
    }
}

/// Strips leading zeros, which Terraform accepts and reads as decimal (`internal/ipaddr`).
fn without_zeros(text: &str) -> String {
    let number = |part: &str| {
        let digits = part.trim_start_matches('0');
        if digits.is_empty() && !part.is_empty() { "0".to_owned() } else { digits.to_owned() }
    };
    text.split('.').map(number).collect::<Vec<_>>().join(".")
}

impl fmt::Display for Prefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.address_text(self.start), self.length)
    }
}
