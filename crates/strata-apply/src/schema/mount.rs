//! To be written.

pub(super) fn read(_: &mut crate::properties::Properties<'_>) -> Box<dyn super::Desired> {
    unimplemented!()
}
