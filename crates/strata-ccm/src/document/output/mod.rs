//! Forms in which resolved data is given out (`behaviour.md` section 14).

mod env;
mod plain;
mod query;
mod whole;

pub use env::{Quoting, env};
pub use plain::plain_data;
pub use query::{nothing_found, query};
pub use whole::whole_numbers;
