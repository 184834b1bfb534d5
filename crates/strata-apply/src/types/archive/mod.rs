//! The `archive` type.

use super::Desired;
use crate::properties::Properties;

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.invalid("", "`archive` is not supported yet", "leave it out");
    super::symlink::read(p)
}
