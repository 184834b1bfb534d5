//! To be written.

pub(super) fn read(
    _: &mut crate::properties::Properties<'_>,
    file: super::path::File,
) -> Box<dyn super::Desired> {
    Box::new(file)
}
