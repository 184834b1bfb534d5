//! The options, the progress and the errors that `validate`, `compile`, `deploy` and `publish` share.

mod args;
mod batch;
mod failures;

pub(crate) use args::{HostArgs, ProjectArgs};
pub(crate) use batch::HostBatch;
#[cfg(unix)]
pub(crate) use failures::Failures;
pub(crate) use failures::show;
