#![cfg_attr(feature = "disk", doc = include_str!("../README.md"))]
#![cfg_attr(not(feature = "disk"), doc = "Hiera 5 lookups. Start with [`Tree::open_in`].")]

mod backends;
mod config;
mod environment;
mod error;
mod explain;
mod hierarchy;
mod host;
pub mod index;
mod interpolation;
mod limits;
mod lookup;
mod lookup_options;
mod main_manifest;
mod scope;
mod secret;
mod session;
mod store;
mod tree;
pub mod types;
mod warnings;

pub use backends::functions::{
    Call, DataDig, DataHash, FunctionError, Functions, LookupKeyFunction,
};
pub use backends::interpreted::{Interpreter, Reply, Request};
pub use config::DataProvider;
pub use environment::{EnvironmentConf, Settings, environment_name};
pub use error::{Kind, code};
pub use host::Host;
pub use main_manifest::{Assignment, MainManifest};
pub use scope::{MapScope, Scope};
pub use secret::reveal_decrypted;
pub use session::{Searched, Session};
pub use store::Store;
pub use strata_lookup::UnknownLevel;
pub use tree::{Layout, Tree};

pub use strata_diagnostics as diagnostics;
pub use strata_diagnostics::Report;
pub use strata_diagnostics::messages::HIERA as PAGES;
pub use strata_files as files;
pub use strata_files::{Decrypt, DecryptError};
pub use strata_lookup::{
    Answer, DECRYPTED, Detail, Dialect, Explanation, FactSource, Facts, FoundIn, Layer, Leaf,
    LevelReport, LookupKey, Outcome, PlaceRow, Query, Reference, Segment, Standing, StrategySource,
    Terms, TextOptions, UnknownFact,
};
pub use strata_value as value;
pub use strata_value::{Map, Value};
