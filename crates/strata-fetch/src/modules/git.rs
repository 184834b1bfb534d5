//! Fetches one commit with the user's `git`, and so with their keys, credential helpers and `insteadOf` rules.

use std::collections::HashMap;
use std::path::Path;
use std::process::Command;
use std::{env, fs, io};

use base64ct::{Base64, Encoding as _};
use percent_encoding::percent_decode_str;
use strata_diagnostics::one_line;
use strata_puppet::dependencies::{Dependencies, Reference};
use strata_sources::git;

use super::{Job, Resolved};
use crate::{Result, cannot_write, failure};

/// Other protocols, such as `ext`, run a command that the address names.
const PROTOCOLS: &str = "file:git:http:https:ssh";

/// A repository to fetch from.
pub(super) struct Remote<'r> {
    job: Job<'r>,
    /// Without the user and the password of a web address.
    url: String,
    /// The header that has them instead. It reaches git through its environment.
    authorization: Option<String>,
}

/// What a name stands for.
pub(super) struct Target {
    /// What to ask the remote for.
    pub name: String,
    /// `None` if only a fetch can tell.
    pub commit: Option<String>,
    pub is_pinned: bool,
}

pub(super) fn fetch(
    job: Job<'_>,
    url: &str,
    reference: &Reference,
    fallback: Option<&str>,
) -> Result<Resolved> {
    let mut names = match reference {
        Reference::Named(name) => vec![name.clone()],
        Reference::ControlBranch => Vec::from_iter(control_branch(job.home)),
        // r10k 3 tries `master` first, but r10k 4 has no such default.
        _ if fallback.is_some() => Vec::new(),
        Reference::Default => vec!["master".to_owned()],
    };
    names.extend(fallback.map(str::to_owned));
    if *reference == Reference::Default && fallback.is_none() {
        // r10k 3 stops without `master`, while g10k takes the default branch.
        names.push("HEAD".to_owned());
    }
    let remote = Remote::new(url, job);
    let references = remote.references()?;
    for (at, name) in names.iter().enumerate() {
        let Some(target) = Target::of(name, &references) else { continue };
        let Some(commit) = remote.install(&target)? else { continue };
        let is_pinned = target.is_pinned && at == 0 && matches!(reference, Reference::Named(_));
        return Ok(Resolved { version: commit[..7].to_owned(), tree: commit, is_pinned });
    }
    if names.is_empty() {
        return Err(failure("the checkout is on no branch", "add `default_branch`"));
    }
    let message = format!("`{}` has no `{}`", remote.url, names.join("`, and no `"));
    Err(failure(one_line(&message), "check the name of the tag, the branch or the commit"))
}

impl Target {
    /// Searches in the order of gitrevisions(7).
    pub(super) fn of(name: &str, references: &HashMap<String, String>) -> Option<Self> {
        let branch = name.trim_prefix("origin/");
        let candidates = [
            name.to_owned(),
            format!("refs/{name}"),
            format!("refs/tags/{name}"),
            format!("refs/heads/{name}"),
            format!("refs/heads/{branch}"),
        ];
        for full in candidates {
            if let Some(id) = references.get(&format!("{full}^{{}}")).or(references.get(&full)) {
                let is_pinned = full.starts_with("refs/tags/");
                return Some(Self { name: full, commit: Some(id.clone()), is_pinned });
            }
        }
        let is_id = name.len() >= 4 && name.bytes().all(|it| it.is_ascii_hexdigit());
        is_id.then(|| Self { name: name.to_owned(), commit: None, is_pinned: true })
    }
}

impl<'r> Remote<'r> {
    pub(super) fn new(url: &str, job: Job<'r>) -> Self {
        if let Some((scheme @ ("http" | "https"), rest)) = url.split_once("://")
            && let Some((user_info, _)) = rest.split('/').next().and_then(|it| it.rsplit_once('@'))
        {
            let mut credentials: Vec<u8> = percent_decode_str(user_info).collect();
            if !user_info.contains(':') {
                credentials.push(b':');
            }
            let header = format!("Authorization: Basic {}", Base64::encode_string(&credentials));
            let url = format!("{scheme}://{}", &rest[user_info.len() + 1..]);
            return Self { job, url, authorization: Some(header) };
        }
        Self { job, url: url.to_owned(), authorization: None }
    }

    pub(super) fn references(&self) -> Result<HashMap<String, String>> {
        let listing = self.run(None, &["ls-remote", "--", &self.url])?;
        let lines = listing.lines().filter_map(|line| line.split_once('\t'));
        Ok(lines.map(|(id, name)| (name.to_owned(), id.to_owned())).collect())
    }

    /// Returns the commit, or `None` if the remote lacks it.
    pub(super) fn install(&self, target: &Target) -> Result<Option<String>> {
        let cache = self.job.cache;
        if let Some(commit) = target.commit.as_ref().filter(|id| cache.tree(id).is_some()) {
            return Ok(Some(commit.clone()));
        }
        let scratch = cache.scratch()?;
        let repository = scratch.path().join("git");
        let git = |arguments: &[&str]| self.run(Some(&repository), arguments);
        git(&["init", "--quiet", "--bare", "--template="])?;
        let fetch = ["fetch", "--quiet", "--no-tags", "--no-auto-gc"];
        let mut name = "FETCH_HEAD";
        if git(&[&fetch[..], &["--depth=1", "--", &self.url, &target.name]].concat()).is_err() {
            // Only the whole history has an abbreviated commit, and a plain web server knows no depth.
            git(&[&fetch[..], &["--", &self.url, "+refs/*:refs/*"]].concat())?;
            name = target.commit.as_ref().unwrap_or(&target.name);
        }
        let Ok(commit) = git(&["rev-parse", "--verify", &format!("{name}^{{commit}}")]) else {
            return Ok(None);
        };
        let files = scratch.path().join("files");
        fs::create_dir(&files).map_err(|error| cannot_write(&files, &error))?;
        // Unlike `git archive`, this ignores `export-ignore`.
        let work_tree = format!("--work-tree={}", files.display());
        let as_stored = [&work_tree, "-c", "core.autocrlf=false", "-c", "core.eol=lf"];
        git(&[&as_stored[..], &["read-tree", "--reset", "-u", &commit]].concat())?;
        let confined = files.canonicalize().and_then(|root| remove_outward_links(&root, &root));
        confined.map_err(|error| cannot_write(&files, &error))?;
        cache.add_tree(&commit, &files)?;
        Ok(Some(commit))
    }

    fn run(&self, repository: Option<&Path>, arguments: &[&str]) -> Result<String> {
        let mut git = git::command(self.job.home, arguments);
        git.env("GIT_ALLOW_PROTOCOL", PROTOCOLS).env("GIT_TERMINAL_PROMPT", "0");
        git.envs(repository.map(|path| ("GIT_DIR", path)));
        let seconds = self.job.servers.http.whole_limit.as_secs().to_string();
        let mut settings = vec![
            ("http.lowSpeedLimit".to_owned(), "1"),
            ("http.lowSpeedTime".to_owned(), &seconds),
        ];
        if let Some(header) = &self.authorization {
            settings.push((format!("http.{}.extraHeader", self.url), header));
            // Git would send that header to the next server too.
            settings.push(("http.followRedirects".to_owned(), "false"));
        }
        add_settings(&mut git, &settings);
        let output = git
            .output()
            .map_err(|error| failure(format!("cannot run `git`: {error}"), "install git"))?;
        if output.status.success() {
            return Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned());
        }
        let errors = String::from_utf8_lossy(&output.stderr);
        let url = strata_diagnostics::redact_url(&self.url);
        let message = format!("git fails for `{url}`: {}", reason_in(&errors));
        Err(failure(one_line(&message), "check that `git ls-remote` works for this address"))
    }
}

/// Returns git's first fatal message with the lines just above it. SSH and servers give their reason there, after any banner.
fn reason_in(errors: &str) -> String {
    const MAX_LINES: usize = 3;
    let mut lines = Vec::new();
    for line in errors.lines().map(str::trim) {
        let fatal = line.strip_prefix("fatal: ");
        let words = line.trim_start_matches("remote:").to_ascii_lowercase();
        if words.contains(char::is_alphabetic) && !words.starts_with("warning:") {
            lines.push(fatal.unwrap_or(line).trim_end_matches('.'));
        }
        if fatal.is_some() {
            break;
        }
    }
    if lines.is_empty() {
        return "it gives no reason".to_owned();
    }
    lines[lines.len().saturating_sub(MAX_LINES)..].join("; ")
}

/// See `GIT_CONFIG_COUNT` in git-config(1). The user's own settings there stay.
fn add_settings(git: &mut Command, settings: &[(String, &str)]) {
    let mut count = env::var("GIT_CONFIG_COUNT").ok().and_then(|it| it.parse().ok()).unwrap_or(0);
    for (name, value) in settings {
        git.env(format!("GIT_CONFIG_KEY_{count}"), name);
        git.env(format!("GIT_CONFIG_VALUE_{count}"), value);
        count += 1_usize;
    }
    git.env("GIT_CONFIG_COUNT", count.to_string());
}

/// A link must not let a module show one of the user's files as its own.
fn remove_outward_links(directory: &Path, root: &Path) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let path = entry.path();
        let kind = entry.file_type()?;
        if kind.is_dir() {
            remove_outward_links(&path, root)?;
        } else if kind.is_symlink() && !path.canonicalize().is_ok_and(|it| it.starts_with(root)) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Asks the checkout. Returns `None` if git fails.
fn ask(home: &Path, arguments: &[&str]) -> Option<String> {
    let output = git::run(home, arguments).ok()?;
    Some(String::from_utf8_lossy(&output).into_owned())
}

/// GitHub and GitLab check out a commit, and name its branch in the environment.
fn control_branch(home: &Path) -> Option<String> {
    let own = ask(home, &["branch", "--show-current"]).map(|it| it.trim().to_owned());
    let of_ci = ["GITHUB_HEAD_REF", "GITHUB_REF_NAME", "CI_COMMIT_REF_NAME"].map(env::var);
    own.into_iter().chain(of_ci.into_iter().flatten()).find(|name| !name.is_empty())
}

/// Lists the revisions that a diff most often starts from, as far as the checkout has them.
pub fn usual_revisions(home: &Path) -> Vec<String> {
    let base = ask(home, &["merge-base", "HEAD", "origin/HEAD"]).map(|it| it.trim().to_owned());
    let names = ["HEAD", "HEAD~1", "origin/HEAD"].map(str::to_owned).into_iter();
    names.filter(|name| commit_of(home, name).is_ok()).chain(base).collect()
}

/// Reads the list of modules that a directory has in a revision. An unknown revision is an error.
pub fn dependencies_at(home: &Path, revision: &str) -> Result<Option<Dependencies>> {
    let commit = commit_of(home, revision)?;
    Ok(Dependencies::find(|name| file_in(home, &commit, name)))
}

/// Reads a file that a directory has in a revision. An unknown revision is an error.
pub fn file_at(home: &Path, revision: &str, name: &str) -> Result<Option<String>> {
    Ok(file_in(home, &commit_of(home, revision)?, name))
}

fn commit_of(home: &Path, revision: &str) -> Result<String> {
    let Ok(Some(commit)) = git::commit(home, revision) else {
        let message = format!("cannot find the revision `{}`", one_line(revision));
        return Err(failure(message, "check its name; a shallow clone may lack it"));
    };
    Ok(commit)
}

fn file_in(home: &Path, commit: &str, name: &str) -> Option<String> {
    ask(home, &["cat-file", "blob", &format!("{commit}:./{name}")])
}
