//! What the edit of a resource is about.

use super::{Edit, WHOLE_HOST};

/// These attributes say when a resource is applied, and not what it is.
pub(crate) const ORDERING: [&str; 7] =
    ["before", "contained_in", "depends_on", "notify", "require", "stage", "subscribe"];

/// The other attributes that Puppet gives every resource.
const METAPARAMETERS: [&str; 6] = ["alias", "audit", "loglevel", "noop", "schedule", "tag"];

impl Edit {
    /// The first step of the path after the key.
    pub(crate) fn attribute(&self) -> Option<&str> {
        self.path[self.key.len()..].split('.').nth(1)
    }

    pub(crate) fn class(&self) -> Option<&str> {
        self.key.strip_prefix("Class[")?.strip_suffix(']')
    }

    pub(crate) fn is_of_metaparameter(&self) -> bool {
        self.attribute().is_some_and(|it| ORDERING.contains(&it) || METAPARAMETERS.contains(&it))
    }

    /// For a parameter of a class, returns the key that would set it.
    pub(crate) fn parameter_key(&self) -> Option<String> {
        if self.is_of_metaparameter() {
            return None;
        }
        Some(format!("{}::{}", self.class()?.to_lowercase(), self.attribute()?))
    }

    /// Whether a run may change the resource because of it, and so refresh the subscribers.
    pub(crate) fn may_send_event(&self) -> bool {
        self.key != WHOLE_HOST && !self.drops_resource() && !self.is_of_metaparameter()
    }
}
