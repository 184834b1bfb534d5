//! Writes the first site file.

use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::path::{PathExt as _, clean};

use super::Settings;
use crate::search::{Extent, Found};

impl Settings {
    /// Looks for a Hiera tree and for facts in a directory, and returns the text of a site file for them.
    pub fn draft(directory: &Path) -> Result<String, Diagnostics> {
        Ok(Found::from(directory, Extent::Below)?.site_file(directory))
    }

    /// Says in a few words which tree a [draft](Self::draft) names.
    pub fn describe_draft(directory: &Path) -> Result<String, Diagnostics> {
        Ok(Found::from(directory, Extent::Below)?.description())
    }
}

impl Found {
    fn site_file(&self, directory: &Path) -> String {
        let relative = |path: &Path| clean(&path.strip_prefix(directory).unwrap_or(path).slashed());
        let path = |name, path: &Option<PathBuf>, example| {
            setting(name, path.as_deref().map(relative).as_deref(), example)
        };
        let config = path("config", &self.config.clone().filter(|it| it.is_file()), "hiera.yaml");
        let environmentpath = path("environmentpath", &self.environmentpath, "environments");
        let environment = setting("environment", self.environment.as_deref(), "production");
        let global = path("global-config", &self.global_config, "puppet/hiera.yaml");
        let datadir = path("datadir", &self.datadir, "hieradata");
        let modules: Vec<_> =
            self.modulepath.iter().map(|it| quoted(&relative(Path::new(it)))).collect();
        let modulepath = if modules.is_empty() {
            r#"# modulepath = ["site", "modules"]"#.to_owned()
        } else {
            format!("modulepath = [{}]", modules.join(", "))
        };
        let facts = ["facts", "facts.json", "facts.yaml", "facts.yml"];
        let facts =
            setting("facts", facts.into_iter().find(|it| directory.join(it).exists()), "facts");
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

# Where the data is, if `datadir` in hiera.yaml names its place on a server.
{datadir}

# Where modules are. The default comes from environment.conf, or is "modules".
{modulepath}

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
        Some(value) => format!("{name} = {}", quoted(value)),
        None => format!("# {name} = \"{example}\""),
    }
}

fn quoted(value: &str) -> String {
    format!("\"{}\"", value.replace('\\', r"\\").replace('"', "\\\""))
}
