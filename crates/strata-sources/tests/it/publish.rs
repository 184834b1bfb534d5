//! Atomic file creation and replacement.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use rustix::fs::Mode;
use strata_sources::publish::{PublishError, Publisher, create_new, replace};

fn names(directory: &Path) -> Vec<String> {
    let mut names: Vec<String> = fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    names.sort();
    names
}

/// Large enough that a write can be interrupted.
fn content() -> Vec<u8> {
    (0..4_000_000_u32).map(|n| (n.wrapping_mul(2_654_435_761) >> 24) as u8).collect()
}

/// The child process that other tests limit or kill. It publishes files until it runs out of space,
/// or one file with the given umask, and then exits with status 0.
#[test]
#[ignore = "other tests start it"]
fn child() {
    let path = PathBuf::from(std::env::var_os("PUBLISH").expect("a path"));
    if let Some(umask) = std::env::var_os("UMASK") {
        let umask = u32::from_str_radix(umask.to_str().unwrap(), 8).unwrap();
        rustix::process::umask(Mode::from_raw_mode(umask));
        create_new(&path, b"content").unwrap();
        return;
    }
    let content = content();
    let mut number = 0;
    loop {
        let name = if number == 0 { path.clone() } else { path.with_extension(number.to_string()) };
        if let Err(error) = create_new(&name, &content) {
            assert!(matches!(error, PublishError::Io { .. }));
            assert!(!name.exists());
            return;
        }
        number += 1;
    }
}

/// Builds a command that runs [`child`], prefixed with a wrapper command.
fn child_command(before: &[&str], path: &Path) -> Command {
    let own = std::env::current_exe().unwrap();
    let words = before.iter().map(|word| (*word).into()).chain([own.into_os_string()]);
    let words: Vec<std::ffi::OsString> = words.collect();
    let mut command = strata_testing::command(&words[0]);
    command.args(&words[1..]).args(["--exact", "publish::child", "--ignored", "--quiet"]);
    command.env("PUBLISH", path).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

#[test]
fn mode_is_0600_regardless_of_umask() {
    let directory = tempfile::tempdir().unwrap();
    for umask in ["0000", "0022", "0777"] {
        let path = directory.path().join(umask);
        let status = child_command(&["env"], &path).env("UMASK", umask).status().unwrap();
        assert!(status.success());
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o7777, 0o600, "{umask}");
        assert_eq!(fs::read(&path).unwrap(), b"content");
    }
    assert_eq!(names(directory.path()), ["0000", "0022", "0777"]);
}

#[test]
fn never_overwrites() {
    let directory = tempfile::tempdir().unwrap();
    let at = |name: &str| directory.path().join(name);
    fs::write(at("file"), "precious").unwrap();
    fs::create_dir(at("folder")).unwrap();
    symlink("nowhere", at("dangling")).unwrap();
    symlink("file", at("link")).unwrap();
    for name in ["file", "folder", "dangling", "link"] {
        let error = create_new(&at(name), b"new").unwrap_err();
        assert!(matches!(error, PublishError::Exists { .. }), "{name}: {error}");
        let path = at(name).display().to_string();
        assert_eq!(
            error.to_string(),
            format!("`{path}` already exists; remove it, or choose a different name")
        );
    }
    assert_eq!(fs::read(at("file")).unwrap(), b"precious");
    assert_eq!(names(directory.path()), ["dangling", "file", "folder", "link"]);
    assert_eq!(names(&at("folder")), [] as [std::string::String; 0]);
}

#[test]
fn only_content_that_was_read_is_replaced() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("a");
    fs::write(&path, "edited").unwrap();
    let error = replace(&path, b"read", b"new").unwrap_err();
    assert!(matches!(error, PublishError::Changed { .. }), "{error}");
    assert_eq!(fs::read(&path).unwrap(), b"edited");
    replace(&path, b"edited", b"new").unwrap();
    assert_eq!(fs::read(&path).unwrap(), b"new");
    assert_eq!(names(directory.path()), ["a"]);
}

/// An edit survives whether it is saved before, during or after the replacement.
#[test]
fn concurrent_edits_survive() {
    let directory = tempfile::tempdir().unwrap();
    let (path, edit) = (directory.path().join("a"), directory.path().join("edit"));
    for round in 0..300 {
        fs::write(&path, "read").unwrap();
        fs::write(&edit, "edited").unwrap();
        thread::scope(|scope| {
            scope.spawn(|| {
                thread::sleep(Duration::from_micros(round));
                fs::rename(&edit, &path).unwrap();
            });
            let replaced = replace(&path, b"read", b"new");
            assert!(matches!(replaced, Ok(()) | Err(PublishError::Changed { .. })), "{replaced:?}");
        });
        assert_eq!(fs::read(&path).unwrap(), b"edited", "round {round}");
    }
    assert_eq!(names(directory.path()), ["a"]);
}

#[test]
fn missing_directory_error_names_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("nowhere/e.bundle");
    let error = create_new(&path, b"new").unwrap_err();
    assert!(matches!(error, PublishError::Io { .. }));
    assert!(error.to_string().contains("nowhere/e.bundle"));
    fs::write(directory.path().join("file"), "").unwrap();
    assert!(create_new(&directory.path().join("file/x"), b"new").is_err());
    assert!(create_new(Path::new("/"), b"new").is_err());
    assert!(create_new(Path::new(""), b"new").is_err());
    assert_eq!(names(directory.path()), ["file"]);
}

#[test]
fn threads_publish_into_one_directory() {
    let directory = tempfile::tempdir().unwrap();
    let publisher = Publisher::open(directory.path()).unwrap();
    let publish =
        |number: usize| publisher.create_new(number.to_string().as_ref(), &[1; 1000]).is_ok();
    let done: usize = thread::scope(|scope| {
        // Two threads compete for each name, and exactly one wins.
        let threads = [0, 1, 2, 3].map(|half| {
            scope.spawn(move || (0..50).filter(|n| publish(n + (half / 2) * 50)).count())
        });
        threads.into_iter().map(|thread| thread.join().unwrap()).sum()
    });
    publisher.sync().unwrap();
    assert_eq!((done, names(directory.path()).len()), (100, 100));
}

/// Whenever the writer is killed, each file is either complete or absent.
#[test]
fn killed_writer_leaves_no_partial_files() {
    let directory = tempfile::tempdir().unwrap();
    let content = content();
    let mut whole = 0;
    for round in 0..40_u64 {
        let mut child = child_command(&["env"], &directory.path().join("a")).spawn().unwrap();
        // On a busy machine, wait longer until a write has finished.
        let extra = if whole == 0 { round * 50 } else { 0 };
        thread::sleep(Duration::from_millis(10 + round * 37 % 150 + extra));
        child.kill().unwrap();
        child.wait().unwrap();
        for name in names(directory.path()) {
            let path = directory.path().join(&name);
            // Without `O_TMPFILE`, temporary files may remain.
            if name.starts_with('a') {
                assert!(fs::read(&path).unwrap() == content, "round {round}: {name} is incomplete");
                whole += 1;
            } else {
                assert!(name.starts_with(".tmp"), "{name}");
            }
            fs::remove_file(path).unwrap();
        }
    }
    assert!(whole > 0, "at least one write must finish");
}

/// The shell limits the file size and ignores `SIGXFSZ`, so the write fails partway.
#[test]
fn a_write_that_fails_leaves_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let limited = ["sh", "-c", "trap '' XFSZ; ulimit -f 1000; exec \"$0\" \"$@\""];
    let status = child_command(&limited, &directory.path().join("a")).status().unwrap();
    assert!(status.success());
    assert_eq!(names(directory.path()), [] as [std::string::String; 0]);
}

/// Fills a small tmpfs in a private namespace.
#[test]
fn full_disk_leaves_no_partial_files() {
    strata_testing::needs!("mount in a user namespace");
    let directory = tempfile::tempdir().unwrap();
    let disk = directory.path().join("disk");
    fs::create_dir(&disk).unwrap();
    let script = format!(
        "mount -t tmpfs -o size=10m none '{0}' && {{ \"$0\" \"$@\"; status=$?; cp -a '{0}/.' '{1}'; exit $status; }}",
        disk.display(),
        directory.path().display()
    );
    let mounting = ["unshare", "--mount", "--map-root-user", "sh", "-c", script.as_str()];
    assert!(child_command(&mounting, &disk.join("a")).status().unwrap().success());
    // Two files fit, but the third does not.
    assert_eq!(names(directory.path()), ["a", "a.1", "disk"]);
}
