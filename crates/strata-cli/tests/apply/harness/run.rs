//! The result of a program.

use std::fmt;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Child, Command, Output};

use serde_json::Value as Json;

#[derive(Clone, Debug)]
pub(crate) struct Run {
    /// After a signal, 128 plus its number.
    pub(crate) status: i32,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl Run {
    pub(crate) fn of(command: &mut Command) -> Self {
        command.output().unwrap_or_else(|error| panic!("{command:?}: {error}")).into()
    }

    pub(crate) fn wait(child: Child) -> Self {
        child.wait_with_output().unwrap().into()
    }

    #[track_caller]
    pub(crate) fn exits(self, status: i32) -> Self {
        assert!(self.status == status, "expected status {status}, got {self}");
        self
    }

    /// Asserts that standard output or standard error contains a string.
    #[track_caller]
    pub(crate) fn says(self, text: &str) -> Self {
        let is_said = self.stdout.contains(text) || self.stderr.contains(text);
        assert!(is_said, "expected {text:?}, got {self}");
        self
    }

    pub(crate) fn events(&self) -> Vec<Json> {
        self.objects().filter(|object| object["resource"].is_string()).collect()
    }

    #[track_caller]
    pub(crate) fn event(&self, id: &str) -> Json {
        let Some(event) = self.objects().find(|event| event["resource"] == id) else {
            panic!("expected an event for {id}, got {self}");
        };
        event
    }

    /// Lists the resources that have a flag, such as `changed`, in order.
    pub(crate) fn ids(&self, flag: &str) -> Vec<String> {
        let events = self.objects().filter(|event| event[flag] == true);
        events.map(|event| event["resource"].as_str().unwrap().to_owned()).collect()
    }

    pub(crate) fn summary(&self) -> Json {
        let summary = self.objects().find_map(|object| object.get("summary").cloned());
        summary.unwrap_or_else(|| panic!("expected a summary, got {self}"))
    }

    fn objects(&self) -> impl Iterator<Item = Json> {
        self.stdout.lines().map(|line| serde_json::from_str(line).expect(line))
    }
}

impl From<Output> for Run {
    fn from(Output { status, stdout, stderr }: Output) -> Self {
        let [stdout, stderr] = [stdout, stderr].map(|bytes| String::from_utf8_lossy(&bytes).into());
        let status = status.code().unwrap_or_else(|| 128 + status.signal().unwrap());
        Self { status, stdout, stderr }
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "status {}\n{}{}", self.status, self.stdout, self.stderr)
    }
}
