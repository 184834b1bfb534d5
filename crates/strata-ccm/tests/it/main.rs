//! Integration tests for `strata-ccm`.

mod document;
mod document_law;
mod go_template;
mod interpolate;
mod interpolate_law;
mod jet;
mod jet_law;
