//! TLS configuration and certificate verification for HTTPS and NATS.

use std::io;
use std::path::Path;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

use crate::net::invalid;

/// Reads a PEM file that must contain at least one certificate.
pub(crate) fn certificates(path: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let found =
        CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    match found {
        Ok(found) if found.is_empty() => Err(invalid("it contains no certificate")),
        found => found.map_err(|error| pem_error(error, "it contains no certificate")),
    }
}

#[cfg(feature = "nats")]
pub(crate) fn private_key(path: &Path) -> io::Result<PrivateKeyDer<'static>> {
    PrivateKeyDer::from_pem_file(path)
        .map_err(|error| pem_error(error, "it contains no private key"))
}

/// Honors `SSL_CERT_FILE` and `SSL_CERT_DIR`. Skips unreadable certificates, since the handshake
/// reports a missing CA anyway.
pub(crate) fn system_certificates() -> Vec<CertificateDer<'static>> {
    rustls_native_certs::load_native_certs().certs
}

pub(crate) fn client(
    trusted: Vec<CertificateDer<'static>>,
    identity: Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)>,
) -> Result<ClientConfig, Error> {
    let provider = Arc::new(ring::default_provider());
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
    match identity {
        Some((chain, key)) => builder.with_client_auth_cert(chain, key),
        None => Ok(builder.with_no_client_auth()),
    }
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

const UNTRUSTED: &str = "the server's certificate is not signed by a trusted CA";
const EXPIRED: &str = "the server's certificate has expired";
const NOT_YET_VALID: &str = "the server's certificate is not valid yet";
const WRONG_HOST: &str = "the server's certificate is for a different host";
const NOT_TLS: &str = "the server does not speak TLS";

pub(crate) fn reason(error: &Error) -> String {
    use CertificateError as Bad;
    let reason = match error {
        Error::InvalidCertificate(Bad::UnknownIssuer | Bad::Other(_)) => UNTRUSTED,
        Error::InvalidCertificate(Bad::Expired | Bad::ExpiredContext { .. }) => EXPIRED,
        Error::InvalidCertificate(Bad::NotValidYet | Bad::NotValidYetContext { .. }) => {
            NOT_YET_VALID
        }
        Error::InvalidCertificate(Bad::NotValidForName | Bad::NotValidForNameContext { .. }) => {
            WRONG_HOST
        }
        Error::InvalidMessage(_) => NOT_TLS,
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
        NOT_TLS => "check the port",
        _ => "contact the server's administrator",
    }
}

fn pem_error(error: pem::Error, otherwise: &'static str) -> io::Error {
    match error {
        pem::Error::Io(error) => error,
        _ => invalid(otherwise),
    }
}
