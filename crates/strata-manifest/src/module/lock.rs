//! `strata.lock`, which pins each repository that the modules come from to a commit.

use std::collections::BTreeMap;

use strata_diagnostics::Diagnostic;
use strata_value::{Value, json};

use super::GitSource;
use crate::{Failure, Files};

const FORMAT: &str = "strata-lock/1";
/// The size of the lock file. A larger one is an error.
const MAX_BYTES: u64 = 1 << 20;

/// The content of the lock file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lock {
    /// The full id of each commit.
    pub commits: BTreeMap<GitSource, String>,
}

impl Lock {
    /// The file is in the directory of the root module.
    pub const FILE_NAME: &str = "strata.lock";

    /// Reads the lock file of a root module. Without one, nothing is pinned.
    pub fn read(root_module: &dyn Files) -> Result<Self, Failure> {
        let name = root_module.display(Self::FILE_NAME);
        let invalid = |why: &str| {
            let error = Diagnostic::error("config-lock", format!("cannot read `{name}`: {why}"));
            let hint = "restore it from git, or remove it and run `strata fetch modules`";
            Failure::of_configuration(error.hint(hint))
        };
        let read =
            root_module.read(Self::FILE_NAME, MAX_BYTES).map_err(|it| invalid(&it.message))?;
        let Some(bytes) = read else { return Ok(Self::default()) };
        let text =
            strata_codec::decode(&name, bytes.into_vec()).map_err(Failure::of_configuration)?;
        Self::parse(&text).map_err(invalid)
    }

    fn parse(text: &str) -> Result<Self, &'static str> {
        let Ok(whole) = json::parse(text) else {
            let has_conflict = text.lines().any(|line| line.starts_with("<<<<<<<"));
            return Err(if has_conflict { "it has a merge conflict" } else { "it is not JSON" });
        };
        if string(&whole, "format") != Some(FORMAT) {
            return Err("this version of Strata does not know its `format`");
        }
        let entries = whole.member("repositories").and_then(Value::as_seq);
        let mut lock = Self::default();
        for entry in entries.ok_or("it has no list `repositories`")? {
            let url = string(entry, "url").ok_or("an entry has no `url`")?;
            let source = GitSource::new(url, string(entry, "ref"))?;
            let commit = string(entry, "commit").filter(|id| is_commit(id));
            let commit = commit.ok_or("an entry lacks the full id of its `commit`")?;
            if lock.commits.insert(source, commit.to_owned()).is_some_and(|other| other != commit) {
                return Err("it pins one source to two commits");
            }
        }
        Ok(lock)
    }

    /// Returns the text of the file. Each entry has a line, so that git merges it well.
    pub fn to_text(&self) -> String {
        let mut lines = Vec::new();
        for (GitSource { url, reference }, commit) in &self.commits {
            let reference = reference.as_deref().map_or_else(|| "null".to_owned(), quoted);
            let url = quoted(url);
            lines
                .push(format!(r#"    {{"url": {url}, "ref": {reference}, "commit": "{commit}"}}"#));
        }
        let entries = lines.join(",\n");
        format!("{{\n  \"format\": \"{FORMAT}\",\n  \"repositories\": [\n{entries}\n  ]\n}}\n")
    }
}

/// Git has ids of SHA-1 and of SHA-256.
fn is_commit(id: &str) -> bool {
    [40, 64].contains(&id.len()) && id.bytes().all(|it| matches!(it, b'0'..=b'9' | b'a'..=b'f'))
}

fn string<'v>(object: &'v Value, name: &str) -> Option<&'v str> {
    object.member(name)?.as_str()
}

fn quoted(text: &str) -> String {
    let mut quoted = String::new();
    json::write_string(text, &mut quoted).expect("a string takes any text");
    quoted
}
