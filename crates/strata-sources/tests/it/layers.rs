//! Reading layers and modules without following symbolic links.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use rustix::fs::{CWD, FileType, Mode, mknodat};
use strata_files::{Cause, FileError};
use strata_files::{Entries, Files as _};
use strata_sources::{ConfigurationFiles, ManifestFiles};
use tempfile::TempDir;

/// Creates `data`, which contains every kind of file, and `outside.yaml` next to it.
fn tree() -> TempDir {
    let tree = tempfile::tempdir().unwrap();
    let at = |name: &str| tree.path().join(name);
    fs::create_dir_all(at("data/dir/below")).unwrap();
    fs::write(at("data/real.yaml"), "a: 1\n").unwrap();
    fs::write(at("data/dir/x.yaml"), "a: 2\n").unwrap();
    fs::write(at("data/dir/below/y.yaml"), "a: 3\n").unwrap();
    fs::write(at("outside.yaml"), "a: outside\n").unwrap();
    symlink("real.yaml", at("data/link.yaml")).unwrap();
    symlink("../outside.yaml", at("data/escape.yaml")).unwrap();
    symlink("dir", at("data/linkdir")).unwrap();
    symlink("nowhere.yaml", at("data/dangling.yaml")).unwrap();
    pipe(&at("data/pipe.yaml"));
    tree
}

fn pipe(path: &Path) {
    mknodat(CWD, path, FileType::Fifo, Mode::from_raw_mode(0o644), 0).unwrap();
}

fn open(directory: &Path) -> ManifestFiles {
    ManifestFiles::open(directory, Box::new(|_, _, _| unreachable!("nothing is encrypted")))
        .unwrap()
}

fn refused(files: &ManifestFiles, path: &str) -> (Cause, String) {
    let FileError { cause, message, too_large, .. } = files.read(path, 1000).unwrap_err();
    assert!(!too_large);
    (cause, message)
}

#[test]
fn reads_regular_files_and_returns_none_for_missing_ones() {
    let tree = tree();
    let files = open(&tree.path().join("data"));
    let read = |path: &str| {
        files.read(path, 1000).unwrap().map(|b| String::from_utf8(b.into_vec()).unwrap())
    };
    assert_eq!(read("real.yaml").as_deref(), Some("a: 1\n"));
    assert_eq!(read("dir/x.yaml").as_deref(), Some("a: 2\n"));
    assert_eq!(read("dir/below/y.yaml").as_deref(), Some("a: 3\n"));
    for missing in ["none.yaml", "none/x.yaml", "dir/none.yaml", "dir/none/x.yaml"] {
        assert_eq!(read(missing), None, "{missing}");
    }
}

#[test]
fn no_link_is_followed_wherever_it_leads() {
    let tree = tree();
    let files = open(&tree.path().join("data"));
    let link = |at: usize| {
        (Cause::Configuration, format!("component {at} of its path is a symbolic link"))
    };
    for path in
        ["link.yaml", "escape.yaml", "dangling.yaml", "linkdir/x.yaml", "linkdir/missing.yaml"]
    {
        assert_eq!(refused(&files, path), link(1), "{path}");
    }
    symlink(tree.path(), tree.path().join("data/dir/root")).unwrap();
    assert_eq!(refused(&files, "dir/root/outside.yaml"), link(2));
    assert_eq!(refused(&files, "dir/root"), link(2));
}

#[test]
fn a_directory_may_itself_be_reached_by_a_link() {
    let tree = tree();
    let link = tree.path().join("link");
    symlink("data", &link).unwrap();
    assert!(open(&link).read("real.yaml", 1000).unwrap().is_some());
}

#[test]
fn rejects_special_files_without_blocking() {
    let tree = tree();
    let files = open(&tree.path().join("data"));
    let special = "it is a pipe, socket or device, not a regular file";
    assert_eq!(refused(&files, "pipe.yaml"), (Cause::Configuration, special.to_owned()));
    let _socket = std::os::unix::net::UnixListener::bind(tree.path().join("data/socket")).unwrap();
    assert_eq!(refused(&files, "socket"), (Cause::Configuration, special.to_owned()));
    assert_eq!(refused(&files, "dir"), (Cause::Operation, "it is a directory".to_owned()));
    let no_directory = "component 1 of its path is not a directory";
    for path in ["real.yaml/x", "pipe.yaml/x"] {
        assert_eq!(refused(&files, path), (Cause::Configuration, no_directory.to_owned()));
    }
}

#[test]
fn rejects_parent_and_empty_components() {
    let tree = tree();
    let files = open(&tree.path().join("data"));
    let absolute = tree.path().join("outside.yaml");
    for path in [
        "../outside.yaml",
        "dir/../real.yaml",
        "dir//x.yaml",
        absolute.to_str().unwrap(),
        "",
        "dir/",
        "..",
    ] {
        let (cause, message) = refused(&files, path);
        assert_eq!(cause, Cause::Configuration, "{path}");
        assert_eq!(message, "its path contains `..` or an empty component", "{path}");
    }
    assert_eq!(refused(&files, "."), (Cause::Operation, "it is a directory".to_owned()));
    assert_eq!(refused(&files, "a\0b").0, Cause::Operation);
}

#[test]
fn a_file_beyond_the_limit_is_not_read() {
    let tree = tree();
    let files = open(&tree.path().join("data"));
    assert_eq!(files.read("real.yaml", 5).unwrap().as_deref(), Some(&b"a: 1\n"[..]));
    let error = files.read("real.yaml", 4).unwrap_err();
    assert_eq!((error.cause, error.too_large), (Cause::Configuration, true));
    assert_eq!(error.message, "it is larger than 4 bytes");
}

#[test]
fn permission_errors_are_operational() {
    let tree = tree();
    let path = tree.path().join("data/real.yaml");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o000)).unwrap();
    let files = open(&tree.path().join("data"));
    match files.read("real.yaml", 1000) {
        // Root can read any file.
        Ok(read) => assert!(rustix::process::geteuid().is_root() && read.is_some()),
        Err(error) => {
            assert_eq!(error.cause, Cause::Operation);
            assert!(error.hint.is_some_and(|hint| hint.contains("check the permissions")));
        }
    }
    let missing =
        ManifestFiles::open(&tree.path().join("none"), Box::new(|_, _, _| unreachable!()));
    assert_eq!(missing.unwrap_err().kind(), std::io::ErrorKind::NotFound);
    let file = ConfigurationFiles::open(&tree.path().join("outside.yaml"));
    assert_eq!(file.unwrap_err().kind(), std::io::ErrorKind::NotADirectory);
}

/// Another thread keeps swapping a directory for a link. No read may reach the link's target.
#[test]
fn racing_links_are_never_followed() {
    let tree = tree();
    let data = tree.path().join("data");
    fs::create_dir(tree.path().join("elsewhere")).unwrap();
    fs::write(tree.path().join("elsewhere/x.yaml"), "a: outside\n").unwrap();
    fs::create_dir(data.join("swap")).unwrap();
    fs::write(data.join("swap/x.yaml"), "a: inside\n").unwrap();
    let stop = AtomicBool::new(false);
    let files = open(&data);
    let swap = || {
        let (own, link, parked) =
            (data.join("swap"), data.join("swap-link"), data.join("swap-own"));
        while !stop.load(Ordering::Relaxed) {
            symlink("../elsewhere", &link).unwrap();
            fs::rename(&own, &parked).unwrap();
            fs::rename(&link, &own).unwrap();
            fs::remove_file(&own).unwrap();
            fs::rename(&parked, &own).unwrap();
        }
    };
    let (mut read, mut refused) = (0, 0);
    thread::scope(|scope| {
        scope.spawn(swap);
        for _ in 0..20_000 {
            match files.read("swap/x.yaml", 1000) {
                Ok(Some(content)) => {
                    assert_eq!(*content, *b"a: inside\n");
                    read += 1;
                }
                Ok(None) => {}
                Err(error) => {
                    assert_eq!(error.cause, Cause::Configuration, "{error:?}");
                    refused += 1;
                }
            }
        }
        stop.store(true, Ordering::Relaxed);
    });
    assert!(read > 0 && refused > 0, "{read} {refused}");
}

#[test]
fn a_configuration_lists_files_and_shares_their_content() {
    let tree = tree();
    let files = ConfigurationFiles::open(&tree.path().join("data")).unwrap();
    let listed = ["dangling.yaml", "escape.yaml", "link.yaml", "linkdir", "pipe.yaml", "real.yaml"];
    assert_eq!(files.list(".", Entries::Files).unwrap().unwrap(), listed);
    assert_eq!(files.list("dir", Entries::Files).unwrap().unwrap(), ["x.yaml"]);
    assert_eq!(files.list("./dir/below", Entries::Files).unwrap().unwrap(), ["y.yaml"]);
    assert_eq!(files.list("dir", Entries::Directories).unwrap().unwrap(), ["below"]);
    assert_eq!(files.list("none", Entries::Files).unwrap(), None);
    assert_eq!(files.list("linkdir", Entries::Files).unwrap_err().cause, Cause::Configuration);
    assert_eq!(files.list("real.yaml", Entries::Files).unwrap_err().cause, Cause::Configuration);

    let first = files.read("dir/x.yaml", 1000).unwrap().unwrap().into_shared();
    fs::write(tree.path().join("data/dir/x.yaml"), "a: later\n").unwrap();
    let second = files.read("dir/x.yaml", 1000).unwrap().unwrap().into_shared();
    assert!(Arc::ptr_eq(&first, &second));
    assert!(files.read("none.yaml", 1000).unwrap().is_none());
}

#[test]
fn display_prefixes_the_directory() {
    let here = |directory: &str| ConfigurationFiles::open(Path::new(directory)).unwrap();
    assert_eq!(here(".").display("main.hcl"), "main.hcl");
    assert_eq!(here("").display("main.hcl"), "main.hcl");
    assert_eq!(here("tests/").display("it/main.rs"), "tests/it/main.rs");
}
