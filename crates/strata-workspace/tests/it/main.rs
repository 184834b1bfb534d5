//! Workspaces on scratch directories.

#![cfg(unix)]

mod changes;
mod reads;
mod terraform;
