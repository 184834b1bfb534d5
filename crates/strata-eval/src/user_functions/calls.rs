//! Recursion limits for user-defined functions.

use std::cell::Cell;

use super::definition::Definition;
use crate::FunctionError;

/// The maximum total expression depth of nested calls, which bounds the stack. Each call adds four
/// levels, so simple functions can nest about 100 deep. Deeper calls are an error.
pub const MAX_CALL_LEVELS: u32 = 512;

/// The maximum number of calls to user-defined functions that one outermost call can trigger. More
/// are an error.
pub const MAX_CALLS: u32 = 100_000;

/// The levels that a call adds to the depth of its expression.
const OWN_LEVELS: u32 = 4;

/// The calls in progress on this thread.
#[derive(Clone, Copy, Default)]
struct Calls {
    levels: u32,
    /// The number of calls since the outermost one started.
    count: u32,
}

thread_local! {
    static CALLS: Cell<Calls> = const { Cell::new(Calls { levels: 0, count: 0 }) };
}

/// A guard for a call in progress.
pub(super) struct Call {
    levels: u32,
}

impl Call {
    pub(super) fn begin(definition: &Definition) -> Result<Self, FunctionError> {
        let now = CALLS.get();
        let levels = definition.result.depth() + OWN_LEVELS;
        let next = Calls {
            levels: now.levels + levels,
            count: if now.levels == 0 { 1 } else { now.count + 1 },
        };
        let limit = if next.levels > MAX_CALL_LEVELS {
            format!(
                "calls to user-defined functions are nested more than {MAX_CALL_LEVELS} expressions deep"
            )
        } else if next.count > MAX_CALLS {
            format!("one call triggers more than {MAX_CALLS} calls to user-defined functions")
        } else {
            CALLS.set(next);
            return Ok(Self { levels });
        };
        let hint = "both branches of a conditional are evaluated, so end the recursion with a `for` over an empty list";
        Err(FunctionError::new(limit).hint(hint))
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        let now = CALLS.get();
        CALLS.set(Calls { levels: now.levels - self.levels, ..now });
    }
}
