//! Server certificate verification.

use std::fs;

use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair, date_time_ymd};
use strata_sources::{Document, FetchError, Fetcher, HttpFailure, Options};

use crate::web::{Web, answer};

/// Serves a self-signed CA certificate, like those from `openssl req -x509`.
fn server(change: impl FnOnce(&mut CertificateParams)) -> Web {
    let mut parameters = CertificateParams::new(["localhost".to_owned()]).unwrap();
    parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    change(&mut parameters);
    let key = KeyPair::generate().unwrap();
    let certificate = parameters.self_signed(&key).unwrap();
    Web::with_certificate(&certificate, &key, |_| answer(200, &[], "secure"))
}

fn fetch(web: &Web, host: &str, pem: &str) -> Result<Document, FetchError> {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("ca.pem");
    fs::write(&file, pem).unwrap();
    let options = Options { ca_file: Some(file), ..Options::default() };
    Fetcher::new(options).fetch(&format!("https://{host}:{}/", web.address.port()))
}

#[test]
fn accepts_a_directly_trusted_certificate() {
    let web = server(|_| {});
    let pem = web.certificate.clone().unwrap();
    assert_eq!(&*fetch(&web, "localhost", &pem).unwrap().text, "secure");
    let another = server(|_| {}).certificate.unwrap();
    for (host, pem) in [("localhost", &another), ("127.0.0.1", &pem)] {
        let refused = fetch(&web, host, pem);
        assert!(
            matches!(refused, Err(FetchError::Http { failure: HttpFailure::Tls(_), .. })),
            "{refused:?}"
        );
    }
}

#[test]
fn accepts_a_ca_that_signs_with_p521_and_sha512() {
    let mut authority = CertificateParams::new([]).unwrap();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    authority.distinguished_name.push(rcgen::DnType::CommonName, "CA");
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P521_SHA512).unwrap();
    let authority = rcgen::CertifiedIssuer::self_signed(authority, key).unwrap();
    let key = KeyPair::generate().unwrap();
    let parameters = CertificateParams::new(["localhost".to_owned()]).unwrap();
    let certificate = parameters.signed_by(&key, &authority).unwrap();
    let web = Web::with_certificate(&certificate, &key, |_| answer(200, &[], "secure"));
    assert_eq!(&*fetch(&web, "localhost", &authority.pem()).unwrap().text, "secure");
}

#[test]
fn a_certificate_without_names_is_reported_as_that() {
    let web = server(|parameters| parameters.subject_alt_names.clear());
    let error = fetch(&web, "localhost", web.certificate.as_ref().unwrap()).unwrap_err();
    assert!(error.help().contains("subjectAltName"), "{error}");
}

#[test]
fn a_trusted_certificate_must_still_be_valid() {
    for (from, to) in [((2000, 1, 1), (2001, 1, 1)), ((3000, 1, 1), (3001, 1, 1))] {
        let web = server(|parameters| {
            parameters.not_before = date_time_ymd(from.0, from.1, from.2);
            parameters.not_after = date_time_ymd(to.0, to.1, to.2);
        });
        let refused = fetch(&web, "localhost", web.certificate.as_ref().unwrap());
        assert!(
            matches!(refused, Err(FetchError::Http { failure: HttpFailure::Tls(_), .. })),
            "{refused:?}"
        );
    }
}
