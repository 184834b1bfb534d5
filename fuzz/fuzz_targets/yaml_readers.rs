//! Properties shared by the YAML targets.

#[path = "../../crates/strata-codec/tests/it/plain_law.rs"]
mod plain_law;
#[path = "../../crates/strata-codec/tests/it/support.rs"]
#[expect(dead_code, reason = "the tests use the rest")]
mod support;
#[path = "../../crates/strata-codec/tests/it/words_law.rs"]
mod words_law;

use strata_codec::decode;
use strata_codec::yaml::Flavor;

/// Checks that the fast and general readers agree, and that no input is lost.
pub fn agree(bytes: &[u8], flavor: Flavor) {
    if let Err(loss) = words_law::keeps_every_word(bytes, flavor) {
        panic!("{loss}");
    }
    let Ok(text) = decode("any", bytes.to_vec()) else { return };
    if let Err(difference) = plain_law::plain_is_general(&text, flavor) {
        panic!("{difference}");
    }
}
