//! Handles of resources.

use crate::layers::Handles;
use strata_value::{Kind, Value};

use super::carried::Carried;
use super::keys::KEYS;
use super::run::Run;

/// The handles that an expression may return: those of the resources that it refers to. An equal object
/// from a data file is not a handle, since nothing would wait for the resource.
pub(super) struct Carrying<'c, 'r> {
    pub(super) run: &'c Run<'r>,
    /// The resources that the expression refers to.
    pub(super) carried: &'c Carried,
}

impl Handles for Carrying<'_, '_> {
    fn is_handle(&self, value: &Value, resource_type: &str) -> bool {
        let shown = value.reveal(value.marks());
        let Kind::Object(map) = shown.kind() else { return false };
        let id = map.get(KEYS.id).and_then(Value::as_str);
        let Some(at) = id.and_then(|id| self.run.by_id.get(id)) else { return false };
        let made = &self.run.resources[*at];
        self.carried.list().binary_search(&(*at as u32)).is_ok() && {
            made.resource.ty.as_str() == Some(resource_type) && made.handle == shown
        }
    }
}
