//!
//! `#[deprecated]` has no effect on a re-export, so these names are aliases where they can be.

#![expect(missing_docs, reason = "each note names the item that has the documentation")]

use strata_go::regexp;

#[deprecated(note = "use `strata_go::regexp::PatternError`")]
pub type PatternError = strata_go::regexp::PatternError;

#[deprecated(note = "use `strata_go::regexp::Translated`")]
pub type Translated = strata_go::regexp::Translated;

#[deprecated(note = "use `strata_go::regexp::translate`")]
pub fn translate(pattern: &str) -> Result<regexp::Translated, regexp::PatternError> {
    strata_go::regexp::translate(pattern)
}
