//! Former names, kept so that existing programs still compile.

use crate::gjson::Path;
// An alias could be deprecated, but would break `use Remark::*`.
pub use crate::gjson::Warning as Remark;

impl Path {
    #[doc(hidden)]
    #[deprecated(note = "use `warnings`")]
    pub fn remarks(&self) -> Vec<Remark> {
        self.warnings()
    }
}
