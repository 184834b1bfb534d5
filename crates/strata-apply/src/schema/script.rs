//! The properties of a `script`.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use strata_value::Value;

use super::Desired;
use super::account::Database;
use super::claims::{Assignment, Claims, Declared, Thing};
use super::command::{DEFAULT_DIRECTORY, read_environment_and_path, read_user};
use crate::properties::{Properties, scalar};
use crate::secret::Text;

#[derive(Clone)]
pub(crate) struct Script {
    pub(crate) name: String,
    /// What `get` should print, without the newlines at its end. It is empty if the thing is to be absent.
    pub(crate) state: Text,
    pub(crate) commands: Commands,
}

/// All that it takes to read and change the thing. A host's record keeps it for the undo.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Commands {
    pub(crate) get: String,
    pub(crate) set: String,
    pub(crate) remove: Option<String>,
    /// Whether any of the three has a secret.
    pub(crate) are_secret: bool,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) is_environment_secret: bool,
    /// The file of which the state is a part.
    pub(crate) file: Option<PathBuf>,
    pub(crate) directory: Option<PathBuf>,
    pub(crate) timeout: Option<Duration>,
    pub(crate) user: Option<String>,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.require_public("name");
    p.require("get");
    let is_present = p.is_present();
    for name in if is_present { &["state", "set"][..] } else { &["remove"] } {
        p.require(name);
    }
    let state = p.parse("state", "a string, a number or a boolean", scalar);
    if is_present && state.as_deref().is_some_and(|state| without_newlines(state).is_empty()) {
        let help =
            "an empty output of `get` means that the thing is absent; set `ensure = \"absent\"`";
        p.invalid("state", "`state` is empty", help);
    }
    let state = state.filter(|_| is_present).unwrap_or_default();
    let mut line = |name| p.text(name).map(|line| line.reveal().to_owned());
    let commands = Commands {
        get: line("get").unwrap_or_default(),
        set: line("set").unwrap_or_default(),
        remove: line("remove"),
        are_secret: ["get", "set", "remove"].iter().any(|name| p.is_secret(name)),
        environment: read_environment_and_path(p),
        is_environment_secret: p.is_secret("environment"),
        file: p.absolute_path("file"),
        directory: p.absolute_path("cwd"),
        timeout: p.duration("timeout"),
        user: read_user(p),
    };
    p.note_default("cwd", Value::text(DEFAULT_DIRECTORY));
    let state = Text::new(without_newlines(&state), p.is_secret("state"));
    Box::new(Script { name: p.name(), state, commands })
}

/// Drops the newlines at the end, as `$(…)` does in a shell.
pub(crate) fn without_newlines(text: &str) -> &str {
    text.trim_end_matches('\n')
}

impl Declared for Script {
    fn claims(&self) -> Claims {
        let assignment = Assignment {
            key: vec!["script".to_owned(), self.name.clone()],
            value: Some(self.state.reveal().to_owned()),
        };
        let user = self.commands.user.clone().map(|name| Thing::Account(Database::Users, name));
        Claims { sets: Some(assignment), ..Claims::default() }
            .needing(self.commands.file.clone().map(Thing::Path))
            .needing(self.commands.directory.clone().map(Thing::Path))
            .needing(user)
    }
}
