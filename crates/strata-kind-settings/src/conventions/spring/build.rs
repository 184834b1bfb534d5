//! Looks at the Maven or Gradle build around a directory of resources.
//!
//! Its version of Spring Boot decides which settings are refused, and its other modules may have an imported file.

use std::sync::LazyLock;

use regex::Regex;
use strata_files::gitignore::is_ignored_and_absent;
use strata_files::{Entries, Files, path, walk};

use crate::probe::{self, directories_above, has_files, top_of_repository};

const BUILD_FILES: [&str; 7] = [
    "pom.xml",
    "build.gradle",
    "build.gradle.kts",
    "settings.gradle",
    "settings.gradle.kts",
    "gradle.properties",
    "gradle/libs.versions.toml",
];

/// Modules lie at most this many directories below the top of their build.
const MAX_MODULE_DEPTH: usize = 4;

/// Matches the version in Maven's parent, in a Gradle plug-in, and in a property such as `springBootVersion`.
static VERSION: LazyLock<Regex> = LazyLock::new(|| {
    let in_maven = r"spring-boot-(?:starter-parent|dependencies)</artifactId>\s*<version>";
    let in_gradle =
        r#"org\.springframework\.boot["')\s]+version[\s("']+|spring-boot-gradle-plugin:"#;
    let in_property = r#"[<\s]spring[-._]?boot(?:[-._]?version)?[\s>="']+"#;
    let pattern =
        format!(r"(?i-u)(?:{in_maven}|{in_gradle}|{in_property})(\d{{1,2}})\.(\d{{1,2}})\.");
    Regex::new(&pattern).expect("a valid pattern")
});

/// Returns the major and minor version of Spring Boot, from the nearest build file that has it.
pub(super) fn boot_version(files: &dyn Files, resources: &str) -> Option<(u32, u32)> {
    for directory in directories_above(files, resources) {
        for name in BUILD_FILES {
            if let Some(bytes) = probe::contents(files, &path::join(&directory, name))
                && let Some(found) =
                    VERSION.captures(&format!("\n{}", String::from_utf8_lossy(&bytes)))
            {
                return Some((found[1].parse().ok()?, found[2].parse().ok()?));
            }
        }
    }
    None
}

/// Whether the class path may have a file that the resources lack: git ignores it, or another module has it.
pub(super) fn may_supply(files: &dyn Files, resources: &str, missing: &str) -> bool {
    let real_resources = files.identity(resources);
    let name = path::below(resources, missing).unwrap_or(missing);
    let real_file = path::join(&real_resources, name);
    let top = top_of_repository(files, resources);
    if files.exists(&real_file)
        || top.is_some_and(|top| is_ignored_and_absent(files, &top, &real_file))
    {
        return true;
    }
    let has_build_file = |directory: &String| {
        BUILD_FILES.iter().any(|name| files.exists(&path::join(directory, name)))
    };
    let top_of_build = directories_above(files, resources).into_iter().rfind(has_build_file);
    let resource = path::join("src/main/resources", name);
    top_of_build.is_some_and(|top| has_module_with(files, &top, &resource, MAX_MODULE_DEPTH))
}

fn has_module_with(files: &dyn Files, directory: &str, resource: &str, depth: usize) -> bool {
    let wanted = path::join(directory, resource);
    if files.exists(&wanted) || has_files(files, &wanted) {
        return true;
    }
    if depth == 0 {
        return false;
    }
    let may_be_module =
        |name: &str| walk::enters(name) && !["src", "target", "build"].contains(&name);
    probe::list(files, directory, Entries::Directories).iter().any(|name| {
        may_be_module(name)
            && has_module_with(files, &path::join(directory, name), resource, depth - 1)
    })
}
