//! One CCM manifest of an agent: a file, or an archive on a server.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use strata_apply::ManifestFiles;
use strata_ccm::Document;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, redact_url};
#[cfg(feature = "nats")]
use strata_sources::Nats;
use strata_sources::{Address, Archive, FetchError, Fetcher, Options, object_address};

use super::cache::Cache;
use super::last_good::{self, LastGood};
use super::{Config, Surroundings};
use crate::store::Wake;
use crate::{Record, Result, code};

pub(super) struct ManifestFile {
    address: String,
    /// The address without credentials.
    pub name: String,
    place: Place,
    servers: Options,
    /// That of the content that was fetched last.
    pub digest: Option<String>,
    /// That content, until it has worked.
    pub untried: Option<Vec<u8>>,
    pub last_good: LastGood,
    /// The facts and the data that have worked for this manifest. They may not for another.
    pub last_facts: LastGood,
    pub last_data: Option<LastGood>,
}

enum Place {
    File,
    Web,
    #[cfg(feature = "nats")]
    Object {
        nats: Box<Nats>,
        bucket: String,
        name: String,
        version: Option<String>,
    },
}

/// A manifest that is ready to be loaded.
pub(super) struct Opened {
    pub file: Arc<SourceFile>,
    pub files: Box<dyn ManifestFiles>,
}

impl ManifestFile {
    pub(super) fn new(
        address: &str,
        config: &Config,
        servers: &Options,
        cache: &Cache,
    ) -> Result<Self> {
        let name = redact_url(address);
        let place = match (object_address(address), Address::parse(address)) {
            #[cfg(feature = "nats")]
            (Ok(Some((bucket, name))), _) => {
                Place::Object { nats: Box::new(Nats::new(servers)), bucket, name, version: None }
            }
            (_, Ok(Address::Http(_))) => Place::Web,
            _ if !address.contains("://") => Place::File,
            _ => {
                let error = Diagnostic::error(
                    code::AGENT_CONFIG,
                    format!("`{name}` is not the address of a manifest"),
                );
                return Err(error
                    .hint("name a file, `https://HOST/PATH` or `obj://BUCKET/NAME`")
                    .into());
            }
        };
        let mut servers = servers.clone();
        // With its entity tags, a server sends an archive only if it has changed.
        servers.cache = Some(cache.0.join("documents"));
        let kept = |names| LastGood::new(last_good::Place::Cache(cache.clone(), names));
        // The shared copy serves a manifest that has had no run yet.
        let input = |shared: &str| kept(vec![format!("{shared} for {address}"), shared.to_owned()]);
        Ok(Self {
            address: address.to_owned(),
            name,
            place,
            servers,
            digest: None,
            untried: None,
            last_good: kept(vec![address.to_owned()]),
            last_facts: input("facts"),
            last_data: config.external_data_url.as_deref().map(input),
        })
    }

    pub(super) const fn is_local(&self) -> bool {
        matches!(self.place, Place::File)
    }

    pub(super) const fn poll_time(&self) -> Duration {
        Duration::from_secs(if self.is_local() { 2 } else { 30 })
    }

    /// Looks for new content. Returns whether there is any.
    #[cfg_attr(
        not(feature = "nats"),
        expect(unused_variables, reason = "only NATS tells of changes")
    )]
    pub(super) fn refresh(&mut self, wake: &Wake) -> Result<bool> {
        let limit = self.servers.max_bytes;
        let bytes = match &mut self.place {
            Place::File | Place::Web => {
                Fetcher::new(self.servers.clone()).bytes(&self.address).map_err(failed)?
            }
            #[cfg(feature = "nats")]
            Place::Object { nats, bucket, name, version } => {
                let failed =
                    |failure| failed(FetchError::Nats { name: self.name.clone(), failure });
                nats.listen(&format!("$O.{bucket}.M.>"), wake).map_err(failed)?;
                let current = nats.object_version(bucket, name).map_err(failed)?;
                if version.as_ref() == Some(&current) && self.digest.is_some() {
                    return Ok(false);
                }
                let bytes = nats.object(bucket, name, limit).map_err(failed)?;
                // A broken archive must fail each time.
                check(&self.name, &bytes, limit)?;
                *version = Some(current);
                bytes
            }
        };
        let digest = Some(Record::digest_of(&bytes));
        if digest == self.digest {
            return Ok(false);
        }
        if !self.is_local() {
            check(&self.name, &bytes, limit)?;
        }
        self.untried = Some(bytes);
        self.digest = digest;
        Ok(true)
    }

    /// Opens one version of the content.
    pub(super) fn open(
        &self,
        bytes: Vec<u8>,
        sources: &SourceMap,
        surroundings: &dyn Surroundings,
    ) -> Result<Opened> {
        let fetcher = Fetcher::new(self.servers.clone());
        let file;
        let mut path = PathBuf::from(&self.address);
        let mut archive = None;
        if self.is_local() {
            file = sources.add_private(&*self.name, strata_codec::decode(&self.name, bytes)?);
        } else {
            let unpacked =
                Archive::of_bytes(&self.name, bytes, self.servers.max_bytes).map_err(failed)?;
            file = main_file(&unpacked, sources)?;
            path = PathBuf::from(&unpacked.main);
            archive = Some(unpacked);
        }
        let files = surroundings.files(path.parent().unwrap_or(Path::new("")), archive, fetcher);
        Ok(Opened { file, files })
    }
}

fn main_file(archive: &Archive, sources: &SourceMap) -> Result<Arc<SourceFile>> {
    let bytes = archive.read(&archive.main).unwrap_or_default().to_vec();
    Ok(sources.add_private(&*archive.main_name, strata_codec::decode(&archive.main_name, bytes)?))
}

/// An archive that cannot be unpacked, or whose manifest cannot be parsed, counts as a failed download.
fn check(name: &str, bytes: &[u8], limit: u64) -> Result<()> {
    let archive = Archive::of_bytes(name, bytes.to_vec(), limit).map_err(failed)?;
    let sources = SourceMap::default();
    let file = main_file(&archive, &sources)?;
    Document::read(&file, Document::DATA_KEY).map(drop).map_err(|errors| {
        Diagnostic::error(code::AGENT_INPUT, super::located(&errors, &sources))
            .hint("fix the manifest")
            .into()
    })
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn failed(error: FetchError) -> Diagnostics {
    Diagnostic::error(code::AGENT_INPUT, error.message()).hint(error.help()).into()
}
