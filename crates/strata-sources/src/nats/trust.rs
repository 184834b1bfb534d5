//! Gives `async-nats` the certificates to trust and to present.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use async_nats::ConnectOptions;
use base64ct::{Base64, Encoding as _};
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, RootCertStore};
use tempfile::{NamedTempFile, TempPath};

use super::failure::NatsFailure;
use super::options::NatsOptions;
use crate::tls::{self, BadFile};

pub(super) enum Trust {
    /// The same rules as for HTTPS.
    Own(Box<ClientConfig>),
    /// Given a configuration, the library still reads the system's certificates, and fails if one
    /// file is unreadable, such as a private key in `/etc/ssl/certs`. Given files, it does not. It
    /// then refuses a CA's certificate as the server's, and client certificates of version 1.
    Files { trusted: TempPath, identity: Option<(PathBuf, PathBuf)> },
}

impl Trust {
    pub(super) fn load(options: &NatsOptions) -> Result<Self, NatsFailure> {
        let file = |name, path: &Path| options.setting(name, &path.to_string_lossy()).path();
        let unusable = |BadFile { path, source }| NatsFailure::File { path, source };
        let system = rustls_native_certs::load_native_certs();
        let trusted = match &options.tls_ca {
            Some(path) => tls::trusted(Some(&file("ca", path)?)).map_err(unusable)?,
            None => system.certs,
        };
        let mut paths = None;
        let mut identity = None;
        if let (Some(cert), Some(key)) = (&options.tls_cert, &options.tls_key) {
            let (cert, key) = paths.insert((file("cert", cert)?, file("key", key)?));
            identity = Some(tls::identity(cert, key).map_err(unusable)?);
        }
        if system.errors.is_empty() {
            let config = tls::client(trusted, identity);
            return Ok(Self::Own(config.map_err(|it| NatsFailure::Tls(tls::reason(&it)))?.into()));
        }
        // The library uses the default provider. This fails if the program has chosen one.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let trusted = pem_file(&trusted)
            .map_err(|source| NatsFailure::File { path: std::env::temp_dir(), source })?;
        Ok(Self::Files { trusted, identity: paths })
    }

    pub(super) fn add_to(&self, mut settings: ConnectOptions) -> ConnectOptions {
        match self {
            Self::Own(config) => settings.tls_client_config(ClientConfig::clone(config)),
            Self::Files { trusted, identity } => {
                if let Some((cert, key)) = identity.clone() {
                    settings = settings.add_client_certificate(cert, key);
                }
                settings.add_root_certificates(trusted.to_path_buf())
            }
        }
    }
}

/// Leaves out the certificates that rustls cannot parse, because the library would fail on them.
fn pem_file(certificates: &[CertificateDer<'static>]) -> io::Result<TempPath> {
    let mut file = NamedTempFile::new()?;
    for certificate in certificates {
        if RootCertStore::empty().add(certificate.clone()).is_ok() {
            let text = Base64::encode_string(certificate);
            let block = format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n");
            file.write_all(block.as_bytes())?;
        }
    }
    Ok(file.into_temp_path())
}
