//! `cargo xtask dist`: builds the program and its packages.
//!
//! The same commit, tools and profile give the same bytes: no file records a path, user or host of the
//! build, and every time is that of the commit.

mod archive;
mod build;
mod index;
mod linux;
mod sbom;
mod target;
mod training;
mod vscode;
mod wheel;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::sha256;

use archive::File;
use target::System;
pub use target::Target;
pub use training::Guidance;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const VERSION: &str = env!("CARGO_PKG_VERSION");
const LICENSE: &str = env!("CARGO_PKG_LICENSE");
const REPOSITORY: &str = env!("CARGO_PKG_REPOSITORY");
const SUMMARY: &str = "Resolve layered configuration data and show where every value comes from";

type Result<T, E = Box<dyn std::error::Error>> = std::result::Result<T, E>;

/// Everything that the packages for one target contain.
struct Contents {
    target: Target,
    /// In seconds since 1970.
    time: u64,
    program: File,
    licenses: Vec<File>,
    /// Manual pages and completions, where they belong below a prefix such as `/usr`.
    shared: Vec<File>,
    sbom: File,
}

/// Writes the packages for `targets` to `out`, in place of those of an earlier run.
///
/// Returns the paths of all files.
pub fn run(
    targets: &[Target],
    out: Option<PathBuf>,
    with_vscode: bool,
    guidance: &Guidance,
) -> Result<Vec<PathBuf>> {
    guidance.check(targets)?;
    for target in targets {
        build::require_tools(*target)?;
    }
    let extension = with_vscode.then(vscode::Extension::read).transpose()?;
    let mut packages = Vec::new();
    for target in targets {
        let profile = guidance.profile(*target)?;
        let contents = build::contents(*target, profile.as_ref())?;
        packages.extend(profile);
        packages.extend([plain_archive(&contents)?, wheel::build(&contents)?]);
        if target.system == System::Linux {
            packages.extend([linux::deb(&contents)?, linux::rpm(&contents)?]);
        }
        if let Some(extension) = &extension {
            packages.push(extension.build(&contents)?);
        }
        packages.push(contents.sbom);
    }
    let out = out.unwrap_or_else(default_directory);
    fs::create_dir_all(&out).map_err(cannot("create", &out))?;
    index::remove_listed(&out)?;
    for package in packages {
        package.write(&out)?;
    }
    index::write(&out)
}

/// Writes only the files that refer to the packages in `out`, which may come from several machines.
pub fn index(out: Option<PathBuf>) -> Result<Vec<PathBuf>> {
    index::write(&out.unwrap_or_else(default_directory))
}

fn default_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("dist")
}

/// `[package.metadata.binstall]` of `strata-cli` and the index rely on its layout.
fn plain_archive(contents: &Contents) -> Result<File> {
    let files = [&contents.program].into_iter().chain(&contents.licenses).chain(&contents.shared);
    let files: Vec<_> = files.map(|file| file.below(&contents.target.stem())).collect();
    let pack =
        if contents.target.system == System::Windows { archive::zip } else { archive::tar_gz };
    Ok(File::new(contents.target.archive(), pack(&files, contents.time)?))
}

/// Runs a command and returns its standard output. Its messages go to the terminal.
fn output(command: &mut Command) -> Result<String> {
    let name = command.get_program().display().to_string();
    let done = command.stderr(Stdio::inherit()).output();
    let done = done.map_err(|error| format!("cannot run `{name}`: {error}"))?;
    if !done.status.success() {
        return Err(format!("`{name}` failed ({})", done.status).into());
    }
    Ok(String::from_utf8(done.stdout)?)
}

fn cargo(subcommand: &str) -> Command {
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(ROOT).args([subcommand, "--locked"]);
    cargo
}

fn read(path: &Path) -> Result<Vec<u8>> {
    Ok(fs::read(path).map_err(cannot("read", path))?)
}

/// Lists a directory, sorted by name.
fn list(directory: &Path) -> Result<Vec<PathBuf>> {
    let paths =
        fs::read_dir(directory).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> = paths.map_err(cannot("list", directory))?;
    paths.sort();
    Ok(paths)
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn cannot(verb: &str, path: &Path) -> impl Fn(std::io::Error) -> String {
    move |error| format!("cannot {verb} `{}`: {error}", path.display())
}
