//! What every kind of site needs from a repository: its files and revisions, the site file, and the facts of hosts.
//!
//! A [`Kind`] finds its site, and a [`SiteKind`] answers for it. An [`OpenSite`] holds one of those with its
//! [`Options`], its [`Settings`] and its hosts, and drives each question, such as a [diff](OpenSite::diff).
//! It prints nothing and writes no file. This crate knows no kind.

#![allow(missing_docs, reason = "only other crates of Strata use it")]

mod changes;
pub mod diff;
mod editing;
pub mod hosts;
pub mod input;
mod kind;
mod layers;
pub mod lint;
mod listing;
pub mod literals;
pub mod lookup;
mod open_site;
mod options;
mod overlay;
mod repository;
pub mod settings;
mod watch;

pub use changes::{Change, ChangeReach, Follower, OwnStore};
pub use diff::{DiffRequest, Sides, SiteDiff};
pub use editing::{Editor, HclModules};
pub use hosts::source::{HostSource, SampleHosts};
pub use kind::site::{Description, Draft, LayerChecks, Planner, SiteKind};
pub use kind::{FoundSite, Kind, Kinds, Search, Unnamed, Usage, no_site};
pub use layers::reading;
pub use listing::{Directory, Listing, Walk};
pub use open_site::OpenSite;
pub use options::{Options, Select, TreeOptions, only_for_hiera};
pub use repository::{
    Repository, disk, existing, listed, real, revision_error, shortened, unlocated, with_notes,
};
pub use settings::Settings;
pub use watch::Watcher;
