//! The lowest layer: the results that all kinds of site share, and ways to choose and group hosts.

mod about;
mod assumption;
pub(crate) mod diff;
pub(crate) mod hosts;
pub(crate) mod marks;
pub mod parallel;
pub mod paths;
pub mod records;
mod row;
mod secret_inputs;
pub(crate) mod select;
pub(crate) mod state;
pub(crate) mod text;

pub use about::About;
pub use assumption::Assumption;
pub use hosts::HostId;
pub use marks::Ciphertext;
pub use row::Row;
pub(crate) use secret_inputs::SecretInputs;
pub use select::{
    DEFAULT_ENVIRONMENT, Selection, facts_changed, host_name, host_noun, unknown_fact,
};
pub use state::{Error, Location, State};
