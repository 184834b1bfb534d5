//! What each output hides. `tests/it/secrets` plants declared secrets in generated sites.

mod declared;
mod guessed;
mod sops;
mod table;
mod undeclared;
mod used;
