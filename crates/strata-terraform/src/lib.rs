//! Evaluate expressions in a module of Terraform or OpenTofu, as their consoles do without a state.
//!
//! A [`Module`] knows its variables, locals, outputs and local child modules. Whatever needs a provider or a
//! state is an unknown value, and [`Module::causes`] says why. [`functions()`] has the functions of both programs.
//! All I/O goes through a [`Host`].
//!
//! ```
//! use std::sync::Arc;
//!
//! use strata_eval::Scope;
//! use strata_files::{Files, Memory};
//! use strata_syntax::{Parsed, SourceFile};
//! use strata_terraform::{Expression, Host, Inputs, Module, functions};
//! use strata_value::Value;
//!
//! struct Checkout(Memory);
//!
//! impl Host for Checkout {
//!     fn files(&self) -> &dyn Files {
//!         &self.0
//!     }
//! }
//!
//! let host = Arc::new(Checkout(Memory::from_iter([
//!     ("main.tf", "variable \"zone\" {}\nlocals {\n  name = upper(var.zone)\n}\n"),
//!     ("terraform.tfvars", "zone = \"eu\"\n"),
//! ])));
//! let sources = Arc::default();
//! let mut module = Module::load(&*host, ".", &Inputs::default(), &sources).expect("a valid module");
//!
//! let functions = functions(host, ".", sources);
//! let parsed = Parsed::expression(SourceFile::new("question", "local.name"));
//! let expression = Expression::of_tree(&parsed, parsed.file());
//! let value = module.evaluate(&expression, &Scope::new().with_functions(&functions));
//! assert_eq!(value.expect("a value"), Value::string("EU"));
//! ```

mod arguments;
mod blocks;
pub mod boundary;
mod causes;
mod check;
mod cli_configuration;
mod configuration;
mod data;
mod declarations;
mod digest;
mod doubts;
mod early;
mod encrypted;
mod explain;
mod expression;
mod functions;
mod host;
mod ignored;
mod inputs;
mod installed;
mod instances;
mod items;
pub mod limits;
mod links;
mod located;
mod module;
mod moves;
mod newer;
mod number;
mod origins;
mod overlay;
mod parsed;
mod part;
mod passed;
mod remote;
mod resolve;
mod review;
mod run;
mod secrets;
mod settings;
mod settings_in_code;
mod sketch;
pub mod stacks;
mod state;
mod terragrunt;
mod traces;
mod type_layout;
mod unknown;
mod unreached;
mod variable;
mod variable_files;
mod versions;

pub use causes::{Cause, Source};
pub use check::check_module;
pub use cli_configuration::CliConfiguration;
pub use data::{Data, DeclaredVariable, DroppedMember, VariableFile};
pub use declarations::{declaring_files, has_module, module_files};
pub use digest::{is_same_code, without_comments};
pub use doubts::{DoubtedValue, doubts};
pub use explain::{Assignment, Dependency};
pub use expression::Expression;
pub use functions::functions;
pub use host::Host;
pub use ignored::is_ignored_and_absent;
pub use inputs::{Input, Inputs, Purpose};
pub use installed::{InstalledModule, called_directory, locked_versions};
pub use items::{Item, ItemKind};
pub use module::Module;
pub use moves::Moves;
pub use number::exact_numbers;
pub use parsed::ParsedModules;
pub use remote::{FetchedPackage, FetchedPackages, Package, RemoteCall, RemoteSource};
pub use review::{Concern, ConcernKind, Mention, MentionKind, Review};
pub use secrets::Secrets;
pub use terragrunt::{Footprint, Generation, is_terragrunt_setting};
pub use unknown::{placeholder, replace_unknown, unset_placeholder};
pub use unreached::Unreached;
pub use variable_files::{assigned_names, changed_names, repeated_keys};

/// The mark of a value that Terraform keeps out of plans and states.
pub const EPHEMERAL: strata_value::Marks = strata_value::Marks::custom(0).expect("a valid mark");
