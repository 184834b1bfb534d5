//! Discards what a query writes below `/var`.
//!
//! Even a simulation of dnf writes logs, caches and its history. dnf 4 refuses to simulate for
//! another user or on a read-only file system, so it gets overlays that only it can see.

use std::path::Path;
use std::{io, panic, thread};

use crate::host::{Host, Output};
use crate::problem::Result;
use crate::schema::command::Command;

pub(super) fn query(host: &Host, command: &Command) -> Result<Output> {
    let var = host.files.on_disk(&host.files.target(Path::new("/var"))?.path);
    host.query_with(command, |mut process| {
        // The namespace and the working directory belong to the thread, and end with it.
        let thread = thread::Builder::new().spawn(move || {
            // Containers and other users may not mount. The answer is the same, but leaves a log.
            _ = cover(&var);
            process.output()
        })?;
        thread.join().unwrap_or_else(|panic| panic::resume_unwind(panic))
    })
}

#[cfg(not(target_os = "linux"))]
fn cover(_: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// See `mount_namespaces(7)`, SHARED SUBTREES, and `mount(8)`, "Mount options for overlay".
#[cfg(target_os = "linux")]
fn cover(var: &Path) -> io::Result<()> {
    use nix::mount::{MsFlags, mount};
    use nix::sched::{CloneFlags, unshare};
    use std::{env, fs};

    const NONE: Option<&str> = None;
    unshare(CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_FS)?;
    mount(NONE, "/", NONE, MsFlags::MS_REC | MsFlags::MS_PRIVATE, NONE)?;
    env::set_current_dir(var)?;
    mount(Some("tmpfs"), "log", Some("tmpfs"), MsFlags::empty(), Some("mode=700"))?;
    let mounts = fs::read_to_string("/proc/self/mounts")?;
    for name in ["lib", "cache"] {
        // An overlay would hide the mounts inside, and one of them may hold the database.
        let inside = format!(" {}/", var.join(name).to_string_lossy().replace(' ', "\\040"));
        if mounts.contains(&inside) {
            continue;
        }
        fs::create_dir(format!("log/{name}"))?;
        fs::create_dir(format!("log/{name}.work"))?;
        let options = format!("lowerdir={name},upperdir=log/{name},workdir=log/{name}.work");
        mount(Some("overlay"), name, Some("overlay"), MsFlags::empty(), Some(options.as_str()))?;
    }
    Ok(())
}
