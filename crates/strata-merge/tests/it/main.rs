//! Tests of the public interface.

mod decisions;
mod differential;
mod errors;
mod json;
mod laws;
mod overlay;
mod reference;
mod sharing;
