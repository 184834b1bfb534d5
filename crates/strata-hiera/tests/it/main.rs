//! Laws of the front-ends. The same checks run under the fuzzer (`fuzz/`).

mod functions;
mod graphs;
mod laws;
mod memory;
mod random;
