//! Evaluates a configuration for one host.

mod block;
mod call;
mod dependencies;
mod expand;
mod instance;
mod keys;
mod notify;
mod resource;
mod run;
mod scope;
mod subscribe;
mod variable;

pub(crate) use run::run;
