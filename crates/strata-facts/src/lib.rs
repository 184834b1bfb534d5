//! Gathers host facts and reads facts files.
//!
//! * [`Manager`] gathers facts within a deadline and caches them.
//! * [`Options`] selects the built-in families and the facts directories.
//! * [`Provider`] adds a custom source.
//! * [`fact_files`] reads `facts.json`, `facts.yaml` and `facts.d/`.
//! * [`Hosts`] reads facts exported by Facter, Puppet, `PuppetDB`, Bolt or Ansible.
//! * [`with_facter_names`] adds Facter's names, such as `os.family`, to gathered facts.
//!
//! Facts are one map of plain data. The built-in families are `host`, `network`, `partition`, `cpu`
//! and `memory`, and their keys are always present. On macOS and Windows, some are empty.
//! Gathering never fails: problems become warnings, which never show file contents.

#![cfg_attr(windows, allow(dead_code, reason = "most families need `/proc`"))]

mod built_in;
mod classification;
mod facter;
mod families;
mod files;
mod gather;
mod host_files;
mod hosts;
mod image;
mod jobs;
mod manager;
mod options;
mod ssh;

pub use built_in::{built_in_facts, built_in_names};
pub use classification::Classification;
pub use facter::with_facter_names;
pub use files::{fact_files, read_facts};
pub use gather::{Gathered, Provider, merged};
pub use hosts::{Host, Hosts, choose, may_be_wrapper_key, read_document};
pub use image::Image;
pub use manager::{Manager, NotAMap, host_name};
pub use options::Options;
pub use ssh::SshKeys;
pub use strata_diagnostics::messages::FACTS as PAGES;

/// Message codes; `docs/messages/facts.md` explains each.
mod code {

    use strata_diagnostics::Code;

    pub(crate) const FILE: Code = "facts-file";
    pub(crate) const SYNTAX: Code = "facts-syntax";
    pub(crate) const HOST: Code = "facts-host";
    pub(crate) const GATHER: Code = "facts-gather";
    pub(crate) const PLATFORM: Code = "facts-platform";
    pub(crate) const LATE: Code = "facts-late";
}
