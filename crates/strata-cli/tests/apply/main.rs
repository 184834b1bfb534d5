//! `strata plan` and `strata apply` on scratch hosts.

#![cfg(target_os = "linux")]

mod accounts;
mod archives;
mod bundles;
mod checkouts;
mod commands;
mod downloads;
mod engine;
mod files;
mod forgetting;
mod harness;
mod keys;
mod leftovers;
mod lines;
mod manifests;
mod mounts;
mod packages;
mod project_names;
mod promises;
mod reboots;
mod relations;
mod scaffolds;
mod scripts;
mod services;
mod ssh_blocks;
mod sysctl;
mod trees;
mod undo;
mod undo_releases;
mod web_host;
