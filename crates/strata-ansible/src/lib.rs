//! Ansible's rules for inventories, variables, plays and roles, as in ansible-core 2.19.
//!
//! It runs no task, script or plug-in, and reads only through [`strata_files::Files`]. A value that needs more than the
//! repository has a [`Flaw`], and stays as it is written.
//!
//! ```
//! use std::sync::Arc;
//! use strata_ansible::{Layout, Project, Selection};
//! use strata_files::Memory;
//! use strata_value::{Key, Value};
//!
//! let files = Memory::from_iter([
//!     ("hosts", "[web]\nweb1 port=443"),
//!     ("group_vars/web.yml", "url: 'https://{{ inventory_hostname }}:{{ port }}'"),
//! ]);
//! let project = Project::read(Arc::new(files), Arc::default(), &Layout::new("."));
//! let values = project.values(project.host("web1").unwrap(), &Selection::default()).unwrap();
//! assert_eq!(values.variants(Key::new("url"))[0].answer.value, Value::string("https://web1:443"));
//! ```

// From the files to the hosts.
mod cache;
mod config;
mod discover;
mod given;
mod inventory;
mod layers;
mod placement;
mod plays;
mod project;
mod store;
mod tagged;
mod vault;

// From a host to its values and its files.
mod hidden;
mod jinja;
mod precedence;
mod run;
mod search;
mod shape;
mod stack;
mod values;

// Questions about all hosts.
mod breaks;
mod changes;
mod classify;
mod lint;
mod readers;
mod sameness;
mod syntax;

pub use breaks::BrokenReference;
pub use changes::KeyChange;
pub use classify::FileRole;
pub use config::password_files;
pub use discover::{Inputs, OF_INVENTORIES, is_installed};
pub use given::Given;
pub use layers::{Layer, Level};
pub use lint::Findings;
pub use plays::{ScopeId, assignments};
pub use project::{Host, Layout, Project};
pub use run::{
    Cause, Comparison, Effect, EvaluatedTask, Line, RenderedFile, RunChanges, TaskFailure,
};
pub use search::{ChangedFile, ChangedFiles};
pub use shape::fits;
pub use values::{Answer, Flaw, Selection, Values, Variant};
pub use vault::Vault;
