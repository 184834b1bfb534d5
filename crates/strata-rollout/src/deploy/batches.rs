//! The size of a batch.

use std::str::FromStr;

/// A number of hosts such as `5`, or a share of them such as `10%`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Batch {
    number: usize,
    is_percent: bool,
}

impl Batch {
    /// Whether it asks for all hosts at once, however many there are.
    pub(super) const fn is_all(self) -> bool {
        self.is_percent && self.number == 100
    }

    /// A share is rounded down, but a batch has at least one host.
    pub(super) fn of(self, hosts: usize) -> usize {
        if self.is_percent { (hosts * self.number / 100).max(1) } else { self.number }
    }
}

impl FromStr for Batch {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let percent = text.strip_suffix('%');
        match percent.unwrap_or(text).parse() {
            Ok(number @ 1..) if percent.is_none() || number <= 100 => {
                Ok(Self { number, is_percent: percent.is_some() })
            }
            _ => Err("expected a number of hosts such as `5`, or a share such as `10%`"),
        }
    }
}
