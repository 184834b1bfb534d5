//! Former names, kept so that existing code still compiles.

use crate::ast::Interpolation;

impl Interpolation<'_> {
    #[doc(hidden)]
    #[deprecated(note = "use `strips_after`")]
    pub fn strips_behind(self) -> bool {
        self.strips_after()
    }
}
