//! Integration tests for `strata-diagnostics`.

mod rendered;
mod robust;
