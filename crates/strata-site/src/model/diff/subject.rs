//! What the edit of a resource is about.

use strata_value::Value;

use super::{Change, Edit, Effect, Kind, WHOLE_HOST};

/// These attributes say when a resource is applied, and not what it is.
pub(crate) const ORDERING: [&str; 7] =
    ["before", "contained_in", "depends_on", "notify", "require", "stage", "subscribe"];

/// The other attributes that Puppet gives every resource.
const METAPARAMETERS: [&str; 6] = ["alias", "audit", "loglevel", "noop", "schedule", "tag"];

/// These describe a file or an account, and play no part in removing it.
const DESCRIPTIVE: [&str; 12] = [
    "comment", "content", "gid", "group", "groups", "mode", "owner", "password", "shell", "source",
    "target", "uid",
];

impl Edit {
    /// If the key is the `lifecycle` or the like of a Terraform block, returns the address of that block.
    pub fn block_of_setting(&self) -> Option<&str> {
        block_of_setting(&self.key)
    }

    /// The first step of the path after the key.
    pub(crate) fn attribute(&self) -> Option<&str> {
        self.path[self.key.len()..].split('.').nth(1)
    }

    /// The steps of the path after the key.
    pub(crate) fn steps(&self) -> Vec<&str> {
        steps(&self.path[self.key.len()..])
    }

    /// Whether all of a key, a resource or a host is new or gone.
    pub(crate) fn is_one_sided(&self) -> bool {
        matches!(self.kind, Kind::Added | Kind::Removed) && self.path == self.key
    }

    /// Whether a host is new or retired.
    pub(crate) fn is_of_presence(&self) -> bool {
        self.key == WHOLE_HOST && self.is_one_sided()
    }

    /// Whether a resource gets an `ensure` that takes it off the host.
    pub(crate) fn makes_absent(&self) -> bool {
        let ensure = match &self.path[self.key.len()..] {
            ".ensure" => self.new.value(),
            "" => {
                self.new.value().and_then(|it| it.as_map()?.get(strata_value::Key::new("ensure")))
            }
            _ => None,
        };
        self.declared.is_absent || is_absent(ensure)
    }

    /// Whether it only reorders relationships, or describes a resource that the new `ensure` removes.
    pub(crate) fn is_moot(&self, ensure: Option<&Value>) -> bool {
        let is_plain = ["File[", "User[", "Group[", "file.", "user.", "group."]
            .iter()
            .any(|it| self.key.starts_with(it));
        let is_descriptive = self.attribute().is_some_and(|it| DESCRIPTIVE.contains(&it));
        self.kind == Kind::Reordered && self.is_of_metaparameter()
            || is_plain && is_descriptive && is_absent(ensure)
    }

    pub(crate) fn class(&self) -> Option<&str> {
        self.key.strip_prefix("Class[")?.strip_suffix(']')
    }

    pub(crate) fn is_of_metaparameter(&self) -> bool {
        self.attribute().is_some_and(is_metaparameter)
    }

    /// For a parameter of a class, returns the key that would set it.
    pub(crate) fn parameter_key(&self) -> Option<String> {
        if self.is_of_metaparameter() {
            return None;
        }
        Some(format!("{}::{}", self.class()?.to_lowercase(), self.attribute()?))
    }
}

impl Change {
    /// Whether a run may change the resource because of it, and so refresh the subscribers.
    pub(crate) fn may_send_event(&self) -> bool {
        let edit = &self.edit;
        self.effect != Effect::Inert
            && edit.key != WHOLE_HOST
            && !edit.drops_resource()
            && !edit.is_of_metaparameter()
    }
}

/// Splits the end of a path: `.'a.b'.uid` gives `'a.b'` and `uid`.
pub(super) fn steps(mut rest: &str) -> Vec<&str> {
    let mut steps = Vec::new();
    while let Some(text) = rest.strip_prefix('.') {
        let end = match text.chars().next() {
            Some(quote @ ('\'' | '"')) => text[1..].find(&format!("{quote}.")).map(|at| at + 2),
            _ => text.find('.'),
        };
        let (step, after) = text.split_at(end.unwrap_or(text.len()));
        steps.push(step);
        rest = after;
    }
    steps
}

pub(crate) fn is_metaparameter(name: &str) -> bool {
    ORDERING.contains(&name) || METAPARAMETERS.contains(&name)
}

pub(crate) fn is_absent(ensure: Option<&Value>) -> bool {
    matches!(ensure.and_then(Value::as_str), Some("absent" | "purged"))
}

/// Returns `File` for `File[/a]`, and `aws_vpc` for `module.net["a.b"].aws_vpc.main`.
pub(crate) fn type_of(resource: &str) -> &str {
    within_module(resource).split(['.', '[']).next().unwrap_or(resource)
}

/// Returns an address without the calls of modules at its start.
pub(crate) fn within_module(mut resource: &str) -> &str {
    while let Some(call) = resource.strip_prefix("module.") {
        let end_of_name = call.find(['.', '[']).unwrap_or(call.len());
        let separator = if call[end_of_name..].starts_with('[') { "]." } else { "." };
        let Some((_, inner)) = call.split_once(separator) else { break };
        resource = inner;
    }
    resource
}

/// For the address of a block's `lifecycle` or the like, returns that of the block.
pub(crate) fn block_of_setting(address: &str) -> Option<&str> {
    match address.rsplit_once('.')? {
        // A resource may have such a name too.
        (block, "lifecycle" | "provider" | "providers" | "depends_on") => {
            within_module(block).trim_start_matches("data.").contains('.').then_some(block)
        }
        (module, "terraform") if within_module(address) == "terraform" => Some(module),
        _ => None,
    }
}
