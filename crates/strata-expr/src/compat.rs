//! Former names, kept so that existing programs still compile.

use crate::gjson::Path;
pub use crate::gjson::Warning as Remark;

impl Path {
    #[doc(hidden)]
    pub fn remarks(&self) -> Vec<Remark> {
        self.warnings()
    }
}
