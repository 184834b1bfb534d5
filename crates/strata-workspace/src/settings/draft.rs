//! Writes the first site file.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, count};
use strata_files::path::{PathExt as _, clean};
use strata_site::layered::Project;
use strata_terraform::stacks::StackDefinition;

use super::Settings;
use crate::layout::disk;
use crate::search::{Extent, Found, nothing_in, projects};
use crate::terraform::site::StackSite;

const HEAD: &str = "\
# Strata reads this file when it runs in this directory or below it.
# Paths are relative to this file. Options on the command line win.

[site]
";

impl Settings {
    /// Looks for a site and for facts in a directory, and returns the text of a site file for them.
    pub fn draft(directory: &Path) -> Result<String, Diagnostics> {
        let Draft { main, stacks } = find(directory)?;
        let start = match main {
            Some(Main::Tree(found)) => found.site_file(directory),
            Some(Main::Project(project)) => site_file(&project, directory),
            None => format!("{}{}", HEAD.trim_end_matches("[site]\n"), common_settings("legacy_*")),
        };
        Ok(start + &stack_tables(&stacks))
    }

    /// Says in a few words which site a [draft](Self::draft) names.
    pub fn describe_draft(directory: &Path) -> Result<String, Diagnostics> {
        let Draft { main, stacks } = find(directory)?;
        let mut parts = Vec::from_iter(main.map(|main| match main {
            Main::Tree(found) => found.description(),
            Main::Project(Project::Manifest { configuration, manifest }) => {
                format!("the layers of `{manifest}`, for the configuration in `{configuration}`")
            }
            Main::Project(project) => format!("the CCM document `{}`", project.file()),
        }));
        if !stacks.is_empty() {
            parts.push(format!(
                "{} of Terraform; correct them in the file",
                count(stacks.len(), "stack")
            ));
        }
        Ok(parts.join(", and "))
    }
}

struct Draft {
    main: Option<Main>,
    /// Their paths start at the site file.
    stacks: Vec<StackDefinition>,
}

enum Main {
    Tree(Box<Found>),
    Project(Project),
}

/// A Hiera tree comes first, because its data may look like anything.
fn find(directory: &Path) -> Result<Draft, Diagnostics> {
    let main = match Found::search(directory, Extent::Below) {
        Ok(Some(found)) => Some(Main::Tree(Box::new(found))),
        Ok(None) => projects::below(directory)?.map(Main::Project),
        Err(errors) => Some(projects::below(directory)?.map(Main::Project).ok_or(errors)?),
    };
    let settings = Settings { directory: directory.to_owned(), ..Settings::default() };
    let site = StackSite::around(&settings);
    let mut stacks = Vec::new();
    if StackSite::exists(&settings, main.is_some()) {
        let found = site.find(&disk(), &Arc::default(), &Arc::default())?.stacks;
        stacks.extend(found.into_iter().map(|it| it.seen_from(&site.repository.scope)));
    }
    if main.is_none() && stacks.is_empty() {
        return Err(nothing_in(directory));
    }
    Ok(Draft { main, stacks })
}

fn stack_tables(stacks: &[StackDefinition]) -> String {
    let mut text = String::new();
    if !stacks.is_empty() {
        text.push_str(
            "\n# A stack is a root module of Terraform with the options that you plan it with.\n",
        );
        text.push_str(
            "# The last of its `var-files` wins. Without a `workspace`, it stands for any.",
        );
    }
    for StackDefinition { name, directory, var_files, vars, workspace, .. } in stacks {
        let mut lines =
            vec![format!("name = {}", quoted(name)), format!("directory = {}", quoted(directory))];
        for (setting, list) in [("var-files", var_files), ("vars", vars)] {
            if !list.is_empty() {
                let list: Vec<_> = list.iter().map(|it| quoted(it)).collect();
                lines.push(format!("{setting} = [{}]", list.join(", ")));
            }
        }
        lines.extend(workspace.iter().map(|it| format!("workspace = {}", quoted(it))));
        text.extend(["\n[[stack]]\n", &lines.join("\n"), "\n"]);
    }
    text
}

/// The paths of the project are relative to `directory`.
fn site_file(project: &Project, directory: &Path) -> String {
    let site = match project {
        Project::Manifest { configuration, manifest } => format!(
            "# The manifest that lists the layers.\ndata-hierarchy = {}\n\n\
             # The directory of the root module.\nconfiguration = {}",
            quoted(manifest),
            quoted(configuration)
        ),
        _ => format!("# The CCM document.\ndocument = {}", quoted(project.file())),
    };
    format!("{HEAD}{site}\n\n{}\n{}", facts(directory), common_settings("legacy_*"))
}

fn facts(directory: &Path) -> String {
    let names = ["facts", "facts.json", "facts.yaml", "facts.yml"];
    let line = setting("facts", names.into_iter().find(|it| directory.join(it).exists()), "facts");
    format!(
        "# A facts file, or a directory with one file per host. Choose a host with --node.\n{line}\n"
    )
}

fn common_settings(example_key: &str) -> String {
    format!(
        r#"# Rules that `strata lint` skips.
# [lint]
# ignore = ["redundant"]

# Keys that a rule leaves alone, for example because something outside the site reads them.
# [lint.allow]
# unused-key = ["{example_key}"]

# `strata diff --format markdown` hides the values under names such as `password`.
# [secrets]
# names = ["*_dsn"]        # hide these too
# plain = ["csrf_token"]   # show these
"#
    )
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
        let facts = facts(directory);
        let common = common_settings("icinga::*");
        format!(
            r#"{HEAD}# The tree: one hiera.yaml, or a directory of environments.
{config}
{environmentpath}
{environment}

# The global layer, which wins over the environment.
{global}

# Where the data is, if `datadir` in hiera.yaml names its place on a server.
{datadir}

# Where modules are. The default comes from environment.conf, or is "modules".
{modulepath}

{facts}
# The rules to follow where implementations differ: "hiera" (default), "puppet" or "puppet7".
# dialect = "puppet"

{common}"#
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
