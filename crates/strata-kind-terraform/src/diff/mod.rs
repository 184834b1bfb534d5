//! Compares two states of a Terraform repository.

pub(crate) mod join;
