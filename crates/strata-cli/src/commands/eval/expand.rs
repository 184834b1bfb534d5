//! `--expand`: each instance of each resource, with its arguments.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_terraform::ItemKind;
use strata_value::{Key, Map, Value};

use super::Args;
use super::unknown::Unknown;
use crate::evaluation::replace_unknown;

/// Returns the instances by their addresses, and the warnings. An instance that fails is left out, and has
/// its errors among those.
pub(super) fn instances(
    args: &Args,
    sources: &Arc<SourceMap>,
) -> Result<(Value, Diagnostics), Diagnostics> {
    let directory = Path::new(args.input.as_deref().unwrap_or("."));
    let stack = args.module.stack(directory, sources)?;
    let (items, mut messages) = stack.items(args.variables.load(sources)?)?;
    let mut unknown = Unknown::new(args);
    let mut entries = Vec::new();
    for item in items.iter().filter(|it| it.kind == ItemKind::Block) {
        match &item.value {
            Ok(value) => {
                let shown =
                    replace_unknown(value, &mut |path, _| unknown.placeholder(item.causes(path)));
                entries.push((Key::new(&item.address), shown));
            }
            Err(errors) => errors.iter().for_each(|error| messages.push_once(error.clone())),
        }
    }
    messages.extend(unknown.messages());
    Ok((unknown.rest_of(Value::object(Map::from_iter(entries))), messages))
}
