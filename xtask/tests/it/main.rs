//! Checks of the repository, and of the helpers for tests.

mod accuracy;
mod architecture;
mod explain;
mod helpers;
mod limits;
mod memory;
mod recording;
