//! Finds the *autoinclude* of a unit: settings that are merged over its own (Terragrunt, "`autoinclude`").
//!
//! A stack file has them in a block, which Terragrunt evaluates there and writes to a file beside the unit. Only
//! `dependency` is left for the unit. So the block gets the variables of the stack file, and that one of the unit.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Files as _;
use strata_value::Map;

use super::file::TerragruntFile;
use super::frame::Frame;
use super::functions::FunctionContext;
use super::resolved;
use super::session::Session;

const FILE: &str = "terragrunt.autoinclude.hcl";

/// The `autoinclude` block of one instance of a `unit`.
#[derive(Clone)]
pub(super) struct Autoinclude {
    pub body: Arc<TerragruntFile>,
    /// The directory of the stack file.
    pub directory: String,
    pub variables: Map,
}

/// Returns the frame of the autoinclude of the unit in a directory, if it has one.
pub(super) fn frame(session: &Arc<Session>, directory: &str) -> Result<Option<Frame>, Diagnostics> {
    let copies = session.copies.as_ref();
    if let Some(block) = copies.and_then(|it| it.autoinclude_in(&session.user_path(directory))) {
        let context = FunctionContext::new(session, &block.directory, Vec::new());
        let Autoinclude { body, directory, variables } = block.clone();
        return Ok(Some(Frame::of_code(body, directory, variables, context)));
    }
    let path = resolved(directory, FILE);
    if directory != session.unit_directory || !session.exists(&path) {
        return Ok(None);
    }
    Frame::new(&path, FunctionContext::new(session, directory, Vec::new())).map(Some)
}
