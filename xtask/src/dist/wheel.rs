//! A Python wheel that carries the program.
//!
//! See "Binary distribution format", "Core metadata specifications" and "Platform compatibility
//! tags" in the Python Packaging User Guide.

use base64ct::{Base64UrlUnpadded, Encoding as _};
use sha2::{Digest as _, Sha256};

use super::archive::{self, File};
use super::{Contents, LICENSE, REPOSITORY, Result, SUMMARY, System, Target, VERSION};

pub(super) fn build(contents: &Contents) -> Result<File> {
    // `1.0.0-rc.1` is `1.0.0rc.1`, a spelling of `1.0.0rc1`.
    let version = VERSION.replace('-', "");
    let (stem, platforms) = (format!("strata_cli-{version}"), platforms(contents.target));
    let info = format!("{stem}.dist-info");
    let lines = |name: &str, values: Vec<String>| {
        values.iter().map(|value| format!("{name}: {value}\n")).collect::<Vec<_>>().concat()
    };
    let licenses =
        lines("License-File", contents.licenses.iter().map(|file| file.path.clone()).collect());
    let metadata = format!(
        "Metadata-Version: 2.4
Name: strata-cli
Version: {version}
Summary: {SUMMARY}
License-Expression: {LICENSE}
{licenses}Project-URL: Repository, {REPOSITORY}
"
    );
    let tags =
        lines("Tag", platforms.iter().map(|platform| format!("py3-none-{platform}")).collect());
    let wheel = format!("Wheel-Version: 1.0\nGenerator: xtask\nRoot-Is-Purelib: false\n{tags}");

    let mut files = vec![contents.program.below(&format!("{stem}.data/scripts"))];
    files.extend(contents.licenses.iter().map(|file| file.below(&format!("{info}/licenses"))));
    files.push(contents.sbom.below(&format!("{info}/sboms")));
    files.extend(
        [File::new("METADATA", metadata), File::new("WHEEL", wheel)].map(|file| file.below(&info)),
    );
    let entry = |file: &File| {
        let digest = Base64UrlUnpadded::encode_string(&Sha256::digest(&file.bytes));
        format!("{},sha256={digest},{}", file.path, file.bytes.len())
    };
    let record = files.iter().map(entry).collect::<Vec<_>>().join("\n");
    files.push(File::new("RECORD", format!("{record}\n{info}/RECORD,,\n")).below(&info));
    let name = format!("{stem}-py3-none-{}.whl", platforms.join("."));
    Ok(File::new(name, archive::zip(&files, contents.time)?))
}

/// A static program suits every C library. The versions of macOS are Rust's minimums.
fn platforms(target: Target) -> Vec<String> {
    match target.system {
        System::Linux => ["manylinux2014", "manylinux_2_17", "musllinux_1_1"]
            .map(|library| format!("{library}_{}", target.arch()))
            .into(),
        System::MacOs if target.is_arm => vec!["macosx_11_0_arm64".to_owned()],
        System::MacOs => vec!["macosx_10_12_x86_64".to_owned()],
        System::Windows => vec!["win_amd64".to_owned()],
    }
}
