//! Drafts the table `[site]` that `strata init` writes, from the tree that the search has found.

use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::path::{PathExt as _, clean};
use strata_hiera::Dialect;
use strata_repository::Draft;
use strata_repository::settings::{quoted, setting, site_table};

use super::PuppetSite;
use super::dialect::GuessedDialect;

pub(super) fn of(site: PuppetSite<'_>) -> Result<Option<Draft>, Diagnostics> {
    let Some(found) = site.setup.search.clone().transpose()? else { return Ok(None) };
    let directory = &site.settings.directory;
    let relative = |path: &Path| clean(&path.strip_prefix(directory).unwrap_or(path).slashed());
    let path = |name, path: &Option<PathBuf>, example| {
        setting(name, path.as_deref().map(relative).as_deref(), example)
    };
    let config =
        path("config", &found.config.clone().filter(|config| config.is_file()), "hiera.yaml");
    let environmentpath = path("environmentpath", &found.environmentpath, "environments");
    let environment = setting("environment", found.environment.as_deref(), "production");
    let global = path("global-config", &found.global_config, "puppet/hiera.yaml");
    let datadir = path("datadir", &found.datadir, "hieradata");
    let modules: Vec<_> =
        found.modulepath.iter().map(|directory| quoted(&relative(Path::new(directory)))).collect();
    let modulepath = if modules.is_empty() {
        r#"# modulepath = ["site", "modules"]"#.to_owned()
    } else {
        format!("modulepath = [{}]", modules.join(", "))
    };
    let manifest = path("manifest", &found.main_manifest(), "site.pp");
    let dialect = match &site.setup.guessed_dialect {
        Some(GuessedDialect { dialect, cause }) => {
            let name = if *dialect == Dialect::Puppet8 { "puppet" } else { "puppet7" };
            format!("# This one was chosen because {cause}.\ndialect = \"{name}\"")
        }
        None => setting("dialect", None, "puppet"),
    };
    let tree = format!(
        r#"# The tree: one hiera.yaml, or a directory of environments.
{config}
{environmentpath}
{environment}

# The global layer, which wins over the environment.
{global}

# Where the data is, if `datadir` in hiera.yaml names its place on a server.
{datadir}

# Where modules are. The default comes from environment.conf, or is "modules".
{modulepath}

# The main manifest. The default comes from environment.conf, or is "manifests".
{manifest}

# The rules to follow: "puppet" for Puppet 8 and OpenVox, "puppet7", or "hiera".
{dialect}"#
    );
    Ok(Some(Draft {
        description: found.description(),
        tables: site_table(&tree, directory, "icinga::*"),
        is_main: true,
    }))
}
