//! Compressed documents and archives from a real web server.

use std::io::Write as _;

use flate2::Compression;
use flate2::write::{DeflateEncoder, GzEncoder, ZlibEncoder};
use strata_sources::{Archive, FetchError, Fetcher, HttpFailure, Options};

use crate::web::{Web, answer};

const TEXT: &str = "data: {v: 1}\n";

fn gzip(text: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text).unwrap();
    encoder.finish().unwrap()
}

/// Serves one document, using the request path as the content encoding.
fn site() -> Web {
    Web::plain(|asked| {
        let coding = asked.path.trim_start_matches('/').to_owned();
        let body = match coding.as_str() {
            "gzip" | "x-gzip" | "GZip" | "aws-chunked,gzip" => gzip(TEXT.as_bytes()),
            "gzip,%20gzip" => gzip(&gzip(TEXT.as_bytes())),
            "deflate" => {
                let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
                encoder.write_all(TEXT.as_bytes()).unwrap();
                encoder.finish().unwrap()
            }
            "deflate,identity" => {
                let mut encoder = DeflateEncoder::new(Vec::new(), Compression::default());
                encoder.write_all(TEXT.as_bytes()).unwrap();
                encoder.finish().unwrap()
            }
            _ => TEXT.into(),
        };
        answer(200, &[("Content-Encoding", &coding.replace("%20", " "))], body)
    })
}

#[test]
fn a_document_is_decompressed() {
    let web = site();
    for coding in [
        "gzip",
        "x-gzip",
        "GZip",
        "gzip, gzip",
        "deflate",
        "deflate,identity",
        "UTF-8",
        "aws-chunked,gzip",
    ] {
        let document = Fetcher::new(Options::default()).fetch(&web.url(&format!("/{coding}")));
        assert_eq!(&*document.unwrap().text, TEXT, "{coding}");
    }
}

#[test]
fn rejects_unknown_and_corrupt_encodings() {
    let web = site();
    let failure = |path| match Fetcher::new(Options::default()).fetch(&web.url(path)) {
        Err(FetchError::Http { failure, .. }) => failure,
        other => panic!("{path}: {other:?}"),
    };
    assert!(matches!(failure("/br"), HttpFailure::Coding(coding) if coding == "br"));
    let web = Web::plain(|_| answer(200, &[("Content-Encoding", "gzip")], TEXT));
    let damaged = Fetcher::new(Options::default()).fetch(&web.url("/"));
    assert!(
        matches!(&damaged, Err(FetchError::Http { failure: HttpFailure::Corrupt(_), .. })),
        "{damaged:?}"
    );
}

#[test]
fn limit_applies_after_decompression() {
    let bomb = gzip(&vec![b' '; 1 << 20]);
    assert!(bomb.len() < 2000);
    let web = Web::plain(move |_| answer(200, &[("Content-Encoding", "gzip")], bomb.clone()));
    let options = Options { max_bytes: 2000, ..Options::default() };
    let error = Fetcher::new(options).fetch(&web.url("/")).unwrap_err();
    assert!(matches!(error, FetchError::TooLarge { limit: 2000, .. }), "{error:?}");
}

fn tar(files: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = tar::Builder::new(Vec::new());
    for (path, text) in files {
        let mut header = tar::Header::new_ustar();
        header.set_size(text.len() as u64);
        // `set_path` would reject `..`.
        header.as_old_mut().name[..path.len()].copy_from_slice(path.as_bytes());
        header.set_cksum();
        archive.append(&header, text.as_bytes()).unwrap();
    }
    archive.into_inner().unwrap()
}

fn archive(body: Vec<u8>, max_bytes: u64) -> Result<Archive, FetchError> {
    let web = Web::plain(move |_| answer(200, &[], body.clone()));
    let options = Options { max_bytes, ..Options::default() };
    Fetcher::new(options).archive(&web.url("/site.tgz"))
}

#[test]
fn unpacks_a_manifest_and_its_files() {
    let files = [("./site/motd.txt", "hello"), ("./site/manifest.yaml", TEXT), ("x", "outside")];
    for body in [tar(&files), gzip(&tar(&files))] {
        let archive = archive(body, 1 << 20).unwrap();
        assert_eq!(archive.main, "site/manifest.yaml");
        assert_eq!(archive.read("site/motd.txt"), Some(&b"hello"[..]));
        assert_eq!(archive.read("site/../x"), Some(&b"outside"[..]));
        assert_eq!(archive.read("../x"), None);
    }
    let alone = archive(TEXT.into(), 1 << 20).unwrap();
    assert_eq!((alone.main.as_str(), alone.read("site.tgz")), ("site.tgz", Some(TEXT.as_bytes())));
}

#[test]
fn rejects_invalid_archives() {
    let too_large = archive(gzip(&tar(&[("manifest.yaml", &" ".repeat(9000))])), 5000);
    assert!(matches!(too_large, Err(FetchError::TooLarge { limit: 5000, .. })), "{too_large:?}");
    for (files, why) in [
        (&[("../manifest.yaml", "")][..], "`../manifest.yaml` is outside the archive"),
        (&[("site.yaml", "")], "it has no `manifest.yaml`"),
    ] {
        let Err(FetchError::Archive { why: found, .. }) = archive(tar(files), 1 << 20) else {
            panic!("{why}");
        };
        assert_eq!(found, why);
    }
}
