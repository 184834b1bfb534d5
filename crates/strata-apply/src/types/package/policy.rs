//! Keeps the scripts of Debian packages from starting services in an image.
//!
//! They ask `/usr/sbin/policy-rc.d` first, and status 101 forbids the action (`invoke-rc.d(8)`,
//! INIT SCRIPT POLICY).

use std::fs::{self, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use crate::host::{Host, Output};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::command::Command;

const PATH: &str = "/usr/sbin/policy-rc.d";

/// If a killed run leaves this behind, the image still behaves as before.
const SCRIPT: &str = r#"#!/bin/sh
# Strata removes this file after its next package transaction in this image.
[ -z "$STRATA_IMAGE" ] || exit 101
[ ! -x "$0.strata" ] || exec "$0.strata" "$@"
"#;

pub(super) fn run(host: &Host, command: Command) -> Result<Output> {
    let path = host.files.on_disk(&host.files.entry(Path::new(PATH))?.path);
    let saved = path.with_extension("d.strata");
    (restore(&path, &saved).and_then(|()| install(&path, &saved)))
        .or_cannot("replace", Path::new(PATH))
        .map_err(Problem::harmless)?;
    let output = host.run(&command.env("STRATA_IMAGE", "1").env("SYSTEMD_OFFLINE", "1"));
    restore(&path, &saved).or_cannot("restore", Path::new(PATH)).and(output)
}

fn install(path: &Path, saved: &Path) -> io::Result<()> {
    let mut file = tempfile::NamedTempFile::new_in(path.with_file_name(""))?;
    file.write_all(SCRIPT.as_bytes())?;
    file.as_file().set_permissions(Permissions::from_mode(0o755))?;
    if exists(path) {
        fs::rename(path, saved)?;
    }
    Ok(file.into_temp_path().persist(path)?)
}

/// Spares a policy that the transaction itself installed.
fn restore(path: &Path, saved: &Path) -> io::Result<()> {
    let is_file = path.symlink_metadata().is_ok_and(|metadata| metadata.is_file());
    if is_file && fs::read(path)? == SCRIPT.as_bytes() {
        fs::remove_file(path)?;
    }
    if exists(saved) && !exists(path) { fs::rename(saved, path) } else { Ok(()) }
}

fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}
