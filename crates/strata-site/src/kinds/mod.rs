//! The kinds of site. Each reads its files, finds its declared secrets, and answers through [`AnyFleet`].

pub mod ansible;
pub(crate) mod any_fleet;
pub(crate) mod listing;
mod paths;
pub mod project;
pub(crate) mod puppet;
mod rows;
pub(crate) mod settings;
pub(crate) mod stacks;

pub use any_fleet::{AnyFile, AnyFleet, LevelName, LevelOfHost, Place};
pub use listing::Line;
