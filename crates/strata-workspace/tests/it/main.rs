//! Workspaces on scratch directories.

#![cfg(unix)]

mod changes;
mod fix;
mod reads;
mod terraform;
