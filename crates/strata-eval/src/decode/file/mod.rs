//! Specs written in HCL, in the format of Go HCL's `hcldec` tool.
//!
//! ```hcl
//! variables {
//!   region = "eu"                   # available to the decoded body
//! }
//! object {
//!   attr "name" {
//!     type     = string
//!     required = true
//!   }
//!   block_list "port" {
//!     min_items = 1
//!     object {
//!       attr "number" { type = number }
//!     }
//!   }
//! }
//! ```
//!
//! The file has one root spec block: `object`, `array`, `attr`, `literal`, `block`, `block_list`,
//! `block_set`, `block_map`, `block_attrs`, `default` or `transform`. It may also define
//! [functions](crate::user_functions) in `function` blocks.

mod blocks;
mod reader;
mod settings;

use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_syntax::schema::Schema;
use strata_value::Map;

use super::Spec;
use crate::body::{Body, sort};
use crate::user_functions::{Surroundings, user_functions};
use crate::{Functions, Scope};
use reader::Reader;

/// A spec read from a file, with the variables and functions that the file defines.
#[derive(Debug)]
pub struct SpecFile {
    /// The root spec.
    pub spec: Spec,
    /// The variables available to decoded bodies, if any.
    pub variables: Option<Map>,
    /// The functions available to decoded bodies, if any.
    pub functions: Option<Functions>,
}

impl SpecFile {
    /// Reads a spec file whose expressions may call `functions`. All errors are reported together.
    pub fn read(body: &Body<'_>, functions: &Functions) -> Result<Self, Vec<Diagnostic>> {
        let surroundings = Surroundings { variables: None, functions: functions.clone() };
        let (defined, body, mut errors) = user_functions(body, "function", surroundings);
        let (content, body, found) =
            body.partial_content(&Schema::new().block("variables", [""; 0]));
        errors.extend(found);
        let scope = Scope::new().with_functions(functions);
        let mut variables = Vec::new();
        for block in &content.blocks {
            let (attributes, found) = block.body.just_attributes();
            errors.extend(found);
            for attribute in attributes {
                match attribute.expression.evaluate(&scope) {
                    Ok(value) => variables.push(((&*attribute.name).into(), value)),
                    Err(found) => errors.extend(found),
                }
            }
        }
        let mut reader = Reader { functions: Arc::new(functions.clone()), errors };
        let spec = reader.only_block(&body, "the root spec");
        match spec {
            Some(spec) if reader.errors.is_empty() => Ok(Self {
                spec,
                variables: (!variables.is_empty()).then(|| variables.into_iter().collect()),
                functions: (!defined.names().is_empty()).then_some(defined),
            }),
            _ => {
                sort(&mut reader.errors);
                Err(reader.errors)
            }
        }
    }

    /// Returns the scope to decode bodies in.
    pub fn scope(&self) -> Scope<'_> {
        let mut scope = Scope::new();
        if let Some(variables) = &self.variables {
            scope = scope.with_variables(variables.clone());
        }
        match &self.functions {
            Some(functions) => scope.with_functions(functions),
            None => scope,
        }
    }
}
