//! Questions about a whole site: a Hiera tree, the Puppet code next to it, and its hosts.
//!
//! A [`Site`] is built once and then asked about all hosts together. Hosts share work three times:
//!
//! 1. A level is resolved once for all hosts that agree on its variables.
//! 2. A file is read once, however many hosts and levels name it.
//! 3. A key is looked up once for all hosts that agree on the files and variables it depends on.
//!
//! Files cannot tell everything: Puppet code sets variables, some levels call Vault, and there may be
//! no facts at all. Results that depend on such things are [`Outcome::Unknown`], never a guess.
//! A [`Fleet`] shares work in the same way, but takes the facts as complete. It lists who gets which
//! value, compares two states in a [`diff`], and runs [`test`](mod@test)s. A [`layered`] fleet does that for
//! layered manifests and CCM documents, and [`AnyFleet`] is what all kinds have in common.
//!
//! ```
//! use std::sync::Arc;
//! use strata_hiera::{Facts, LookupKey, Tree, Value, files::Memory};
//! use strata_site::{Outcome, Site};
//!
//! let files = Memory::from_iter([
//!     ("hiera.yaml", "{version: 5, hierarchy: [{name: Role, path: '%{role}.yaml'}]}"),
//!     ("data/web.yaml", "port: 443"),
//! ]);
//! let hosts = ["web", "db", "web"].map(|role| Facts::from([("role", role)]));
//! let site = Site::new(Tree::open_in(".", Arc::new(files))?, &hosts);
//!
//! let answers = site.answers(&LookupKey::root_only("port"));
//! assert_eq!(answers[0].hosts, [0, 2]);
//! assert_eq!(answers[0].outcome, Outcome::Value(Value::int(443)));
//! assert_eq!(answers[1].outcome, Outcome::Missing);
//! # Ok::<(), strata_hiera::Report>(())
//! ```

// The layers are `model`, `secrets`, `kinds` and `questions`. Each imports only from those before it.
mod kinds;
mod model;
mod questions;
pub mod secrets;

pub use kinds::puppet::{
    Answer, Builder, Call, CodeIndex, CodePlace, Fate, File, Fleet, HostLevel, Parameter, Site,
    catalog, has_code, is_own_module, merging_call, missing_modules, missing_modules_warning,
    module_directories, samples, type_aliases,
};
pub use kinds::{
    AnyFile, AnyFleet, LevelName, LevelOfHost, Line, Place, ansible, project as layered,
};
pub use model::{
    About, Ciphertext, DEFAULT_ENVIRONMENT, Error, HostId, Location, Row, Selection, State,
    facts_changed, host_name, host_noun, parallel, paths, records, unknown_fact,
};
pub use questions::{diff, lint, search, table, test};
pub use strata_hiera::index::Outcome;
