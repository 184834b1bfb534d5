//! The sources of modules that are not local (Terraform, "Module Sources"; Terragrunt, "`terraform`").
//!
//! A source names a *package*, such as a commit of a repository, and after `//` a directory in it.

use std::fmt;
use std::sync::Arc;

use strata_diagnostics::redact_url;
use strata_files::{Files, path};

use crate::stacks::PLACE_OF_SOURCE;
use crate::versions::highest_fitting;

const PUBLIC_REGISTRY: &str = "registry.opentofu.org";

/// The extensions of archives. An address may also name one in its parameter `archive`.
const ARCHIVE_FORMATS: [&str; 7] = ["zip", "tar.gz", "tgz", "tar.xz", "txz", "tar.bz2", "tar.tbz2"];

/// An address on one of these is a repository of git, unless it names a module in GitLab's registry.
const GIT_HOSTS: [&str; 3] = ["github.com/", "gitlab.com/", "bitbucket.org/"];

/// Where a module is. It may have a password, which `Display` and `Debug` leave out.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RemoteSource {
    /// What to download.
    pub package: Package,
    /// The module in it, or `.`.
    pub directory: String,
}

/// The files that come in one download.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Package {
    /// A commit.
    Git {
        /// The repository.
        url: String,
        /// The tag, the branch or the commit. Without one, it is the default branch.
        reference: Option<String>,
    },
    /// The highest fitting version of a module in a registry.
    Registry {
        /// With the port, if any.
        host: String,
        /// `NAMESPACE/NAME/SYSTEM`
        name: String,
        /// Such as `~> 5.1`. If empty, any version fits.
        constraint: String,
    },
    /// A file on a web server.
    Archive {
        /// The file.
        url: String,
        /// Such as `zip` or `tar.gz`.
        format: String,
    },
    /// Any other address, such as one in a bucket.
    Other(String),
    /// A web address that answers with the real source.
    Page(String),
}

/// Gives the packages that were downloaded before.
pub trait FetchedPackages: Send + Sync {
    /// Returns `None` if there is no copy.
    fn find(&self, package: &Package) -> Option<FetchedPackage>;
}

/// The copy of a [`Package`].
#[derive(Clone)]
pub struct FetchedPackage {
    /// Their paths start at the top of the package.
    pub files: Arc<dyn Files>,
    /// The directory that a registry names in it, or `.`.
    pub directory: String,
    /// The release, or the abbreviated commit.
    pub version: String,
    /// Whether its source always gives this version.
    pub is_pinned: bool,
}

/// The call of a module that is neither local nor installed, or such a source of a unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteCall {
    /// Where Terraform would put the package, from the root module. It is the same for all versions.
    pub place: String,
    /// Its source.
    pub source: RemoteSource,
    /// The version that Strata has read, and whether it [is pinned](FetchedPackage::is_pinned).
    pub read: Option<(String, bool)>,
}

impl RemoteCall {
    /// Whether Terragrunt downloads it, and not Terraform.
    pub fn is_source_of_unit(&self) -> bool {
        self.place == PLACE_OF_SOURCE
    }
}

impl FetchedPackage {
    /// Describes one that is pinned, and that has its module at the top.
    pub fn new(files: Arc<dyn Files>, version: String) -> Self {
        Self { files, directory: ".".to_owned(), version, is_pinned: true }
    }
}

impl RemoteSource {
    /// Reads a source that is not a local path. `constraint` is the `version` of the call.
    pub fn new(text: &str, constraint: &str) -> Self {
        let (getter, rest) = text.split_once("::").unwrap_or(("", text));
        let (address, query) = rest.split_once('?').unwrap_or((rest, ""));
        let start = address.find("://").map_or(0, |at| at + 3);
        let (mut address, mut directory) = match address[start..].split_once("//") {
            Some((before, after)) => (address[..start + before.len()].to_owned(), after.to_owned()),
            None => (address.to_owned(), String::new()),
        };
        let mut is_git = getter == "git";
        let is_in_gitlab_registry = getter.is_empty()
            && query.is_empty()
            && address.starts_with("gitlab.com/")
            && in_registry(&address, constraint).is_some();
        if !is_in_gitlab_registry && GIT_HOSTS.iter().any(|host| address.starts_with(host)) {
            let names: Vec<_> = address.splitn(4, '/').collect();
            let is_nested = names[0] == "gitlab.com" && !directory.is_empty();
            let (repository, inner) = names.split_at(names.len().min(3 + usize::from(is_nested)));
            directory = inner.iter().map(|it| format!("{it}/")).chain([directory]).collect();
            address = format!("https://{}.git", repository.join("/").trim_end_matches(".git"));
            is_git = true;
        } else if let Some((host, rest)) = address.split_once(':')
            && start == 0
            && (host.starts_with("git@") || is_git && host.contains('@'))
        {
            address = format!("ssh://{host}/{}", rest.trim_start_matches('/'));
            is_git = true;
        }
        let package = if is_git {
            Some(Package::Git { url: address, reference: parameter(query, "ref") })
        } else if let Some(rest) = address.strip_prefix("tfr://") {
            let constraint = parameter(query, "version").unwrap_or_default();
            in_registry(rest.trim_start_matches('/'), &constraint)
        } else if start == 0 && getter.is_empty() {
            in_registry(&address, constraint)
        } else if address.starts_with("http") && matches!(getter, "" | "http" | "https") {
            Some(on_web(&address, query))
        } else {
            None
        };
        let package = package.unwrap_or_else(|| Package::Other(text.to_owned()));
        Self { package, directory: path::join(".", directory.trim_start_matches('/')) }
    }

    /// Reads the `source` of a unit. Returns `None` for a local path, which need not start with a dot there.
    pub(crate) fn of_unit(text: &str) -> Option<Self> {
        let bare = text.trim_start_matches("https://").trim_start_matches("http://");
        if GIT_HOSTS.iter().any(|it| bare.starts_with(it)) || bare.starts_with("git@") {
            // For Terragrunt, only `tfr://` names a registry.
            return Some(Self::new(&format!("git::{bare}"), ""));
        }
        (text.contains("::") || text.contains("://")).then(|| Self::new(text, ""))
    }
}

impl Package {
    /// Picks the highest version that fits the constraint of a registry. A prerelease fits only its own name.
    pub fn best_version<'v>(&self, versions: &'v [String]) -> Option<&'v String> {
        let Self::Registry { constraint, .. } = self else { return None };
        highest_fitting(constraint, versions)
    }

    /// For the locations in it, such as `terraform-aws-modules/eks/aws`.
    pub(crate) fn short_name(&self) -> String {
        match self {
            Self::Registry { name, .. } => name.clone(),
            Self::Git { url, .. }
            | Self::Archive { url, .. }
            | Self::Other(url)
            | Self::Page(url) => {
                let path = url.split('?').next().unwrap_or(url).trim_end_matches('/');
                path.rsplit(['/', '@']).next().unwrap_or(path).trim_end_matches(".git").to_owned()
            }
        }
    }
}

impl fmt::Display for Package {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (address, version) = match self {
            Self::Git { url, reference } if url.starts_with("ssh://git@") => {
                (url.clone(), reference.as_deref())
            }
            Self::Git { url, reference } => (redact_url(url), reference.as_deref()),
            Self::Registry { host, name, constraint } => {
                let start =
                    if host == PUBLIC_REGISTRY { String::new() } else { format!("{host}/") };
                (start + name, Some(constraint.as_str()).filter(|it| !it.is_empty()))
            }
            Self::Archive { url, .. } | Self::Other(url) | Self::Page(url) => {
                (redact_url(url), None)
            }
        };
        f.write_str(&address)?;
        version.map_or(Ok(()), |it| write!(f, " {it}"))
    }
}

impl fmt::Debug for RemoteSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} // {}", self.package, self.directory)
    }
}

fn parameter(query: &str, name: &str) -> Option<String> {
    let value = query.split('&').find_map(|it| it.strip_prefix(name)?.strip_prefix('='))?;
    let value = percent_encoding::percent_decode_str(value).decode_utf8_lossy();
    Some(value.into_owned()).filter(|it| !it.is_empty())
}

fn in_registry(address: &str, constraint: &str) -> Option<Package> {
    let (host, name) = match address.matches('/').count() {
        2 => (PUBLIC_REGISTRY, address),
        3 => address.split_once('/')?,
        _ => return None,
    };
    let is_plain = |text: &str, more: &str| {
        !text.is_empty() && text.chars().all(|it| it.is_alphanumeric() || more.contains(it))
    };
    (is_plain(host, "-.:") && name.split('/').all(|it| is_plain(it, "-_"))).then(|| {
        let (name, constraint) = (name.to_owned(), constraint.trim().to_owned());
        Package::Registry { host: comparable_host(host), name, constraint }
    })
}

/// Spells the host of a registry in lower case, and without the default port.
pub(crate) fn comparable_host(host: &str) -> String {
    host.trim_suffix(":443").to_lowercase()
}

fn on_web(address: &str, query: &str) -> Package {
    let mut own: Vec<_> = query.split('&').collect();
    own.retain(|parameter| !parameter.is_empty() && !parameter.starts_with("archive="));
    let url = if own.is_empty() { address.into() } else { format!("{address}?{}", own.join("&")) };
    let by_name =
        ARCHIVE_FORMATS.into_iter().find(|format| address.ends_with(&format!(".{format}")));
    match parameter(query, "archive").or(by_name.map(str::to_owned)) {
        Some(format) if format != "false" => Package::Archive { url, format },
        _ => Package::Page(url),
    }
}

#[cfg(test)]
mod tests {
    use super::RemoteSource;

    #[test]
    fn sources_follow_the_manuals() {
        for (text, expected) in [
            ("acme/net/aws", "acme/net/aws ~> 5.1 // ."),
            ("tf.example.com:8443/a/b/c//x/y", "tf.example.com:8443/a/b/c ~> 5.1 // x/y"),
            ("tfr:///acme/net/aws//x?version=2.1.0", "acme/net/aws 2.1.0 // x"),
            ("github.com/acme/parts/net?ref=a%2Fb", "https://github.com/acme/parts.git a/b // net"),
            ("git::github.com/acme/parts.git//net", "https://github.com/acme/parts.git // net"),
            ("gitlab.com/a/b/c//net", "gitlab.com/a/b/c ~> 5.1 // net"),
            ("git::gitlab.com/a/b/parts//net", "https://gitlab.com/a/b/parts.git // net"),
            ("git::file:///srv/parts//net?depth=1&ref=v1", "file:///srv/parts v1 // net"),
            ("https://example.com/net.zip//x", "https://example.com/net.zip // x"),
        ] {
            assert_eq!(format!("{:?}", RemoteSource::new(text, "~> 5.1")), expected);
        }
        let of_unit = RemoteSource::of_unit("gitlab.com/a/b/parts//net");
        assert_eq!(
            of_unit,
            Some(RemoteSource::new("git::https://gitlab.com/a/b/parts.git//net", ""))
        );
        let short = RemoteSource::new("git@example.com:acme/parts.git", "");
        assert_eq!(short, RemoteSource::new("git::ssh://git@example.com/acme/parts.git", ""));
    }
}
