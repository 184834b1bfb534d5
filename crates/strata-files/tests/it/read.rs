//! Reading files and listing directories.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use strata_files::{Disk, SourceError};

use crate::tree::{link, text, tree, write};

#[test]
fn reads_a_whole_file() {
    let dir = tree(&["data/common.yaml", "empty"]);
    fs::write(dir.path().join("empty"), b"").unwrap();
    let files = Disk::unconfined();
    let path = text(&dir.path().join("data/common.yaml"));
    assert_eq!(files.read(&path).unwrap().unwrap(), b"data/common.yaml");
    assert_eq!(files.read(&text(&dir.path().join("empty"))).unwrap().unwrap(), b"");
    assert!(files.is_file(&path));
}

#[test]
fn reads_binary_data() {
    let dir = tree(&[]);
    let bytes: Vec<u8> = (0..=255).cycle().take(200_000).collect();
    write(&dir.path().join("raw"), &bytes);
    assert_eq!(Disk::unconfined().read(&text(&dir.path().join("raw"))).unwrap(), Some(bytes));
}

#[test]
fn missing_files_are_none() {
    let dir = tree(&["data/common.yaml"]);
    link("nowhere", &dir.path().join("dangling"));
    for path in ["none.yaml", "no/such/dir.yaml", "data/common.yaml/below.yaml", "dangling"] {
        let path = text(&dir.path().join(path));
        for files in [Disk::unconfined(), Disk::confined_to(dir.path()).unwrap()] {
            assert_eq!(files.read(&path).unwrap(), None, "{path}");
            assert!(!files.is_file(&path), "{path}");
        }
    }
}

#[test]
fn a_directory_is_an_error() {
    let dir = tree(&["data/common.yaml"]);
    let path = text(&dir.path().join("data"));
    let error = Disk::unconfined().read(&path).unwrap_err();
    assert!(matches!(error, SourceError::Directory { .. }), "{error:?}");
    assert!(error.to_string().contains(&path), "{error}");
    assert!(!Disk::unconfined().is_file(&path));
}

#[test]
fn rejects_pipes_without_blocking() {
    let dir = tree(&[]);
    let pipe = dir.path().join("pipe");
    let made = strata_testing::command("mkfifo").arg(&pipe).status().unwrap();
    assert!(made.success());
    let error = Disk::unconfined().read(&text(&pipe)).unwrap_err();
    assert!(matches!(error, SourceError::NotRegular { .. }), "{error:?}");
}

#[test]
fn rejects_devices() {
    let error = Disk::unconfined().read("/dev/zero").unwrap_err();
    assert!(matches!(error, SourceError::NotRegular { .. }), "{error:?}");
}

#[test]
fn a_missing_permission_names_the_path() {
    let dir = tree(&["secret.yaml"]);
    let path = dir.path().join("secret.yaml");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o0)).unwrap();
    match Disk::unconfined().read(&text(&path)) {
        Err(error @ SourceError::Denied { .. }) => {
            assert!(error.to_string().contains("secret.yaml"), "{error}");
        }
        // Root can read any file.
        Ok(Some(_)) => assert_eq!(fs::metadata("/proc/self").map(|of| owner(&of)).unwrap(), 0),
        other => panic!("{other:?}"),
    }
}

fn owner(metadata: &fs::Metadata) -> u32 {
    std::os::unix::fs::MetadataExt::uid(metadata)
}

#[test]
fn a_directory_is_listed_in_name_order() {
    let dir = tree(&["b", "a", "B", ".hidden", "sub/x"]);
    let files = Disk::unconfined();
    assert_eq!(files.list(&text(dir.path())).unwrap(), [".hidden", "B", "a", "b", "sub"]);
    for path in ["none", "a", "a/below"] {
        let error = files.list(&text(&dir.path().join(path))).unwrap_err();
        assert!(matches!(error, SourceError::NoDirectory { .. }), "{error:?}");
    }
}

#[test]
fn reports_non_utf8_names() {
    use std::os::unix::ffi::OsStrExt as _;
    let dir = tree(&["a.yaml"]);
    write(&dir.path().join(std::ffi::OsStr::from_bytes(b"\xff.yaml")), b"");
    let files = Disk::confined_to(dir.path()).unwrap();
    for error in [files.list(".").unwrap_err(), files.glob("*.yaml").unwrap_err()] {
        assert!(matches!(error, SourceError::NotUtf8 { .. }), "{error:?}");
    }
    assert_eq!(files.glob("a*").unwrap(), ["a.yaml"]);
}
