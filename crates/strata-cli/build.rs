//! Finds the commit for `strata --version`, and sets options of the linker.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let (commit, date) = packaged().or_else(checked_out).unwrap_or_default();
    let detail = format!("{commit:.9} {date}");
    let detail = if commit.is_empty() { String::new() } else { format!(" ({})", detail.trim()) };
    println!("cargo::rustc-env=STRATA_VERSION={}{detail}", env!("CARGO_PKG_VERSION"));
    println!("cargo::rustc-env=STRATA_DATE={date}");

    // The limits on nesting assume the 8 MiB of Unix, not the 1 or 2 MiB of Windows.
    if env::var_os("CARGO_CFG_WINDOWS").is_some() {
        let is_msvc = env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|name| name == "msvc");
        let option = if is_msvc { "/STACK:" } else { "-Wl,--stack," };
        println!("cargo::rustc-link-arg-bins={option}{}", 8 << 20);
    }

    // An unoptimized program has 200,000 relocations, which take most of the time of each of the
    // tests' many starts. Optimized builds are position-independent.
    let is_unoptimized = env::var("OPT_LEVEL").is_ok_and(|level| level == "0");
    if is_unoptimized && env::var("TARGET").is_ok_and(|name| name == "x86_64-unknown-linux-gnu") {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
}

/// Reads the commit of a published crate. See the format of `.cargo_vcs_info.json` in cargo-package(1).
fn packaged() -> Option<(String, String)> {
    let info = fs::read_to_string(".cargo_vcs_info.json").ok()?;
    let commit = info.split('"').skip_while(|word| *word != "sha1").nth(2)?;
    Some((commit.to_owned(), String::new()))
}

fn checked_out() -> Option<(String, String)> {
    // Otherwise, a source archive would get the commit of whichever repository it was unpacked in.
    if !Path::new("../../.git").exists() {
        return None;
    }
    // Each move of `HEAD` appends to its log. Naming a missing file would rebuild every time.
    for name in ["HEAD", "logs/HEAD"] {
        let path = git(&["rev-parse", "--git-path", name])?;
        if Path::new(&path).exists() {
            println!("cargo::rerun-if-changed={path}");
        }
    }
    let line = git(&["log", "-1", "--no-show-signature", "--format=%H %cs"])?;
    line.split_once(' ').map(|(commit, date)| (commit.to_owned(), date.to_owned()))
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
