//! Evaluates a configuration for one host.

mod block;
mod call;
mod concealed;
mod dependencies;
mod derivation;
mod expand;
mod inspection;
mod instance;
mod keys;
mod listed;
mod notify;
mod resource;
mod run;
mod scope;
mod secrets;
mod subscribe;
mod variable;

pub use derivation::Step;
pub use inspection::Inspection;
pub(crate) use run::run;
pub(crate) use scope::OPAQUE;
