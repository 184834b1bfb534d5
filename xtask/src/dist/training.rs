//! Profile-guided optimization.
//!
//! A first build counts its branches while `benches/train.py` runs it. The counts are a *profile*, which guides the
//! second build. Threads make each profile a little different, so it is published beside the packages. A build from
//! that file has the same bytes again.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::archive::File;
use super::{ROOT, Result, System, Target, build, list, output, read};
use crate::sha256;

/// Says which profile guides the compiler.
#[derive(Clone, Debug)]
pub enum Guidance {
    /// There is none, which halves the time of the build.
    None,
    /// The build records a new one.
    Training,
    /// The file of an earlier build.
    Profile(PathBuf),
}

impl Guidance {
    /// Fails now instead of after minutes of building.
    pub(super) fn check(&self, targets: &[Target]) -> Result<()> {
        match (self, targets) {
            (Self::None, _) | (Self::Profile(_), [_]) => Ok(()),
            (Self::Profile(_), _) => Err("a profile belongs to one target".into()),
            (Self::Training, [target])
                if target.system == System::Linux && Target::native() == Some(*target) =>
            {
                merger()?;
                output(training().arg("--check"))?;
                Ok(())
            }
            (Self::Training, _) => Err("`--train` builds only for this machine, on Linux".into()),
        }
    }

    /// Returns the profile as a file of the release.
    pub(super) fn profile(&self, target: Target) -> Result<Option<File>> {
        let bytes = match self {
            Self::None => return Ok(None),
            Self::Training => train(target)?,
            Self::Profile(path) => read(path)?,
        };
        Ok(Some(File::new(target.stem() + ".profdata", bytes)))
    }
}

/// Returns the flag that makes the compiler use a profile.
pub(super) fn flag(profile: &File) -> Result<String> {
    // The copy is named after its content, because Cargo builds again only for a changed flag.
    let copy = File::new(format!("{}.profdata", sha256(&profile.bytes)), &profile.bytes);
    let directory = PathBuf::from(build::target_directory()?);
    std::fs::create_dir_all(&directory)?;
    copy.write(&directory)?;
    Ok(format!("-Cprofile-use={}", directory.join(copy.path).display()))
}

fn train(target: Target) -> Result<Vec<u8>> {
    let program = build::program(target, Some("-Cprofile-generate".to_owned()))?;
    let counts = tempfile::tempdir()?;
    let mut run = training();
    run.env("STRATA_PROGRAM", program);
    // With `%m`, all runs of one program add their counts to one file.
    run.env("LLVM_PROFILE_FILE", counts.path().join("%m.profraw"));
    output(&mut run)?;

    let files = list(counts.path())?;
    let profile = counts.path().join("merged.profdata");
    let mut merge = Command::new(merger()?);
    output(merge.arg("merge").args(files).arg("--output").arg(&profile))?;
    read(&profile)
}

fn training() -> Command {
    let mut python = Command::new("python3");
    python.arg("-B").arg(Path::new(ROOT).join("benches/train.py"));
    python
}

/// Finds `llvm-profdata`. Only the one of the compiler's own version reads its counts.
fn merger() -> Result<PathBuf> {
    let libraries = PathBuf::from(build::rustc(&["--print", "target-libdir"])?);
    let path = libraries.with_file_name("bin").join("llvm-profdata");
    if !path.exists() {
        return Err("Rust lacks `llvm-profdata`; run `rustup component add llvm-tools`".into());
    }
    Ok(path)
}
