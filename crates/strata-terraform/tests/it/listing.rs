//! What the walk of a repository does with a directory that it cannot list.

use strata_diagnostics::Diagnostics;
use strata_files::{Cause, Contents, Entries, FileError, Files, Memory};
use strata_terraform::stacks::{Listing, Repository};

/// Files in which a directory named `locked` cannot be listed. Permissions would not stop root.
struct Locked(Memory);

impl Files for Locked {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        self.0.read(path, limit)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        if directory.ends_with("locked") {
            return Err(FileError::new(Cause::Operation, format!("cannot list `{directory}`")));
        }
        self.0.list(directory, entries)
    }
}

fn units(paths: &[&str]) -> Result<Vec<String>, Diagnostics> {
    let files = Locked(paths.iter().map(|path| (path, "")).collect());
    let listing = Listing::read(&files, &Repository::new(".", ".", Some(".")))?;
    Ok(listing.terragrunt_units)
}

#[test]
fn an_unreadable_directory_beside_a_unit_is_an_error() {
    for directory in ["live", ".live"] {
        // The walk meets one of these before the unreadable directory, and one after it.
        for unit in ["app", "web"] {
            let unit = format!("{directory}/{unit}/terragrunt.hcl");
            let locked = format!("{directory}/locked/data");
            let failure = units(&[&unit, &locked]).expect_err("an incomplete listing");
            assert!(format!("{failure:?}").contains("live/locked"), "{failure:?}");
        }
    }
}

#[test]
fn an_unreadable_directory_of_another_tool_is_no_error() {
    let paths = ["live/app/terragrunt.hcl", ".docker/locked/data", ".docker/.net/terragrunt.hcl"];
    assert_eq!(units(&paths).expect("a listing"), [".docker/.net", "live/app"]);
}
