//! The crates in the program, as a bill of materials and as their license notices.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;
use std::path::{Path, PathBuf};

use serde_json::{Value as Json, json};

use super::archive::File;
use super::{
    LICENSE, ROOT, Result, System, Target, VERSION, cargo, list, name, output, read, sha256,
};

const NOTICES: [&str; 5] = ["LICENSE", "LICENCE", "UNLICENSE", "COPYRIGHT", "NOTICE"];

pub(super) struct Crates {
    target: Target,
    /// By package URL.
    all: BTreeMap<String, Crate>,
}

struct Crate {
    name: String,
    version: String,
    license: String,
    directory: PathBuf,
    /// Strata's own crates have none.
    checksum: Option<String>,
    uses: BTreeSet<String>,
}

impl Crates {
    /// Asks `cargo tree`, because `cargo metadata` has the features of the whole workspace.
    pub(super) fn of(target: Target) -> Result<Self> {
        let triple = target.triple();
        let metadata =
            output(cargo("metadata").args(["--format-version=1", "--filter-platform", &triple]))?;
        let metadata: Json = serde_json::from_str(&metadata)?;
        let lock: Json =
            toml::from_str(str::from_utf8(&read(&Path::new(ROOT).join("Cargo.lock"))?)?)?;
        let mut tree = cargo("tree");
        tree.args(["--package=strata-cli", "--edges=normal,no-proc-macro", "--prefix=depth"]);
        let mut all: BTreeMap<String, Crate> = BTreeMap::new();
        let mut parents: Vec<String> = Vec::new();
        for line in output(tree.args(["--color=never", "--target", &triple]))?.lines() {
            let (depth, rest) = line.split_at(line.find(char::is_alphabetic).unwrap_or(0));
            let (name, rest) = rest.split_once(" v").ok_or("unexpected output of `cargo tree`")?;
            let version = rest.split(' ').next().unwrap_or_default();
            let field = |packages: &Json, field: &str| {
                let mut packages = packages.as_array()?.iter();
                let package = packages.find(|it| it["name"] == name && it["version"] == version)?;
                package[field].as_str().map(str::to_owned)
            };
            let needed =
                |key| field(&metadata["packages"], key).ok_or(format!("`{name}` has no `{key}`"));
            let url = package_url(name, version);
            parents.truncate(depth.parse()?);
            if let Some(parent) = parents.last().and_then(|parent| all.get_mut(parent)) {
                parent.uses.insert(url.clone());
            }
            all.entry(url.clone()).or_insert(Crate {
                name: name.to_owned(),
                version: version.to_owned(),
                // Older crates write a choice with a slash.
                license: needed("license")?.replace('/', " OR "),
                directory: Path::new(&needed("manifest_path")?).with_file_name(""),
                checksum: field(&lock["package"], "checksum"),
                uses: BTreeSet::new(),
            });
            parents.push(url);
        }
        Ok(Self { target, all })
    }

    /// Follows version 1.5 of the `CycloneDX` specification.
    pub(super) fn sbom(&self, program: &File, compiler: &str) -> File {
        let hashes = |digest: Option<String>| -> Json {
            digest.iter().map(|digest| json!({"alg": "SHA-256", "content": digest})).collect()
        };
        let library = |url: &str, name: &str, version: &str, license: &str, checksum| {
            json!({
                "type": "library", "bom-ref": url, "purl": url, "name": name, "version": version,
                "licenses": [{"expression": license}], "hashes": hashes(checksum),
            })
        };
        let crates = self.all.iter();
        let crates = crates
            .map(|(url, it)| library(url, &it.name, &it.version, &it.license, it.checksum.clone()));
        let rust = compiler.split(' ').nth(1).unwrap_or_default();
        let standard = format!("pkg:generic/rust-std@{rust}");
        let components =
            crates.chain([library(&standard, "rust-std", rust, "MIT OR Apache-2.0", None)]);
        let own =
            json!({"ref": "strata", "dependsOn": [package_url("strata-cli", VERSION), standard]});
        let uses = self.all.iter().map(|(url, it)| json!({"ref": url, "dependsOn": it.uses}));
        let sbom = json!({
            "bomFormat": "CycloneDX",
            "specVersion": "1.5",
            "version": 1,
            "metadata": {
                "component": {
                    "type": "application", "bom-ref": "strata", "name": "strata", "version": VERSION,
                    "licenses": [{"expression": LICENSE}], "hashes": hashes(Some(sha256(&program.bytes))),
                },
                "properties": [{"name": "cdx:rustc:sbom:target:triple", "value": self.target.triple()}],
            },
            "components": components.collect::<Json>(),
            "dependencies": iter::once(own).chain(uses).collect::<Json>(),
        });
        File::new(self.target.stem() + ".cdx.json", format!("{sbom:#}\n"))
    }

    /// Has each distinct text once, after the crates that come with it.
    pub(super) fn notices(&self) -> Result<File> {
        let runtime = match self.target.system {
            System::Linux => "musl (MIT), Copyright Rich Felker and contributors\n",
            System::Windows => "the MinGW-w64 runtime (ZPL-2.1), Copyright the mingw-w64 project\n",
            System::MacOs => "",
        };
        let mut parts = vec![format!(
            "Strata contains this software:\n\n\
             Prism (MIT), Copyright 2022-present, Shopify Inc.\n\
             the Rust standard library (MIT OR Apache-2.0), Copyright The Rust Project Contributors\n{runtime}"
        )];
        let mut texts: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
        for it in self.all.values().filter(|it| it.checksum.is_some()) {
            parts.push(format!("{} {} ({})\n", it.name, it.version, it.license));
            for path in notices_in(&it.directory)? {
                let text = String::from_utf8_lossy(&read(&path)?).replace('\r', "");
                texts.entry(text.trim_matches('\n').to_owned()).or_default().insert(&it.name);
            }
        }
        for (text, names) in texts {
            parts.push(format!("\n==== {} ====\n\n{text}\n", Vec::from_iter(names).join(", ")));
        }
        Ok(File::new("LICENSE-THIRD-PARTY", parts.concat()))
    }
}

fn package_url(name: &str, version: &str) -> String {
    format!("pkg:cargo/{name}@{}", version.replace('+', "%2B"))
}

/// Includes the notices of code that the crate bundles.
fn notices_in(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for path in list(directory)? {
        let name = name(&path).to_uppercase();
        if path.is_dir() {
            found.extend(notices_in(&path)?);
        } else if NOTICES.iter().any(|start| name.starts_with(start))
            && path.extension().is_none_or(|it| it != "rs")
        {
            found.push(path);
        }
    }
    Ok(found)
}
