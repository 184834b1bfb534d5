//! The blocks of a Terraform file that can have no instance. Terraform does not evaluate those.
//!
//! An optional part is usually written like this, and `var.backup.bucket` fails where it is left out:
//!
//! ```hcl
//! resource "aws_s3_bucket" "backup" {
//!   count  = var.backup == null ? 0 : 1
//!   bucket = var.backup.bucket
//! }
//! ```

use std::ops::Range;

use strata_diagnostics::SourceFile;
use strata_syntax::schema::Schema;
use strata_terraform::Expression;
use strata_value::{Map, Type, Value, convert};

use super::repeated::RepeatedBlock;
use crate::evaluation::Context;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Instances {
    Some,
    /// Their number depends on a value that only Terraform knows.
    Unknown,
    None,
}

/// The blocks that have no instance, or perhaps none.
#[derive(Default)]
pub(super) struct OptionalBlocks {
    /// Outer blocks come before those in them.
    blocks: Vec<OptionalBlock>,
}

struct OptionalBlock {
    range: Range<usize>,
    /// The expression that decides. It is evaluated in any case.
    switch: Range<usize>,
    instances: Instances,
}

impl OptionalBlocks {
    /// Also defines the names that differ between instances.
    pub(super) fn find(
        all: &[RepeatedBlock<'_>],
        file: &SourceFile,
        context: &mut Context,
    ) -> Self {
        context.add_instance_names(all.iter().filter_map(|block| block.iterator.as_ref()));
        let blocks = all.iter().filter_map(|block| OptionalBlock::of(block, file, context));
        Self { blocks: blocks.collect() }
    }

    pub(super) fn overlap(&self, range: &Range<usize>) -> bool {
        self.blocks.iter().any(|it| it.range.start < range.end && range.start < it.range.end)
    }

    /// Says whether Terraform evaluates the expression that starts at `offset`.
    pub(super) fn instances_at(&self, offset: usize) -> Instances {
        let mut instances = Instances::Some;
        for block in &self.blocks {
            let is_inside = block.range.contains(&offset) && !block.switch.contains(&offset);
            if is_inside && instances != Instances::None {
                instances = block.instances;
            }
        }
        instances
    }
}

impl OptionalBlock {
    fn of(block: &RepeatedBlock<'_>, file: &SourceFile, context: &mut Context) -> Option<Self> {
        let schema = Schema::new().optional("count").optional("for_each");
        let (found, ..) = block.body.partial_content(&schema.block("lifecycle", [""; 0]));
        let mut switches = found.attributes;
        for lifecycle in &found.blocks {
            // OpenTofu's way to leave a block out.
            let (inner, ..) = lifecycle.body.partial_content(&Schema::new().optional("enabled"));
            switches.extend(inner.attributes);
        }
        let switch = switches.first()?;
        let syntax = switch.expression?;
        // An error here is reported with those of the other attributes.
        let value = context.evaluate(&Expression::new(syntax, file)).ok()?.unmark().0;
        let instances = match &switch.name {
            _ if !value.is_known() => Instances::Unknown,
            name if is_off(name, &value) => Instances::None,
            _ => return None,
        };
        Some(Self { range: block.range.clone(), switch: syntax.range(), instances })
    }
}

fn is_off(switch: &str, value: &Value) -> bool {
    match switch {
        "count" => convert(value, &Type::Number).is_ok_and(|count| count == Value::int(0)),
        "enabled" => convert(value, &Type::Bool).is_ok_and(|it| it.as_bool() == Some(false)),
        _ => {
            value.as_seq().is_some_and(|all| all.is_empty())
                || value.as_map().is_some_and(Map::is_empty)
        }
    }
}
