//! Asks git about a checkout and its remote. Nothing here writes.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};

use super::Present;
use crate::host::{Host, Output};
use crate::problem::{Problem, Result};
use crate::schema::command::Command;
use crate::schema::git::Checkout;
use crate::secret::Text;

/// Answers git from the environment, which other users cannot read. See gitcredentials(7), "Custom helpers".
const HELPER: &str = r#"!f() { printf 'username=%s\npassword=%s\n' "$STRATA_GIT_USERNAME" "$STRATA_GIT_PASSWORD"; }; f"#;

/// The commits that Strata has checked out are not the user's own, even if their branch was rewritten since.
const KNOWN_REFERENCES: &str = "--glob=refs/strata/*";
pub(super) const PREVIOUS: &str = "refs/strata/previous";
/// It is set before the first file is written.
pub(super) const WANTED: &str = "refs/strata/wanted";

/// The program, set up for one checkout or one of its submodules.
#[derive(Clone)]
pub(super) struct Git {
    pub checkout: Checkout,
    pub directory: PathBuf,
    command: Command,
}

/// What `ref` stands for.
#[derive(Clone)]
pub(super) struct Wanted {
    pub commit: String,
    /// Its full name in the remote, unless `ref` is the id.
    pub name: Option<String>,
}

/// By address and `ref`. A branch may move during a run, which must still come to an end.
#[derive(Clone, Default)]
struct Answers(BTreeMap<[String; 2], Wanted>);

impl Git {
    pub(super) fn new(checkout: &Checkout, host: &mut Host) -> Result<Self> {
        let mut command = Command::system("git")
            .args(["-c", "gc.autoDetach=false", "-c", "maintenance.autoDetach=false"])
            .env("GIT_TERMINAL_PROMPT", "0")
            // Otherwise `git status` refreshes the index.
            .env("GIT_OPTIONAL_LOCKS", "0");
        // That gives it the clean environment of an `exec`, without the `GIT_DIR` of a hook.
        command.written = Some(Text::new("git", false));
        command.timeout = Some(checkout.timeout);
        command.environment.extend(checkout.environment.iter().cloned());
        if let Some([username, password]) = &checkout.login {
            // Another server gets nothing after a redirect, and no other helper stores the password.
            let server = checkout.url.split('/').take(3).collect::<Vec<_>>().join("/");
            command = command
                .args([
                    "-c",
                    "credential.helper=",
                    "-c",
                    &format!("credential.{server}.helper={HELPER}"),
                ])
                .env("STRATA_GIT_USERNAME", username.reveal())
                .env("STRATA_GIT_PASSWORD", password.reveal());
        }
        let command = host.command_as(checkout.user.as_deref(), command)?;
        host.locate(&command).map_err(|problem| problem.help("declare the package `git`"))?;
        Ok(Self { checkout: checkout.clone(), directory: checkout.path.clone(), command })
    }

    pub(super) fn of_submodule(&self, path: &str) -> Self {
        Self { directory: self.directory.join(path), ..self.clone() }
    }

    /// Prepares a command in the checkout.
    pub(super) fn inside(&self, arguments: &[&str]) -> Command {
        let above = self.directory.parent().unwrap_or(Path::new("/")).to_string_lossy();
        // Git must not take a repository around the directory for this one.
        let command = self.command.clone().env("GIT_CEILING_DIRECTORIES", &above);
        command.args(["-C", &self.directory.to_string_lossy()]).args(arguments.iter().copied())
    }

    /// Returns `None` if the repository has no commit yet, or was not even made whole.
    pub(super) fn present(&self, host: &Host) -> Result<Option<Present>> {
        let Some(commit) = self.commit(host, "HEAD")? else {
            return Ok(None);
        };
        let origin = line(host.query(&self.inside(&["config", "--local", "remote.origin.url"]))?);
        Ok(Some(Present { commit, origin }))
    }

    /// Returns the id of the commit that a name stands for in the checkout.
    pub(super) fn commit(&self, host: &Host, name: &str) -> Result<Option<String>> {
        let name = format!("{name}^{{commit}}");
        Ok(line(host.query(&self.inside(&["rev-parse", "--quiet", "--verify", &name]))?))
    }

    /// Whether the present commit came from no remote.
    pub(super) fn is_own(&self, host: &Host, commit: &str) -> Result<bool> {
        let arguments =
            ["rev-list", "--max-count=1", commit, "--not", "--remotes", KNOWN_REFERENCES];
        if host.query(&self.inside(&arguments))?.success()?.text.is_empty() {
            return Ok(false);
        }
        // A clone of a tag may have no branch. A local tag proves nothing, because it may be the user's own.
        let is_top = self.directory == self.checkout.path;
        let remote = if is_top { &self.checkout.url } else { "origin" };
        let tags = host.run(&self.inside(&["ls-remote", "--tags", "--", remote]))?;
        Ok(!tags.text.lines().any(|line| line.starts_with(commit)))
    }

    /// Only a branch and a new tag need the server.
    pub(super) fn wanted(&self, host: &mut Host, has_same_origin: bool) -> Result<Wanted> {
        let Checkout { url, reference, .. } = &self.checkout;
        if self.checkout.names_commit() {
            return Ok(Wanted { commit: reference.to_ascii_lowercase(), name: None });
        }
        let tag = format!("refs/tags/{}", reference.trim_start_matches("refs/tags/"));
        if has_same_origin && let Some(commit) = self.commit(host, &tag)? {
            return Ok(Wanted { commit, name: Some(tag) });
        }
        let key = [url.clone(), reference.clone()];
        if let Some(known) = host.caches.get::<Answers>().0.get(&key) {
            return Ok(known.clone());
        }
        let wanted = self.ask_remote(host, &tag)?;
        host.caches.get::<Answers>().0.insert(key, wanted.clone());
        Ok(wanted)
    }

    /// Searches in the order of gitrevisions(7).
    fn ask_remote(&self, host: &Host, tag: &str) -> Result<Wanted> {
        let Checkout { url, reference, .. } = &self.checkout;
        let names = [reference.clone(), tag.to_owned(), format!("refs/heads/{reference}")];
        let peeled = format!("{tag}^{{}}");
        let command =
            self.command.clone().args(["ls-remote", "--", url, &peeled]).args(names.clone());
        let output = host.run(&command)?.success().map_err(|problem| Problem {
            message: format!("cannot ask `{url}` for `{reference}`"),
            ..problem
        })?;
        let listed: BTreeMap<_, _> = output
            .text
            .lines()
            .filter_map(|it| it.split_once('\t'))
            .map(|(id, name)| (name, id))
            .collect();
        for name in names {
            // An annotated tag is an object of its own, which points to the commit.
            if let Some(id) = listed.get(&*format!("{name}^{{}}")).or(listed.get(&*name)) {
                return Ok(Wanted { commit: (*id).to_owned(), name: Some(name) });
            }
        }
        Err(Problem::new(format!("`{url}` has no `{reference}`"))
            .help("name a tag, a branch, or the full id of a commit"))
    }
}

/// Keeps git from reading a path as a pattern (gitglossary(7), "pathspec").
pub(super) fn literal(path: &str) -> String {
    format!(":(literal){path}")
}

/// Returns the answer of a command that fails if there is none.
fn line(output: Output) -> Option<String> {
    Some(output.success().ok()?.text.trim().to_owned())
}

impl fmt::Display for Wanted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.7}", self.commit)?;
        let Some(name) = &self.name else { return Ok(()) };
        let short = name.strip_prefix("refs/tags/").or(name.strip_prefix("refs/heads/"));
        write!(f, " ({})", short.unwrap_or(name))
    }
}
