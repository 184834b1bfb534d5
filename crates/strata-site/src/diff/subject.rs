//! Reads the key and the path of a resource's edit, to tell what the edit is about.
//!
//! The key is a Puppet reference such as `File[/etc/motd]`, or an address such as
//! `module.net.aws_vpc.main`. The path adds *steps* to it, and the first step is the *attribute*:
//! `File[/etc/motd].mode`.

use strata_value::{Key, Value};

use super::{Change, Edit, Effect, Kind, WHOLE_HOST};

/// The attributes that say when a resource is applied, and not what it is.
pub const ORDERING: [&str; 7] =
    ["before", "contained_in", "depends_on", "notify", "require", "stage", "subscribe"];

/// The other attributes that Puppet gives every resource.
const METAPARAMETERS: [&str; 6] = ["alias", "audit", "loglevel", "noop", "schedule", "tag"];

/// The attributes that describe a file or an account, and play no part in removing it.
const DESCRIPTIVE: [&str; 12] = [
    "comment", "content", "gid", "group", "groups", "mode", "owner", "password", "shell", "source",
    "target", "uid",
];

/// The starts of the keys of files and accounts, in a Puppet catalog and in a bundle.
const FILES_AND_ACCOUNTS: [&str; 6] = ["File[", "User[", "Group[", "file.", "user.", "group."];

/// The arguments of a Terraform backend that say where the state is kept.
const STATE_PLACES: [&str; 7] =
    ["address", "bucket", "container_name", "key", "path", "prefix", "storage_account_name"];

impl Edit {
    /// If the key is the `lifecycle` or the like of a Terraform block, returns the address of that block.
    pub fn block_of_setting(&self) -> Option<&str> {
        block_of_setting(&self.key)
    }

    /// The first step of the path after the key.
    pub fn attribute(&self) -> Option<&str> {
        self.path[self.key.len()..].split('.').nth(1)
    }

    /// The steps of the path after the key.
    pub(crate) fn steps(&self) -> Vec<&str> {
        steps(&self.path[self.key.len()..])
    }

    /// Whether all of a key, a resource or a host is new or gone.
    pub fn is_one_sided(&self) -> bool {
        matches!(self.kind, Kind::Added | Kind::Removed) && self.path == self.key
    }

    /// Whether a host is new or retired.
    pub fn is_of_presence(&self) -> bool {
        self.key == WHOLE_HOST && self.is_one_sided()
    }

    /// Whether it is about a variable of a stack, or the inputs of a Terragrunt unit whose module was not read.
    pub(crate) fn is_of_input(&self) -> bool {
        self.key == "inputs" || self.key.starts_with("var.")
    }

    /// Whether a stack gets a backend, loses it, or gets one of another type or at another place.
    pub(crate) fn moves_state(&self) -> bool {
        let is_backend = self.key == "terraform" && self.attribute() == Some("backend");
        let steps = self.steps();
        // A short path is that of the backend as a whole. A longer one leads to an argument.
        let is_whole_backend = steps.len() <= 2;
        let changes_place = steps.last().is_some_and(|step| STATE_PLACES.contains(step));
        is_backend && self.doubt.is_none() && (is_whole_backend || changes_place)
    }

    /// Whether a resource gets an `ensure` that takes it off the host.
    pub(crate) fn makes_absent(&self) -> bool {
        let ensure = match &self.path[self.key.len()..] {
            ".ensure" => self.new.value(),
            "" => self.new.value().and_then(ensure_of),
            _ => None,
        };
        self.declared.is_absent || is_absent(ensure)
    }

    /// Whether the edit makes no difference to a host. `ensure` is the new `ensure` of its resource.
    ///
    /// Such an edit only reorders a metaparameter, or describes a file or an account that is absent.
    pub fn is_moot(&self, ensure: Option<&Value>) -> bool {
        let only_reorders = self.kind == Kind::Reordered && self.is_of_metaparameter();
        let is_file_or_account = FILES_AND_ACCOUNTS.iter().any(|start| self.key.starts_with(start));
        let is_descriptive = self.attribute().is_some_and(|name| DESCRIPTIVE.contains(&name));
        only_reorders || (is_file_or_account && is_descriptive && is_absent(ensure))
    }

    /// If the resource is a class, returns its name.
    pub fn class(&self) -> Option<&str> {
        self.key.strip_circumfix("Class[", ']')
    }

    /// Whether the attribute is one that every resource has, such as `require` or `tag`.
    pub(crate) fn is_of_metaparameter(&self) -> bool {
        self.attribute().is_some_and(is_metaparameter)
    }

    /// For a parameter of a class, returns the key that would set it.
    pub fn parameter_key(&self) -> Option<String> {
        if self.is_of_metaparameter() {
            return None;
        }
        Some(format!("{}::{}", self.class()?.to_lowercase(), self.attribute()?))
    }
}

impl Change {
    /// Whether a run may change the resource because of it, and so refresh the subscribers.
    pub fn may_send_event(&self) -> bool {
        let edit = &self.edit;
        self.effect != Effect::Inert
            && edit.key != WHOLE_HOST
            && !edit.drops_resource()
            && !edit.is_of_metaparameter()
    }
}

/// Splits the end of a path into steps: `.'a.b'.uid` gives `'a.b'` and `uid`.
pub(super) fn steps(mut rest: &str) -> Vec<&str> {
    let mut steps = Vec::new();
    while let Some(text) = rest.strip_prefix('.') {
        let (step, after) = text.split_at(end_of_step(text).unwrap_or(text.len()));
        steps.push(step);
        rest = after;
    }
    steps
}

/// Finds the dot after the first step of `text`. A step in quotes may contain dots.
fn end_of_step(text: &str) -> Option<usize> {
    let Some(quote @ ('\'' | '"')) = text.chars().next() else { return text.find('.') };
    let length_inside_quotes = text[1..].find(&format!("{quote}."))?;
    Some(length_inside_quotes + 2)
}

fn ensure_of(attributes: &Value) -> Option<&Value> {
    attributes.as_map()?.get(Key::new("ensure"))
}

pub(crate) fn is_metaparameter(name: &str) -> bool {
    ORDERING.contains(&name) || METAPARAMETERS.contains(&name)
}

/// Whether a value of `ensure` takes a resource off the host.
pub fn is_absent(ensure: Option<&Value>) -> bool {
    matches!(ensure.and_then(Value::as_str), Some("absent" | "purged"))
}

/// Returns `File` for `File[/a]`, and `aws_vpc` for `module.net["a.b"].aws_vpc.main`.
pub fn type_of(resource: &str) -> &str {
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

/// If an address is a setting of a block, such as its `lifecycle`, returns the address of the block.
pub(crate) fn block_of_setting(address: &str) -> Option<&str> {
    match address.rsplit_once('.')? {
        (block, "lifecycle" | "provider" | "providers" | "depends_on") => {
            // A resource may have such a name too, as in `aws_iam_role.provider`. Then `block` is only a type, without a name.
            let has_type_and_name = within_module(block).trim_start_matches("data.").contains('.');
            has_type_and_name.then_some(block)
        }
        (module, "terraform") if within_module(address) == "terraform" => Some(module),
        _ => None,
    }
}
