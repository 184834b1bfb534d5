//! The properties of a `package`.

use std::path::PathBuf;

use strata_value::Value;

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use crate::properties::Properties;

#[derive(Clone, PartialEq)]
pub(crate) struct Package {
    pub(crate) name: String,
    pub(crate) ensure: Ensure,
    pub(crate) provider: Option<Provider>,
    pub(crate) allows_removal: bool,
    pub(crate) hold: Option<bool>,
    pub(crate) origin: Origin,
    /// Whether it binds earlier transactions too. A manifest's resource may yet be left out.
    pub(crate) binds_earlier: bool,
}

/// Where a package comes from, and what comes with it.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Origin {
    /// A `.deb` or an `.rpm` on the host.
    pub(crate) file: Option<PathBuf>,
    /// A release of apt, a repository of dnf, or a tag of apk.
    pub(crate) release: Option<String>,
    /// `None` leaves that to the package manager's settings.
    pub(crate) recommends: Option<bool>,
}

#[derive(Clone, PartialEq)]
pub(crate) enum Ensure {
    Present,
    Latest,
    Absent,
    Purged,
    Version(String),
}

#[derive(Clone, Copy, PartialEq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Provider {
    Apt,
    Dnf,
    Apk,
}

/// In order of preference.
pub(crate) const PROVIDERS: [(&str, Provider); 3] =
    [("apt", Provider::Apt), ("dnf", Provider::Dnf), ("apk", Provider::Apk)];

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("version", "write the version in `ensure`, for example `ensure = \"1.2-1\"`");
    p.require_public("name");
    p.require_public("ensure");
    let name = p.name();
    // A leading `-` would be an option, and a leading `~` one of `apt-patterns(7)`.
    if !is_name(&name) {
        let help = "start with a letter or digit, then use letters, digits and `._+:~-`; \
                    a version goes in `ensure`";
        p.invalid("name", "`name` is not a valid package name", help);
    }
    let is_bundle = !p.is_manifest();
    let words = if is_bundle { "`absent`, `purged`" } else { "`absent`" };
    let expected = format!("`present`, `latest`, {words} or a quoted version, such as \"1.2\"");
    let ensure = p.parse("ensure", &expected, |value| match value.as_str()? {
        "present" => Some(Ensure::Present),
        "latest" => Some(Ensure::Latest),
        "absent" => Some(Ensure::Absent),
        "purged" if is_bundle => Some(Ensure::Purged),
        text => is_version(text).then(|| Ensure::Version(text.to_owned())),
    });
    p.note_default("ensure", Value::text("present"));
    let ensure = ensure.unwrap_or(Ensure::Present);
    let hold = if is_bundle { p.bool("hold") } else { None };
    if hold == Some(true) && ensure.is_absent() {
        p.invalid("hold", "only an installed package can be held", "set `hold` to false");
    }
    let origin = if is_bundle { read_origin(p, &ensure) } else { Origin::default() };
    Box::new(Package {
        origin,
        name,
        ensure,
        hold,
        binds_earlier: is_bundle,
        provider: p.choice("provider", &PROVIDERS),
        allows_removal: p.flag("allow_removal"),
    })
}

fn read_origin(p: &mut Properties<'_>, ensure: &Ensure) -> Origin {
    p.require_public("file");
    p.require_public("from");
    let file = p.absolute_path("file");
    if let Some(file) = &file {
        // The package managers take any other word for the name of a package.
        if !file.extension().is_some_and(|it| it == "deb" || it == "rpm") {
            p.invalid("file", "`file` must end in `.deb` or `.rpm`", "rename the file");
        }
        if matches!(ensure, Ensure::Latest | Ensure::Version(_)) {
            p.invalid("ensure", "the package has the version of its `file`", "remove `ensure`");
        }
    }
    let release = p.parse("from", "a name such as `bookworm-backports`", |value| {
        value.as_str().filter(|name| is_name(name)).map(str::to_owned)
    });
    Origin { file: file.filter(|_| !ensure.is_absent()), release, recommends: p.bool("recommends") }
}

impl Ensure {
    pub(crate) const fn is_absent(&self) -> bool {
        matches!(self, Self::Absent | Self::Purged)
    }
}

impl Declared for Package {
    fn claims(&self) -> Claims {
        let claims = Claims::of(vec![Thing::Package(self.name.clone())], !self.ensure.is_absent());
        claims.needing([Thing::Repository]).needing(self.origin.file.clone().map(Thing::Path))
    }
}

/// Requires a digit, so that a word such as `installed` is not taken for a version.
pub(crate) fn is_version(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.contains(|c: char| c.is_ascii_digit())
        && text.chars().all(|c| is_allowed(c) || c == '^')
}

fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphanumeric()) && text.chars().all(is_allowed)
}

fn is_allowed(c: char) -> bool {
    c.is_ascii_alphanumeric() || "._+:~-".contains(c)
}
