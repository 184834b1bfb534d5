//! The properties of an `archive`.

use std::path::PathBuf;

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use super::download::{REQUEST, Remote, read_checksum};
use super::path::{Access, Content};
use crate::properties::{Properties, one_of};
use crate::secret::Text;

#[derive(Clone)]
pub(crate) struct Archive {
    pub(crate) path: PathBuf,
    pub(crate) format: Format,
    pub(crate) source: Source,
    pub(crate) access: Access,
    pub(crate) extract_parent: Option<PathBuf>,
    /// The owner and group of the extracted entries.
    pub(crate) extract_access: Access,
    pub(crate) creates: Option<PathBuf>,
    pub(crate) cleanup: bool,
    /// Whether it remembers the entries that it extracted. In a manifest, an upgrade removes none, as in `ccm`.
    pub(crate) keeps_record: bool,
}

/// An archive with `ensure = "absent"`.
pub(crate) struct NoArchive {
    pub(crate) path: PathBuf,
    pub(crate) extract_parent: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    Tar,
    TarGz,
    TarXz,
    TarZst,
    Zip,
}

#[derive(Clone)]
pub(crate) enum Source {
    Remote(Remote),
    Asset { content: Content, checksum: Text },
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("http", ())]);
    p.instead_of("user", "write `owner`, or `username` for the server");
    let (path, is_present) = (p.managed_path(), p.is_present());
    let format = Format::of(p, &path.to_string_lossy());
    if format.is_none() && path.has_root() {
        let name = if p.is_manifest() { "name" } else { "path" };
        let help = format!("use a name that ends in {}", Format::list(p));
        p.invalid(name, "unsupported type of archive", &help);
    }
    let source = Source::read(p, format);
    let access = Access { owner: p.string("owner"), group: p.string("group"), mode: None };
    let (extract_parent, creates) = (p.clean_path("extract_parent"), p.clean_path("creates"));
    let extract_access = read_extract_access(p);
    let cleanup = p.flag("cleanup");
    if cleanup && !(p.has("extract_parent") && p.has("creates")) {
        let help = "set both, so that later runs can tell that the archive was extracted";
        p.invalid("cleanup", "`cleanup` needs `extract_parent` and `creates`", help);
    }
    if is_present && !p.has("source") {
        p.require("url");
    }
    if is_present && p.is_manifest() {
        p.require("owner");
        p.require("group");
    }
    match (source, format) {
        (Some(source), Some(format)) if is_present => Box::new(Archive {
            path,
            format,
            source,
            access,
            extract_parent,
            extract_access,
            creates,
            cleanup,
            keeps_record: !p.is_manifest(),
        }),
        _ => Box::new(NoArchive { path, extract_parent }),
    }
}

fn read_extract_access(p: &mut Properties<'_>) -> Access {
    if p.is_manifest() {
        return Access::default();
    }
    let [owner, group] = ["extract_owner", "extract_group"].map(|name| {
        let account = super::path::read_account(p, name)?;
        if !account.is_empty() && !p.has("extract_parent") {
            p.invalid(name, format!("`{name}` needs `extract_parent`"), "set it, or remove this");
        }
        Some(account)
    });
    Access { owner, group, mode: None }
}

impl Archive {
    /// Returns the entry of `extract_parent` that leads to `creates`, or else `extract_parent` itself.
    pub(crate) fn tree(&self) -> Option<PathBuf> {
        let parent = self.extract_parent.as_ref()?;
        let below = self.creates.as_ref().and_then(|creates| creates.strip_prefix(parent).ok());
        Some(parent.iter().chain(below.and_then(|below| below.iter().next())).collect())
    }
}

impl Declared for Archive {
    fn claims(&self) -> Claims {
        let mut claims = Claims::of_path(&self.path, true);
        claims.fills.extend(self.extract_parent.clone());
        claims.provides.extend(self.extract_parent.clone().map(Thing::Extraction));
        claims.provides.extend(self.tree().map(Thing::Tree));
        if !self.keeps_record {
            claims.unlisted = self.tree();
        }
        claims
            .needing(self.access.accounts())
            .needing(self.extract_access.accounts())
            .needing(self.extract_parent.clone().map(Thing::Mount))
            .needing(self.extract_parent.clone().map(Thing::Path))
    }
}

impl Declared for NoArchive {
    fn claims(&self) -> Claims {
        Claims::of_path(&self.path, false)
    }
}

impl Format {
    fn extensions(p: &Properties<'_>) -> impl Iterator<Item = (&'static str, Self)> {
        let in_ccm = [
            (".tar", Self::Tar),
            (".tar.gz", Self::TarGz),
            (".tgz", Self::TarGz),
            (".zip", Self::Zip),
        ];
        let only_in_hcl: &[_] = if p.is_manifest() {
            &[]
        } else {
            &[
                (".tar.xz", Self::TarXz),
                (".txz", Self::TarXz),
                (".tar.zst", Self::TarZst),
                (".tzst", Self::TarZst),
            ]
        };
        in_ccm.into_iter().chain(only_in_hcl.iter().copied())
    }

    fn list(p: &Properties<'_>) -> String {
        one_of(Self::extensions(p).map(|(extension, _)| extension))
    }

    fn of(p: &Properties<'_>, name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        Self::extensions(p)
            .find_map(|(extension, format)| name.ends_with(extension).then_some(format))
    }
}

impl Source {
    fn read(p: &mut Properties<'_>, format: Option<Format>) -> Option<Self> {
        let checksum = read_checksum(p);
        let remote = Remote::read(p, checksum.clone());
        if let Some(remote) = &remote
            && format.is_some()
            && Format::of(p, remote.split_url().0) != format
        {
            let help = format!("give both the same extension: {}", Format::list(p));
            p.invalid("url", "`url` and the path name different types of archive", &help);
        }
        let Some(content) = p.asset("source") else { return remote.map(Self::Remote) };
        for name in ["url"].into_iter().chain(REQUEST) {
            if p.has(name) {
                let message = format!("an archive cannot have both `source` and `{name}`");
                p.invalid(name, message, "remove one of them");
            }
        }
        let digest = crate::diff::sha256_of(&content.bytes);
        if checksum.is_some_and(|checksum| checksum.reveal() != digest) && !p.is_unfetched("source")
        {
            p.invalid("checksum", "`checksum` does not match `source`", "update it or remove it");
        }
        Some(Self::Asset { checksum: Text::new(digest, content.is_secret), content })
    }
}
