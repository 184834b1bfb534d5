//! [`Edit`]: one difference between two values, and how to hide its values.
//!
//! If `users.alice.shell` goes from `sh` to `zsh`, the edit has the *key* `users`, the *path*
//! `users.alice.shell`, and the two strings. It says nothing about hosts or files, so all hosts
//! with the same difference have equal edits.

use strata_files::OldAndNew;
use strata_value::Value;

use super::attributes::hidden_secret;
use super::declared::Declared;
use super::printed_path::{MemberName, TypedKey};
use super::{Excerpt, ResourceFate};
use crate::model::State;

/// One difference between two values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Edit {
    /// The root key. It is `MODULE::*` for all keys of a module, and `*` for the whole host.
    ///
    /// In [`Diff::resources`](super::Diff::resources), it is a reference such as `File[/etc/motd]`, and the path goes on to an attribute.
    pub key: String,
    /// The root key and the steps into its value, such as `users.alice.shell`.
    pub path: String,
    pub kind: Kind,
    /// The old value at the path, or the member that a list loses.
    pub old: State,
    /// The new value at the path, or the member that a list gains.
    pub new: State,
    /// Numbers the equal members that a list gains or loses, so that their edits stay distinct.
    pub repeat: usize,
    /// For a resource, the changed root key that makes it change.
    pub cause: Option<String>,
    /// For a resource or a sample, why the change is not certain.
    pub doubt: Option<String>,
    /// Whether `old` and `new` hold only the lines in which two texts differ.
    pub is_excerpt: bool,
    /// For a text in a catalog, the changed lines with their context. If the values are left out
    /// because they differ by host, these are the lines of the first host.
    pub excerpt: Excerpt,
    /// How it relates to the other edits of its hosts.
    pub role: Role,
    /// For Terraform, what happens to the object.
    pub fate: Option<ResourceFate>,
    /// Whether the key is a resource rather than a root key.
    pub is_of_resource: bool,
    /// Whether the key is the name of a file or the like, so that its dots do not separate steps.
    pub is_of_file: bool,
    /// For a new resource, its attributes.
    pub declared: Declared,
    /// The names to show instead of the list positions in the path.
    pub member_names: Vec<MemberName>,
    /// The keys in the path that need another spelling when it is printed.
    pub typed_keys: Vec<TypedKey>,
}

/// Tells apart several edits that describe the same change to a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// No other edit describes the change.
    Own,
    /// Another edit describes it better. For example, the edit of a file makes the edit of its
    /// fragment redundant, and also the edit of a defined type that passes the text on.
    Repeated,
    /// The edit is about a file that the agent assembles from fragments. No resource of the catalog has that content.
    Assembled,
}

/// The kinds of [`Edit`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    /// A key, an entry of a map, or a host is new.
    Added,
    /// A key, an entry of a map, or a host is gone.
    Removed,
    /// A value is replaced.
    Changed,
    /// A list gains a member.
    MemberAdded,
    /// A list loses a member.
    MemberRemoved,
    /// The members that a list keeps are in another order. The edit has no values.
    Reordered,
    /// The lookup fails now, or fails in another way.
    Fails,
    /// The lookup failed, and succeeds now.
    Recovers,
    /// A broken file prevents the comparison on both sides.
    StillFails,
}

/// The key of an edit that concerns a whole host.
pub const WHOLE_HOST: &str = "*";

impl Edit {
    /// Returns an edit of a whole key, as opposed to a path into its value.
    pub fn whole(key: &str, kind: Kind, old: State, new: State) -> Self {
        Self {
            key: key.to_owned(),
            path: key.to_owned(),
            kind,
            old,
            new,
            repeat: 0,
            cause: None,
            doubt: None,
            is_excerpt: false,
            excerpt: Excerpt::default(),
            role: Role::Own,
            fate: None,
            is_of_resource: false,
            is_of_file: false,
            declared: Declared::default(),
            member_names: Vec::new(),
            typed_keys: Vec::new(),
        }
    }

    /// Returns the edit for a whole host or module whose lookups fail on at least one side.
    pub fn of_failure(key: &str, old: State, new: State) -> Self {
        let kind = match (old.error(), new.error()) {
            (Some(old), Some(new)) if old.is_like(new) => Kind::StillFails,
            (_, Some(_)) => Kind::Fails,
            (_, None) => Kind::Recovers,
        };
        Self::whole(key, kind, old, new)
    }

    /// Whether the edit has a value, or a path into one.
    pub(crate) fn shows_data(&self) -> bool {
        self.values().next().is_some() || self.path != self.key
    }

    /// Lists its old and new value, and the attributes of a new resource.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.old.value().into_iter().chain(self.new.value()).chain(&self.declared.attributes)
    }

    /// Whether a whole resource leaves a catalog or a bundle. That by itself removes nothing from a host.
    ///
    /// The caller must know that the key is not a root key of the data.
    pub fn drops_resource(&self) -> bool {
        self.kind == Kind::Removed
            && self.path == self.key
            && self.key != WHOLE_HOST
            && !self.key.starts_with("output.")
    }

    /// Sets the values to the changed lines of the excerpt, if the edit [is one](Self::is_excerpt).
    pub fn take_lines(&mut self) {
        if self.is_excerpt {
            let OldAndNew { old: lost, new: gained } = self.excerpt.texts();
            self.old = State::Value(Value::string(lost));
            self.new = State::Value(Value::string(gained));
        }
    }

    /// Replaces both values with a secret, and drops the other fields that may show them.
    pub(crate) fn hide_values(&mut self) {
        self.excerpt = Excerpt::default();
        self.declared.attributes = None;
        self.member_names.clear();
        self.old = self.old.map(|_| hidden_secret());
        self.new = self.new.map(|_| hidden_secret());
    }

    /// Returns the edit as it would be if its whole key were a secret.
    pub(crate) fn as_secret(&self) -> Self {
        let is_inside_value =
            self.path != self.key || matches!(self.kind, Kind::MemberAdded | Kind::MemberRemoved);
        let hidden = if is_inside_value {
            // The key has a value on both sides, even if the part at the path is new or gone.
            let state = State::Value(hidden_secret());
            Self::whole(&self.key, Kind::Changed, state.clone(), state)
        } else {
            let old = self.old.map(|_| hidden_secret());
            let new = self.new.map(|_| hidden_secret());
            Self::whole(&self.key, self.kind, old, new)
        };
        Self { doubt: self.doubt.clone(), ..hidden }
    }
}
