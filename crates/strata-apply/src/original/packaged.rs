//! Finds the package that a file of configuration comes from. After an upgrade, the old content may no longer fit.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::host::Host;
use crate::problem::Result;
use crate::schema::command::Command;

/// The name and the version of a package, by each of its files.
type Packages = HashMap<PathBuf, Rc<str>>;

/// The packages of dpkg and apk, with the generation in which they were read.
#[derive(Clone, Default)]
struct PackagedFiles(Option<(u64, Rc<Packages>)>);

/// Returns the name and the version of the package that has a file, or an empty string.
pub(super) fn package_of(host: &mut Host, path: &Path) -> Result<String> {
    let generation = host.generation;
    let known = host.caches.get::<PackagedFiles>().0.clone().filter(|(at, _)| *at == generation);
    let files = match known {
        Some((_, files)) => files,
        None => Rc::new(read_databases(host)?),
    };
    host.caches.get::<PackagedFiles>().0 = Some((generation, files.clone()));
    if let Some(package) = files.get(path) {
        return Ok(package.to_string());
    }
    // Other users could read a secret path in the arguments.
    if !files.is_empty()
        || !host.has_program("rpm")
        || host.secrets.occur_in(&path.to_string_lossy())
    {
        return Ok(String::new());
    }
    let output = host.query(&Command::system("rpm").args(["-qf", &path.to_string_lossy()]))?;
    Ok(if output.status == 0 { output.text.trim().to_owned() } else { String::new() })
}

/// Both databases have one paragraph for each package, in which the name and the version come before the files.
fn read_databases(host: &Host) -> Result<Packages> {
    let mut files = HashMap::new();
    for paragraph in host.files.read_or_empty("/var/lib/dpkg/status")?.split("\n\n") {
        let Some((_, rest)) = paragraph.split_once("\nConffiles:\n") else { continue };
        let package = name_and_version(paragraph, ["Package: ", "Version: "]);
        for line in rest.lines().take_while(|line| line.starts_with(' ')) {
            files.extend(line.split_whitespace().next().map(|it| (it.into(), package.clone())));
        }
    }
    for paragraph in host.files.read_or_empty("/lib/apk/db/installed")?.split("\n\n") {
        let package = name_and_version(paragraph, ["P:", "V:"]);
        let mut directory = "";
        for line in paragraph.lines() {
            match line.split_once(':') {
                Some(("F", name)) => directory = name,
                Some(("R", name)) if directory.starts_with("etc") => {
                    files.insert(format!("/{directory}/{name}").into(), package.clone());
                }
                _ => {}
            }
        }
    }
    Ok(files)
}

fn name_and_version(paragraph: &str, fields: [&str; 2]) -> Rc<str> {
    let value = |field| paragraph.lines().find_map(|line| line.strip_prefix(field));
    fields.map(|field| value(field).unwrap_or_default()).join(" ").into()
}
