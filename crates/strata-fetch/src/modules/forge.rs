//! Fetches a release through version 3 of the Forge's API.

use md5::Md5;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};
use strata_diagnostics::{one_line, redact};
use strata_puppet::dependencies::Release;
use strata_puppet_types::{Version, VersionRange};
use strata_sources::{Address, Download, DownloadError};

use super::{Job, Resolved, archive};
use crate::bounded::Bounded;
use crate::{Result, failure};

const PUBLIC_FORGE: &str = "https://forgeapi.puppet.com";

/// The size of an answer or an archive, in bytes. A larger one is an error.
const MAX_DOWNLOAD_BYTES: usize = 256 << 20;

#[derive(Deserialize)]
struct ModuleAnswer {
    current_release: Option<Listed>,
    #[serde(default)]
    releases: Vec<Listed>,
}

#[derive(Deserialize)]
struct Listed {
    version: String,
    deleted_at: Option<String>,
}

#[derive(Deserialize)]
struct ReleaseAnswer {
    file_uri: String,
    #[serde(rename = "file_sha256")]
    sha256: Option<String>,
    #[serde(rename = "file_md5")]
    md5: Option<String>,
}

struct Forge<'f> {
    job: Job<'f>,
    /// Without a final `/`.
    base: &'f str,
    authorization: Option<&'f str>,
}

/// `named` is the Forge that the checkout names.
pub(super) fn fetch(
    job: Job<'_>,
    named: Option<&str>,
    slug: &str,
    release: &Release,
) -> Result<Resolved> {
    let own = job.servers.forge.as_deref();
    let forge = Forge {
        job,
        base: own.or(named).unwrap_or(PUBLIC_FORGE).trim_end_matches('/'),
        authorization: own.and(job.servers.forge_authorization.as_deref()),
    };
    let version = match release {
        Release::Exact(version) => version.clone(),
        Release::InRange(range) => forge.highest(slug, range)?,
        Release::Latest => forge.latest(slug)?,
    };
    let tree = forge.install(&format!("{slug}-{version}"))?;
    Ok(Resolved { tree, version, is_pinned: matches!(release, Release::Exact(_)) })
}

impl Forge<'_> {
    fn latest(&self, slug: &str) -> Result<String> {
        let module: ModuleAnswer = self.ask(&format!("/v3/modules/{slug}"))?;
        let current = module.current_release.filter(|it| Version::parse(&it.version).is_ok());
        let none = || failure("the Forge has no current release", "name a version");
        Ok(current.ok_or_else(none)?.version)
    }

    fn highest(&self, slug: &str, range: &str) -> Result<String> {
        let help = "check `version_requirement`";
        let shown = one_line(range);
        let wanted = VersionRange::parse(range)
            .map_err(|why| failure(format!("`{shown}` is not a range of versions: {why}"), help))?;
        let module: ModuleAnswer = self.ask(&format!("/v3/modules/{slug}"))?;
        let mut fitting = Vec::new();
        for release in module.releases.into_iter().filter(|it| it.deleted_at.is_none()) {
            if let Ok(version) = Version::parse(&release.version)
                && wanted.includes(&version)
            {
                fitting.push((version, release.version));
            }
        }
        let highest = fitting.into_iter().max_by(|a, b| a.0.precedence(&b.0));
        Ok(highest.ok_or_else(|| failure(format!("no release is in `{shown}`"), help))?.1)
    }

    /// Returns the id of the tree.
    fn install(&self, release_slug: &str) -> Result<String> {
        let release: ReleaseAnswer = self.ask(&format!("/v3/releases/{release_slug}"))?;
        let cache = self.job.cache;
        let stated = release.sha256.map(|it| it.to_ascii_lowercase());
        if let Some(id) = stated.as_ref().filter(|id| cache.tree(id).is_some()) {
            return Ok(id.clone());
        }
        let bytes = self.get(&release.file_uri)?;
        let id = hex::encode(Sha256::digest(&bytes));
        let is_intact = match (stated, release.md5) {
            (Some(sha256), _) => sha256 == id,
            (None, Some(md5)) => md5.eq_ignore_ascii_case(&hex::encode(Md5::digest(&bytes))),
            (None, None) => {
                return Err(failure("the Forge gives no checksum", "tell its administrator"));
            }
        };
        if !is_intact {
            let message = format!("the archive of `{release_slug}` has a wrong checksum");
            return Err(failure(message, "try again; if it stays wrong, do not use this Forge"));
        }
        let scratch = cache.scratch()?;
        cache.add_tree(&id, &archive::unpack(&bytes, scratch.path())?)?;
        Ok(id)
    }

    fn ask<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        serde_json::from_slice(&self.get(path)?).map_err(|_| {
            let message = format!("`{}` does not answer as a Forge", redact(&self.url(path)));
            failure(message, "name the address of its API, with `--forge` or in the Puppetfile")
        })
    }

    /// Like r10k, this takes a path from the base, which for a mirror has a path of its own.
    fn url(&self, path: &str) -> String {
        if path.contains("://") {
            return path.to_owned();
        }
        format!("{}/{}", self.base, path.trim_start_matches('/'))
    }

    fn get(&self, path: &str) -> Result<Vec<u8>> {
        let url = self.url(path);
        let shown = one_line(&redact(&url));
        let Ok(Address::Http(address)) = Address::parse(&url) else {
            return Err(failure(format!("`{shown}` is not a web address"), "check `forge`"));
        };
        let is_own = url.strip_prefix(self.base).is_some_and(|rest| rest.starts_with('/'));
        let authorization = self.authorization.filter(|_| is_own);
        let failed = |error: DownloadError| {
            let help = help_for(&error, authorization.is_some())
                .map_or_else(|| error.help(), str::to_owned);
            failure(format!("`{shown}`: {}", error.message()), help)
        };
        let mut download = Download::new(address);
        if let Some(authorization) = authorization {
            download.set_header("authorization", authorization).map_err(failed)?;
        }
        let mut body = Bounded::new(MAX_DOWNLOAD_BYTES);
        download.write_to(&mut body, &self.job.servers.http).map_err(failed)?;
        Ok(body.bytes)
    }
}

/// Returns `None` if the advice for any download holds.
#[cfg_attr(not(feature = "http"), expect(unused_variables, reason = "only HTTP sends a token"))]
fn help_for(error: &DownloadError, has_token: bool) -> Option<&'static str> {
    Some(match error {
        DownloadError::Write(_) => "install this module by other means",
        #[cfg(feature = "http")]
        DownloadError::Http(failure) => {
            use strata_sources::HttpFailure::{
                CredentialsMissing, CredentialsRefused, Forbidden, NotFound, Status,
            };
            match failure {
                NotFound => "check the owner, the name and the version",
                CredentialsMissing | CredentialsRefused | Forbidden if has_token => {
                    "check that `STRATA_FORGE_AUTHORIZATION` is `Bearer TOKEN`, and that the token may read this module"
                }
                CredentialsMissing | Forbidden => {
                    "name this Forge with `--forge`, and set `STRATA_FORGE_AUTHORIZATION` to `Bearer TOKEN`"
                }
                Status(status) if status.as_u16() == 429 => {
                    "the Forge limits requests; wait and fetch again, which keeps the modules so far"
                }
                _ => return None,
            }
        }
        _ => return None,
    })
}
