//! Writes the first site file.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;

use super::Settings;
use crate::layout::{needs_global_layer, trees_in};

impl Settings {
    /// Looks for a Hiera tree and for facts in a directory, and returns the text of a site file for them.
    pub fn draft(directory: &Path) -> Result<String, Diagnostics> {
        Ok(Found::in_directory(directory)?.site_file())
    }
}

/// The parts of a site.
#[derive(Default)]
struct Found {
    config: Option<String>,
    global_config: Option<String>,
    environmentpath: Option<&'static str>,
    environment: Option<String>,
    facts: Option<&'static str>,
}

impl Found {
    fn in_directory(here: &Path) -> Result<Self, Diagnostics> {
        let facts = ["facts", "facts.json", "facts.yaml", "facts.yml"];
        let facts = facts.into_iter().find(|name| here.join(name).exists());
        let found = Self { facts, ..Self::default() };
        let config = here.join("hiera.yaml").is_file().then(|| "hiera.yaml".to_owned());
        for path in ["environments", "code/environments"] {
            let names = trees_in(&here.join(path).slashed());
            if let Some(first) = names.first() {
                // Left unset, each host chooses its environment, with `production` as the default.
                let has_default = names.iter().any(|name| name == "production");
                return Ok(Self {
                    environmentpath: Some(path),
                    environment: (!has_default).then(|| first.clone()),
                    global_config: config,
                    ..found
                });
            }
        }
        let of_config = |config: String, found: Self| {
            if needs_global_layer(&here.join(&config).slashed()) {
                Self { global_config: Some(config), ..found }
            } else {
                Self { config: Some(config), ..found }
            }
        };
        if let Some(config) = config {
            return Ok(of_config(config, found));
        }
        let error = match trees_in(&here.join(".").slashed()).as_slice() {
            [only] => return Ok(of_config(format!("{only}/hiera.yaml"), found)),
            [] => Diagnostic::error("usage", "cannot find a Hiera tree here")
                .hint("run `strata init` in the directory that has `hiera.yaml` or `environments`"),
            several => Diagnostic::error("usage", "found more than one Hiera tree")
                .hint(format!("run `strata init` in one of `{}`", several.join("`, `"))),
        };
        Err(error.into())
    }

    fn site_file(&self) -> String {
        let config = setting("config", self.config.as_deref(), "hiera.yaml");
        let environmentpath = setting("environmentpath", self.environmentpath, "environments");
        let environment = setting("environment", self.environment.as_deref(), "production");
        let global = setting("global-config", self.global_config.as_deref(), "puppet/hiera.yaml");
        let facts = setting("facts", self.facts, "facts");
        format!(
            r#"# Strata reads this file when it runs in this directory or below it.
# Paths are relative to this file. Options on the command line win.

[site]
# The tree: one hiera.yaml, or a directory of environments.
{config}
{environmentpath}
{environment}

# The global layer, which wins over the environment.
{global}

# Where modules are. The default comes from environment.conf, or is "modules".
# modulepath = ["site", "modules"]

# A facts file, or a directory with one file per host. Choose a host with --node.
{facts}

# The rules to follow where implementations differ: "hiera" (default), "puppet" or "puppet7".
# dialect = "puppet"

# Rules that `strata lint` skips.
# [lint]
# ignore = ["redundant"]

# Keys that a rule leaves alone, for example because something outside the site reads them.
# [lint.allow]
# unused-key = ["icinga::*"]

# `strata diff --format markdown` hides the values under names such as `password`.
# [secrets]
# names = ["*_dsn"]        # hide these too
# plain = ["csrf_token"]   # show these
"#
        )
    }
}

/// Returns the line that sets a value, or a commented example.
fn setting(name: &str, value: Option<&str>, example: &str) -> String {
    match value {
        Some(value) => format!("{name} = \"{}\"", value.replace('\\', r"\\").replace('"', "\\\"")),
        None => format!("# {name} = \"{example}\""),
    }
}
