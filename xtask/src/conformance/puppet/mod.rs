//! The `puppet/*` suites, recorded from Puppet's parser and type system.

pub(super) mod code;
pub(super) mod types;
