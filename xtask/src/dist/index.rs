//! The files that refer to the packages: the Homebrew formula, the container recipe and the checksums.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::archive::File;
use super::{
    REPOSITORY, Result, SUMMARY, System, Target, VERSION, cannot, list, name, read, sha256,
};

const CHECKSUMS: &str = "SHA256SUMS";
const FORMULA: &str = "strata.rb";
const RECIPE: &str = "Containerfile";

/// Removes the files of an earlier run, and no others.
pub(super) fn remove_listed(out: &Path) -> Result<()> {
    let listed = match fs::read_to_string(out.join(CHECKSUMS)) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        listed => listed.map_err(cannot("read", &out.join(CHECKSUMS)))?,
    };
    for path in released(out)? {
        if listed.lines().any(|line| line.ends_with(&format!("  {}", name(&path)))) {
            fs::remove_file(&path).map_err(cannot("remove", &path))?;
        }
    }
    Ok(())
}

pub(super) fn write(out: &Path) -> Result<Vec<PathBuf>> {
    let targets: Vec<_> =
        Target::ALL.into_iter().filter(|it| out.join(it.archive()).exists()).collect();
    if targets.is_empty() {
        return Err(format!(
            "`{}` has no archive of version {VERSION}; run `cargo xtask dist`",
            out.display()
        )
        .into());
    }
    let fill = |template: &str| {
        template
            .replace("@SUMMARY@", SUMMARY)
            .replace("@REPOSITORY@", REPOSITORY)
            .replace("@VERSION@", VERSION)
    };
    let linux = targets.iter().filter(|target| target.system == System::Linux);
    let add = |target: &Target| format!("ADD {} /{}/\n", target.archive(), target.debian_arch());
    let archives = linux.map(add).collect::<Vec<_>>().concat();
    if !archives.is_empty() {
        File::new(RECIPE, fill(include_str!("Containerfile")).replace("@ARCHIVES@", &archives))
            .write(out)?;
    }
    let sources = [(System::MacOs, "macos"), (System::Linux, "linux")];
    let sources =
        sources.iter().map(|(system, name)| formula_sources(out, &targets, *system, name));
    let sources = sources.collect::<Result<String>>()?;
    if !sources.is_empty() {
        File::new(FORMULA, fill(include_str!("strata.rb")).replace("@SOURCES@", &sources))
            .write(out)?;
    }
    let mut paths = released(out)?;
    let lines = paths.iter().map(|path| Ok(format!("{}  {}\n", sha256(&read(path)?), name(path))));
    File::new(CHECKSUMS, lines.collect::<Result<String>>()?).write(out)?;
    paths.push(out.join(CHECKSUMS));
    Ok(paths)
}

/// See "Handling different system configurations" in Homebrew's Formula Cookbook.
fn formula_sources(out: &Path, targets: &[Target], system: System, name: &str) -> Result<String> {
    let source = |target: &Target| {
        let (archive, processor) = (target.archive(), if target.is_arm { "arm" } else { "intel" });
        Ok(format!(
            r#"    on_{processor} do
      url "{REPOSITORY}/releases/download/v{VERSION}/{archive}"
      sha256 "{}"
    end
"#,
            sha256(&read(&out.join(&archive))?)
        ))
    };
    let blocks = targets.iter().filter(|target| target.system == system).map(source);
    let blocks = blocks.collect::<Result<String>>()?;
    Ok(if blocks.is_empty() { blocks } else { format!("\n  on_{name} do\n{blocks}  end\n") })
}

/// Lists the files that belong to this version's release.
fn released(out: &Path) -> Result<Vec<PathBuf>> {
    let number = VERSION.split('-').next().unwrap_or_default();
    let starts = ["strata-", "strata_", "strata_cli-"].map(|start| format!("{start}{number}"));
    let is_ours = |name: &str| {
        [FORMULA, RECIPE].contains(&name) || starts.iter().any(|start| name.starts_with(start))
    };
    let mut paths = list(out)?;
    paths.retain(|path| path.is_file() && is_ours(&name(path)));
    Ok(paths)
}
