#![cfg_attr(feature = "disk", doc = include_str!("../README.md"))]
#![cfg_attr(not(feature = "disk"), doc = "Hiera 5 lookups. Start with [`Tree::open_in`].")]

mod backends;
mod config;
mod dialect;
mod environment;
mod error;
mod explain;
mod fact_source;
mod facts;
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
pub use backends::unknown::UnknownLevel;
pub use config::DataProvider;
pub use dialect::Dialect;
pub use environment::{EnvironmentConf, Settings, environment_name};
pub use error::{Kind, code};
pub use explain::{
    Detail, Explanation, Leaf, LevelReport, Outcome, PlaceRow, Reference, Standing, StrategySource,
    Terms, TextOptions,
};
pub use fact_source::{FactSource, UnknownFact};
pub use facts::Facts;
pub use hierarchy::Layer;
pub use host::Host;
pub use lookup::dotted_key::{LookupKey, Segment};
pub use lookup::query::{Answer, FoundIn, Query};
pub use main_manifest::{Assignment, MainManifest};
pub use scope::{MapScope, Scope};
pub use secret::{DECRYPTED, reveal_decrypted};
pub use session::{Searched, Session};
pub use store::Store;
pub use tree::{Layout, Tree};

pub use strata_diagnostics::messages::HIERA as PAGES;
pub use strata_diagnostics::{self as diagnostics, Report};
pub use strata_files::{self as files, Decrypt, DecryptError};
pub use strata_value::{self as value, Map, Value};
