//! To be written.

pub(super) fn read_line(_: &mut crate::properties::Properties<'_>) -> Box<dyn super::Desired> {
    unimplemented!()
}

pub(super) fn read_ini_setting(
    _: &mut crate::properties::Properties<'_>,
) -> Box<dyn super::Desired> {
    unimplemented!()
}
