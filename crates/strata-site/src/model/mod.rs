//! The lowest layer: the results that all kinds of site share, and ways to choose and group hosts.

mod about;
mod assumption;
mod doubt;
pub mod hosts;
mod lines;
pub mod marks;
pub mod parallel;
pub mod paths;
mod planned;
pub mod reason;
pub mod records;
mod resource_glob;
mod row;
pub mod sample;
mod secret_inputs;
pub mod select;
pub mod source;
pub mod spreadsheet;
pub mod state;
pub mod text;

pub use about::{About, ResourceSyntax};
pub use assumption::Assumption;
pub use doubt::{Cause, Doubt, HostAnswer, Variant};
pub use hosts::{HostId, host_label};
pub use lines::{ExplainedLine, WrittenFile};
pub use marks::Ciphertext;
pub use planned::{PlannedResource, PlannedResources};
pub use resource_glob::ResourceGlob;
pub use row::Row;
pub use sample::Sample;
pub use secret_inputs::SecretInputs;
pub use select::{DEFAULT_ENVIRONMENT, Selection, host_name, unknown_fact};
pub use state::{Error, Location, State};
