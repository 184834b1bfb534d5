//! Evaluates the `unit` and `stack` blocks of one stack file.
//!
//! The paths of all blocks come first, because `values` and `autoinclude` may read them as `unit.NAME.path`.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, below};
use strata_value::{Key, Map, Value};

use super::autoinclude::Autoinclude;
use super::file::{Block, invalid};
use super::frame::Frame;
use super::instances::Instances;
use super::{STACK_DIRECTORY, bool_member, resolved};
use crate::configuration::object;

/// One instance of a `unit` or a `stack` block.
#[derive(Clone)]
pub(super) struct Declaration {
    pub is_stack: bool,
    /// The absolute path of the copy.
    pub destination: String,
    pub source: Value,
    /// Whether a relative `source` starts at the original of the stack file, and not at its copy.
    pub starts_at_original: bool,
    /// Without any, the template's own file of values applies.
    pub values: Option<Value>,
    pub autoinclude: Option<Autoinclude>,
}

/// A block, and the frame of the file that has it. The `autoinclude` of a stack adds blocks of another file.
pub(super) type BlockInFrame<'b> = (&'b Block, &'b Frame);

pub(super) fn is_component(block: &Block) -> bool {
    matches!(block.kind.as_str(), Some("unit" | "stack"))
}

/// Defines `unit` and `stack` in the frame of the stack file in `directory`, for its `blocks`.
pub(super) fn with_paths(
    frame: &Frame,
    blocks: &[BlockInFrame<'_>],
    directory: &str,
) -> Result<Frame, Diagnostics> {
    let mut frame = frame.clone();
    for kind in ["unit", "stack"] {
        let mut paths = Vec::new();
        for (block, own) in blocks.iter().filter(|(block, _)| block.kind == Key::new(kind)) {
            let value = own.for_instances(block, |instance| {
                let path = destination(block, instance, directory)?;
                Ok(object([("path", path.map_or_else(Value::dynamic, Value::string))]))
            })?;
            paths.extend(block.label.map(|label| (label, value)));
        }
        frame.define(kind, Value::object(Map::from_iter(paths)));
    }
    Ok(frame)
}

/// Evaluates the blocks of the stack file in `directory`. Returns `None` if its components are unknown.
pub(super) fn of_blocks(
    blocks: &[BlockInFrame<'_>],
    directory: &str,
) -> Result<Option<Vec<Declaration>>, Diagnostics> {
    let mut declarations: Vec<Declaration> = Vec::new();
    for &(block, frame) in blocks {
        let frames = match frame.instances(block)? {
            Instances::One => vec![frame.clone()],
            Instances::ByKey(all) => all.into_iter().map(|(_, frame)| frame).collect(),
            Instances::Unknown(_) => return Ok(None),
        };
        for frame in frames {
            match frame.attribute(block, "enabled")? {
                Some(flag) if flag.contains_unknown() => return Ok(None),
                Some(flag) if flag.as_bool() == Some(false) => continue,
                _ => {}
            }
            let Some(destination) = destination(block, &frame, directory)? else { return Ok(None) };
            if declarations.iter().any(|earlier| earlier.destination == destination) {
                return Err(invalid(
                    block.span,
                    "two blocks have this `path`",
                    "change one of them",
                ));
            }
            declarations.push(Declaration::of(block, &frame, destination)?);
        }
    }
    Ok(Some(declarations))
}

impl Declaration {
    fn of(block: &Block, frame: &Frame, destination: String) -> Result<Self, Diagnostics> {
        let attributes = Value::object(frame.body(&block.body)?);
        let Some(source) = attributes.member("source") else {
            return Err(invalid(block.span, "the block lacks `source` or `path`", "set both"));
        };
        Ok(Self {
            is_stack: block.kind == Key::new("stack"),
            destination,
            source: source.clone(),
            starts_at_original: bool_member(&attributes, "update_source_with_cas") == Some(true),
            values: attributes.member("values").cloned(),
            autoinclude: block.autoinclude.as_ref().map(|body| frame.autoinclude(Arc::clone(body))),
        })
    }
}

/// Returns the absolute path of the copy, or `None` if it is unknown.
fn destination(
    block: &Block,
    frame: &Frame,
    directory: &str,
) -> Result<Option<String>, Diagnostics> {
    let Some(path) = frame.attribute(block, "path")? else {
        return Err(invalid(block.span, "the block lacks `source` or `path`", "set both"));
    };
    let parent = match frame.attribute(block, "no_dot_terragrunt_stack")? {
        Some(flag) if flag.contains_unknown() => return Ok(None),
        Some(flag) if flag.as_bool() == Some(true) => directory.to_owned(),
        _ => resolved(directory, STACK_DIRECTORY),
    };
    let Some(path) = path.as_str() else { return Ok(None) };
    let destination = resolved(&parent, path);
    if path::is_absolute(path) || below(&parent, &destination).is_none() {
        let hint = "write a relative path without `..`";
        return Err(invalid(block.span, "the `path` leads out of the stack", hint));
    }
    Ok(Some(destination))
}
