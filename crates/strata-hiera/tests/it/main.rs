//! Integration and property tests. The fuzz targets in `fuzz/` run the same properties.

mod functions;
mod graphs;
mod laws;
mod memory;
mod open;
mod random;
mod session;
mod types;
