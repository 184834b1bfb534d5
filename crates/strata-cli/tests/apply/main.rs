//! `strata plan` and `strata apply` on scratch hosts.

#![cfg(target_os = "linux")]

mod accounts;
mod archives;
mod bundles;
mod commands;
mod engine;
mod files;
mod harness;
mod manifests;
mod packages;
mod promises;
mod services;
