//! The document cache and offline mode.

use std::fs;
use std::path::Path;
use std::sync::Mutex;

use strata_sources::{Document, FetchError, Fetcher, Freshness, Options};
use tempfile::TempDir;

use crate::web::{Web, answer};

fn run(cache: &Path, offline: bool, address: &str) -> Result<Document, FetchError> {
    let options = Options { cache: Some(cache.to_owned()), offline, ..Options::default() };
    Fetcher::new(options).fetch(address)
}

fn cache() -> TempDir {
    tempfile::tempdir().unwrap()
}

/// Serves a document with an entity tag. The document changes after two requests.
fn tagged() -> Web {
    let count = Mutex::new(0);
    Web::plain(move |asked| {
        let mut count = count.lock().unwrap();
        *count += 1;
        let (tag, text) = if *count <= 2 { ("\"one\"", "first") } else { ("\"two\"", "second") };
        match asked.if_none_match.as_deref() {
            Some(known) if known == tag => answer(304, &[("ETag", tag)], ""),
            _ => answer(200, &[("ETag", tag)], text),
        }
    })
}

#[test]
fn etag_avoids_a_second_download() {
    let (web, cache) = (tagged(), cache());
    let seen: Vec<_> = (0..4)
        .map(|_| run(cache.path(), false, &web.url("/")).unwrap())
        .map(|document| (document.text.to_string(), document.freshness))
        .collect();
    let (first, second) = ("first".to_owned(), "second".to_owned());
    assert_eq!(
        seen,
        [
            (first.clone(), Freshness::Fresh),
            (first, Freshness::Confirmed),
            (second.clone(), Freshness::Fresh),
            (second, Freshness::Confirmed),
        ]
    );
}

#[test]
fn offline_mode_uses_only_the_cache() {
    let (web, cache) = (tagged(), cache());
    let url = web.url("/");
    let error = run(cache.path(), true, &url).unwrap_err();
    assert!(matches!(error, FetchError::NotCached { .. }), "{error:?}");
    run(cache.path(), false, &url).unwrap();
    drop(web);
    let document = run(cache.path(), true, &url).unwrap();
    assert_eq!((&*document.text, document.freshness), ("first", Freshness::Offline));
}

#[test]
fn offline_mode_without_a_cache_reads_only_files() {
    let options = Options { offline: true, ..Options::default() };
    let fetcher = Fetcher::new(options);
    let error = fetcher.fetch("http://host/").unwrap_err();
    assert!(matches!(error, FetchError::NoCache { .. }), "{error:?}");
    let directory = cache();
    let file = directory.path().join("site.yaml");
    fs::write(&file, "data: {}").unwrap();
    assert_eq!(&*fetcher.fetch(file.to_str().unwrap()).unwrap().text, "data: {}");
}

#[test]
fn users_do_not_share_entries() {
    let (web, cache) = (tagged(), cache());
    run(cache.path(), false, &web.url_as("one:secret", "/")).unwrap();
    assert!(run(cache.path(), true, &web.url_as("two:secret", "/")).is_err());
    // The password is not part of the cache key, because it can change.
    assert!(run(cache.path(), true, &web.url_as("one:changed", "/")).is_ok());
}

#[test]
fn entries_contain_no_credentials_or_queries() {
    let (web, cache) = (tagged(), cache());
    run(cache.path(), false, &web.url_as("user:password", "/?token=secret")).unwrap();
    let files: Vec<_> = fs::read_dir(cache.path()).unwrap().map(|file| file.unwrap()).collect();
    assert_eq!(files.len(), 1);
    let text = fs::read_to_string(files[0].path()).unwrap();
    for secret in ["user", "password", "token", "secret"] {
        assert!(!text.contains(secret), "{text}");
    }
}

#[test]
fn honors_no_store() {
    let web = Web::plain(|_| answer(200, &[("Cache-Control", "private, No-Store")], "x"));
    let cache = cache();
    run(cache.path(), false, &web.url("/")).unwrap();
    assert_eq!(fs::read_dir(cache.path()).unwrap().count(), 0);
}

#[test]
fn corrupt_entries_are_misses() {
    let (web, cache) = (tagged(), cache());
    run(cache.path(), false, &web.url("/")).unwrap();
    let file = fs::read_dir(cache.path()).unwrap().next().unwrap().unwrap().path();
    for damaged in ["", "{\"etag\":", "[]\nfirst"] {
        fs::write(&file, damaged).unwrap();
        assert!(matches!(
            run(cache.path(), true, &web.url("/")),
            Err(FetchError::NotCached { .. })
        ));
    }
    assert_eq!(run(cache.path(), false, &web.url("/")).unwrap().freshness, Freshness::Fresh);
}

#[cfg(unix)]
#[test]
fn write_errors_do_not_fail_the_fetch() {
    let (web, directory) = (tagged(), cache());
    // A dangling link makes creating the directory fail.
    let cache = directory.path().join("link");
    std::os::unix::fs::symlink(directory.path().join("no/where"), &cache).unwrap();
    let document = run(&cache, false, &web.url("/")).unwrap();
    assert_eq!(&*document.text, "first");
    assert!(matches!(document.not_kept.as_deref(), Some(FetchError::Cache { .. })));
}

#[test]
fn cache_must_be_a_directory() {
    let (web, directory) = (tagged(), cache());
    let file = directory.path().join("file");
    fs::write(&file, "").unwrap();
    let error = run(&file, false, &web.url("/")).unwrap_err();
    assert!(matches!(error, FetchError::Cache { .. }), "{error:?}");
}

#[cfg(unix)]
#[test]
fn cache_is_private() {
    use std::os::unix::fs::PermissionsExt as _;

    let (web, directory) = (tagged(), cache());
    let cache = directory.path().join("made");
    run(&cache, false, &web.url("/")).unwrap();
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(mode(&cache), 0o700);
    let file = fs::read_dir(&cache).unwrap().next().unwrap().unwrap().path();
    assert_eq!(mode(&file), 0o600);
}
