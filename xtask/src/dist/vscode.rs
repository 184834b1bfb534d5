//! The extension for VS Code, with the program inside.
//!
//! A `.vsix` is a ZIP file by the Open Packaging Conventions. See "VSIX extension schema 2.0 reference", and
//! "Platform-specific extensions" in the manual of VS Code.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::archive::{self, File};
use super::{
    Contents, ROOT, Result, SUMMARY, System, Target, VERSION, cannot, list, name, output, read,
};

const CONTENT_TYPES: &str = r#"<?xml version="1.0" encoding="utf-8"?>
<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
  <Default Extension=".js" ContentType="application/javascript"/>
  <Default Extension=".json" ContentType="application/json"/>
  <Default Extension=".md" ContentType="text/markdown"/>
  <Default Extension=".vsixmanifest" ContentType="text/xml"/>
</Types>
"#;

/// The files of the extension that are the same for all targets.
pub(super) struct Extension {
    files: Vec<File>,
    package: serde_json::Value,
}

impl Extension {
    /// Lets npm fetch the library that the extension needs. It keeps its own files, and so its licences.
    pub(super) fn read() -> Result<Self> {
        let source = Path::new(ROOT).join("editors/vscode");
        let work = tempfile::tempdir()?;
        for file in ["README.md", "extension.js", "package.json", "package-lock.json"] {
            fs::copy(source.join(file), work.path().join(file))
                .map_err(cannot("copy", &source.join(file)))?;
        }
        let options = ["ci", "--silent", "--omit=dev", "--ignore-scripts", "--no-bin-links"];
        output(Command::new("npm").args(options).current_dir(work.path()))?;
        let package: serde_json::Value =
            serde_json::from_slice(&read(&source.join("package.json"))?)?;
        if package["version"] != VERSION {
            return Err(
                format!("set the version in editors/vscode/package.json to {VERSION}").into()
            );
        }
        Ok(Self { files: files_in(work.path())?, package })
    }

    pub(super) fn build(&self, contents: &Contents) -> Result<File> {
        let platform = platform(contents.target);
        let engine = self.package["engines"]["vscode"].as_str().unwrap_or_default();
        let manifest = format!(
            r#"<?xml version="1.0" encoding="utf-8"?>
<PackageManifest Version="2.0.0" xmlns="http://schemas.microsoft.com/developer/vsx-schema/2011">
  <Metadata>
    <Identity Language="en-US" Id="strata" Version="{VERSION}" Publisher="strata" TargetPlatform="{platform}"/>
    <DisplayName>Strata</DisplayName>
    <Description>{SUMMARY}</Description>
    <Properties>
      <Property Id="Microsoft.VisualStudio.Code.Engine" Value="{engine}"/>
    </Properties>
  </Metadata>
  <Installation>
    <InstallationTarget Id="Microsoft.VisualStudio.Code"/>
  </Installation>
  <Dependencies/>
  <Assets>
    <Asset Type="Microsoft.VisualStudio.Code.Manifest" Path="extension/package.json" Addressable="true"/>
  </Assets>
</PackageManifest>
"#
        );
        let mut files = vec![
            File::new("extension.vsixmanifest", manifest),
            File::new("[Content_Types].xml", CONTENT_TYPES),
        ];
        let inside = self.files.iter().chain([&contents.program]).chain(&contents.licenses);
        files.extend(inside.map(|file| file.below("extension")));
        Ok(File::new(
            format!("strata-{VERSION}-{platform}.vsix"),
            archive::zip(&files, contents.time)?,
        ))
    }
}

/// Leaves out the lock files, which may name the registry of the build.
fn files_in(directory: &Path) -> Result<Vec<File>> {
    let mut files = Vec::new();
    for path in list(directory)? {
        if path.is_dir() {
            files.extend(files_in(&path)?.iter().map(|file| file.below(&name(&path))));
        } else if !name(&path).ends_with("package-lock.json") {
            files.push(File::new(name(&path), read(&path)?));
        }
    }
    Ok(files)
}

fn platform(target: Target) -> String {
    let system = match target.system {
        System::Linux => "linux",
        System::MacOs => "darwin",
        System::Windows => "win32",
    };
    format!("{system}-{}", if target.is_arm { "arm64" } else { "x64" })
}
