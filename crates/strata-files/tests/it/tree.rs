//! Directory fixtures.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

/// Creates a temporary directory in which each file contains its own path.
pub(crate) fn tree(files: &[&str]) -> TempDir {
    let dir = tempfile::tempdir().expect("a temporary directory");
    for file in files {
        write(&dir.path().join(file), file.as_bytes());
    }
    dir
}

pub(crate) fn write(path: &Path, content: &[u8]) {
    fs::create_dir_all(path.parent().expect("a parent")).expect("directories");
    fs::write(path, content).expect("a file");
}

pub(crate) fn link(target: impl AsRef<Path>, name: &Path) {
    std::os::unix::fs::symlink(target, name).expect("a link");
}

pub(crate) fn text(path: &Path) -> String {
    path.to_str().expect("a UTF-8 path").to_owned()
}
