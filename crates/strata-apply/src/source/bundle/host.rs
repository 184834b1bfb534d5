//! Keeps a run from using the bundle of another host.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_manifest::bundle::Bundle;

use crate::Options;
use crate::host::Files;
use crate::problem::Result;

impl Options {
    /// Refuses a bundle that was compiled for another host than the one these options work on.
    ///
    /// A bundle without a name fits every host, and an image without a name takes every bundle.
    pub fn check_host(&self, bundle: &Bundle) -> Result<(), Diagnostics> {
        let Some(wanted) = bundle.host() else { return Ok(()) };
        let what = if self.root.is_some() { "the image" } else { "this host" };
        let message = match self.own_name() {
            Ok(Some(name)) if !is_same_host(wanted, &name) => {
                let (wanted, name) = (wanted.escape_debug(), name.escape_debug());
                format!("the bundle was compiled for `{wanted}`, but {what} is `{name}`")
            }
            Ok(_) => return Ok(()),
            Err(problem) => format!("the name of {what} is unknown: {}", problem.message),
        };
        let hint = "compile with the right facts or `--node NAME`, or pass `--any-host`";
        Err(Diagnostic::error("bundle-host", message).hint(hint).into())
    }

    /// Returns the name of the host that these options work on. An image may have none.
    pub fn host_name(&self) -> Option<String> {
        self.own_name().ok().flatten()
    }

    fn own_name(&self) -> Result<Option<String>> {
        match &self.root {
            Some(root) => image_name(root),
            None => Ok(Some(rustix::system::uname().nodename().to_string_lossy().into_owned())),
        }
    }
}

/// The file holds one name, and may have comments (`hostname(5)`, "Description").
fn image_name(root: &Path) -> Result<Option<String>> {
    let text = Files::new(root.to_owned()).read_or_empty("/etc/hostname")?;
    let mut lines = text.lines().map(str::trim);
    Ok(lines.find(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned))
}

/// Compares the labels that both names have, so that `web1` is also `web1.example.com`.
pub fn is_same_host(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| name.trim_end_matches('.').split('.'));
    one.zip(other).all(|(one, other)| one.eq_ignore_ascii_case(other))
}
