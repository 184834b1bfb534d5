//! The `.deb` and the `.rpm`, each made by its own distribution's tool.

use std::path::Path;
use std::process::Command;

use super::archive::{self, File};
use super::{Contents, LICENSE, REPOSITORY, Result, SUMMARY, VERSION, output, read};

const DESCRIPTION: &str =
    "Strata reads Hiera 5 trees, HCL and Choria CCM documents. It checks them for
whole fleets, and brings hosts to the state that they describe.";

/// Follows deb-control(5), and chapter 12 of the Debian Policy Manual.
pub(super) fn deb(contents: &Contents) -> Result<File> {
    let mut files = installed(contents)?;
    for file in &mut files {
        // Debian's Zsh has another directory for packages.
        file.path = file.path.replace("zsh/site-functions", "zsh/vendor-completions");
    }
    let texts: Vec<&[u8]> = contents.licenses.iter().map(|file| &*file.bytes).collect();
    files.push(File::new("usr/share/doc/strata/copyright", texts.join(&b'\n')));
    let (version, arch) = (format!("{}-1", version()), contents.target.debian_arch());
    let size: usize = files.iter().map(|file| file.bytes.len().div_ceil(1024)).sum();
    let host = REPOSITORY.split('/').nth(2).unwrap_or_default();
    let control = format!(
        "Package: strata
Version: {version}
Architecture: {arch}
Maintainer: The Strata developers <noreply@{host}>
Installed-Size: {size}
Recommends: ca-certificates
Suggests: git
Section: admin
Priority: optional
Homepage: {REPOSITORY}
Description: {SUMMARY}
 {}
",
        DESCRIPTION.replace('\n', "\n ")
    );
    files.push(File::new("DEBIAN/control", control));

    let (work, name) = (tempfile::tempdir()?, format!("strata_{version}_{arch}.deb"));
    stage(&files, work.path())?;
    // Every supported release of Debian reads xz, but only newer ones read zstd.
    let build = ["--root-owner-group", "-Zxz", "--build", "root", &name];
    output(tool("dpkg-deb", work.path(), contents).args(build))?;
    Ok(File::new(&name, read(&work.path().join(&name))?))
}

/// Follows "Spec file format" and "Reproducible builds" in RPM's manual.
pub(super) fn rpm(contents: &Contents) -> Result<File> {
    let mut files = installed(contents)?;
    files.extend(contents.licenses.iter().map(|file| file.below("usr/share/licenses/strata")));
    let entry = |file: &File| {
        let kind = if file.path.contains("/licenses/") { "%license " } else { "" };
        format!("{kind}/{}", file.path)
    };
    let (version, arch) = (version(), contents.target.arch());
    let name = format!("strata-{version}-1.{arch}.rpm");
    let spec = format!(
        "%global _binary_payload w6.xzdio
%global _build_id_links none
%global _buildhost strata
%global _rpmfilename {name}
%global clamp_mtime_to_source_date_epoch 1
%global source_date_epoch_from_changelog 0
%global use_source_date_epoch_as_buildtime 1
%global debug_package %{{nil}}
%global __os_install_post %{{nil}}

Name: strata
Version: {version}
Release: 1
Summary: {SUMMARY}
License: {LICENSE}
URL: {REPOSITORY}
AutoReqProv: no

%description
{DESCRIPTION}

%install
cp -pR %{{_topdir}}/root/usr %{{buildroot}}

%files
%defattr(-,root,root,755)
%dir /usr/share/licenses/strata
{}
",
        files.iter().map(entry).collect::<Vec<_>>().join("\n")
    );
    let work = tempfile::tempdir()?;
    stage(&files, work.path())?;
    File::new("strata.spec", spec).write(work.path())?;
    let mut build = tool("rpmbuild", work.path(), contents);
    build.args(["-bb", "--quiet", "--nodeps", "--target", &format!("{arch}-linux"), "strata.spec"]);
    output(build.arg("--define").arg(format!("_topdir {}", work.path().display())))?;
    Ok(File::new(&name, read(&work.path().join("RPMS").join(&name))?))
}

/// In both formats, `~` sorts a pre-release before its release.
fn version() -> String {
    VERSION.replace('-', "~")
}

fn installed(contents: &Contents) -> Result<Vec<File>> {
    let unit = include_str!("../../../examples/agent/strata-agent.service");
    // No script of the package enables it.
    let unit = File::new("usr/lib/systemd/system/strata-agent.service", unit);
    let mut files = vec![contents.program.below("usr/bin"), unit];
    for file in contents.shared.iter().map(|file| file.below("usr")) {
        if file.path.contains("/man1/") {
            files.push(File::new(file.path + ".gz", archive::gzip(&file.bytes)?));
        } else if !file.path.starts_with("usr/share/strata/") {
            files.push(file);
        }
    }
    Ok(files)
}

/// Writes the files to `root` in a directory, with their modes whatever the umask is.
fn stage(files: &[File], directory: &Path) -> Result<()> {
    let files: Vec<_> = files.iter().map(|file| file.below("root")).collect();
    let tar = archive::tar(&files, 0)?;
    let mut archive = tar::Archive::new(&tar[..]);
    // The tools clamp later times to `SOURCE_DATE_EPOCH`.
    archive.set_preserve_mtime(false);
    Ok(archive.unpack(directory)?)
}

/// The home directory is replaced, because it may have macros for `rpmbuild`.
fn tool(name: &str, directory: &Path, contents: &Contents) -> Command {
    let mut tool = Command::new(name);
    tool.current_dir(directory).env("HOME", directory);
    tool.env("SOURCE_DATE_EPOCH", contents.time.to_string());
    tool
}
