//! The properties of a `file` and a `symlink`, and those that all paths share.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_value::secret_content;

use super::claims::{Claims, Declared, Thing};
use super::command::Command;
use super::{Desired, download};
use crate::properties::{Properties, scalar};

pub(crate) struct File {
    pub(crate) path: PathBuf,
    pub(crate) source: Option<Source>,
    pub(crate) access: Access,
    pub(crate) validate: Option<Command>,
    pub(crate) in_place: bool,
    /// Whether a file that exists gets the content too.
    pub(crate) replaces: bool,
}

pub(crate) enum Source {
    Given(Content),
    /// Another file of the host.
    Copy(PathBuf),
}

#[derive(Clone, Default)]
pub(crate) struct Content {
    pub(crate) bytes: Arc<[u8]>,
    pub(crate) is_secret: bool,
}

pub(crate) struct Symlink {
    pub(crate) path: PathBuf,
    /// `None` if the link is to be absent.
    pub(crate) target: Option<String>,
    /// Whether the link may take the place of a file.
    pub(crate) replaces_file: bool,
}

/// A path with `ensure = "absent"`.
pub(crate) struct Absent {
    pub(crate) path: PathBuf,
    pub(crate) force: bool,
}

/// The managed attributes of a path.
#[derive(Clone, Default)]
pub(crate) struct Access {
    pub(crate) owner: Option<String>,
    pub(crate) group: Option<String>,
    pub(crate) mode: Option<u32>,
}

pub(super) fn read_file(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("posix", ())]);
    let file = File {
        path: p.managed_path(),
        source: read_source(p),
        access: Access::read(p),
        validate: Command::read(p, "validate", false),
        in_place: p.flag("in_place"),
        replaces: p.bool_or("replace", true),
    };
    if file.validate.as_ref().is_some_and(|command| !command.words.concat().contains('%')) {
        let help = "write `%` for its path, for example `visudo -cf %`";
        p.invalid("validate", "`validate` does not name the new file", help);
    }
    if let Some(Source::Given(content)) = &file.source
        && p.is_manifest()
        && file.access.mode.is_none()
        && !content.is_secret
        && strata_guess::has_credential(&secret_content::searched_text(&content.bytes))
    {
        let help = "set `mode`: \"0600\" to hide it, or \"0644\" if every user may read it";
        p.invalid("content", "`content` has a likely secret, but its file has no mode", help);
    }
    if p.value("ensure").is_some_and(|ensure| matches!(ensure.as_str(), Some("directory" | "link")))
        && !p.is_manifest()
    {
        let help = "use the type `directory` or `symlink`";
        p.invalid("ensure", "`ensure` must be `present` or `absent`", help);
    } else if let Some(absent) = Absent::read(p, &file.path) {
        // The properties of a download stay valid.
        download::read(p, file);
        return Box::new(absent);
    }
    download::read(p, file)
}

fn read_source(p: &mut Properties<'_>) -> Option<Source> {
    if p.has("content") && p.has("source") {
        p.invalid("source", "a file cannot have both `content` and `source`", "remove one of them");
    }
    let source = if p.is_manifest() {
        p.absolute_path("source").map(Source::Copy)
    } else {
        p.asset("source").map(Source::Given)
    };
    let bytes =
        p.parse("content", "a string", |value| match strata_expr::value::string_bytes(value) {
            Some(bytes) => Some(bytes.into()),
            None => Some(scalar(value)?.into_bytes().into()),
        });
    let given = |bytes: Arc<[u8]>| {
        // A bundle has marked such content already.
        let has_key = || secret_content::has_private_key(&secret_content::searched_text(&bytes));
        let is_secret = p.is_secret("content") || p.is_manifest() && has_key();
        Source::Given(Content { bytes, is_secret })
    };
    bytes.map(given).or(source)
}

pub(super) fn read_symlink(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("posix", ())]);
    let (path, target, is_present) = (p.managed_path(), p.string("target"), p.is_present());
    if is_present {
        p.require("target");
    }
    if target.as_deref() == Some("") {
        p.invalid("target", "`target` is empty", "give the path that the link points to");
    }
    Box::new(Symlink {
        path,
        target: target.filter(|_| is_present),
        replaces_file: p.flag("force"),
    })
}

impl Absent {
    /// Reads `ensure` and `force`. Returns `None` if the path is to be present.
    pub(crate) fn read(p: &mut Properties<'_>, path: &Path) -> Option<Self> {
        let (is_present, force) = (p.is_present(), p.flag("force"));
        if is_present && force {
            p.invalid("force", "`force` only applies when `ensure` is `absent`", "remove it");
        }
        (!is_present).then(|| Self { path: path.to_owned(), force })
    }
}

impl Access {
    pub(crate) fn read(p: &mut Properties<'_>) -> Self {
        p.instead_of("user", "write `owner`");
        let [owner, group] = ["owner", "group"].map(|name| read_account(p, name));
        Self { owner, group, mode: read_mode(p, "mode") }
    }
}

pub(crate) fn read_mode(p: &mut Properties<'_>, name: &'static str) -> Option<u32> {
    let value = p.value(name)?;
    let Some(text) = value.as_str() else {
        let help = "quote the mode, for example \"0644\"";
        p.invalid(name, format!("`{name}` must be a string"), help);
        return None;
    };
    let digits = text.strip_prefix("0o").or(text.strip_prefix("0O")).unwrap_or(text);
    let is_valid = matches!(digits.len(), 3 | 4) && !digits.starts_with('+');
    let mode = u32::from_str_radix(digits, 8).ok().filter(|_| is_valid);
    if mode.is_none() {
        p.invalid(name, format!("`{name}` must be 3 or 4 octal digits"), "for example \"0644\"");
    }
    mode
}

/// Reads the name or id of a user or group.
pub(super) fn read_account(p: &mut Properties<'_>, name: &'static str) -> Option<String> {
    let account = p.string(name)?;
    if account.is_empty() {
        p.invalid(name, format!("`{name}` is empty"), "give a name or an id, or leave it out");
    }
    Some(account)
}

impl File {
    /// A file with this content, for a type that computes it. Its `check` does the rest.
    pub(crate) fn with_content(path: PathBuf, content: Content, access: Access) -> Self {
        let source = Some(Source::Given(content));
        Self { path, source, access, validate: None, in_place: false, replaces: true }
    }
}

impl Declared for File {
    fn claims(&self) -> Claims {
        let mut claims = Claims::of_path(&self.path, true);
        if self.source.is_none() {
            claims.only_attributes = Some(self.access.clone());
        }
        claims.needing(self.access.accounts())
    }
}

impl Declared for Symlink {
    fn claims(&self) -> Claims {
        // A link to a file that failed would lead nowhere.
        let claims = Claims::of_path(&self.path, self.target.is_some());
        let Some(target) = &self.target else { return claims };
        let target = self.path.with_file_name("").join(target);
        let target = PathBuf::from(strata_go::path::clean(&target.to_string_lossy()));
        claims.needing([Thing::Extraction(target.clone()), Thing::Path(target)])
    }
}

impl Declared for Absent {
    fn claims(&self) -> Claims {
        Claims::of_path(&self.path, false)
    }
}
