//! Former names that released programs use.

#[deprecated(note = "use `ReleaseStore`")]
#[doc(hidden)]
pub type Store = crate::ReleaseStore;

#[deprecated(note = "use `FleetStatus`")]
#[doc(hidden)]
pub type Fleet = crate::fleet::FleetStatus;

#[deprecated(note = "use `PendingRelease`")]
#[doc(hidden)]
pub type Publication<'s> = crate::release::PendingRelease<'s>;
