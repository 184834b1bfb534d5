//! The length of all strings in a value, which the limits of evaluation ask for at each call.

use std::sync::atomic::{AtomicU32, Ordering};

use crate::{BigNumber, Kind, Value};

/// Covers the binary exponent of a fraction such as 0.1 with a 512-bit mantissa.
const USUAL_EXPONENT: u64 = 1024;

/// The result for a collection plus one, or zero before the first question. It fits in the padding of a header.
#[derive(Default)]
pub(crate) struct TextLen(AtomicU32);

impl TextLen {
    fn of<'v>(&self, elements: impl Iterator<Item = &'v Value>) -> u64 {
        if let Some(known) = self.0.load(Ordering::Relaxed).checked_sub(1) {
            return known.into();
        }
        let sum = elements.map(Value::text_len).sum::<u64>();
        let stored = u32::try_from(sum + 1).unwrap_or(u32::MAX);
        self.0.store(stored, Ordering::Relaxed);
        (stored - 1).into()
    }
}

impl Value {
    /// Returns the total length of its strings, plus the digits of very large or small numbers.
    ///
    /// A collection remembers the result, which saturates near 4 GiB. The first call recurses; see [`Self::depth`].
    pub fn text_len(&self) -> u64 {
        match self.kind() {
            Kind::String(text) => text.len() as u64,
            Kind::Big(BigNumber::Float(number)) => {
                (number.repr().exponent().unsigned_abs() as u64).saturating_sub(USUAL_EXPONENT) / 3
            }
            Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => seq.text_len().of(seq.iter()),
            Kind::Map(map) | Kind::Object(map) => map.text_len().of(map.iter().map(|it| &it.value)),
            Kind::Marked(_) => self.reveal(self.marks()).text_len(),
            _ => 0,
        }
    }
}
