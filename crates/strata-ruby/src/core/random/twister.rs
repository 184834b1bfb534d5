//! How Ruby turns the words of a Mersenne Twister into numbers.

use dashu_int::UBig;
use dashu_int::ops::BitTest as _;
use rand_mt::Mt;

/// The bits of a float's fraction, with the implied one.
const FLOAT_BITS: i32 = 53;

/// Ruby's `Random.new(seed).rand(limit)`, for a positive limit.
pub fn seeded_rand(seed: u128, limit: usize) -> usize {
    Twister::new(&seed.into()).index(limit)
}

#[derive(Clone, PartialEq)]
pub(super) struct Twister(Mt);

impl Twister {
    pub(super) fn new(seed: &UBig) -> Self {
        let word = |bytes: &[u8]| bytes.iter().rfold(0, |word, byte| word << 8 | u32::from(*byte));
        let mut key: Vec<u32> = seed.to_le_bytes().chunks(4).map(word).collect();
        // Ruby takes a highest word of 1 as a mark that protects leading zeros.
        if let [_, .., 1] = key[..] {
            key.pop();
        }
        Self(match key[..] {
            [] => Mt::new(0),
            [word] => Mt::new(word),
            _ => Mt::new_with_key(key),
        })
    }

    /// Draws as many bits as `last` has, the highest word first. It starts again as soon as the number is too large.
    pub(super) fn up_to(&mut self, last: &UBig) -> UBig {
        let bits = last.bit_len();
        'attempt: loop {
            let mut number = UBig::ZERO;
            for shift in (0..bits).step_by(32).rev() {
                number |= UBig::from(self.0.next_u32()) << shift;
                number.clear_high_bits(bits);
                if number > *last {
                    continue 'attempt;
                }
            }
            return number;
        }
    }

    pub(super) fn index(&mut self, length: usize) -> usize {
        usize::try_from(self.up_to(&length.saturating_sub(1).into())).unwrap_or_default()
    }

    /// Draws a float between 0 and 1.
    #[expect(clippy::cast_precision_loss, reason = "the numerator fits a float")]
    pub(super) fn fraction(&mut self, excludes_one: bool) -> f64 {
        let high = u128::from(self.0.next_u32());
        let low = u128::from(self.0.next_u32());
        let numerator = if excludes_one {
            (high >> 5) << 26 | low >> 6
        } else {
            ((high << 32 | low) * ((1 << FLOAT_BITS) + 1)) >> 64
        };
        numerator as f64 / 2_f64.powi(FLOAT_BITS)
    }

    pub(super) fn bytes(&mut self, count: usize) -> Vec<u8> {
        std::iter::repeat_with(|| self.0.next_u32().to_le_bytes()).flatten().take(count).collect()
    }
}
