//! [`PlannedResource`]: a resource that Terraform would manage. A stack has these where a host has a catalog.

use super::{Location, State};

/// What a stack would manage.
#[derive(Default)]
pub struct PlannedResources {
    pub resources: Vec<PlannedResource>,
    /// Says why there may be more, such as a module that was not fetched.
    pub gaps: Vec<String>,
}

/// One instance of a resource of a stack.
pub struct PlannedResource {
    /// Such as `module.net.aws_subnet.all["a"]`.
    pub address: String,
    /// Where its block is.
    pub location: Option<Location>,
    /// An object without its secrets, and with a placeholder for each unknown value. It may fail instead.
    pub arguments: State,
}
