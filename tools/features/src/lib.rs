//! Gives `cargo run` the features that `cargo test --workspace` has, so that the tests reuse its build.
//!
//! Cargo joins the features of all members, but those of their dev-dependencies only for tests. One
//! more feature of `tokio` would then rebuild every crate above it. This manifest names such features
//! as ordinary dependencies, and `xtask/tests/it/architecture.rs` says if one is missing.
//!
//! No crate depends on this one, so `cargo install` and the packages do not get these features.
