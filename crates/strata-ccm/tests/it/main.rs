//! Integration tests for `strata-ccm`.

mod document;
mod document_law;
mod interpolate;
mod interpolate_law;
mod jet;
mod jet_law;
