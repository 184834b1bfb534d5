//! A module's declarations, lowered but not yet evaluated.

mod body;
mod call;
mod depends_on;
mod meta;
mod module;
mod name;
mod notify;
mod resource;
mod schema;
mod variable;

pub(crate) use body::{Attribute, Block, Body, Dynamic};
pub(crate) use call::{Argument, Call};
pub(crate) use depends_on::{DependsOn, KeyedEntry};
pub(crate) use meta::{Control, Expansion, ExpansionKind};
pub(crate) use module::{DeclaredNames, Module};
pub(crate) use notify::Notify;
pub(crate) use resource::Resource;
pub(crate) use variable::{Output, Variable};
