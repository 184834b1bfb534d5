//! The properties of a `git` checkout.

use std::path::PathBuf;
use std::time::Duration;

use strata_manifest::{GitSource, credentials};

use super::Desired;
use super::account::Database;
use super::claims::{Assignment, Claims, Declared, Thing};
use super::command::{read_environment, read_user};
use crate::properties::Properties;
use crate::secret::Text;

const DEFAULT_TIMEOUT: &str = "10m";

#[derive(Clone)]
pub(crate) struct Checkout {
    pub(crate) path: PathBuf,
    pub(crate) url: String,
    /// A tag, a branch, the full id of a commit, or `HEAD`.
    pub(crate) reference: String,
    pub(crate) user: Option<String>,
    /// The name and the password for a web server.
    pub(crate) login: Option<[Text; 2]>,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) force: bool,
    pub(crate) has_submodules: bool,
    pub(crate) timeout: Duration,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("ensure", "to remove a checkout, declare an absent `directory` with `force`");
    for (name, help) in [
        ("repo", "write `url`"),
        ("dest", "write `path`"),
        ("version", "write `ref`"),
        ("owner", "write `user`"),
    ] {
        p.instead_of(name, help);
    }
    // They are arguments of git, which every user can see.
    for name in ["path", "url", "ref"] {
        p.require_public(name);
    }
    p.require("url");
    let url = p.string("url").unwrap_or_default();
    if credentials::is_in_git_url(&url) {
        let help = "set `username` and `password`, or use a key for SSH";
        p.invalid("url", "`url` has a password or a token", help);
    } else if p.has("url") && !is_address(&url) {
        let help = "write `https://…`, `ssh://…`, `USER@HOST:PATH` or an absolute path";
        p.invalid("url", "`url` is not the address of a repository", help);
    }
    let reference = p.string_or("ref", "HEAD");
    if !GitSource::is_reference(&reference) {
        p.invalid("ref", "`ref` is not a valid name", "name a tag, a branch or a commit");
    }
    Box::new(Checkout {
        path: p.managed_path(),
        login: read_login(p, &url),
        url,
        reference,
        user: read_user(p),
        environment: read_environment(p),
        force: p.flag("force"),
        has_submodules: p.bool_or("submodules", true),
        timeout: p.duration_or("timeout", DEFAULT_TIMEOUT),
    })
}

fn is_address(url: &str) -> bool {
    url.starts_with('/') || GitSource::is_address(url)
}

fn read_login(p: &mut Properties<'_>, url: &str) -> Option<[Text; 2]> {
    let login = [p.text("username"), p.text("password")];
    if login.iter().all(Option::is_none) {
        return None;
    }
    p.require("username");
    p.require("password");
    if !url.starts_with("https://") && !url.starts_with("http://") {
        p.invalid("password", "`password` is only for a web address", "use a key for SSH");
    }
    let [username, password] = login;
    let login = [username?, password?];
    if login.iter().any(|text| text.reveal().contains(char::is_control)) {
        let help = "remove it, for example with `chomp`";
        p.invalid("password", "the login has a newline or another control character", help);
    }
    Some(login)
}

impl Checkout {
    /// Whether `ref` is the full id of a commit, with SHA-1 or SHA-256.
    pub(crate) fn names_commit(&self) -> bool {
        let name = &self.reference;
        [40, 64].contains(&name.len()) && name.bytes().all(|it| it.is_ascii_hexdigit())
    }
}

impl Declared for Checkout {
    fn claims(&self) -> Claims {
        let path = &self.path;
        let claims = Claims {
            provides: vec![Thing::Tree(path.clone())],
            fills: vec![path.clone()],
            unlisted: Some(path.clone()),
            sets: Some(Assignment {
                key: vec!["checkout".to_owned(), path.display().to_string()],
                value: Some(format!("{} {}", self.url, self.reference)),
            }),
            makes_parents: true,
            ..Claims::default()
        };
        claims
            .needing(["git", "git-lfs"].map(|it| Thing::Package(it.to_owned())))
            .needing(self.user.clone().map(|name| Thing::Account(Database::Users, name)))
            .needing([Thing::Mount(path.clone()), Thing::Path(path.clone())])
    }
}
