//! Modules from a Forge and from git.

use std::fs;

use serde_json::json;
use strata_fetch::modules::{self, Fetched, Servers};
use strata_fetch::{Cache, Result};
use strata_puppet::dependencies::Dependencies;
use strata_testing::needs;
use tempfile::TempDir;

use crate::fails;
use crate::server::Stub;

const EXACT: &str = "mod 'example/clock', '1.0.0'";
const LATEST: &str = "mod 'example/clock', :latest";

/// A checkout, with the files of a module in `clock`.
struct Site {
    home: TempDir,
    cache: Cache,
    forge: Stub,
    servers: Servers,
}

impl Site {
    fn new() -> Self {
        let home = tempfile::tempdir().expect("a directory");
        let cache = Cache::new(home.path().join("cache"));
        let site = Self { home, cache, forge: Stub::new(404, ""), servers: Servers::default() };
        site.sh("mkdir clock; touch private clock/metadata.json");
        site
    }

    fn sh(&self, script: &str) -> String {
        let output = strata_testing::output_of(
            strata_testing::command("sh").args(["-ec", script]).current_dir(&self.home),
            "",
        );
        output.trim().to_owned()
    }

    /// Makes an archive of these paths the current release.
    fn release(&self, version: &str, paths: &str) {
        let sum =
            self.sh(&format!("echo {version} >clock/version; tar -Pczf a {paths}; sha256sum a"));
        self.forge.answer("/file", 200, fs::read(self.home.path().join("a")).expect("an archive"));
        let release = json!({"file_uri": "/file", "file_sha256": sum[..64]});
        self.forge.answer(
            &format!("/v3/releases/example-clock-{version}"),
            200,
            release.to_string(),
        );
        let module = json!({"current_release": {"version": version}});
        self.forge.answer("/v3/modules/example-clock", 200, module.to_string());
    }

    /// Commits and tags a version, and returns the commit.
    fn commit(&self, version: &str) -> String {
        self.sh(&format!(
            "cd clock; echo {version} >version; commit; git tag v{version}; git rev-parse HEAD"
        ))
    }

    fn list(&self, line: &str) -> Dependencies {
        Dependencies::of_puppetfile(&format!("forge '{}'\n{line}\n", self.forge.url))
    }

    fn fetch(&self, line: &str) -> Result<Fetched> {
        let list = self.list(line);
        modules::fetch(&list.modules, self.home.path(), &self.cache, &self.servers, &|| {})
            .remove(0)
    }

    /// Reads the file `version` of a module in the cache.
    fn cached(&self, line: &str) -> Option<String> {
        let module = self.cache.module(&self.list(line).modules[0].source, self.home.path())?;
        Some(
            fs::read_to_string(module.directory.join("version")).expect("a file").trim().to_owned(),
        )
    }
}

#[test]
fn a_release_is_fetched_once_and_the_latest_each_time() {
    let site = Site::new();
    site.release("1.0.0", "clock");
    assert!(site.fetch(EXACT).unwrap().is_new);
    site.forge.take_requests();
    assert!(!site.fetch(EXACT).unwrap().is_new);
    assert_eq!(site.forge.take_requests(), "");
    site.fetch(LATEST).unwrap();
    assert!(!site.forge.take_requests().contains("/file"));

    site.release("2.0.0", "clock");
    assert!(site.fetch(LATEST).unwrap().is_new);
    assert_eq!([EXACT, LATEST].map(|it| site.cached(it).unwrap()), ["1.0.0", "2.0.0"]);
}

#[test]
fn without_the_right_checksum_the_cache_keeps_what_it_had() {
    let site = Site::new();
    site.release("1.0.0", "clock");
    site.fetch(LATEST).unwrap();
    site.release("2.0.0", "clock");
    let fetch_with = |name: &str, sum: &str| {
        let release = json!({"file_uri": "/file", name: sum}).to_string();
        site.forge.answer("/v3/releases/example-clock-2.0.0", 200, release);
        site.fetch(LATEST)
    };
    fails(fetch_with("file_sha256", "00"), "wrong checksum");
    fails(fetch_with("file_md5", "00"), "wrong checksum");
    fails(fetch_with("other", "00"), "no checksum");
    assert_eq!(site.cached(LATEST).unwrap(), "1.0.0");
    fetch_with("file_md5", &site.sh("md5sum a")[..32]).unwrap();
    assert_eq!(site.cached(LATEST).unwrap(), "2.0.0");
}

#[test]
fn an_archive_brings_only_files_inside_its_module() {
    let site = Site::new();
    site.sh("mkfifo pipe; ln -s ../private clock/link");
    for (paths, reason) in [
        ("clock clock/../private", "outside the module"),
        ("clock \"$PWD/private\"", "outside the module"),
        ("clock pipe", "neither a file nor a directory"),
        ("private", "no `metadata.json`"),
    ] {
        site.release("1.0.0", paths);
        fails(site.fetch(EXACT), reason);
        assert_eq!(site.sh("find cache -type f"), "");
    }
    site.release("1.0.0", "clock");
    assert!(!site.fetch(EXACT).unwrap().module.directory.join("link").is_symlink());
}

#[test]
fn only_the_forge_that_the_user_names_gets_the_token() {
    let mut site = Site::new();
    let storage = Stub::new(404, "");
    let release = json!({"file_uri": format!("{}/file", storage.url)});
    site.forge.answer("/v3/releases", 200, release.to_string());
    site.servers.forge_authorization = Some("Bearer orchid".to_owned());
    for own in [None, Some(site.forge.url.clone())] {
        site.servers.forge = own;
        fails(site.fetch(EXACT), &storage.url);
        assert_eq!(site.forge.take_requests().contains("orchid"), site.servers.forge.is_some());
        assert!(!storage.take_requests().contains("orchid"));
    }
}

#[test]
fn a_refusal_of_the_forge_says_what_to_do() {
    for (status, has_token, wanted) in [
        (401, false, "with `--forge`"),
        (403, false, "with `--forge`"),
        (401, true, "the token may read"),
        (403, true, "the token may read"),
        (429, false, "wait and fetch again"),
    ] {
        let mut site = Site::new();
        site.forge.answer("/v3/releases", status, String::new());
        site.servers.forge = Some(site.forge.url.clone());
        site.servers.forge_authorization = has_token.then(|| "Bearer orchid".to_owned());
        let error = format!("{:?}", site.fetch(EXACT).unwrap_err());
        assert!(error.contains(wanted) && !error.contains("orchid"), "{error}");
    }
}

#[test]
fn tags_and_commits_are_pinned_and_branches_move() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let site = Site::new();
    let first = site.commit("1");
    let abbreviated = format!(", commit: '{}'", &first[..8]);
    let fallback = ", branch: 'none', default_branch: 'main'";
    let lines = [", tag: 'v1'", &abbreviated, ", branch: 'main'", fallback, ""]
        .map(|reference| format!("mod 'clock', git: './clock'{reference}"));
    let are_pinned = lines.each_ref().map(|it| site.fetch(it).unwrap().module.is_pinned);
    assert_eq!(are_pinned, [true, true, false, false, false]);
    site.commit("2");
    for line in &lines {
        site.fetch(line).unwrap();
    }
    assert_eq!(lines.map(|it| site.cached(&it).unwrap()), ["1", "1", "2", "2", "2"]);
    fails(site.fetch("mod 'clock', git: './clock', tag: 'v3'"), "has no `v3`");
}

#[test]
fn a_git_module_keeps_only_links_to_its_own_files() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let site = Site::new();
    site.sh("ln -s version clock/inward; ln -s \"$PWD/private\" clock/outward");
    site.commit("1");
    let directory = site.fetch("mod 'clock', git: './clock'").unwrap().module.directory;
    assert!(directory.join("inward").exists() && !directory.join("outward").is_symlink());
}
