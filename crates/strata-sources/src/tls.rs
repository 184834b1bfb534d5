//! TLS configuration and certificate verification for HTTPS and NATS.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    AlertDescription, CertificateError, ClientConfig, DigitallySignedStruct, Error,
    InconsistentKeys, RootCertStore, SignatureScheme,
};

/// A PEM file that cannot be used.
pub(crate) struct BadFile {
    pub path: PathBuf,
    pub source: io::Error,
}

/// Reads the certificates to trust: those in `ca_file`, or else those of the system.
///
/// The latter honor `SSL_CERT_FILE` and `SSL_CERT_DIR`. Unreadable ones are skipped, since the
/// handshake reports a missing CA anyway.
pub(crate) fn trusted(ca_file: Option<&Path>) -> Result<Vec<CertificateDer<'static>>, BadFile> {
    match ca_file {
        Some(path) => certificates(path),
        None => Ok(rustls_native_certs::load_native_certs().certs),
    }
}

/// Reads a client certificate with its chain, and its private key.
pub(crate) fn identity(cert_file: &Path, key_file: &Path) -> Result<CertifiedKey, BadFile> {
    let chain = certificates(cert_file)?;
    let key = PrivateKeyDer::from_pem_file(key_file)
        .map_err(|error| pem_error(key_file, error, "it contains no unencrypted private key"))?;
    let key = aws_lc_rs::sign::any_supported_type(&key)
        .map_err(|_| invalid(key_file, "the type or size of the key is not supported"))?;
    let identity = CertifiedKey::new(chain, key);
    // Other errors mean that webpki cannot parse the certificate. It rejects X.509 version 1, which
    // `openssl x509 -req` wrote before OpenSSL 3.2, but the server is the one to judge.
    if identity.keys_match() == Err(InconsistentKeys::KeyMismatch.into()) {
        return Err(invalid(key_file, "the key does not belong to the client certificate"));
    }
    Ok(identity)
}

pub(crate) fn client(
    trusted: Vec<CertificateDer<'static>>,
    identity: Option<CertifiedKey>,
) -> Result<ClientConfig, Error> {
    let provider = Arc::new(aws_lc_rs::default_provider());
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(trusted.iter().cloned());
    let builder = ClientConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()?;
    let builder = if roots.is_empty() {
        builder.with_root_certificates(roots)
    } else {
        let trust = Verifier::new(trusted, roots, provider)?;
        builder.dangerous().with_custom_certificate_verifier(Arc::new(trust))
    };
    Ok(match identity {
        Some(identity) => {
            builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)))
        }
        None => builder.with_no_client_auth(),
    })
}

/// Reads a PEM file that must contain at least one certificate.
fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, BadFile> {
    const NONE: &str = "it contains no certificate";
    match CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>) {
        Ok(found) if found.is_empty() => Err(invalid(path, NONE)),
        found => found.map_err(|error| pem_error(path, error, NONE)),
    }
}

fn pem_error(path: &Path, error: pem::Error, otherwise: &'static str) -> BadFile {
    match error {
        pem::Error::Io(source) => BadFile { path: path.to_owned(), source },
        _ => invalid(path, otherwise),
    }
}

fn invalid(path: &Path, reason: &'static str) -> BadFile {
    BadFile { path: path.to_owned(), source: io::Error::new(io::ErrorKind::InvalidData, reason) }
}

/// Accepts a certificate that is signed by a trusted CA, or that is itself trusted.
///
/// Following RFC 5280, webpki rejects a CA certificate as a server certificate. But
/// `openssl req -x509` creates CA certificates, people install them on servers, and OpenSSL and Go
/// accept them.
#[derive(Debug)]
struct Verifier {
    trusted: Vec<CertificateDer<'static>>,
    authorities: Arc<WebPkiServerVerifier>,
}

impl Verifier {
    fn new(
        trusted: Vec<CertificateDer<'static>>,
        roots: RootCertStore,
        provider: Arc<CryptoProvider>,
    ) -> Result<Verifier, Error> {
        let authorities = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider)
            .build()
            .map_err(|error| Error::General(error.to_string()))?;
        Ok(Verifier { trusted, authorities })
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        match self.authorities.verify_server_cert(
            end_entity,
            intermediates,
            server_name,
            ocsp_response,
            now,
        ) {
            // webpki checks the validity period before it gets this far. It reports a CA
            // certificate as `Other`.
            Err(Error::InvalidCertificate(
                CertificateError::UnknownIssuer | CertificateError::Other(_),
            )) if self.trusted.contains(end_entity) => {
                verify_server_name(&ParsedCertificate::try_from(end_entity)?, server_name)?;
                Ok(ServerCertVerified::assertion())
            }
            verdict => verdict,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.authorities.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.authorities.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.authorities.supported_verify_schemes()
    }
}

pub(crate) const UNTRUSTED: &str = "the server's certificate is not signed by a trusted CA";
const EXPIRED: &str = "the server's certificate has expired";
const NOT_YET_VALID: &str = "the server's certificate is not valid yet";
const WRONG_HOST: &str = "the server's certificate is for a different host";
const NO_NAMES: &str = "the server's certificate has no subject alternative name";
const WEAK_SIGNATURE: &str = "the server's certificate has an unsupported signature algorithm";
const NOT_TLS: &str = "the server does not speak TLS";
const NO_CLIENT_CERTIFICATE: &str = "the server requires a client certificate";
const CLIENT_REJECTED: &str = "the server did not accept the client certificate, or none was given";
pub(crate) const CLOSED: &str = "the server closed the connection after the handshake";
#[cfg(feature = "nats")]
pub(crate) const NOT_OFFERED: &str = "the server does not offer TLS";

pub(crate) fn reason(error: &Error) -> String {
    use {AlertDescription as Alert, CertificateError as Bad};
    let reason = match error {
        Error::InvalidCertificate(Bad::NotValidForNameContext { presented, .. }) if presented.is_empty() => NO_NAMES,
        // Version 1 has no room for one.
        Error::InvalidCertificate(Bad::Other(other))
            if other.0.downcast_ref() == Some(&webpki::Error::UnsupportedCertVersion) => NO_NAMES,
        // With a wrong CA of the right name, only the signature differs.
        Error::InvalidCertificate(Bad::UnknownIssuer | Bad::BadSignature | Bad::Other(_)) => {
            UNTRUSTED
        }
        Error::InvalidCertificate(Bad::Expired | Bad::ExpiredContext { .. }) => EXPIRED,
        Error::InvalidCertificate(Bad::NotValidYet | Bad::NotValidYetContext { .. }) => {
            NOT_YET_VALID
        }
        Error::InvalidCertificate(Bad::NotValidForName | Bad::NotValidForNameContext { .. }) => {
            WRONG_HOST
        }
        Error::InvalidCertificate(
            Bad::UnsupportedSignatureAlgorithmContext { .. }
            | Bad::UnsupportedSignatureAlgorithmForPublicKeyContext { .. },
        ) => WEAK_SIGNATURE,
        Error::InvalidMessage(_) => NOT_TLS,
        Error::AlertReceived(Alert::CertificateRequired) => NO_CLIENT_CERTIFICATE,
        Error::AlertReceived(
            Alert::BadCertificate
            | Alert::CertificateExpired
            | Alert::CertificateRevoked
            | Alert::CertificateUnknown
            // It has a CA of the same name, but with another key.
            | Alert::DecryptError
            | Alert::UnknownCA,
        ) => CLIENT_REJECTED,
        other => return other.to_string(),
    };
    reason.to_owned()
}

/// The public `Tls` variants have room only for the [`reason`], so its constants double as codes.
pub(crate) fn help(reason: &str) -> &'static str {
    match reason {
        UNTRUSTED => "specify the CA's certificate file",
        EXPIRED => "ask the server's administrator to renew it",
        NOT_YET_VALID => "check the system clock",
        WRONG_HOST => "use the host name in the certificate",
        NO_NAMES => "have it issued again, with the host name in `subjectAltName`",
        WEAK_SIGNATURE => "have it signed with Ed25519, or with RSA or ECDSA and SHA-256 or longer",
        NOT_TLS => "check the port",
        CLOSED => "check whether it requires a client certificate, and accepts yours",
        NO_CLIENT_CERTIFICATE | CLIENT_REJECTED => {
            "use a valid client certificate from a CA that the server trusts"
        }
        #[cfg(feature = "nats")]
        NOT_OFFERED => {
            "enable TLS on the server; `tls://`, a CA file or a client certificate requires it"
        }
        _ => "contact the server's administrator",
    }
}
