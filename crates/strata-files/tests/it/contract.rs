//! Every implementation of `Files` gives the same answers.

use std::sync::Arc;

use strata_files::{Cause, Contents, Disk, Entries, FileError, Files, Memory};

use crate::tree::tree;

const PATHS: [&str; 6] = [".hidden/x.yaml", "a.yaml", "a/b.yaml", "a/c/d.json", "a-b/e.yaml", "z"];

/// Relies on the provided methods.
struct Minimal(Memory);

impl Files for Minimal {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        self.0.read(path, limit)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.0.list(directory, entries)
    }
}

fn memory() -> Memory {
    PATHS.into_iter().map(|path| (path, path)).collect()
}

#[test]
fn implementations_agree() {
    let dir = tree(&PATHS);
    let disk = Disk::confined_to(dir.path()).unwrap();
    for files in [&disk as &dyn Files, &memory(), &Minimal(memory())] {
        assert_eq!(*files.read("./a/../a.yaml", 6).unwrap().unwrap(), *b"a.yaml");
        assert!(files.read("a.yaml", 5).unwrap_err().too_large);
        assert!(files.read("missing", 5).unwrap().is_none());
        assert_eq!(
            [".", "a/c", "z", "a/b"].map(|path| files.exists(path)),
            [true, true, true, false]
        );
        let names = files.list(".", Entries::All).unwrap().unwrap();
        assert_eq!(names, [".hidden", "a", "a-b", "a.yaml", "z"]);
        for pattern in ["**/*", "*/*.yaml", "{z,a,a.yaml}", ".*/*", "**/*.{json,yaml}", "z/", "x/*"]
        {
            assert_eq!(files.glob(pattern).unwrap(), disk.glob(pattern).unwrap(), "{pattern}");
        }
    }
}

#[test]
fn listings_select_files_or_directories() {
    let dir = tree(&PATHS);
    for files in [&Disk::confined_to(dir.path()).unwrap() as &dyn Files, &memory()] {
        assert_eq!(files.list("a", Entries::Files).unwrap().unwrap(), ["b.yaml"]);
        assert_eq!(files.list("a", Entries::Directories).unwrap().unwrap(), ["c"]);
        assert_eq!(files.list("a/c", Entries::Directories), Ok(Some(Vec::new())));
        assert_eq!(files.list("missing", Entries::All), Ok(None));
    }
}

#[test]
fn memory_shares_contents_and_hides_them_from_debug() {
    let files = Memory::from_iter([("key", "hunter2")]);
    let read = || files.read("key", u64::MAX).unwrap().unwrap().into_shared();
    assert!(Arc::ptr_eq(&read(), &read()));
    assert_eq!(format!("{files:?}"), r#"Memory { files: {"/key": Contents(7 bytes)} }"#);
}

#[test]
fn message_and_help_are_separate() {
    let dir = tree(&["a; b/c"]);
    let error = Files::read(&Disk::confined_to(dir.path()).unwrap(), "a; b", 1).unwrap_err();
    let expected = FileError::new(Cause::Operation, "`a; b` is a directory, not a file");
    assert_eq!(error, expected.with_help("specify a file in the directory"));
}
