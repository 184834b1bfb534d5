//! Promises that span all resource types.

mod converged;
mod idle;
mod killed;
mod killed_types;
mod random;
mod rollbacks;
mod secrets;
mod true_plan;
mod undone;

/// Writes a resource in HCL. `; ` separates its attributes.
pub(crate) fn resource(id: &str, attributes: &str) -> String {
    let (ty, name) = id.split_once('.').unwrap();
    format!("resource {ty:?} {name:?} {{\n{}\n}}\n", attributes.replace("; ", "\n"))
}
