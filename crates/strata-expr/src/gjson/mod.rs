//! GJSON paths, such as `hosts.#(role=="web")#.name|@reverse`.
//!
//! Parse a [`Path`] once and reuse it. [`Path::find`] searches JSON text and preserves its
//! formatting. [`Path::lookup`] searches a [`Value`](strata_value::Value) without serializing it.
//! Both use the same search code.
//!
//! * `parse` turns a path into steps, using `split` and `selector` to find its components.
//! * `search` applies the steps to a `JsonNode`. `scan` reads JSON text as leniently as GJSON does.
//! * `modifier`, `reshape` and `pretty` implement `@name`. `render` and `result` build the result.
//!
//! A malformed path is not an error; it finds nothing. [`Path::warnings`] reports likely typos, and
//! the only errors are exceeded [`Limit`]s. The behavior follows GJSON 1.19, as recorded in
//! `conformance/ccm/gjson.jsonl`.

mod limits;
mod modifier;
mod nearest;
mod node;
mod options;
mod parse;
mod path;
mod pretty;
mod query;
mod render;
mod reshape;
mod result;
mod scalar;
mod scan;
mod search;
mod selector;
mod split;
mod warning;
mod wildcard;

pub use limits::{Limit, MAX_DEPTH, MAX_PATH, MAX_WORK};
pub use path::Path;
pub use warning::Warning;

pub use result::{Found, Type};
